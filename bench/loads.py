#!/usr/bin/env python3
"""Measures Whitewater on this machine, and prints tables in Markdown. docs/internals/benchmarks.md has the method.

  ./dev bench --only Throughput      beside etcd, with the targets
  ./dev bench --before HEAD~3        beside an earlier build: which rows have changed beyond the noise
  ./dev bench --record               writes the figures into docs/performance.md and README.md

Exit code: 0 all was measured, whatever the verdicts; 1 there were errors; 2 usage."""
import argparse
import dataclasses
import json
import os
import pathlib
import platform
import re
import shlex
import signal
import sys
import time

sys.dont_write_bytecode = True
from tables import markdown, programs, rounds  # noqa: E402
from tables.clusters import ETCD, REPO, Options, output_of, say  # noqa: E402
from tables.results import ROUNDS_MIN, Result, Row  # noqa: E402
from tables.rows import TOPICS, damage, disturbances, internals, large_cluster, sickness, size, store, undo  # noqa: E402

PAGE, README = REPO / "docs" / "performance.md", REPO / "README.md"
SOURCES = ("src", "bench", "cmake", "CMakeLists.txt", "CMakePresets.json")
FLAG_OPTIONS = ("--server-flag", "--before-flag")


def absolute(text: str) -> pathlib.Path:
    return pathlib.Path(text).absolute()


def parse(words: list[str]) -> tuple[Options, list[Row]]:
    names = {row: f"{topic.name}: {row.name}" for topic in TOPICS for row in topic.rows}
    parser = argparse.ArgumentParser(prog="./dev bench", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     allow_abbrev=False, epilog="rows:\n" + "\n".join(f"  {name}" for name in names.values()))
    add = parser.add_argument
    add("--only", default="", metavar="REGEX", help="the rows in whose names it is found, with or without their topics")
    add("--before", metavar="PATH|COMMIT", help="an earlier Whitewater in the peers' place: its executable, its folder, or a commit, which is built")
    add("--record", action="store_true", help="measure the rows of docs/performance.md and write it: about 70 minutes, as root, on a quiet machine")
    add("--alone", action="store_true", help="leave etcd out")
    add("--rounds", type=int, metavar="N", help=f"(5; with --before 10, of which a verdict needs {ROUNDS_MIN})")
    add("--seconds", type=float, default=1.5, metavar="S", help="of one run; some rows take a multiple (1.5)")
    add("--phase-seconds", type=float, default=20, metavar="S", help="of each phase of the topic Large cluster (20)")
    add("--long-nodes", type=int, default=14_000, metavar="N", help="of the run of 20 minutes (14000)")
    add("--keys", type=int, default=1_000_000, metavar="N", help="of the topic Many keys (1000000)")
    add("--backup-keys", type=int, default=100_000, metavar="N", help="of the topic Backups, which needs 20 kB of free space for each (100000)")
    add("--size-scale", type=float, default=1, metavar="F", help="of the topics Large cluster, Size and Undo; 1 needs 55 GB (1)")
    add("--binary", type=absolute, metavar="PATH", help="the server or its folder; without it the release preset's is built")
    add("--server-flag", action="append", default=[], metavar="FLAG", help="for today's members; may be repeated: '--network-threads 2'")
    add("--before-flag", action="append", default=[], metavar="FLAG", help="the same for the members of --before")
    add("--tools", type=absolute, metavar="DIR", help="holds whitewater-load, write_floor and bench_log; without it they are built")
    add("--etcd", type=absolute, default=REPO / ".deps" / "etcd", metavar="PATH", help="where to find or build etcd, with etcdutl beside it")
    add("--kine", type=absolute, metavar="PATH", help="kine, for its row; that also needs Debian's PostgreSQL")
    # Not /tmp: that may be a memory file system, where neither system waits for a disk.
    add("--data-dir", type=absolute, default=REPO / "build", metavar="DIR", help="where the clusters' folders are made (build)")
    add("--json", type=absolute, metavar="FILE", help="write everything measured to this file")
    # argparse would take the server's flag for one of its own.
    rest = iter(words)
    options = parser.parse_args([f"{word}={next(rest, '')}" if word in FLAG_OPTIONS else word for word in rest])
    if options.rounds is None:
        options.rounds = 10 if options.before else 5
    counts = (options.rounds, options.long_nodes, options.keys, options.backup_keys)
    if min(counts) < 1 or not options.seconds >= 0.1 or not options.phase_seconds >= 1:
        parser.error("rounds, nodes and keys are at least 1, a run takes at least 0.1 s, and a phase at least 1 s")
    if options.before_flag and not options.before:
        parser.error("--before-flag needs --before")
    if options.record and (options.only or options.before or options.alone or options.binary or options.server_flag):
        parser.error("--record measures the whole page, with this commit at its defaults: leave out --only, --before, --alone, --binary and "
                     "--server-flag")
    try:
        rows = [row for topic in TOPICS if topic.method or not options.record for row in topic.rows
                if re.search(options.only, row.name) or re.search(options.only, names[row])]
    except re.error as error:
        parser.error(f"--only: {error}")
    for row, is_left_out, reason in (*((row, not (options.only or options.record), "it takes 45 minutes; --only 'Large cluster' measures it")
                                       for row in (*large_cluster.TOPIC.rows, *large_cluster.DETAILS.rows)),
                                     *((row, options.before or not re.search("Cold|4 x the|20 min", options.only), "--only Cold measures it, as root")
                                       for row in large_cluster.EXTREMES.rows),
                                     (large_cluster.KINE, options.before or not options.kine, "--kine names no program"),
                                     (internals.LOG_APPEND, options.before, "it runs no server, so --before has nothing to compare"),
                                     (disturbances.SLOW_DISK, os.geteuid() != 0, "only root can freeze a disk"),
                                     *((row, not (options.only or options.record), "it takes minutes and 10 GB; --only Damage measures it")
                                       for row in damage.REPAIR_ROWS),
                                     *((row, "Sick" not in options.only, "it takes 20 minutes; --only Sick measures it")
                                       for row in sickness.TOPIC.rows),
                                     *((row, os.geteuid() != 0, "only root can freeze a disk") for row in sickness.DISK_ROWS),
                                     (store.TENFOLD_START, not (options.only or options.record), "it takes minutes; --only 'Many keys' measures it"),
                                     *((row, options.before or "Size" not in options.only, "it takes half an hour; --only Size measures it")
                                       for row in size.TOPIC.rows),
                                     *((row, options.before or "Undo" not in options.only, "it takes 20 minutes; --only Undo measures it")
                                       for row in undo.TOPIC.rows),
                                     *((row, options.before and not options.only, "an earlier build may have no scrub; --only Damage measures it")
                                       for row in damage.SCRUB_ROWS)):
        if is_left_out and row in rows:
            say(f'Leaving out "{row.name}": {reason}')
            rows.remove(row)
    if not rows:
        parser.error("--only: no row is left; --help lists them")
    return options, rows


