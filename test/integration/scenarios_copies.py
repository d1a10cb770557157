"""Disks that went back to an earlier state, and disks that were copied while their members run: no acknowledged write is lost, and
a copy never reaches the cluster that it was copied from."""
import shutil

from harness import FAST, Cluster, Member, check, member_address, stopped, wait_for

WRITES = 40
EXIT_SUPERSEDED = 8
COPIES = 3  # addresses from here on


def frozen(members):
    """As a snapshot of running machines sees them: one moment for all."""
    return stopped(*(member.process for member in members))


def copy_disk(member, name):
    target = member.cluster.folder / name
    with frozen([member]):
        shutil.copytree(member.data_dir, target)
    return target


def restore(member, backup):
    shutil.rmtree(member.data_dir)
    shutil.copytree(backup, member.data_dir)


def write_through(cluster, leader, prefix):
    return {cluster.put(f"{prefix}/{i}", "x", via=leader): f"{prefix}/{i}" for i in range(WRITES)}.values()


def check_keys(cluster, keys, via):
    missing = [key for key in keys if cluster.get(key, via=via) != "x"]
    check(not missing, f"{len(missing)} acknowledged writes are lost, among them {missing[:3]}")


def scenario_old_disk_elects_nobody_without_its_writes(context):
    """A member starts from yesterday's disk; the others that acknowledged with it fail; what it has forgotten is there all the same."""
    with Cluster(context) as cluster:
        cluster.start()
        leader = cluster.leader()
        returned, absent = [member for member in cluster.members if member is not leader]
        backup = copy_disk(returned, "backup")
        with frozen([absent]):
            keys = write_through(cluster, leader, "since")
            returned.kill()
            restore(returned, backup)
            returned.start()
            wait_for("the returned disk is recognised", lambda: "is an older copy" in returned.log.read_text(), 20)
            cluster.wait_ready([returned])
            leader.kill()
        cluster.wait_ready([returned, absent])
        check_keys(cluster, keys, via=absent)


def scenario_old_disk_after_restarts(context):
    """The same with a copy from before some restarts, while everybody is there: it catches up without another leader or a command."""
    with Cluster(context) as cluster:
        cluster.start()
        leader = cluster.leader()
        returned = next(member for member in cluster.members if member is not leader)
        backup = copy_disk(returned, "backup")
        for _ in range(3):
            returned.stop()
            returned.start()
            cluster.wait_ready([returned])
        keys = write_through(cluster, leader, "since")
        returned.kill()
        restore(returned, backup)
        returned.start()
        cluster.wait_ready()
        check(cluster.leader() is leader, "the return of a disk has cost the cluster its leader")
        for key in keys:
            check(cluster.get(key, via=returned, serializable=True) == "x", f"{key} is not on the returned member")
        check("older copy" in returned.get("/whitewater/doctor").body.decode(), "doctor does not say what happened to the disk")


def copies_of(cluster, environment):
    """Copies of all disks, at one moment, for members with the same names at other addresses."""
    copies = []
    with frozen(cluster.members):
        for original in cluster.members:
            copy = Member(cluster, original.ordinal)
            copy.address = member_address(original.ordinal + COPIES)
            copy.data_dir, copy.log = cluster.folder / f"copy-{original.ordinal}", cluster.folder / f"copy-{original.ordinal}.log"
            copy.environment = dict(environment)
            shutil.copytree(original.data_dir, copy.data_dir)
            copies.append(copy)
    return copies


def serve_both(cluster, originals=True):
    """DNS as a Kubernetes cluster with two namespaces has it."""
    zone = "whitewater-headless.staging.svc.cluster.local"
    records = []
    for i in range(len(cluster.members)):
        records += [f"srv-host=_raft._tcp.{zone},whitewater-{i}.{zone},8090,0,33", f"host-record=whitewater-{i}.{zone},{member_address(i + COPIES)}"]
    cluster.dns.serve(range(len(cluster.members)) if originals else [], extra=records)


