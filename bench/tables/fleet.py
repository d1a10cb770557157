"""The load of a large Kubernetes cluster, with mutual TLS on every link, in phases: calm, a list of all pods, and a replaced follower."""
import base64
import dataclasses
import json
import os
import pathlib
import ssl
import subprocess
import time
from collections.abc import Callable, Sequence
from typing import Any

from tables.clusters import ETCD, ETCD_PEER_PORT, Cluster, Failed, output_of
from tables.load import command_line, fill, troubles_of

# These repeat the table in bench/load/fleet_workloads.cpp.
PODS_PER_NODE, POD_BYTES = 9, 10_000
VALUE_BYTES_PER_NODE_AND_SECOND = 0.1 * 500 + (0.0033 + 0.025) * 10_000 + 0.025 * 800
TIMEOUT_MS, PAGE_TIMEOUT_MS = 10_000, 60_000
WARMUP_SECONDS, HOUR_SECONDS = 1, 3600


def add_mutual_tls(cluster: Cluster) -> None:
    """One certificate serves as the authority, the members' and the clients'."""
    certificate, key = (str(cluster.folder / name) for name in ("fleet.crt", "fleet.key"))
    addresses = ",".join(f"IP:{host}" for host in ("127.0.0.1", *cluster.hosts))
    output_of("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=fleet", "-addext", f"subjectAltName={addresses}",
              "-keyout", key, "-out", certificate)
    for command in cluster.commands:
        command[:] = [word.replace("http://", "https://") for word in command]
        for side in ("--", "--peer-"):
            command += [f"{side}cert-file", certificate, f"{side}key-file", key, f"{side}trusted-ca-file", certificate]
        command += ["--client-cert-auth", *(["--peer-client-cert-auth"] if cluster.system.name == ETCD else [])]
    cluster.client_tls = ssl.create_default_context(cafile=certificate)
    cluster.client_tls.load_cert_chain(certificate, key)
    cluster.load_flags = ["--cert", certificate, "--key", key]


def written_bytes(cluster: Cluster) -> float:
    """What the average member has written to its disk so far."""
    counts = [pathlib.Path(f"/proc/{process.pid}/io").read_text().partition("\nwrite_bytes:")[2] for process in cluster.processes.values()]
    return sum(int(text.split()[0]) for text in counts) / len(counts)


def add_cold_disks(cluster: Cluster, memory_mib: int) -> None:
    """Each member gets a control group of its own, and waits a millisecond for each read that its page cache cannot answer."""
    root = pathlib.Path("/sys/fs/cgroup")
    is_first_version = (root / "memory/memory.limit_in_bytes").exists()
    for member, command in enumerate(cluster.commands):
        group = (root / "memory" if is_first_version else root) / f"whitewater-bench-{os.getpid()}-{member}"
        group.mkdir()
        cluster.callback(group.rmdir)
        (group / ("memory.limit_in_bytes" if is_first_version else "memory.max")).write_text(str(memory_mib << 20))
        command[:0] = ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(group / "cgroup.procs"),
                       "env", f"LD_PRELOAD={cluster.options.tools / 'slow_disk'}"]


@dataclasses.dataclass
class Phase:
    p99_ms: float
    troubles: list[str]
    seconds: float  # that the list or the replacement took
    output: dict[str, Any]

    @property
    def load_seconds(self) -> float:
        return float(self.output["seconds"]) + WARMUP_SECONDS


