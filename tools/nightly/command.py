"""Runs the checks that CI leaves out: the stalest that fit into the time. The results stay in build/nightly.txt until --record
writes them into test/nightly.txt, which is committed once for each version. A row's output is in build/logs/nightly/ROW.log.

Exit codes: 0 every row that ran has passed, 1 one has failed or a row of --only cannot run here, 2 nothing was started,
130 interrupted."""
import argparse
import fcntl
import fnmatch
import functools
import math
import os
import pathlib
import shutil
import signal
import subprocess
import time

from . import process
from .plan import Entry, Record, after_run, expected_minutes, format_record, latest, parse_record, plan, stalest_first
from .rows import Need, Row

RECORD = "test/nightly.txt"
RESULTS = "build/nightly.txt"
LOGS = "build/logs/nightly"
MINUTES = 480
# A run writes these files itself, so they make no row stale and no work tree dirty.
SOURCES = ["--", ".", f":!{RECORD}", ":!docs/compatibility.md", ":!docs/internals/kubernetes-results.md"]


class Refusal(Exception):
    """Why nothing is started, and the next step."""


@functools.cache
def is_met(need: Need, root: pathlib.Path) -> bool:
    return subprocess.run(["timeout", "30", "bash", "-c", need.probe], cwd=root, capture_output=True).returncode == 0


class Nightly:
    def __init__(self, root: pathlib.Path, rows: list[Row]) -> None:
        self.root, self.rows = root, rows
        self.results: dict[Row, str] = {}
        self.record = latest(self.read(RECORD), self.read(RESULTS))

    def read(self, name: str) -> Record:
        try:
            return parse_record((self.root / name).read_text() if (self.root / name).exists() else "")
        except ValueError as error:
            raise Refusal(f"{name}: {error}. Correct or delete that line") from None

    def write(self, name: str) -> None:
        (self.root / LOGS / "record").write_text(format_record(self.record, self.rows))
        shutil.move(self.root / LOGS / "record", self.root / name)

    def git(self, *arguments: str) -> str | None:
        done = subprocess.run(["git", *arguments], cwd=self.root, capture_output=True, text=True)
        return done.stdout.strip() if done.returncode == 0 else None

    def clean_commit(self) -> str | None:
        """The last commit, if the work tree is equal to it."""
        return self.git("rev-parse", "--short=12", "HEAD") if self.git("status", "--porcelain", *SOURCES) == "" else None

    def is_unchanged_since(self, commit: str) -> bool:
        return self.git("diff", "--quiet", "--end-of-options", commit, "HEAD", *SOURCES) is not None

    def is_fresh(self, row: Row) -> bool:
        entry = self.record.get(row.name, Entry())
        return entry.result == "passed" and self.is_unchanged_since(entry.passed_at)

    def lacks(self, row: Row) -> str:
        return "; ".join(need.what for need in row.needs if not is_met(need, self.root))

    def staleness(self, entry: Entry) -> str:
        if entry.passed_at == "-":
            return "never"
        if self.is_unchanged_since(entry.passed_at):
            return f"{entry.passed_at[:8]}, up to date"
        count = self.git("rev-list", "--count", "--end-of-options", f"{entry.passed_at}..HEAD", *SOURCES)
        return f"{entry.passed_at[:8]}, {'not in this clone' if count is None else f'{count} commits ago'}"

    def show(self, rows: list[Row], minutes: int) -> None:
        planned = plan([row for row in rows if not self.lacks(row) and not self.is_fresh(row)], self.record, minutes)
        print(f"{'ROW':20} {'LAST PASSED':28} {'LAST RUN':18} MINUTES  IN {minutes} MINUTES")
        for row in stalest_first(rows, self.record):
            entry = self.record.get(row.name, Entry())
            outlook = "runs" if row in planned else self.why_left_out(row)
            print(f"{row.name:20} {self.staleness(entry):28} {entry.result:6} {entry.time[:10]:11} {expected_minutes(row, self.record):7}  {outlook}")

    def why_left_out(self, row: Row) -> str:
        return f"cannot run here: needs {self.lacks(row)}" if self.lacks(row) else "up to date" if self.is_fresh(row) else "does not fit"

    def run_row(self, row: Row, lock: int) -> None:
        log, commit, started = self.root / LOGS / f"{row.name}.log", self.clean_commit(), time.monotonic()
        print(f"==> {row.name}, about {expected_minutes(row, self.record)} min: {LOGS}/{log.name}", flush=True)
        self.results[row] = "interrupted"
        # Against a row that hangs. The recorded time may be that of a run which had nothing to build.
        problem = process.run(row.command, self.root, log, 60 * (60 + 3 * max(row.minutes, expected_minutes(row, self.record))), lock)
        seconds = time.monotonic() - started
        result = f"FAILED after {seconds / 60:.0f} min, {problem}" if problem else f"passed in {seconds / 60:.0f} min"
        if commit and self.clean_commit() and self.is_unchanged_since(commit):
            now = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime())
            self.record[row.name] = after_run(self.record.get(row.name, Entry()), not problem, commit, seconds, now)
            self.write(RESULTS)
        else:
            result += "; not recorded, because the work tree was not that of one commit"
        self.results[row] = result
        print(f"    {result}" + (f"\n    {process.last_line(log)}" if problem else ""), flush=True)

    def run(self, rows: list[Row], minutes: float, is_forced: bool, lock: int) -> None:
        """The plan is made anew after each row, with the time that is really left."""
        deadline = time.monotonic() + minutes * 60
        waiting = [row for row in rows if not self.lacks(row) and (is_forced or not self.is_fresh(row))]
        # Rounded, so that a row of N minutes fits into N minutes.
        while planned := plan(waiting, self.record, round((deadline - time.monotonic()) / 60, 1)):
            waiting.remove(planned[0])
            self.run_row(planned[0], lock)

    def summarize(self, rows: list[Row], is_interrupted: bool) -> list[str]:
        """Returns the names of the rows that have failed."""
        print()
        left_out: dict[str, list[str]] = {}
        for row in rows:
            if row in self.results:
                print(f"  {row.name:20} {self.results[row]}")
            else:
                why = self.why_left_out(row)
                left_out.setdefault("not reached" if is_interrupted and why == "does not fit" else why, []).append(row.name)
        for why, names in left_out.items():
            print(f"  {why}: {' '.join(names)}")
        failed = [row.name for row, result in self.results.items() if result.startswith("FAILED")]
        passed = sum(result.startswith("passed") for result in self.results.values())
        print(f"nightly: {passed} passed, {len(failed)} failed, {len(rows) - passed - len(failed)} not run")
        if failed:
            print(f"Read {LOGS}/{failed[0]}.log. To run that row again: ./dev nightly --only {failed[0]}")
        if self.record != self.read(RECORD):
            print(f"After the last row of a version: ./dev nightly --record, and commit {RECORD}.")
        return failed


