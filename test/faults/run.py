#!/usr/bin/env python3
"""Damages the disks of three real members, and judges what becomes of them and of the data (docs/internals/testing.md).

  ./dev faults matrix --jobs 3        one file of one member is damaged, in 192 cases
  ./dev faults matrix --only 'table'  the cases whose "FILE, HOW, WHEN" matches
  sudo ./dev faults power             the power of all members is cut under writes
  sudo ./dev faults power --errors    one disk fails, turns read-only, or has an unreadable sector

Flags after -- go to every member.
Exit code: 0 passed; 1 failed, and data and logs stay; 2 usage; 3 this machine cannot run it."""
import argparse
import pathlib
import random
import re
import shutil
import signal
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "integration"))
import matrix  # noqa: E402
import power  # noqa: E402
import sanitizers  # noqa: E402
from harness import Failure, Skip  # noqa: E402
from trial import CANNOT_RUN, Trial, build, count_up_to, say  # noqa: E402


def read_arguments(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev faults", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(dest="command", required=True)
    of_matrix, of_power = (commands.add_parser(module.__name__, description=module.__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
                           for module in (matrix, power))
    for command in (of_matrix, of_power):
        command.add_argument("--seed", type=int, default=random.randrange(1_000_000), metavar="N", help="(another one each time)")
        command.add_argument("--build-dir", type=pathlib.Path, metavar="DIR", help="use DIR/bin/whitewater as it is, without building")
    of_matrix.add_argument("--only", default="", metavar="REGEX", help='the cases in whose "FILE, HOW, WHEN" it is found')
    of_matrix.add_argument("--sample", type=count_up_to(len(matrix.CASES)), metavar="N", help="so many of them, chosen by the seed")
    of_matrix.add_argument("--jobs", type=count_up_to(12), default=1, metavar="N", help="cases that run at the same time (1)")
    of_matrix.add_argument("--list", action="store_true", help="only print the cases")
    kind = of_power.add_mutually_exclusive_group()
    kind.add_argument("--errors", action="store_true", help="failing disks instead of cuts")
    kind.add_argument("--cuts", type=count_up_to(1000), default=10, metavar="N", help="(10)")
    of_power.add_argument("--after-snapshots", action="store_true", help="each cut comes just after a follower has installed a snapshot")
    of_power.add_argument("--lying", action="store_true", help="the control, which must fail: the disks ignore the flushes of the last second")
    end = words.index("--") if "--" in words else len(words)
    arguments = parser.parse_args(words[:end], argparse.Namespace(flags=tuple(words[end + 1:]), list=False))
    if arguments.build_dir and not (arguments.build_dir / "bin/whitewater").is_file():
        parser.error(f"{arguments.build_dir}/bin/whitewater does not exist; without --build-dir it is built")
    if arguments.command == "power" and arguments.errors and (arguments.lying or arguments.after_snapshots):
        parser.error("--lying and --after-snapshots are for the cuts, and do not go with --errors")
    if arguments.command == "matrix":
        try:
            cases = [case for case in matrix.CASES if re.search(arguments.only, str(case))]
        except re.error as error:
            parser.error(f"--only: {error}")
        if not cases:
            parser.error("--only: no case matches; --list prints them")
        arguments.cases = random.Random(arguments.seed).sample(cases, min(arguments.sample, len(cases))) if arguments.sample else cases
    return arguments


def main() -> int:
    arguments = read_arguments(sys.argv[1:])
    if arguments.list:
        print("\n".join(map(str, arguments.cases)))
        return 0
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that members are ended and disks removed
    binary = (arguments.build_dir or build()).resolve() / "bin/whitewater"
    trial = Trial(binary, pathlib.Path(tempfile.mkdtemp(prefix="whitewater-faults-")), arguments.seed, arguments.flags)
    say(f"seed {trial.seed}; data and logs are in {trial.folder}")
    code = 0
    try:
        with sanitizers.watching("faults", binary.parent.parent):
            if arguments.command == "matrix":
                matrix.run(trial, arguments.cases, arguments.jobs)
            elif arguments.errors:
                power.run_errors(trial)
            else:
                power.run_cuts(trial, arguments.cuts, arguments.lying, arguments.after_snapshots)
        say("faults: passed")
    except Failure as failure:
        say(f"faults: FAILED with --seed {trial.seed}: {failure}\ndata and logs stay in {trial.folder}")
        return 1
    except Skip as reason:
        say(f"faults: cannot run here: {reason}")
        code = CANNOT_RUN
    except KeyboardInterrupt:
        code = 130
    shutil.rmtree(trial.folder, ignore_errors=True)
    return code


if __name__ == "__main__":
    sys.exit(main())
