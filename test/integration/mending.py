"""What the tests of repair share: a ledger of acknowledged writes, and what a member says of its damage in metrics and log lines."""
import base64
import contextlib
import json
import random
from collections.abc import Iterable, Iterator
from typing import Any

import damage
from harness import Cluster, Failure, Member, b64, check, wait_for

STATES = ("mending", "stuck", "disputed", "worn", "left_alone")
FOUND, MENDED = "damage", "whole again"  # in the lines of the component `repair`
PAGE_KEYS, PAGES_MAX = 500, 1000


def answer(member: Member, path: str, seconds: float = 30, **message: object) -> dict[str, Any]:
    """Of a call that may be repeated, and must succeed."""
    reply = member.ask(f"/v3/{path}", message, seconds)
    check(reply.status == 200, f"{member.name}: {path}: {reply}")
    return reply.json


def answer_at_once(member: Member, path: str, **message: object) -> dict[str, Any]:
    """The same without a second attempt."""
    reply = member.call(f"/v3/{path}", message)
    check(reply.status == 200, f"{member.name}: {path}: {reply}")
    return reply.json


def pairs_of(member: Member) -> Iterator[dict[str, str]]:
    """All keys, by linearizable reads, none of which may fail."""
    start = b"\0"
    for _ in range(PAGES_MAX):
        page = answer_at_once(member, "kv/range", key=b64(start), range_end=b64("\0"), limit=PAGE_KEYS)
        yield from page.get("kvs", [])
        if not page.get("more"):
            return
        start = base64.b64decode(page["kvs"][-1]["key"]) + b"\0"
    raise Failure(f"{member.name} lists more than {PAGES_MAX} pages")


class Ledger:
    """Writes random values, which can be found in files, and remembers those that were acknowledged."""

    def __init__(self, seed: object = 1, values: dict[str, bytes] | None = None) -> None:
        self.random, self.values = random.Random(str(seed)), dict(values or {})

    def write(self, member: Member, prefix: str, count: int, size_bytes: int = 4000, per_entry: int = 25, lease: str = "0") -> list[bytes]:
        """The values of the keys PREFIX/00000 and so on."""
        pairs = [(f"{prefix}/{number:05}", self.random.randbytes(size_bytes)) for number in range(count)]
        for first in range(0, count, per_entry):
            part = pairs[first:first + per_entry]
            answer(member, "kv/txn", success=[{"request_put": {"key": b64(key), "value": b64(value), "lease": lease}} for key, value in part])
            self.values.update(part)
        return [value for _, value in pairs]

    def difference(self, pairs: Iterable[dict[str, str]]) -> str:
        """Empty if the pairs hold all acknowledged values."""
        found = {base64.b64decode(pair["key"]): base64.b64decode(pair.get("value", "")) for pair in pairs}
        wrong = [key for key, value in self.values.items() if found.get(key.encode()) != value]
        missing = sum(key.encode() not in found for key in wrong)
        return f"{missing} keys are missing and {len(wrong) - missing} have another value, first {wrong[0]}" if wrong else ""

    def check(self, *members: Member) -> None:
        for member in members:
            difference = self.difference(answer(member, "kv/range", key=b64("\0"), range_end=b64("\0")).get("kvs", []))
            check(not difference, f"{member.name}: {difference}")


def samples(member: Member) -> dict[str, float]:
    """By name with labels. Empty if the member does not answer."""
    reply = member.get("/metrics")
    lines = reply.body.decode().splitlines() if reply and reply.status == 200 else []
    return {name: float(value) for name, _, value in (line.rpartition(" ") for line in lines if line and not line.startswith("#"))}


def state_of(member: Member) -> str:
    """One of STATES, "whole", or "silent"."""
    now = samples(member)
    return next((state for state in STATES if now.get(f'whitewater_damage_state{{state="{state}"}}')), "whole" if now else "silent")


def repair_lines(member: Member, part: str = "") -> list[str]:
    """Of all runs of the member."""
    lines = member.log.read_text(errors="replace").splitlines() if member.log.exists() else []
    return [line for line in lines if '"component":"repair"' in line and part in line]


def mended_count(member: Member) -> int:
    """By the log, because the metric starts at zero whenever the member opens its disk."""
    return len(repair_lines(member, MENDED))


def alarms(member: Member) -> list[str]:
    return [one["alarm"] for one in answer(member, "maintenance/alarm", action="GET").get("alarms", [])]


def check_runs(*members: Member) -> None:
    for member in members:
        check(member.is_running(), f"{member.name} has ended with code {member.process.child.returncode}: {member.last_lines()}")


def wait_state(member: Member, state: str, seconds: float = 30) -> None:
    try:
        wait_for(f"{member.name} is {state}", lambda: check_runs(member) or state_of(member) == state, seconds, interval=0.1)
    except Failure as failure:
        raise Failure(f"{failure}\nit is {state_of(member)}; {repair_lines(member)[-3:]}") from None


@contextlib.contextmanager
def mended(*members: Member, seconds: float = 40) -> Iterator[None]:
    """The block damages these members, and leaves them running. Each must then tell of it, mend itself and get ready, in that process."""
    before = [(len(repair_lines(member, FOUND)), mended_count(member)) for member in members]
    yield
    for member, (found, count) in zip(members, before):
        try:
            wait_for(f"{member.name} is {MENDED}", lambda: check_runs(member) or mended_count(member) > count, seconds, interval=0.1)
        except Failure as failure:
            raise Failure(f"{failure}\nit is {state_of(member)}; {repair_lines(member)[-3:]}") from None
        check(len(repair_lines(member, FOUND)) > found, f"{member.name} does not say what was damaged")
    for member in members:
        wait_state(member, "whole", seconds)
        # A stop before that leaves both folders until the next start, and further damage could go to the wrong one.
        data_dir = member.visible_path(member.data_dir)
        wait_for(f"{member.name} has removed its replaced store", lambda: len(damage.store_folders(data_dir)) == 1, seconds)
    members[0].cluster.wait_ready(members, seconds)


def stop_all(members: Iterable[Member]) -> None:
    """At once and in order. Afterwards the records are in tables."""
    members = list(members)
    for member in members:
        member.process.child.terminate()
    for member in members:
        code = member.wait_exit(30)  # no second SIGTERM: it would kill a member of an earlier version
        check(code == 0, f"{member.name} stops with exit code {code}: {member.last_lines()}")


def start_all(members: Iterable[Member]) -> None:
    """Without waiting until they are ready."""
    for member in members:
        member.start()


def id_of(member: Member) -> str:
    return member.status()["header"]["member_id"]


def make_leader(cluster: Cluster, member: Member) -> None:
    def leads() -> bool:
        leader = cluster.leader()
        if leader is not member:
            leader.call("/v3/maintenance/transfer-leadership", {"targetID": id_of(member)})
        return leader is member
    wait_for(f"{member.name} leads", leads, 30, interval=0.1)


class LiveOptions:
    """An options file for all members of a cluster, which they read again when it changes."""

    def __init__(self, cluster: Cluster, **options: object) -> None:
        self.path = cluster.folder / "options.json"
        cluster.environment["WHITEWATER_CONFIG"] = str(self.path)
        self.replace(**options)

    def replace(self, **options: object) -> None:
        draft = self.path.with_suffix(".new")
        draft.write_text(json.dumps(options))
        draft.rename(self.path)
