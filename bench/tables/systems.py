"""The systems that are compared: a new cluster of each with a row's data, and one run of a load on it."""
import contextlib
import dataclasses
import os
import pathlib
import tempfile
from collections.abc import Iterator, Sequence

from clusters import ETCD_LARGE_QUOTA, Cluster, make_etcd, make_tls_flags, make_whitewater
from load_tool import LoadFailed, run_load_tool, troubles_of
from tables.results import OURS, Run, run_of_load
from tables.rows import Row

ETCD = "etcd"
BEFORE = "before"
TIMEOUT = "--timeout-ms 20000"  # a slow answer is a figure, not an error
PREPARATION_SECONDS_MAX = 600


@dataclasses.dataclass(frozen=True)
class System:
    name: str
    binary: pathlib.Path
    flags: tuple[str, ...] = ()
    uses_tls: bool = False

    def make_cluster(self, folder: pathlib.Path) -> Cluster:
        if self.name == ETCD:
            cluster = make_etcd(self.binary, folder)
            cluster.add_flags(ETCD_LARGE_QUOTA)
        else:
            cluster = make_whitewater(self.binary, folder, replaces_etcd=self.name != OURS)
        cluster.add_flags([*self.flags, *(make_tls_flags(folder) if self.uses_tls else ())])
        return cluster


def find_leader(cluster: Cluster) -> str:
    try:
        return cluster.wait()
    except SystemExit as reason:
        # The other rows go on, and the logs are removed with the cluster's folder.
        ended = [i for i, process in enumerate(cluster.processes) if process.poll() is not None]
        log = (cluster.directory / f"{cluster.name}-{ended[0] if ended else 0}.log").read_text(errors="replace")
        raise LoadFailed(f"{str(reason).partition(';')[0]}; its log ends: {' '.join(log[-300:].split())}") from None


@dataclasses.dataclass
class Running:
    """A cluster with its data, or the reason why there is none."""
    cluster: Cluster
    tools: pathlib.Path
    failure: str = ""

    def prepare(self, data: str) -> None:
        try:
            self.failure = "; ".join(troubles_of(run_load_tool(self.tools, f"{data} {TIMEOUT}", find_leader(self.cluster), PREPARATION_SECONDS_MAX)))
        except LoadFailed as error:
            self.failure = str(error)

    def run(self, row: Row, seconds: float, seed: int) -> Run:
        if self.failure:
            return Run(troubles=[f"no cluster with the data: {self.failure}"])
        pids = ",".join(map(str, self.cluster.pids()))
        command = f"{row.command} {TIMEOUT} --seconds {seconds} --warmup 0 --seed {seed} --cpu-of {pids}"
        try:
            leader = find_leader(self.cluster)
            run = run_of_load(row, run_load_tool(self.tools, command, leader, seconds + PREPARATION_SECONDS_MAX), self.cluster.pid_of(leader))
            if find_leader(self.cluster) != leader:
                run.troubles.append("the leader has changed")
            return run
        except LoadFailed as error:
            return Run(troubles=[str(error)])


@contextlib.contextmanager
def started(systems: Sequence[System], data: str, tools: pathlib.Path, parent: pathlib.Path) -> Iterator[dict[str, Running]]:
    """The clusters by their systems' names. Afterwards nothing of them is left."""
    with contextlib.ExitStack() as stack:
        running = {}
        for system in systems:
            folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="loads-", dir=parent))
            cluster = system.make_cluster(pathlib.Path(folder))
            stack.callback(cluster.kill if system.name == ETCD else cluster.stop)  # an instrumented member writes its counts at its end
            cluster.start()
            running[system.name] = Running(cluster, tools)
        for one in running.values():
            one.prepare(data)
        os.sync()  # or the first run would pay for writing back the data, and for removing the last clusters
        yield running
