"""A volume that is full, on a file system where even overwriting the log needs space."""
import functools
import pathlib
import random
import subprocess

from disk import PATH, Disk
from harness import Cluster, b64, check, wait_for
from scenarios_doctor import check_found, doctor
from scenarios_snapshot import SMALL_LOG

NO_SPACE = 429  # "mvcc: database space exceeded"


def change(member, path="/v3/kv/put", **fields):
    """The HTTP status of a put, or of a delete."""
    return member.call(path, {"key": b64("key"), **fields}).status


def check_serves_reads_alone(member):
    wait_for("writes are refused", lambda: change(member, value=b64("more")) == NO_SPACE, 10)
    # A volume that is only almost full still takes deletes.
    wait_for("deletes are refused", lambda: change(member, "/v3/kv/deleterange", key=b64("absent")) == NO_SPACE, 10)
    check(change(member, "/v3/kv/deleterange") == NO_SPACE, "the delete of a key is not refused")
    reply = member.ask("/v3/kv/range", {"key": b64("key")}).json
    check(reply.get("count") == "1", f"the key is read on a full volume: {reply}")


def fill(path):
    block = bytes(1 << 20)
    with open(path, "wb", buffering=0) as file:
        for _ in range(10_000):
            try:
                file.write(block)
            except OSError:
                return


def run_btrfs(disk, *command):
    subprocess.run(["nsenter", f"--mount=/proc/{disk.helper.pid}/ns/mnt", "btrfs", "-q", *map(str, command)],
                   check=True, timeout=30, env={"PATH": PATH})


def scenario_full_by_snapshots(context):
    """btrfs, full by a snapshot and a foreign file: the member serves reads, also after a restart, and takes writes again afterwards."""
    make = ("mkfs.btrfs", "-q", "--mixed")  # --mixed: no block group has to be given back before deleted space counts as free
    with Disk(context.folder, "volume", 600, make=make, package="btrfs-progs") as disk, \
            Cluster(context, count=1, environment={"WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        member = cluster.members[0]
        disk.attach(member)
        volume = pathlib.Path(f"/proc/{disk.helper.pid}/root{disk.folder}")  # as the helper sees it
        btrfs = functools.partial(run_btrfs, disk)
        btrfs("subvolume", "create", disk.folder / "data")
        cluster.start()
        check_found(doctor(cluster, member, expect=0)[0], "warning", "disk", "btrfs")
        check(change(member, value=b64("value")) == 200, "a write on an empty volume")
        btrfs("subvolume", "snapshot", "-r", disk.folder / "data", disk.folder / "snapshot")
        fill(volume / "other")
        check_serves_reads_alone(member)
        for _ in range(2):
            member.kill()
            member.start()
            cluster.wait_ready()
            fill(volume / "other again")
            check_serves_reads_alone(member)
        (volume / "other").unlink()
        btrfs("subvolume", "delete", disk.folder / "snapshot")
        btrfs("filesystem", "sync", disk.folder)  # what was deleted is free then, not up to 30 s later
        wait_for("writes go on", lambda: change(member, value=b64("value")) == 200, 60)


def scenario_quota_of_the_store(context):
    """A quota that the free space does not show keeps the store from growing: writes are refused, reads go on, and so do writes later."""
    with Disk(context.folder, "volume", 600, make=("mkfs.btrfs", "-q"), package="btrfs-progs") as disk, \
            Cluster(context, count=1, environment={**SMALL_LOG, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        member, store = cluster.members[0], disk.folder / "data" / "store"
        disk.attach(member)
        run_btrfs(disk, "quota", "enable", disk.folder)
        for folder in (store.parent, store):
            run_btrfs(disk, "subvolume", "create", folder)
        cluster.start()
        run_btrfs(disk, "qgroup", "limit", "2M", store)
        value = b64(random.Random(1).randbytes(256 << 10))
        wait_for("its log names the quota", lambda: change(member, value=value) and "quota exceeded" in member.last_lines(20), 60, interval=0)
        wait_for("writes are refused", lambda: change(member, value=value) == NO_SPACE, 60, interval=0)
        check(member.ask("/v3/kv/range", {"key": b64("key")}).json.get("count") == "1", "the key is not read")
        run_btrfs(disk, "qgroup", "limit", "none", store)
        for _ in range(80):  # more than the log holds
            wait_for("writes go on", lambda: change(member, value=value) == 200, 60)
