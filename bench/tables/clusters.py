"""A cluster of Whitewater or etcd on loopback, at its defaults. Its processes and files end with it."""
import argparse
import base64
import contextlib
import dataclasses
import http.client
import itertools
import json
import os
import pathlib
import ssl
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Mapping
from typing import Any, Literal

REPO = pathlib.Path(__file__).resolve().parents[2]
OURS, BEFORE, ETCD = "ours", "before", "etcd"
PORT, ETCD_PEER_PORT = 2379, 2380
LONG_SECONDS = 900  # for a start, a save or a restore of a large store
STOP_SECONDS = 15
Options = argparse.Namespace  # of bench/loads.py

_numbers = itertools.count()  # each cluster has addresses of its own


class Failed(Exception):
    """A run has no result. The text says why."""


FAILURES = (Failed, OSError, http.client.HTTPException, subprocess.SubprocessError)


def say(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def b64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def memory_mib_of(pid: int, field: str) -> float:
    """A field of /proc/PID/status."""
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    return int(status.partition(f"{field}:")[2].split()[0]) / 1024


def output_of(*command: object, seconds_max: float = LONG_SECONDS, folder: pathlib.Path | None = None) -> str:
    words = [str(word) for word in command]
    done = subprocess.run(words, capture_output=True, text=True, timeout=seconds_max, cwd=folder)
    if done.returncode != 0:
        raise Failed(f"{pathlib.Path(words[0]).name} ended with {done.returncode}: {' '.join(done.stderr[-400:].split())}")
    return done.stdout


def request(connection: http.client.HTTPConnection, path: str, message: Mapping[str, object] | None = None) -> str:
    """A POST with a message, else a GET."""
    connection.request("GET" if message is None else "POST", path, None if message is None else json.dumps(message))
    answer = connection.getresponse()
    text = answer.read().decode()
    if answer.status != 200:
        raise http.client.HTTPException(f"{path}: {answer.status} {text[:200]}")
    return text


@dataclasses.dataclass(frozen=True)
class System:
    name: str
    binary: pathlib.Path
    flags: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True, eq=False)
class Setup:
    """The cluster that a row needs. Rows that follow each other and name the same object share their clusters."""
    data: str = ""  # the command of whitewater-load that fills it
    members: int = 3
    environment: Mapping[str, str] = dataclasses.field(default_factory=dict)  # Whitewater's; a --server-flag overrides it
    prepare: Callable[["Cluster"], None] = lambda cluster: None  # before the start; it may change `commands`
    is_fresh: bool = False  # new clusters for each round
    rounds: Callable[[Options], int] = lambda options: int(options.rounds)


def few_rounds(options: Options) -> int:
    """For slow rows. A comparison of two builds needs all rounds for its interval."""
    return int(options.rounds if options.before else min(options.rounds, 3))


