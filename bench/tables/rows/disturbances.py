"""What the slow disk of one member costs the puts, beside the same cluster without it."""
import contextlib
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from tables.clusters import LONG_SECONDS, REPO, Cluster, Failed, Setup
from tables.load import PUT, SMALL_DATA, Load
from tables.results import Peer, Row, Run, Topic

PUTS = Load(f"{PUT} --connections 8", length=2, warms_up=False)
CALM = Peer("calm", PUTS)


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


SLOW_DISK = Row("a follower's disk answers in 2 of every 52 ms: p50, µs", Setup(SMALL_DATA, prepare=add_disks), beside_slow_disk, "p50_us", 1.1,
                peer=CALM)
TOPIC = Topic("Disturbances", [SLOW_DISK], "The figures are the latency of puts on 8 connections.")
