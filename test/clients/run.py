#!/usr/bin/env python3
"""Runs one table of faults and clients on Whitewater and on the real etcd (docs/internals/clients-table.md). Needs root.

A cell fails if its clients lose more calls, watches or locks at Whitewater than at etcd, in two runs of its row.

Exit code: 0 passed; 1 failed, and the logs stay; 2 usage; 3 this machine cannot run it."""
import argparse
import json
import multiprocessing
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "integration"))
import netns  # noqa: E402
import side  # noqa: E402
import table  # noqa: E402
from harness import LIBC, PR_SET_PDEATHSIG, ROOT, Failure, Skip  # noqa: E402

REAL_ETCD = ROOT / ".deps/etcd-3.7/etcd"
CANNOT_RUN = 3
STAGGER_SECONDS = 3  # between the starts of two runs, because a start needs much more CPU than the rest
SPARE_SECONDS = 300  # A run is ended when it has taken so much longer than its row.
FORK = multiprocessing.get_context("fork")


def pattern(text):
    try:
        return re.compile(text)
    except re.error as error:
        raise argparse.ArgumentTypeError(f'"{text}" is no regular expression: {error}') from None


def number_in(least, most):
    def number(text):
        if not least <= int(text) <= most:
            raise argparse.ArgumentTypeError(f"{text} is not in {least}..{most}")
        return int(text)
    return number


