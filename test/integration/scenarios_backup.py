"""Snapshots: saved by etcdctl and by our command, restored into directories and into waiting members, and refused."""
import contextlib
import gzip
import hashlib
import json
import os
import random
import signal
import socket
import subprocess
import time

from backups import PASSWORDS, Store, check_same, run, status_of, wipe
from etcd_programs import ENVIRONMENT, Etcd, Etcdctl, endpoints, run_program
from harness import FAST, RAFT_PORT, Cluster, Process, b64, check, metric, wait_for
from scenarios_members_tls import SECRET, make_secret, wait_for_line

QUICK = {**FAST, "WHITEWATER_BCRYPT_COST": "4", "WHITEWATER_BOOTSTRAP_SETTLE_MS": "100", "WHITEWATER_REPLACE_AFTER_MS": "1000",
         "WHITEWATER_STABILIZATION_MS": "200"}
ALONE = {**QUICK, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}
ROOT = ("--user", f"root:{PASSWORDS['root']}")
BUMP = 1_000_000_000


def fill_megabytes(store, count):
    for i in range(count):
        store.put(f"large/{i}", random.Random(i).randbytes(1 << 20))


def scenario_save_and_restore(context):
    """Any member serves root a file that etcdutl accepts. Members restored from it hold everything, as a new cluster that an empty one joins."""
    file = context.folder / "saved.db"
    with Cluster(context, 4, expect=3, environment=QUICK) as cluster:
        *founders, joiner = cluster.members
        cluster.dns.serve(range(3))
        cluster.start(founders)
        store = Store(founders[0].address).fill()
        before, revision, old_id = store.present(), store.revision(), store.call("cluster/member/list")["header"]["cluster_id"]
        for flags in ((), ("--user", f"reader:{PASSWORDS['reader']}")):
            run(context, "snapshot", "save", file, "--endpoints", founders[1].address, *flags, code=4)
            check(Etcdctl(founders[1:2]).run("snapshot", "save", file, *flags).returncode != 0, f"etcdctl saves with {flags}")
            run(context, "backup", "--to", context.folder / "refused", "--endpoints", founders[1].address, *flags, code=4)
        check(not file.exists(), "a refused save has left a file")
        for member in founders:
            Etcdctl([member]).out("snapshot", "save", file, *ROOT)
            check(f'"revision":{revision},' in run_program("etcdutl", "snapshot", "status", file, "-w", "json"), "etcdutl reads another revision")
        check(f"revision {revision} " in run(context, "snapshot", "save", file, "--endpoints", f"{joiner.address},{founders[2].address}", *ROOT),
              "save")
        check(file.stat().st_mode & 0o077 == 0, "others may read the file")
        status = status_of(context, file)
        check((status["keys"], status["leases"], status["users"]) == (len(before["keys"]), 4, 3), status)

        check("holds data" in run(context, "snapshot", "restore", file, "--data-dir", founders[0].data_dir, code=4), "a restore replaces data")
        wipe(founders)
        taken = json.loads(run(context, "snapshot", "restore", "-", "--data-dir", founders[0].data_dir, "--output", "json", stdin=file.read_bytes()))
        check((taken["cluster"], taken["revision"], taken["time"]) == (f"{int(old_id):016x}", revision, status["time"]), taken)
        for member in founders[1:]:
            run(context, "restore", file, "--data-dir", member.data_dir)
        cluster.dns.serve(range(4))
        cluster.start()
        check(store.ask("kv/range", {"key": b64("a")}).status == 401, "a token of the old cluster gets in")
        for member in cluster.members:
            restored = Store(member.address).as_root()
            check_same(restored.present(), before, member.name)
        restored.check_guarded()
        check(restored.call("cluster/member/list")["header"]["cluster_id"] != old_id, "the cluster has its old id")
        moved = restored.revision()
        check(moved >= revision + BUMP, f"the revision is {moved}")
        check({Store(member.address).as_root().revision() for member in cluster.members} == {moved}, "the members have different revisions")
        check(b"compacted" in restored.ask("kv/range", {"key": b64("a"), "revision": revision}).body, "the past can be read")
        check(restored.put("after", "1") == moved + 1, "the next write has another revision")
        for member in cluster.members:
            member.kill()
        cluster.start()
        check(len(Store(joiner.address).as_root().keys()) == len(before["keys"]) + 1, "a restart loses keys")
        check(Store(founders[0].address).as_root().revision() == moved + 1, "a restart moves the revision")


