"""What the scenarios of a standby share: a source of any kind, the standby's commands, and the clients of test/compat/takeover."""
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import tempfile

from backups import Store, run
from etcd_programs import ENVIRONMENT, endpoints, fetch
from harness import DEFAULTS, NET, Client, Cluster, Process, Skip, b64, check, wait_for
from relay import Relays

CLIENT_PORT = 2379
ROWS = set()  # of the table "What can interfere" in docs/standby.md


def row(situation):
    """Marks a scenario as the test of this row."""
    ROWS.add(situation)
    return lambda scenario: scenario


@contextlib.contextmanager
def running(context, name, *command):
    """A program that does not end by itself."""
    process = Process([str(word) for word in command], context.folder / f"{name}.log", ENVIRONMENT)
    try:
        yield process
    finally:
        process.kill()


def etcdctl(context, name, urls, *words):
    return running(context, name, fetch() / "etcdctl", "--endpoints", urls, *words)


@contextlib.contextmanager
def link_to(source, round_trip_seconds=0):
    """Yields the relays before the source's members, and their URLs."""
    near = [f"{NET}.{210 + i}" for i in range(len(source.hosts))]
    with Relays({(relay, CLIENT_PORT): (host, CLIENT_PORT) for relay, host in zip(near, source.hosts)}, round_trip_seconds) as relays:
        yield relays, source.urls(near)


@contextlib.contextmanager
def cut(relays):
    """They still accept connections, so the source is neither reached nor known to be gone."""
    targets = dict(relays.targets)
    relays.targets.update(dict.fromkeys(targets, (f"{NET}.209", 1)))
    relays.reset()
    try:
        yield
    finally:
        relays.targets.update(targets)


def source_program(context, kind):
    """The program of a source: a version of etcd, or "whitewater", which is started in the same way."""
    if kind == "whitewater":
        return context.program.parent.parent / "compat/etcd"
    if kind == "3.6":
        return fetch() / "etcd"
    variable = "WHITEWATER_ETCD_" + kind.replace(".", "_")
    if not os.environ.get(variable):
        raise Skip(f"{variable} names no folder with that etcd; ./dev standby-test runs this")
    return pathlib.Path(os.environ[variable]) / "etcd"


def put_many(store, prefix, count, value="v"):
    for first in range(0, count, 100):
        puts = [{"request_put": {"key": b64(f"{prefix}{i:06}"), "value": b64(value)}} for i in range(first, min(first + 100, count))]
        store.call("kv/txn", success=puts)


class Source:
    """A cluster with etcd's flags on loopback. As a context manager it is started and ended, and keeps its folder only on failure."""

    def __init__(self, context, kind="3.6", count=1, flags=(), first=200, scheme="http", advertised=None):
        self.kind, self.program, self.flags, self.scheme = kind, source_program(context, kind), list(flags), scheme
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="source-", dir=context.folder))
        self.hosts = [f"{NET}.{first + i}" for i in range(count)]
        self.processes, self.advertised = {}, advertised
        self.store = Store(self.hosts[0], CLIENT_PORT)

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, kind, *_):
        self.kill()
        if kind is None:
            shutil.rmtree(self.folder, ignore_errors=True)  # each etcd reserves 128 MB for its WAL

    def urls(self, hosts=None):
        return ",".join(f"{self.scheme}://{host}:{CLIENT_PORT}" for host in hosts or self.hosts)

    def identity_flags(self, host):
        return ["--name", host, "--data-dir", str(self.folder / host), "--initial-advertise-peer-urls", f"http://{host}:2380",
                "--initial-cluster", ",".join(f"{one}=http://{one}:2380" for one in self.hosts)]

    def start(self, hosts=None):
        for host in hosts or self.hosts:
            command = [str(self.program), *self.identity_flags(host), "--listen-peer-urls", f"http://{host}:2380",
                       "--listen-client-urls", self.urls([host]), "--advertise-client-urls", self.advertised or self.urls([host]),
                       "--listen-metrics-urls", f"http://{host}:2381", "--logger", "zap", "--log-level", "warn", *self.flags]
            self.processes[host] = Process(command, self.folder / f"{host}.log", ENVIRONMENT)
        for host in hosts or self.hosts:
            wait_for(f"the source {host} has a leader", lambda host=host: "etcd_server_has_leader 1" in self.page(host, "/metrics"), 40)
        if self.scheme == "http":
            wait_for("the source serves", lambda: self.answers(hosts or self.hosts), 30)

    def answers(self, hosts):
        with contextlib.suppress(OSError):
            return all(Store(host, CLIENT_PORT).ask("kv/range", {"key": "YQ=="}).status < 500 for host in hosts)

    def page(self, host, path):
        check(self.processes[host].is_running(), "the source has ended: " + "; ".join(self.processes[host].lines()[-2:]))
        with contextlib.suppress(OSError), contextlib.closing(Client(host, 2381)) as client:
            return client.get(path).body.decode()
        return ""

    def leader(self):
        def probe():
            return next((host for host in self.hosts if "etcd_server_is_leader 1" in self.page(host, "/metrics")), None)
        return wait_for("the source has a leader", probe, 20)

    def kill(self, hosts=None):
        for host in hosts or list(self.processes):
            self.processes[host].kill()

    def alarms(self):
        return self.store.call("maintenance/alarm", action="GET").get("alarms", [])

    def is_fenced(self):
        """Every member refuses a write."""
        replies = [Store(host, CLIENT_PORT).ask("kv/put", {"key": "YQ=="}, self.store.token) for host in self.hosts]
        return all(b"corrupt cluster" in reply.body for reply in replies)


