"""Steps of the chart's test: lost and copied volumes, which must not make two clusters of one."""
import contextlib
import json
import time

import copied_volumes
import docker_nodes
from kube import Skip, check, say, wait_for
from release import CHART, MEMBERS, PASSES, RELEASE, Chart

STAGING = "whitewater-chart-staging"


@contextlib.contextmanager
def first_member_alone(chart):
    """Power failure: member 0 is back first, with an empty volume, and the nodes of the two others come only at the end."""
    pods = chart.kube.pods()
    late = {pods[f"{MEMBERS}-{i}"]["spec"]["nodeName"] for i in (1, 2)}
    there = {node["metadata"]["name"] for node in chart.kube.nodes() if not node["spec"].get("taints") and not node["spec"].get("unschedulable")}
    if not there - late:
        raise Skip("a node is needed beside those of members 1 and 2")
    chart.scale(0)
    chart.wait_pods(0)
    chart.kubectl("delete", "pvc", f"data-{MEMBERS}-0", seconds=90)
    try:
        for node in late:
            chart.kubectl("cordon", node)
        chart.scale(3)
        wait_for("member 0 runs", lambda: chart.kube.logs(f"{MEMBERS}-0"), 90)
        yield
    finally:
        for node in late:
            chart.kubectl("uncordon", node)


def lose_the_first_volume(chart):
    """A release that was installed with one member and has grown: its first pod alone founds no second cluster."""
    chart.install_anew("--set", "replicaCount=1,bootstrap.single=true")
    chart.exec(0, "put", "from", "one")
    chart.upgrade("--set", "replicaCount=3")
    chart.wait_voters(3, 120)
    chart.exec(0, "put", "from-all", "three")
    with first_member_alone(chart):
        time.sleep(15)
        check(not chart.ready(), f"ready without the others: {chart.ready()}")
        log = "\n".join(chart.kube.logs(f"{MEMBERS}-0"))
        check("founded a cluster" not in log and "waiting for 3 peers" in log, f"member 0 does not wait for the others:\n{log[-1500:]}")
    say(f"  one cluster again {chart.wait_voters(3, 180):.1f} s after the other nodes were back")
    wait_for("all are ready", lambda: len(chart.ready()) == 3, 60)
    for ordinal in range(3):
        for key, value in (("from", "one"), ("from-all", "three")):
            answer = chart.exec(ordinal, "get", "--value-only", key).stdout.strip()
            check(answer == value, f"member {ordinal} has {answer!r} for {key}")


def two_clusters(chart):
    """Made by a number of founders that is too small: clients get answers of the one with the data alone, and one command ends the other."""
    if len(chart.kube.pods()) != 3 or chart.exec(1, "get", "--value-only", "from", check=False).stdout.strip() != "one":
        lose_the_first_volume(chart)
    wrong = json.dumps({"data": {"config.json": json.dumps({"bootstrap_expect": 1, "bootstrap_single": True})}})
    chart.kubectl("patch", "configmap", f"{MEMBERS}-live", "--type=merge", "-p", wrong)
    with first_member_alone(chart):
        wait_for("member 0 founds a cluster", lambda: chart.ready() == {f"{MEMBERS}-0"}, 60)
    others = {f"{MEMBERS}-1", f"{MEMBERS}-2"}
    started = time.monotonic()
    wait_for("only the old cluster is ready", lambda: chart.ready() == others, 120)
    say(f"  only the old cluster takes clients {time.monotonic() - started:.1f} s after its nodes were back")
    reason = chart.exec(0, "doctor", check=False).stdout
    check("stays, for it holds data" in reason, f"doctor does not say why member 0 is not ready:\n{reason}")
    check("has to go" in chart.exec(1, "doctor", check=False).stdout, "doctor does not say at member 1 that the other cluster has to go")
    chart.helm("upgrade", RELEASE, str(CHART), "--reset-then-reuse-values")  # without --wait: member 0 is not to get ready as it is
    chart.kubectl("delete", "pvc", f"data-{MEMBERS}-0", "--wait=false")
    chart.kubectl("delete", "pod", f"{MEMBERS}-0", seconds=90)
    chart.wait_voters(3, 120)
    wait_for("all are ready", lambda: len(chart.ready()) == 3, 60)
    check(chart.exec(0, "get", "--value-only", "from").stdout.strip() == "one", "the key is gone")


def copy_the_volumes(chart):
    """Staging from copies of production's volumes: production notices nothing; staging waits, and becomes a cluster of its own when told so."""
    docker_nodes.require(chart.kube)
    chart.install_anew()
    chart.exec(0, "put", "from", "production")
    staging = Chart(STAGING)
    staging.kube.make_namespace()
    try:
        staging.helm("install", RELEASE, str(CHART), *PASSES, "--set", "diagnosticMode.enabled=true")
        copied_volumes.copy_volumes(chart.kube, staging.kube, [f"data-{MEMBERS}-{i}" for i in range(3)])
        before = chart.restarts()
        staging.helm("upgrade", RELEASE, str(CHART), "--reset-then-reuse-values", "--set", "diagnosticMode.enabled=false")
        staging.kubectl("delete", "pods", "-l", staging.kube.selector, "--wait=false")
        for ordinal in range(3):
            copied_volumes.wait_for_refusal(staging.kube, f"{MEMBERS}-{ordinal}")
        for second in range(30):
            chart.exec(second % 3, "put", f"tick/{second}", "x", "--timeout", "2s")
            time.sleep(0.5)
        check(not staging.ready(), f"copies are ready beside their originals: {staging.ready()}")
        check(chart.restarts() == before, "a member of production was started anew")
        check(len(chart.ready()) == 3, f"production's ready members: {chart.ready()}")
        staging.helm("upgrade", RELEASE, str(CHART), "--reset-then-reuse-values", "--set", "config.copy_as=staging")
        staging.kubectl("delete", "pods", "-l", staging.kube.selector, "--wait=false")
        staging.wait_voters(3, 180)
        check(staging.exec(0, "get", "--value-only", "from").stdout.strip() == "production", "staging lacks a key")
        staging.exec(0, "put", "from", "staging")
        check(chart.exec(0, "get", "--value-only", "from").stdout.strip() == "production", "a write to staging has reached production")
    finally:
        staging.kube.remove_namespace()