class Cluster(contextlib.ExitStack):
    """Members are named by their indexes. What a row enters into this stack ends after them."""

    def __init__(self, system: System, setup: Setup, options: Options) -> None:
        super().__init__()
        self.system, self.setup, self.options = system, setup, options
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="loads-", dir=options.data_dir)))
        number = next(_numbers) % 256
        self.hosts = [f"127.92.{number}.{i + 1}" for i in range(setup.members)]
        self.commands = [[str(system.binary), *self._flags(i), *system.flags] for i in range(setup.members)]
        self.processes: dict[int, subprocess.Popen[bytes]] = {}  # those that are meant to run
        self.loads: list[str] = []  # the commands of whitewater-load so far
        self.parts: dict[str, Any] = {}  # what the setup has prepared for the steps
        self.client_tls: ssl.SSLContext | None = None  # if the members demand a certificate
        self.load_flags: list[str] = []  # what whitewater-load then needs
        self._leader = 0

    def __exit__(self, *details: Any) -> Literal[False]:
        # etcd's leader takes seconds to stop in order, and nobody needs its data any more.
        self.stop(is_killed=self.system.name == ETCD)
        super().__exit__(*details)
        return False

    def data_dir(self, member: int) -> pathlib.Path:
        return self.folder / f"member-{member}" / "data"

    def address(self, member: int) -> str:
        return f"{self.hosts[member]}:{PORT}"

    def etcd_identity(self, member: int) -> list[str]:
        """The flags that etcd and `etcdutl snapshot restore` share."""
        urls = [f"http://{host}:{ETCD_PEER_PORT}" for host in self.hosts]
        return ["--name", f"bench-{member}", "--data-dir", str(self.data_dir(member)), "--initial-advertise-peer-urls", urls[member],
                "--initial-cluster", ",".join(f"bench-{i}={url}" for i, url in enumerate(urls))]

    def _flags(self, member: int) -> list[str]:
        if self.system.name == ETCD:
            url = f"http://{self.address(member)}"
            return [*self.etcd_identity(member), "--listen-peer-urls", f"http://{self.hosts[member]}:{ETCD_PEER_PORT}",
                    "--listen-client-urls", url, "--advertise-client-urls", url, "--log-level", "warn",
                    "--quota-backend-bytes", str(32 << 30)]  # by default etcd refuses writes at 2 GiB
        count = len(self.hosts)
        peers = ",".join(f"bench-{i}={self.address(i)}" for i in range(count))
        return ["serve", "--name", f"bench-{member}", "--listen", self.address(member), "--data-dir", str(self.data_dir(member)),
                *(["--bootstrap-single"] if count == 1 else ["--discovery", "static", "--peers", peers, "--bootstrap-expect", str(count)])]

    def start(self) -> None:
        """Starts the members that do not run."""
        for member, command in enumerate(self.commands):
            if member not in self.processes:
                self.data_dir(member).parent.mkdir(exist_ok=True)
                with open(self.folder / f"{member}.log", "ab") as log:
                    self.processes[member] = subprocess.Popen(command, env={"PATH": os.environ["PATH"], **self.setup.environment},
                                                              stdout=log, stderr=log)

    def stop(self, *members: int, is_killed: bool = False) -> None:
        """Stops these members, or all."""
        processes = [self.processes.pop(member) for member in members or list(self.processes)]
        for process in processes:
            (process.kill if is_killed else process.terminate)()
        for process in processes:
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(STOP_SECONDS)
            process.kill()
            process.wait()

    def connect(self, member: int, seconds_max: float = 60) -> contextlib.closing[http.client.HTTPConnection]:
        if self.client_tls:
            return contextlib.closing(http.client.HTTPSConnection(self.address(member), timeout=seconds_max, context=self.client_tls))
        return contextlib.closing(http.client.HTTPConnection(self.address(member), timeout=seconds_max))

    def ask(self, member: int, path: str, message: Mapping[str, object] | None = None) -> str:
        with self.connect(member, seconds_max=5) as connection:
            return request(connection, path, message)

    def wait_for(self, what: str, is_done: Callable[[], object], seconds_max: float = 60) -> None:
        """A request that fails in `is_done` means "not yet"."""
        end = time.monotonic() + seconds_max
        while time.monotonic() < end:
            for member, process in self.processes.items():
                if process.poll() is not None:
                    log = (self.folder / f"{member}.log").read_text(errors="replace")
                    raise Failed(f"a member of {self.system.name} has ended; its log ends: {' '.join(log[-300:].split())}")
            with contextlib.suppress(OSError, http.client.HTTPException):
                if is_done():
                    return
            time.sleep(0.01)
        raise Failed(f"{self.system.name}: waited {seconds_max:g} s in vain for {what}")

    def leader(self) -> int:
        """Asks the last leader first, because a member that is starting may be slow to answer."""
        turns = itertools.cycle(sorted(self.processes, key=lambda member: member != self._leader))

        def next_leads() -> bool:
            self._leader = next(turns)
            status = json.loads(self.ask(self._leader, "/v3/maintenance/status", {}))
            return "leader" in status and bool(status["leader"] == status["header"].get("member_id"))

        self.wait_for("a leader", next_leads)
        return self._leader

    def follower(self) -> int:
        return min(self.processes.keys() - {self.leader()})

    def wait_for_key(self, key: str) -> None:
        self.wait_for("a linearizable read", lambda: '"kvs"' in self.ask(0, "/v3/kv/range", {"key": b64(key)}), LONG_SECONDS)

    def memory_mib(self, member: int, field: str) -> float:
        return memory_mib_of(self.processes[member].pid, field)

    def cpu_seconds(self) -> float:
        """What the running members have used so far."""
        stats = [pathlib.Path(f"/proc/{process.pid}/stat").read_text() for process in self.processes.values() if process.poll() is None]
        return sum(int(ticks) for stat in stats for ticks in stat.rpartition(")")[2].split()[11:13]) / os.sysconf("SC_CLK_TCK")


def await_quiet(*clusters: Cluster) -> None:
    """Waits up to 3 s until the members use less than a quarter of a core, so that no run pays for the one before it."""
    for _ in range(30):
        before = sum(cluster.cpu_seconds() for cluster in clusters)
        time.sleep(0.1)
        if sum(cluster.cpu_seconds() for cluster in clusters) - before < 0.025:
            return
