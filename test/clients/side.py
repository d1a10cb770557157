"""One side of a run of ./dev clients-test: a cluster of one system, its clients and the row's fault, in network namespaces of their own."""
import contextlib
import http.client
import json
import os
import pathlib
import select
import shutil
import signal
import subprocess
import threading
import time

import netns
import table
import weather
from disk import Disk
from harness import LIBC, PR_SET_PDEATHSIG, ROOT, Client, Failure, Process, b64, check, unb64, wait_for

HERE = pathlib.Path(__file__).resolve().parent
PYTHON = "/usr/bin/python3"  # Debian's, which has the library etcd3
NODE_MODULES = ROOT / ".deps/npm/node_modules"
PORT, PEER_PORT = 2379, 2380
SERVICE_ADDRESS = "10.90.200.1"
WATCH_KEY = "quiet"
START_SECONDS_MAX = 90
SETUP_SECONDS = 4  # from the plan to the first call, unless the clients of either side need longer
CALM_SECONDS = 2  # from the first call to the fault
CHANGE_SECONDS = 5  # from the end of the fault to the change of the watched key
STOP_SECONDS = 10  # from the start of the fault "slow-then-stop" to the stop
LATE_SECONDS_MAX = 1  # A fault that begins or ends later than this leaves the run without a result.
# So do members that wait for a core so many times as long as they run, if less than this share of the machine's CPU is spare.
STARVATION_MAX, SPARE_CPU_MIN = 20, 0.03
# The readiness probe of the Helm chart has these settings.
PROBE_SECONDS, PROBE_FAILURES = 2, 3


class Crash(Failure):
    """A member has ended by itself."""


def sleep_until(seconds):
    time.sleep(max(0, seconds - time.time()))


def cpu_ticks():
    """The machine's spare CPU time so far, which includes that of processes at a low priority, and its whole CPU time."""
    user, nice, system, idle, iowait, *others = map(int, pathlib.Path("/proc/stat").read_text().split()[1:9])
    return nice + idle + iowait, user + nice + system + idle + iowait + sum(others)


class Host:
    """A namespace of the network, with a member or with the clients of one column."""

    def __init__(self, network, ordinal):
        self.ordinal, self.address, self.before_exec = ordinal, network.address(ordinal), []
        self.endpoint, self.peer_url = f"{self.address}:{PORT}", f"http://{self.address}:{PEER_PORT}"
        self.process = self.data_dir = None
        network.join(self)

    def ask(self, path, message=None, seconds=5):
        """The reply if its status is 200, and else None. The request comes from the hub, whose links no fault touches."""
        with contextlib.closing(Client(self.address, PORT, seconds)) as client, contextlib.suppress(OSError, http.client.HTTPException):
            reply = client.get(path) if message is None else client.call(path, message)
            return reply if reply.status == 200 else None
        return None

    def status(self):
        return wait_for(f"the status of member {self.ordinal}", lambda: self.ask("/v3/maintenance/status", {}), 20, 0.2).json

    def leads(self):
        status = self.status()
        return status.get("leader") == status["header"]["member_id"]


class Program:
    """The clients of one column. They have an address of their own, because a member may judge a connection by the others of its address."""

    def __init__(self, column, command, host, folder):
        def prepare():
            LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
            for step in host.before_exec:
                step()
        self.column, self.log = column, folder / f"{column}-clients.log"
        with open(self.log, "wb") as log:
            self.child = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True, preexec_fn=prepare,
                                          env={"PATH": netns.PATH, "NODE_PATH": str(NODE_MODULES)}, start_new_session=True)

    def close(self):
        self.child.kill()
        self.child.wait()

    def tell(self, **message):
        print(json.dumps(message), file=self.child.stdin, flush=True)

    def line(self, what, until):
        is_there = select.select([self.child.stdout], [], [], max(0, until - time.time()))[0]
        line = self.child.stdout.readline() if is_there else ""
        check(line, f"{what}: {'the clients have ended' if is_there else 'not in time'}; see {self.log.name}")
        return line