def take_lock(root: pathlib.Path) -> int:
    (root / LOGS).mkdir(parents=True, exist_ok=True)
    lock = os.open(root / LOGS / "lock", os.O_CREAT, 0o644)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise Refusal(f"another run is under way in this clone. To see its processes: fuser -v {LOGS}/lock") from None
    return lock


def select(rows: list[Row], patterns: list[str]) -> list[Row]:
    for pattern in patterns:
        if not fnmatch.filter([row.name for row in rows], pattern):
            raise Refusal(f'no row "{pattern}"; --list shows them')
    return [row for row in rows if not patterns or any(fnmatch.fnmatch(row.name, pattern) for pattern in patterns)]


def carry_out(root: pathlib.Path, rows: list[Row], arguments: argparse.Namespace) -> int:
    chosen = select(rows, arguments.only)
    minutes = arguments.minutes or (math.inf if arguments.only else MINUTES)
    if arguments.list:
        Nightly(root, rows).show(chosen, arguments.minutes or MINUTES)
        return 0
    lock = take_lock(root)
    nightly = Nightly(root, rows)
    if arguments.record:
        nightly.write(RECORD)
        print(f"Commit {RECORD}." if nightly.git("status", "--porcelain", RECORD) else f"{RECORD} has every result already.")
        return 0
    if not arguments.only and not nightly.clean_commit():
        raise Refusal("the work tree has changes, so no result could be recorded. Commit or stash them, or try a row with --only ROW")
    try:
        nightly.run(chosen, minutes, bool(arguments.only), lock)
    except KeyboardInterrupt:
        nightly.summarize(chosen, is_interrupted=True)
        return 130
    failed = nightly.summarize(chosen, is_interrupted=False)
    return 1 if failed or (arguments.only and any(map(nightly.lacks, chosen))) else 0


def main(root: pathlib.Path, rows: list[Row]) -> int:
    parser = argparse.ArgumentParser(prog="./dev nightly", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--minutes", type=int, metavar="N", help=f"start no row that is expected to end later ({MINUTES}; no limit with --only)")
    parser.add_argument("--only", action="append", default=[], metavar="ROW",
                        help="this row, even if it is up to date; a pattern such as 'mutate-*'; repeatable")
    parser.add_argument("--list", action="store_true", help="show the rows, stalest first, and which of them would run")
    parser.add_argument("--record", action="store_true", help=f"run nothing, and write the results of this clone into {RECORD}")
    arguments = parser.parse_args()
    if arguments.record and (arguments.only or arguments.list or arguments.minutes):
        parser.error("--record runs no row, and takes no other option")
    if arguments.minutes is not None and arguments.minutes < 1:
        parser.error("--minutes needs a number from 1 on")
    for number in process.STOP_SIGNALS:
        if signal.getsignal(number) != signal.SIG_IGN:  # as under nohup
            signal.signal(number, signal.default_int_handler)
    try:
        return carry_out(root, rows, arguments)
    except Refusal as refusal:
        parser.exit(2, f"nightly: {refusal}\n")
