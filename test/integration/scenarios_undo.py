"""`history`, `diff` and `undo` on what people type. scenarios_undo_model.py has the seeded histories."""
import datetime
import random
import shutil
import subprocess
import time

from backups import start_backup, wipe
from etcd_programs import ENVIRONMENT
from harness import Cluster, check, slowdown, wait_for
from undoing import SINGLE, Keys, Proxy, whitewater


def scenario_find_and_undo(context):
    """An operator finds a mistake by its burst, looks at it, and undoes it by its time. A watcher sees the keys come back."""
    with Cluster(context) as cluster:
        cluster.start()
        keys, folder = Keys(context, cluster.members[1].address), context.folder / "backup"
        backup = start_backup(context, folder, cluster.members)
        try:
            wait_for("the first snapshot", lambda: list(folder.glob("*.db")), 30)
            keys.put_all({f"/shop/{kind}/{i}": f"{kind} {i}" for kind in ("orders", "tmp") for i in range(600)})
            keys.put("/shop/config", "a\nb\nc\n")
            keys.put("/shop/logo", b"\x89PNG\0")
            wait_for("the backup is up to date", lambda: keys.end_of(folder) == keys.revision(), 30)
            point, values, before = keys.revision(), keys.values(), datetime.datetime.now(datetime.timezone.utc)
            time.sleep(0.01)
            keys.delete("/shop/orders/")
            keys.delete("/shop/tmp/")
            keys.put_all({"/shop/config": "a\n\x1b[2J\nc\n", "/shop/logo": b"\x89PNG\0\0", "/shop/new\x1b": "n", "/other": "kept"})
            wait_for("the backup has the mistake", lambda: keys.end_of(folder) == keys.revision(), 30)
            keys.compact()

            keys.says("compacted; --from reads them", "history", "/shop/")
            text = keys.says(f"the point before it is {point}\n", "history", "/shop/", "--from", folder, "--since", "10m")
            check(f" s from revision {point + 1} at 20" in text and "1,200 deletes in" in text and "\x1b" not in text, text)
            text = keys.says("--- /shop/config\trevision", "diff", "/shop/", "--exclude", "/shop/*/", "--since", point, "--from", folder)
            for part in ("@@ -1,3 +1,3 @@\n a\n-b\n+\\x1b[2J\n c\n", "(binary, 5 B -> 6 B)", "/shop/new\\x1b", "1 added, 2 changed, 0 deleted"):
                check(part in text and "\x1b" not in text, f"{part!r} is missing: {text}")

            with keys.started("watch", "--prefix", "/shop/", "--rev", keys.revision() + 1) as (_, watched):
                text = keys.says("Wrote 600 of 600 keys", "undo", "/shop/", "--exclude", "/*/tmp/", "--to", before.isoformat(), "--from", folder,
                                 stdin="Y\r\n")
                wait_for("the watcher has all keys", lambda: watched().count("PUT") == 600, 30)
            check("Leave 2 keys changed since" in text and "Leave 1 key added since" in text, text)
            now = keys.values()
            check(all(now.get(key) == (value if b"orders" in key else None) for key, value in values.items() if key.count(b"/") == 3), "wrong keys")
            check(now[b"/other"] == b"kept" and now[b"/shop/logo"] == b"\x89PNG\0\0", "a later write is lost")
        finally:
            backup.kill()
        for member in cluster.members:
            member.kill()
        keys.says("reading the backup alone", "history", "/shop/config", "--from", folder)
        keys.says("1 added, 2 changed, 1,200 deleted", "diff", "/shop/", "--since", point, "--until", point + 3, "--from", folder, "--names-only")
        keys.run("undo", "/shop/", "--to", point, "--from", folder, "--yes", code=3)


