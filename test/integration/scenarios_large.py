"""Requests over more data than a member has memory for, and a store that keeps growing: no member ends, at no restart either."""
import os

from harness import DEFAULTS, Cluster, b64, check, metric, wait_for
from raw_grpc import RawGrpc, field
from scenarios_memory import MemoryGroup

SMALL = {**DEFAULTS, "WHITEWATER_BOOTSTRAP_SINGLE": "true", "WHITEWATER_MAX_TXN_OPS": "1000"}
LIMIT_MIB = 128
EVERYTHING = {"key": b64("k"), "range_end": b64("l")}


def ask(member, path, request):
    reply = member.ask(path, request)
    check(reply.status == 200, f"{path}: {reply}")
    return reply.json


def put_thousand(member, batch, **more):
    puts = [{"request_put": {"key": b64(f"k/{batch:08}/{number:016}"), **more}} for number in range(1000)]
    return member.call("/v3/kv/txn", {"success": puts}, timeout=30)


def count(member):
    return int(ask(member, "/v3/kv/range", {**EVERYTHING, "count_only": True}).get("count", 0))


def start_limited(cluster, group):
    member = cluster.members[0]
    member.before_exec.append(group.enter)
    cluster.start()
    return member


def crash_and_restart(cluster, member):
    member.kill()
    member.start()
    cluster.wait_ready()


def scenario_answers_larger_than_the_memory(context):
    """Writes that would read 150 MB on a member of 128 MiB are refused and change nothing. Defragment gives the disk back."""
    with MemoryGroup(LIMIT_MIB) as group, Cluster(context, count=1, environment=SMALL) as cluster:
        member = start_limited(cluster, group)
        value = b64(os.urandom(1_000_000))
        for number in range(150):
            filled = ask(member, "/v3/kv/put", {"key": b64(f"k{number}"), "value": value})["header"]["revision"]
        for path, request in (("deleterange", {**EVERYTHING, "prev_kv": True}),
                              ("txn", {"success": [{"request_put": {"key": b64("reader")}}, {"request_range": EVERYTHING}]})):
            reply = member.call(f"/v3/kv/{path}", request)
            check("Nothing was changed" in reply.json.get("message", ""), f"{path}: {reply}")
        deleted = ask(member, "/v3/kv/deleterange", EVERYTHING)
        check(deleted["deleted"] == "150" and int(deleted["header"]["revision"]) == int(filled) + 1, f"after {filled}: {deleted}")
        ask(member, "/v3/kv/compaction", {"revision": deleted["header"]["revision"]})
        ask(member, "/v3/maintenance/defragment", {})
        size = int(member.status()["dbSize"])
        check(size < 5_000_000, f"dbSize is {size} after delete, compact and defragment")


def scenario_transaction_of_a_million_operations(context):
    """2 MB of empty operations would take 200 MB once decoded. A member of 128 MiB refuses them, in one list or nested."""
    with MemoryGroup(LIMIT_MIB) as group, Cluster(context, count=1, environment=SMALL) as cluster:
        client = RawGrpc(start_limited(cluster, group))
        empty, read = field(2, b""), field(2, field(1, field(1, b"k")))
        for txn, is_served in ((empty * 1_000_000, False), (field(2, field(4, empty * 1000)) * 1000, False),
                               (field(2, field(4, read * 300)) * 100, True)):
            stream = client.call("KV/Txn", txn)
            client.read_until(lambda: stream in client.ended)
            check(bool(client.received[stream]) == is_served, f"{len(txn)} bytes were answered with {client.received[stream]}")
        client.close()


def scenario_keys_until_the_index_is_full(context):
    """Keys are refused before the memory ends. One request deletes all of them, a crash follows, and a compaction makes room."""
    with MemoryGroup(LIMIT_MIB) as group, Cluster(context, count=1, environment=SMALL) as cluster:
        member = start_limited(cluster, group)
        for batch in range(1000):
            reply = put_thousand(member, batch)
            if reply.status != 200:
                break
        check("database space exceeded" in reply.json.get("message", ""), f"after {batch},000 keys: {reply}")
        doctor = member.get("/whitewater/doctor").json
        check("the index of the keys has used up its memory" in str(doctor), f"doctor: {doctor}")
        check(member.is_ready(), "deletes and compactions still have to reach the member")
        context.figure(f"keys of 27 bytes in {LIMIT_MIB} MiB", batch * 1000)
        deleted = member.call("/v3/kv/deleterange", EVERYTHING, timeout=30).json
        check(deleted.get("deleted") == str(batch * 1000), f"of {batch},000 keys: {deleted}")
        context.figure("longest turn while they come and go, s of CPU", metric(member, "whitewater_reactor_longest_turn_cpu_seconds"))
        crash_and_restart(cluster, member)
        check(count(member) == 0, "the deletion has survived the crash")
        check(put_thousand(member, 0).status != 200, "deleted keys fill the index until they are compacted")
        ask(member, "/v3/kv/compaction", {"revision": deleted["header"]["revision"]})
        wait_for("writes go on", lambda: put_thousand(member, 0).status == 200, 30)


def scenario_lease_with_many_keys(context):
    """A lease with 100,000 keys goes in one revision on all members, also on one that is killed meanwhile."""
    with Cluster(context, environment={**DEFAULTS, "WHITEWATER_MAX_TXN_OPS": "1000"}) as cluster:
        cluster.start()
        leader = cluster.leader()
        ask(leader, "/v3/lease/grant", {"ID": 7, "TTL": 3600})
        for batch in range(100):
            wait_for("a thousand keys are written", lambda: put_thousand(leader, batch, lease=7).status == 200, 30)
        revision = int(ask(leader, "/v3/lease/revoke", {"ID": 7})["header"]["revision"])
        crash_and_restart(cluster, next(member for member in cluster.members if member is not leader))
        for member in cluster.members:
            before = ask(member, "/v3/kv/range", {**EVERYTHING, "count_only": True, "revision": revision - 1})
            check((before.get("count"), count(member)) == ("100000", 0), f"{member.address}: {before}, then {count(member)}")
