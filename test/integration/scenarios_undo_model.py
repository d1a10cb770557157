"""`history`, `diff` and `undo` on seeded histories, against a model that keeps the state at each revision. The real etcd is the control."""
import collections
import datetime
import json
import random
import shutil
import time
from base64 import b64decode

from backups import wipe
from etcd_programs import ETCD_ADDRESS, Etcd, run_program
from harness import Cluster, b64, check
from undoing import FULLY, SINGLE, Keys, etcd, whitewater

EVERY_KEY = ("--prefix", "")
SEEDS = range(1, 7)
REFUSED = 4
NAMES = [b"a", b"a/", b"a/1", b"a/2", b"b/*", b"\0", b"\xff\xff", b"\x1b[2J", *(b"k/%d" % i for i in range(8))]


class History:
    """What the store itself has answered after each write: its state, and the keys that the write has touched."""

    def __init__(self, keys):
        self.keys, self.states, self.touched = keys, {keys.revision(): keys.state()}, {}

    def write(self, rng, count=30):
        keys = self.keys
        lease = keys.call("lease/grant", TTL=3600)["ID"]
        for _ in range(count):
            choice, key = rng.random(), rng.choice(NAMES)
            if choice < 0.55:
                keys.put(key, rng.choice([b"", b"same", b"same", rng.randbytes(20), rng.randbytes(9000)]), lease=rng.choice([0, 0, 0, lease]))
            elif choice < 0.7:
                keys.put_all({name: b"%d" % rng.randrange(3) for name in rng.sample(NAMES, 5)})
            elif choice < 0.95:
                keys.call("kv/deleterange", key=b64(key), range_end=b64(rng.choice([b"", b"", key + b"\xff", b"l"])))
            else:
                keys.call("lease/revoke", ID=lease)
                lease = keys.call("lease/grant", TTL=3600)["ID"]
            revision = keys.revision()
            if revision not in self.states:
                self.states[revision] = keys.state()
                written = {b64decode(pair["key"]) for pair in keys.keys() if int(pair["mod_revision"]) == revision}
                self.touched[revision] = written | (self.states[revision - 1].keys() - self.states[revision].keys())

    def kind(self, key, revision):
        if key not in self.states[revision]:
            return "deleted"
        return "changed" if key in self.states[revision - 1] else "added"

    def revert(self, first, last, only, now):
        """The target of each key that the revisions have touched, and the keys that were written since."""
        targets, overtaken = {}, set()
        for key in set().union(*self.touched.values()):
            changes = [revision for revision in range(first, last + 1) if key in self.touched[revision]]
            chosen = [revision for revision in changes if only in (None, self.kind(key, revision))]
            if not chosen:
                continue
            at = changes.index(chosen[-1])
            while at > 0 and self.kind(key, changes[at]) != "deleted" and changes[at - 1] in chosen:
                at -= 1
            target = self.states[changes[at] - 1].get(key)
            if now.get(key) == self.states[chosen[-1]].get(key):
                targets[key] = target
            elif now.get(key) != target:
                overtaken.add(key)
        return targets, overtaken


def names(listed):
    return {b64decode(one["key_base64"]) for one in listed}


def check_outcome(keys, words, targets, overtaken, may_refuse):
    """Returns whether the undo has run. It must then give each key without a lease its target, and name the others."""
    now = keys.state()
    differing = {key for key, target in targets.items() if target != now.get(key)}
    leased = {key for key in differing if any(side and side[1] for side in (targets[key], now.get(key)))}
    code = 1 if overtaken or (leased and "--revision" in words) else 0
    done = keys.run("undo", *words, "--yes", "--all", "-o", "json", code=(code, REFUSED) if may_refuse else code)
    if done.returncode != REFUSED:
        report = json.loads(done.stdout)
        wanted = {key: side for key, side in {**now, **{key: targets[key] for key in differing - leased}}.items() if side}
        check(keys.state() == wanted, f"undo {words} gives {keys.state()}, not {wanted}")
        check(names(report["plan"]["left_keys"]["leased"]) == leased and names(report["overtaken"]) == overtaken, f"undo {words}: {report}")
        if report["written"]:
            keys.run("undo", "--take-back", report["file"], "--yes")
    check(keys.state() == now, f"undo {words} was refused or taken back, and has changed keys")
    return done.returncode != REFUSED


