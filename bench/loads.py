#!/usr/bin/env python3
"""Whitewater's speed as two tables in Markdown, each row with its targets: throughput beside etcd, and bounds on latency and CPU time.
A third table says which threads the CPU time went to.

Three members of each system and the load generator run on this machine; requests go to the leader, over gRPC. "4 x 64" is 64 requests
under way on each of 4 connections. In a round each system runs once, in random order. A ratio is taken within a round, and the median
over the rounds counts. An error or a wrong answer in any run takes the place of the row's verdict.

Exit code: 0 all was measured, whether or not the targets are met; 1 there were errors; 2 usage."""
import argparse
import dataclasses
import json
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import time

sys.dont_write_bytecode = True
from clusters import REPO, build_etcd, say  # noqa: E402
from tables import rows  # noqa: E402
from tables.markdown import render  # noqa: E402
from tables.measure import Session  # noqa: E402
from tables.results import OURS, Result  # noqa: E402
from tables.systems import BEFORE, ETCD, System  # noqa: E402

BUILD = REPO / "build" / "release"


def absolute(text: str) -> pathlib.Path:
    return pathlib.Path(text).absolute()


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter, allow_abbrev=False,
                                     epilog="rows:\n" + "\n".join(f"  {row.name}" for row in rows.ALL))
    parser.add_argument("--only", default="", metavar="REGEX", help="the rows in whose names it is found")
    parser.add_argument("--rounds", type=int, default=5, metavar="N", help="(5)")
    parser.add_argument("--seconds", type=float, default=1.5, metavar="S", help="of one run (1.5)")
    parser.add_argument("--heartbeat-rounds", type=int, default=1, metavar="N", help="(1)")
    parser.add_argument("--heartbeat-seconds", type=float, default=300, metavar="S", help="(300); 0 leaves the heartbeats out")
    parser.add_argument("--binary", type=absolute, metavar="PATH", help="the server; without it the release preset's is built")
    parser.add_argument("--before", type=absolute, metavar="PATH", help="another Whitewater, in etcd's place; the targets stay those for etcd")
    parser.add_argument("--server-flag", action="append", default=[], metavar="FLAG",
                        help="for our members, not those of --before; may be repeated: --server-flag '--log-strategy thread'")
    parser.add_argument("--tools", type=absolute, metavar="DIR", help="holds whitewater-load, write_floor and bench_log; without it they are built")
    parser.add_argument("--etcd", type=absolute, default=REPO / ".deps" / "etcd", metavar="PATH", help="where to build or find etcd")
    # Not /tmp: that may be a memory file system, where neither system waits for a disk.
    parser.add_argument("--data-dir", type=absolute, default=REPO / "build", metavar="DIR", help="where the clusters' folders are made (build)")
    parser.add_argument("--json", type=absolute, metavar="FILE", help="write everything measured to this file")
    # argparse would take the server's flag for one of its own.
    words = iter(sys.argv[1:])
    arguments = parser.parse_args([f"{word}={next(words, '')}" if word == "--server-flag" else word for word in words])
    if min(arguments.rounds, arguments.heartbeat_rounds) < 1 or arguments.seconds < 0.1 or not (
            arguments.heartbeat_seconds == 0 or arguments.heartbeat_seconds >= 1):
        parser.error("there is at least one round, a run takes at least 0.1 s, and the heartbeats at least 1 s")
    try:
        arguments.rows = [row for row in rows.ALL
                          if re.search(arguments.only, row.name) and (row != rows.HEARTBEATS or arguments.heartbeat_seconds)]
    except re.error as error:
        parser.error(f"--only: {error}")
    if not arguments.rows:
        parser.error("--only: no row has such a name; --help lists them")
    return arguments


def make_session(arguments: argparse.Namespace) -> Session:
    """Builds what the chosen rows need and was not given."""
    needs_server = arguments.rows != [rows.LOG_APPEND]
    programs = [name for name, is_needed in (("whitewater-load", needs_server), ("write_floor", rows.SINGLE_PUT in arguments.rows),
                                             ("bench_log", rows.LOG_APPEND in arguments.rows)) if is_needed]
    targets = ([] if arguments.tools else programs) + (["whitewater", "whitewater-epoll"] if needs_server and not arguments.binary else [])
    if targets and subprocess.run([REPO / "dev", "build", "release", *targets], stdout=sys.stderr).returncode != 0:
        sys.exit("loads: the build has failed")
    tools = arguments.tools or BUILD / "bench"
    ours = System(OURS, arguments.binary or BUILD / "bin" / "whitewater", tuple(shlex.split(" ".join(arguments.server_flag))))
    for path in (*(tools / name for name in programs), ours.binary if needs_server else None, arguments.before):
        if path and not os.access(path, os.X_OK):
            sys.exit(f"loads: {path} is no executable")
    needs_etcd = not arguments.before and any(row in rows.THROUGHPUT for row in arguments.rows)
    peer = System(BEFORE, arguments.before) if arguments.before else System(ETCD, build_etcd(arguments.etcd) if needs_etcd else arguments.etcd)
    arguments.data_dir.mkdir(parents=True, exist_ok=True)
    return Session(ours, peer, tools, arguments.data_dir, arguments.rounds, arguments.seconds, arguments.heartbeat_rounds,
                   arguments.heartbeat_seconds)


def describe(session: Session) -> str:
    peer = str(session.peer.binary)
    if session.peer.name == ETCD and session.peer.binary.exists():
        peer = subprocess.run([session.peer.binary, "--version"], capture_output=True, text=True, timeout=30).stdout.split("\n")[0]
    return (f"{shlex.join([str(session.ours.binary), *session.ours.flags])} beside {peer}. Rounds: {session.round_count} of {session.seconds:g} s. "
            f"Cores: {len(os.sched_getaffinity(0))}. Load average before: {os.getloadavg()[0]:.1f}.")


def main() -> int:
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the clusters are ended then too
    session = make_session(arguments)
    heading, began = describe(session), time.monotonic()
    results: list[Result] = []
    try:
        for result in session.measure(arguments.rows):
            results.append(result)
    except KeyboardInterrupt:
        say("loads: interrupted; the tables hold the rows that were finished")
    say(f"  {time.monotonic() - began:.0f} s in all")
    print(f"{heading}\n\n{render(results, session.peer.name)}", end="")
    if arguments.json:
        everything = [{**dataclasses.asdict(result), "verdict": result.verdict()} for result in results]
        arguments.json.write_text(json.dumps({"heading": heading, "results": everything}))
    is_complete = {result.row for result in results} == set(arguments.rows)
    return 0 if is_complete and not any(result.verdict() == "ERRORS" for result in results) else 1


if __name__ == "__main__":
    sys.exit(main())
