"""Every step of an undo at which a person or the machine can interfere. `covers` marks the rows of the table in docs/undo.md."""
import datetime
import json
import os
import re
import resource
import shutil
import signal
import stat
import subprocess
import threading
import time

from backups import PASSWORDS, run, wipe
from etcd_programs import ENVIRONMENT
from harness import Cluster, b64, check, slowdown, wait_for
from interference import check_covered
from undoing import DROP, FULLY, SINGLE, Keys, Proxy, etcd, whitewater

COVERED = []


def covers(row):
    COVERED.append(row)
    return lambda scenario: scenario


def scenario_table(context):
    """Each row of the manual's table is covered by a scenario."""
    check_covered("undo.md", "Situation", COVERED)


@covers("the backup is of another cluster")
def scenario_other_cluster(context):
    """Nothing of one cluster gets into another one, unless the operator names it."""
    with whitewater(context) as ours, etcd(context) as theirs, Proxy(ours.endpoints) as proxy:
        point, values = ours.mistake(3)
        theirs.mistake(3, "theirs")
        folder = ours.back_up()
        ours.run("snapshot", "save", "ours.db")
        theirs.run("snapshot", "save", "theirs.db")
        refusal = theirs.says("is the backup of another cluster", "undo", "k/", "--to", point, "--from", folder, "--yes", code=4)
        theirs.says("is the backup of another cluster", "undo", "k/", "--to", point, "--from", "ours.db", "--yes", code=4)
        ours.says("add --cluster any", "undo", "k/", "--to", point, "--from", "theirs.db", "--yes", code=4)

        said = ours.with_pause(lambda _: setattr(proxy, "upstream", theirs.endpoints), "k/", "--to", point, endpoints=proxy.endpoint, code=5)
        check("this command began at cluster" in said and not theirs.values() and not ours.values(), said)
        saved, = ours.plans()
        theirs.says("was saved for another cluster", "undo", "--resume", saved, "--yes", code=4)
        whole = (context.folder / saved).read_bytes()
        for damaged in (whole[:-1], whole.replace(b"v2", b"v3", 1)):
            (context.folder / "damaged").write_bytes(damaged)
            ours.says("damaged", "undo", "--resume", "damaged", "--yes", "--batch", 1, code=4)
        check(not ours.values(), "a damaged file was used")

        theirs.run("undo", "k/", "--to", point, "--yes")
        theirs.run("undo", "k/", "--to", point, "--from", folder, "--cluster", refusal.split()[-1], "--revert-changed", "--yes")
        check(theirs.values() == values, f"etcd has {theirs.values()}")


@covers("the point is compacted, in a gap of the backup, or in the future")
def scenario_gaps(context):
    """A point that no source holds is refused with the nearest one that it does."""
    with whitewater(context) as keys:
        keys.put("k/first", "1")
        folder = keys.back_up()
        time.sleep(2.1)
        point, _ = keys.mistake(3)
        during = datetime.datetime.now(datetime.timezone.utc).isoformat()
        later, values = keys.mistake(5)
        keys.call("kv/compaction", revision=later, physical=True)
        time.sleep(2.1)  # the member holds compactions back for a backup that has just asked
        keys.back_up()
        keys.put("other", "")
        keys.compact()
        revision = keys.revision()
        keys.says(f"before revision {revision}. For an earlier point", "undo", "k/", "--to", point, "--yes", code=4)
        keys.says("there is no revision 999 yet", "undo", "k/", "--to", 999, "--yes", code=4)
        keys.says(f"has a gap at revision {point}. It leads only to revision 2", "undo", "k/", "--to", point, "--from", folder, "--yes", code=4)
        keys.says("has a gap at that time", "undo", "k/", "--to", during, "--from", folder, "--yes", code=4)
        keys.says("begins later", "undo", "k/", "--to", "1h", "--from", folder, "--yes", code=4)
        keys.says(f"revisions 3 to {later} are neither", "history", "k/", "--from", folder)

        newest = max(folder.glob("*.db"))
        whole = newest.read_bytes()
        newest.write_bytes(whole.replace(b"v3", b"v4"))
        keys.says("does not match its SHA-256", "undo", "k/", "--to", later, "--from", folder, "--yes", code=4)
        check(keys.revision() == revision and not keys.plans(), "something was written")
        newest.write_bytes(whole)
        keys.run("undo", "k/", "--to", later, "--from", folder, "--yes")
        check(keys.values() == {**values, b"other": b""}, keys.values())


