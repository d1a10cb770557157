"""Scenarios of the benchmark: faults under an open loop of puts through the client service."""
import contextlib
import time

import docker_nodes
import faults
from bars import Bar, Scenario
from kube import say, wait_for
from members import b64, is_ready
from release import CHART
from report import spread

LOST = {"lost": Bar("acknowledged writes lost")}
FILLER = "/var/lib/whitewater/filler"
# The volumes of kind have no size, so these are memory file systems.
SMALL_VOLUMES = {"persistence.enabled": False, "config": {"log_segment_bytes": "4MiB"}, "patches.statefulSet": {"spec": {"template": {"spec": {
    "volumes": [{"name": "settings", "configMap": {"name": "full-whitewater-live"}},
                {"name": "data", "emptyDir": {"medium": "Memory", "sizeLimit": "192Mi"}}]}}}}}


def add_row(bench, title, rounds, **columns):
    bench.faults.append({"Fault": title, "Longest write gap": spread([one["gap_ms"] for one in rounds], "ms"),
                         "Not served": spread([one["not_served"] for one in rounds]), "Lost": sum(one["lost"] for one in rounds), **columns})


@contextlib.contextmanager
def under_load(bench, members, title):
    """Adds the counts of this disturbance to the scenario's values."""
    with faults.disturbance(members, bench.puts(members.service, 8, rate=200, is_checked=True), title) as seen:
        yield seen
    add_row(bench, title, [seen], Duration=f"{seen['seconds']:.0f} s")
    bench.values.update({key: bench.values.get(key, 0) + seen[key] for key in ("lost", "not_served", "without_quorum")})


def leader_loss(title, strike, gap_ms_max, needs_nodes=False):
    """A scenario in which `strike` hits the leader of each system. Nothing asks the members during the load: that would lengthen the gaps."""
    def run(bench):
        def measure(members):
            leader = members.leader()
            load = bench.puts(members.service, 16, seconds=8 if bench.is_quick else 10, rate=500, is_checked=True)
            load.begin_window()
            strike(members, leader)
            seen = load.window()
            say(f"    {leader}: longest write gap {seen['gap_ms']:.0f} ms")
            members.wait_whole()
            return seen
        if needs_nodes:
            docker_nodes.require(bench.kube)
        rounds = bench.in_turns(bench.both(), measure)
        add_row(bench, title.lower(), rounds["Whitewater"])
        add_row(bench, "the same for etcd", rounds["etcd"])
        bench.values.update(gap_ms=max(one["gap_ms"] for one in rounds["Whitewater"]), lost=sum(one["lost"] for one in rounds["Whitewater"]))
    return Scenario(title, run, 600, {"gap_ms": Bar("longest write gap in ms (the worst round)", "at most", gap_ms_max), **LOST})


def rolling(bench):
    with under_load(bench, bench.whitewater, "rolling restart") as seen:
        faults.restart_rolling(bench.whitewater)
    bench.values["failed_percent"] = 100 * seen["not_served"] / seen["operations"]


def volume(bench):
    members = bench.whitewater
    for who, find in (("follower", members.follower), ("leader", members.leader)):
        with under_load(bench, members, f"the {who}'s pod and volume are deleted"):
            bench.values[f"{who}_s"] = faults.lose_volume(members, find())


def scale(bench):
    """By helm, whose hook removes the members, and then by hand. The second time the pods find the volumes of removed members."""
    chart = bench.whitewater
    with under_load(bench, chart, "3 to 5 to 3 by helm"):
        for count in (5, 3):
            chart.helm("upgrade", chart.release, str(CHART), "--reuse-values", "--set", f"replicaCount={count}", seconds=600)
            chart.wait_whole(count)
    leftovers = len(chart.roles()) - 3
    with under_load(bench, chart, "3 to 5 to 3 by kubectl and `whitewater scale`"):
        faults.scale(chart, 5)
        chart.exec(0, "scale", "--to", "3", seconds=150)
        faults.scale(chart, 3)
    bench.values["leftovers"] = leftovers + len(chart.roles()) - 3


