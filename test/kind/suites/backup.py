"""Backup and restore of the chart on a real cluster, by the commands of the runbooks.

Each step builds on the ones before it. The step with a bucket needs the rclone that `./dev backup-test` fetches."""
import json
import time

import docker_images
from kube import Skip, check, say, wait_for
from pages import shell_of
from release import CHART, MEMBERS, RELEASE
from steps import run_on_chart

RUNBOOK = docker_images.ROOT / "docs/runbooks/restore.md"
RCLONE = docker_images.ROOT / ".deps/s3/bin/rclone"
RCLONE_IMAGE = "whitewater-kind-rclone:1"
PASSWORD = "of root"
FOUNDING_SECONDS = 10


def commands_of(section):
    text = RUNBOOK.read_text().split(f"## {section}\n")[1].split("\n## ")[0]
    return [line.strip() for line in text.splitlines() if line.startswith(" " * 4)]


def run_commands(chart, lines):
    """In the namespace of the test, and beside a file with the release's values."""
    with shell_of(chart) as shell:
        (shell.folder / "values.yaml").write_text(chart.helm("get", "values", RELEASE, "--output", "yaml"))
        shell.run(lines)


def follow_runbook(chart, flags=""):
    """Its commands word for word. `flags` are added where step 3 says so."""
    lines = commands_of("From the backup's volume")
    check(len(lines) == 7, f"the runbook has other commands than this test knows: {lines}")
    run_commands(chart, [f"{line} {flags}" if "--into-members" in line else line for line in lines])


def destroy_cluster(chart):
    run_commands(chart, commands_of("From the backup's volume")[1:4])


def put(chart, key, value):
    return int(json.loads(chart.exec(0, "put", key, value, "--output", "json").stdout)["header"]["revision"])


def keys_of(chart, ordinal=0):
    return json.loads(chart.exec(ordinal, "get", "--prefix", "", "--output", "json").stdout)["kvs"]


def in_backup(chart, container, *command):
    return chart.kubectl("exec", f"deploy/{MEMBERS}-backup", "-c", container, "--", *command).stdout


def wait_backed_up(chart, revision):
    def probe():
        chains = json.loads(in_backup(chart, "backup", "whitewater", "snapshot", "status", "/backup", "--output", "json"))
        return chains[-1]["last_revision"] >= revision
    wait_for(f"the backup reaches revision {revision}", probe, 120)


def lose_volumes(chart, ordinals):
    chart.kubectl("delete", "pvc", *(f"data-{MEMBERS}-{i}" for i in ordinals), "--wait=false")
    chart.kubectl("delete", "pod", *(f"{MEMBERS}-{i}" for i in ordinals), "--grace-period=1", seconds=120)


def check_holds(chart, keys):
    chart.wait_voters(3, 240)
    wait_for("all are ready", lambda: len(chart.ready()) == 3, 120)
    for ordinal in range(3):
        check(keys_of(chart, ordinal) == keys, f"member {ordinal} holds other keys")
    chart.exec(0, "get", "order/1", "--user", f"root:{PASSWORD}", "--endpoints", "http://127.0.0.1:2379")


def install(chart):
    chart.kubectl("create", "secret", "generic", "root", f"--from-literal=password={PASSWORD}")
    chart.install_anew("--set", "auth.enabled=true,auth.rootPassword.existingSecret=root")
    before = chart.uids()
    chart.upgrade("--set", "backup.enabled=true")
    check(chart.uids() == before, "members were replaced for the backup")
    wait_backed_up(chart, max(put(chart, f"order/{i}", "paid") for i in range(5)))


def check_members_wait(chart):
    """For longer than members take to found a cluster."""
    def all_wait():
        return all("waits for restored data" in chart.exec(i, "doctor", check=False).stdout for i in range(3))
    wait_for("every member says that it waits", all_wait, 240, 2)
    time.sleep(FOUNDING_SECONDS)
    check(all_wait() and not chart.ready(), "the members have formed a cluster")


def lose_all_volumes(chart):
    """As at night, and the backup's pod starts anew too."""
    keys = keys_of(chart)
    lose_volumes(chart, range(3))
    chart.kubectl("delete", "pod", "-l", "app.kubernetes.io/component=backup", seconds=120)
    chart.kubectl("rollout", "status", f"deploy/{MEMBERS}-backup", "--timeout=120s", seconds=130)
    check_members_wait(chart)
    follow_runbook(chart)
    check_holds(chart, keys)


def lose_one_volume(chart):
    put(chart, "after", "the restore")
    keys = keys_of(chart)
    lose_volumes(chart, [0])
    wait_for("member 0 is back", lambda: keys_of(chart) == keys, 240, 2)
    check_holds(chart, keys)


def undo_a_delete(chart):
    """Then the runbook once more, for the newest state."""
    revision = put(chart, "order/6", "new")
    keys = keys_of(chart)
    chart.exec(0, "del", "--prefix", "order/")
    wait_backed_up(chart, revision + 1)
    follow_runbook(chart, f"--revision {revision}")
    check_holds(chart, keys)
    wait_backed_up(chart, put(chart, "after-restore", "precious"))
    keys = keys_of(chart)
    follow_runbook(chart)
    check_holds(chart, keys)


def restore_log(chart):
    return chart.kubectl("logs", "-l", "app.kubernetes.io/component=restore", "-c", "restore", check=False).stdout