def scenario_save_without_a_leader(context):
    """The last member can be saved, with a warning. A member that has a leader is asked first, wherever it stands in the list."""
    file = context.folder / "saved.db"
    with Cluster(context, 3, expect=3, environment=QUICK) as cluster:
        last, *gone = cluster.members
        cluster.start()
        revision = Store(last.address).put("a", "1")
        for member in gone:
            member.kill()
        wait_for("the last member to miss its leader", lambda: metric(last, "etcd_server_has_leader") == 0, 20)
        said = run(context, "snapshot", "save", file, "--endpoints", f"{gone[0].address},{last.address}")
        check(f"revision {revision} of {last.address}" in said and "has no leader" in said, said)
        check(status_of(context, file)["revision"] == revision, "the file has another revision")
        with Etcd(context.folder) as etcd:
            said = run(context, "snapshot", "save", file, "--endpoints", f"{last.address},{etcd.address}")
            check(etcd.address in said and "has no leader" not in said, said)


def scenario_different_files_found_nothing(context):
    """Founders with different files, or one without any, say so and found no cluster. A restored member joins no cluster that exists."""
    with Cluster(context, environment=QUICK) as cluster:
        cluster.start()
        first, second, third = cluster.members
        files = [context.folder / name for name in ("old.db", "new.db")]
        for file in files:
            cluster.put("a", file.name)
            run(context, "snapshot", "save", file, "--endpoints", first.address)
        wipe([third])
        run(context, "snapshot", "restore", files[0], "--data-dir", third.data_dir)
        third.start()
        wait_for_line(third, "this member holds restored data, and")
        wipe([first, second])
        run(context, "snapshot", "restore", files[1], "--data-dir", first.data_dir)
        for member in (first, second):
            member.start()
        for member in cluster.members:
            wait_for_line(member, "restore every founder from the same backup")
        time.sleep(1)
        check(not any(member.cluster_id() for member in cluster.members), "they have founded a cluster")
        wipe([first, second])
        for member in (first, second):
            run(context, "snapshot", "restore", files[0], "--data-dir", member.data_dir)
        cluster.start([first, second])
        check(cluster.get("a", via=third) == "old.db", "the cluster holds another file")


def scenario_into_members(context):
    """Members that await a restore found nothing empty, and take the data from the holder of their secret alone. Later the option is harmless."""
    file, secret = context.folder / "saved.db", make_secret(context)
    with Cluster(context, environment={**QUICK, SECRET: secret}) as cluster:
        cluster.start()
        fill_megabytes(Store(cluster.members[0].address), 3)
        before, cluster_id = Store(cluster.members[0].address).everything(), int(cluster.members[0].cluster_id())
        run(context, "snapshot", "save", file, "--endpoints", cluster.members[0].address)
        wipe(cluster.members)
        cluster.environment["WHITEWATER_AWAIT_RESTORE"] = "true"
        for member in cluster.members:
            member.start()
        for member in cluster.members:
            wait_for_line(member, "this member waits for restored data")
        push = ("snapshot", "restore", file, "--keep-revisions", "--into-members", "--endpoints", endpoints(cluster.members))
        check("secret" in run(context, *push, code=4), "a caller without the secret is not told why")
        check(cluster.members[0].call("/whitewater/restore", {}).status == 403, "a caller without the secret brings data")
        push += ("--peer-secret-file", secret)
        # As if a first attempt had ended after one member, and with other flags.
        said = run(context, "snapshot", "restore", file, "--into-members", "--endpoints", cluster.members[0].address, "--peer-secret-file", secret)
        check("no cluster yet: the members wait until 3 founders" in said, said)
        check(f"of cluster {cluster_id:016x} as of 2" in run(context, *push), "the restore does not name what it took")
        cluster.wait_ready()
        check_same(Store(cluster.members[2].address).everything(), before, "restored")

        cluster.put("after", "1")
        check("belongs to a cluster" in run(context, *push, code=4), "a second restore is not refused")
        file.unlink()
        wipe(cluster.members[:1])
        cluster.members[0].start()
        check("nothing was restored" in run(context, *push, "--if-needed"), "--if-needed")
        cluster.wait_ready()
        check(cluster.get("after") == "1", "the member that lost its disk has not joined")


