"""Damages one file of one member in every way. Each case begins with a copy of one cluster of 29 MB, with history, leases and users.
The seed chooses the member, the byte and the bit.

When      stopped    all members were stopped by SIGTERM
          killed     the leader, after kill -9
          follower   while it runs; 3 MB are written, all keys are read, and then it is killed and started again
          leader     the same

Outcome   ok         it serves the right data
          mended     the same, and its log tells of the damage
Failures  reports    it runs, and does not get ready
          stops      its process ends
          later      it stays ready, and its next start fails
          errors     it fails requests while it says that it is ready
          WRONG      it answers with other data
          SPREADS    another member ends or differs
          LOST       both other members lack acknowledged writes
          unchecked  the case could not be set up"""
import collections
import contextlib
import dataclasses
import functools
import http.client
import io
import pathlib
import pickle
import random
import re
import shutil
import time
from collections.abc import Callable
from typing import NamedTuple

import damage
import workers
from damage import BLOCK_BYTES, Batch, Place, Segment, needed_segments
from harness import Cluster, Failure, Member, b64, check, wait_for
from mending import Ledger, alarms, answer, answer_at_once, make_leader, pairs_of, start_all, stop_all
from trial import Trial, last_words, message_of, say

HOWS = ("flip", "zero", "cut", "delete")
WHENS = ("stopped", "killed", "follower", "leader")
PASSED = ("ok", "mended")
OUTCOMES = (*PASSED, "reports", "stops", "later", "errors", "WRONG", "SPREADS", "LOST", "unchecked")
NOTES = ("acknowledged", "attributes", "closure", "founded_at", "lock", "membership.jsonl", "place", "store*/IDENTITY")
TELLS_OF_DAMAGE = re.compile(r"(?i)damage|corrupt[^-]|older than|went back|had acknowledged")
WITH_SNAPSHOT = 2  # the member of the model that has installed one, and so has a store.current
READY_SECONDS = 25
READ_ATTEMPTS = 3  # the read that meets the damage may fail
NO_ANSWER = (Failure, OSError, http.client.HTTPException)


class Model(NamedTuple):
    """What the cluster holds that every case copies."""
    values: dict[str, bytes]
    leases_and_users: list[object]


