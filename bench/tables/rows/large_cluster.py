"""The store of a large Kubernetes cluster: how many nodes it carries, what a list and a replaced member cost, and how it fares cold and for long."""
import contextlib
import dataclasses
import statistics
from collections.abc import Callable, Iterator

from tables import kine
from tables.clusters import FAILURES, Cluster, Setup, await_quiet, few_rounds, say
from tables.fleet import VALUE_BYTES_PER_NODE_AND_SECOND, Fleet, add_cold_disks, add_mutual_tls, written_bytes
from tables.results import NODES, Peer, Row, Run, Topic

PHASES = ("calm", "list", "replace")
P99_MS_MAX = 100
SIZES = (100, 150, 250, 350, 500, 700, 1000, 1400, 2000, 3000, 4000, 5000, 7000, 10_000, 14_000, 20_000, 30_000, 40_000)
COLD_NODES, COLD_MEMORY_MIB = 11_000, 256  # the objects take four times the memory
LONG_PHASES, LONG_PHASE_SECONDS = 8, 150


@contextlib.contextmanager
def filled(stand_in: Cluster, nodes: int, prepare: Callable[[Cluster], None] = lambda cluster: None) -> Iterator[Fleet]:
    """A new cluster of the stand-in's system. It runs alone, so that no other one takes the cores or the page cache."""
    with Cluster(stand_in.system, Setup(), stand_in.options) as cluster:
        add_mutual_tls(cluster)
        prepare(cluster)
        cluster.start()
        fleet = Fleet(cluster, round(nodes * stand_in.options.size_scale), stand_in.options.phase_seconds)
        fleet.fill()
        await_quiet(cluster)
        yield fleet


def three_phases(fleet: Fleet) -> Run:
    """A store writes in bursts, so the bytes are counted over two calm phases and the list."""
    cluster, written = fleet.cluster, written_bytes(fleet.cluster)
    first = fleet.calm()  # it finishes the work that the filling has left, so its latency does not count
    cpu_seconds = cluster.cpu_seconds()
    calm = fleet.calm()
    figures = {"millicores": 1000 * (cluster.cpu_seconds() - cpu_seconds) / len(cluster.hosts) / calm.load_seconds}
    listing = fleet.listing()
    value_bytes = VALUE_BYTES_PER_NODE_AND_SECOND * fleet.nodes * sum(phase.load_seconds for phase in (first, calm, listing))
    figures["disk"] = (written_bytes(cluster) - written) / value_bytes
    phases = dict(zip(PHASES, (calm, listing, fleet.replacing())))
    for name, phase in phases.items():
        figures |= {f"{name}_ms": phase.p99_ms, f"{name}_times": phase.p99_ms / calm.p99_ms, f"{name}_seconds": phase.seconds}
    troubles = [f"{name}: {text}" for name, phase in phases.items() for text in phase.troubles]
    say(f"    {cluster.system.name}, {fleet.nodes} nodes: p99 " + ", ".join(f"{name} {phase.p99_ms:.1f}" for name, phase in phases.items()) +
        f" ms; list {listing.seconds:.1f} s, replacement {figures['replace_seconds']:.1f} s" + "".join(f"; {text}" for text in troubles))
    return Run(figures, troubles)


@dataclasses.dataclass(frozen=True)
class AtSize:
    nodes: int
    prepare: Callable[[Cluster], None] = lambda cluster: None

    def __call__(self, stand_in: Cluster) -> Run:
        with filled(stand_in, self.nodes, self.prepare) as fleet:
            return three_phases(fleet)


@dataclasses.dataclass(frozen=True)
class MostNodes:
    """A binary search among SIZES, for the largest at which nothing fails and no phase's p99 is too long."""
    measure: Callable[[Cluster, int], Run] = lambda stand_in, nodes: AtSize(nodes)(stand_in)

    def __call__(self, stand_in: Cluster) -> Run:
        passed, failed = -1, len(SIZES)
        while failed - passed > 1:
            index = (passed + failed + 1) // 2
            passed, failed = (index, failed) if self.carries(stand_in, SIZES[index]) else (passed, index)
        return Run({NODES: SIZES[passed] * stand_in.options.size_scale}) if passed >= 0 else Run(troubles=[f"it does not carry {SIZES[0]} nodes"])

    def carries(self, stand_in: Cluster, nodes: int) -> bool:
        try:
            run = self.measure(stand_in, nodes)
        except FAILURES as error:
            say(f"    {nodes} nodes: {error}")
            return False
        return not run.troubles and max(run.figures.get(f"{name}_ms", 0) for name in PHASES) <= P99_MS_MAX


