"""The shortest run of ./dev endure, and the tests of its verdicts."""
import subprocess

import endurance
from etcd_programs import fetch
from harness import ROOT, check


def scenario_verdicts(context):
    """Planted losses and leaks are found, and caches that fill up are not taken for leaks."""
    fetch()
    done = subprocess.run(["go", "test", "-vet=off", "./endure", "./mirror", "./nemesis"], cwd=ROOT / "test/compat",
                          capture_output=True, text=True)
    check(done.returncode == 0, done.stdout + done.stderr)


def scenario_one_minute(context):
    """Clients that keep their connections lose nothing in about a minute: 200 MiB over one connection, a kill, a partition, flipped bits."""
    def show(line):
        if any(part in line for part in ("over one connection", ": done: ", "no real partitions", "not judged")):
            context.figure(*line.split(": ", 1))
    endurance.endure(context, 72, show)