def check_point(keys, point, then, flags, may_refuse=False):
    now = keys.state()
    diff = keys.run("diff", *EVERY_KEY, "--since", point, *flags, "-o", "json", code=(0, REFUSED) if may_refuse or not (now or then) else 0)
    if diff.returncode == 0:
        differing = names(json.loads(diff.stdout)["keys"])
        check(differing == {key for key in {*then, *now} if then.get(key) != now.get(key)}, f"the diff since {point} {flags} has {differing}")
    targets = {key: then.get(key) for key in {*then, *now}}
    return check_outcome(keys, (*EVERY_KEY, "--to", point, *FULLY, *flags), targets, set(), may_refuse or not targets)


def check_undos(history, rng, flags, may_refuse=False):
    """Tries points and reverts. Returns how many of them were not refused."""
    keys, done = history.keys, 0
    for point in rng.sample(sorted(history.states), 6):
        done += check_point(keys, point, history.states[point], flags, may_refuse)
    for first in rng.sample(sorted(history.touched), 8):
        last, only = min(first + rng.choice([0, 2, 8, 30]), max(history.touched)), rng.choice([None, None, "added", "changed", "deleted"])
        words = ("--revision", f"{first}..{last}", *(("--only", only) if only else ()), *flags)
        if any(only in (None, history.kind(key, revision)) for revision in range(first, last + 1) for key in history.touched[revision]):
            done += check_outcome(keys, words, *history.revert(first, last, only, keys.state()), may_refuse)
        else:
            keys.run("undo", *words, "--yes", code=REFUSED)
    return done


def check_history(history, flags, may_have_gaps=False):
    """It lists exactly the model's changes, and names each revision that it lacks."""
    first, last = min(history.states), max(history.states)
    done = history.keys.run("history", *EVERY_KEY, "--since", first, "--until", last, "--all", *flags, "-o", "json",
                            code=(0, REFUSED) if may_have_gaps else 0)
    if done.returncode == REFUSED:
        return
    report, listed = json.loads(done.stdout), collections.defaultdict(set)
    for change in report["changes"]:
        listed[change["revision"]].add((b64decode(change["key_base64"]), change["change"]))
    lacking = {revision for gap in report["gaps"] for revision in range(gap["first_revision"], gap["last_revision"] + 1)}
    wanted = {revision: {(key, history.kind(key, revision)) for key in touched} for revision, touched in history.touched.items()
              if revision not in lacking}
    check(listed == wanted and list(listed) == sorted(listed) and (may_have_gaps or not lacking), f"{flags}: history lists {dict(listed)}")
    check(len(report["changes"]) == sum(map(len, wanted.values())), f"{flags}: a change is listed twice")


def check_seeds(keys, has_folder):
    for seed in SEEDS:
        rng, history = random.Random(seed), History(keys)
        source = ("cluster", "file", "folder")[seed % (3 if has_folder else 2)]
        flags = {"cluster": (), "file": ("--from", f"{seed}.db"), "folder": ("--from", f"backup-{seed}")}[source]
        print(f"    seed {seed}, from the {source}")
        if source == "folder":
            keys.back_up(flags[1])
        history.write(rng)
        if flags:
            keys.back_up(flags[1]) if source == "folder" else keys.run("snapshot", "save", flags[1])
            keys.put("after the backup", str(seed))
            keys.compact()
        check_history(history, flags)
        check_undos(history, rng, flags)


def scenario_any_history(context):
    """After a seeded history, each undo and each revert gives the model's keys, but for leased ones. Taking it back gives the state before."""
    with whitewater(context) as keys:
        check_seeds(keys, has_folder=True)


def scenario_any_history_at_etcd(context):
    """The same at a real etcd, from its history and from its snapshot file."""
    with etcd(context) as keys:
        check_seeds(keys, has_folder=False)


def check_repeated_revisions(keys, seed, go_back, sources):
    """`go_back` brings the store back to where the history began. Only the named backups know that history then."""
    rng, history = random.Random(seed), History(keys)
    history.write(rng)
    if seed % 2:
        keys.call("kv/compaction", revision=min(history.states) + 10, physical=True)
    keys.run("snapshot", "save", f"given-up-{seed}.db")
    for folder in sources:
        keys.back_up(folder)
    go_back()
    History(keys).write(rng, rng.choice([10, 60, 60]))
    for source in (f"given-up-{seed}.db", *sources):
        print(f"    seed {seed}, from {source}")
        check_history(history, ("--from", source), may_have_gaps=seed % 2)
        check(check_undos(history, rng, ("--from", source), may_refuse=seed % 2) > 0, "everything was refused")


