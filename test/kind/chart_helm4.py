"""A step of the chart's test with Helm 4, which applies on the server's side and so meets the owners of fields."""
import copy
import re
import shutil

from chart_repairs import fails
from kube import Skip, check, run, wait_for
from release import CHART, RELEASE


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
    chart.helm("install", RELEASE, str(CHART), "--wait", "--timeout", "200s")
    chart.scale(5)
    chart.wait_voters(5, 180)
    chart.upgrade("--set", "replicaCount=5")
    said = fails(chart, "upgrade", RELEASE, str(CHART), "--set", "replicaCount=3")
    check(len(chart.roles()) == 5, f"members were removed before the upgrade failed: {said}")
    flags = re.search("`(--force-conflicts .*?)`", said)
    check(flags, f"the refusal does not name the next step: {said}")
    chart.upgrade("--set", "replicaCount=3", *flags[1].split())
    chart.wait_voters(3, 60)
    wait_for("the pods of removed members are gone", lambda: len(chart.kube.pods()) == 3, 90)
    # Helm owns the field again.
    chart.upgrade("--set", "replicaCount=1")
    chart.wait_voters(1, 60)
