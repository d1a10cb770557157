"""What a store of many keys costs. The restarts come last, because they change the members' memory and caches."""
import json
import statistics
import time

from tables.clusters import Cluster, Failed, Setup, b64, few_rounds, request
from tables.load import FILL, ONE, Load
from tables.results import Peer, Row, Run, Topic

KEYS = "--key-prefix registry/item- --key-digits 9 --keys {keys}"
MANY = Setup(f"{FILL} {KEYS}", rounds=few_rounds)
QUICK_FILL = "fill --connections 4 --streams 64 --key-prefix registry/item- --key-digits 9"
SINGLE = Setup(f"{QUICK_FILL} --keys {{keys}}", members=1, rounds=few_rounds)
TENFOLD = Setup(f"{QUICK_FILL} --keys {{keys}}0", members=1, rounds=few_rounds)
SETTLE_SECONDS = 3


def memory(cluster: Cluster) -> Run:
    return Run({"mib": statistics.median(cluster.memory_mib(member, "VmRSS") for member in cluster.processes)})


def count(cluster: Cluster) -> Run:
    times_ms = []
    with cluster.connect(cluster.leader()) as connection:
        for _ in range(7):
            began = time.monotonic()
            answer = request(connection, "/v3/kv/range", {"key": b64("\0"), "range_end": b64("\0"), "count_only": True})
            times_ms.append((time.monotonic() - began) * 1000)
            if (found := int(json.loads(answer).get("count", 0))) != cluster.options.keys:
                raise Failed(f"{found} of {cluster.options.keys} keys are there")
    return Run({"ms": statistics.median(times_ms)})


def restart(cluster: Cluster, is_killed: bool = False) -> Run:
    cluster.stop(is_killed=is_killed)
    began = time.monotonic()
    cluster.start()
    cluster.wait_for_key("registry/item-000000001")
    return Run({"seconds": time.monotonic() - began})


def start_after_kill(cluster: Cluster) -> Run:
    time.sleep(SETTLE_SECONDS)
    return restart(cluster, is_killed=True)


TENFOLD_START = Row("the same with ten times the keys, s", TENFOLD, start_after_kill, "seconds", 11, 5,
                    peer=Peer("Whitewater with a tenth of the keys", start_after_kill, SINGLE))
TOPIC = Topic("Many keys", [
    Row("a member's resident memory, MiB", MANY, memory, "mib", 0.5),
    Row("counting all keys, ms", MANY, count, "ms", 1, is_absolute=True),
    Row("one client's linearizable read, p50, µs", MANY, Load(f"range --protocol grpc {KEYS} {ONE}", answer_bytes_min=256), "p50_us"),
    Row("one client's put, p50, µs", MANY, Load(f"put --protocol grpc --hex-values {KEYS} {ONE}"), "p50_us"),
    Row("start of all members to the first read, s", MANY, restart, "seconds", 0.3),
    Row("one member: kill -9 to the first read, s", SINGLE, start_after_kill, "seconds", 0.1, 0.05),
    TENFOLD_START,
], """The store has {keys:,} keys with values of 256 bytes, written in random order. These rows have at most three rounds.""")