def scenario_repeated_revisions(context):
    """A member goes back to an older disk, and gives its revisions out again. A backup's revisions still mean the backup's keys."""
    with Cluster(context, count=1, environment=SINGLE) as cluster:
        cluster.start()
        member = cluster.members[0]
        keys = Keys(context, member.address)

        def go_back():
            wipe([member])
            (context.folder / "copy").rename(member.data_dir)
            cluster.start()
        for seed in SEEDS[:2]:
            member.stop()
            shutil.copytree(member.data_dir, context.folder / "copy")
            cluster.start()
            keys.back_up(f"backup-{seed}")
            check_repeated_revisions(keys, seed, go_back, [f"backup-{seed}"])


def scenario_repeated_revisions_at_etcd(context):
    """The same at an etcd that is restored with its usual flags, so that it keeps its ids."""
    running = [Etcd(context.folder)]
    keys, peer = Keys(context, ETCD_ADDRESS, 2379), f"http://{ETCD_ADDRESS}:2380"

    def go_back():
        running[0].process.kill()
        shutil.rmtree(context.folder / "etcd")
        run_program("etcdutl", "snapshot", "restore", context.folder / "night.db", "--data-dir", context.folder / "etcd", "--name", "one",
                    "--initial-cluster", f"one={peer}", "--initial-advertise-peer-urls", peer)
        running[0] = Etcd(context.folder)
    try:
        for seed in SEEDS[:4]:
            keys.put("catalogue", str(seed))
            keys.run("snapshot", "save", "night.db")
            check_repeated_revisions(keys, seed, go_back, [])
    finally:
        running[0].process.kill()


def scenario_lagging_backups(context):
    """The backup comes only now and then, and needs several increments to catch up. A time gives the model's keys of that time, or is refused."""
    with whitewater(context) as keys:
        rng, history, moments = random.Random(1), History(keys), []
        keys.back_up()
        for _ in range(3):
            for _ in range(3):
                history.write(rng, 4)
                moments.append((datetime.datetime.now(datetime.timezone.utc), keys.state()))
                time.sleep(0.8)
            keys.put_all({f"bulk/{i}": rng.randbytes(150_000) for i in range(24)})
            began = datetime.datetime.now(datetime.timezone.utc)
            keys.back_up()
            history = History(keys)
            fetched = keys.json("history", "bulk/", "--from", "backup", "--since", keys.revision() - 3, "--all")["changes"]
            check(fetched[0].get("is_time_late"), f"the change is not marked as late: {fetched[0]}")
            moments += [(moment, keys.state()) for moment in {began, *(datetime.datetime.fromisoformat(one["time"]) for one in fetched)}]
        moments.append((datetime.datetime.now(datetime.timezone.utc), keys.state()))
        done = [check_point(keys, moment.isoformat(), state, ("--from", "backup"), may_refuse=True) for moment, state in reversed(moments)]
        check(any(done) and not all(done), f"these times were used: {done}")


def scenario_damaged_backups(context):
    """A file of the folder is damaged, cut or gone. Each command gives the model's result, or refuses."""
    with whitewater(context) as keys:
        rng, history = random.Random(1), History(keys)
        folder = keys.back_up()
        for _ in range(4):
            history.write(rng, 8)
            keys.back_up()
        keys.put("after the backup", "")
        keys.compact()
        files, done = sorted([*folder.glob("*.changes"), *folder.glob("*.db")]), 0
        for path in files:
            whole = path.read_bytes()
            at = rng.randrange(len(whole))
            damaged = rng.choice([None, whole[:at], whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1:]])
            path.unlink() if damaged is None else path.write_bytes(damaged)
            check_history(history, ("--from", folder), may_have_gaps=True)
            done += check_undos(history, rng, ("--from", folder), may_refuse=True)
            path.write_bytes(whole)
        check(0 < done < 14 * len(files), f"{done} undos have run, with {len(files)} files")
