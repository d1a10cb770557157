"""A step of the chart's test with Helm 4, which applies on the server's side and so meets the owners of fields."""
import copy
import re
import shutil

from kube import Skip, check, run
from release import CHART, PASSES, RELEASE


def with_helm_4(chart):
    for path in filter(None, map(shutil.which, ("helm4", "helm"))):
        if run([path, "version", "--short"], 30).stdout.startswith("v4."):
            other = copy.copy(chart)
            other.helm_path = path
            return other
    raise Skip("neither helm4 nor helm in PATH is a Helm 4")


def shrink_after_kubectl_scale(usual):
    """The refusal comes before any member is removed, and the flags that it names work."""
    chart = with_helm_4(usual)
    usual.remove()
    chart.helm("install", RELEASE, str(CHART), *PASSES)
    chart.scale(5)
    chart.wait_voters(5, 180)
    chart.upgrade("--set", "replicaCount=5")
    said = chart.fails("upgrade", RELEASE, str(CHART), "--set", "replicaCount=3")
    check(len(chart.roles()) == 5, f"members were removed before the upgrade failed: {said}")
    flags = re.search("`(--force-conflicts .*?)`", said)
    check(flags, f"the refusal does not name the next step: {said}")
    chart.upgrade("--set", "replicaCount=3", *flags[1].split())
    chart.wait_voters(3, 60)
    chart.wait_pods(3)
    # Helm owns the field again.
    chart.upgrade("--set", "replicaCount=1")
    chart.wait_voters(1, 60)