@dataclasses.dataclass
class Target:
    """Chooses places in the files of the member that is to be damaged."""
    data_dir: pathlib.Path
    how: str
    rng: random.Random
    model: Model

    def in_batch(self, segment: Segment, batch: Batch) -> Place:
        return Place(segment.path, batch.offset + self.rng.randrange(batch.used_bytes))

    def in_files(self, *patterns: str) -> list[Place]:
        sizes = {path: path.stat().st_size for pattern in patterns for path in sorted(self.data_dir.glob(pattern))}
        return [Place(path, self.rng.randrange(size)) for path, size in sizes.items() if size]

    def oldest_segment(self) -> list[Place]:
        segment = needed_segments(self.data_dir)[0]
        return [self.in_batch(segment, self.rng.choice(segment.batches))]

    def newest_segment(self) -> list[Place]:
        segment = needed_segments(self.data_dir)[-1]
        return [self.in_batch(segment, segment.batches[len(segment.batches) // 3])]

    def last_write(self) -> list[Place]:
        """The last batch with entries. Zeros also take the seal behind it, so that nothing in the log vouches for that batch."""
        batches = [(segment, batch) for segment in needed_segments(self.data_dir) for batch in segment.batches]
        last = max(number for number, (_, batch) in enumerate(batches) if batch.entry_count)
        return [self.in_batch(*one) for one in (batches[last:] if self.how == "zero" else [batches[last]])]

    def free_segment(self) -> list[Place]:
        free = [segment.path for segment in damage.segments(self.data_dir) if not segment.is_needed]
        return self.in_files(f"log/{free[-1].name}") if free else []

    def identity(self) -> list[Place]:
        return [Place(self.data_dir / "identity", self.rng.choice((0, BLOCK_BYTES)) + self.rng.randrange(1, 60))]

    def table(self) -> list[Place]:
        return [damage.in_table(self.data_dir, self.model.values[f"a/{self.rng.randrange(1000, 4000):05}"])]


def files(*patterns: str) -> Callable[[Target], list[Place]]:
    return lambda target: target.in_files(*patterns)


FILES: dict[str, tuple[tuple[str, ...], Callable[[Target], list[Place]]]] = {
    "oldest segment": (HOWS, Target.oldest_segment),
    "newest segment": (HOWS, Target.newest_segment),
    "last write": (("flip", "zero"), Target.last_write),
    "free segment": (HOWS, Target.free_segment),
    "log/": (("delete",), lambda target: [Place(target.data_dir / "log")]),
    "identity": (HOWS, Target.identity),
    "table": (HOWS, Target.table),
    **{name: (HOWS, files(f"store*/{name}*")) for name in ("MANIFEST", "CURRENT", "OPTIONS", "INVENTORY")},
    "store.current": (HOWS, files("store.current")),
    "store/": (("delete",), lambda target: [Place(folder) for folder in damage.store_folders(target.data_dir)]),
    "all small notes": (HOWS, files(*NOTES)),
}


class Case(NamedTuple):
    file: str
    how: str
    when: str

    def __str__(self) -> str:
        return ", ".join(self)


CASES = [Case(file, how, when) for file, (hows, _) in FILES.items() for how in hows for when in WHENS]


class Verdict(NamedTuple):
    outcome: str  # of a case: one of OUTCOMES. Of one look at a member: right, wrong, ended, unready or errors
    reason: str = ""


def leases_and_users(member: Member) -> list[object]:
    ask = functools.partial(answer_at_once, member)
    leases = sorted(lease["ID"] for lease in ask("lease/leases").get("leases", []))
    return [{lease: sorted(ask("lease/timetolive", ID=lease, keys=True).get("keys", [])) for lease in leases}, ask("auth/user/list").get("users"),
            {role: ask("auth/role/get", role=role).get("perm") for role in ask("auth/role/list").get("roles", [])}]


def make_model(trial: Trial) -> None:
    """Leaves the members' directories and the Model in the folder `model`."""
    ledger, folder = Ledger("model"), trial.folder / "model"
    with trial.cluster() as cluster:
        cluster.environment |= {"WHITEWATER_LOG_BUDGET_BYTES": "24MiB", "WHITEWATER_BCRYPT_COST": "4"}
        first, late = cluster.members[0], cluster.members[WITH_SNAPSHOT]
        cluster.start()
        make_leader(cluster, first)
        stop_all([late])
        for number in range(5):
            answer(first, "auth/role/add", name=f"role-{number}")
            answer(first, "auth/role/grant", name=f"role-{number}", perm={"permType": "READ", "key": b64(f"a/{number}")})
            answer(first, "auth/user/add", name=f"user-{number}", password="of the model")
        for number in range(20):
            ledger.write(first, f"leased-{number}", 5, size_bytes=100, lease=answer(first, "lease/grant", TTL=100_000)["ID"])
        ledger.write(first, "a", 5000)
        wait_for("the log has passed the stopped member", lambda: needed_segments(first.data_dir)[0].sequence > 1, 30, interval=0.1)
        cluster.start([late])
        wait_for("it has installed a snapshot", (late.data_dir / "store.current").exists, 30)
        ledger.write(first, "a", 1000)
        ledger.write(first, "b", 1000)
        time.sleep(1.2)  # a member releases its log once a second, and its next batch says so
        ledger.write(first, "c", 200, per_entry=5)
        ledger.check(*cluster.members)
        model = Model(ledger.values, leases_and_users(first))
        stop_all(cluster.members)
        for member in cluster.members:
            shutil.copytree(member.data_dir, folder / member.name, ignore=shutil.ignore_patterns("reserve"))  # a start makes it again
    (folder / "contents").write_bytes(pickle.dumps(model))


class Attempt:
    """One case on its own cluster."""

    def __init__(self, case: Case, trial: Trial, cluster: Cluster) -> None:
        self.case, self.cluster, self.rng = case, cluster, random.Random(f"{trial.seed} {case}")
        self.model: Model = pickle.loads((trial.folder / "model/contents").read_bytes())
        self.ledger = Ledger(case, self.model.values)
        self.victim = cluster.members[WITH_SNAPSHOT] if case.file == "store.current" else self.rng.choice(cluster.members)
        self.others = [member for member in cluster.members if member is not self.victim]
        self.is_running = case.when in ("follower", "leader")
        for member in cluster.members:
            shutil.copytree(trial.folder / "model" / member.name, member.data_dir)
        cluster.dns.serve(range(len(cluster.members)))

    def harm(self) -> None:
        places = FILES[self.case.file][1](Target(self.victim.data_dir, self.case.how, self.rng, self.model))
        check(places, f"{self.victim.name} has no such file")
        harms = {"flip": lambda place: damage.flip(place, self.rng.randrange(8)), "zero": damage.zero, "cut": damage.cut, "delete": damage.delete}
        for place in places:
            harms[self.case.how](place)

    def set_up(self) -> None:
        """Afterwards the victim is damaged, and all members have been started."""
        if self.case.when == "stopped":
            self.harm()
            start_all(self.cluster.members)
            return
        self.cluster.start()
        make_leader(self.cluster, self.others[0] if self.case.when == "follower" else self.victim)
        self.ledger.write(self.others[0], "before", 20, size_bytes=200, per_entry=1)
        answer(self.victim, "kv/range", key=b64("a"))
        if not self.is_running:
            self.victim.kill()
        self.harm()
        if not self.is_running:
            self.victim.start()

    def look_at(self, member: Member) -> Verdict:
        deadline, reason = time.monotonic() + READY_SECONDS, ""
        for _ in range(READ_ATTEMPTS):
            try:
                self.cluster.wait_ready([member], max(deadline - time.monotonic(), 1))
            except Failure:
                return Verdict("unready" if member.is_running() else "ended", last_words(member))
            try:
                difference = self.ledger.difference(pairs_of(member))
                if not difference and leases_and_users(member) != self.model.leases_and_users:
                    difference = "its leases or users differ"
                return Verdict("wrong" if difference else "right", difference)
            except NO_ANSWER as error:
                reason = str(error)
            time.sleep(1)
        return Verdict("errors" if member.is_ready() else "unready" if member.is_running() else "ended", reason)

    def have_one_history(self, members: list[Member]) -> bool:
        revision = [answer(member, "kv/range", key=b64("a"))["header"]["revision"] for member in members][0]
        return len({answer(member, "maintenance/hashkv", revision=revision)["hash"] for member in members}) == 1

    def judge_others(self) -> Verdict | None:
        """Nothing if they are unharmed."""
        looks = [self.look_at(member) for member in self.others]
        if all(look.outcome == "wrong" for look in looks):
            return Verdict("LOST", looks[0].reason)
        if harmed := [look for look in looks if look.outcome != "right"]:
            return Verdict("SPREADS", harmed[0].reason)
        return None if self.have_one_history(self.others) else Verdict("SPREADS", "the histories of the other members differ")

    def judge(self) -> Verdict:
        try:
            self.ledger.write(self.others[0], "after", 750 if self.is_running else 25)
        except Failure as failure:
            return Verdict("SPREADS", f"the other members take no write: {failure}")
        if self.is_running:
            time.sleep(1.2)  # until the log has been released
        look, ended = self.look_at(self.victim), "stops"
        if self.is_running and look.outcome == "right":
            self.victim.kill()
            self.victim.start()
            look, ended = self.look_at(self.victim), "later"
        if verdict := self.judge_others():
            return verdict
        if look.outcome != "right":
            return Verdict({"wrong": "WRONG", "errors": "errors", "unready": "reports", "ended": ended}[look.outcome], look.reason)
        if not self.have_one_history(self.cluster.members):
            return Verdict("WRONG", "its history differs")
        try:
            wait_for("the end of all alarms", lambda: not any(map(alarms, self.cluster.members)), READY_SECONDS, interval=0.2)
        except Failure as failure:
            return Verdict("reports", str(failure))
        told = [text for text in map(message_of, self.victim.process.lines()) if TELLS_OF_DAMAGE.search(text)]
        return Verdict("mended", told[0][:200]) if told else Verdict("ok")


def run_case(case: Case, trial: Trial) -> tuple[Case, Verdict, float]:
    """With its seconds. A case that fails keeps its folder."""
    started, verdict = time.monotonic(), None
    try:
        with contextlib.redirect_stdout(io.StringIO()), trial.cluster() as cluster:
            attempt = Attempt(case, trial, cluster)
            attempt.set_up()
            verdict = attempt.judge()
            check(verdict.outcome in PASSED, verdict.reason)
    except NO_ANSWER as error:
        verdict = Verdict(verdict.outcome if verdict else "unchecked", f"{error} (in {cluster.folder.name})")
    return case, verdict, time.monotonic() - started


def table_of(outcomes: dict[Case, str]) -> str:
    rows = [(file, how, *(outcomes.get(Case(file, how, when), "-") for when in WHENS)) for file, (hows, _) in FILES.items() for how in hows]
    return "\n".join(f"{file:17}{how:8}{''.join(f'{cell:11}' for cell in cells)}".rstrip()
                     for file, how, *cells in [("", "", *WHENS), *rows] if set(cells) != {"-"})


def run(trial: Trial, cases: list[Case], jobs: int) -> None:
    say("making the cluster that each case copies")
    make_model(trial)
    outcomes: dict[Case, str] = {}
    for case, verdict, seconds in workers.run_all(cases, jobs, run_case, trial) if jobs > 1 else (run_case(case, trial) for case in cases):
        outcomes[case] = verdict.outcome
        say(f"{len(outcomes):3}/{len(cases)} {verdict.outcome:9} {str(case):34} {seconds:5.1f} s  {verdict.reason}".rstrip())
    shutil.rmtree(trial.folder / "model")
    counts = collections.Counter(outcomes.values())
    say(f"\n{table_of(outcomes)}\n\n{len(cases)} cases: " + ", ".join(f"{counts[outcome]} {outcome}" for outcome in OUTCOMES))
    failed = len(cases) - sum(counts[outcome] for outcome in PASSED)
    check(not failed, f"{failed} of {len(cases)} cases need a person, harm a client, or were not checked")
