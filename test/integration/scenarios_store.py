"""A store whose files were damaged, as by a power failure on disks that lose what they have promised to keep, and disks that fail."""
import concurrent.futures
import contextlib
import fcntl
import http.client
import os
import random
import struct

from disk import Disk
from harness import FAST, Cluster, b64, check, wait_for
from mending import repair_lines
from scenarios_snapshot import SMALL_LOG, check_same, digest, fill

ALONE = {**FAST, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}
EXT4_IOC_SHUTDOWN, WITHOUT_FLUSH = 0x8004587D, 2


def store_of(member):
    """The folder that holds the store: another one after each snapshot that was installed."""
    folders = [folder for folder in member.data_dir.glob("store*") if folder.is_dir() and "." not in folder.name]
    check(len(folders) == 1, f"{member.name} has the stores {folders}")
    return folders[0]


def manifest_of(member):
    return max(store_of(member).glob("MANIFEST-*"))


def scenario_damaged_on_all_members(context):
    """CURRENT is empty on one member and missing on another, the third has lost its manifest, and no log reaches back: nothing is lost."""
    with Cluster(context, environment=SMALL_LOG) as cluster:
        cluster.start()
        fill(cluster, cluster.leader(), 32, random.Random(3))
        check_same(cluster)
        before = digest(cluster.members[0])
        # A folder that a snapshot has replaced goes a little later.
        wait_for("each member has one store", lambda: all(len(list(m.data_dir.glob("store*/CURRENT"))) == 1 for m in cluster.members), 30)
        for member in cluster.members:
            member.kill()
        empty, missing, listless = cluster.members
        (store_of(empty) / "CURRENT").write_bytes(b"")
        (store_of(missing) / "CURRENT").unlink()
        manifest_of(listless).write_bytes(b"")
        for member in cluster.members:
            member.start()
        cluster.wait_ready()
        for member in cluster.members:
            check(digest(member) == before, f"{member.name} holds something else than before")
        check_same(cluster)
        left = [str(path) for member in cluster.members for path in member.data_dir.glob("store*.*") if path.is_dir()]
        check(not left, f"the damaged files stay after the repair: {left}")


def check_ends(member, code, *causes):
    found, last = member.wait_exit(30), member.last_lines(1)
    check(found == code and any(cause in last for cause in causes), f"exit code {found} instead of {code}: {last}")


@contextlib.contextmanager
def under_writes(member):
    """Ends the member in the end."""
    written = []

    def write():
        with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(member.client()) as client:
            for _ in range(10_000):
                written.append(client.call("/v3/kv/put", {"key": b64("busy")}).status)

    with concurrent.futures.ThreadPoolExecutor(12) as writers:
        try:
            for _ in range(12):
                writers.submit(write)
            wait_for("writes are under way", lambda: written.count(200) > 100, 30)
            yield
        finally:
            member.kill()


def scenario_damage_under_a_request(context):
    """A value is damaged under a single member. A request that meets it fails. After such a write the member only reads."""
    key, value = b64("key/20"), random.Random(20).randbytes(20_000)
    # The write comes last, because every later start would apply it again.
    requests = (("/v3/kv/range", {"key": key}),
                ("/v3/watch", {"create_request": {"key": key, "start_revision": 1}}),
                ("/v3/kv/txn", {"compare": [{"key": key, "target": "VALUE", "value": b64("other")}], "failure": [{"request_put": {"key": key}}]}))
    with Cluster(context, count=1, environment={**ALONE, "WHITEWATER_SCRUB_RATE_BYTES": "0"}) as cluster:
        member = cluster.members[0]
        cluster.start()
        for number in range(40):
            cluster.put(f"key/{number:02}", random.Random(number).randbytes(20_000))
        check(member.stop() == 0, "the member does not stop")
        table = next(path for path in store_of(member).glob("*.sst") if value[9000:9020] in path.read_bytes())
        whole = table.read_bytes()
        for path, message in requests:
            cluster.start()
            with open(table, "r+b") as file:
                file.seek(whole.index(value[9000:9020]))
                file.write(b"damage")
            if path.endswith("txn"):
                with under_writes(member):
                    check(member.call(path, message).status != 200, "a write that meets the damage is acknowledged")
                    wait_for("writes are refused", lambda: b"corrupt cluster" in member.call("/v3/kv/put", {"key": b64("late")}).body, 10)
                    reply = member.call("/v3/kv/range", {"key": b64("key/00")})
                    check(b64(random.Random(0).randbytes(300)).encode() in reply.body, f"a whole value is not served: {reply.status}")
            else:
                told = len(repair_lines(member, table.name))
                reply = member.call(path, message)
                check(b64(value[:300]).encode() not in reply.body, f"{path} serves the damaged value")
                check(reply.status != 200 or b'"error"' in reply.body or b'"canceled"' in reply.body, f"{path} does not fail: {reply}")
                wait_for("the log names the table", lambda: len(repair_lines(member, table.name)) > told, 10)
                check(member.is_running(), f"{path} ends the member: {member.last_lines()}")
                member.kill()
            table.write_bytes(whole)


def scenario_disk_fails_under_writes(context):
    """Every write to the disk fails from one moment on: the member ends with the cause and exit code 6."""
    with Disk(context.folder, "volume", 600) as disk, Cluster(context, count=1, environment=ALONE) as cluster:
        member = cluster.members[0]
        disk.attach(member)
        cluster.start()
        with under_writes(member):
            volume = os.open(f"/proc/{disk.helper.pid}/root{disk.folder}", os.O_RDONLY)
            fcntl.ioctl(volume, EXT4_IOC_SHUTDOWN, struct.pack("I", WITHOUT_FLUSH))
            os.close(volume)
            check_ends(member, 6, "Input/output error", "Read-only file system")