def with_little_memory(cluster: Cluster) -> None:
    for command in cluster.commands:
        command += ["--memory-bytes", f"{COLD_MEMORY_MIB}MiB"]


def with_cold_disks(cluster: Cluster) -> None:
    with_little_memory(cluster)
    add_cold_disks(cluster, COLD_MEMORY_MIB)


def long_run(stand_in: Cluster) -> Run:
    """Compares the last three phases with the three after the second, which is the first to compact a whole phase's history."""
    samples, troubles = [], []
    with filled(stand_in, stand_in.options.long_nodes) as fleet:
        fleet.phase_seconds, cluster = LONG_PHASE_SECONDS, fleet.cluster
        for number in range(1, LONG_PHASES + 1):
            phase, leader = fleet.calm(), cluster.leader()
            disk_mib = sum(file.stat().st_size for file in cluster.data_dir(leader).rglob("*") if file.is_file()) / (1 << 20)
            samples.append({"p99": phase.p99_ms, "memory": cluster.memory_mib(leader, "RssAnon"), "disk": disk_mib})
            troubles += phase.troubles
            fleet.delete_events()
            say(f"    phase {number}: p99 {phase.p99_ms:.1f} ms; the leader has {samples[-1]['memory']:.0f} MiB resident, {disk_mib:.0f} MiB on disk")
    return Run({name: statistics.median(one[name] for one in samples[-3:]) / statistics.median(one[name] for one in samples[2:5])
                for name in samples[0]}, troubles, samples)


# These setups have no members, because their steps start the clusters.
ONCE, REPEATED = Setup(members=0, rounds=lambda options: 1), Setup(members=0, rounds=few_rounds)
SMALL, MIDDLE, COLD = AtSize(1000), AtSize(3000), AtSize(COLD_NODES, with_cold_disks)
WARM = Peer("warm", AtSize(COLD_NODES, with_little_memory))
TOPIC = Topic("Large cluster", [
    Row("most nodes", ONCE, MostNodes(), NODES, 5),
    Row("3,000 nodes: p99, ms", REPEATED, MIDDLE, "calm_ms"),
    Row("3,000 nodes: p99 during a list, × calm", REPEATED, MIDDLE, "list_times", 2, 1.5, is_absolute=True),
    Row("3,000 nodes: p99 during a replacement, × calm", REPEATED, MIDDLE, "replace_times", 2, 1.5, is_absolute=True),
    Row("3,000 nodes: a replaced member serves, s", REPEATED, MIDDLE, "replace_seconds", 1, 0.5),
], """[Kubernetes' load](large-clusters.md#the-load) runs calmly, beside a list of all pods, and while a follower is replaced. At the most nodes
no write fails, and each p99 is within 100 ms.""")
KINE = Row("most nodes of kine on PostgreSQL", ONCE, MostNodes(kine.two_phases), NODES, peer=None)
DETAILS = Topic("Large cluster in detail", [
    Row("1,000 nodes: bytes to disk for a byte of values", REPEATED, SMALL, "disk", 1),
    Row("1,000 nodes: a replaced member serves, s", REPEATED, SMALL, "replace_seconds", 1, 0.5),
    Row("3,000 nodes: the list, s", REPEATED, MIDDLE, "list_seconds"),
    Row("3,000 nodes: a member's CPU, millicores", REPEATED, MIDDLE, "millicores"),
    KINE,
])
EXTREMES = Topic("Cold and long", [
    *(Row(f"store of 4 x the memory: p99 {words}, ms", ONCE, COLD, f"{name}_ms", 2, peer=WARM)
      for name, words in zip(PHASES, ("when calm", "during a list", "during a replacement"))),
    *(Row(f"20 minutes: growth of {name}, ×", ONCE, long_run, name, 1.2, peer=None) for name in ("p99", "memory", "disk")),
])
