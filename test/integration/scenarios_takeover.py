"""Clients move from a live source to its standby, which then takes over. ./dev standby-test runs every version at the full rate,
and more rounds of faults."""
import contextlib
import datetime
import json
import os
import random
import subprocess
import time

from etcd_programs import ENVIRONMENT, endpoints, run_program, start_program
from harness import FAST, NET, RAFT_PORT, b64, check, metric, wait_for
from kube_apiservers import ApiServer, Controller
from scenarios_etcd_clients import APPLICATIONS
from standbys import Clients, Source, Standby, cut, link_to, put_many

RATE = int(os.environ.get("WHITEWATER_TAKEOVER_RATE", 300))
ROUNDS = int(os.environ.get("WHITEWATER_TAKEOVER_ROUNDS", 2))
KEYS = int(os.environ.get("WHITEWATER_TAKEOVER_KEYS", 5000))
# The machine's time for a flush of three members on one disk would say nothing about the standby.
SOURCE_FLAGS = ["--unsafe-no-fsync"]


def hold_ms(standby):
    """From the phase `holding` to `promoted`, at the member where that took longest."""
    def time_of(member, phase):
        line = [line for line in member.process.lines() if f"the phase is {phase}" in line][-1]
        return datetime.datetime.fromisoformat(json.loads(line)["ts"])
    timed = [member for member in standby.members if any("the phase is holding" in line for line in member.process.lines())]
    return max((time_of(member, "promoted") - time_of(member, "holding")).total_seconds() * 1000 for member in timed)


def check_taken_over(source, standby):
    check(source.is_fenced(), "two writers: the source takes a write")
    report = standby.report()
    check(report["phase"] == "promoted" and report["promoted_revision"] == source.store.revision(), f"{report}")


def take_over(context, kind):
    # On two cores, three members of etcd leave too little for the full rate. The scenarios `standby` and `faults` have three.
    with (Source(context, kind, 1, SOURCE_FLAGS if kind != "whitewater" else []) as source,
          Standby(context, source.urls()) as standby):
        standby.start()
        standby.wait_following()
        with Clients(source, standby, rate=RATE) as clients:
            clients.order("measure")
            refusal = standby.ask("promote", "--dry-run", code=4)
            check("did not come through" in refusal and "held/" in refusal, f"the check does not name the source's clients: {refusal}")
            standby.ask("forward", "on")
            for number in range(clients.count):
                clients.order(f"move {number}")
                time.sleep(1)
            standby.ask("verify")
            check(not source.alarms(), "following has raised an alarm")
            clients.order("promote")
            # On a slow machine a client may not have renewed its lease at the standby yet.
            done = wait_for("the promotion", lambda: (one := standby.attempt("promote")).returncode == 0 and one, 30)
            check(done.stdout.splitlines()[-1].startswith("Stop the source"), done.stdout)
            time.sleep(1)
            clients.order("done")
            time.sleep(6)  # longer than the leases that are held
            found = clients.verdict()
        check(not found["failures"], f"calls have failed: {found}")
        check_taken_over(source, standby)
        check(source.store.keys() == standby.store.keys(source.store.revision()), "the keys at the switch differ")
        context.figure("writes a second", round(found["writes_per_second"]))
        context.figure("lag at p99, ms", round(found["lag_p99_ms"]))
        context.figure("writes held, ms", round(hold_ms(standby)))
        context.figure("longest write around the promotion, ms", round(found["longest_write_ms"]))


def scenario_etcd_3_4(context):
    """Clients with leases, locks and watches move from etcd 3.4 one by one, and no call fails."""
    take_over(context, "3.4")


def scenario_etcd_3_5(context):
    """The same from etcd 3.5."""
    take_over(context, "3.5")


def scenario_etcd_3_6(context):
    """The same from etcd 3.6."""
    take_over(context, "3.6")


def scenario_etcd_3_7(context):
    """The same from etcd 3.7."""
    take_over(context, "3.7")


