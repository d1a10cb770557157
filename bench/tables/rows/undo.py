"""Keys come back from a backup. docs/undo.md has the figures."""
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import time

from tables.clusters import ETCD, OURS, Cluster, Failed, Setup, b64, few_rounds, memory_mib_of, output_of, say
from tables.load import FILL, fill
from tables.results import Row, Run, Topic
from tables.rows.damage import await_idle_stores

LOST = "/registry/lost/"
LOST_KEYS, KEPT_KEYS = 100_000, 400_000  # of 2 kB: 1 GB
HOUR_SECONDS = 3600
UNTHROTTLED = {"WHITEWATER_BACKUP_RATE_BYTES": "1GiB"}


def program(cluster: Cluster) -> pathlib.Path:
    return pathlib.Path(cluster.options.systems[OURS].binary)


def prepare_mistake(cluster: Cluster, scale: float) -> None:
    """etcd has no folder, so its backup is a snapshot file."""
    for prefix, keys in ((LOST, LOST_KEYS), ("/registry/kept/", KEPT_KEYS)):
        fill(cluster, f"{FILL} --key-prefix {prefix} --key-digits 9 --keys {round(keys * scale)} --value-bytes 2000")
    backup = cluster.folder / "backup"
    words = ("snapshot", "save", backup) if cluster.system.name == ETCD else ("backup", "--once", "--to", backup)
    output_of(program(cluster), *words, "--endpoints", cluster.address(cluster.leader()), "--timeout", "10m", seconds_max=HOUR_SECONDS)


def drop_from_cache(backup: pathlib.Path) -> None:
    """Yesterday's backup is not in memory, and neither is a large one."""
    for path in backup.iterdir() if backup.is_dir() else [backup]:
        with path.open("rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def delete_and_undo(cluster: Cluster, scale: float) -> dict[str, float]:
    """The selection is all keys, as for an operator who does not know which are lost."""
    leader = cluster.leader()
    revision = json.loads(cluster.ask(leader, "/v3/kv/deleterange", {"key": b64(LOST), "range_end": b64(LOST + "~")}))["header"]["revision"]
    output_of(program(cluster), "compact", revision, "--physical", "--endpoints", cluster.address(leader), "--timeout", "10m")
    if cluster.system.name != ETCD:
        await_idle_stores(cluster)
    drop_from_cache(cluster.folder / "backup")
    report, saved = cluster.folder / "report", cluster.folder / "saved"
    command = [str(program(cluster)), "undo", "/registry/", "--to", "end", "--from", str(cluster.folder / "backup"), "--yes",
               "--save-in", str(saved), "--output", "json", "--endpoints", cluster.address(leader)]
    began, peak_mib = time.monotonic(), 0.0
    with report.open("w") as output, subprocess.Popen(command, stdout=output, stderr=subprocess.DEVNULL) as undo:
        while undo.poll() is None and time.monotonic() - began < HOUR_SECONDS:
            with contextlib.suppress(OSError, IndexError):  # it has just ended
                peak_mib = max(peak_mib, memory_mib_of(undo.pid, "VmHWM"))
            time.sleep(0.02)
        undo.kill()
    seconds = time.monotonic() - began
    if undo.returncode != 0 or json.loads(report.read_text())["written"] != round(LOST_KEYS * scale):
        raise Failed(f"undo ended with {undo.returncode}: {report.read_text()[:300]}")
    shutil.rmtree(saved)
    return {"seconds": seconds, "mib": peak_mib}


def from_one_gigabyte(cluster: Cluster) -> Run:
    if not (cluster.folder / "backup").exists():
        prepare_mistake(cluster, cluster.options.size_scale)
    return Run(delete_and_undo(cluster, cluster.options.size_scale))


def tenfold(cluster: Cluster) -> Run:
    figures = []
    for scale in (cluster.options.size_scale, 10 * cluster.options.size_scale):
        shutil.rmtree(cluster.folder / "backup", ignore_errors=True)
        prepare_mistake(cluster, scale)
        figures.append(delete_and_undo(cluster, scale))
        say(f"    {scale:g} GB: {figures[-1]['seconds']:.1f} s, {figures[-1]['mib']:.0f} MiB")
    return Run({name: figures[1][name] / figures[0][name] for name in figures[0]})


THREE = Setup(environment=UNTHROTTLED, rounds=few_rounds)
ONE = Setup(members=1, environment=UNTHROTTLED, is_fresh=True, rounds=lambda options: 1)

TOPIC = Topic("Undo", [
    Row("100,000 keys from 1 GB, s", THREE, from_one_gigabyte, "seconds", 30, 10, is_absolute=True),
    Row("100,000 keys from 1 GB, MiB", THREE, from_one_gigabyte, "mib", 256, is_absolute=True),
    Row("ten times that at one member: the time grows by", ONE, tenfold, "seconds", 10, peer=None),
    Row("ten times that at one member: the memory grows by", ONE, tenfold, "mib", 10, peer=None),
])