def with_digest(database):
    return database + hashlib.sha256(database).digest()


def scenario_bad_files(context):
    """Cut, damaged and foreign files, and a value past the limit, are refused by name, and nothing is left behind."""
    good, target = context.folder / "good.db", context.folder / "restored"
    with Etcd(context.folder, "--max-request-bytes", str(16 << 20)) as etcd:
        ctl = Etcdctl(etcd.address)
        ctl.out("put", "small", "1")
        ctl.out("snapshot", "save", good)
        # etcdctl sends no more than 2 MiB.
        Store(*etcd.address.split(":")).put("too/large", b"x" * (12 << 20))
        run(context, "snapshot", "save", context.folder / "large.db", "--endpoints", etcd.address)
    whole = good.read_bytes()
    flipped = whole[:9000] + bytes([whole[9000] ^ 1]) + whole[9001:]
    cases = {"empty": (b"", "is empty"), "text": (b"key,value\n" * 2000, "is no snapshot"), "packed": (gzip.compress(whole), "is compressed"),
             "half": (whole[:12288], "is cut short"), "short": (whole[:-1], "is cut short"), "without-digest": (whole[:-32], "--skip-hash-check"),
             "flipped": (flipped, "does not match its SHA-256"), "zeroed": (with_digest(whole[:8192] + bytes(len(whole) - 8224)), "is damaged"),
             "foreign": (with_digest(whole[:-32].replace(b"meta", b"mesa")), "another program"),
             "large": ((context.folder / "large.db").read_bytes(), '"too/large" of 9 bytes with a value of 12582912 bytes')}
    for name, (content, why) in cases.items():
        file = context.folder / f"{name}.db"
        file.write_bytes(content)
        said = run(context, "snapshot", "restore", file, "--data-dir", target, code=4)
        check(str(file) in said and why in said, f"{name}: {said}")
        check(why in run(context, "snapshot", "restore", "-", "--data-dir", target, stdin=content, code=4), f"{name} from a pipe")
        check(not target.exists(), f"{name} has left {target}")
    for arguments in (("missing.db",), (good, "--revision", "2"), (good, "--time", "yesterday"), (good, "--keep-revisions", "--bump-revision", "5")):
        run(context, "snapshot", "restore", *arguments, "--data-dir", target, code=2)
    check("holds no full snapshot" in run(context, "snapshot", "restore", context.folder, "--data-dir", target, code=4), "a folder of something else")
    check("1 key," in run(context, "snapshot", "restore", context.folder / "without-digest.db", "--skip-hash-check", "--data-dir", target),
          "no digest")