class Side(contextlib.ExitStack):
    """Member 0 is the victim. The last member leads, unless the victim does."""

    def __init__(self, row, server, go_clients, network_threads, folder):
        super().__init__()
        self.row, self.server, self.go_clients, self.network_threads, self.folder = row, server, go_clients, network_threads, folder
        self.stopped = None

    def start_members(self):
        self.network = self.enter_context(netns.Network(self.row.members + len(table.COLUMNS)))
        self.members = [Host(self.network, ordinal) for ordinal in range(self.row.members)]
        self.clients = {column: Host(self.network, ordinal) for ordinal, column in enumerate(table.COLUMNS, self.row.members)}
        self.victim, self.witness = self.members[0], self.members[-1]
        self.callback(shutil.rmtree, self.folder / "data", ignore_errors=True)
        for member in self.members:
            member.data_dir = self.folder / f"data/{member.ordinal}"
        (self.folder / "data").mkdir()
        if self.row.fault == "disk":
            self.disk = self.enter_context(Disk(self.folder / "data", "volume", megabytes=1024))
            self.disk.attach(self.victim)
        cluster = ",".join(f"m{member.ordinal}={member.peer_url}" for member in self.members)
        for member in self.members:
            command = [self.server, f"--name=m{member.ordinal}", f"--data-dir={member.data_dir}", f"--initial-cluster={cluster}",
                       f"--listen-peer-urls={member.peer_url}", f"--initial-advertise-peer-urls={member.peer_url}",
                       f"--listen-client-urls=http://{member.endpoint}", f"--advertise-client-urls=http://{member.endpoint}"]
            member.process = Process(command, self.folder / f"member-{member.ordinal}.log",
                                     {"PATH": netns.PATH, "WHITEWATER_NETWORK_THREADS": str(self.network_threads)}, member.before_exec)
            self.callback(member.process.kill)
        wait_for("all members are ready", lambda: self.check_members() or all(member.ask("/readyz") for member in self.members),
                 START_SECONDS_MAX, 0.3)
        self.put("constant")
        self.leader = self.victim if self.row.victim == "leader" else self.witness
        wait_for(f"member {self.leader.ordinal} leads", self.move_leadership, 30, 0.5)

    def move_leadership(self):
        target = self.leader.status()["header"]["member_id"]
        for member in self.members:
            if member is not self.leader and member.leads():
                member.ask("/v3/maintenance/transfer-leadership", {"targetID": target})
        return self.leader.leads()

    def check_members(self):
        for member in self.members:
            if member is not self.stopped and not member.process.is_running():
                raise Crash(f"member {member.ordinal} has ended with code {member.process.child.returncode}")

    def put(self, key):
        wait_for(f"a put of {key}", lambda: self.witness.ask("/v3/kv/put", {"key": b64(key), "value": b64("value")}, 2), 15, 0.2)

    def start_programs(self):
        python = [PYTHON, "-B", HERE / "python_clients.py"]
        commands = {"python": python, "json": python, "node": ["node", HERE / "node_clients.js"]}
        self.programs = [self.enter_context(contextlib.closing(Program(column, commands.get(column, [self.go_clients]), host, self.folder)))
                         for column, host in self.clients.items()]
        for program in self.programs:
            program.line("loading", time.time() + START_SECONDS_MAX)

    def endpoints_of(self, column):
        if column == "go-all":
            # A client that listed a third member would never have to come back to the slow one.
            return [member.endpoint for member in (self.members[:2] if self.row.fault == "slow-then-stop" else self.members)]
        return [f"{SERVICE_ADDRESS}:{PORT}" if column == "go-balancer" else self.victim.endpoint]

    def balance(self, members):
        self.network.balance(self.clients["go-balancer"], SERVICE_ADDRESS, members)

    def start_probes(self, end):
        """From now on the balancer follows the members' readiness, as a Service follows the kubelets' probes."""
        ready, lock, is_over = set(self.members), threading.Lock(), threading.Event()

        def probe(member):
            failures = 0
            while not is_over.is_set() and (began := time.time()) < end:
                failures = 0 if member.ask("/readyz", seconds=PROBE_SECONDS) else failures + 1
                is_ready = failures < PROBE_FAILURES and member is not self.stopped
                with lock:
                    if is_ready != (member in ready):
                        (ready.add if is_ready else ready.remove)(member)
                        self.balance([one for one in self.members if one in ready])
                        self.note(f"member {member.ordinal} is {'ready' if is_ready else 'not ready'}")
                is_over.wait(began + PROBE_SECONDS - time.time())
        self.balance(self.members)
        for member in self.members:
            thread = threading.Thread(target=probe, args=(member,))
            thread.start()
            self.callback(thread.join)
            self.callback(is_over.set)

    def note(self, text):
        with open(self.folder / "timeline.log", "a") as log:
            print(f"{time.strftime('%T')} second {time.time() - self.begin:5.1f}: {text}", file=log)

    def ways(self):
        if self.row.links == "clients":
            pairs = [(client, member) for client in self.clients.values() for member in self.members]
        else:
            pairs = [(self.victim, other) for other in self.members[1:] + list(self.clients.values()) * (self.row.links == "both")]
        return pairs + [pair[::-1] for pair in pairs]

    @contextlib.contextmanager
    def slow_then_stop(self):
        with self.network.delayed(self.row.amount, *self.ways()):
            stop = threading.Timer(STOP_SECONDS, self.stop_member, [self.members[1]])
            stop.start()
            try:
                yield
            finally:
                stop.cancel()

    def stop_member(self, member):
        self.stopped = member
        os.kill(member.process.pid, signal.SIGTERM)
        self.note(f"member {member.ordinal} gets SIGTERM")

    def fault(self):
        return {"none": contextlib.nullcontext,
                "loss": lambda: self.network.lossy(self.row.amount, *self.ways()),
                "outage": lambda: self.network.dropped(*self.ways()),
                "delay": lambda: self.network.delayed(self.row.amount, *self.ways()),
                "mtu": lambda: self.network.narrowed(self.row.amount, *self.ways()),
                "disk": lambda: self.disk.frozen(),
                "throttle": lambda: weather.stuttering(self.victim.process.pid, *weather.THROTTLE),
                "slow-then-stop": self.slow_then_stop}[self.row.fault]()

    def check_punctual(self, what, due):
        self.note(what)
        check(time.time() - due <= LATE_SECONDS_MAX, f"{what} {time.time() - due:.1f} s late; the machine is too busy for so many --jobs")

    def check_not_starved(self, ticks_before):
        """On a machine that is too busy etcd loses many calls without any fault, and every cell would pass."""
        ran = waited = 0
        for member in self.members:
            for file in pathlib.Path(f"/proc/{member.process.pid}/task").glob("*/schedstat"):
                with contextlib.suppress(OSError):
                    fields = file.read_text().split()
                    ran, waited = ran + int(fields[0]), waited + int(fields[1])
        spare, whole = (now - before for now, before in zip(cpu_ticks(), ticks_before))
        text = f"{spare / whole:.0%} of the CPU was spare, and the members waited for a core {waited / max(ran, 1):.1f} times as long as they ran"
        self.note(text)
        check(waited <= STARVATION_MAX * ran or spare >= SPARE_CPU_MIN * whole, f"{text}; the machine is too busy for so many --jobs")

    def play(self, meet):
        """Returns the reports of all clients. The two sides take their locks at the same time, and begin their calls at the same time."""
        meet()
        earliest, ticks = time.time() + SETUP_SECONDS, cpu_ticks()
        calls = table.calls_of(CALM_SECONDS + self.row.seconds + self.row.recovery_seconds)
        for program in self.programs:
            clients = table.clients_of(program.column, self.endpoints_of(program.column), self.row.deadlines)
            program.tell(calls=calls, watch_key=WATCH_KEY, clients=clients)
        for program in self.programs:
            program.line("opening the watches and taking the locks", earliest + START_SECONDS_MAX)
        meet()
        self.begin = max(earliest, time.time() + 1)
        strike = self.begin + CALM_SECONDS
        heal = strike + self.row.seconds
        end = self.begin + len(calls) + max(self.row.deadlines)
        for program in self.programs:
            program.tell(begin=self.begin, end=end)
        self.start_probes(end)
        sleep_until(strike - 0.5)
        check(self.leader.leads(), "the leadership has moved before the fault")
        sleep_until(strike)
        with self.fault():
            self.check_punctual("the fault begins", strike)
            sleep_until(heal)
        self.check_punctual("the fault ends", heal)
        sleep_until(heal + CHANGE_SECONDS)
        self.put(WATCH_KEY)
        self.note("the watched key has changed")
        # The holders renew until their reports, so the keys are read before that.
        sleep_until(end - 2)
        held = self.held_locks()
        report = {name: outcome for program in self.programs for name, outcome in json.loads(program.line("the report", end + 30)).items()}
        for name, outcome in report.items():
            if outcome["lock"] == "ok" and f"lock/{name}" not in held:
                outcome["lock"] = "the key is gone, and its holder does not know"
        self.check_not_starved(ticks)
        return report

    def held_locks(self):
        request = {"key": b64("lock/"), "range_end": b64("lock0")}
        reply = wait_for("a list of the locks", lambda: self.witness.ask("/v3/kv/range", request, 2), 5, 0.2)
        return {unb64(pair["key"]) for pair in reply.json.get("kvs", [])}

    def run(self, meet):
        """`meet` returns when the other side has called it too."""
        self.start_members()
        self.balance([self.victim])
        self.start_programs()
        # This process carries the delayed packets and times the faults. At the usual priority a busy machine would add seconds to a
        # delay. The members and the clients have been started, so they do not inherit the priority.
        try:
            os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(1))
        except PermissionError:
            with contextlib.suppress(PermissionError):
                os.nice(-20)
        try:
            return self.play(meet)
        finally:
            self.check_members()
