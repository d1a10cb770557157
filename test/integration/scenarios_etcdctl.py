"""A stock etcdctl against Whitewater: what people type today works as it does with etcd. Needs Go to build etcdctl once."""
import json
import re

from etcd_programs import Etcdctl, start_program
from harness import FAST, NET, RAFT_PORT, Cluster, check, wait_for


def scenario_keys(context):
    """etcdctl writes, reads, compares and deletes keys through any member, and says what etcd would say."""
    with Cluster(context) as cluster:
        cluster.start()
        etcdctl = Etcdctl(cluster.members)
        check(etcdctl.out("put", "a", "1") == "OK", "a put is acknowledged")
        check(etcdctl.out("get", "a") == "a\n1", "a get shows key and value")
        check(etcdctl.out("put", "--prev-kv", "a", "2") == "OK\na\n1", "the value before is shown")
        for number in range(3):
            etcdctl.out("put", f"list/{number}", str(number))
        check(etcdctl.out("get", "--prefix", "--keys-only", "list/").split() == ["list/0", "list/1", "list/2"], "keys of a prefix")
        check(etcdctl.out("get", "--prefix", "--order", "DESCEND", "--limit", "1", "--print-value-only", "list/") == "2", "sorted")
        answer = etcdctl.out("txn", stdin='value("a") = "2"\n\nput b yes\n\nput b no\n\n')
        check(answer.startswith("SUCCESS"), f"the comparison holds: {answer}")
        check(etcdctl.out("get", "b", "--print-value-only") == "yes", "the first branch was taken")
        revision = json.loads(etcdctl.out("get", "b", "-w", "json"))["header"]["revision"]
        check(etcdctl.out("del", "--prefix", "list/") == "3", "three keys are deleted")
        check(etcdctl.out("get", "--rev", str(revision), "--prefix", "list/", "--count-only", "-w", "fields").count('"Count" : 3'),
              "history can be read")
        etcdctl.out("compaction", str(revision + 1))
        refused = etcdctl.run("get", "--rev", str(revision), "a")
        check(refused.returncode != 0 and "required revision has been compacted" in refused.stderr, f"compacted: {refused.stderr}")
        large = etcdctl.run("put", "large", stdin="x" * 1_600_000)
        check("request is too large" in large.stderr, f"a large value: {large.stderr}")


def scenario_members(context):
    """etcdctl shows the members and the state of each endpoint, and finds the leader's data on every one."""
    with Cluster(context) as cluster:
        cluster.start()
        etcdctl = Etcdctl(cluster.members)
        members = json.loads(etcdctl.out("member", "list", "-w", "json"))["members"]
        check(len(members) == 3 and all(member["name"] for member in members), f"three started members: {members}")
        states = json.loads(etcdctl.out("endpoint", "status", "-w", "json"))
        leaders = {state["Status"]["leader"] for state in states}
        check(len(states) == 3 and len(leaders) == 1 and 0 not in leaders, f"all endpoints name one leader: {states}")
        healthy = json.loads(etcdctl.out("endpoint", "health", "-w", "json"))
        check(all(endpoint["health"] for endpoint in healthy), f"all endpoints are healthy: {healthy}")
        check(etcdctl.out("alarm", "list") == "", "no alarm holds")
        target = next(member for member in members if member["ID"] not in leaders)
        moved = etcdctl.out("move-leader", f"{target['ID']:x}")
        check("transferred from" in moved, moved)
        states = json.loads(etcdctl.out("endpoint", "status", "-w", "json"))
        check({state["Status"]["leader"] for state in states} == {target["ID"]}, f"the leader that was asked for leads: {states}")
        etcdctl.out("put", "a", "1")
        hashes = {row["HashKV"]["hash"] for row in json.loads(etcdctl.out("endpoint", "hashkv", "-w", "json"))}
        check(len(hashes) == 1, f"the members hold the same: {hashes}")
        check("Finished defragmenting" in etcdctl.out("defrag"), "defragmentation is answered")


def scenario_leases(context):
    """etcdctl grants, renews, lists and revokes leases, and a revoked lease takes its keys along."""
    with Cluster(context) as cluster:
        cluster.start()
        etcdctl = Etcdctl(cluster.members)
        granted = etcdctl.out("lease", "grant", "60")
        lease = granted.split()[1]
        check(granted == f"lease {lease} granted with TTL(60s)", granted)
        etcdctl.out("put", "--lease", lease, "leased", "v")
        said = etcdctl.out("lease", "timetolive", lease, "--keys")
        check(f"lease {lease} granted with TTL(60s)" in said and said.endswith("attached keys([leased])"), said)
        check(lease in etcdctl.out("lease", "list"), "the lease is listed")
        check(etcdctl.out("lease", "keep-alive", "--once", lease) == f"lease {lease} keepalived with TTL(60)", "a renewal")
        check(etcdctl.out("lease", "revoke", lease) == f"lease {lease} revoked", "the lease is revoked")
        check(etcdctl.out("get", "leased") == "", "its key is gone")
        check("requested lease not found" in etcdctl.run("put", "--lease", lease, "k", "v").stderr, "a lease that has ended")


