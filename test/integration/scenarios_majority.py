"""Where repair, promises and the rules for old disks meet: no acknowledged write is lost, and no majority stands still."""
import contextlib
import os
import pathlib
import random
import signal
import subprocess
import time
from typing import TYPE_CHECKING

from damage import flip, in_log, in_table
from disk import Disk
from etcd_programs import ENVIRONMENT
from harness import Cluster, Member, b64, check, wait_for
from mending import Ledger, LiveOptions, answer, id_of, make_leader, start_all, wait_state
from scenarios_copies import copy_disk, restore
from scenarios_repair import NOT_SCRUBBING, fill_tables, is_served
from scenarios_snapshot import SMALL_LOG, fill
from scenarios_volume import NO_SPACE
from scenarios_volume import fill as fill_volume

if TYPE_CHECKING:
    from scenario import Context


def crash(*members: Member) -> None:
    """At the same moment, so that none hears of the end of another."""
    for member in members:
        os.kill(member.process.pid, signal.SIGSTOP)
    for member in members:
        member.kill()


def damage_store(member: Member, value: bytes) -> None:
    flip(in_table(member.data_dir, value))
    wait_for("the damage is met", lambda: not is_served(member, "kv/range", key=b64("\0"), range_end=b64("\0")), 10)
    wait_state(member, "left_alone")


def scenario_crash_and_a_lost_end(context: "Context") -> None:
    """All crash, one member is behind, and another loses its last write to a flipped bit or an old disk. The third one keeps it."""
    with Cluster(context, environment={**NOT_SCRUBBING, "WHITEWATER_REPAIRS_PER_DAY_MAX": "100"}) as cluster:
        holder, forgetful, behind = cluster.members
        ledger = Ledger()
        cluster.start()
        for number, is_restored in enumerate((False, True, False, True)):
            if is_restored:
                forgetful.stop()
                copy = copy_disk(forgetful, f"copy{number}")
                cluster.start([forgetful])
            make_leader(cluster, holder)
            ledger.check(*cluster.members)
            behind.kill()
            value, = ledger.write(forgetful, f"last{number}", 1, size_bytes=100)
            crash(holder, forgetful)
            if is_restored:
                restore(forgetful, copy)
            else:
                flip(in_log(forgetful.data_dir, value))
            start_all([holder])
            wait_for("the holder listens", lambda: holder.get("/livez"), 20)
            start_all([forgetful, behind])
            cluster.wait_ready()
            ledger.check(*cluster.members)


def scenario_damaged_voter_has_the_longer_log(context: "Context") -> None:
    """The leader dies with a write under way that only a damaged member has. The whole member fetches it, and is elected."""
    with Cluster(context, environment={**NOT_SCRUBBING, "WHITEWATER_AUTO_REPAIR": "false"}) as cluster:
        leader, damaged, whole = cluster.members
        ledger, values = fill_tables(cluster)
        cluster.start()
        make_leader(cluster, leader)
        damage_store(damaged, values[50])
        whole.kill()
        ledger.write(leader, "without the whole member", 1)
        os.kill(damaged.process.pid, signal.SIGSTOP)
        with contextlib.suppress(OSError):
            leader.call("/v3/kv/put", {"key": b64("open"), "value": ""}, timeout=0.1)
        leader.kill()
        os.kill(damaged.process.pid, signal.SIGCONT)
        cluster.start([whole])
        ledger.write(whole, "without the leader", 1)
        ledger.check(whole)


def scenario_last_whole_store_stays(context: "Context") -> None:
    """Beside a damaged member, the removal of the last whole one is refused with its cause. After the repair it is made."""
    with Cluster(context, environment=NOT_SCRUBBING) as cluster:
        damaged, last, first = cluster.members
        options = LiveOptions(cluster, auto_repair=False)
        ledger, values = fill_tables(cluster)
        cluster.start()
        damage_store(damaged, values[50])
        make_leader(cluster, last)
        answer(last, "cluster/member/remove", ID=id_of(first))
        check(last.call("/v3/cluster/member/remove", {"ID": id_of(last)}, timeout=30).status != 200, "the API removes the last whole store")
        done = subprocess.run([context.binary, "member", "remove", last.name, "--endpoints", f"{last.address}:8090"], capture_output=True,
                              text=True, timeout=60, env=ENVIRONMENT)
        check(done.returncode != 0 and "store is whole" in done.stderr, f"member remove: {done.returncode}: {done.stdout}{done.stderr}")
        ledger.check(last)
        options.replace(auto_repair=True)
        cluster.wait_ready([damaged])
        answer(last, "cluster/member/remove", ID=id_of(last))
        ledger.check(damaged)


def seen_from_outside(disk: Disk) -> pathlib.Path:
    return pathlib.Path(f"/proc/{disk.helper.pid}/root{disk.folder}")


def scenario_full_followers(context: "Context") -> None:
    """The logs of both followers fill through one of them. Writes are refused and reads go on, also after a crash of all."""
    with Disk(context.folder, "one") as one, Disk(context.folder, "two") as two, Cluster(context, environment=SMALL_LOG) as cluster:
        leader, follower, _ = cluster.members
        one.attach(cluster.members[1])
        two.attach(cluster.members[2])
        cluster.start()
        ledger = Ledger()
        ledger.write(leader, "key", 1)
        make_leader(cluster, leader)
        for disk in (one, two):
            fill_volume(seen_from_outside(disk) / "other")
        time.sleep(0.5)
        # Deletes are taken on a full volume. A long key fills the logs sooner.
        delete = {"key": b64(random.Random(1).randbytes(200_000))}
        refusal = next((reply for reply in (follower.call("/v3/kv/deleterange", delete) for _ in range(200)) if reply.status != 200), None)
        check(refusal is not None and refusal.status == NO_SPACE, f"the delete that does not fit: {refusal}")
        ledger.check(*cluster.members)
        crash(*cluster.members)
        cluster.start()
        ledger.check(*cluster.members)
        for disk in (one, two):
            (seen_from_outside(disk) / "other").unlink()
        wait_for("writes go on", lambda: is_served(follower, "kv/put", key=b64("key"), value=""), 60)


def scenario_snapshot_for_a_full_volume(context: "Context") -> None:
    """A member whose volume is full falls behind the leader's log. It stays up, and takes the snapshot once it has room."""
    with Disk(context.folder, "volume") as disk, Cluster(context, environment=SMALL_LOG) as cluster:
        leader, _, full = cluster.members
        disk.attach(full)
        cluster.start()
        make_leader(cluster, leader)
        ballast = seen_from_outside(disk) / "other"
        fill_volume(ballast)
        fill(cluster, leader, 40, random.Random(1))
        wait_for("the snapshot is refused", lambda: not full.is_running() or any("no room for" in line for line in full.process.lines()), 30)
        check(full.is_running(), f"the member has ended: {full.last_lines()}")
        ballast.unlink()
        ledger = Ledger()
        ledger.write(leader, "key", 1)
        ledger.check(full)