def values_act_once(chart):
    """They stay set while their Job is made again, as Argo CD does it: first beside a cluster, then after the loss of all volumes."""
    revision = put(chart, "order/7", "new")
    keys = keys_of(chart)
    wait_backed_up(chart, put(chart, "a", "mistake"))
    destroy_cluster(chart)
    chart.upgrade("--set", f"restore.from=/backup,restore.revision={revision}", "--wait-for-jobs")
    check_holds(chart, keys)
    wait_backed_up(chart, put(chart, "after-values", "precious"))
    keys = keys_of(chart)
    chart.upgrade("--set", "restore.resources.requests.cpu=50m", "--wait-for-jobs")
    check("nothing was restored" in restore_log(chart), f"the second Job says: {restore_log(chart)}")

    destroy_cluster(chart)
    chart.kubectl("delete", "job", "-l", "app.kubernetes.io/component=restore")
    chart.helm("upgrade", RELEASE, str(CHART), "--reuse-values")
    wait_for("the Job refuses", lambda: "since an earlier restore" in restore_log(chart), 240, 2)
    check_members_wait(chart)
    chart.helm("upgrade", RELEASE, str(CHART), "--reset-then-reuse-values", "--set", "restore.from=,restore.revision=null")
    wait_for("the record goes with the values", lambda: "restore" not in chart.kubectl("get", "configmaps").stdout, 120, 2)
    chart.upgrade("--set", "restore.from=/backup", "--wait-for-jobs")
    check_holds(chart, keys)
    before = chart.uids()
    chart.upgrade("--set", "restore.from=")
    check(chart.uids() == before, "members were replaced when the values were removed")


def lose_the_majority(chart):
    """As the runbook WhitewaterInsufficientMembers says."""
    put(chart, "before", "the loss")
    keys = keys_of(chart, 2)
    lose_volumes(chart, [0, 1])
    wait_for("doctor names the way", lambda: "force-new-cluster" in chart.exec(2, "doctor", check=False).stdout, 120, 2)
    say("  " + chart.exec(2, "force-new-cluster").stdout.strip())
    check_holds(chart, keys)


def start_bucket(chart):
    docker_images.build(RCLONE_IMAGE, f'FROM {docker_images.PRODUCT}\nCOPY rclone /bin/rclone\nENTRYPOINT ["rclone"]\n', RCLONE)
    docker_images.load_into(chart.kube, [RCLONE_IMAGE])
    chart.kube.start_pod("s3", RCLONE_IMAGE, ["rclone", "serve", "s3", "--addr=:8080", "--auth-key=test,test", "/files"])
    chart.kubectl("expose", "pod", "s3", "--port=8080")
    remote = {"TYPE": "s3", "PROVIDER": "Rclone", "ENDPOINT": "http://s3:8080", "ACCESS_KEY_ID": "test", "SECRET_ACCESS_KEY": "test"}
    chart.kubectl("create", "secret", "generic", "rclone", *(f"--from-literal=RCLONE_CONFIG_S3_{name}={value}" for name, value in remote.items()))


def from_a_bucket(chart):
    """The release is gone with all its volumes, the backup's too. A new one finds the copy in the bucket, and waits for it."""
    if not RCLONE.exists():
        raise Skip(f"{RCLONE} is missing")
    start_bucket(chart)
    wait_backed_up(chart, put(chart, "in", "the bucket"))
    keys = keys_of(chart)
    rclone = f"backup.rclone.image={RCLONE_IMAGE},backup.rclone.existingSecret=rclone"
    chart.upgrade("--set", f"{rclone},backup.rclone.remote=s3:backups/ww,backup.rclone.intervalSeconds=2")
    wait_for("the bucket has every closed file", lambda: in_backup(
        chart, "rclone", "rclone", "check", "/backup", "s3:backups/ww", "--one-way", "--include", "*.db", "--include", "*.changes") == "", 120, 2)
    chart.remove()
    chart.helm("install", RELEASE, str(CHART), "--set", f"{rclone},backup.enabled=true,backup.rclone.remote=s3:backups/ww")
    chart.kubectl("rollout", "status", f"deploy/{MEMBERS}-backup", "--timeout=120s", seconds=130)
    check_members_wait(chart)
    run_commands(chart, commands_of("From a bucket or a file"))
    check_holds(chart, keys)


def start_empty(chart):
    """A first installation with a backup forms by itself. After a loss, only a command makes an empty cluster."""
    has_bucket = chart.kubectl("get", "pod/s3", check=False).returncode == 0
    bucket = f",backup.rclone.image={RCLONE_IMAGE},backup.rclone.existingSecret=rclone,backup.rclone.remote=s3:backups/new"
    chart.install_anew("--set", "backup.enabled=true" + (bucket if has_bucket else ""))
    wait_backed_up(chart, put(chart, "given", "up"))
    destroy_cluster(chart)
    check_members_wait(chart)
    run_commands(chart, commands_of("Start empty instead"))
    wait_for("an empty cluster", lambda: chart.exec(0, "get", "--prefix", "", "--count-only").stdout.strip() == "0", 240, 2)


STEPS = {"install": (install, 500), "lose-all-volumes": (lose_all_volumes, 900), "lose-one-volume": (lose_one_volume, 500),
         "undo-a-delete": (undo_a_delete, 900), "values-act-once": (values_act_once, 1200), "lose-the-majority": (lose_the_majority, 700),
         "from-a-bucket": (from_a_bucket, 1200), "start-empty": (start_empty, 700)}


def main(parser):
    return run_on_chart("backup", parser, STEPS, without_install="start-empty")
