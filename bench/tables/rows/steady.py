"""What a member costs at rest, and under the ordinary load of a control plane."""
import functools
import json
import pathlib
import subprocess
import time
from typing import NamedTuple

from tables.clusters import ETCD, LONG_SECONDS, REPO, Cluster, Failed, Setup, few_rounds, output_of
from tables.results import Row, Run, Topic

PROGRAMS = REPO / ".deps/compat"
RATE = 400
IDLE_SECONDS, BUSY_SECONDS = 20, 45  # the second holds two compactions
SETTLE_SECONDS = {0: 15, RATE: 3}  # the filling leaves work behind
REST_SECONDS = 20_000 * 2048 / 8192  # the least between two passes over these objects; see docs/damage.md


class Use(NamedTuple):
    """Of the average member so far."""
    cpu_seconds: float
    read_bytes: float


def use_of(cluster: Cluster) -> Use:
    """CPU time by the scheduler's count. The ticks of /proc/PID/stat are too coarse for a member that runs for microseconds."""
    folders = [pathlib.Path(f"/proc/{process.pid}") for process in cluster.processes.values()]
    cpu_seconds = sum(time.clock_gettime(cpu_clock_of(process.pid)) for process in cluster.processes.values())
    read_bytes = sum(int((folder / "io").read_text().partition("\nread_bytes:")[2].split()[0]) for folder in folders)
    return Use(cpu_seconds / len(folders), read_bytes / len(folders))


def cpu_clock_of(pid: int) -> int:
    """What clock_getcpuclockid(3) returns on Linux. It counts threads that have ended too."""
    return ~pid << 3 | 2


def pass_bytes(cluster: Cluster) -> float:
    """What a member reads from its disk for one scrub and one comparison."""
    before = use_of(cluster)
    output_of(cluster.system.binary, "check", "--endpoints", cluster.address(0))
    return use_of(cluster).read_bytes - before.read_bytes


def measure(rate: int, cluster: Cluster) -> Run:
    output_of(REPO / "tools/fetch_compat", PROGRAMS)
    cluster.leader()
    command = [str(PROGRAMS / "steady"), "-rate", str(rate), "-endpoints", ",".join(map(cluster.address, cluster.processes))]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as clients:
        try:
            if not clients.stdout or clients.stdout.readline() != "ready\n":
                raise Failed("the clients have not written their objects")
            time.sleep(SETTLE_SECONDS[rate])
            began, before = time.monotonic(), use_of(cluster)
            time.sleep(BUSY_SECONDS if rate else IDLE_SECONDS)
            seconds, after = time.monotonic() - began, use_of(cluster)
            report = json.loads(clients.communicate(timeout=LONG_SECONDS)[0])
        finally:
            clients.kill()
    figures = {"millicores": 1000 * (after.cpu_seconds - before.cpu_seconds) / seconds,
               "read_kb": (after.read_bytes - before.read_bytes) / 1000 / seconds}
    if rate:
        figures.update(p50_ms=report["p50_ms"], p99_ms=report["p99_ms"], tail=report["p99_ms"] / report["p50_ms"])
    elif cluster.system.name != ETCD:
        figures["read_kb"] += pass_bytes(cluster) / REST_SECONDS / 1000
    return Run(figures, [f"{len(report['failures'])} calls failed: {report['failures'][0]}"] if report["failures"] else [], report)


idle, busy = (functools.partial(Row, setup=Setup(is_fresh=True, rounds=few_rounds), step=functools.partial(measure, rate)) for rate in (0, RATE))
TOPIC = Topic("Steady", [
    idle("idle: CPU of a member, millicores", figure="millicores", must=0.5, aim=0.2),
    idle("idle: reads from its disk over a day, kB/s", figure="read_kb", must=20, is_absolute=True),
    busy(f"{RATE} updates a second: CPU of a member, millicores", figure="millicores", must=0.5, aim=0.33),
    busy(f"{RATE} updates a second: p50, ms", figure="p50_ms"),
    busy(f"{RATE} updates a second: p99, ms", figure="p99_ms", must=1),
    busy(f"{RATE} updates a second: p99, × p50", figure="tail", aim=3, is_absolute=True),
])