def scenario_wrong_lines(context):
    """What is typed wrongly changes nothing, and gets the next step."""
    with whitewater(context) as keys:
        point, _ = keys.mistake(3)
        keys.put("a*b/", "star")
        keys.run("snapshot", "save", "saved.db")
        revision = keys.revision()
        for wanted, words in (("SELECTION is required", ("--to", 2)), ("--to is required", ("k/",)), ("is empty", ("", "--to", 2)),
                              ("is empty", ("k/", "--exclude", "", "--to", 2)), ("there is no **", ("k/**", "--to", 2)),
                              ("is no point", ("k/", "--to", "noon")), ("in the future", ("k/", "--to", "2999-01-01 10:00")),
                              ("a time needs the folder", ("k/", "--to", "10m")), ("needs a backup", ("k/", "--to", "end")),
                              ("a time needs the folder", ("k/", "--to", "10m", "--from", "saved.db")),
                              ("No such file", ("k/", "--to", 2, "--from", "missing")), ("--batch", ("k/", "--to", 2, "--batch", 0)),
                              ("excludes --to", ("--take-back", "file", "--to", 2)), ("no selection", ("k/", "--resume", "file"))):
            keys.says(wanted, "undo", *words, "--yes", code=2)
        keys.says("--until is before", "diff", "k/", "--since", 3, "--until", 2, code=2)
        keys.says("holds no backup", "undo", "k/", "--to", 2, "--from", ".", code=4)
        keys.says("is no file that", "undo", "--take-back", "saved.db", code=4)
        for wanted, words in (("is not a revision", ("--revision", "5..3")), ("is not a revision", ("--revision", "1")),
                              ("excludes --to", ("--revision", 2, "--to", 2)), ("added, changed or deleted", ("--revision", 2, "--only", "x")),
                              ("name of a namespace", ("--namespace", "", "--to", 2)), ("name of a namespace", ("--namespace", "a/b", "--to", 2)),
                              ("write --exclude before it", ("k/", "--exclude", "k/0001", "k/0002", "--to", 2))):
            keys.says(wanted, "undo", *words, "--yes", code=2)
        keys.says("no revision 999 yet", "undo", "--revision", "2..999", "--yes", code=4)
        for unmatched, words in (('"k"', ("k",)), ('"typo/"', ("k/", "typo/")), ('--exclude "k/000"', ("k/", "--exclude", "k/000")),
                                 ("--namespace shop", ("--namespace", "shop"))):
            for command in (("undo", "--yes", "--to", point), ("undo", "--yes", "--revision", point + 1), ("diff", "--since", point)):
                keys.says(f"no key matches {unmatched}. A prefix ends with /", *command, *words, code=4)
        keys.says("Bring back 3 keys", "undo", "k", "--prefix", "--to", point, "--dry-run")
        check([one["key"] for one in keys.json("history", "--escaped", r"a\x2ab\x2f")["changes"]] == ["a*b/"], "a plain star is not found")
        check(keys.revision() == revision and not keys.plans(), f"something was written: {keys.plans()}")


def scenario_large_values(context):
    """Large values behind small ones make the pages smaller."""
    with whitewater(context) as keys:
        keys.put_all({f"k/a{i:03}": "small" for i in range(250)})
        for i in range(40):
            keys.put(f"k/b{i:02}", random.Random(i).randbytes(1_000_000))
        point, values = keys.mistake(0)
        check(keys.json("undo", "k/", "--to", point, "--yes")["written"] == 290 and keys.values() == values, "values are missing")


def scenario_broken_streams(context):
    """Behind a proxy without gRPC, a watch that is cut off repeats no change. `history` outlasts --timeout only while it gets ahead."""
    with whitewater(context) as keys, Proxy(keys.endpoints) as proxy:
        words = ("history", "long/", "--since", keys.revision(), "--timeout", f"{2 * slowdown()}s")
        for i in range(12):
            keys.put(f"long/{i}", "x" * 1_000_000)
        proxy.watch_lines, proxy.before = 1, lambda kind, _: kind == "watch" and time.sleep(1.1 * slowdown())
        report = keys.json(*words, endpoints=proxy.endpoint)
        check(report["count"] == 12 and proxy.counts["watch"] > 3, f"{report['count']} changes in {proxy.counts}")

        proxy.counts, proxy.watch_lines, proxy.before = {}, 0, lambda *_: proxy.counts.clear()  # each stream ends before its first event
        keys.run(*words, endpoints=proxy.endpoint, code=3)


