#!/usr/bin/env python3
"""Runs the integration tests: real processes, sockets and disks. Each scenario has a name, a time limit and a folder.

usage: test/integration/run.py [--build-dir build/release] [--only PART]... [--jobs N] [--network-threads N]
                               [--list] [--seccomp-profile FILE]

Scenarios are the functions named scenario_* of scenarios_*.py; their first line of text is what is shown."""
import argparse
import contextlib
import dataclasses
import importlib
import io
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback
import unittest
import zlib

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))
import harness  # noqa: E402
import linearizability  # noqa: E402
import sanitizers  # noqa: E402
import skips  # noqa: E402
import under_profile  # noqa: E402
import workers  # noqa: E402

LIMIT_SECONDS = 300  # at least, against what hangs: a slow machine needs a multiple of the usual time
# These begin first, so that none of them runs alone at the end. Long ones from earlier in the alphabet keep their places, or they
# would starve each other.
LONGEST = ("takeover.faults", "snapshot.installed_under_load", "storms.bootstrap_storms", "ui.login", "ui.leader_is_killed",
           "two_clusters.the_one_without_data_takes_no_clients")
# A new member fills three log segments with zeros, which is most of what a short scenario costs. So only these use the default size.
DEFAULT_SEGMENTS = ("crash.", "docs.", "large_values.", "restart.", "upgrade.")


@dataclasses.dataclass
class Context:
    program: pathlib.Path  # the executable itself
    build_dir: pathlib.Path  # whose executables the scenarios run, perhaps under a seccomp profile
    folder: pathlib.Path
    figures: list = dataclasses.field(default_factory=list)
    network_threads: int | None = None  # None: by the scenario's name and the commit
    commit: int = 0  # see commit_number

    @property
    def binary(self):
        return self.build_dir / "bin/whitewater"

    def under(self, profile):
        """The same with members under this seccomp profile and no other."""
        folder = pathlib.Path(tempfile.mkdtemp(prefix="under-", dir=self.folder))
        return dataclasses.replace(self, build_dir=under_profile.wrapped_build(folder, profile, self.program.parent.parent))

    def figure(self, what, value):
        """A measured value for the table at the end. Figures are printed, never judged."""
        self.figures.append((what, value))


@dataclasses.dataclass
class Outcome:
    name: str
    network_threads: int = 0
    seconds: float = 0
    cpu_seconds: float = 0
    problem: str | None = None
    skipped: str | None = None  # why
    figures: list = dataclasses.field(default_factory=list)
    printed: str = ""


class TimeLimit(Exception):
    pass


def on_alarm(*_):
    raise TimeLimit


def scenarios():
    for path in sorted(HERE.glob("scenarios_*.py")):
        module = importlib.import_module(path.stem)
        for name, function in vars(module).items():
            if name.startswith("scenario_") and callable(function):
                yield f"{path.stem.removeprefix('scenarios_')}.{name.removeprefix('scenario_')}", function


def run_one(name, function, context):
    """None on success, else what went wrong. Raises harness.Skip if the machine does not allow the scenario."""
    build_dir = context.program.parent.parent
    limit = max(getattr(function, "limit_seconds", 0), LIMIT_SECONDS) * (harness.SANITIZER_SLOWDOWN if sanitizers.of_build(build_dir) else 1)
    signal.signal(signal.SIGALRM, on_alarm)
    signal.alarm(limit)
    try:
        with sanitizers.watching(name, build_dir):
            function(context)
        return None
    except harness.Skip:
        raise
    except harness.Failure as failure:
        return f"{failure}\n{''.join(traceback.format_tb(failure.__traceback__)[-2:])}"
    except TimeLimit:
        return f"not finished within {limit} s"
    except Exception:  # a scenario must not hide the others
        return traceback.format_exc()
    finally:
        signal.alarm(0)


def commit_number():
    """Grows by one with each commit. A shallow clone has no history to count, so there the commit's hash stands in."""
    def git(*arguments):
        return subprocess.run(["git", *arguments], cwd=HERE, capture_output=True, text=True).stdout.strip()
    if git("rev-parse", "--is-shallow-repository") == "true":
        return int(git("rev-parse", "HEAD"), 16)
    return int(git("rev-list", "--count", "HEAD") or 0)


def threads_for(name, commit):
    """Half of the scenarios run with network threads, and at the next commit the other half."""
    return 2 * ((zlib.crc32(name.encode()) + commit) % 2)


def cpu_seconds():
    return sum(os.times()[:4])


