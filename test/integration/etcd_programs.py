"""etcd's own programs, and those of test/compat, for the scenarios that compare Whitewater with etcd."""
import os
import pathlib
import shutil
import signal
import subprocess

import harness
from harness import NET, RAFT_PORT, ROOT, Client, Failure, Process, Skip, check, wait_for

FOLDER = ROOT / ".deps/compat"
ETCD_ADDRESS = f"{NET}.200"
BUILD_SECONDS_MAX = 1800
ENVIRONMENT = {"PATH": "/usr/bin:/bin", "HOME": "/nonexistent"}
# Folders with `etcd`, and with `etcdutl` from 3.5 on. ./dev backup-test sets them.
RELEASES = {"3.4": "WHITEWATER_ETCD_3_4", "3.7": "WHITEWATER_ETCD_3_7"}


def fetch():
    """The folder of the programs, built if they are not. On a machine that must have them, a missing one is a failure."""
    check(not harness.IS_FIRST_TIER, "this scenario needs Go, so it cannot be in first_tier.txt")
    left_seconds = signal.alarm(0)  # the first build is not a part of the scenario's time
    try:
        built = subprocess.run([ROOT / "tools/fetch_compat", FOLDER], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                               timeout=BUILD_SECONDS_MAX)
    finally:
        signal.alarm(left_seconds)
    if built.returncode == 0:
        return FOLDER
    why = built.stdout.strip() or "etcd's programs could not be built"
    check(os.environ.get("CI") != "true", why)
    raise Skip(why.splitlines()[-1] if shutil.which("go") else "Go, which builds etcd, is not installed (./dev check installs it)")


def folder_of(release):
    if release == "3.6":
        return fetch()
    if RELEASES[release] not in os.environ:
        raise Skip(f"{RELEASES[release]} names no folder with that etcd")
    return pathlib.Path(os.environ[RELEASES[release]])


def endpoints(members):
    return ",".join(f"{member.address}:{RAFT_PORT}" for member in members)


def start_program(log, name, *arguments):
    """A program of .deps/compat that runs until it ends or is killed. Its output goes to `log`."""
    return Process([str(fetch() / name), *arguments], log, ENVIRONMENT)


def run_program(name, *arguments, seconds=120):
    """What a program of test/compat prints. Its failure is the scenario's."""
    done = subprocess.run([fetch() / name, *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=seconds, env=ENVIRONMENT)
    check(done.returncode == 0, f"{name}: exit code {done.returncode}\n{done.stdout.strip()}")
    return done.stdout.strip()


class Etcd:
    """One member of the pinned etcd or of `program` on loopback, which need not survive a crash."""

    def __init__(self, folder, *flags, program=None):
        client, peer = f"http://{ETCD_ADDRESS}:2379", f"http://{ETCD_ADDRESS}:2380"
        self.address = f"{ETCD_ADDRESS}:2379"
        self.process = Process(
            [str(program or fetch() / "etcd"), "--name", "one", "--data-dir", str(folder / "etcd"), "--listen-client-urls", client,
             "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
             "--initial-cluster", f"one={peer}", "--log-level", "error", "--unsafe-no-fsync", *flags], folder / "etcd.log",
            {"PATH": "/usr/bin:/bin"})
        try:
            wait_for("etcd is healthy", self._healthy, 20)
        except Failure:
            self.process.kill()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()

    def _healthy(self):
        check(self.process.is_running(), "etcd ended: " + "; ".join(self.process.lines()[-2:]))
        try:
            return self.client().get("/health").status == 200
        except OSError:
            return False

    def client(self):
        return Client(ETCD_ADDRESS, port=2379)


class Etcdctl:
    """etcdctl on these members, or on an address: the pinned one, or the one at `program`."""

    def __init__(self, members, program=None):
        self.endpoints = members if isinstance(members, str) else endpoints(members)
        self.program = program or fetch() / "etcdctl"
        if program and not pathlib.Path(program).exists():
            raise Skip(f"{program} is missing; ./dev install brings it (etcd-client)")

    def run(self, *arguments, stdin=None):
        return subprocess.run([self.program, "--endpoints", self.endpoints, *arguments], input=stdin, capture_output=True,
                              text=True, timeout=30, env=ENVIRONMENT)

    def out(self, *arguments, stdin=None):
        done = self.run(*arguments, stdin=stdin)
        check(done.returncode == 0, f"etcdctl {' '.join(map(str, arguments))}: exit code {done.returncode}: {done.stderr.strip()}")
        return done.stdout.strip()
