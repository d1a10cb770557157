"""Faults during a backup or a restore. They include every row of "When something interferes" in docs/backup.md, with its advice."""
import contextlib
import datetime
import itertools
import json
import os
import pathlib
import shutil
import subprocess
import time

import scenarios_backup
from backups import Store, check_same, run, start_backup, status_of, wipe
from etcd_programs import ENVIRONMENT, Etcd, Etcdctl
from harness import Cluster, Process, Skip, b64, check, metric, skip_under_sanitizer, stopped, wait_for
from interference import check_covered
from scenarios_backup import ALONE, fill_megabytes
from scenarios_backup_folder import restored, running, wait_backed_up
from scenarios_clock import own_clock, set_clock

VERIFIED = "whitewater_backup_verified_timestamp_seconds"
ROUNDING_SECONDS = 2  # of that metric, and the way of the backup's report to the member
RETRY_SECONDS = 5  # after a write to the folder has failed
# Maps the first cell of a row in the manual to the function that tests it.
ROWS = {
    "the file is truncated, damaged, compressed or in an unknown format": scenarios_backup.scenario_bad_files,
    "the restore is killed": scenarios_backup.scenario_interrupted,
    "the initial members get different data": scenarios_backup.scenario_different_files_found_nothing,
}
GROUPS = {}


def row(group, *texts):
    """Adds the function to a group. `texts` are the rows of the manual that it covers, if any."""
    def add(function):
        ROWS.update(dict.fromkeys(texts, function))
        GROUPS.setdefault(group, []).append(function)
        return function
    return add


def now():
    return datetime.datetime.now(datetime.timezone.utc).isoformat()


