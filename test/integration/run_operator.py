#!/usr/bin/env python3
"""A random operator performs the procedures of the manual on real members, under a writer, and sometimes forgets or repeats a step.
A seed fails if an acknowledged write is gone, if two clusters answer, if a cluster in which `doctor` finds nothing does not survive the
loss of a member, or if the advice of `doctor` does not end its finding (docs/internals/testing.md)."""
import argparse
import os
import pathlib
import random
import shlex
import shutil
import signal
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

import harness
import operator_checks
import operator_procedures
from operator_site import Site

PROCEDURES_DEFAULT = 6
PROCEDURES_MAX = 30  # a run has 250 addresses, and uses none twice
SEED_MAX = 10**9


def repeat_command(seed: int, procedures: int, binary: pathlib.Path, earlier: pathlib.Path | None) -> str:
    words = ["./dev", "operator-test", "--seed", str(seed), "--procedures", str(procedures), "--binary", str(binary)]
    return shlex.join(words + (["--earlier", str(earlier)] if earlier else []))


def operate(seed: int, procedures: int, binary: pathlib.Path, earlier: pathlib.Path | None, folder: pathlib.Path,
            show: Callable[[str], None]) -> None:
    """Founds a cluster in the folder, and performs so many procedures. The seed fixes the operator's choices, but not the timing."""
    site = Site(folder, binary, show)
    if earlier and random.Random(f"{seed} version").random() < 1 / 3:
        site.installed = earlier
    site.writer.start()
    try:
        for number in range(procedures + 1):
            site.dice.seed(f"{seed} procedure {number}")
            procedure = operator_procedures.choose(site)
            show(f"{number}. {procedure.__name__.replace('_', ' ')}")
            procedure(site)
            if site.installed == binary:
                site.dice.seed(f"{seed} checks {number}")
                site.step("check")
                operator_checks.check_all(site)
    except harness.Failure as failure:
        raise harness.Failure(f"seed {seed}: {failure}\nTo repeat it: {repeat_command(seed, procedures, binary, earlier)}") from None
    finally:
        site.end()


def run_one(seed: int, arguments: argparse.Namespace) -> bool:
    """Runs a seed in this process, and prints each step."""
    folder = pathlib.Path(tempfile.mkdtemp(prefix=f"whitewater-operator-{seed}-"))

    def show(line: str) -> None:
        line = f"{time.strftime('%H:%M:%S', time.gmtime())} {line}"  # UTC, as in the members' logs
        print(line, flush=True)
        with open(folder / "steps.log", "a") as steps:
            print(line, file=steps)
    try:
        operate(seed, arguments.procedures, arguments.binary, arguments.earlier, folder, show)
    except harness.Failure as failure:
        show(f"FAILED: {failure}\nData and logs stay in {folder}")
        return False
    except KeyboardInterrupt:
        shutil.rmtree(folder)
        raise
    shutil.rmtree(folder)
    return True


def seeds_of(arguments: argparse.Namespace) -> Iterator[int]:
    if arguments.seed:
        yield from arguments.seed
        return
    first = random.randrange(SEED_MAX) if arguments.start is None else arguments.start
    deadline = time.monotonic() + 60 * (arguments.minutes or 0)
    for seed in range(first, first + (SEED_MAX if arguments.minutes else arguments.seeds)):
        if arguments.minutes and time.monotonic() > deadline:
            return
        yield seed


def run_many(arguments: argparse.Namespace, folder: pathlib.Path) -> bool:
    """Runs each seed in a process of its own, which has its own range of addresses. Prints the steps only of those that fail."""
    options = [f"--procedures={arguments.procedures}", f"--binary={arguments.binary}"]
    options += [f"--earlier={arguments.earlier}"] if arguments.earlier else []
    seeds, passed = seeds_of(arguments), 0
    failed: list[int] = []
    running: dict[harness.Process, int] = {}
    try:
        while True:
            while len(running) < arguments.jobs and (seed := next(seeds, None)) is not None:
                log = folder / f"{passed + len(failed) + len(running)}.log"
                running[harness.Process([sys.executable, "-B", __file__, f"--seed={seed}", *options], log, dict(os.environ))] = seed
            if not running:
                break
            time.sleep(0.2)
            for process in [process for process in running if not process.is_running()]:
                seed = running.pop(process)
                if process.child.returncode == 0:
                    passed += 1
                    print(f"seed {seed} passed", flush=True)
                else:
                    failed.append(seed)
                    print(f"seed {seed} failed after these steps:", *process.lines(), sep="\n", flush=True)
    finally:
        for process in running:
            process.stop(60)
    print(f"operator-test: {passed} seeds passed" + (f", and these FAILED: {' '.join(map(str, failed))}" if failed else ""))
    return not failed


def number_between(low: int, high: int) -> Callable[[str], int]:
    def read(text: str) -> int:
        if not text.isdecimal() or not low <= int(text) <= high:
            raise argparse.ArgumentTypeError(f'"{text}" is not a whole number from {low} to {high}')
        return int(text)
    return read


def executable(text: str) -> pathlib.Path:
    if not os.path.isfile(text) or not os.access(text, os.X_OK):
        raise argparse.ArgumentTypeError(f"{text} is no executable")
    return pathlib.Path(text).absolute()


def read_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev operator-test", description=__doc__, allow_abbrev=False,
                                     epilog="example: ./dev operator-test --minutes 60 --jobs 3 --from last")
    amount = parser.add_mutually_exclusive_group()
    amount.add_argument("--seed", metavar="S", type=number_between(0, 2 * SEED_MAX), action="append", help="this seed; repeatable")
    amount.add_argument("--seeds", metavar="N", type=number_between(1, 100_000), default=5, help="so many seeds (5), other ones each time")
    amount.add_argument("--minutes", metavar="N", type=number_between(1, 7 * 24 * 60), help="begin new seeds for so long")
    parser.add_argument("--start", metavar="S", type=number_between(0, SEED_MAX), help="the first seed of --seeds or --minutes")
    parser.add_argument("--procedures", metavar="N", type=number_between(1, PROCEDURES_MAX), default=PROCEDURES_DEFAULT,
                        help=f"of each seed, after the founding ({PROCEDURES_DEFAULT})")
    parser.add_argument("--jobs", metavar="N", type=number_between(1, 12), default=1, help="seeds that run at the same time (1)")
    parser.add_argument("--binary", metavar="FILE", type=executable, default=str(harness.ROOT / "build/release/bin/whitewater"),
                        help="test this executable, and build nothing")
    parser.add_argument("--earlier", metavar="FILE", type=executable,
                        help="an earlier version, with which a third of the seeds begin; ./dev builds one with --from COMMIT|last")
    arguments = parser.parse_args()
    if arguments.seed and arguments.start is not None:
        parser.error("give --seed or --start, not both")
    return arguments


def main() -> int:
    arguments = read_arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        if arguments.seed and len(arguments.seed) == 1:
            return 0 if run_one(arguments.seed[0], arguments) else 1
        with tempfile.TemporaryDirectory(prefix="whitewater-operator-") as folder:
            return 0 if run_many(arguments, pathlib.Path(folder)) else 1
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
