"""What the trouble of one member or client costs the others' puts, beside the same cluster without it."""
import contextlib
import json
import re
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from tables.clusters import LONG_SECONDS, REPO, Cluster, Failed, Setup, await_quiet, b64
from tables.load import FILL, PUT, SMALL_DATA, Load, background, fill
from tables.results import Peer, Row, Run, Topic

PUTS = Load(f"{PUT} --connections 8", length=2, warms_up=False)
CALM = Peer("calm", PUTS)
SNAPSHOT_DATA = "fill --key-prefix big/ --keys 8192 --value-bytes 8192"
SMALL_LOG = {"WHITEWATER_LOG_SEGMENT_BYTES": "4MiB", "WHITEWATER_LOG_BUDGET_BYTES": "32MiB"}  # SNAPSHOT_DATA overruns it
READ_KEYS = "--key-prefix big/ --keys 10000"


@contextlib.contextmanager
def repeated(action: Callable[[], object]) -> Iterator[None]:
    """Runs the action again and again in a thread while the block lasts, and raises what it has raised."""
    end = time.monotonic() + LONG_SECONDS

    def repeat() -> None:
        while time.monotonic() < end:
            action()

    with ThreadPoolExecutor(1) as thread:
        repeating = thread.submit(repeat)
        try:
            yield
        finally:
            end = 0
    repeating.result()


def add_disks(cluster: Cluster) -> None:
    """Each member gets a file system of its own, which can be frozen. It is mounted only in the namespace of a helper process."""
    sys.path.append(str(REPO / "test/integration"))
    from disk import Disk  # type: ignore
    for member, command in enumerate(cluster.commands):
        try:
            disk = cluster.enter_context(Disk(cluster.folder, f"disk-{member}", 1024, at=cluster.data_dir(member).parent))
        except Exception as reason:  # the scenarios' own kinds, which do not derive from ours
            raise Failed(str(reason)) from None
        command[:0] = ["nsenter", f"--mount=/proc/{disk.helper.pid}/ns/mnt"]
        cluster.parts[f"disk-{member}"] = disk


def beside_slow_disk(cluster: Cluster) -> Run:
    disk = cluster.parts[f"disk-{cluster.follower()}"]

    def freeze() -> None:
        with disk.frozen():
            time.sleep(0.05)
        time.sleep(0.002)

    with repeated(freeze):
        return PUTS(cluster)


def without_follower(cluster: Cluster) -> Run:
    follower = cluster.follower()
    cluster.stop(follower, is_killed=True)
    run = PUTS(cluster)
    cluster.start()
    cluster.wait_for("the follower's return", lambda: cluster.ask(follower, "/readyz"))
    return run


def beside_snapshot(cluster: Cluster) -> Run:
    follower = cluster.follower()
    cluster.stop(follower, is_killed=True)
    try:
        fill(cluster, SNAPSHOT_DATA)
        await_quiet(cluster)
    finally:
        cluster.start()  # or the next round would kill a second member
    run = PUTS(cluster)
    cluster.wait_for("the snapshot", lambda: re.search(r"(?m)^whitewater_snapshots_installed_total [1-9]", cluster.ask(follower, "/metrics")))
    cluster.wait_for("the follower's return", lambda: cluster.ask(follower, "/readyz"))
    return run


def beside_reader(cluster: Cluster) -> Run:
    with cluster.connect(cluster.leader()) as watcher, background(cluster, f"list {READ_KEYS} --connections 1"):
        watcher.request("POST", "/v3/watch", json.dumps({"create_request": {"key": b64("\0"), "range_end": b64("\0")}}))
        return PUTS(cluster)


SLOW_DISK = Row("a follower's disk answers in 2 of every 52 ms: p50, µs", Setup(SMALL_DATA, prepare=add_disks), beside_slow_disk, "p50_us", 1.1,
                peer=CALM)
TOPIC = Topic("Disturbances", [
    SLOW_DISK,
    Row("a returning follower is sent the store: p99, ms", Setup(SMALL_DATA, environment=SMALL_LOG), beside_snapshot, "p99_ms", 2,
        peer=Peer(CALM.name, without_follower)),
    Row("a client lists 100 MB in a loop, and a watcher reads nothing: p99, ms", Setup(f"{FILL} {READ_KEYS} --value-bytes 10000"), beside_reader,
        "p99_ms", 2, peer=CALM),
], """The figures are the latency of puts on 8 connections. The store that is sent grows by 64 MiB in each round, and the follower is away in the
calm period. A slow follower can make puts faster here, because it leaves its share of the cores to the other members.""")
