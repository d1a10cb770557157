#!/usr/bin/env python3
"""Strikes real members with random faults that overlap, under etcd's robustness traffic (docs/internals/nemesis.md). Needs root.

A round takes a new cluster through some episodes of up to three faults, and lasts about a minute. It passes if its history passes etcd's
model, no member has ended unexpectedly, and the cluster has served, kept renewed leases and fed quiet watches whenever the guarantees
promise that. The first failure ends the run.

Exit code: 0 passed; 1 failed, and the evidence stays; 2 usage; 3 this machine cannot run it."""
import argparse
import collections
import contextlib
import dataclasses
import pathlib
import random
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "integration"))
import netns  # noqa: E402
from harness import ROOT, Failure, Skip, check  # noqa: E402
from nemesis_faults import FAULTS, FIRST, OUTLASTS_A_LEASE_SECONDS, Fault  # noqa: E402
from stage import Stage  # noqa: E402
from trial import CANNOT_RUN, Trial, build, count_up_to, say  # noqa: E402

EPISODES = 5  # of a round
FAULTS_AT_ONCE = (1, 2, 2, 3, 3)
VERDICT_LINES = 12  # that are printed


def faults_named(text: str) -> list[Fault]:
    if unknown := set(text.split(",")) - {fault.name for fault in FAULTS}:
        raise argparse.ArgumentTypeError(f'no fault "{min(unknown)}"; there are {", ".join(fault.name for fault in FAULTS)}')
    return [fault for fault in FAULTS if fault.name in text.split(",")]


def read_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev nemesis", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     epilog="faults:\n" + "\n".join(f"  {fault.name:15}{fault.what}" for fault in FAULTS))
    length = parser.add_mutually_exclusive_group()
    length.add_argument("--minutes", type=count_up_to(1440), default=5, metavar="N", help="no episode begins after so many (5)")
    length.add_argument("--round", type=count_up_to(100_000), metavar="N", help="only this round of the seed")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000), metavar="S", help="of the schedule (another one each time)")
    parser.add_argument("--network-threads", type=int, choices=range(65), metavar="N", help="of every member (0 in odd rounds, 2 in even ones)")
    parser.add_argument("--build-dir", type=pathlib.Path, metavar="DIR", help="use DIR/bin/whitewater as it is, without building")
    parser.add_argument("--only", type=faults_named, metavar="FAULT,...", help="draw only these faults")
    arguments = parser.parse_args()
    if arguments.build_dir and not (arguments.build_dir / "bin/whitewater").is_file():
        parser.error(f"{arguments.build_dir}/bin/whitewater does not exist; without --build-dir it is built")
    return arguments


def build_clients(folder: pathlib.Path) -> pathlib.Path:
    """Where tools/fetch_compat puts it, without waiting for etcd's programs. The run has a copy, which no later build replaces."""
    say("building the clients (some minutes the first time)")
    program = ROOT / ".deps/compat/nemesis"
    if subprocess.run(["go", "build", "-o", program, "./nemesis"], cwd=ROOT / "test/compat").returncode:
        raise Skip("the clients could not be built. Is the Go module proxy reachable (go env GOPROXY)?")
    return pathlib.Path(shutil.copy(program, folder / "clients"))


def draw(rng: random.Random, faults: list[Fault]) -> list[Fault]:
    """Those of one episode, in their order."""
    drawn: list[Fault] = []
    for _ in range(rng.choice(FAULTS_AT_ONCE)):
        if left := [fault for fault in faults if fault not in drawn and not (fault.harms_log and any(one.harms_log for one in drawn))]:
            drawn += rng.choices(left, [fault.weight or 1 for fault in left])
    return sorted(drawn, key=lambda fault: fault.turn)


def play_episode(stage: Stage, seed: str, faults: list[Fault], struck: collections.Counter, unwind: contextlib.ExitStack) -> None:
    """Each fault has its own random numbers, so what one of them meets does not change the others. A failure leaves the faults in place."""
    rng, active = random.Random(seed), []
    plan = [(fault, rng.choice((0, rng.uniform(0, 2))), rng.random()) for fault in draw(rng, faults)]
    hold_seconds = OUTLASTS_A_LEASE_SECONDS if rng.random() < 0.1 else rng.uniform(0.5, 3)
    stage.hold()
    for fault, seconds, ending_turn in plan:
        steps = unwind.enter_context(contextlib.closing(fault.steps(stage, random.Random(f"{seed} {fault.name}"))))
        if next(steps, "no victim") is None:
            struck[fault.name] += 1
            active.append((fault.turn == FIRST, ending_turn, fault.name, steps))
        if seconds:  # otherwise the next fault meets the cluster before it has recovered
            stage.expect_progress()
            stage.sleep(seconds)
    stage.sleep(hold_seconds)
    for *_, name, steps in sorted(active):
        stage.expect_progress()
        stage.note(f"  end of {name}", is_shown=False)
        next(steps, None)
    stage.settle()
    stage.note(f"  settled at revision {stage.members[0].status()['header']['revision']}", is_shown=False)


