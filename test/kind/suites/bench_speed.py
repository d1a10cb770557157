"""Scenarios of the benchmark: how soon a new release serves, and how fast puts are beside etcd's."""
import functools
import statistics
import time

from bars import Bar, Scenario
from kube import check, say, wait_for
from loads import Job
from members import started_at
from release import CHART
from report import spread

UNITS = {"p50": "µs", "p99": "µs", "puts/s": ""}


def install(bench):
    rounds = [install_once(bench.chart(f"new{number}")) for number in range(bench.rounds)]
    bench.values.update({key: max(one[key] for one in rounds) for key in rounds[0]})
    bench.figure("`helm install` to the first write", spread([one["total_s"] for one in rounds], "s", 1))
    bench.figure("the last pod's start to the first write", spread([one["first_write_s"] for one in rounds], "s", 1))


def install_once(chart):
    """As a new user does it. Afterwards only the volumes and the members' secret may be left."""
    expected, begun = objects_of(chart.kube) | {f"secret/{chart.statefulset}-members-a"}, time.time()
    warnings = chart.run_helm("install", chart.release, str(CHART)).stderr.strip().splitlines()
    written = chart.wait_write()
    clusters = chart.wait_whole().clusters
    last_start = max(map(started_at, chart.kube.pods().values()))
    chart.uninstall()
    deadline = time.monotonic() + 60  # for the garbage collector
    while (left := objects_of(chart.kube) - expected) and time.monotonic() < deadline:
        time.sleep(2)
    say(f"    warnings: {'; '.join(warnings) or 'none'}; left after helm uninstall: {', '.join(sorted(left)) or 'nothing'}")
    chart.remove()
    return {"total_s": written - begun, "first_write_s": max(0, written - last_start), "clusters": len(clusters), "warnings": len(warnings),
            "leftovers": len(left)}


def objects_of(kube):
    """The names of everything in the namespace but events and volumes."""
    kinds = kube.kubectl("api-resources", "--verbs=list", "--namespaced", "-o", "name").stdout.split()
    kinds = [kind for kind in kinds if not kind.startswith(("events", "persistentvolumeclaims"))]
    return set(kube.kubectl("get", ",".join(kinds), "--ignore-not-found", "-o", "name", seconds=60).stdout.split())


def leader_endpoint(members):
    return f"{members.kube.pods()[members.leader()]['status']['podIP']}:{members.port}"


def measure_puts(bench, systems, connections, rate=None):
    """The same load to each system's leader."""
    def measure(members):
        time.sleep(2)  # for the work that the load before has left
        seen = bench.puts(leader_endpoint(members), connections, seconds=2 if bench.is_quick else 4, rate=rate).window()
        say(f"    p50 {seen['p50']:.0f} µs, p99 {seen['p99']:.0f} µs, {seen['puts/s']:.0f} puts/s")
        return seen
    return bench.in_turns(systems, measure)


def ratios(ours, theirs, field):
    """Within each round. A round in which the divisor is 0 has none."""
    return [one[field] / other[field] for one, other in zip(ours, theirs) if other[field]]


def compare(bench, load, judged, **shape):
    rounds = measure_puts(bench, bench.both(), **shape)
    for field in (judged, "p99"):
        ours, theirs = (spread([one[field] for one in rounds[name]], UNITS[field]) for name in rounds)
        bench.figure(f"{field}, {load}", ours, etcd=theirs, Ratio=spread(ratios(*rounds.values(), field), digits=2))
    bench.values["ratio"] = statistics.median(ratios(*rounds.values(), judged))


def beside_etcd(load, judged, relation, **shape):
    return Scenario(f"Puts, {load}", functools.partial(compare, load=load, judged=judged, **shape), 400,
                    {"ratio": Bar(f"{judged}, Whitewater : etcd (median of the rounds' ratios)", relation, 1)})


def profile(bench):
    job = Job(bench.kube, bench.folder, ["latency_profile", "--endpoints", leader_endpoint(bench.whitewater), "--seconds", 6])
    wait_for("latency_profile has ended", job.has_ended, 90)
    phase = bench.kube.phase(job.name)
    print(job.output())
    check(phase == "Succeeded", "latency_profile has failed")


SCENARIOS = {
    "install": Scenario("helm install to the first write; helm uninstall", install, 400, {
        "first_write_s": Bar("seconds from the last pod's start to the first write (the slowest round)", "at most", 10),
        "clusters": Bar("clusters that the members form", "exactly", 1),
        "warnings": Bar("warnings of helm and the API server"),
        "leftovers": Bar("objects that helm uninstall leaves beside volumes and secret")}),
    "latency": beside_etcd("1 connection", "p50", "below", connections=1),
    "throughput": beside_etcd("64 connections", "puts/s", "above", connections=64),
    "openloop": beside_etcd("500 puts/s over 64 connections", "p50", "below", connections=64, rate=500),
    "profile": Scenario("Where the time of a put goes, stage by stage", profile, 300, {}),
}
