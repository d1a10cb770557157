"""`whitewater backup`: the folder from which any revision or moment is restored, with gaps, kills, and a copy in a bucket."""
import contextlib
import datetime
import http.client
import itertools
import json
import os
import pathlib
import random
import shutil
import subprocess
import threading
import time

from backups import Store, check_same, run, start_backup, status_of, wipe
from etcd_programs import ENVIRONMENT
from harness import NET, ROOT, Cluster, Member, Process, Skip, b64, check, metric, wait_for
from scenarios_backup import ALONE, BUMP, QUICK

ROUNDS = int(os.environ.get("WHITEWATER_BACKUP_ROUNDS", "6"))
S3_PROGRAMS = "WHITEWATER_S3_PROGRAMS"


@contextlib.contextmanager
def running(process):
    try:
        yield process
    finally:
        process.kill()


def wait_backed_up(context, folder, revision):
    def probe():
        done = subprocess.run([context.binary, "snapshot", "status", folder], capture_output=True, text=True, timeout=60, env=ENVIRONMENT)
        return done.returncode == 0 and int(done.stdout.split(" to ")[-1].split()[0]) >= revision
    wait_for(f"the backup reaches revision {revision}", probe, 60, 0.1)


@contextlib.contextmanager
def restored(context, cluster, source, *flags):
    """A cluster of one beside `cluster`, from this backup."""
    member = Member(cluster, 9)
    member.environment = {**ALONE, "SERVICE_NAME": None, "WHITEWATER_BOOTSTRAP_EXPECT": "1", "POD_NAME": "restored-0"}
    try:
        run(context, "snapshot", "restore", source, "--data-dir", member.data_dir, *flags)
        member.start()
        cluster.wait_ready([member])
        yield Store(member.address)
    finally:
        wipe([member])


def scenario_before_the_mistake(context):
    """A lease that is revoked and a user who is deleted by mistake come back with the keys, by revision and by time."""
    folder = context.folder / "backup"
    with Cluster(context, 1, environment=ALONE) as cluster:
        cluster.start()
        store = Store(cluster.members[0].address)
        store.change_keys(1)
        with running(start_backup(context, folder, cluster.members)) as backup:
            wait_backed_up(context, folder, store.revision())
            check("in use" in run(context, "backup", "--to", folder, code=4), "two backups write one folder")
            store.call("auth/user/add", name="kept", password="p")
            store.call("lease/grant", ID=77, TTL=900)
            store.put("leased", "1", lease=77)
            store.change_keys(2)
            before, revision = store.everything(), store.revision()
            store.call("lease/revoke", ID=77)
            store.call("kv/compaction", revision=store.put("later", "1"), physical=True)
            wait_backed_up(context, folder, store.revision())
            with_user, moment = store.present(), datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=2))).isoformat()
            time.sleep(0.05)
            store.call("auth/user/delete", name="kept")
            store.put("last", "1")
            wait_backed_up(context, folder, store.revision())
            wait_for("the member hears of it",
                     lambda: time.time() - metric(cluster.members[0], "whitewater_backup_verified_timestamp_seconds") < 10, 20)
            with restored(context, cluster, folder, "--revision", revision, "--keep-revisions") as earlier:
                check_same(earlier.everything(), before, "--revision")
            with restored(context, cluster, folder, "--time", moment) as earlier:
                check_same(earlier.present(), with_user, "--time")
                check(earlier.revision() > BUMP, "the revision has not moved")
            check(backup.stop() == 0 and not any(" gap" in line for line in backup.lines()), backup.lines())
        with restored(context, cluster, folder) as newest:
            check_same(newest.present(), store.present(), "the newest state")
        target = ("--data-dir", context.folder / "refused")
        check("does not go back that far" in run(context, "restore", folder, "--revision", 2, *target, code=4), "a revision before the backup")
        check(f"only to revision {store.revision()} " in run(context, "restore", folder, "--revision", 9999, *target, code=4), "a revision after it")


