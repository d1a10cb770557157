"""`history`, `diff` and `undo` on seeded histories and on what people type. The real etcd is the control."""
import collections
import datetime
import random
import shutil
import time
from base64 import b64decode

from backups import start_backup, wipe
from harness import Cluster, b64, check, slowdown, wait_for
from undoing import FULLY, SINGLE, Keys, Proxy, etcd, whitewater

EVERY_KEY = ("--prefix", "")
SEEDS = range(1, 7)


def write_history(keys, rng, states):
    """Adds the values at each new revision to `states`, as the store itself reads them, and the keys that had a lease."""
    names = [b"a", b"a/", b"a/1", b"a/2", b"b/*", b"\0", b"\xff\xff", b"\x1b[2J", *(b"k/%d" % i for i in range(8))]
    lease = keys.call("lease/grant", TTL=3600)["ID"]
    for _ in range(30):
        choice, key = rng.random(), rng.choice(names)
        if choice < 0.55:
            keys.put(key, rng.choice([b"", b"same", rng.randbytes(20), rng.randbytes(9000)]), lease=rng.choice([0, 0, 0, 0, lease]))
        elif choice < 0.7:
            keys.put_all({name: b"%d" % rng.randrange(3) for name in rng.sample(names, 5)})
        elif choice < 0.95:
            keys.call("kv/deleterange", key=b64(key), range_end=b64(rng.choice([b"", b"", key + b"\xff", b"l"])))
        else:
            keys.call("lease/revoke", ID=lease)
            lease = keys.call("lease/grant", TTL=3600)["ID"]
        states[keys.revision()] = keys.values(), keys.values(leased=True)


def check_undo(keys, point, then, flags):
    values, leased = keys.values(), keys.values(leased=True)
    differing = {b64decode(one["key_base64"]) for one in keys.json("diff", *EVERY_KEY, "--since", point, *flags)["keys"]}
    old, new = {**then[0], **then[1]}, {**values, **leased}
    check(differing == {key for key in {*old, *new} if old.get(key) != new.get(key)}, f"the diff since {point} has {differing}")

    report = keys.json("undo", *EVERY_KEY, "--to", point, *FULLY, "--yes", *flags)
    left_out = {*leased, *then[1]}
    wanted = {**{key: value for key, value in then[0].items() if key not in left_out}, **{key: values[key] for key in left_out if key in values}}
    check(keys.values() == wanted, f"the undo to {point} {flags} gives {keys.values()}, not {wanted}")
    check(keys.values(leased=True) == leased, f"the undo to {point} has touched a key with a lease")
    check(report["plan"]["left"]["leased"] == len(differing & left_out), f"leased keys are miscounted: {report}")
    if report["written"]:
        keys.run("undo", "--take-back", report["file"], "--yes")
    check((keys.values(), keys.values(leased=True)) == (values, leased), f"taking back the undo to {point} gives other keys")


def check_history(keys, states, flags):
    """Its changes lead from each state to the next."""
    first, last = min(states), max(states)
    report = keys.json("history", *EVERY_KEY, "--since", first, "--until", last, "--all", *flags)
    by_revision, alive = collections.defaultdict(list), {*states[first][0], *states[first][1]}
    for change in report["changes"]:
        by_revision[change["revision"]].append(change)
    check(list(by_revision) == list(range(first + 1, last + 1)) and not report["gaps"], f"{flags}: the revisions are {list(by_revision)}")
    for revision, changes in by_revision.items():
        for change in changes:
            key = b64decode(change["key_base64"])
            check((key in alive) == (change["change"] != "added"), f"{change} does not fit")
            alive = alive - {key} if change["change"] == "deleted" else alive | {key}
        check(alive == {*states[revision][0], *states[revision][1]}, f"{flags}: the changes lead to other keys at {revision}")


def check_seeds(keys, has_folder):
    for seed in SEEDS:
        rng, states = random.Random(seed), {keys.revision(): (keys.values(), keys.values(leased=True))}
        source = ("cluster", "file", "folder")[seed % (3 if has_folder else 2)]
        flags = {"cluster": (), "file": ("--from", f"{seed}.db"), "folder": ("--from", f"backup-{seed}")}[source]
        print(f"    seed {seed}, from the {source}")
        if source == "folder":
            keys.back_up(flags[1])
        write_history(keys, rng, states)
        if flags:
            keys.back_up(flags[1]) if source == "folder" else keys.run("snapshot", "save", flags[1])
            keys.put("after the backup", str(seed))
            keys.compact()
        check_history(keys, states, flags)
        for point in rng.sample(sorted(states), 8):
            check_undo(keys, point, states[point], flags)


def scenario_any_history(context):
    """After a seeded history a full undo gives what a read gave at that point, but for leased keys. Taking it back gives the state before."""
    with whitewater(context) as keys:
        check_seeds(keys, has_folder=True)


def scenario_any_history_at_etcd(context):
    """The same at a real etcd, from its history and from its snapshot file."""
    with etcd(context) as keys:
        check_seeds(keys, has_folder=False)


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
        keys.says("A prefix ends with /", "undo", "k", "--to", point, "--yes")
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
    """A watch that is cut off within a revision repeats no change. `history` outlasts --timeout only while it gets ahead."""
    with whitewater(context) as keys, Proxy(keys.endpoints) as proxy:
        for i in range(45):
            keys.put(b"long/%d" % i + b"x" * 200_000, "")
        words = ("history", "long/", "--since", keys.revision(), "--timeout", f"{2 * slowdown()}s")
        keys.delete("long/")
        proxy.watch_lines, proxy.before = 1, lambda kind, _: kind == "watch" and time.sleep(1.1 * slowdown())
        report = keys.json(*words, endpoints=proxy.endpoint)
        check(report["count"] == 45 and proxy.counts["watch"] > 3, f"{report['count']} changes in {proxy.counts}")

        proxy.counts, proxy.before = {}, lambda *_: proxy.counts.clear()  # each stream ends at the same line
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
