#!/usr/bin/env python3
"""The Helm chart on a real cluster, the one that KUBECONFIG names, in a namespace with Pod Security `restricted`.

usage: test/kind/chart.py [--only STEP]... [--list] [--keep]

Each step builds on the ones before it. A step that fails leaves logs, descriptions and events in a folder and ends the run."""
import argparse
import os
import pathlib
import signal
import subprocess
import sys
import time

sys.dont_write_bytecode = True
sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / "tools/kind")]
import chart_clients  # noqa: E402
import chart_helm4  # noqa: E402
import chart_repairs  # noqa: E402
import chart_sizes  # noqa: E402
import chart_volumes  # noqa: E402
import docker_images  # noqa: E402
from kube import Failure, Skip, say  # noqa: E402
from release import Chart, clear, make_namespace  # noqa: E402

RUN_FOLDER = docker_images.ROOT / ".run/kind"
STEPS = {"dry-run": (chart_sizes.dry_run, 400), "install": (chart_sizes.install, 240), "test": (chart_sizes.helm_test, 200),
         "auto-sync": (chart_clients.auto_sync, 900),
         "grow": (chart_sizes.grow, 400), "shrink": (chart_sizes.shrink, 400), "grow-again": (chart_sizes.grow_again, 400),
         "refuse-to-shrink": (chart_sizes.refuse_to_shrink, 400), "enlarge": (chart_sizes.enlarge, 300), "uninstall": (chart_sizes.uninstall, 200),
         "follow-the-leader": (chart_sizes.follow_the_leader, 600),
         "lose-the-first-volume": (chart_volumes.lose_the_first_volume, 700), "two-clusters": (chart_volumes.two_clusters, 1200),
         "copy-the-volumes": (chart_volumes.copy_the_volumes, 900), **chart_repairs.STEPS,
         "shrink-with-helm-4": (chart_helm4.shrink_after_kubectl_scale, 900)}


class TimeLimit(BaseException):
    """Not an Exception: no retry may swallow it."""


def on_alarm(*_):
    raise TimeLimit


def prepare(chart):
    docker_images.require_product()
    docker_images.load_into(chart.kube, [docker_images.PRODUCT])
    make_namespace(chart)


def run_step(subject, function, limit):
    """None, or what went wrong."""
    signal.alarm(limit)
    try:
        function(subject)
        return None
    except (Failure, subprocess.TimeoutExpired) as failure:
        return str(failure)
    except TimeLimit:
        return f"not finished within {limit} s"
    finally:
        signal.alarm(0)


def run_in_order(suite, steps, subject, diagnose):
    """Gives `subject` to each step, until one fails. Returns the exit code."""
    signal.signal(signal.SIGALRM, on_alarm)
    for name in steps:
        say(f"==> {name}")
        started = time.monotonic()
        try:
            problem = run_step(subject, *steps[name])
        except Skip as reason:
            say(f"skipped {name}: {reason}")
            continue
        if problem:
            folder = f"failed-{time.strftime('%H%M%S')}-{suite}-{name}"
            say(f"FAILED  {name} after {time.monotonic() - started:.1f} s: {problem}")
            say(f"        logs, descriptions and events: {diagnose(RUN_FOLDER / folder)}")
            return 1
        say(f"ok      {name} {time.monotonic() - started:.1f} s")
    say(f"{suite}: all steps passed")
    return 0


def run_steps(suite, description, steps, without_install):
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", action="append", default=[], metavar="STEP", choices=steps, help="repeatable; install runs before what needs it")
    parser.add_argument("--list", action="store_true", help="the steps")
    parser.add_argument("--keep", action="store_true", help="leave the release in the cluster")
    arguments = parser.parse_args()
    if arguments.list:
        print("\n".join(steps))
        return 0
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    only = set(arguments.only or steps)
    wanted = [name for name in steps if name in only or (name == "install" and only != {without_install})]
    os.umask(0o077)
    chart = Chart(f"whitewater-{suite}-test")
    say(f"cluster {chart.kube.context}, namespace {chart.kube.namespace}, Pod Security restricted")
    prepare(chart)
    try:
        return run_in_order(suite, {name: steps[name] for name in wanted}, chart, chart.kube.diagnose)
    finally:
        if not arguments.keep:
            clear(chart)


def main(suite, description, steps, without_install):
    """`steps`: function and time limit by name. `without_install`: the step that needs no release."""
    try:
        sys.exit(run_steps(suite, description, steps, without_install))
    except Failure as failure:
        sys.exit(f"kind: {failure}")


if __name__ == "__main__":
    main("chart", __doc__, STEPS, without_install="dry-run")