def read_arguments():
    parser = argparse.ArgumentParser(prog="./dev clients-test", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     allow_abbrev=False)
    parser.add_argument("--only", type=pattern, default="", metavar="REGEX", help="the rows whose names match")
    parser.add_argument("--list", action="store_true", help="print the rows, and run none")
    parser.add_argument("--build-dir", type=pathlib.Path, metavar="DIR", help="use DIR/compat/etcd as it is, without building")
    parser.add_argument("--network-threads", type=number_in(0, 64), metavar="N", help="of every member (2 in every other row, and else 0)")
    parser.add_argument("--jobs", type=number_in(1, 32), default=min(5 * len(os.sched_getaffinity(0)) // 2, 16), metavar="N",
                        help="so many rows at a time (five for two cores, at most 16)")
    parser.add_argument("--keep", action="store_true", help="also keep the logs of the rows that pass at once")
    arguments = parser.parse_args()
    arguments.rows = [row for row in table.ROWS if arguments.only.search(row.name)]
    if not arguments.rows:
        parser.error(f'no row matches "{arguments.only.pattern}"; --list shows them')
    if arguments.build_dir and not (arguments.build_dir / "compat/etcd").is_file():
        parser.error(f"{arguments.build_dir}/compat/etcd does not exist; without --build-dir it is built")
    arguments.servers = {table.WHITEWATER: (arguments.build_dir or ROOT / "build/release").resolve() / "compat/etcd", table.ETCD: REAL_ETCD}
    return arguments


def threads_of(row, arguments):
    return 2 * (table.ROWS.index(row) % 2) if arguments.network_threads is None else arguments.network_threads


def check_machine(arguments):
    if reason := netns.why_not():
        raise Skip(reason)
    for program, package in (("nft", "nftables"), ("node", "nodejs"), ("go", "golang-go")):
        if not shutil.which(program, path=netns.PATH):
            raise Skip(f"{program} is missing; on Debian ./dev clients-test installs it ({package})")
    for device, needs_it in (("/dev/net/tun", lambda row: row.delays_packets), ("/dev/loop-control", lambda row: row.fault == "disk")):
        if not os.access(device, os.W_OK) and (rows := [row.name for row in arguments.rows if needs_it(row)]):
            raise Skip(f"{device} is missing, which these rows need: {', '.join(rows)}")
    if not os.path.exists(side.PYTHON) or subprocess.run([side.PYTHON, "-c", "import etcd3"], capture_output=True).returncode:
        raise Skip(f"{side.PYTHON} has no library etcd3; on Debian ./dev clients-test installs it (python3-etcd3)")
    for path in (side.NODE_MODULES / "etcd3", *arguments.servers.values()):
        if not path.exists():
            raise Skip(f"{path} is missing; ./dev clients-test fetches or builds it")


def run_side(row, system, arguments, folder, barrier):
    """The whole life of a child process, which writes its result into `folder`."""
    os.setsid()  # The terminal's signals reach only the parent, which ends its children by SIGTERM.
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
    try:
        with side.Side(row, arguments.servers[system], arguments.go_clients, threads_of(row, arguments), folder) as one:
            result = {"report": one.run(lambda: barrier.wait(SPARE_SECONDS))}
    except threading.BrokenBarrierError:
        result = {"error": ""}  # The other side has the cause.
    except (Failure, Skip, OSError, subprocess.SubprocessError) as error:
        result = {"error": f"{system}: {error}", "is_crash": isinstance(error, side.Crash) and system == table.WHITEWATER}
    finally:
        barrier.abort()
    (folder / "result.json").write_text(json.dumps(result))


def lost_lines(report):
    """What each client has lost. Failed calls are grouped by their error, and named by their second."""
    for name, outcome in sorted(report.items()):
        for text in sorted(set(outcome["calls"]) - {"ok"}):
            yield f"{name}: calls {' '.join(str(second) for second, one in enumerate(outcome['calls']) if one == text)}: {text}\n"
        yield from (f"{name}: {what}: {outcome[what]}\n" for what in ("watch", "lock") if outcome[what] not in ("", "ok"))


class Pair:
    """The two processes that run a row on both systems at the same time."""

    def __init__(self, row, folder, arguments):
        self.row, self.folder, self.children = row, folder, []
        self.deadline = time.monotonic() + row.seconds + row.recovery_seconds + SPARE_SECONDS
        self.barrier = FORK.Barrier(2)  # It lives in shared memory, which the next pair would get if this reference were dropped.
        for system in arguments.servers:
            (folder / system).mkdir(parents=True)
            self.children.append(FORK.Process(target=run_side, args=(row, system, arguments, folder / system, self.barrier)))
            self.children[-1].start()

    def is_over(self):
        return time.monotonic() > self.deadline or not any(child.is_alive() for child in self.children)

    def end(self):
        for child in self.children:
            child.terminate()
        for child in self.children:
            child.join(30)
            child.kill()

    def result(self):
        results = []
        for system in (table.WHITEWATER, table.ETCD):
            file = self.folder / system / "result.json"
            results.append(json.loads(file.read_text()) if file.exists() else {"error": f"{system}: the run has not come to its end"})
            file.with_name("lost.txt").write_text("".join(lost_lines(results[-1].get("report", {}))))
        if any("error" in result for result in results):
            return table.Run(error="; ".join(result["error"] for result in results if result.get("error")) or "the two sides have not met",
                             is_crash=any(result.get("is_crash") for result in results))
        return table.Run({column: tuple(table.losses_of(result["report"], column) for result in results) for column in table.COLUMNS})


def run_rows(arguments, folder):
    """Returns the runs of each row."""
    results = {row.name: [] for row in arguments.rows}
    waiting, running, began, next_start = list(arguments.rows), [], time.monotonic(), 0
    try:
        while waiting or running:
            if time.monotonic() >= next_start and (row := table.next_row(waiting, [pair.row for pair in running], results, arguments.jobs)):
                waiting.remove(row)
                running.append(Pair(row, folder / row.name / f"run-{len(results[row.name]) + 1}", arguments))
                next_start = time.monotonic() + STAGGER_SECONDS
            for pair in [pair for pair in running if pair.is_over()]:
                pair.end()
                running.remove(pair)
                runs = results[pair.row.name]
                runs.append(pair.result())
                failure = table.failure_of(runs)
                if table.is_decided(runs):
                    verdict = f"FAILED: {failure}" if failure else "passed"
                else:
                    verdict = f"runs again: {failure}"
                    waiting.append(pair.row)
                if not failure and len(runs) == 1 and not arguments.keep:
                    shutil.rmtree(pair.folder.parent)
                done = len(results) - len(waiting) - len(running)
                print(f"[{done}/{len(results)}, {time.monotonic() - began:.0f} s] {pair.row.name}: {verdict}", flush=True)
            time.sleep(0.2)
    finally:
        for pair in running:
            pair.end()
    return results


def main():
    arguments = read_arguments()
    if arguments.list:
        for row in arguments.rows:
            print(f"{row.name:30}{row.seconds:4} s, {row.members} members, {threads_of(row, arguments)} network threads")
        return 0
    check_machine(arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    began, folder = time.monotonic(), pathlib.Path(tempfile.mkdtemp(prefix="whitewater-clients-"))
    arguments.go_clients = folder / "tableclients"
    try:
        print("building the Go clients (some minutes the first time)", flush=True)
        if subprocess.run(["go", "build", "-o", arguments.go_clients, "./tableclients"], cwd=ROOT / "test/compat").returncode:
            raise Skip("the Go clients could not be built. Is the Go module proxy reachable (go env GOPROXY)?")
        print(f"{len(arguments.rows)} rows, {arguments.jobs} at a time, in {folder}", flush=True)
        results = run_rows(arguments, folder)
    finally:
        arguments.go_clients.unlink(missing_ok=True)
        if not any(folder.iterdir()):
            folder.rmdir()
    print(f"\n{table.render(results)}\n")
    failures = {name: failure for name, runs in results.items() if (failure := table.failure_of(runs))}
    for name, failure in failures.items():
        print(f"FAILED {name} ({threads_of(next(row for row in table.ROWS if row.name == name), arguments)} network threads): {failure}")
    if folder.exists():
        print(f"The logs are in {folder}. Each file lost.txt says what was lost, when and why.")
    print(f"It took {(time.monotonic() - began) / 60:.1f} minutes.\n{len(results) - len(failures)} passed, {len(failures)} failed")
    return 1 if failures else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Skip as skip:
        print(f"clients-test cannot run here: {skip}", file=sys.stderr)
        sys.exit(CANNOT_RUN)
    except KeyboardInterrupt:
        sys.exit(128 + signal.SIGINT)
