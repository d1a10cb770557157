"""One round of ./dev nemesis: a new cluster under the clients of test/compat/nemesis, what the faults have done to it, and what the
guarantees promise in that state."""
import collections
import contextlib
import dataclasses
import itertools
import os
import pathlib
import select
import shutil
import signal
import struct
import subprocess
import time
import types
from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

import damage
import netns
from disk import Disk
from etcd_programs import ENVIRONMENT as CLIENTS_ENVIRONMENT, endpoints
from harness import Cluster, Failure, Member, check, wait_for
from mending import LiveOptions, state_of
from scenarios_membership import QUICK, roles, voters
from trial import ENVIRONMENT, Trial, last_words, say

FOUNDERS, MEMBERS_MAX = 3, 5
PROGRESS_SECONDS = 30
SETTLE_SECONDS = 90
VERDICT_SECONDS = 420  # more than the clients give the model
VOLUME_MEGABYTES = 192
LOG_MEGABYTES = 16
REMOVED = 8  # a member's exit code
OPTIONS = {**ENVIRONMENT, **QUICK, "WHITEWATER_LOG_BUDGET_BYTES": f"{LOG_MEGABYTES}MiB", "WHITEWATER_REPAIRS_PER_DAY_MAX": "1000",
           "WHITEWATER_WATCH_PROGRESS_INTERVAL_MS": "500"}


def names(members: Iterable[Member]) -> str:
    return ", ".join(sorted(member.name for member in members))


def may_need_snapshot(log: list[damage.Segment], donor: list[damage.Segment]) -> bool:
    """Returns true if `log` ends before the newest segment of `donor` begins.

    The log budget is so small here that a leader releases all older segments, even if an absent member still needs them."""
    return bool(log and donor) and max(log[-1].last_index + 1, log[-1].base_index) < donor[-1].base_index


class Host(NamedTuple):
    """A namespace of the network in which no member runs."""
    ordinal: int
    address: str


@dataclasses.dataclass
class Condition:
    """What the faults have done to the members. Disks count as harmed until the cluster has settled."""
    configurations: list[set[Member]]  # the sets of voters that may be in force
    away: set[Member] = dataclasses.field(default_factory=set)  # ended or paused
    cuts: set[frozenset[Member]] = dataclasses.field(default_factory=set)  # pairs of which one does not hear the other
    narrow: set[frozenset[Member]] = dataclasses.field(default_factory=set)  # pairs between which large packets are lost
    narrow_inward: set[Member] = dataclasses.field(default_factory=set)  # members that receive no large packets
    narrow_outward: set[Member] = dataclasses.field(default_factory=set)  # members whose large packets are lost
    bad_log: set[Member] = dataclasses.field(default_factory=set)  # it is damaged, old or gone
    bad_store: set[Member] = dataclasses.field(default_factory=set)
    full: set[Member] = dataclasses.field(default_factory=set)  # its volume
    jammed: set[Member] = dataclasses.field(default_factory=set)  # its log may take no more entries, not even a new leader's first
    behind: set[Member] = dataclasses.field(default_factory=set)  # it may need a snapshot
    joining: set[Member] = dataclasses.field(default_factory=set)
    leaving: set[Member] = dataclasses.field(default_factory=set)
    unreachable: set[Member] = dataclasses.field(default_factory=set)  # for the clients
    lossy: set[Member] = dataclasses.field(default_factory=set)  # its link to the clients loses some packets
    delayed: set[Member] = dataclasses.field(default_factory=set)  # some of its links; the network has one delay at a time
    # These three sets only grow during an episode.
    interrupted: set[Member] = dataclasses.field(default_factory=set)  # at some time it did not have to take renewals
    mute: set[Member] = dataclasses.field(default_factory=set)  # at some time it could not send its clients away
    hung_up: set[Member] = dataclasses.field(default_factory=set)  # it has ended connections, and the clients may have missed that

    def are_linked(self, members: Iterable[Member]) -> bool:
        return not any(frozenset(pair) in self.cuts | self.narrow for pair in itertools.combinations(members, 2))

    def majorities(self) -> Iterator[set[Member]]:
        """Those that must serve: they run, reach each other and have whole logs, and one of them has a store for the others."""
        able = set.union(*self.configurations) - self.away - self.bad_log - self.jammed - self.joining - (self.behind & self.full)
        for size in range(1, len(able) + 1):
            for group in map(set, itertools.combinations(able, size)):
                is_majority = all(2 * len(group & voting) > len(voting) for voting in self.configurations)
                has_store = not group & self.bad_store or group - self.bad_store - self.behind - self.leaving
                if is_majority and has_store and self.are_linked(group):
                    yield group

    def in_touch(self) -> set[Member]:
        """The members of these majorities, and all that one of them reaches."""
        core = set().union(*self.majorities())
        return {member for member in set.union(*self.configurations) - self.away if any(self.are_linked({member, one}) for one in core)}

    def may_keep_leading(self) -> set[Member]:
        """Returns the members that may keep the leadership although no large packet reaches them, as an etcd leader does.

        Such a leader needs a follower without clients. That follower forwards no large write, so its acknowledgements arrive.
        If no large packet leaves the leader either, it must also have no clients itself, because it could not replicate their large writes."""
        without_clients = self.bad_store | self.unreachable
        return {member for member in self.narrow_inward - self.away
                if without_clients - {member} and (member not in self.narrow_outward or member in self.unreachable)}

    def promise(self) -> tuple[set[Member], bool]:
        """The members that must serve, and whether each must. Where only some links are cut, a member may not reach the leader."""
        touching = self.in_touch()
        if not self.are_linked(touching):
            return touching, False
        if touching and (staying := self.may_keep_leading()):
            return touching | staying, False
        serving = set().union(*self.majorities()) - self.bad_store - self.leaving
        # The log of a member with a full volume may stop growing, and the others go on without it.
        return (serving - self.full, True) if serving - self.full else (serving, False)

    def note_hang_up(self, members: Iterable[Member]) -> None:
        """A reset is sent only once. If it is lost, a client without keep-alives waits on a dead connection, at etcd too."""
        self.interrupted |= set(members)
        self.hung_up |= set(members) & (self.unreachable | self.lossy | self.delayed)

    def note_risks(self) -> None:
        """Records what the present state excuses. With whole links an unharmed member takes renewals whenever the leases' time runs."""
        self.note_hang_up(self.away | self.bad_store)  # a repair of the store can close the clients' connections
        self.interrupted |= self.bad_log | self.full | self.jammed | self.behind | self.unreachable
        self.mute |= self.unreachable
        if self.cuts or self.narrow:
            serving, of_each = self.promise()
            self.interrupted |= set.union(*self.configurations) - (serving if of_each else set())