class Trial:
    """One row's folder, beside a cluster of one that all rows of a group share."""

    def __init__(self, context, cluster, name):
        self.context, self.cluster, self.member = context, cluster, cluster.members[0]
        self.store, self.home = Store(self.member.address), context.folder / name
        self.home.mkdir()
        self.folder, self.log, self.numbers = self.home / "backup", self.home / "backup.log", itertools.count()

    def run(self, *arguments, **more):
        return run(self.context, *arguments, **more)

    def put(self):
        return self.store.put("key", str(next(self.numbers)))

    def once(self, *flags, code=0):
        return self.run("backup", "--to", self.folder, "--once", "--endpoints", self.member.address, *flags, code=code)

    @contextlib.contextmanager
    def backing_up(self, *flags, environment=None):
        command = [str(self.context.binary), "backup", "--to", str(self.folder), "--endpoints", self.member.address, *flags]
        with running(Process(command, self.log, {**ENVIRONMENT, **(environment or {})})) as backup:
            self.catch_up()
            yield backup

    def catch_up(self):
        revision = self.put()
        wait_backed_up(self.context, self.folder, revision)
        return revision

    def wait_logged(self, text, count=1):
        wait_for(f"the backup logs {text!r}", lambda: self.log.read_text().count(text) >= count, 60, 0.05)

    def wait_verified(self):
        since = time.time()
        wait_for("the metric goes on", lambda: metric(self.member, VERIFIED) > since, 60, 0.1)

    def check_not_verified(self):
        """The backup has logged its trouble. The metric may still move up to that moment, since it is rounded and reported late."""
        stalled_at = time.time()
        time.sleep(RETRY_SECONDS + 2)
        verified = metric(self.member, VERIFIED)
        check(verified < stalled_at + ROUNDING_SECONDS, f"a backup that stands still since {stalled_at} counts as verified at {verified}")

    def restore(self, *flags, source=None, code=0):
        """What it says, as JSON if it succeeds."""
        target = self.home / f"restored-{next(self.numbers)}"
        said = self.run("snapshot", "restore", source or self.folder, "--data-dir", target, "--output", "json", *flags, code=code)
        check(target.exists() == (code == 0), f"{target} after exit code {code}")
        return said if code else json.loads(said.splitlines()[0])

    def own_clock(self):
        """The environment of a process whose clock set_clock() moves."""
        skip_under_sanitizer("libfaketime cannot be loaded before the sanitizer's runtime")
        return own_clock(self.home / "clock")

    def set_clock(self, offset):
        set_clock(self.home / "clock", offset)

    def files(self, ending):
        return sorted(self.folder.glob(f"*{ending}"))

    @contextlib.contextmanager
    def volume(self, size):
        """The folder becomes a tmpfs in the mount namespace of a shell. Yields a function that runs a command there."""
        place = self.folder
        place.mkdir()
        with subprocess.Popen(["unshare", "-rm", "sh"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1) as shell:
            def tell(command):
                with contextlib.suppress(BrokenPipeError):
                    shell.stdin.write(f"{command} {place}; echo $?\n")
                return shell.stdout.readline() == "0\n"
            if not tell(f"mount -t tmpfs -o size={size} tmpfs"):
                raise Skip("no tmpfs can be mounted here")
            self.folder = pathlib.Path(f"/proc/{shell.pid}/root{place}")
            yield lambda command: check(tell(command), command)


def damage(path, at=30):
    with open(path, "r+b") as file:
        file.seek(at)
        file.write(b"damage")


def fill(folder):
    with contextlib.suppress(OSError), open(folder / "filler", "ab", buffering=0) as file:
        for _ in range(10_000):
            file.write(bytes(4096))


@row("running")
def second_backup(trial):
    with trial.backing_up():
        check("in use" in trial.once(code=4), "two backups write one folder")
        (trial.folder / "notes.db").write_text("x")
        trial.wait_verified()
        check(trial.catch_up() == trial.restore()["revision"] and " warn " not in trial.log.read_text(), trial.log.read_text())


@row("running", "a file is deleted or changed while `backup` runs")
def files_under_a_running_backup(trial):
    trial.once()
    trial.put()
    trial.once()
    harms = ((".changes", damage), (".db", os.unlink), (".open", os.unlink), (".db", lambda path: damage(path, 9000)), (".open", damage))
    with trial.backing_up():
        for count, (ending, harm) in enumerate(harms, 1):
            harm(trial.files(ending)[-1])
            trial.wait_logged("not by this backup", count)
            check(trial.catch_up() == trial.restore()["revision"], f"after harm to {ending}")
        trial.wait_verified()


@row("running")
def silent_damage(trial):
    with trial.backing_up("--full-every", "12s") as backup:
        file, = trial.files(".db")
        stamp = file.stat()
        with stopped(backup):
            damage(file, 9000)
            os.utime(file, ns=(stamp.st_atime_ns, stamp.st_mtime_ns))
        trial.wait_logged("does not match its SHA-256")
        check(trial.catch_up() == trial.restore()["revision"], "no new snapshot")


@row("running", "the folder is removed, emptied or replaced")
def folder_replaced(trial):
    with trial.backing_up() as backup:
        with stopped(backup):
            shutil.copytree(trial.folder, trial.home / "older")
        trial.catch_up()
        trial.folder.rename(trial.home / "away")
        trial.wait_logged("removed, emptied or replaced")
        check(trial.catch_up() == trial.restore()["revision"], "the folder is not made again")
        check("in use" in trial.once(code=4), "the new folder is not locked")
        shutil.rmtree(trial.folder)
        with contextlib.suppress(OSError):  # the backup may have been faster
            (trial.home / "older").rename(trial.folder)
        check(trial.catch_up() == trial.restore()["revision"], "an older copy is not brought up to date")
        trial.wait_verified()


@row("volumes", "the folder's volume is unmounted")
def unmounted(trial):
    with trial.volume("8m") as tell:
        with trial.backing_up():
            trial.wait_verified()
            tell("umount -l")
            trial.wait_logged("is gone. Mount it again")
            trial.check_not_verified()
            check(not list(trial.folder.iterdir()), "the backup goes on beneath the mount point")
        trial.run("snapshot", "status", trial.folder, code=4)


@row("volumes", "the folder's volume is full")
def full_volume(trial):
    with trial.volume("2m"):
        with trial.backing_up("--full-every", "1s"):
            trial.wait_logged("saved and verified", 4)
            fill(trial.folder)
            trial.store.put("large", os.urandom(100_000))
            trial.wait_logged("stands still")
            trial.check_not_verified()
        check(len(trial.files(".db")) >= 4, "snapshots within --keep are gone")
        trial.restore()
        # With a gap no snapshot continues the changes, and the room is needed for a new one.
        trial.store.call("kv/deleterange", key=b64("large"))
        trial.store.call("kv/compaction", revision=trial.put(), physical=True)
        fill(trial.folder)
        check("deleted" in trial.once("--keep", "1s"), "a lower --keep frees nothing")
        check(trial.restore()["revision"] == trial.store.revision(), "the backup does not go on")
        fill(trial.folder)
        revision = trial.store.put("large", os.urandom(300_000)) - 1
        check("No space" in trial.once("--keep", "1s", code=6), "--once hides a full volume")
        check(trial.restore()["revision"] == revision, "the last state was deleted to make room")


@row("volumes")
def full_volume_of_a_file(trial):
    with trial.volume("1m"):
        save = ("snapshot", "save", trial.folder / "saved.db", "--endpoints", trial.member.address)
        trial.run(*save)
        earlier = (trial.folder / "saved.db").read_bytes()
        fill_megabytes(trial.store, 1)
        check("No space" in trial.run(*save, code=6), "a full volume is not named")
        check([file.read_bytes() for file in trial.folder.iterdir()] == [earlier], "the earlier file has not stayed, or not alone")
        fill(trial.folder)
        said = trial.run("snapshot", "restore", trial.folder / "saved.db", "--data-dir", trial.folder, code=4)
        check("No space" in said, said)
        check({file.name for file in trial.folder.iterdir()} == {"saved.db", "filler"}, "the restore has left files")


@row("clock")
def clock_jumps(trial):
    faked = trial.own_clock()
    with trial.backing_up("--full-every", "1s", "--keep", "1h", environment=faked):
        first = trial.catch_up()
        for count, offset in enumerate(("+1y", "+0", "-1y", "+0"), 1):
            trial.set_clock(offset)
            trial.wait_logged("the clock has jumped", count)
            trial.wait_logged("saved and verified", trial.log.read_text().count("saved and verified") + 1)
            last = trial.catch_up()
        trial.wait_verified()
    check("deleted" not in trial.log.read_text() and trial.restore("--revision", first)["revision"] == first, "history within --keep is gone")
    check(trial.restore()["revision"] == last, "the newest state")
    said = trial.restore("--time", now(), code=4)
    check("clock has gone back" in said and f"revision {last} came" in said, said)


@row("clock")
def clock_of_a_member(trial):
    trial.member.kill()
    trial.member.environment = trial.own_clock()
    trial.cluster.start()
    with trial.backing_up():
        trial.set_clock("+1d")
        wait_for("the metric follows the clock", lambda: metric(trial.member, VERIFIED) > time.time() + 3600, 30, 0.1)
    trial.set_clock("+0")
    wait_for("the metric leaves the future", lambda: metric(trial.member, VERIFIED) < time.time() + 2, 30, 0.1)


@row("restoring")
def newest_snapshot_damaged(trial):
    trial.once()
    trial.put()
    time.sleep(1)
    trial.once("--full-every", "1s")
    revision = trial.put()
    trial.once()
    first, newest = trial.files(".db")
    for harm in (lambda: damage(newest, 9000), lambda: shutil.copy(first, newest), lambda: newest.write_text("")):
        harm()
        taken = trial.restore()
        check(taken["revision"] == revision and first.name in taken["warnings"][0], taken)
        check(newest.name in trial.run("snapshot", "status", trial.folder), "status does not name the file")
    with restored(trial.context, trial.cluster, trial.folder, "--keep-revisions") as store:
        check_same(store.present(), trial.store.present(), "from the earlier snapshot")
    check("restored alone" in trial.restore(source=first)["warnings"][0], "a snapshot of a folder leaves its changes out in silence")
    damage(first, 9000)
    check("No other snapshot" in trial.restore(code=4), "no snapshot is whole")
    trial.run("snapshot", "status", trial.folder, code=4)


@row("restoring", "a file of changes is missing or damaged")
def changes_missing(trial):
    reached = trial.put()
    for _ in range(3):
        trial.once()
        trial.put()
    middle = trial.files(".changes")[1]
    for harm in (damage, os.unlink):
        harm(middle)
        check(f"--revision {reached} restores that" in trial.restore(code=4), "the restore does not name what is left")
        check("cannot be restored" in trial.run("snapshot", "status", trial.folder, code=4), "status")
        trial.restore("--revision", reached)
    trial.once()
    check(trial.restore()["revision"] == trial.store.revision(), "the next backup does not mend the folder")


@row("restoring", "the backup was not running at `--time`")
def times_without_a_backup(trial):
    with trial.backing_up() as backup:
        known = trial.catch_up()
        time.sleep(2.2)
        quiet = now()
        trial.wait_verified()
        check(backup.stop() == 0, backup.lines())
    caught_up = trial.put()
    time.sleep(2.2)
    away = now()
    check("ends at" in trial.restore("--time", away)["warnings"][0], "a time after the end")
    trial.once()
    taken = trial.restore("--time", quiet)
    check((taken["revision"], taken["warnings"]) == (known, []), f"a quiet time: {taken}")
    check(f"up to revision {caught_up}" in trial.restore("--time", away)["warnings"][0], "a time at which it was away")
    lost, in_gap = trial.put(), now()
    trial.store.call("kv/compaction", revision=trial.put(), physical=True)
    trial.once()
    for flags in (("--time", in_gap), ("--revision", lost)):
        check(f"--revision {caught_up} restores that" in trial.restore(*flags, code=4), flags)


@row("restoring", "etcd had the alarm CORRUPT")
def corrupt_alarm(trial):
    file = trial.home / "etcd.db"
    with Etcd(trial.home) as etcd:
        store, ctl = Store(*etcd.address.split(":")), Etcdctl(etcd.address)
        member = store.call("kv/put", key=b64("key"))["header"]["member_id"]
        store.call("maintenance/alarm", action="ACTIVATE", alarm="CORRUPT", memberID=member)
        ctl.out("snapshot", "save", file)
        for said in (trial.restore(source=file, code=4), trial.run("snapshot", "status", file, code=4)):
            check(f"alarm CORRUPT for member {int(member):016x}" in said, said)
        taken = trial.restore("--ignore-corrupt-alarm", source=file)
        check((taken["keys"], taken["cluster"]) == (1, None) and "CORRUPT" in taken["warnings"][0], taken)
        ctl.out("alarm", "disarm")
        ctl.out("snapshot", "save", file)
        check(trial.restore(source=file)["warnings"] == [], "the alarm was disarmed")


@row("again")
def second_restore(trial):
    file = trial.home / "saved.db"
    trial.store.call("lease/grant", ID=7, TTL=900)
    seen = trial.store.put("leased", "1", lease=7)
    trial.run("snapshot", "save", file, "--endpoints", trial.member.address)
    for _ in range(2):
        with restored(trial.context, trial.cluster, file) as store:
            check(store.revision() > seen, f"clients have seen revision {seen}, and the cluster begins at {store.revision()}")
            check(b"compacted" in store.ask("kv/range", {"key": b64("key"), "revision": seen}).body, "a client that resumes is not told")
            store.call("lease/revoke", ID=7)
            seen = store.put("later", "1")
            trial.run("snapshot", "save", trial.home / "successor.db", "--endpoints", f"{store.address}:{store.port}")
    # The revision of a restored cluster's own backup is close to that of the next founding.
    for _ in range(2):
        with restored(trial.context, trial.cluster, trial.home / "successor.db") as store:
            check(store.revision() > seen, f"clients have seen revision {seen}, and the next successor begins at {store.revision()}")
            seen = store.put("later", "2")
    with restored(trial.context, trial.cluster, file, "--bump-revision", 1000) as store:
        check(store.revision() == trial.store.revision() + 1000, "--bump-revision is not exact")
    check("holds data" in trial.run("snapshot", "restore", file, "--data-dir", trial.member.data_dir, code=4), "a directory")
    check("belongs to a cluster" in trial.run("snapshot", "restore", file, "--into-members", "--endpoints", trial.member.address, code=4), "members")


@row("again", "all members go back to older copies of their disks")
def cluster_goes_back(trial):
    trial.member.stop()
    shutil.copytree(trial.member.data_dir, trial.home / "copy")
    trial.cluster.start()
    for _ in range(9):
        lost = trial.put()
    trial.once()
    wipe([trial.member])
    (trial.home / "copy").rename(trial.member.data_dir)
    trial.cluster.start()
    revision = trial.put()
    said = trial.once()
    check(trial.restore()["revision"] == revision and "has gone back" in said, f"the newest state is of the history that was given up: {said}")
    check(trial.restore(source=next(trial.folder.glob("until-*")))["revision"] == lost, "the earlier backup is lost")


@row("again", "the folder holds several clusters")
def several_clusters(trial):
    for _ in range(3):
        revision = trial.put()
    trial.once()
    earlier = f"{int(trial.member.cluster_id()):016x}"
    wipe([trial.member])
    trial.cluster.start()
    trial.put()
    with running(start_backup(trial.context, trial.folder, [trial.member])):
        trial.wait_logged("saved and verified")
    said = trial.restore(code=4)
    check("Choose with --cluster" in said and earlier in said, said)
    check("asks for --cluster" in trial.run("snapshot", "status", trial.folder), "status hides the choice")
    taken = trial.restore("--cluster", earlier)
    check((taken["cluster"], taken["revision"]) == (earlier, revision), taken)
    check(status_of(trial.context, trial.files(".db")[0])["cluster"] == earlier, "a snapshot does not name its cluster")


def try_rows(context, group):
    with Cluster(context, 1, environment=ALONE) as cluster:
        cluster.start()
        for function in GROUPS[group]:
            function(Trial(context, cluster, function.__name__))


def scenario_table(context):
    """Each row of the manual's tables is covered by a scenario."""
    for title in ("While saving", "While restoring"):
        check_covered("backup.md", title, ROWS)


def scenario_running(context):
    """Files and folder are deleted, damaged and replaced under a running backup. It notices, and can be restored again."""
    try_rows(context, "running")


def scenario_volumes(context):
    """Volumes fill up and are unmounted. The backup is not verified meanwhile, and its last state stays."""
    try_rows(context, "volumes")


def scenario_clock(context):
    """The backup's clock is a year ahead, and a year behind. Snapshots go on, nothing is deleted, and no time is guessed."""
    try_rows(context, "clock")


def scenario_restoring(context):
    """A restore from damaged, incomplete or distrusted data gives what was asked for, or says so."""
    try_rows(context, "restoring")


def scenario_again(context):
    """A second restore repeats no revision, and a second cluster is not taken for the first."""
    try_rows(context, "again")