def check_unharmed(cluster, pids, written):
    check([member.process.pid for member in cluster.members] == pids, "a member of the original cluster was started anew")
    cluster.wait_ready()
    check_keys(cluster, written, via=cluster.members[0])


def scenario_copies_in_another_namespace(context):
    """Volume snapshots become a staging cluster: production notices nothing, staging says what can be done, and does it."""
    with Cluster(context) as cluster:
        serve_both(cluster)
        cluster.start()
        cluster.put("before", "x")
        pids = [member.process.pid for member in cluster.members]
        copies = copies_of(cluster, {"NAMESPACE": "staging"})
        try:
            for copy in copies:
                copy.start()
            written = write_through(cluster, cluster.leader(), "during")
            for copy in copies:
                wait_for(f"the copy {copy.name} says what it waits for", lambda copy=copy: "--copy-as" in copy.readiness(), 20)
                check(copy.is_running() and not copy.is_ready(), "a copy must wait")
            check_unharmed(cluster, pids, written)
            for copy in copies:
                copy.stop()
                copy.environment["WHITEWATER_COPY_AS"] = "staging"
                copy.start()
            cluster.wait_ready(copies)
            check(cluster.check_one_cluster(copies) != cluster.check_one_cluster(), "the copies have the cluster id of the originals")
            ids = {row["id"] for row in cluster.members[0].table()}
            check(not ids & {row["id"] for row in copies[0].table()}, "a copy has the id of an original")
            check(cluster.get("before", via=copies[0]) == "x", "the copies lack a key")
            cluster.put("staging-only", "x", via=copies[0])
            check(cluster.get("staging-only") is None, "a write to the copies has reached the originals")
            for copy in copies:  # the option may stay set
                copy.stop()
                copy.start()
            cluster.wait_ready(copies)
            check(cluster.get("staging-only", via=copies[1]) == "x", "the copies forgot a key")
            check_unharmed(cluster, pids, written)
        finally:
            for copy in copies:
                copy.kill()


def scenario_moved_to_another_namespace(context):
    """The originals are deleted: the same volumes go on elsewhere without a command, as soon as DNS says that the old names are gone."""
    with Cluster(context) as cluster:
        serve_both(cluster)
        cluster.start()
        cluster.put("before", "x")
        copies = copies_of(cluster, {"NAMESPACE": "staging"})
        try:
            for member in cluster.members:
                member.stop()
            for copy in copies:
                copy.start()
            wait_for("the copies wait while the old names exist", lambda: "still exists" in copies[0].readiness(), 20)
            serve_both(cluster, originals=False)
            cluster.wait_ready(copies)
            check(cluster.get("before", via=copies[2]) == "x", "a key is lost by the move")
        finally:
            for copy in copies:
                copy.kill()


def scenario_copies_that_reach_their_originals(context):
    """Cloned machines with the originals' list of peers, and nothing that tells the places apart: the running originals stay."""
    peers = ",".join(f"whitewater-{i}={member_address(i)}:8090" for i in range(3))
    here = {"SERVICE_NAME": None, "NAMESPACE": None, "WHITEWATER_CLUSTER_DOMAIN": None, "WHITEWATER_PEERS": peers}
    with Cluster(context, environment={**FAST, **here}) as cluster:
        cluster.start()
        pids = [member.process.pid for member in cluster.members]
        copies = copies_of(cluster, {})
        try:
            for copy in copies:
                copy.start()
            written = write_through(cluster, cluster.leader(), "during")
            for copy in copies:
                check(copy.wait_exit(30) == EXIT_SUPERSEDED, f"{copy.name}: {copy.last_lines()}")
                check("is a copy" in copy.log.read_text(), f"{copy.name} does not say why it ends: {copy.last_lines()}")
            check_unharmed(cluster, pids, written)
        finally:
            for copy in copies:
                copy.kill()