class Clients:
    """The program test/compat/nemesis. It ends when its input does."""

    def __init__(self, program: pathlib.Path, folder: pathlib.Path, namespace: str, members: list[Member], watch: Callable[[], None]) -> None:
        self.watch = watch
        command = [shutil.which("ip", path=netns.PATH), "netns", "exec", namespace, program, "--endpoints", endpoints(members),
                   f"--patience={PROGRESS_SECONDS}s"]
        self.child = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                      errors="replace", bufsize=1,
                                      env={**CLIENTS_ENVIRONMENT, "RESULTS_DIR": str(folder)}, start_new_session=True)

    def close(self) -> None:
        self.child.kill()
        self.child.communicate()

    def order(self, words: str, members: Iterable[Member]) -> str:
        """Why it has failed; empty if it has not."""
        check(self.child.poll() is None, "the clients have ended")
        self.child.stdin.write(f"{words} {endpoints(members)}\n")
        wait_for(f"the clients' answer to `{words}`", lambda: self.watch() or select.select([self.child.stdout], [], [], 0.2)[0],
                 5 * PROGRESS_SECONDS, interval=0)
        answer = self.child.stdout.readline().strip()
        check(answer == "ok" or answer.startswith("failed: "), f"the clients have ended: {answer}")
        return "" if answer == "ok" else answer.removeprefix("failed: ")

    def finish(self, members: Iterable[Member]) -> tuple[bool, str]:
        """Whether the history has passed, and what the judge says."""
        try:
            output = self.child.communicate(f"finish {endpoints(members)}\n", VERDICT_SECONDS)[0]
        except subprocess.TimeoutExpired:
            return False, f"no verdict within {VERDICT_SECONDS} s"
        # An order that a failure has interrupted is answered first.
        return self.child.returncode == 0, output.removeprefix("ok\n").removesuffix("PASS\n").strip()