class Standby(Cluster):
    """A cluster that follows these URLs. `flags` are those of its commands."""

    def __init__(self, context, urls, count=3, environment=DEFAULTS, **options):
        more = {f"WHITEWATER_{name.upper()}": str(value) for name, value in options.items()}
        single = {"WHITEWATER_BOOTSTRAP_SINGLE": "true"} if count == 1 else {}
        super().__init__(context, count, environment={**environment, "WHITEWATER_SOURCE_ENDPOINTS": urls, **single, **more})
        self.context, self.flags = context, []
        self.store = Store(self.members[-1].address)

    def start_unready(self):
        if not self.dns.is_serving:
            self.dns.serve(range(len(self.members)))
        for member in self.members:
            member.start()

    def restart(self, **options):
        """With other options; None removes one."""
        for member in self.members:
            member.kill()
            member.environment.update({f"WHITEWATER_{name.upper()}": value for name, value in options.items()})
        self.start_unready()

    def command(self, *words):
        """The line of `whitewater standby WORDS`. The last member comes first, so most commands go to a follower."""
        return [self.context.binary, "standby", *words, "--endpoints", endpoints(reversed(self.members)), *self.flags]

    def ask(self, *words, code=0):
        return run(self.context, *self.command(*words)[1:], code=code)

    def attempt(self, *words):
        return subprocess.run(self.command(*words), capture_output=True, text=True, timeout=120, env=ENVIRONMENT)

    def report(self):
        """Empty while no member answers."""
        return json.loads(self.attempt("status", "--output", "json").stdout or "{}")

    def wait_problem(self, words):
        """`standby status` must name it, and end with exit code 1."""
        last = {}

        def probe():
            last.update(self.report())
            return words in last.get("problem", "")
        with contextlib.suppress(AssertionError):
            wait_for("a problem", probe, 40, interval=0.1)
        check(words in last.get("problem", ""), f"the standby does not say {words!r}: {last}")

    def wait_status(self, words):
        wait_for(f"`standby status` says {words!r}", lambda: words in self.attempt("status").stdout, 40, interval=0.2)

    def wait_following(self):
        def probe():
            report = self.report()
            return report.get("phase") == "following" and not report.get("problem") and "lag_ms" in report
        wait_for("the standby follows", probe, 90, interval=0.1)

    def logged(self, words):
        return [line for member in self.members if member.process for line in member.process.lines() if words in line]


class Clients:
    """They begin at the source. As a context manager it ends them."""

    def __init__(self, source, standby, count=4, rate=2000, ttl=5):
        self.count = count
        flags = ["-source", source.urls(), "-standby", endpoints(standby.members), "-clients", count, "-rate", rate, "-ttl", ttl]
        self.child = subprocess.Popen([fetch() / "takeover", *map(str, flags)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                                      env=ENVIRONMENT)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.child.kill()
        self.child.wait()

    def order(self, line):
        self.child.stdin.write(line + "\n")
        self.child.stdin.flush()
        check(self.child.stdout.readline() == "ok\n", f"the clients have ended before {line!r}")

    def verdict(self):
        """Ends them. Nothing may be lost, whatever has happened."""
        found = json.loads(self.child.communicate(timeout=400)[0])
        check(not found["violations"], f"{found}")
        check(found["writes"] > 0 and found["locks"] > 0, f"the clients have done nothing: {found}")
        return found
