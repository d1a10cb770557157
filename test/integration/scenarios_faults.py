"""A sample of ./dev faults, another one at each commit."""
import subprocess
import sys
from typing import TYPE_CHECKING

import harness
from harness import ROOT, Skip, check

if TYPE_CHECKING:
    from scenario import Context

CANNOT_RUN = 3


def faults(context: "Context", *arguments: str) -> None:
    command = [*arguments, "--seed", str(context.commit % 1_000_000), "--build-dir", str(context.build_dir),
               "--", f"--network-threads={harness.NETWORK_THREADS}"]
    done = subprocess.run([sys.executable, "-B", ROOT / "test/faults/run.py", *command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode == CANNOT_RUN:
        raise Skip(done.stdout.splitlines()[-1])
    check(done.returncode == 0, f"./dev faults {' '.join(command)}\n{done.stdout}")


def scenario_sample_of_the_matrix(context: "Context") -> None:
    """Three cases of the fault matrix need no person."""
    faults(context, "matrix", "--sample", "3")


def scenario_one_power_cut(context: "Context") -> None:
    """All three disks lose their caches at once under writes, just after one has installed a snapshot. No acknowledged write is lost."""
    faults(context, "power", "--cuts", "1", "--after-snapshots")