def scenario_gaps_and_retention(context):
    """A compaction or a new cluster while the backup is away starts a new snapshot and is reported.
    Old files go; an earlier cluster's last ones stay."""
    folder = context.folder / "backup"
    with Cluster(context, 1, environment=ALONE) as cluster:
        member, = cluster.members
        cluster.start()
        store = Store(member.address)

        def back_up(*flags):
            return run(context, "backup", "--to", folder, "--once", "--endpoints", member.address, *flags)
        store.change_keys(1)
        back_up()
        store.change_keys(2)
        check(" gap" not in back_up() and len(status_of(context, folder)) == 1, "it does not go on where it stopped")
        first_end = store.revision()
        store.change_keys(3)
        store.call("kv/compaction", revision=store.revision(), physical=True)
        check(f"gap after revision {first_end}: a compaction" in back_up(), "the gap is not reported")
        said = run(context, "restore", folder, "--revision", first_end + 5, "--data-dir", context.folder / "refused", code=4)
        check(f"--revision {first_end} restores that" in said, said)

        time.sleep(1.1)
        check("deleted" in back_up("--keep", "1s") and len(list(folder.glob("*.db"))) == 1, "old files stay")
        last = store.present()
        wipe([member])
        cluster.start()
        check("holds no key" in run(context, "backup", "--to", folder, "--once", "--endpoints", member.address, code=3),
              "an empty cluster is backed up")
        moment = datetime.datetime.now(datetime.timezone.utc).isoformat()
        store.put("by mistake", "1")
        time.sleep(1.1)
        back_up("--keep", "1s")
        check("several clusters" in run(context, "restore", folder, "--data-dir", context.folder / "refused", code=4),
              "the empty cluster is restored")
        with restored(context, cluster, folder, "--time", moment) as earlier:
            check_same(earlier.present(), last, "the earlier cluster")


def scenario_first_format(context):
    """A folder from before snapshots named their cluster and quiet times were noted is restored: newest, by revision and by time."""
    subprocess.run(["tar", "-xf", ROOT / "test/integration/data/backup-folder-1.tar.xz", "-C", context.folder], check=True, timeout=30)
    wanted = {(): (4, 1, 1), ("--revision", 2): (2, 1, 1), ("--time", "2026-12-28T07:34:35Z"): (2, 1, 0)}
    for number, (flags, content) in enumerate(wanted.items()):
        taken = json.loads(run(context, "restore", context.folder / "backup", "--data-dir", context.folder / str(number), "--output", "json", *flags))
        check((taken["revision"], taken["keys"], taken["leases"]) == content and taken["cluster"] == "8221da37233dd62f", f"{flags}: {taken}")


class Writers:
    """Puts of new keys through every member. `acknowledged` has the revision of each key."""

    def __init__(self, members):
        self.acknowledged, self.is_stopping = {}, False
        self.threads = [threading.Thread(target=self.write, args=(member,), daemon=True) for member in members]

    def write(self, member):
        client = member.client(timeout=2)
        for number in itertools.takewhile(lambda _: not self.is_stopping, range(1_000_000)):
            key = b64(f"{member.name}/{number}")
            with contextlib.suppress(OSError, http.client.HTTPException):
                reply = client.call("/v3/kv/put", {"key": key, "value": key})
                if reply.status == 200:
                    self.acknowledged[key] = int(reply.json["header"]["revision"])
            time.sleep(0.02)

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.is_stopping = True
        for thread in self.threads:
            thread.join(10)


def check_up_to(store, acknowledged, what):
    """Each write made one key, so the revisions tell that none is missing and none is too many."""
    revision, held = store.revision(), {one["key"]: int(one["mod_revision"]) for one in store.keys()}
    check(sorted(held.values()) == list(range(2, revision + 1)), f"{what}: its keys are not those of the revisions up to {revision}")
    wrong = {key for key, at in acknowledged.items() if held.get(key) != (at if at <= revision else None)}
    check(not wrong, f"{what}: at revision {revision}, {len(wrong)} acknowledged writes are missing or too early")


