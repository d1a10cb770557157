"""Scenarios of the benchmark that compare set-ups of the chart: its reactors, and its ways to find peers."""
import json
import statistics
import time

import docker_nodes
from bars import Bar, Scenario
from bench_speed import measure_puts, ratios
from kube import say, unix_seconds, wait_for
from report import spread

CALLS = ["io_uring_setup", "io_uring_enter", "io_uring_register"]
PROFILES = {"epoll": {"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [{"names": CALLS, "action": "SCMP_ACT_ERRNO"}]},
            "io_uring": {"defaultAction": "SCMP_ACT_ALLOW"}}
FOLDER = "/var/lib/kubelet/seccomp/whitewater-bench"
# A user of its own: what io_uring may lock is shared by all processes of a user on a machine, and all nodes of kind are on one.
USER = {"runAsUser": 10011, "runAsGroup": 10011, "fsGroup": 10011}
MODES = ("kubernetes", "dns", "file")


def reactor(bench):
    """Seccomp profiles on the nodes deny and allow io_uring."""
    docker_nodes.require(bench.kube)
    nodes, charts = [node["metadata"]["name"] for node in bench.kube.nodes()], {}
    try:
        for name, profile in PROFILES.items():
            docker_nodes.write_file(nodes, f"{FOLDER}/{name}.json", json.dumps(profile))
            seccomp = {"profile": "Localhost", "localhostProfile": f"whitewater-bench/{name}.json"}
            chart = charts[name] = bench.install(name.removeprefix("io_"), {"podSecurityContext": USER, "seccomp": seccomp})
            reactors = {pod: chart.ask(pod, "/whitewater/members?self=1")[0]["reactor"] for pod in chart.kube.pods()}
            bench.values[f"on_{name}"] = list(reactors.values()).count(name)
            for pod, reactor_name in reactors.items():
                say(f"    {pod} runs on {reactor_name}: {reason_in(chart.kube.logs(pod))}")
        rounds = measure_puts(bench, charts, 64)
    finally:
        docker_nodes.remove_folder(nodes, FOLDER)
    epoll_to_uring = ratios(rounds["epoll"], rounds["io_uring"], "puts/s")
    bench.values["ratio"] = statistics.median(epoll_to_uring)
    bench.figure("puts/s, 64 connections, epoll : io_uring", "", Ratio=spread(epoll_to_uring, digits=2))
    for chart in charts.values():
        chart.remove()


def entries_of(log_lines):
    return (json.loads(line) for line in log_lines if line.startswith("{"))


def reason_in(log_lines):
    return next((entry["reactor_reason"] for entry in entries_of(log_lines) if "reactor_reason" in entry), "no reason in its log")


def first_notice(log_lines, new):
    """When a member's log first named the new pod among the candidates that it had found and not guessed, in Unix seconds."""
    for entry in entries_of(log_lines):
        found = entry.get("msg", "").partition("; found under names guessed")[0]
        if entry.get("component") == "discovery" and "candidates" in found and new in found:
            return unix_seconds(entry["ts"])
    return None


def discovery(bench):
    for mode in MODES:
        chart = bench.install(f"by-{mode}", {"discovery.mode": mode})
        add_a_pod(bench, chart, mode)
        chart.remove()


def add_a_pod(bench, chart, mode):
    """Times count from when the API server knew the pod's address, without which nobody could have found it."""
    def has_joined():
        sample = chart.sample()
        return any(name.startswith(new) for name in sample.voters + sample.learners)

    def note(key, what, seconds):
        bench.values[f"{mode}_{key}_s"] = seconds
        bench.figure(f"{mode}: {what}", spread([seconds], "s", 1))
    others, new = chart.kube.pods(), f"{chart.statefulset}-3"
    chart.scale(4)
    wait_for(f"{new} has an address", lambda: chart.kube.ask(f"pods/{new}")["status"].get("podIP"), 60, 0.02)
    addressed = time.time()
    wait_for(f"{new} has joined", has_joined, 60, 0.05)
    note("joined", "a new pod has joined", time.time() - addressed)
    if mode != "file":  # a file is written once, for the pod that starts
        noticed = [wait_for(f"{name} knows of {new}", lambda: first_notice(chart.kube.logs(name), new), 60, 1) for name in others]
        note("noticed", "every member has found it", max(0, max(noticed) - addressed))


SCENARIOS = {
    "reactor": Scenario("io_uring allowed and denied", reactor, 500, {
        "on_io_uring": Bar("members on io_uring where the profile allows it", "exactly", 3),
        "on_epoll": Bar("members on epoll where the profile denies it", "exactly", 3),
        "ratio": Bar("puts/s at 64 connections, epoll : io_uring (median of the rounds' ratios)", "at least", 0.7)}),
    "discovery": Scenario("A new pod, found in three ways", discovery, 500, {
        "kubernetes_noticed_s": Bar("kubernetes: seconds until every member knows of it", "at most", 1),
        "dns_noticed_s": Bar("dns: seconds until every member knows of it (a TTL of 30 s, and the time between two queries)", "at most", 35),
        **{f"{mode}_joined_s": Bar(f"{mode}: seconds until it has joined", "at most", 60) for mode in MODES}}),
}