def scenario_interrupted(context):
    """A save that is cut off leaves the earlier file as it was. A restore that is killed starts no member, and can be run again."""
    file = context.folder / "saved.db"
    with Cluster(context, 1, environment={**ALONE, "WHITEWATER_BACKUP_RATE_BYTES": "32MiB"}) as cluster:
        member, = cluster.members
        cluster.start()
        fill_megabytes(Store(member.address), 40)
        run(context, "snapshot", "save", file, "--endpoints", member.address)
        saved, part = file.read_bytes(), context.folder / "saved.db.part"
        for end, code in ((lambda: save.child.send_signal(signal.SIGINT), 6), (member.kill, 3)):
            save = Process([str(context.binary), "snapshot", "save", str(file), "--endpoints", member.address],
                           context.folder / "save.log", ENVIRONMENT)
            wait_for("the save has begun", lambda: part.exists() and part.stat().st_size, 20, 0.005)
            end()
            check(save.child.wait(20) == code and not part.exists() and file.read_bytes() == saved, f"a save that was cut off: {save.lines()}")

        wipe([member])
        command = [context.binary, "snapshot", "restore", file, "--data-dir", member.data_dir]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, env=ENVIRONMENT) as restore:
            wait_for("the store is begun", lambda: (member.data_dir / "store-1").exists(), 30, 0.001)
            restore.kill()
        member.start()
        check(member.wait_exit(20) == 3 and "was interrupted" in member.last_lines(), f"a member starts on half a restore: {member.last_lines()}")
        run(context, *command[1:])
        cluster.start()
        check(len(Store(member.address).call("kv/range", key=b64("large/"), range_end=b64("large0"), keys_only=True)["kvs"]) == 40,
              "keys are missing")


def scenario_clients_that_stand_still(context):
    """Saves whose clients take nothing hold up neither writes nor compaction, the fifth is refused at once,
    and one that goes on gets its revision."""
    with Cluster(context, 1, environment=ALONE) as cluster, contextlib.ExitStack() as stack:
        member, = cluster.members
        cluster.start()
        store = Store(member.address)
        fill_megabytes(store, 24)
        revision = store.revision()
        save = [context.binary, "snapshot", "save", "-", "--endpoints", member.address]
        slow = stack.enter_context(subprocess.Popen(save, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, env=ENVIRONMENT))
        stack.callback(slow.kill)
        head = os.read(slow.stdout.fileno(), 1)
        stuck = []
        for _ in range(3):  # each sends at once, because the member closes a connection that is silent for five seconds
            stuck.append(stack.enter_context(socket.create_connection((member.address, RAFT_PORT), 20)))
            stuck[-1].sendall(b"POST /v3/maintenance/snapshot HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}")
            answer = stuck[-1].recv(12)
            check(answer == b"HTTP/1.1 200", f"a save within the limit is answered with {answer}")
        check("too many requests" in run(context, *save[1:], code=3), "a fifth save is served")
        store.call("kv/deleterange", key=b64("large/"), range_end=b64("large0"))
        store.call("kv/compaction", revision=store.put("later", "1"), physical=True)
        status = run(context, "snapshot", "status", "-", stdin=head + slow.stdout.read())
        check(f"revision   {revision}," in status and "24 keys" in status, status)
        for one in stuck:
            one.close()
        wait_for("the saves are counted as cut off", lambda: metric(member, "whitewater_backup_snapshot_failures_total") == 3, 20)


def scenario_cancelled_saves(context):
    """Saves that are given up while the member reads for them leave nothing behind. Under AddressSanitizer one late write fails it."""
    with Cluster(context, 1, environment={**ALONE, "WHITEWATER_BACKUP_RATE_BYTES": "0"}) as cluster:
        member, = cluster.members
        cluster.start()
        fill_megabytes(Store(member.address), 2)
        for _ in range(60):
            with socket.create_connection((member.address, RAFT_PORT), 20) as client:
                client.sendall(b"POST /v3/maintenance/snapshot HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}")
                client.recv(1)
        wait_for("a save is served", lambda: Etcdctl([member]).run("snapshot", "save", context.folder / "saved.db").returncode == 0, 30)
        check(metric(member, "whitewater_backup_snapshot_failures_total") > 0, "no save was cut off")
        check(member.stop() == 0, member.last_lines())
