#!/usr/bin/env python3
"""Runs real clients against three members for a long time: calm, then with kills and partitions, then with flipped bits. Fails on a lost
write, event or session, on a failed call or an alarm in the calm phase, on damage that is not mended, and on memory, descriptors or disk
that keep growing (docs/internals/endurance.md)."""
import argparse
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time

import endurance
import harness
import mirror
import sanitizers
from scenario import Context


def number_up_to(limit):
    def read(text):
        if not text.isdecimal() or not 1 <= int(text) <= limit:
            raise argparse.ArgumentTypeError(f'"{text}" is not a whole number from 1 to {limit}')
        return int(text)
    return read


def read_arguments():
    parser = argparse.ArgumentParser(prog="./dev endure", description=__doc__, epilog="example: ./dev endure --minutes 45 -- --reactor epoll")
    kind = parser.add_mutually_exclusive_group()
    kind.add_argument("--minutes", metavar="N", type=number_up_to(7 * 24 * 60), help="of all phases together (18)")
    kind.add_argument("--mirror", metavar="MB", type=number_up_to(1000), nargs="?", const=500,
                      help="instead: etcdctl make-mirror copies so many megabytes (500) from a real etcd, compared key by key")
    parser.add_argument("--build-dir", metavar="DIR", type=pathlib.Path, help="use DIR/bin/whitewater as it is, without installing or building")
    parser.add_argument("flags", metavar="FLAG", nargs="*", help="after --: flags of `whitewater serve` for every member")
    arguments = parser.parse_args()
    if arguments.build_dir and not (arguments.build_dir / "bin/whitewater").is_file():
        parser.error(f"{arguments.build_dir}/bin/whitewater does not exist; without --build-dir it is built")
    return arguments


def build():
    if code := subprocess.run([harness.ROOT / "dev", "build", "release", "whitewater", "whitewater-epoll"]).returncode:
        sys.exit(code)
    return harness.ROOT / "build/release"


def main():
    arguments = read_arguments()
    build_dir = arguments.build_dir or build()
    folder, started = pathlib.Path(tempfile.mkdtemp(prefix="whitewater-endure-")), time.monotonic()
    # Members restart from a copy, so that a build during the run does not change what is tested.
    (folder / "bin").mkdir()
    for program in (build_dir / "bin").glob("whitewater*"):
        shutil.copy(program, folder / "bin")
    context = Context(folder / "bin/whitewater", folder, folder)

    def show(line):
        minutes, seconds = divmod(int(time.monotonic() - started), 60)
        print(f"{minutes:3}:{seconds:02} {line}", flush=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    show(f"data and logs are in {folder}")
    try:
        with sanitizers.watching("endure", build_dir):
            if arguments.mirror:
                mirror.mirror(context, arguments.mirror, show, arguments.flags)
            else:
                endurance.endure(context, (arguments.minutes or 18) * 60, show, arguments.flags)
    except (harness.Failure, harness.Skip) as failure:
        sys.exit(f"endure: FAILED: {failure}\ndata and logs stay in {folder}")
    except KeyboardInterrupt:
        shutil.rmtree(folder)
        sys.exit(130)
    shutil.rmtree(folder)
    show("endure: passed")


if __name__ == "__main__":
    main()