def scenario_history_set_aside(context):
    """Members that go back to older disks give revisions anew. Only in the folder that the backup then sets aside do they mean other keys."""
    with Cluster(context, count=1, environment=SINGLE) as cluster:
        cluster.start()
        member = cluster.members[0]
        keys = Keys(context, member.address)
        member.stop()
        shutil.copytree(member.data_dir, context.folder / "copy")
        cluster.start()
        for _ in range(9):
            keys.put("k/a", "given up")
        folder = keys.back_up("until-friday")
        wipe([member])
        (context.folder / "copy").rename(member.data_dir)
        cluster.start()
        keys.put("k/b", "new")
        keys.back_up(folder.name)
        keys.put("k/c", "not backed up")
        keys.delete("k/")
        keys.says("from the cluster's history", "undo", "k/", "--to", 3, "--from", folder, "--dry-run")
        aside, = folder.glob("until-*")
        for source in (aside, f"{aside}/", next(aside.glob("*.db"))):
            keys.run("undo", "k/", "--to", 3, "--from", source, "--yes")
            check(keys.values() == {b"k/a": b"given up"}, f"{source} gives {keys.values()}")
            keys.delete("k/")


def scenario_printed_commands(context):
    """The commands that `history` and `undo` print take back a single delete and a slow one, and keep the writes in between."""
    with whitewater(context) as keys:
        _, values = keys.mistake(3)
        deleted = keys.revision()
        keys.follow(keys.run("history", "k/").stdout, f"3 deletes in revision {deleted}")
        check(keys.values() == values, "the single delete is not taken back")
        keys.delete("k/")
        keys.follow(keys.run("undo", "k/", "--to", keys.revision(), "--yes", code=4).stderr, "was the mistake")
        check(keys.values() == values, "the advice on a late point takes nothing back")

        point = keys.revision()
        keys.delete("k/0000")
        keys.put_all({"k/0002": "paid", "k/late": "new", "k/kept": "new"})
        for key in ("k/0001", "k/0002", "k/late"):
            keys.delete(key)
        span = f"4 deletes from revision {point + 1} to {keys.revision()}"
        wanted = {**values, b"k/0002": b"paid", b"k/late": b"new", b"k/kept": b"new"}
        plan = keys.says("2 keys written and then deleted\n    k/0002\n    k/late\n", "undo", "k/", "--to", point, "--dry-run")
        for output, line in ((keys.run("history", "k/", "--since", point).stdout, span), (plan, "run instead")):
            said = keys.follow(output, line)
            check(keys.values() == wanted, f"{said} gives {keys.values()}")
            keys.follow(said, "To take it back")


def scenario_patches(context):
    """`history -p` shows each change against the value before it, also where that lies before the listed changes or in a backup."""
    with whitewater(context) as keys:
        keys.put("k/quiet", "a\nold\n")
        for i in range(25):
            keys.put("k/busy", str(i))
        keys.put_all({"k/quiet": "a\n\x1b[2J\n", "k/logo": b"\0"})
        keys.delete("k/busy")
        keys.run("snapshot", "save", "saved.db")
        for flags in ((), ("--from", "saved.db"), ("--all",)):
            text = keys.run("history", "k/", "-p", *flags).stdout
            for part in ("-7\n+8\n", "k/quiet\n@@ -1,2 +1,2 @@\n a\n-old\n+\\x1b[2J\n", "k/logo\n(binary)\n", "@@ -1 +0,0 @@\n-24\n"):
                check(part in text, f"{part!r} is missing with {flags}: {text}")


def scenario_closed_pipe(context):
    """A confirmed undo goes on when its reader has gone, and reports on standard error."""
    with whitewater(context) as keys:
        point, values = keys.mistake(3)
        with subprocess.Popen(keys.command("undo", "k/", "--to", point), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              env=ENVIRONMENT, cwd=context.folder) as process:
            process.stdout.close()
            said = process.communicate(b"y\n", timeout=60 * slowdown())[1].decode()
        check(process.returncode == 0 and "To take it back" in said and "Wrote 3 of 3" in said and keys.values() == values, said)
