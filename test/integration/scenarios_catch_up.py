"""A member that is replaced under load catches up, or else the cluster says that it cannot."""
import random
import shutil
import signal
import subprocess
import time

from harness import RAFT_PORT, Cluster, Skip, b64, check, metric, wait_for
from scenarios_snapshot import VALUE_BYTES, check_same, installed

SEGMENT_MIB, BUDGET_SEGMENTS = 4, 8
# The long election time-out lets a follower count as answering while the scenario slows it down.
ENVIRONMENT = {"WHITEWATER_LOG_SEGMENT_BYTES": f"{SEGMENT_MIB}MiB", "WHITEWATER_LOG_BUDGET_BYTES": f"{SEGMENT_MIB * BUDGET_SEGMENTS}MiB",
               "WHITEWATER_ELECTION_TIMEOUT_MS": "3000", "WHITEWATER_HEARTBEAT_INTERVAL_MS": "50", "WHITEWATER_SNAPSHOT_RATE_BYTES": "1MiB"}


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
    follower = next(member for member in cluster.members if member is not leader)
    follower.kill()
    shutil.rmtree(follower.data_dir)
    follower.start()
    wait_for(f"{follower.name} receives a snapshot", lambda: any("receiving, because" in line for line in follower.process.lines()), 60)
    return follower


def segment_files(member):
    return len(list((member.data_dir / "log").glob("segment-*.wwlog")))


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
    with Cluster(context, environment=ENVIRONMENT) as cluster:
        volume = shutil.disk_usage(cluster.folder)
        if volume.free < volume.total / 4 + (2 << 30):
            raise Skip("the log grows beyond its budget only while a quarter of the volume is free")
        cluster.start()
        leader = cluster.leader()
        writer = Writer(leader, 160)
        follower = replace_follower(cluster, leader)
        for _ in range(10):
            follower.process.child.send_signal(signal.SIGSTOP)
            writer.write(4)
            follower.process.child.send_signal(signal.SIGCONT)
            time.sleep(0.01)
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


def scenario_member_that_cannot_catch_up_is_named(context):
    """The log moves on during the snapshot after all. The metric and doctor say so, until the member has caught up."""
    with Cluster(context, environment=ENVIRONMENT) as cluster:
        cluster.start()
        leader = cluster.leader()
        writer = Writer(leader, 10)
        writer.write(30)
        follower = replace_follower(cluster, leader)
        check(metric(leader, "whitewater_members_not_catching_up") == 0, "the first snapshot counts as a problem")
        follower.process.child.send_signal(signal.SIGSTOP)
        writer.write(64)
        follower.process.child.send_signal(signal.SIGCONT)
        wait_for("the metric counts the member", lambda: metric(leader, "whitewater_members_not_catching_up") == 1, 40)
        report = doctor(context, leader)
        check(report.returncode == 1 and f"{follower.name}" in report.stdout and "cannot catch up" in " ".join(report.stdout.split()), report.stdout)
        check("log_budget_bytes" in report.stdout and "replicaCount=4" not in report.stdout, report.stdout)
        wait_for(f"{follower.name} is ready", follower.is_ready, 60)
        wait_for("the metric is zero again", lambda: metric(leader, "whitewater_members_not_catching_up") == 0, 20)
        check("cannot catch up" not in " ".join(doctor(context, leader).stdout.split()), "doctor still reports it")
        check_same(cluster)