def check_permissions(keys):
    keys.put_all({f"k/{i:04}": "v" for i in range(10)})
    point, values = keys.put("m/a", ""), keys.values()
    keys.delete("k/")
    keys.call("auth/role/add", name="root")
    keys.call("auth/role/add", name="reader")
    keys.call("auth/role/grant", name="reader", perm={"permType": "READ", "key": b64("m/"), "range_end": b64("m0")})
    keys.call("auth/role/grant", name="reader", perm={"permType": "READ", "key": b64("k/"), "range_end": b64("k0")})
    for i in (0, 1, 2, 3, 4, 5, 6, 8, 9):
        keys.call("auth/role/grant", name="reader", perm={"permType": "WRITE", "key": b64(f"k/{i:04}")})
    for name, password in PASSWORDS.items():
        keys.call("auth/user/add", name=name, password=password)
        keys.call("auth/user/grant", user=name, role=name)
    keys.call("auth/enable")
    (keys.context.folder / "it's secret").write_text(PASSWORDS["reader"])
    reader = ("--user", "reader", "--password-file", keys.context.folder / "it's secret")
    keys.says("needs --user", "undo", "k/", "--to", point, "--yes", code=4)
    keys.says('may not read all keys from "l/" to "l0"', "undo", "k/", "l/", "--to", point, "--yes", *reader, code=4)
    keys.says("may not write the key k/0007", "undo", "k/", "--to", point, "--yes", "--batch", 1, *reader, code=4)
    check(list(keys.as_root().values()) == [b"m/a"], "something was written")
    keys.says("10 deletes in revision", "history", "k/", *reader)
    check([one["key"] for one in keys.json("history", "m/", "k/0001", *reader)["changes"]] == ["k/0001", "m/a", "k/0001"], "ranges are not merged")

    said = keys.says("Wrote 9 of 9", "undo", "k/", "--exclude", "k/0007", "--to", point, "--yes", *reader)
    keys.follow(said, "To take it back")
    check(list(keys.values()) == [b"m/a"], "the printed command takes nothing back")
    said = keys.says("--user root", "undo", "k/", "--to", point, "--yes", "--user", f"root:{PASSWORDS['root']}")
    check(PASSWORDS["root"] not in said and keys.values() == values, said)


@covers("the user may not read the selection, or write a key")
def scenario_permissions(context):
    """A missing permission is named before anything is written, here and at etcd. One for each key is enough."""
    for store in (whitewater, etcd):
        with store(context) as keys:
            check_permissions(keys)


@covers("the keys would exceed a quota")
def scenario_quotas(context):
    """A quota is foreseen exactly. One that comes in between stops the undo, and its file finishes it."""
    with whitewater(context) as keys, Proxy(keys.endpoints) as proxy:
        point, values = keys.mistake(10)
        keys.put_all({"k/added": "", "k/too": ""})
        keys.run("quota", "set", "k/", "--keys", 11)
        keys.says("the prefix k/ would hold 12 keys, and its quota is 11", "undo", "k/", "--to", point, "--yes", code=4)
        keys.run("quota", "set", "k/", "--keys", 10)
        proxy.at("write", 8, lambda: keys.run("quota", "set", "k/", "--keys", 5))
        said = keys.says("Wrote 7 of 12", "undo", "k/", "--to", point, *FULLY, "--yes", "--batch", 1, endpoints=proxy.endpoint, code=5)
        keys.run("quota", "set", "k/", "--keys", 10)
        keys.follow(said, "To finish it")
        check(keys.values() == values, keys.values())
    for store in (whitewater(context, WHITEWATER_QUOTA_BACKEND_BYTES="5000000"), etcd(context, "--quota-backend-bytes=5000000")):
        with store as keys:
            point, _ = keys.mistake(30, "v" * 100_000)
            keys.call("maintenance/defragment")  # etcd counts what it has committed
            keys.says("and its quota is 5000000", "undo", "k/", "--to", point, "--yes", code=4)
            keys.says("Wrote 1 of 1", "undo", "k/0001", "--to", point, "--yes")


def scenario_history_goes(context):
    """A plan that loses its source is refused, and a backup then serves. A finished plan needs no source."""
    with whitewater(context) as keys, Proxy(keys.endpoints) as proxy:
        point, values = keys.mistake()
        keys.run("snapshot", "save", "saved.db")
        proxy.at("values", 2, keys.compact)
        keys.says("a compaction has removed", "undo", "k/", "--to", point, "--yes", endpoints=proxy.endpoint, code=4)
        keys.says("from saved.db", "undo", "k/", "--to", point, "--from", "saved.db", "--yes")
        check(keys.values() == values, "keys are missing")

        point, values = keys.mistake(value="second")
        folder = keys.back_up()
        keys.with_pause(lambda _: (keys.compact(), shutil.rmtree(folder)), "k/", "--to", point, "--from", folder)
        check(keys.values() == values, "keys are missing")