def scenario_whitewater(context):
    """The same from another Whitewater."""
    take_over(context, "whitewater")


def scenario_applications(context):
    """A lock, a leader election, configuration by watch and a lease keep their promises at a standby, and across its promotion."""
    with Source(context) as source, Standby(context, source.urls()) as standby, contextlib.ExitStack() as stack:
        standby.start()
        standby.ask("forward", "on")
        running = [start_program(context.folder / f"{name}.log", "applications", "-run", name, "-endpoints", endpoints(standby.members),
                                 "-seconds", "12") for name in APPLICATIONS]
        for program in running:
            stack.callback(program.kill)
        time.sleep(3)
        standby.ask("promote")
        source.kill()
        for program in running:
            check(program.child.wait(140) == 0, "\n".join(program.lines()[-5:]))


def scenario_kube_apiservers(context):
    """Two kube-apiservers move from etcd one after the other, and the standby takes over: no create fails, and nobody lists again."""
    with (ApiServer(context.folder, f"{NET}.220") as first, ApiServer(context.folder, f"{NET}.221") as second,
          Source(context) as source, Standby(context, source.urls()) as standby):
        servers = [first, second]
        for server in servers:
            server.start(source.urls())
        with Controller(servers) as controller:
            standby.start()
            standby.ask("forward", "on")
            for moving, staying in (servers, reversed(servers)):
                check("/registry/" in standby.ask("promote", "--dry-run", code=4), "the check does not see the API server")
                controller.use([staying])
                moving.process.stop(90)
                moving.start(",".join(f"http://{member.address}:{RAFT_PORT}" for member in standby.members))
                time.sleep(2)  # until the watch is past the version at which that server's cache begins
                controller.use(servers)
                time.sleep(2)
            standby.ask("verify")
            lines_before = [len(server.process.lines()) for server in servers]
            wait_for("the promotion", lambda: standby.attempt("promote").returncode == 0, 200, interval=5)
            source.kill()
            time.sleep(10)
            controller.check()
        for server, count in zip(servers, lines_before):
            again = [line for line in server.process.lines()[count:] if "reflector.go" in line or "cacher.go" in line or "etcd-client" in line]
            check(not again, f"kube-apiserver has noticed: {again[:3]}")
        context.figure("objects created", len(controller.created))


def scenario_there_and_back(context):
    """A larger store is loaded, compared and promoted. Then it goes back to etcd by a snapshot."""
    with Source(context, flags=SOURCE_FLAGS) as source, Standby(context, source.urls()) as standby:
        def timed(name, work):
            began = time.monotonic()
            work()
            context.figure(f"{name}, {KEYS} keys of 1 KB, s", round(time.monotonic() - began, 1))

        def go_back():
            run_program("etcdctl", "--endpoints", endpoints(standby.members[:1]), "snapshot", "save", context.folder / "back.db", seconds=300)
            run_program("etcdutl", "snapshot", "restore", str(context.folder / "back.db"), *back.identity_flags(back.hosts[0]))
            with back:
                back.store.put("after", "v")
                count = back.store.call("kv/range", key=b64("k"), range_end=b64("l"), count_only=True)["count"]
                check(int(count) == KEYS, f"{count} keys have come back")

        put_many(source.store, "k", KEYS, "v" * 1000)
        standby.start_unready()
        timed("start and load", standby.wait_following)
        timed("verify", lambda: check(f"All {KEYS} keys" in standby.ask("verify"), "verify has not seen each key"))
        standby.ask("promote")
        context.figure("longest turn of a reactor, ms",
                       round(1000 * max(metric(member, "whitewater_reactor_longest_turn_cpu_seconds") for member in standby.members)))
        source.kill()
        back = Source(context, first=205)
        timed("pause of the way back", go_back)


scenario_kube_apiservers.limit_seconds = scenario_there_and_back.limit_seconds = 600


