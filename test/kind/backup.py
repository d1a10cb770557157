#!/usr/bin/env python3
"""Backup and restore of the chart on a real cluster, the one that KUBECONFIG names, by the commands of the runbooks.

Each step builds on the ones before it. The step with a bucket needs the rclone that `./dev backup-test` fetches."""
import json
import os
import pathlib
import shutil
import sys
import tempfile

sys.dont_write_bytecode = True
import chart as runner  # noqa: E402, it also makes tools/kind importable
import docker_images  # noqa: E402
from kube import Skip, check, run, say, wait_for  # noqa: E402
from release import MEMBERS  # noqa: E402

RUNBOOK = docker_images.ROOT / "docs/runbooks/restore.md"
RCLONE = docker_images.ROOT / ".deps/s3/bin/rclone"
RCLONE_IMAGE = "whitewater-kind-rclone:1"
PASSWORD = "of root"


def follow_runbook(chart, values=""):
    """Its commands word for word, in the namespace of the test. `values` are added where step 3 says so."""
    lines = [line.strip() for line in RUNBOOK.read_text().splitlines() if line.startswith(" " * 7)]
    check(len(lines) == 6, f"the runbook has other commands than this test knows: {lines}")
    with tempfile.TemporaryDirectory() as folder:
        config = json.loads(chart.kubectl("config", "view", "--minify", "--flatten", "--output=json").stdout)
        config["contexts"][0]["context"]["namespace"] = chart.kube.namespace
        pathlib.Path(folder, "config").write_text(json.dumps(config))
        os.symlink(chart.helm_path, f"{folder}/helm")
        environment = {"KUBECONFIG": f"{folder}/config", "PATH": f"{folder}:{os.environ['PATH']}"}
        for line in lines:
            line += f" {values}" if line.startswith("helm") else ""
            say(f"  $ {line}")
            done = run(["bash", "-c", f'cd "$0" && {line}', str(docker_images.ROOT)], 400, environment=environment)
            if not line.startswith("helm"):
                say("".join(f"    {one}\n" for one in done.stdout.splitlines()[:5]).rstrip())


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


def lose_all_volumes(chart):
    """The members come back as an empty cluster, as they would at night."""
    keys = keys_of(chart)
    lose_volumes(chart, range(3))
    wait_for("an empty cluster", lambda: chart.exec(0, "get", "--prefix", "", "--count-only").stdout.strip() == "0", 240, 2)
    follow_runbook(chart)
    check_holds(chart, keys)


def value_stays_set(chart):
    """An upgrade that runs the Job again, and a member that loses its volume, bring no old data back."""
    put(chart, "after", "the restore")
    keys = keys_of(chart)
    chart.upgrade("--set", "restore.resources.requests.cpu=50m", "--wait-for-jobs")
    log = chart.kubectl("logs", "-l", "app.kubernetes.io/component=restore").stdout
    check("nothing was restored" in log, f"the second Job says: {log}")
    lose_volumes(chart, [0])
    wait_for("member 0 is back", lambda: keys_of(chart) == keys, 240, 2)
    check_holds(chart, keys)


def undo_a_delete(chart):
    revision = put(chart, "order/6", "new")
    keys = keys_of(chart)
    chart.exec(0, "del", "--prefix", "order/")
    wait_backed_up(chart, revision + 1)
    follow_runbook(chart, f"--set restore.revision={revision}")
    check_holds(chart, keys)


def lose_the_majority(chart):
    """As the runbook WhitewaterInsufficientMembers says."""
    put(chart, "before", "the loss")
    keys = keys_of(chart, 2)
    lose_volumes(chart, [0, 1])
    wait_for("doctor names the way", lambda: "force-new-cluster" in chart.exec(2, "doctor", check=False).stdout, 120, 2)
    say("  " + chart.exec(2, "force-new-cluster").stdout.strip())
    check_holds(chart, keys)


def start_bucket(chart):
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(RCLONE, folder)
        pathlib.Path(folder, "Dockerfile").write_text(
            f"FROM {docker_images.PRODUCT}\nCOPY --chown=10001 rclone /bin/rclone\nENTRYPOINT [\"rclone\"]\n")
        docker_images.build(RCLONE_IMAGE, folder)
    docker_images.load_into(chart.kube, [RCLONE_IMAGE])
    security = {"runAsNonRoot": True, "allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]},
                "seccompProfile": {"type": "RuntimeDefault"}}
    server = {"name": "s3", "image": RCLONE_IMAGE, "securityContext": security,
              "args": ["serve", "s3", "--addr=:8080", "--auth-key=test,test", "/tmp"]}
    chart.kubectl("apply", "--filename=-", stdin=json.dumps(
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "s3", "labels": {"app": "s3"}}, "spec": {"containers": [server]}}))
    chart.kubectl("expose", "pod", "s3", "--port=8080")
    chart.kubectl("wait", "pod/s3", "--for=condition=Ready", "--timeout=100s", seconds=120)
    remote = {"TYPE": "s3", "PROVIDER": "Rclone", "ENDPOINT": "http://s3:8080", "ACCESS_KEY_ID": "test", "SECRET_ACCESS_KEY": "test"}
    chart.kubectl("create", "secret", "generic", "rclone", *(f"--from-literal=RCLONE_CONFIG_S3_{name}={value}" for name, value in remote.items()))


def from_a_bucket(chart):
    """The release is gone with all its volumes, the backup's too. A new one is installed from the copy in the bucket."""
    if not RCLONE.exists():
        raise Skip(f"{RCLONE} is missing")
    start_bucket(chart)
    wait_backed_up(chart, put(chart, "in", "the bucket"))
    keys = keys_of(chart)
    rclone = f"backup.rclone.image={RCLONE_IMAGE},backup.rclone.existingSecret=rclone"
    chart.upgrade("--set", f"{rclone},backup.rclone.remote=s3:backups/ww,backup.rclone.intervalSeconds=2")
    wait_for("the bucket has every closed file", lambda: in_backup(
        chart, "rclone", "rclone", "check", "/backup", "s3:backups/ww", "--one-way", "--include", "*.db", "--include", "*.changes") == "", 120, 2)
    chart.install_anew("--set", f"{rclone},restore.from=s3:backups/ww")
    check_holds(chart, keys)


STEPS = {"install": (install, 500), "lose-all-volumes": (lose_all_volumes, 900), "value-stays-set": (value_stays_set, 700),
         "undo-a-delete": (undo_a_delete, 700), "lose-the-majority": (lose_the_majority, 700), "from-a-bucket": (from_a_bucket, 1200)}

if __name__ == "__main__":
    runner.main("backup", __doc__, STEPS, without_install=None)