def judge(stage: Stage) -> tuple[bool, str]:
    serving = stage.now.promise()[0] - stage.now.unreachable
    has_passed, verdict = stage.clients.finish(sorted(stage.members, key=lambda member: member not in serving))
    (stage.trial.folder / "verdict.txt").write_text(verdict + "\n")
    return has_passed, "\n".join(line[:300] for line in verdict.splitlines()[:VERDICT_LINES])


def play_round(stage: Stage, number: int, faults: list[Fault], end: float, struck: collections.Counter) -> None:
    with contextlib.ExitStack() as unwind:
        try:
            stage.sleep(1)
            for episode in range(1, EPISODES + 1):
                if episode == 1 or time.monotonic() < end:
                    stage.note(f"episode {number}.{episode}")
                    play_episode(stage, f"{stage.trial.seed} {number} {episode}", faults, struck, unwind)
            stage.check_disks()
        except Failure as failure:
            stage.note(f"FAILED: {failure}")
            stage.ask_doctor()
            say(f"the history up to here:\n{judge(stage)[1]}")
            raise
    has_passed, verdict = judge(stage)
    check(has_passed, f"the history has not passed:\n{verdict}")
    stage.watch()
    struck["installed snapshots"] += stage.count_in_logs('"component":"snapshot","msg":"installed"')
    struck.update(stage.checked)
    struck["repairs"] += stage.count_in_logs("whole again")
    stage.note(f"round {number} passed: {verdict}")


def repeating(arguments: argparse.Namespace, number: int) -> str:
    words = ["./dev", "nemesis", "--seed", arguments.seed, "--round", number]
    words += ["--network-threads", arguments.network_threads] if arguments.network_threads is not None else []
    words += ["--only", ",".join(fault.name for fault in arguments.only)] if arguments.only else []
    words += ["--build-dir", arguments.build_dir] if arguments.build_dir else []
    return shlex.join(map(str, words))


def play(arguments: argparse.Namespace, trial: Trial) -> bool:
    clients, struck = build_clients(trial.folder), collections.Counter()
    faults = arguments.only or [fault for fault in FAULTS if fault.weight]
    end = float("inf") if arguments.round else time.monotonic() + 60 * arguments.minutes
    for number in [arguments.round] if arguments.round else range(1, 60 * arguments.minutes):
        if time.monotonic() > end:
            break
        threads = (0 if number % 2 else 2) if arguments.network_threads is None else arguments.network_threads
        say(f"round {number}, {threads} network threads" + ("" if arguments.round else f"; {(end - time.monotonic()) / 60:.1f} minutes left"))
        folder = trial.folder / f"round-{number}"
        folder.mkdir()
        try:
            with Stage(dataclasses.replace(trial, folder=folder, flags=(f"--network-threads={threads}",)), clients) as stage:
                play_round(stage, number, faults, end, struck)
        except Failure as failure:
            clients.unlink()
            say(f"nemesis: FAILED in round {number}: {failure}\nthe evidence stays in {folder}\nthe same schedule: {repeating(arguments, number)}")
            return False
        shutil.rmtree(folder)
    say("nemesis: passed; " + ", ".join(f"{count} {name}" for name, count in sorted(struck.items())))
    return True


def main() -> int:
    arguments = read_arguments()
    say(f"seed {arguments.seed}")
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that members are ended and disks removed
    folder, code = pathlib.Path(tempfile.mkdtemp(prefix="whitewater-nemesis-")), 0
    try:
        if reason := netns.why_not():
            raise Skip(reason)
        if not play(arguments, Trial((arguments.build_dir or build()).resolve() / "bin/whitewater", folder, arguments.seed, ())):
            return 1
    except Skip as reason:
        say(f"nemesis: cannot run here: {reason}")
        code = CANNOT_RUN
    except KeyboardInterrupt:
        code = 130
    shutil.rmtree(folder, ignore_errors=True)
    return code


if __name__ == "__main__":
    sys.exit(main())