def scenario_before_the_answer(context):
    """Until its plan is saved and confirmed, an undo changes nothing."""
    with whitewater(context) as keys:
        point, values = keys.mistake(value="v" * 1000)
        revision = keys.revision()

        def limit_files():
            signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
            resource.setrlimit(resource.RLIMIT_FSIZE, (10_000, 10_000))
        full = subprocess.run(keys.command("undo", "k/", "--to", point, "--yes"), capture_output=True, text=True, cwd=context.folder,
                              env=ENVIRONMENT, preexec_fn=limit_files, timeout=60)
        check(full.returncode == 6 and "--save-in names another folder" in full.stderr, full)
        keys.says("--save-in names another folder", "undo", "k/", "--to", point, "--yes", "--save-in", "/dev/null/folder", code=6)
        for answer in ("", "\n", "no\n", "yesterday\n"):
            keys.says("Nothing was changed", "undo", "k/", "--to", point, stdin=answer, code=1)
        for sent in (signal.SIGTERM, signal.SIGHUP):
            keys.with_pause(lambda process, sent=sent: process.send_signal(sent), "k/", "--to", point, code=1)
            check(not keys.plans(), f"{keys.plans()} is left")

        def interfere(process):
            keys.says("another process is writing", "undo", "k/", "--to", point, "--yes", code=4)
            process.kill()
        keys.with_pause(interfere, "k/", "--to", point, code=-signal.SIGKILL)
        check(keys.revision() == revision, "something was written")
        (context.folder / "undo.part").chmod(0o664)
        keys.run("undo", "k/", "--to", point, "--yes")
        saved, = keys.plans()
        check(keys.values() == values and stat.S_IMODE(os.stat(context.folder / saved).st_mode) == 0o600, saved)


def check_others_write(keys):
    keys.put_all({"k/changed": "old", "k/contested": "old"})
    point, values = keys.mistake(20)
    keys.put_all({"k/changed": "new", "k/contested": "new", "k/added": "new", "k/kept": "new"})
    theirs = {b"k/0007": b"theirs", b"k/contested": b"theirs", b"k/kept": b"theirs"}
    said = keys.with_pause(lambda _: keys.put_all(theirs), "k/", "--to", point, *FULLY, code=1)
    check("Left 3 keys that somebody has changed meanwhile" in said and "    k/0007\n" in said.partition("Left")[2], said)
    check(keys.values() == {**values, **theirs}, keys.values())

    keys.put("k/0008", "later")
    keys.compact()
    keys.follow(said, "To take it back", code=1)
    check(keys.values() == {**theirs, b"k/changed": b"new", b"k/added": b"new", b"k/0008": b"later"}, keys.values())


@covers("somebody writes a key of the plan")
def scenario_others_write(context):
    """Neither an undo nor taking it back overwrites what somebody else has written, here and at etcd."""
    for store in (whitewater, etcd):
        with store(context) as keys:
            check_others_write(keys)


@covers("the command is killed, or the cluster is down for `--timeout`")
def scenario_killed(context):
    """After a kill at any write, the same command or the file finishes it. The first file takes all of it back."""
    with whitewater(context) as keys, Proxy(keys.endpoints) as proxy:
        keys.put("k/changed", "old")
        point, values = keys.mistake(4)
        keys.put_all({"k/changed": "new", "k/added": "new"})
        before, words = keys.values(), ("undo", "k/", "--to", point, *FULLY, "--yes", "--batch", 2)
        kill = signal.SIGKILL
        for number, is_answered, sent in ((1, False, kill), (1, True, kill), (2, True, kill), (2, True, signal.SIGTERM)):
            is_due, is_sent = threading.Event(), threading.Event()
            proxy.at("write", number, lambda due=is_due, sent=is_sent: due.set() or sent.wait(30) and None, is_answered)
            with keys.started(*words, endpoints=proxy.endpoint) as (process, output):
                check(is_due.wait(30 * slowdown()), output())
                process.send_signal(sent)
                is_sent.set()
                check(process.wait(30) == (5 if sent == signal.SIGTERM else -sent), output())
                said = output()
            check(keys.values() != values, "the kill came too late")
            keys.run(*words) if is_answered and sent == kill else keys.follow(said, "If this is interrupted")
            check(keys.values() == values, f"after write {number}: {keys.values()}")
            revision = keys.revision()
            keys.says("Nothing to do", *words)
            check(keys.revision() == revision, "a second run has written")
            for _ in range(2):
                keys.follow(said, "To take it back")
                check(keys.values() == before, f"taken back after write {number}: {keys.values()}")


