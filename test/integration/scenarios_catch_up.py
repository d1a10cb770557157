"""A member that is replaced under load catches up, or else the cluster says that it cannot."""
import random
import shutil
import subprocess
import time

from disk import Disk
from harness import RAFT_PORT, Cluster, b64, check, metric, slowdown, stopped, wait_for
from scenarios_snapshot import VALUE_BYTES, check_same, installed, snapshots_begun

SEGMENT_MIB, BUDGET_SEGMENTS = 4, 8
# The long election time-out lets a follower count as answering while the scenario slows it down.
ELECTION_TIMEOUT_MS = 3000
ENVIRONMENT = {"WHITEWATER_LOG_SEGMENT_BYTES": f"{SEGMENT_MIB}MiB", "WHITEWATER_LOG_BUDGET_BYTES": f"{SEGMENT_MIB * BUDGET_SEGMENTS}MiB",
               "WHITEWATER_ELECTION_TIMEOUT_MS": str(ELECTION_TIMEOUT_MS), "WHITEWATER_HEARTBEAT_INTERVAL_MS": "50",
               "WHITEWATER_SNAPSHOT_RATE_BYTES": "1MiB"}


class Writer:
    """Overwrites a store of a fixed size with values that do not compress."""

    def __init__(self, leader, store_mib):
        self.leader, self.key_count, self.count, self.rng = leader, store_mib * (1 << 20) // VALUE_BYTES, 0, random.Random(1)
        self.write(store_mib)

    def write(self, mib):
        for _ in range(mib * (1 << 20) // VALUE_BYTES):
            self.count += 1
            answer = self.leader.ask("/v3/kv/put", {"key": b64(f"big/{self.count % self.key_count}"), "value": b64(self.rng.randbytes(VALUE_BYTES))})
            if self.count % 16 == 0:
                self.leader.ask("/v3/kv/compaction", {"revision": answer.json["header"]["revision"]})


def replace_follower(cluster, leader):
    """Returns the new member once the first chunk of its snapshot has arrived."""
    follower = next(member for member in cluster.members if member is not leader)
    follower.kill()
    shutil.rmtree(leader.visible_path(follower.data_dir))
    follower.start()
    wait_for(f"{follower.name} accepts a snapshot", lambda: snapshots_begun(follower), 60)
    wait_for(f"{follower.name} receives a chunk", lambda: metric(follower, "whitewater_snapshot_received_bytes_total"), 20)
    return follower


def segment_files(member):
    return len(list(member.visible_path(member.data_dir / "log").glob("segment-*.wwlog")))


def doctor(context, member):
    return subprocess.run([context.binary, "doctor", "--endpoints", f"{member.address}:{RAFT_PORT}"], capture_output=True, text=True, timeout=30)


def scenario_late_snapshot_is_hurried(context):
    """At its rate the snapshot would take 100 s. The log fills sooner, so it is sent faster, and one is enough."""
    with Cluster(context, environment=ENVIRONMENT) as cluster:
        cluster.start()
        leader = cluster.leader()
        writer = Writer(leader, 100)
        follower = replace_follower(cluster, leader)
        time.sleep(3)
        check(installed(follower) == 0, "without writes the snapshot has not kept its rate")
        writer.write(14)
        wait_for(f"{follower.name} is ready", follower.is_ready, 40)
        check(installed(follower) == 1, f"it has needed {installed(follower)} snapshots")
        check_same(cluster)


def scenario_log_is_kept_beyond_its_budget(context):
    """The receiver is too slow for the log's budget. The leader keeps more of its log meanwhile, and gives the space back afterwards."""
    # Each pause of the follower lasts as long as the writes in it, and a sanitizer slows those down. After a pause that is longer than the
    # election time-out, the leader would rightly treat the follower as absent and keep no entries for it.
    environment = ENVIRONMENT | {"WHITEWATER_ELECTION_TIMEOUT_MS": str(ELECTION_TIMEOUT_MS * slowdown())}
    # The log grows only while a quarter of its volume is free, so the members get a volume of their own.
    with Disk(context.folder, "volume", 4096) as disk, Cluster(context, environment=environment) as cluster:
        for member in cluster.members:
            disk.reach(member)
            member.data_dir = disk.folder / member.name
        cluster.start()
        leader = cluster.leader()
        writer = Writer(leader, 160)
        follower = replace_follower(cluster, leader)
        for _ in range(10):
            with stopped(follower.process):
                writer.write(4)
            follower.get("/readyz")  # However busy the machine is, the follower gets a turn in which it can answer the leader.
        check(segment_files(leader) > BUDGET_SEGMENTS, f"the log has {segment_files(leader)} files")
        wait_for(f"{follower.name} is ready", follower.is_ready, 60)
        check(installed(follower) == 1, f"it has needed {installed(follower)} snapshots")

        def has_shrunk():
            writer.write(4)
            return segment_files(leader) == BUDGET_SEGMENTS
        wait_for("the leader's log is within its budget again", has_shrunk, 60)
        leader.kill()
        leader.start()
        cluster.wait_ready()
        complaints = [line for line in leader.process.lines() if "lacks segment" in line or "is damaged" in line]
        check(not complaints, f"the start has missed the removed files: {complaints}")
        check_same(cluster)


def not_catching_up(leader):
    return metric(leader, "whitewater_members_not_catching_up")


def failed_attempts(leader):
    return metric(leader, "whitewater_snapshots_failed_total")


def replace_follower_behind_the_log(cluster):
    """Returns a writer at the leader, and a new member whose snapshot takes 10 s."""
    cluster.start()
    writer = Writer(cluster.leader(), 10)
    writer.write(30)
    follower = replace_follower(cluster, writer.leader)
    check(not_catching_up(writer.leader) == 0, "the first snapshot counts as a problem")
    return writer, follower


def check_is_named_until_it_has_caught_up(context, cluster, leader, follower):
    wait_for("the metric counts the member", lambda: not_catching_up(leader) == 1, 40)
    report = doctor(context, leader)
    check(report.returncode == 1 and f"{follower.name}" in report.stdout and "cannot catch up" in " ".join(report.stdout.split()), report.stdout)
    check("log_budget_bytes" in report.stdout and "replicaCount=4" not in report.stdout, report.stdout)
    wait_for(f"{follower.name} is ready", follower.is_ready, 60)
    wait_for("the metric is zero again", lambda: not_catching_up(leader) == 0, 20)
    check("cannot catch up" not in " ".join(doctor(context, leader).stdout.split()), "doctor still reports it")
    check_same(cluster)


def scenario_member_that_cannot_catch_up_is_named(context):
    """The log moves on during the snapshot after all. The metric and doctor say so, until the member has caught up."""
    with Cluster(context, environment=ENVIRONMENT) as cluster:
        writer, follower = replace_follower_behind_the_log(cluster)
        with stopped(follower.process):
            writer.write(64)
        check_is_named_until_it_has_caught_up(context, cluster, writer.leader, follower)


def scenario_member_whose_snapshot_starts_over_is_named(context):
    """The transfer breaks, and the log moves on before it can be resumed. The member is named once it is back, but not while it is away."""
    with Cluster(context, environment=ENVIRONMENT) as cluster:
        writer, follower = replace_follower_behind_the_log(cluster)
        leader = writer.leader
        with stopped(follower.process):
            writer.write(64)
            failed = failed_attempts(leader)
            wait_for("the transfer breaks, and the next offer fails", lambda: failed_attempts(leader) >= failed + 2, 60, 0.2)
            check(not_catching_up(leader) == 0, "a member that is away counts as one that cannot catch up")
        check_is_named_until_it_has_caught_up(context, cluster, leader, follower)
        check(installed(follower) == 1, f"it has installed {installed(follower)} snapshots, so the first one was not given up")


def scenario_resumed_snapshot_is_no_problem(context):
    """The transfer breaks while the log stands still. It is resumed, and the member is not named."""
    with Cluster(context, environment=ENVIRONMENT) as cluster:
        writer, follower = replace_follower_behind_the_log(cluster)
        leader = writer.leader
        with stopped(follower.process):
            wait_for("the transfer breaks", lambda: failed_attempts(leader), 60, 0.2)

        def is_ready_without_being_named():
            check(not_catching_up(leader) == 0, "a resumed snapshot counts as another one")
            return follower.is_ready()
        wait_for(f"{follower.name} is ready", is_ready_without_being_named, 60, 0.2)
        check(snapshots_begun(follower) == 1, f"it has begun {snapshots_begun(follower)} snapshots")