def everyone(bench):
    """The pods keep their volumes, and come back with new addresses."""
    members = bench.whitewater
    before = members.wait_whole().clusters
    with under_load(bench, members, "all pods are deleted") as seen:
        faults.delete_all_pods(members)
    bench.values.update(gap_s=seen["gap_ms"] / 1000, same_cluster=int(members.sample().clusters == before))


def apiserver(bench):
    docker_nodes.require(bench.kube)
    chart, seconds = bench.install("watching", {"discovery.mode": "kubernetes"}), 20 if bench.is_quick else 60
    with under_load(bench, chart, f"the API server is away for {seconds} s"):
        faults.stop_apiserver(chart, seconds)
    chart.remove()


def diskfull(bench):
    """Writes are refused and reads are served. Writes go on without a restart when there is space again."""
    chart = bench.install("full", SMALL_VOLUMES)
    pods = sorted(chart.kube.pods())
    for name in pods:
        chart.kube.exec(name, "sh", "-c", f"head -c 1000000000 /dev/zero >{FILLER}", check=False)
    bench.puts(chart.service, 16, seconds=15, value_bytes=4096).window()
    say(f"    a write into full volumes: {wait_for('a write is refused', lambda: refusal(chart, pods), 60)}")
    bench.values.update(refused=1, reads=sum(bool(chart.ask(name, "/v3/kv/range", {"key": b64("full")})) for name in pods),
                        ready=sum(map(is_ready, chart.kube.pods().values())))
    for name in pods:
        chart.kube.exec(name, "rm", FILLER)
    freed = time.time()
    bench.values["recovered_s"] = chart.wait_write(60) - freed
    bench.figure("space in full volumes again, to the first write", spread([bench.values["recovered_s"]], "s", 2))
    time.sleep(5)  # a container that ends now has not recovered
    bench.values["restarts"] = sum(chart.restarts().values())
    chart.remove()


def refusal(members, pods):
    """An answer that says no to a write. Silence is none, and neither is an error of the API server's proxy."""
    answers = (members.put(name, "full", "x" * 4096, seconds=9) for name in pods)
    return next((f"{status} {body[:160]}" for status, body in answers if status not in (None, 200, 502, 503)), None)


SCENARIOS = {
    "graceful": leader_loss("The leader's pod is deleted", lambda members, name: members.kubectl("delete", "pod", name, "--wait=false"), 100),
    # Far below the election time-out of 1 s: the followers must notice the closed connections.
    "hard": leader_loss("The leader's process is killed", faults.kill_process, 300, needs_nodes=True),
    "rolling": Scenario("Rolling restart", rolling, 500, {"failed_percent": Bar("percent of the puts not served", "at most", 0.03), **LOST}),
    "volume": Scenario("Lost volumes", volume, 700, {
        **{f"{who}_s": Bar(f"seconds from the new pod's start until it takes the {who}'s place", "at most", 60) for who in ("follower", "leader")},
        **LOST}),
    "scale": Scenario("Scale from 3 to 5 to 3", scale, 800, {
        "leftovers": Bar("members left over"), "without_quorum": Bar("samples in which no majority of the voters answered"), **LOST}),
    "everyone": Scenario("All pods deleted", everyone, 400, {
        "gap_s": Bar("longest write gap in seconds, with the old pods' end and the new ones' start", "at most", 10),
        "same_cluster": Bar("the same cluster as before (1: yes)", "exactly", 1), **LOST}),
    "apiserver": Scenario("API server away, members find each other by it", apiserver, 700, {"not_served": Bar("puts not served"), **LOST}),
    "diskfull": Scenario("Volumes full", diskfull, 400, {
        "refused": Bar("a write is refused with an answer (1: yes)", "exactly", 1),
        "reads": Bar("members that serve reads meanwhile", "exactly", 3),
        "ready": Bar("members that stay in the client service meanwhile", "exactly", 3),
        "recovered_s": Bar("seconds to the first write when there is space again", "at most", 30),
        "restarts": Bar("restarts of containers")}),
}
