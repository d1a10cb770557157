"""One round of ./dev nemesis: a new cluster under the clients of test/compat/nemesis, what the faults have done to it, and what the
guarantees promise in that state."""
import contextlib
import dataclasses
import itertools
import os
import pathlib
import select
import shutil
import signal
import subprocess
import time
import types
from collections.abc import Callable, Iterable, Iterator

import netns
from disk import Disk
from etcd_programs import ENVIRONMENT as CLIENTS_ENVIRONMENT, endpoints
from harness import Failure, Member, check, wait_for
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


@dataclasses.dataclass
class Condition:
    """What the faults have done to the members. Disks count as harmed until the cluster has settled."""
    configurations: list[set[Member]]  # the sets of voters that may be in force
    away: set[Member] = dataclasses.field(default_factory=set)  # ended or paused
    cuts: set[frozenset[Member]] = dataclasses.field(default_factory=set)  # pairs of which one does not hear the other
    bad_log: set[Member] = dataclasses.field(default_factory=set)  # it is damaged, old or gone
    bad_store: set[Member] = dataclasses.field(default_factory=set)
    full: set[Member] = dataclasses.field(default_factory=set)  # its volume
    jammed: set[Member] = dataclasses.field(default_factory=set)  # its log may take no more entries, not even a new leader's first
    behind: set[Member] = dataclasses.field(default_factory=set)  # it may need a snapshot
    joining: set[Member] = dataclasses.field(default_factory=set)
    leaving: set[Member] = dataclasses.field(default_factory=set)

    def are_linked(self, members: Iterable[Member]) -> bool:
        return not any(frozenset(pair) in self.cuts for pair in itertools.combinations(members, 2))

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

    def promise(self) -> tuple[set[Member], bool]:
        """The members that must serve, and whether each must. Where only some links are cut, a member may not reach the leader."""
        touching = self.in_touch()
        if not self.are_linked(touching):
            return touching, False
        serving = set().union(*self.majorities()) - self.bad_store - self.leaving
        # The log of a member with a full volume may stop growing, and the others go on without it.
        return (serving - self.full, True) if serving - self.full else (serving, False)


class Clients:
    """The program test/compat/nemesis. It ends when its input does."""

    def __init__(self, program: pathlib.Path, folder: pathlib.Path, members: list[Member], watch: Callable[[], None]) -> None:
        self.watch = watch
        self.child = subprocess.Popen([program, "--endpoints", endpoints(members), f"--patience={PROGRESS_SECONDS}s"], stdin=subprocess.PIPE,
                                      stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", bufsize=1,
                                      env={**CLIENTS_ENVIRONMENT, "RESULTS_DIR": str(folder)}, start_new_session=True)

    def close(self) -> None:
        self.child.kill()
        self.child.communicate()

    def order(self, words: str, members: Iterable[Member]) -> str:
        """Why it has failed; empty if it has not."""
        check(self.child.poll() is None, "the clients have ended")
        self.child.stdin.write(f"{words} {endpoints(members)}\n")
        wait_for(f"the clients' answer to `{words}`", lambda: self.watch() or select.select([self.child.stdout], [], [], 0.2)[0],
                 2 * PROGRESS_SECONDS, interval=0)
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
    """A context manager. Each member has a network namespace and a volume. If the block fails, the trial's folder keeps the evidence."""

    def __init__(self, trial: Trial, clients_program: pathlib.Path) -> None:
        self.trial, self.clients_program = trial, clients_program
        self.started: set[Member] = set()  # these must not end by themselves
        self.disk_of: dict[Member, Disk] = {}
        self.volumes: dict[Member, pathlib.Path] = {}
        self.options: dict[Member, LiveOptions] = {}
        self.copies: dict[str, list[pathlib.Path]] = {}  # of data directories, by the member's id

    def __enter__(self) -> "Stage":
        with contextlib.ExitStack() as stack:
            self.disks = stack.enter_context(contextlib.ExitStack())
            self.cluster, self.network = stack.enter_context(netns.cluster(self.trial, MEMBERS_MAX, expect=FOUNDERS, environment=OPTIONS))
            self.members = self.cluster.members[:FOUNDERS]
            self.now = Condition([set(self.members)])
            self.cluster.dns.serve(range(FOUNDERS))
            self.start(*self.members)
            self.cluster.wait_ready(self.members)
            self.clients = stack.enter_context(contextlib.closing(Clients(self.clients_program, self.trial.folder, self.cluster.members, self.watch)))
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
            member.start(*self.trial.flags)
            self.started.add(member)
            self.now.away.discard(member)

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
        """`what` is "write" or "read"."""
        failure = self.clients.order(f"{what} {'each' if of_each else 'any'}", members)
        check(not failure, f"no progress: no {what} for {PROGRESS_SECONDS} s, although {'each' if of_each else 'one'} of {names(members)} "
              f"must serve ({failure})")

    def expect_progress(self) -> None:
        """Whatever is promised now."""
        members, of_each = self.now.promise()
        for what in () if not members else ("read",) if self.now.full else ("write", "read"):
            self.expect(what, members, of_each)

    def _has_its_voters(self, member: Member) -> bool:
        with contextlib.suppress(Failure):
            return len(member.table()) == len(self.members) and roles(member) == voters(*range(len(self.members)))
        return False

    def settle(self) -> None:
        """After all faults have ended: every member is whole, votes and serves."""
        for member in self.members:
            self.wait(f"{member.name} is ready and whole, and sees {len(self.members)} voters",
                      lambda: member.is_ready() and state_of(member) == "whole" and self._has_its_voters(member))
        if self.now.bad_log or self.now.bad_store:
            self.check_disks()
        self.now = Condition([set(self.members)])
        self.expect_progress()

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