def commit_to_record() -> str:
    """Also checks, before the long run, that its figures can be written."""
    if changed := output_of("git", "status", "--porcelain", "--", *SOURCES, folder=REPO):
        sys.exit(f"bench: --record names the commit that it measures, so commit these changes first:\n{changed}")
    try:
        markdown.with_part(PAGE.read_text(), "")
        markdown.with_headlines(README.read_text(), "", [])
    except ValueError as error:
        sys.exit(f"bench: {PAGE.name} or {README.name} cannot take the figures: {error}")
    return output_of("git", "rev-parse", "--short=8", "HEAD", folder=REPO).strip()


def describe_machine(options: Options) -> str:
    model = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    memory_gib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / (1 << 30)
    file_system = output_of("df", "--output=fstype", options.data_dir).split()[-1]
    return (f"{len(os.sched_getaffinity(0))} cores ({model[1] if model else platform.machine()}), {memory_gib:.0f} GiB, {file_system}, "
            f"Linux {'.'.join(platform.release().split('.')[:2])}")


def machine_ticks() -> list[int]:
    """The machine's CPU time so far, by kind. The last kind is what its host took."""
    return [int(field) for field in pathlib.Path("/proc/stat").read_text().split()[1:9]]


def record(commit: str, conditions: str, results: list[Result], options: Options) -> None:
    etcd = f"etcd {output_of(options.systems[ETCD].binary, '--version').split()[2]}"
    heading = f"One run at commit `{commit}`, beside {etcd}. {conditions}"
    PAGE.write_text(markdown.with_part(PAGE.read_text(), markdown.page_part(heading, TOPICS, results, vars(options))))
    README.write_text(markdown.with_headlines(README.read_text(), etcd, results))
    say("Wrote docs/performance.md and README.md" + (", without the rows that had errors" if any(one.troubles() for one in results) else ""))


def main() -> int:
    options, rows = parse(sys.argv[1:])
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the clusters are ended then too
    commit = commit_to_record() if options.record else ""
    programs.provide(rows, options)
    options.data_dir.mkdir(parents=True, exist_ok=True)
    conditions = f"Rounds: {options.rounds} of {options.seconds:g} s. Machine: {describe_machine(options)}."
    load_average, ticks_before, began = os.getloadavg()[0], machine_ticks(), time.monotonic()
    results: list[Result] = []
    try:
        for result in rounds.measure(rows, options):
            results.append(result)
    except KeyboardInterrupt:
        say("bench: interrupted; the tables hold the rows that were finished" + (", and nothing is recorded" if options.record else ""))
    ticks = [after - before for before, after in zip(ticks_before, machine_ticks())]
    heading = "".join(f"{name}: {shlex.join([str(system.binary), *system.flags])}\n" for name, system in options.systems.items()) + (
        f"{conditions}\nIt took {time.monotonic() - began:.0f} s. The load average was {load_average:.1f} before it, "
        f"and the machine's host took {ticks[-1] / max(1, sum(ticks)):.0%} of the CPU time.")
    print(f"{heading}\n\n{markdown.render(TOPICS, results, bool(options.before))}", end="")
    if options.json:
        everything = [{"row": one.row.name, "figure": one.row.figure, "verdict": one.verdict(), "rounds": one.rounds} for one in results]
        options.json.write_text(json.dumps({"heading": heading, "results": everything}, default=dataclasses.asdict))
    is_complete = len(results) == len(rows)
    if options.record and is_complete:
        record(commit, conditions, results, options)
    return 0 if is_complete and not any(result.verdict() == "ERRORS" for result in results) else 1


if __name__ == "__main__":
    sys.exit(main())