def scenario_kills_under_load(context):
    """Members, saves and the continuous backup are killed under load. Each restore has every write up to its revision, and none after."""
    rng, folder, file = random.Random(26), context.folder / "backup", context.folder / "saved.db"
    environment = {**QUICK, "WHITEWATER_BACKUP_RATE_BYTES": "1MiB"}
    with Cluster(context, environment=environment) as cluster, contextlib.ExitStack() as stack:
        cluster.start()
        for number in range(2):  # so that a save lasts until the kill
            cluster.put(f"large/{number}", "x" * 300_000)
        writers = stack.enter_context(Writers(cluster.members))

        def start():
            return stack.enter_context(running(start_backup(context, folder, cluster.members, "--full-every", "3s", "--timeout", "2s")))
        backup, cut_saves = start(), 0
        for round_number in range(ROUNDS):
            member = rng.choice(cluster.members)
            known = max(writers.acknowledged.copy().values(), default=1)
            save = Process([str(context.binary), "snapshot", "save", str(file), "--endpoints", member.address],
                           context.folder / "save.log", ENVIRONMENT)
            time.sleep(rng.random() * 0.3)
            victim = (member, save, backup)[round_number % 3]
            victim.kill()
            is_saved = save.child.wait(60) == 0
            cut_saves += not is_saved
            backup = start() if victim is backup else backup
            if victim is member:
                cluster.start([member])
            if not is_saved:
                check(not file.exists() or status_of(context, file)["has_sha256"], "half a file has the final name")
                run(context, "snapshot", "save", file, "--endpoints", member.address)
            with restored(context, cluster, file, "--keep-revisions") as store:
                check(store.revision() >= known, f"round {round_number}: the snapshot is older than a write before it")
                check_up_to(store, writers.acknowledged.copy(), f"round {round_number}, snapshot")
            wait_backed_up(context, folder, known)
            chain = rng.choice(status_of(context, folder))
            revision = rng.randint(chain["first_revision"], chain["last_revision"])
            with restored(context, cluster, folder, "--keep-revisions", "--revision", revision) as store:
                check(store.revision() == revision, f"round {round_number}: revision {store.revision()}, not {revision}")
                check_up_to(store, writers.acknowledged.copy(), f"round {round_number}, folder")
        gaps = [line for line in backup.lines() if " gap" in line]
        check(not gaps, f"one member at a time has made a gap: {gaps[:1]}")
        context.figure(f"{ROUNDS} rounds of kills", f"{len(writers.acknowledged)} writes, {cut_saves} saves cut off")


scenario_kills_under_load.limit_seconds = 15 * ROUNDS


def scenario_through_a_bucket(context):
    """rclone takes a snapshot through a pipe, and the closed files of the folder, to a real S3 server and back."""
    if S3_PROGRAMS not in os.environ:
        raise Skip(f"{S3_PROGRAMS} names no folder with rclone and weed")
    programs, address, folder = pathlib.Path(os.environ[S3_PROGRAMS]), f"{NET}.201", context.folder / "backup"
    keys = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "not-a-secret"}
    remote = {"TYPE": "s3", "PROVIDER": "SeaweedFS", "ENDPOINT": f"http://{address}:8333", "ENV_AUTH": "true"}
    environment = {"PATH": f"{programs}:{context.binary.parent}:/usr/bin:/bin", "RCLONE_CONFIG": "/dev/null", **keys,
                   **{f"RCLONE_CONFIG_S3_{name}": value for name, value in remote.items()}}

    def shell(line, must_work=True):
        done = subprocess.run(["bash", "-o", "pipefail", "-c", line], cwd=context.folder, env=environment,
                              capture_output=True, text=True, timeout=120)
        check(done.returncode == 0 or not must_work, f"{line}: {done.stderr[-1000:]}")
        return done.returncode == 0
    (context.folder / "s3").mkdir()
    server = [str(programs / "weed"), "server", "-s3", f"-ip={address}", f"-ip.bind={address}", f"-dir={context.folder / 's3'}",
              "-master.volumeSizeLimitMB=64"]
    with Cluster(context, 1, environment=ALONE) as cluster, running(Process(server, context.folder / "s3.log", {**ENVIRONMENT, **keys})):
        cluster.start()
        store = Store(cluster.members[0].address)
        wait_for("the S3 server takes a file", lambda: shell("echo 1 | rclone rcat --retries 1 --low-level-retries 1 s3:backups/probe", False), 90, 1)
        store.change_keys(1)
        saved = store.present()
        shell(f"whitewater snapshot save - --endpoints {store.address} | rclone rcat s3:backups/one.db")
        for seed in (2, 3):
            run(context, "backup", "--to", folder, "--once", "--endpoints", store.address)
            shell("rclone copy backup s3:backups/ww --include '*.db' --include '*.changes'")
            last = store.present()
            store.change_keys(seed)
        shutil.rmtree(folder)
        shell("rclone copy s3:backups/ww fetched && rclone cat s3:backups/one.db | whitewater snapshot status - && rclone copy s3:backups/one.db .")
        for source, wanted in (("one.db", saved), ("fetched", last)):
            with restored(context, cluster, context.folder / source) as found:
                check_same(found.present(), wanted, source)