@covers("the command is killed, or the cluster is down for `--timeout`")
def scenario_cluster_fails(context):
    """Each key is written once, whatever becomes of an answer, a member, or a second undo."""
    with Cluster(context) as cluster:
        cluster.start()
        leader = cluster.leader()
        others = [member for member in cluster.members if member is not leader]
        keys = Keys(context, others[0].address)

        def check_once(values):
            check(keys.values() == values and {pair["version"] for pair in keys.keys()} == {"1"}, "keys are missing, or were written twice")
        with Proxy(f"{leader.address}:8090") as proxy:
            for is_answered, action in ((True, lambda: True), (False, lambda: keys.run("undo", "k/", "--to", point, "--yes")), (True, leader.kill)):
                point, values = keys.mistake()
                proxy.at("write", 2, action, is_answered)
                keys.says("Wrote 40 of 40", "undo", "k/", "--to", point, "--yes", "--batch", 8, "--timeout", "30s",
                          endpoints=f"{proxy.endpoint},{keys.endpoints}")
                check_once(values)

            point, values = keys.mistake()
            proxy.upstream = keys.endpoints
            proxy.at("write", 2, others[1].kill)
            said = keys.says("stopped halfway", "undo", "k/", "--to", point, "--yes", "--batch", 8, "--timeout", f"{2 * slowdown()}s",
                             endpoints=proxy.endpoint, code=5)
            cluster.start([leader, others[1]])
            wait_for("a leader", keys.revision, 30)
            keys.follow(said, "To finish it")
            check_once(values)


@covers("a frozen member delivers a write after `--take-back`")
def scenario_late_write(context):
    """An attempt that was given up writes nothing after a take-back. Only the first batch has no such guard, and the command says so."""
    with whitewater(context) as keys, Proxy(keys.endpoints) as proxy:
        point, _ = keys.mistake(6)
        for number in (3, 2, 1):
            proxy.at("write", number, lambda: DROP)
            said = keys.says("Wrote 6 of 6", "undo", "k/", "--to", point, "--yes", "--batch", 2, endpoints=proxy.endpoint)
            held = json.loads(proxy.bodies["write", number])
            keys.follow(said, "To take it back")
            keys.call("kv/txn", **held)
            check(("may still arrive" in said) == (number == 1), said)
            if number == 1:
                keys.follow(said, "To take it back")
            check(not keys.values(), f"write {number} has arrived after the take-back")


@covers("a key exceeds the members' request limit")
def scenario_small_requests(context):
    """Batches shrink to the members' limits. A key that fits no request is named, and the others come back."""
    with Cluster(context, count=1, environment=SINGLE) as cluster:
        cluster.start()
        member = cluster.members[0]
        keys = Keys(context, member.address)
        keys.put("k/0010/large", "v" * 300_000)
        point, values = keys.mistake(60, "v" * 20_000)
        keys.run("snapshot", "save", "saved.db")
        wipe([member])
        member.environment = {"WHITEWATER_MAX_TXN_OPS": "5", "WHITEWATER_MAX_REQUEST_BYTES": "65536"}
        cluster.start()
        words = ("undo", "k/", "--to", point, "--from", "saved.db", "--cluster", "any", "--yes", "--revert-changed")
        keys.says("Left 1 key too large for the members' --max-request-bytes\n    k/0010/large", *words, code=1)
        keys.says("Wrote 0 of 1 key", *words, code=1)
        del values[b"k/0010/large"]
        check(keys.values() == values, "keys are missing")


def scenario_folder_of_two_clusters(context):
    """After a restore, a revision that the earlier cluster in the folder has reached is used only with --cluster."""
    with Cluster(context, count=1, environment=SINGLE) as cluster:
        cluster.start()
        member = cluster.members[0]
        keys = Keys(context, member.address)
        early = keys.put("k/early", "1")
        folder = keys.back_up()
        point, values = keys.mistake(3, "old")
        keys.back_up()
        wipe([member])
        run(context, "snapshot", "restore", folder, "--revision", early, "--keep-revisions", "--data-dir", member.data_dir)
        cluster.start()
        check(keys.mistake(3, "new")[0] == point, "the revisions are not repeated")
        keys.back_up()
        keys.says("also holds cluster", "history", "k/", "--from", folder)
        words = ("undo", "k/", "--to", point, "--from", folder, *FULLY, "--yes")
        old, new = re.findall(r"--cluster (\w+)", keys.says("not clear which cluster", *words, code=4))
        keys.run(*words, "--cluster", new)
        check(keys.values()[b"k/0001"] == b"new1", keys.values())
        keys.run(*words, "--cluster", old)
        check(keys.values() == values, keys.values())
