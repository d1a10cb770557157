"""The members and the faults of ./dev endure (docs/internals/endurance.md). The clients and the verdicts are test/compat/endure."""
import contextlib
import itertools
import json
import random
import re
import secrets
import signal
import subprocess
import time

import bit_flips
import harness
import netns
from certificates import Authority
from etcd_programs import fetch, start_program
from harness import RAFT_PORT, Cluster, Skip, check, wait_for
from mending import FOUND, LiveOptions, repair_lines

READY_FOR_FAULTS = "faults: the clients are at work"
READY_FOR_DAMAGE = "damage: the clients are at work"
# The clients need less for their verdicts, also when each of them waits until it gives up.
VERDICT_SECONDS_MAX = 600
SHORT_RUN_SECONDS = 300


def member_environment(seconds):
    return {
        # Caches and log reach their bounds during the warm-up. A short run writes faster, and must not fill the log.
        "WHITEWATER_MEMORY_BYTES": "256MiB", "WHITEWATER_LOG_SEGMENT_BYTES": "4MiB",
        "WHITEWATER_LOG_BUDGET_BYTES": "128MiB" if seconds < SHORT_RUN_SECONDS else "48MiB",
        # A busy machine must not cause an election in the calm phase.
        "WHITEWATER_ELECTION_TIMEOUT_MS": "3000", "WHITEWATER_HEARTBEAT_INTERVAL_MS": "300",
        # The library logs in for each new stream.
        "WHITEWATER_BCRYPT_COST": "4",
        "WHITEWATER_WATCH_PROGRESS_INTERVAL_MS": "1000"}


def secure(cluster):
    """Gives the members TLS and the user root. Returns what the clients need."""
    authority, password = Authority(cluster.folder, "authority"), secrets.token_hex(16)
    certificate, key = authority.sign("member", "serverAuth", [member.address for member in cluster.members])
    (cluster.folder / "password").write_text(password)
    (cluster.folder / "secret").write_text(secrets.token_hex(32))
    options = {"CERT_FILE": certificate, "KEY_FILE": key, "TRUSTED_CA_FILE": authority.file, "CLIENT_CERT_AUTH": "true",
               "REFUSE_PLAIN_TEXT": "true", "ROOT_PASSWORD_FILE": cluster.folder / "password", "PEER_SECRET_FILE": cluster.folder / "secret"}
    cluster.environment.update({f"WHITEWATER_{name}": str(value) for name, value in options.items()})
    certificate, key = authority.sign("apiserver", "clientAuth")
    return {"Authority": str(authority.file), "Certificate": str(certificate), "Key": str(key), "Password": password}


def bounds(cluster, flags):
    """The members' memory and log budget, as they are with these flags."""
    done = subprocess.run([cluster.binary, "config", *flags], env=cluster.members[0].full_environment(), capture_output=True, text=True,
                          timeout=60)
    check(done.returncode == 0, f"the members refuse their options: {done.stderr.strip()}")

    def mebibytes(option):
        number, unit = re.search(rf"^{option}\W+(\d+)(\w*)", done.stdout, re.MULTILINE).groups()
        return int(number) * 1024 ** ["", "KiB", "MiB", "GiB", "TiB"].index(unit) / 2 ** 20
    return {"MemoryMiB": mebibytes("memory_bytes"), "LogBudgetMiB": mebibytes("log_budget_bytes")}


def says_metric(member, line):
    reply = member.get("/metrics")
    return reply is not None and re.search(rf"^{line}$", reply.body.decode(), re.MULTILINE) is not None


