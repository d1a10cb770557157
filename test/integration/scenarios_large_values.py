"""Requests of up to 10 MiB: which clusters take them, and that they reach every member by the log, by a snapshot and after a crash."""
import random

from harness import DEFAULTS, Cluster, b64, check, wait_for
from raw_grpc import RawGrpc, field
from scenarios_memory import MemoryGroup
from scenarios_snapshot import installed

LARGE = {"WHITEWATER_MAX_REQUEST_BYTES": "10MiB"}
VALUE_BYTES = (10 << 20) - 100


def put_large(member, size=3 << 20):
    return member.ask("/v3/kv/put", {"key": b64("large"), "value": b64(bytes(size))})


def scenario_ten_mebibytes(context):
    """Members of 512 MiB take values of 10 MiB through a follower, and tell a watcher. One gets them by a snapshot, and all crash."""
    environment = {**DEFAULTS, **LARGE, "WHITEWATER_MEMORY_BYTES": "512MiB", "WHITEWATER_LOG_BUDGET_BYTES": "64MiB"}
    with MemoryGroup(512) as group, Cluster(context, environment=environment) as cluster:
        cluster.members[0].before_exec.append(group.enter)
        cluster.start()
        leader = cluster.leader()
        via, away = [member for member in cluster.members if member is not leader]
        check(put_large(via, VALUE_BYTES).status == 200, "10 MiB are refused in JSON")
        check(b"request is too large" in put_large(via, VALUE_BYTES + 200).body, "more than the limit is not refused")
        long_key = via.ask("/v3/kv/put", {"key": b64(bytes(3 << 20))})
        check(b"key is too large" in long_key.body, f"a key of 3 MiB: {long_key}")
        away.kill()
        client = RawGrpc(via)
        watch = client.call("Watch/Watch", field(1, field(1, b"k") + b"\x30\x01"), is_last=False)  # with prev_kv
        client.read_until(lambda: client.received[watch])
        rng = random.Random(1)

        def is_put(value):
            stream = client.call("KV/Put", field(1, b"k") + field(2, value))
            client.read_until(lambda: stream in client.ended)
            return client.received[stream]

        for _ in range(7):
            value = rng.randbytes(VALUE_BYTES)
            wait_for("the small log has room", lambda: is_put(value), 60, 0.2)
        client.read_until(lambda: client.received[watch] > 13 * VALUE_BYTES)
        client.close()
        away.start()
        cluster.wait_ready()
        check(installed(away) > 0, "no snapshot was sent")
        for member in cluster.members:
            member.kill()
        cluster.start()
        for member in cluster.members:
            check(member.ask("/v3/kv/range", {"key": b64("k")}).json["kvs"][0]["value"] == b64(value), f"{member.name} has another value")


def scenario_every_member_has_to_take_them(context):
    """A member with a lower limit is named, and one without the memory or the log segments for its limit does not start."""
    with Cluster(context, environment={**DEFAULTS, **LARGE}) as cluster:
        first, _, small = cluster.members
        ordinary = {"WHITEWATER_MAX_REQUEST_BYTES": None, "WHITEWATER_LOG_SEGMENT_BYTES": "4MiB"}
        small.environment = ordinary
        cluster.start()
        refused = put_large(first)
        check(refused.status == 400 and small.name in refused.json["message"], f"{refused}")
        small.kill()
        for small.environment, cause in (({"WHITEWATER_MEMORY_BYTES": "256MiB"}, "480MiB of memory"), ({}, "log_segment_bytes")):
            small.start()
            check(small.wait_exit(30) == 2 and cause in small.last_lines(), small.last_lines())
        small.environment = {**ordinary, "WHITEWATER_MAX_REQUEST_BYTES": "2900KiB"}
        cluster.start([small])
        wait_for("the new limit counts", lambda: put_large(first, 2800 << 10).status == 200, 20)
        check(put_large(first).status == 400, "more than one member's limit is taken")