@dataclasses.dataclass
class Fleet:
    """Each phase is one run of the load generator, and lasts at least until its list or its replacement has ended.

    In the middle of each, a physical compaction removes the history of the phase before it."""
    cluster: Cluster
    nodes: int
    phase_seconds: float

    def fill(self) -> None:
        fill(self.cluster, f"fleet-fill --nodes {self.nodes} --connections 2 --streams 32")

    def calm(self) -> Phase:
        return self.phase(list(self.cluster.processes), lambda: None)

    def listing(self) -> Phase:
        """A follower answers, as it does for two of three API servers."""
        member = self.cluster.follower()
        return self.phase(list(self.cluster.processes), lambda: self.list_pods(member))

    def replacing(self) -> Phase:
        """The clients have left the follower, as they leave a pod that is being deleted."""
        member = self.cluster.follower()
        member_id = json.loads(self.cluster.ask(member, "/v3/maintenance/status", {}))["header"]["member_id"]
        return self.phase([other for other in self.cluster.processes if other != member], lambda: self.replace(member, member_id))

    def phase(self, members: Sequence[int], disturb: Callable[[], None]) -> Phase:
        self.cluster.loads.append("fleet")  # so that this run has a seed of its own, and its events are new
        line = command_line(self.cluster, f"fleet --nodes {self.nodes} --connections 12 --streams 1000 --seconds {HOUR_SECONDS} "
                                          f"--warmup {WARMUP_SECONDS} --compact-after {WARMUP_SECONDS + self.phase_seconds / 2}", members, TIMEOUT_MS)
        line.remove("--quiet")
        progress = self.cluster.folder / "fleet.progress"
        troubles = []
        with progress.open("w") as lines, subprocess.Popen(line, stdout=subprocess.PIPE, stderr=lines, text=True) as load:
            try:
                # The first line of progress is written when the warm-up ends.
                self.cluster.wait_for("the load to begin", lambda: progress.stat().st_size, 600)
                began = time.monotonic()
                try:
                    disturb()
                except Failed as error:
                    troubles.append(str(error))
                seconds = time.monotonic() - began
                time.sleep(max(0, self.phase_seconds - seconds))
                load.terminate()
                text = load.communicate(timeout=120)[0]
            finally:
                load.kill()
        if not text:
            raise Failed(progress.read_text()[-400:].strip())
        output = json.loads(text)
        return Phase(output["latency_us"]["p99"] / 1000, troubles + troubles_of(output), seconds, output)

    def delete_events(self) -> None:
        """Their leases last longer than any run, so without this the data itself would grow."""
        first, end = (base64.b64encode(key).decode() for key in (b"/registry/events/", b"/registry/events0"))
        if not json.loads(self.cluster.ask(self.cluster.leader(), "/v3/kv/deleterange", {"key": first, "range_end": end})).get("deleted"):
            raise Failed("the store has no events")

    def list_pods(self, member: int) -> None:
        pods = self.nodes * PODS_PER_NODE
        line = command_line(self.cluster, f"scan --key-prefix /registry/pods/ --key-digits 8 --keys {pods} --page 10000 --connections 1", [member],
                            PAGE_TIMEOUT_MS)
        if json.loads(output_of(*line))["answer_bytes"]["total"] < pods * POD_BYTES:
            raise Failed("the list lacks pods")

    def replace(self, member: int, member_id: str) -> None:
        """Whitewater replaces an empty member by itself. etcd is told to, as its manual says."""
        cluster = self.cluster
        cluster.stop(member)
        cluster.data_dir(member).rename(cluster.folder / "replaced")  # deleting it would load the disk that the others use
        if cluster.system.name == ETCD:
            leader = cluster.leader()
            cluster.ask(leader, "/v3/cluster/member/remove", {"ID": member_id})
            added = {"peerURLs": [f"https://{cluster.hosts[member]}:{ETCD_PEER_PORT}"]}
            cluster.wait_for("the member to be added", lambda: cluster.ask(leader, "/v3/cluster/member/add", added))
            cluster.commands[member] += ["--initial-cluster-state", "existing"]
        cluster.start()

        def serves() -> bool:
            time.sleep(0.1)  # each attempt costs a handshake
            return '"header"' in cluster.ask(member, "/v3/kv/range", {"key": "eA=="})

        cluster.wait_for("a linearizable read at the new member", serves, 600)
