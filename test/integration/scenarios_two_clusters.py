"""How one cluster could become two when it has grown and its first member has lost its disk, and what clients see should there be two."""
import json
import shutil

from backups import run
from harness import Cluster, check, wait_for
from kubernetes_api import KubernetesCluster

ALONE = {"WHITEWATER_BOOTSTRAP_EXPECT": "1", "WHITEWATER_BOOTSTRAP_SINGLE": "true"}


def lose_first_disk(cluster):
    """Everybody stops; member 0 comes back with an empty disk, and nobody knows the others yet."""
    for member in cluster.members:
        member.stop()
    shutil.rmtree(cluster.members[0].data_dir)
    cluster.dns.serve([0])


def check_whole(cluster, cluster_id):
    cluster.wait_ready()
    check(cluster.check_one_cluster() == cluster_id, "it is another cluster than before")
    for member in cluster.members:
        check(cluster.get("key", via=member) == "value", f"{member.name} does not have the key")


def scenario_the_one_without_data_gives_way(context):
    """A second cluster, founded on the word of an outdated number of founders, joins the first one once that is back."""
    with Cluster(context) as cluster:
        cluster.start()
        cluster.put("key", "value")
        old = cluster.check_one_cluster()
        lose_first_disk(cluster)
        first, others = cluster.members[0], cluster.members[1:]
        first.environment.update(ALONE)
        first.start()
        cluster.wait_ready([first])
        check(first.cluster_id() != old, "an empty member cannot belong to the old cluster")

        cluster.dns.serve([0, 1, 2])
        for member in others:
            member.start()
        wait_for("the member without data joins the old cluster", lambda: first.cluster_id() == old, 30)
        check("and stays, for it holds data" in first.log.read_text(), "it does not say why it leaves its own cluster")
        check_whole(cluster, old)
        for member in others:
            check("takes no clients" not in member.log.read_text(), f"{member.name} has given way to the cluster without data")


def scenario_a_stray_restored_member(context):
    """A snapshot is restored onto one broken member of three, which founds alone. The two others stay ready, also after a restart."""
    with Cluster(context) as cluster:
        cluster.start()
        old = cluster.check_one_cluster()
        stray, *healthy = cluster.members
        cluster.put("key", "old")
        run(context, "snapshot", "save", cluster.folder / "old.db", "--endpoints", stray.address)
        cluster.put("key", "value")
        for member in cluster.members:
            member.kill()
        shutil.rmtree(stray.data_dir)
        run(context, "snapshot", "restore", cluster.folder / "old.db", "--data-dir", stray.data_dir)
        cluster.dns.serve([0])
        stray.environment.update(ALONE)
        cluster.start([stray])
        stray.kill()  # it must remember how it was founded
        cluster.dns.serve([0, 1, 2])
        for member in cluster.members:
            member.start()
        wait_for("the stray member gives way", lambda: "a single member that was restored" in stray.readiness(), 30)
        cluster.wait_ready(healthy)
        healthy[0].kill()
        cluster.start(healthy[:1])
        cluster.wait_ready(healthy)
        check(not stray.is_ready(), "the stray member takes clients")
        advice = f"empty the data directories of cluster {int(stray.cluster_id()):016x}"
        wait_for("doctor points at the stray member", lambda: advice in healthy[0].get("/whitewater/doctor").body.decode(), 20)

        stray.stop()
        shutil.rmtree(stray.data_dir)
        stray.environment.clear()
        stray.start()
        check_whole(cluster, old)


def scenario_a_number_of_founders_that_grows(context):
    """It stands in the options file, and reaches a member that has not founded yet without a restart."""
    with Cluster(context) as cluster:
        options = cluster.folder / "options.json"

        def state(expect):
            options.write_text(json.dumps({"bootstrap_expect": expect, "bootstrap_single": expect == 1}))
        state(1)
        for member in cluster.members:
            member.environment.update({"WHITEWATER_CONFIG": str(options), "WHITEWATER_BOOTSTRAP_EXPECT": None})
        first, second, third = cluster.members
        cluster.dns.serve([0, 1])  # member 1 is known and silent: it may belong to a cluster
        first.start()
        wait_for("member 0 waits", lambda: "may belong to a cluster" in first.readiness(), 20)
        state(3)
        wait_for("member 0 waits for three", lambda: "waiting for 3 peers" in first.readiness(), 20)
        cluster.dns.serve([0, 1, 2])
        second.start()
        third.start()
        cluster.wait_ready()
        cluster.put("key", "value")
        check_whole(cluster, cluster.check_one_cluster())
        check(len(first.table()) == 3, f"{first.table()}")


def scenario_one_founder_in_a_larger_statefulset(context):
    """`bootstrap_single` from the time of one member, on a member that may read that its StatefulSet wants three by now."""
    with KubernetesCluster(context) as cluster:
        cluster.api.tell("replicas", count=3)
        first = cluster.members[0]
        first.environment.update(ALONE)
        cluster.put_pod(first)
        first.start()
        wait_for("member 0 waits for three", lambda: "waiting for 3 peers" in first.readiness(), 20)
        check(first.cluster_id() is None, "it has founded a cluster alone")
        cluster.api.tell("replicas", count=1)
        cluster.wait_ready([first])