class Round:
    """One takeover with one fault. The link has a round trip of 20 ms, so that each step lasts long enough to be hit."""

    STEPS = ["loading the source's snapshot", "checking", "the phase is holding", "the phase is holding", "the phase is fenced"]

    def __init__(self, rng, source, relays, standby):
        self.rng, self.source, self.relays, self.standby = rng, source, relays, standby
        self.step = rng.choice(self.STEPS)
        self.fault = rng.choice([self.kill_leader, self.kill_leader, self.kill_follower, self.kill_source_leader, self.kill_source_member,
                                 self.stall_link, self.cut_link])
        self.leader = self.source_leader = None

    def find_leaders(self):
        self.leader, self.source_leader = self.standby.leader(), self.source.leader()

    def kill(self, member):
        member.kill()
        time.sleep(self.rng.uniform(0, 2))
        member.start()

    def kill_leader(self):
        self.kill(self.leader)

    def kill_follower(self):
        self.kill(self.rng.choice([member for member in self.standby.members if member is not self.leader]))

    def kill_source(self, host):
        self.source.kill([host])
        time.sleep(self.rng.uniform(0, 2))
        self.source.start([host])

    def kill_source_leader(self):
        self.kill_source(self.source_leader)

    def kill_source_member(self):
        self.kill_source(self.rng.choice(self.source.hosts))

    def stall_link(self):
        """What was sent arrives late, when its sender has given up."""
        usual, self.relays.delay = self.relays.delay, self.rng.uniform(1, 6)
        time.sleep(0.5)
        self.relays.delay = usual

    def cut_link(self):
        with cut(self.relays):
            time.sleep(self.rng.uniform(0.5, 6))

    def strike_at(self, words):
        wait_for(f"the step {words!r}", lambda: self.standby.logged(words), 60, interval=0.005)
        if self.leader is None:
            self.leader = next(member for member in self.standby.members if any(words in line for line in member.process.lines()))
        time.sleep(self.rng.uniform(0, 0.12))
        self.fault()

    def run(self):
        """Returns what became of the first promotion. One client stays at the source, and writes until the fence."""
        source, standby = self.source, self.standby
        with Clients(source, standby, count=3, rate=150, ttl=60) as clients:
            self.source_leader = source.leader()
            standby.start_unready()
            if self.step.startswith("loading"):
                self.strike_at(self.step)
            standby.wait_ready()
            standby.wait_following()
            standby.ask("forward", "on")
            for order in ("move 0", "move 1", "promote"):
                clients.order(order)
            self.find_leaders()
            with subprocess.Popen(standby.command("promote", "--despite-clients"), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                  env=ENVIRONMENT) as first:
                if self.step == "checking":
                    time.sleep(self.rng.uniform(0, 3.5))
                    self.fault()
                elif not self.step.startswith("loading"):
                    self.strike_at(self.step)
                said = first.communicate(timeout=120)[0]
            if first.returncode == 4:
                check(standby.report()["phase"] != "promoted", f"the command says that nothing has happened: {said}")
            wait_for("a promotion", lambda: standby.attempt("promote", "--despite-clients").returncode == 0, 90)
            clients.order("move 2")
            time.sleep(1)
            clients.verdict()
        check_taken_over(source, standby)
        return "promoted" if first.returncode == 0 else "undone" if "undone" in said else "repeated"


def scenario_faults(context):
    """A member of either side is killed at a random step, or the link is cut: nothing is lost, and there are never two writers."""
    for _ in range(ROUNDS):
        seed = int(os.environ.get("WHITEWATER_TAKEOVER_SEED", random.randrange(1 << 32)))
        with Source(context, count=3, flags=SOURCE_FLAGS) as source:
            with link_to(source, 0.02) as (relays, urls), Standby(context, urls, environment=FAST) as standby:
                one = Round(random.Random(seed), source, relays, standby)
                print(f"    seed {seed}: {one.fault.__name__} at {one.step!r}", end="", flush=True)
                print(f": {one.run()}")


scenario_faults.limit_seconds = 200 * ROUNDS