def run_named(name, context):
    """The outcome of a scenario in this process."""
    harness.NETWORK_THREADS = threads_for(name, context.commit) if context.network_threads is None else context.network_threads
    harness.SEGMENT_BYTES = None if name.startswith(DEFAULT_SEGMENTS) else "4MiB"
    linearizability.PROGRAM = context.program.parent / "ww_linearizability"
    context = dataclasses.replace(context, folder=context.folder / name, figures=[])
    context.folder.mkdir()
    outcome, started, cpu_before = Outcome(name, harness.NETWORK_THREADS), time.monotonic(), cpu_seconds()
    try:
        outcome.problem = run_one(name, dict(scenarios())[name], context)
    except harness.Skip as reason:
        outcome.problem = skips.problem_with(name, str(reason))
        outcome.skipped = None if outcome.problem else str(reason)
    outcome.seconds, outcome.cpu_seconds = time.monotonic() - started, cpu_seconds() - cpu_before
    outcome.figures = [(name, what, str(value)) for what, value in context.figures]
    if outcome.problem is None:
        shutil.rmtree(context.folder, ignore_errors=True)  # together they would take over 10 GB
    return outcome


def run_silently(name, context):
    """The same, and what the scenario printed goes into the outcome: several run at once."""
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        outcome = run_named(name, context)
    outcome.printed = printed.getvalue()
    return outcome


def show(outcome):
    print(outcome.printed, end="")
    if outcome.skipped is not None:
        print(f"{'skipped':7} {outcome.name:44} {outcome.skipped}", flush=True)
        return
    threads = f"  {outcome.network_threads} network threads" if outcome.network_threads else ""
    times = f"{outcome.seconds:6.1f} s, {outcome.cpu_seconds:5.1f} s of CPU"
    print(f"{'ok' if outcome.problem is None else 'FAILED':7} {outcome.name:44} {times}{threads}", flush=True)
    if outcome.problem is not None:
        print("    " + outcome.problem.strip().replace("\n", "\n    "))
        print(f"    again: test/integration/run.py --only {outcome.name} --network-threads {outcome.network_threads}", flush=True)


def run_unit_tests():
    """The checker that judges the histories, the lists of mistakes and the launcher that installs seccomp profiles are themselves tested first."""
    suite = unittest.defaultTestLoader.loadTestsFromNames(["test_linearizability", "test_mutation_lists", "test_run", "test_under_profile"])
    result = unittest.TextTestRunner(verbosity=0, stream=open("/dev/null", "w")).run(suite)
    refused = [problem for test, reason in result.skipped if (problem := skips.problem_with(test.id(), reason))]
    for text in [text for _, text in result.failures + result.errors] + refused:
        print(text)
    return result.wasSuccessful() and not refused


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build-dir", type=pathlib.Path, default=harness.ROOT / "build/release")
    parser.add_argument("--only", action="append", default=[], help="part of a scenario's name; repeatable")
    parser.add_argument("--jobs", type=int, default=1, help="scenarios that run at the same time")
    parser.add_argument("--network-threads", type=int, metavar="N", help="of every member (2 in half of the scenarios, by the commit)")
    parser.add_argument("--list", action="store_true")
    parser.add_argument("--seccomp-profile", type=pathlib.Path, metavar="FILE", help="run every member under this profile (docker/seccomp)")
    arguments = parser.parse_args()
    chosen = {name: f for name, f in scenarios() if not arguments.only or any(part in name for part in arguments.only)}
    if arguments.list:
        for name, function in chosen.items():
            print(f"{name:44} {(function.__doc__ or '').strip().splitlines()[0]}")
        return 0
    program = (arguments.build_dir / "bin/whitewater").resolve()
    for path in (program, program.parent / "ww_linearizability"):
        if not path.exists():
            sys.exit(f"{path} does not exist; ./dev build makes it")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that members are ended and folders removed
    folder = pathlib.Path(tempfile.mkdtemp(prefix="whitewater-integration-"))
    failed, skipped, figures = [], [], []
    build_dir = program.parent.parent
    try:
        if arguments.seccomp_profile:
            build_dir = under_profile.wrapped_build(folder / "filtered", arguments.seccomp_profile, build_dir)
            print(f"every member runs under {arguments.seccomp_profile}", flush=True)
        if not arguments.only:
            linearizability.PROGRAM = program.parent / "ww_linearizability"
            print(f"{'ok' if run_unit_tests() else failed.append('tests of the tests') or 'FAILED':7} tests of the tests", flush=True)
        context = Context(program, build_dir, folder, network_threads=arguments.network_threads, commit=commit_number())
        if arguments.jobs > 1:
            outcomes = workers.run_all(sorted(chosen, key=lambda name: name not in LONGEST), arguments.jobs, run_silently, context)
        else:
            outcomes = (run_named(name, context) for name in chosen)
        for outcome in outcomes:
            show(outcome)
            figures += outcome.figures
            if outcome.skipped is not None:
                skipped.append(outcome.name)
            elif outcome.problem is not None:
                failed.append(outcome.name)
    finally:
        if failed:
            print(f"folders of the failed scenarios: {folder}")
        else:
            shutil.rmtree(folder, ignore_errors=True)
    if figures:
        print("figures, which are not judged:")
        for name, what, value in figures:
            print(f"    {name:44} {what:56} {value}")
    print(f"integration: {len(chosen)} scenarios, {len(failed)} failed, {len(skipped)} skipped")
    return 1 if failed or not chosen else 0


if __name__ == "__main__":
    sys.exit(main())
