"""How much a store may hold, and how long it keeps its history: etcd's options for both, as etcd's users know them."""
import json

from etcd_programs import Etcdctl
from harness import Cluster, b64, check, metric, wait_for

QUOTA = 4 << 20
NO_SPACE = "etcdserver: mvcc: database space exceeded"
VALUE = "v" * (64 << 10)


def refusals(members):
    """What each member answers to all that would make the store grow."""
    put = {"key": b64("small"), "value": b64("1")}
    asked = (("/v3/kv/put", put), ("/v3/kv/txn", {"success": [{"request_put": put}]}), ("/v3/lease/grant", {"TTL": 60}))
    replies = [member.call(path, message) for member in members for path, message in asked]
    return {(reply.status, reply.json.get("message")) for reply in replies}


def alarms(member):
    rows = member.call("/v3/maintenance/alarm", {}).json.get("alarms", [])
    return [(row["memberID"], row["alarm"]) for row in rows]


def scenario_quota(context):
    """A store that reaches its quota takes no more, on any member, after a restart and under a new leader. Once something was deleted
    and compacted, what an operator of etcd types ends the alarm, and writes go on."""
    environment = {"WHITEWATER_QUOTA_BACKEND_BYTES": str(QUOTA)}
    with Cluster(context, environment=environment) as cluster:
        cluster.start()
        etcdctl = Etcdctl(cluster.members)
        written = 0
        while written < 100:
            done = etcdctl.run("put", f"key{written}", VALUE)
            if done.returncode != 0:
                break
            written += 1
        check(NO_SPACE in done.stderr, f"after {written} writes: {done.stderr}")
        check(60 <= written <= 66, f"{written} values of 64 KiB fitted into 4 MiB")

        def check_full(members):
            for member in members:
                own = member.status()["header"]["member_id"]
                wait_for(f"{member.name} shows its alarm", lambda m=member, i=own: alarms(m) == [(i, "NOSPACE")], 20)
                check(f"memberID:{own} alarm:NOSPACE " in member.status().get("errors", []), f"no error in the status: {member.status()}")
            check(refusals(members) == {(429, NO_SPACE)}, f"refused otherwise: {refusals(members)}")
        check_full(cluster.members)
        state = json.loads(etcdctl.out("endpoint", "status", "-w", "json"))[0]["Status"]
        check(state["dbSizeQuota"] == QUOTA and QUOTA <= state["dbSizeInUse"] <= state["dbSize"], f"sizes: {state}")
        first = cluster.members[0]
        check("NOSPACE" in Etcdctl([first]).out("alarm", "disarm") and alarms(first) == [], "the alarm is not disarmed")
        check(refusals([first]) == {(429, NO_SPACE)} and alarms(first) != [], "without room, the next write does not raise it again")

        old = cluster.leader()
        old.kill()
        others = [member for member in cluster.members if member is not old]
        cluster.other_leader(old, among=others)
        check_full(others)
        for member in others:
            check(member.stop() == 0, member.last_lines())
        for member in cluster.members:
            member.start()
        cluster.wait_ready()
        check_full(cluster.members)

        check(etcdctl.out("get", "key0", "--print-value-only") == VALUE, "reads go on")
        check(etcdctl.out("del", "--prefix", "key") == str(written), "deletes go on")
        check_full(cluster.members)  # the history is still there
        revision = json.loads(etcdctl.out("get", "x", "-w", "json"))["header"]["revision"]
        etcdctl.out("compaction", str(revision))
        etcdctl.out("defrag")
        etcdctl.out("alarm", "disarm")
        for member in cluster.members:
            cluster.put("a", "0", via=member, seconds=10)
            check(alarms(member) == [], f"{member.name} has room again, and still its alarm")
        check(etcdctl.out("put", "a", "1") == "OK", "writes go on")


def scenario_automatic_compaction(context):
    """The leader compacts what is older than the retention, and so does the next one."""
    with Cluster(context, environment={"WHITEWATER_AUTO_COMPACTION_RETENTION": "2s"}) as cluster:
        cluster.start()
        first = cluster.put("key", "first")

        def compacted_beyond(revision, members):
            cluster.put("key", "again", via=members[0])
            return all((metric(member, "etcd_debugging_mvcc_compact_revision") or 0) > revision for member in members)
        wait_for("all members have compacted", lambda: compacted_beyond(first, cluster.members), 30, interval=0.1)
        reply = cluster.members[1].ask("/v3/kv/range", {"key": b64("key"), "revision": first})
        check(reply.json.get("message") == "etcdserver: mvcc: required revision has been compacted", f"the past can still be read: {reply}")
        old = cluster.leader()
        old.kill()
        others = [member for member in cluster.members if member is not old]
        cluster.other_leader(old, among=others)
        now = cluster.put("key", "last", via=others[0])
        wait_for("the new leader compacts", lambda: compacted_beyond(now, others), 30, interval=0.1)
        check(cluster.get("key", via=others[0]) == "again", "the present stays")
