"""Runs steps, each within its time limit, and keeps what explains a failure."""
import os
import signal
import subprocess
import time
import traceback

import docker_images
from kube import Failure, Skip, say
from release import Chart

RUN_FOLDER = docker_images.ROOT / ".run/kind"


class TimeLimit(BaseException):
    """Not an Exception: no retry may swallow it."""


def on_alarm(*_):
    raise TimeLimit


def problem_of(function, subject, limit_seconds):
    """None, or what went wrong."""
    signal.signal(signal.SIGALRM, on_alarm)
    signal.alarm(limit_seconds)
    try:
        function(subject)
        return None
    except Skip:
        raise
    except (Failure, subprocess.TimeoutExpired) as failure:
        return str(failure)
    except TimeLimit:
        return f"not finished within {limit_seconds} s"
    except Exception:  # a bug of one step must not hide the steps that do not depend on it
        return traceback.format_exc()
    finally:
        signal.alarm(0)


def run_step(suite, name, function, limit_seconds, subject, diagnose):
    """Returns "ok", "skipped" or "failed". `diagnose` fills a folder after a failure."""
    say(f"==> {suite}/{name}")
    started = time.monotonic()
    try:
        problem = problem_of(function, subject, limit_seconds)
    except Skip as reason:
        if os.environ.get("CI") != "true":
            say(f"skipped {suite}/{name}: {reason}")
            return "skipped"
        problem = f"it was skipped, and with CI=true that fails: {reason}"
    if problem is None:
        say(f"ok      {suite}/{name} {time.monotonic() - started:.1f} s")
        return "ok"
    say(f"FAILED  {suite}/{name} after {time.monotonic() - started:.1f} s: {problem}")
    folder = RUN_FOLDER / f"failed-{time.strftime('%H%M%S')}-{suite}-{name}"
    say(f"        logs, descriptions and events: {diagnose(folder)}")
    return "failed"


def run_in_order(suite, steps, subject, diagnose):
    """`steps`: function and time limit by name. Returns the name of the step that failed and ended the run, or None."""
    for name, (function, limit_seconds) in steps.items():
        if run_step(suite, name, function, limit_seconds, subject, diagnose) == "failed":
            return name
    say(f"{suite}: all steps passed")
    return None


def run_on_chart(suite, parser, steps, without_install):
    """The command line of a suite whose steps get a Chart. `without_install`: the step that needs no release. Returns the exit code."""
    parser.add_argument("--only", action="append", default=[], metavar="STEP", choices=steps, help="repeatable; install runs before what needs it")
    arguments = parser.parse_args()
    if arguments.list:
        print("\n".join(steps))
        return 0
    only = set(arguments.only or steps)
    wanted = {name: step for name, step in steps.items() if name in only or (name == "install" and only != {without_install})}
    os.umask(0o077)
    chart = Chart(f"whitewater-{suite}-test")
    say(f"cluster {chart.kube.context}, namespace {chart.kube.namespace}, Pod Security restricted")
    docker_images.load_product(chart.kube)
    chart.kube.make_namespace()
    try:
        return 1 if run_in_order(suite, wanted, chart, chart.kube.diagnose) else 0
    finally:
        if not arguments.keep:
            chart.kube.remove_namespace()