def scenario_watch_lock_and_elect(context):
    """etcdctl watch prints history, changes and progress, lock runs a command while it holds a lock, and elect prints who leads."""
    with Cluster(context, environment={**FAST, "WHITEWATER_WATCH_PROGRESS_INTERVAL_MS": "200"}) as cluster:
        cluster.start()
        etcdctl = Etcdctl(cluster.members)
        running = []

        def start(name, *arguments):
            running.append(start_program(cluster.folder / f"{name}.log", "etcdctl", "--endpoints", etcdctl.endpoints, *arguments))
            return running[-1]
        try:
            etcdctl.out("put", "watched/a", "before")
            revision = json.loads(etcdctl.out("get", "watched/a", "-w", "json"))["header"]["revision"]
            watch = start("watch", "watch", "--prefix", "--prev-kv", "--rev", str(revision), "watched/")
            expected = ["PUT", "watched/a", "before"]
            wait_for("the change of the past is printed", lambda: watch.lines() == expected, 20)
            etcdctl.out("put", "watched/a", "after")
            etcdctl.out("del", "watched/a")
            expected += ["PUT", "watched/a", "before", "watched/a", "after", "DELETE", "watched/a", "after", "watched/a", ""]
            wait_for("a change and a deletion are printed", lambda: len(watch.lines()) >= len(expected), 20)
            check(watch.lines() == expected, f"etcdctl watch: expected {expected}, got {watch.lines()}")
            quiet = start("quiet", "watch", "--progress-notify", "quiet")
            wait_for("a quiet watch hears its revision again and again", lambda: len(quiet.lines()) > 1, 10)
            check(all(line.startswith("progress notify: ") for line in quiet.lines()), f"{quiet.lines()}")

            check(etcdctl.out("lock", "job", "echo", "held") == "held", "the command ran under the lock")
            leader = start("elect", "elect", "office", "first")
            wait_for("the candidate leads", lambda: leader.lines()[1:] == ["first"], 20)
            listener = start("listen", "elect", "--listen", "office")
            wait_for("the listener hears of it", lambda: listener.lines() == leader.lines(), 20)
        finally:
            for program in running:
                program.kill()


def scenario_member_add_before_it_runs(context):
    """etcdctl adds a member that is started afterwards, as etcd's users do. The cluster then has one member at that address, with that id."""
    with Cluster(context, count=4, expect=3, environment={**FAST, "WHITEWATER_REPLACE_AFTER_MS": "1000"}) as cluster:
        cluster.dns.serve(range(3))
        cluster.start(cluster.members[:3])
        extra = cluster.members[3]
        etcdctl = Etcdctl(cluster.members[:3])
        first_url = json.loads(etcdctl.out("member", "list", "-w", "json"))["members"][0]["peerURLs"][0]
        url = re.sub("whitewater-[0-9]", extra.name, first_url)

        def at_address():
            members = json.loads(etcdctl.out("member", "list", "-w", "json"))["members"]
            return [member for member in members if url in member["peerURLs"]]

        added = json.loads(etcdctl.out("member", "add", "later", f"--peer-urls={url}", "-w", "json"))["member"]
        check(added["ID"] and added["isLearner"], f"the answer has the new member: {added}")
        check([member["ID"] for member in at_address()] == [added["ID"]], "it is listed")
        again = etcdctl.run("member", "add", "later", f"--peer-urls={url}")
        check("Peer URLs already exists" in again.stderr, f"the same address twice: {again.stderr}")
        cluster.dns.serve(range(4))
        cluster.start([extra])
        wait_for("the process has taken the place", lambda: [(one["ID"], one.get("name")) for one in at_address()] == [(added["ID"], extra.name)], 20)

        gone = json.loads(etcdctl.out("member", "add", "never", f"--peer-urls=http://{NET}.77:{RAFT_PORT}", "-w", "json"))["member"]
        etcdctl.out("member", "remove", f"{gone['ID']:x}")
        check(len(json.loads(etcdctl.out("member", "list", "-w", "json"))["members"]) == 4, "one that never came is removed")
