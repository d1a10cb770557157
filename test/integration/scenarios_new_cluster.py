"""When the majority is gone for good: a survivor becomes a new cluster, by the command or by etcd's flag."""
import shutil
import time

from backups import Store, check_same, run, wipe
from harness import Cluster, check, wait_for
from scenarios_backup import QUICK
from scenarios_etcd_membership import servers
from scenarios_members_tls import wait_for_line


def scenario_by_the_command(context):
    """doctor names the command, which is refused while there is a leader.
    Empty members join the new cluster, and the old majority's return does not harm it."""
    with Cluster(context, 4, expect=3, environment=QUICK) as cluster:
        *founders, waiting = cluster.members
        survivor, *lost = founders
        cluster.dns.serve(range(3))
        cluster.start(founders)
        store = Store(survivor.address)
        store.change_keys(1)
        before, old_id = store.everything(), survivor.cluster_id()
        force = ("force-new-cluster", "--data-dir", survivor.data_dir)
        check("has a leader" in run(context, *force, code=4), "a member with a leader is forced")
        for member in lost:
            member.kill()
        check("no member runs" in run(context, "force-new-cluster", "--data-dir", lost[0].data_dir, code=4), "a stopped member")
        wait_for("the leader is missed", lambda: "leader" not in survivor.status(), 20)
        check("`whitewater force-new-cluster`" in run(context, "doctor", "--endpoints", survivor.address, code=1), "doctor does not name the way")
        cluster.dns.serve([0, 3])
        waiting.start()
        wait_for_line(waiting, "waits to be added")
        check("holds no data" in run(context, "force-new-cluster", "--data-dir", waiting.data_dir, code=4), "an empty member is forced")

        said = run(context, *force)
        cluster.wait_ready([survivor])
        check("are missing" in said and f"revision {store.revision()} " in said, said)
        check_same(store.everything(), before, "the new cluster")
        new_id = survivor.cluster_id()
        check(new_id != old_id, "the cluster has its old id")
        wait_for_line(waiting, "begins anew")

        cluster.dns.serve(range(4))
        for member in lost:
            member.start()
        for member in lost:
            wait_for_line(member, "was rebuilt to replace the other one: this member takes no clients")
        cluster.wait_ready([waiting])
        check(survivor.is_ready() and waiting.cluster_id() == new_id, "the old members harm the new cluster")
        store.put("after", "1")
        wipe(lost)
        cluster.start(lost)
        for member in cluster.members:
            member.kill()
        cluster.start()
        check(cluster.check_one_cluster() == new_id and cluster.get("after", via=lost[0]) == "1", "they are not one cluster after a restart")


def scenario_by_the_flag(context):
    """--force-new-cluster keeps what a killed member had only in its log. While it stays set, it does not take effect a second time."""
    with servers(context, 3) as cluster:
        survivor, second, _ = cluster
        for server in cluster:
            server.start(cluster, "new")
        for server in cluster:
            server.wait_ready()
        store = Store(survivor.host, 2379)
        store.change_keys(1)
        before = store.everything()
        for server in cluster:
            server.kill()
        survivor.restart("--force-new-cluster")
        survivor.wait_ready()
        survivor.wait_line("are missing")
        check_same(store.everything(), before, "the new cluster")
        check(list(survivor.members().values()) == [survivor.row()], f"its members: {survivor.members()}")

        shutil.rmtree(second.data_dir)
        survivor.add(second)
        second.start(cluster[:2], "existing")
        second.wait_ready()
        members = survivor.members()
        survivor.restart("--force-new-cluster")
        survivor.wait_line("has no effect a second time")
        survivor.wait_ready()
        time.sleep(0.5)
        check(survivor.members().keys() == members.keys(), "the flag has taken effect again")
        second.kill()
        survivor.log.write_text("")
        survivor.restart()
        survivor.wait_line("belongs to a cluster")
        survivor.restart("--force-new-cluster")
        survivor.wait_ready()
        check(len(survivor.members()) == 1, "after a start without the flag it does not take effect again")


def scenario_of_removed_members(context):
    """A removed member may hold the last copy. The command and the flag force it, also after rejoin_removed has set its data aside."""
    with Cluster(context, 5, environment={**QUICK, "WHITEWATER_DRAIN_DELAY_MS": "0"}) as cluster:
        last, *removed = cluster.members
        cluster.start()
        cluster.put("key", "value")
        ids = [last.cluster_id()]
        for member in removed:
            wait_for(f"{member.name} holds the key", lambda: cluster.get("key", via=member) == "value", 10)
            run(context, "member", "remove", member.name, "--endpoints", last.address)
            check(member.wait_exit(20) == 8, member.last_lines())

        def start_removed(member):
            member.start()
            wait_for("it says that it was removed", lambda: "removed from" in member.readiness(), 20)

        def start_anew(member):
            member.environment["WHITEWATER_REJOIN_REMOVED"] = "true"
            member.start()
            wait_for("it is empty", lambda: any(member.data_dir.glob("removed-*/identity")) and "waiting for peers" in member.readiness(), 20)

        def force(member, code=0):
            return run(context, "force-new-cluster", "--data-dir", member.data_dir, code=code)

        def check_forced(member):
            cluster.wait_ready([member])
            check(cluster.get("key", via=member) == "value", f"{member.name} lacks the key")
            check(member.cluster_id() not in ids, f"{member.name} has the id of another cluster")
            ids.append(member.cluster_id())
            member.kill()

        start_removed(removed[0])
        check("goes on without it" in force(removed[0], code=4), "a removed member is forced beside its working cluster")
        last.kill()
        force(removed[0])
        check_forced(removed[0])

        removed[1].environment["WHITEWATER_REJOIN_REMOVED"] = "true"
        removed[1].start("--force-new-cluster")
        check_forced(removed[1])

        start_anew(removed[2])
        force(removed[2])
        check_forced(removed[2])

        start_anew(removed[3])
        removed[3].kill()
        removed[3].start("--force-new-cluster")
        check_forced(removed[3])
        cluster.start(removed[3:])
        check(removed[3].cluster_id() == ids[-1], "the forced member does not stay one")
