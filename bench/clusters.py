"""Three members of Whitewater and three of etcd on loopback, both at their defaults, for the comparisons."""
import json
import os
import pathlib
import secrets
import shutil
import signal
import subprocess
import sys
import time
import urllib.request
from collections.abc import Sequence
from typing import Any

REPO = pathlib.Path(__file__).resolve().parent.parent
WHITEWATER_HOSTS = [f"127.8.92.{i}" for i in (1, 2, 3)]
ETCD_HOSTS = [f"127.8.93.{i}" for i in (1, 2, 3)]
ETCD_LARGE_QUOTA = ("--quota-backend-bytes", str(32 << 30))  # by default etcd refuses writes at 2 GiB


def say(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def build_etcd(target: pathlib.Path) -> pathlib.Path:
    """The pinned etcd as a Go tool; Debian's etcd-server where Go is missing."""
    if subprocess.run([REPO / "tools" / "fetch_etcd", target]).returncode == 0:
        return target
    found = shutil.which("etcd")
    if not found:
        sys.exit("bench: neither Go nor etcd found; install golang (for the pinned etcd) or etcd-server")
    say("measuring Debian's etcd, which is old")
    return pathlib.Path(found)


def get_json(url: str, body: dict[str, object] | None = None, timeout: float = 2) -> Any:
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(urllib.request.Request(url, data=data), timeout=timeout) as reply:
        return json.load(reply)


class Cluster:
    """Three processes, ended by pid."""

    def __init__(self, name: str, directory: pathlib.Path, hosts: list[str], port: int) -> None:
        self.name, self.directory, self.hosts, self.port = name, directory, hosts, port
        self.commands: list[list[str]] = []
        self.processes: list[subprocess.Popen[bytes]] = []

    def start(self) -> None:
        """All members, also again after stop()."""
        self.processes = []
        for i, command in enumerate(self.commands):
            with open(self.directory / f"{self.name}-{i}.log", "ab") as out:
                self.processes.append(subprocess.Popen(command, env={"PATH": os.environ["PATH"]}, stdout=out, stderr=out))

    def pids(self) -> list[int]:
        return [process.pid for process in self.processes]

    def pid_of(self, address: str) -> int:
        return self.processes[self.hosts.index(address.rpartition(":")[0])].pid

    def find_leader(self) -> str | None:
        """Its address, by etcd's own question, which both answer."""
        for host in self.hosts:
            status = get_json(f"http://{host}:{self.port}/v3/maintenance/status", {})
            if status.get("leader") == status["header"]["member_id"]:
                return f"{host}:{self.port}"
        return None

    def stop(self) -> None:
        for process in self.processes:
            process.send_signal(signal.SIGTERM)
        for process in self.processes:
            try:
                process.wait(15)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()

    def kill(self) -> None:
        """For members whose data nobody needs any more: etcd's leader takes seconds to stop in order."""
        for process in self.processes:
            process.kill()
        for process in self.processes:
            process.wait()

    def add_flags(self, flags: Sequence[str]) -> None:
        for command in self.commands:
            command += flags

    def wait(self, seconds: float = 30) -> str:
        """The leader's address, as soon as there is one."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for process in self.processes:
                if process.poll() is not None:
                    sys.exit(f"bench: a member of {self.name} ended; see {self.directory}")
            try:
                leader = self.find_leader()
                if leader:
                    return leader
            except OSError:
                pass
            time.sleep(0.1)
        sys.exit(f"bench: {self.name} has no leader after {seconds} s; see {self.directory}")


def make_tls_flags(folder: pathlib.Path) -> list[str]:
    """Whitewater's flags for TLS between the members and for clients that want it. The files are made in the folder."""
    secret, certificate, key = (str(folder / name) for name in ("secret", "server.crt", "server.key"))
    pathlib.Path(secret).write_text(secrets.token_hex(32))
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=bench", "-keyout", key, "-out", certificate],
                   check=True, capture_output=True)
    return ["--peer-secret-file", secret, "--cert-file", certificate, "--key-file", key]


def make_whitewater(binary: pathlib.Path, directory: pathlib.Path, replaces_etcd: bool = False) -> Cluster:
    """One that replaces etcd in a comparison takes its addresses, so that it can run beside another Whitewater."""
    cluster = Cluster("whitewater", directory, ETCD_HOSTS if replaces_etcd else WHITEWATER_HOSTS, 8090)
    peers = ",".join(f"bench-{i}={host}:8090" for i, host in enumerate(cluster.hosts))
    for i, host in enumerate(cluster.hosts):
        cluster.commands.append(
            [str(binary), "serve", "--name", f"bench-{i}", "--listen", f"{host}:8090", "--data-dir", str(directory / f"ww-{i}"),
             "--discovery", "static", "--peers", peers, "--bootstrap-expect", "3"])
    return cluster


def make_etcd(binary: pathlib.Path, directory: pathlib.Path) -> Cluster:
    cluster = Cluster("etcd", directory, ETCD_HOSTS, 2379)
    members = ",".join(f"bench-{i}=http://{host}:2380" for i, host in enumerate(cluster.hosts))
    for i, host in enumerate(cluster.hosts):
        cluster.commands.append(
            [str(binary), "--name", f"bench-{i}", "--data-dir", str(directory / f"etcd-{i}"),
             "--listen-peer-urls", f"http://{host}:2380", "--initial-advertise-peer-urls", f"http://{host}:2380",
             "--listen-client-urls", f"http://{host}:2379", "--advertise-client-urls", f"http://{host}:2379",
             "--initial-cluster", members, "--initial-cluster-state", "new", "--log-level", "warn"])
    return cluster
