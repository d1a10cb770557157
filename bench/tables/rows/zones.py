"""What a cluster across zones costs: requests in round trips between members."""
import json
import sys

from tables.clusters import ETCD, ETCD_PEER_PORT, PORT, REPO, Cluster, Setup, output_of
from tables.load import PUT, READ, SMALL_DATA, background, command_line, troubles_of
from tables.results import Row, Run, Topic

ROUND_TRIP_MS = 20
RELAY_PORT = 12380
REQUESTS = {"put": PUT, "linearizable read": READ}
PLACES = ("a follower", "the leader")


def add_relays(cluster: Cluster, round_trip_ms: float = ROUND_TRIP_MS) -> None:
    """The members know each other only by the addresses of their relays."""
    sys.path.append(str(REPO / "test/integration"))
    from relay import Relays  # type: ignore
    is_etcd = cluster.system.name == ETCD
    port = ETCD_PEER_PORT if is_etcd else PORT
    cluster.parts["relays"] = cluster.enter_context(Relays({(host, RELAY_PORT): (host, port) for host in cluster.hosts}, round_trip_ms / 1000))
    for host, command in zip(cluster.hosts, cluster.commands):
        for flag in ("--initial-cluster", "--initial-advertise-peer-urls") if is_etcd else ("--peers",):
            at = command.index(flag) + 1
            command[at] = command[at].replace(f":{port}", f":{RELAY_PORT}")
        command += [] if is_etcd else ["--advertise", f"{host}:{RELAY_PORT}"]


def round_trips(cluster: Cluster) -> Run:
    """One request at a time, at a rate that falls into step with nothing else."""
    run = Run()
    for place, member in zip(PLACES, (cluster.follower(), cluster.leader())):
        for name, load in REQUESTS.items():
            command = f"{load} --connections 1 --rate 17 --warmup 0.1 --seconds {cluster.options.seconds}"
            output = json.loads(output_of(*command_line(cluster, command, [member])))
            run.figures[f"{name} at {place}"] = output["latency_us"]["p50"] / 1000 / ROUND_TRIP_MS
            run.troubles += troubles_of({**output, "dropped": 0})
    return run


def round_trips_beside_writes(cluster: Cluster) -> Run:
    with background(cluster, f"{PUT} --rate 1000 --connections 6 --streams 64", list(cluster.processes)):
        return round_trips(cluster)


ZONES = Setup(SMALL_DATA.replace("--streams 4", "--streams 128"), prepare=add_relays)
TOPIC = Topic("Zones", [
    *(Row(f"{name} at {place}{beside}", ZONES, step, f"{name} at {place}", must if place == PLACES[0] else 1.35, 1.1, is_absolute=True)
      for beside, step, must in (("", round_trips, 1.25), (", beside 1,000 puts a second", round_trips_beside_writes, 1.35))
      for place in PLACES for name in REQUESTS),
])