class Run:
    """Three members, the program of the clients, and the faults. Without a network, SIGSTOP stands in for partitions."""

    def __init__(self, cluster, network, flags, show):
        self.cluster, self.network, self.flags, self.show = cluster, network, flags, show
        self.clients, self.lines, self.killed = None, [], ()

    def pid_file(self, member):
        return self.cluster.folder / f"{member.name}.pid"

    def start(self, members):
        for member in members:
            member.start(*self.flags)
            self.pid_file(member).write_text(str(member.process.pid))

    def poll(self):
        """Shows what the clients have printed. True when they have passed."""
        code = self.clients.child.poll()
        for line in self.clients.lines()[len(self.lines):]:
            self.lines.append(line)
            self.show(line)
        for member in self.cluster.members:
            check(member in self.killed or member.is_running(), f"{member.name} has ended by itself with code {member.process.child.returncode}")
        if code:
            check(False, "\n".join([line.removeprefix("FAILED: ") for line in self.lines if line.startswith("FAILED: ")][:5] or self.lines[-20:]))
        return code == 0

    def sleep(self, seconds):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            time.sleep(0.25)
            self.poll()

    def check_never_logged(self, text):
        """No fault here slows a member down."""
        for member in self.cluster.members:
            check(not (lines := [line for line in member.process.lines() if text in line]), f"false alarm of {member.name}: {lines[:1]}")

    def leader(self):
        def probe():
            leaders = [member for member in self.cluster.members if says_metric(member, "etcd_server_is_leader 1")]
            return leaders[0] if len(leaders) == 1 else None
        return wait_for("one leader", probe, 60, interval=0.25)

    @contextlib.contextmanager
    def down(self, *members):
        self.killed = members
        for member in members:
            member.kill()
        yield
        self.start(members)
        self.killed = ()

    @contextlib.contextmanager
    def cut(self, member, *others, both_ways=True):
        if self.network:
            with self.network.dropped(*[(other, member) for other in others], *[(member, other) for other in others if both_ways]):
                yield
        else:
            member.process.child.send_signal(signal.SIGSTOP)
            yield
            member.process.child.send_signal(signal.SIGCONT)

    def faults(self):
        """What happens, for how many seconds, and to which of the leader and its followers."""
        return itertools.cycle([
            ("the leader is killed", 1, lambda leader, one, other: self.down(leader)),
            ("the leader is cut off", 8, lambda leader, one, other: self.cut(leader, one, other)),
            ("a follower is killed, until the log has passed it", 40, lambda leader, one, other: self.down(one)),
            ("a follower is cut off", 10, lambda leader, one, other: self.cut(one, leader, other)),
            ("all members are killed", 1, self.down),
            ("the leader sends and hears nothing", 8, lambda leader, one, other: self.cut(leader, one, other, both_ways=False)),
            ("both followers are killed", 5, lambda leader, one, other: self.down(one, other)),
            ("the link between the leader and a follower fails", 10, lambda leader, one, other: self.cut(one, leader))])

    def disturb(self, seconds):
        """At least one kill and one partition. Between two faults the sessions have time to renew."""
        end, pause = time.monotonic() + seconds, min(seconds / 12, 15)
        for number, (what, duration, fault) in enumerate(self.faults()):
            self.sleep(pause)
            if number >= 2 and time.monotonic() + duration > end:
                break
            leader = self.leader()
            followers = random.sample([member for member in self.cluster.members if member is not leader], 2)
            self.show(f"faults: {what} ({duration} s; {leader.name} leads)")
            with fault(leader, *followers):
                self.sleep(duration)
            self.cluster.wait_ready(seconds=90)
        self.sleep(end - time.monotonic())

    def endure(self, seconds):
        cluster, options = self.cluster, LiveOptions(self.cluster)
        plan = {**secure(cluster), **bounds(cluster, self.flags), "CalmSeconds": seconds * 10 / 18, "FaultSeconds": seconds * 5 / 18,
                "DamageSeconds": seconds * 3 / 18, "Slowdown": harness.slowdown(),
                "Members": [{"Name": member.name, "Endpoint": f"{member.address}:{RAFT_PORT}", "DataDir": str(member.data_dir),
                             "PidFile": str(self.pid_file(member))} for member in cluster.members]}
        if harness.SANITIZER:
            self.show("memory is not judged: a sanitizer keeps what is freed")
            plan["MemoryMiB"] = 0
        (cluster.folder / "plan.json").write_text(json.dumps(plan))
        cluster.dns.serve(range(len(cluster.members)))
        self.start(cluster.members)
        cluster.wait_ready(seconds=90)
        wait_for("auth is enabled", lambda: all(says_metric(member, "whitewater_auth_enabled 1") for member in cluster.members), 60, 0.25)
        self.show(f"three members are ready: {plan['CalmSeconds']:.0f} s of calm, {plan['FaultSeconds']:.0f} s of faults, "
                  f"{plan['DamageSeconds']:.0f} s of damage")
        self.clients = start_program(cluster.folder / "clients.log", "endure", str(cluster.folder / "plan.json"))
        try:
            wait_for("the end of the calm phase", lambda: self.poll() or READY_FOR_FAULTS in self.lines, seconds + VERDICT_SECONDS_MAX, 0.25)
            self.check_never_logged("this member is sick")
            self.disturb(plan["FaultSeconds"])
            self.clients.child.send_signal(signal.SIGUSR1)
            wait_for("the end of the faults", lambda: self.poll() or READY_FOR_DAMAGE in self.lines, VERDICT_SECONDS_MAX, 0.25)
            for member in cluster.members:  # its metrics have forgotten what it found before a kill
                check(not (lines := repair_lines(member, FOUND)), f"false alarm of {member.name}: {lines[:1]}")
            options.replace(**bit_flips.OPTIONS)
            if harness.SANITIZER == "tsan":
                self.show("repairs are not judged: under ThreadSanitizer the clients fill the log before a store is copied")
                self.sleep(plan["DamageSeconds"])
            else:
                bit_flips.flip_in_turn(cluster.members, plan["DamageSeconds"], self.sleep, self.show)
            self.clients.child.send_signal(signal.SIGUSR1)
            wait_for("the clients' verdict", self.poll, VERDICT_SECONDS_MAX, 0.25)
            self.check_never_logged("a majority finds this leader slow")
        finally:
            self.clients.kill()


def endure(context, seconds, show, flags=()):
    """One run. `show` gets each line of progress."""
    fetch()  # the namespaces have no way to Go's module proxy
    with contextlib.ExitStack() as stack:
        try:
            network = stack.enter_context(netns.Network())
        except Skip as reason:
            network = None
            show(f"no real partitions, a member that is cut off is frozen instead: {reason}")
        cluster = stack.enter_context(Cluster(context, environment=member_environment(seconds), network=network))
        Run(cluster, network, flags, show).endure(seconds)