class Stage:
    """A context manager. Each member has a network namespace and a volume. The clients share a further namespace, so faults on their links
    spare the stage's own requests, which come from the hub. If the block fails, the trial's folder keeps the evidence."""

    def __init__(self, trial: Trial, clients_program: pathlib.Path) -> None:
        self.trial, self.clients_program = trial, clients_program
        self.started: set[Member] = set()  # these must not end by themselves
        self.log_bytes_at_start: dict[Member, int] = {}
        self.disk_of: dict[Member, Disk] = {}
        self.volumes: dict[Member, pathlib.Path] = {}
        self.options: dict[Member, LiveOptions] = {}
        self.copies: dict[str, list[pathlib.Path]] = {}  # of data directories, by the member's id
        self.checked: collections.Counter[str] = collections.Counter()  # the holders' leases and watches

    def __enter__(self) -> "Stage":
        with contextlib.ExitStack() as stack:
            self.disks = stack.enter_context(contextlib.ExitStack())
            self.network = stack.enter_context(netns.Network(MEMBERS_MAX + 1))
            self.cluster = stack.enter_context(Cluster(self.trial, MEMBERS_MAX, expect=FOUNDERS, environment=OPTIONS, network=self.network))
            self.clients_host = Host(MEMBERS_MAX, self.network.address(MEMBERS_MAX))
            self.founders = self.cluster.members[:FOUNDERS]
            self.members = list(self.founders)
            self.now = Condition([set(self.members)])
            self.cluster.dns.serve(range(FOUNDERS))
            self.start(*self.members)
            self.cluster.wait_ready(self.members)
            self.clients = Clients(self.clients_program, self.trial.folder, self.network.names[MEMBERS_MAX], self.cluster.members, self.watch)
            stack.callback(self.clients.close)
            failure = self.clients.order("begin", self.members[:1])
            check(not failure, f"the first write: {failure}")
            self.stack = stack.pop_all()
        return self

    def __exit__(self, kind, *_) -> None:
        with self.stack:
            if kind and issubclass(kind, Exception):
                self._keep_evidence()

    def ask_doctor(self) -> None:
        for member in filter(Member.is_running, self.present()):
            with contextlib.suppress(Failure):
                (self.trial.folder / f"doctor-{member.name}.txt").write_text(self.command("doctor", at=[member], seconds=15).stdout)

    def _keep_evidence(self) -> None:
        for member in self.volumes:
            member.kill()
            if member.log.exists():
                shutil.copy(member.log, self.trial.folder)
            with contextlib.suppress(OSError):
                self.copy_data(member, self.trial.folder / member.name)

    def count_in_logs(self, text: str) -> int:
        return sum(member.log.read_text(errors="replace").count(text) for member in self.volumes)

    def note(self, text: str, is_shown: bool = True) -> None:
        """With the time as the members' logs have it."""
        now = time.time()
        line = f"{time.strftime('%H:%M:%S', time.gmtime(now))}.{int(now % 1 * 1000):03}  {text}"
        if is_shown:
            say(line)
        with open(self.trial.folder / "schedule.log", "a") as schedule:
            print(line, file=schedule)

    def _give_volume(self, member: Member) -> None:
        disk = self.disks.enter_context(Disk(self.trial.folder, f"volume-{member.ordinal}", VOLUME_MEGABYTES, make=("mkfs.ext4", "-qF", "-m0")))
        disk.attach(member)
        self.disk_of[member] = disk
        # It is mounted for the member alone. The descriptor outlasts the disk's helper, which ends when it is not used.
        root = os.open(f"/proc/{disk.helper.pid}/root{disk.folder}", os.O_RDONLY | os.O_CLOEXEC)
        self.disks.callback(os.close, root)
        self.volumes[member] = pathlib.Path(f"/proc/self/fd/{root}")
        folder = self.cluster.folder / f"{member.name}-options"
        folder.mkdir()
        self.options[member] = LiveOptions(types.SimpleNamespace(folder=folder, environment=member.environment))

    def frozen(self, member: Member) -> contextlib.AbstractContextManager:
        return self.disk_of[member].frozen()

    def data(self, member: Member) -> pathlib.Path:
        return self.volumes[member] / member.data_dir.name

    def copy_data(self, member: Member, target: pathlib.Path) -> None:
        shutil.copytree(self.data(member), target, ignore=shutil.ignore_patterns("reserve"))  # a start makes it again

    def wipe(self, member: Member) -> None:
        shutil.rmtree(self.data(member))

    def start(self, *members: Member) -> None:
        for member in members:
            if member not in self.volumes:
                self._give_volume(member)
            self.log_bytes_at_start[member] = member.log.stat().st_size if member.log.exists() else 0
            member.start(*self.trial.flags)
            self.started.add(member)
            self.now.away.discard(member)

    def is_starting(self, member: Member) -> bool:
        """Returns true if the member's process runs, but has not yet taken its place in the cluster."""
        return member in self.started and b"in the cluster: " not in member.log.read_bytes()[self.log_bytes_at_start[member]:]

    @staticmethod
    def send(number: int, *members: Member) -> None:
        for member in members:
            member.process.child.send_signal(number)

    def end(self, *members: Member, by: int = signal.SIGKILL) -> None:
        """At the same moment."""
        self.watch()
        self.send(by, *members)
        self.started -= set(members)
        self.now.away |= set(members)
        self.now.note_risks()
        for member in members:
            code = member.wait_exit(PROGRESS_SECONDS)
            check(code == (-by if by == signal.SIGKILL else 0) or self._was_removed(member), f"after {signal.Signals(by).name}, {last_words(member)}")

    def _was_removed(self, member: Member) -> bool:
        """A member that takes itself for a copy ends with the same code."""
        return member in self.now.leaving and member.process.child.returncode == REMOVED and "removed" in member.last_lines()

    def watch(self) -> None:
        for member in self.started:
            if not member.is_running():
                check(self._was_removed(member), last_words(member))
                self.now.away.add(member)
        self.now.note_risks()

    def sleep(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            time.sleep(min(left, 0.2))
            self.watch()

    def wait(self, what: str, probe: Callable[[], object], seconds: float = SETTLE_SECONDS) -> None:
        wait_for(what, lambda: self.watch() or probe(), seconds, interval=0.1)

    def command(self, *words: str, at: Iterable[Member], seconds: float = SETTLE_SECONDS) -> subprocess.CompletedProcess:
        try:
            return subprocess.run([self.trial.binary, *words, "--endpoints", endpoints(at)], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                  stderr=subprocess.STDOUT, text=True, timeout=seconds)
        except subprocess.TimeoutExpired:
            raise Failure(f"`whitewater {' '.join(words)}` has not ended within {seconds} s") from None

    def present(self) -> list[Member]:
        return [member for member in self.members if member not in self.now.away]

    def leader(self) -> Member | None:
        """One that says so."""
        for member in self.present():
            reply = member.get("/metrics", timeout=1)
            if reply and b"\netcd_server_is_leader 1" in reply.body:
                return member
        return None

    def expect(self, what: str, members: Iterable[Member], of_each: bool = True) -> None:
        """`what` is "write" or "read". Nothing can be asked of a member that the clients do not reach."""
        members = set(members)
        if members <= self.now.unreachable or members & self.now.unreachable and not of_each:
            return
        members -= self.now.unreachable
        failure = self.clients.order(f"{what} {'each' if of_each else 'any'}", members)
        check(not failure, f"no progress: no {what} for {PROGRESS_SECONDS} s, although {'each' if of_each else 'one'} of {names(members)} "
              f"must serve ({failure})")

    def _note_members_behind(self) -> None:
        """A member with a damaged store can pass on only the entries that its log still holds, because it cannot send a snapshot."""
        for donor, member in itertools.product(self.now.bad_store - self.now.bad_log, self.volumes):
            with contextlib.suppress(FileNotFoundError, struct.error):  # A segment file is being created or replaced.
                if member is not donor and may_need_snapshot(damage.segments(self.data(member)), damage.segments(self.data(donor))):
                    self.now.behind.add(member)

    def expect_progress(self) -> None:
        """Whatever is promised now."""
        self._note_members_behind()
        members, of_each = self.now.promise()
        for what in () if not members else ("read",) if self.now.full else ("write", "read"):
            self.expect(what, members, of_each)

    def hold(self) -> None:
        """Before the faults of an episode, new clients of the founders begin to watch a quiet key and to renew a lease."""
        failure = self.clients.order("hold", self.founders)
        check(not failure, f"before the faults: {failure}")

    def _check_holders(self, past: Condition) -> None:
        """The client with all endpoints may have its streams at any founder."""
        founders = set(self.founders)
        for what, complaint, of_each, of_all in (
                ("leases", "a renewed lease is lost", founders - past.interrupted, founders - past.interrupted and not founders & past.mute),
                ("watches", "a quiet watch does not go on", founders - past.hung_up, not founders & past.hung_up)):
            self.note(f"  {what} to check: at {names(of_each) or 'no single endpoint'}{', and with all' if of_all else ''}", is_shown=False)
            self.checked[f"checked {what}"] += len(of_each) + bool(of_all)
            failure = of_each and self.clients.order(f"{what} each", of_each) or of_all and self.clients.order(f"{what} all", self.founders)
            check(not failure, f"{complaint}: {failure}")

    def _has_its_voters(self, member: Member) -> bool:
        with contextlib.suppress(Failure):
            return len(member.table()) == len(self.members) and roles(member) == voters(*range(len(self.members)))
        return False

    def settle(self) -> None:
        """After all faults have ended: every member is whole, votes and serves, and the holders have kept what was promised to them."""
        for member in self.members:
            self.wait(f"{member.name} is ready and whole, and sees {len(self.members)} voters",
                      lambda: member.is_ready() and state_of(member) == "whole" and self._has_its_voters(member))
        if self.now.bad_log or self.now.bad_store:
            self.check_disks()
        past, self.now = self.now, Condition([set(self.members)])
        self.expect_progress()
        self._check_holders(past)

    def check_disks(self) -> None:
        """Damage that nobody has read yet must not add to that of the next faults. A pass ends at the first damage, so it is repeated."""
        def is_whole() -> bool:
            nonlocal output
            output = self.command("check", at=self.members).stdout
            return output.count("whole and equal") == len(self.members) and all(map(self._has_its_voters, self.members))
        output = ""
        try:
            self.wait("`whitewater check` finds all members whole and equal", is_whole)
        except Failure as failure:
            raise Failure(f"{failure}\n{output}") from None
