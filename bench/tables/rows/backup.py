"""What backups cost. The rows that write come last, so that the file has the same size in all rounds of the others."""
import bisect
import contextlib
import json
import pathlib
import struct
import subprocess
import tempfile
import time

from tables.clusters import ETCD, LONG_SECONDS, Cluster, Setup, System, few_rounds, output_of
from tables.load import FILL, PUT, WIDE, Load
from tables.results import Peer, Row, Run, Topic
from tables.rows.disturbances import repeated

PODS = Setup(f"{FILL} --key-prefix /registry/pods/ --key-digits 9 --keys {{backup_keys}} --value-bytes 2000", rounds=few_rounds)
STEADY_PUTS = Load(f"{PUT} --rate 1000 --connections 16 --streams 64", length=3)


def save_to(cluster: Cluster, name: str) -> pathlib.Path:
    output_of(cluster.system.binary, "snapshot", "save", cluster.folder / name, "--endpoints", cluster.address(cluster.leader()))
    return cluster.folder / name


def save(cluster: Cluster) -> Run:
    leader = cluster.leader()
    samples_mib = [cluster.memory_mib(leader, "RssAnon")]

    def sample() -> None:
        samples_mib.append(cluster.memory_mib(leader, "RssAnon"))
        time.sleep(0.02)

    with repeated(sample):
        began = time.monotonic()
        save_to(cluster, "saved.db")
        seconds = time.monotonic() - began
    return Run({"seconds": seconds, "mib": max(samples_mib) - samples_mib[0]})


def restore_as(system: System, source: Cluster) -> Run:
    """One member, from the file of `source`."""
    file = source.folder / "saved.db"
    if not file.exists():
        save_to(source, file.name)
    with Cluster(system, Setup(members=1), source.options) as single:
        single.data_dir(0).parent.mkdir()
        began = time.monotonic()
        if system.name == ETCD:
            output_of(system.binary.with_name("etcdutl"), "snapshot", "restore", file, *single.etcd_identity(0))
        else:
            output_of(system.binary, "snapshot", "restore", file, "--data-dir", single.data_dir(0))
        single.start()
        single.wait_for_key(f"/registry/pods/{source.options.backup_keys:09}")
        return Run({"seconds": time.monotonic() - began})


def puts_beside_saves(cluster: Cluster) -> Run:
    command = [str(cluster.system.binary), "snapshot", "save", "-", "--endpoints", cluster.address(cluster.leader())]
    with repeated(lambda: subprocess.run(command, check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, timeout=LONG_SECONDS)):
        return STEADY_PUTS(cluster)


def arrivals_in(folder: pathlib.Path) -> list[tuple[int, float]]:
    """The revision and the time of each increment, by the format of src/backup/increment.hpp."""
    found = []
    for path in (*folder.glob("*.changes"), *folder.glob("*.open")):
        content, at = path.read_bytes(), 0
        with contextlib.suppress(struct.error):  # the file ends, perhaps in an increment that is being written
            while True:
                milliseconds, size = struct.unpack_from("<QI", content, at + 4)
                found.append((struct.unpack_from("<Q", content, at + 16 + 1 + 28 + 8)[0], milliseconds / 1000))
                at += 16 + size
    return sorted(found)


def continuous(cluster: Cluster) -> Run:
    """The backup takes its first full snapshot meanwhile."""
    leader, samples = cluster.leader(), list[tuple[int, float]]()
    folder = pathlib.Path(tempfile.mkdtemp(dir=cluster.folder))

    def sample() -> None:
        samples.append((int(json.loads(cluster.ask(leader, "/v3/maintenance/status", {}))["header"]["revision"]), time.time()))
        time.sleep(0.05)

    command = [str(cluster.system.binary), "backup", "--to", str(folder), "--endpoints", cluster.address(leader)]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as backup:
        try:
            with repeated(sample):
                run = Load(f"{PUT} {WIDE}", length=5, warms_up=False)(cluster)
            cluster.wait_for("the backup to hold the last put", lambda: max(arrivals_in(folder), default=(0, 0))[0] >= samples[-1][0])
        finally:
            backup.kill()
    arrivals = arrivals_in(folder)
    lags = [max(0, arrivals[bisect.bisect_left(arrivals, (revision, 0))][1] - at) for revision, at in samples]
    return Run({"seconds": max(lags)}, run.troubles, run.output)


TOPIC = Topic("Backups", [
    Row("save, s", PODS, save, "seconds", peer=None),
    Row("the member's extra memory for it, MiB", PODS, save, "mib", 64, peer=None),
    Row("from the file to the first read, s", PODS, lambda cluster: restore_as(cluster.system, cluster), "seconds", 60, is_absolute=True,
        peer=Peer(ETCD, lambda cluster: restore_as(cluster.options.systems[ETCD], cluster))),
    Row("1,000 puts a second during a save, p99, ms", PODS, puts_beside_saves, "p99_ms", 2, peer=Peer("calm", STEADY_PUTS)),
    Row("longest lag of the continuous backup, s", PODS, continuous, "seconds", 5, peer=None),
], """The store has {backup_keys:,} values of 2 kB, and the leader is saved at the default rate. One member of each system is restored from that
file. The continuous backup follows the puts of 64 connections. These rows have at most three rounds.""")
