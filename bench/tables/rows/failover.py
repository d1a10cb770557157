"""The time without a write after the leader is killed."""
import json
import threading
import time

from tables.clusters import ETCD, Cluster, Setup, output_of
from tables.load import PUT, command_line, troubles_of
from tables.results import Row, Run, Topic


def failover(cluster: Cluster) -> Run:
    """etcd fails the writes that were with its old leader. Whitewater must not."""
    leader = cluster.leader()
    command = f"{PUT} --rate 2000 --connections 8 --streams 512 --warmup 0 --seconds 3.5"
    line = command_line(cluster, command, sorted(cluster.processes.keys() - {leader}), timeout_ms=3000)
    kill = threading.Timer(0.5, cluster.stop, [leader], {"is_killed": True})
    kill.start()
    try:
        output = json.loads(output_of(*line))
    finally:
        kill.join()
    cluster.start()
    cluster.wait_for("the old leader", lambda: cluster.ask(leader, "/v3/kv/range", {"key": "AA=="}))
    time.sleep(1)
    return Run({"ms": output["gaps"][0]["ms"]}, [] if cluster.system.name == ETCD else troubles_of({**output, "dropped": 0}), output)


FAILOVER = Setup(rounds=lambda options: int(options.rounds) * (1 if options.before else 4))
TOPIC = Topic("Failover", [Row("no write after kill -9 of the leader, ms", FAILOVER, failover, "ms", 100, 30, is_absolute=True)],
              """The followers take 2,000 puts a second. This row has four times the rounds.""")
