"""Cuts the power of three members at once, under writes and compactions, and looks for every acknowledged write. Each member has ext4
on a disk with a volatile cache: a cut keeps what was flushed, and a random part of the rest. Needs root, FUSE and loop devices.

With --errors one disk fails or turns read-only: writes must go on, and the member must name the cause. Then a table and the log get
an unreadable sector, which must heal without a person."""
import base64
import contextlib
import dataclasses
import fcntl
import http.client
import random
import re
import struct
import threading
import time
from collections.abc import Iterator
from typing import NamedTuple

import damage
from harness import Cluster, Member, b64, check, wait_for
from mending import Ledger, answer, mended, pairs_of, stop_all
from scenarios_snapshot import fill, installed
from trial import Trial, last_words, say
from volatile_disk import BLOCK_BYTES, VolatileDisk, enter_own_namespace

WRITERS, KEYS_OF_A_WRITER, VALUE_SIZES = 12, 300, (100, 2000, 12_000)
WRITING_SECONDS_MAX = 300
NAMES_THE_CAUSE = re.compile(r"Input/output error|[Rr]ead-only file system")
FIBMAP = 1


class Held(NamedTuple):
    """Of one key. Its version shows a lost write also after a later one has replaced it."""
    version: int = 0
    revision: int = 0
    value: bytes = b""


class Writers:
    """Each puts keys of its own, one at a time, through one member."""

    def __init__(self, cluster: Cluster, seed: int) -> None:
        self.cluster, self.rng = cluster, random.Random(seed)
        self.acknowledged: dict[str, Held] = {}  # at least
        self.revisions: list[int] = []  # of all acknowledged writes

    def write(self, number: int, rng: random.Random, stopping: threading.Event) -> None:
        end = time.monotonic() + WRITING_SECONDS_MAX
        with contextlib.closing(self.cluster.members[number % 3].client(timeout=3)) as client:
            while not stopping.is_set() and time.monotonic() < end:
                key, value = b64(f"key/{number}/{rng.randrange(KEYS_OF_A_WRITER)}"), rng.randbytes(rng.choice(VALUE_SIZES))
                with contextlib.suppress(OSError, http.client.HTTPException):
                    if (reply := client.call("/v3/kv/put", {"key": key, "value": b64(value)})).status == 200:
                        revision = int(reply.json["header"]["revision"])
                        self.acknowledged[key] = Held(self.acknowledged.get(key, Held()).version + 1, revision, value)
                        self.revisions.append(revision)
                        continue
                time.sleep(0.05)

    @contextlib.contextmanager
    def at_work(self) -> Iterator[None]:
        stopping = threading.Event()
        threads = [threading.Thread(target=self.write, args=(number, random.Random(self.rng.random()), stopping)) for number in range(WRITERS)]
        for thread in threads:
            thread.start()
        try:
            self.wait_for_more("the first writes")
            yield
        finally:
            stopping.set()
            for thread in threads:
                thread.join()

    def wait_for_more(self, what: str) -> None:
        count = len(self.revisions)
        wait_for(what, lambda: len(self.revisions) > count + 2 * WRITERS, 30)

    def check(self) -> None:
        """All members hold every acknowledged write, and the same. What they hold counts as acknowledged from now on."""
        answer(self.cluster.members[0], "kv/put", key=b64("behind all writes of unknown outcome"))
        first, *others = [{pair["key"]: Held(int(pair["version"]), int(pair["mod_revision"]), base64.b64decode(pair.get("value", "")))
                           for pair in pairs_of(member)} for member in self.cluster.members]

        def is_lost(known: Held, found: Held) -> bool:
            is_replaced = found.revision > known.revision
            return found.version < known.version or not (is_replaced or (found.revision, found.value) == (known.revision, known.value))
        lost = sum(is_lost(known, first.get(key, Held())) for key, known in self.acknowledged.items())
        check(not lost, f"{lost} of {len(self.acknowledged)} keys lack an acknowledged write")
        check(all(other == first for other in others), "the members differ")
        self.acknowledged = first


@contextlib.contextmanager
def on_volatile_disks(trial: Trial) -> Iterator[tuple[Cluster, dict[Member, VolatileDisk]]]:
    outer_namespace = enter_own_namespace()
    with contextlib.ExitStack() as stack:
        disks = [stack.enter_context(VolatileDisk(trial.folder / f"disk-{number}", outer_namespace, f"{trial.seed} {number}")) for number in range(3)]
        cluster = stack.enter_context(trial.cluster())
        for member, disk in zip(cluster.members, disks):
            member.data_dir = disk.folder / "data"
        cluster.start(seconds=90)
        yield cluster, dict(zip(cluster.members, disks))


def send_snapshot(cluster: Cluster, rng: random.Random) -> None:
    """Returns as soon as a follower has installed one."""
    leader = cluster.leader()
    away = rng.choice([member for member in cluster.members if member is not leader])
    away.kill()
    fill(cluster, leader, 32, rng)
    before = installed(away)
    away.start()
    wait_for(f"{away.name} installs a snapshot", lambda: installed(away) > before, 120, interval=0.002)


def run_cuts(trial: Trial, count: int, is_lying: bool, after_snapshots: bool) -> None:
    rng = random.Random(trial.seed)
    if after_snapshots:
        trial = dataclasses.replace(trial, flags=(*trial.flags, "--log-budget-bytes=16MiB"))
    with on_volatile_disks(trial) as (cluster, disks):
        writers = Writers(cluster, trial.seed)
        for number in range(1, count + 1):
            with writers.at_work():
                time.sleep(rng.uniform(1, 3))
                if number % 2 == 0:
                    rng.choice(cluster.members).ask("/v3/kv/compaction", {"revision": writers.revisions[-2 * WRITERS]})
                time.sleep(rng.uniform(0, 1))
                if after_snapshots:
                    send_snapshot(cluster, rng)
                if is_lying:
                    for disk in disks.values():
                        disk.order("lie")
                    time.sleep(1)
                for disk in disks.values():
                    disk.order("fail")
                for member in cluster.members:
                    member.kill()
            lost, unflushed = map(sum, zip(*[disk.power_on() for disk in disks.values()]))
            say(f"cut {number} of {count}: {len(writers.revisions)} writes acknowledged so far; {lost} of {unflushed} unflushed blocks are lost")
            cluster.start()
            writers.check()


def fail_one_disk(cluster: Cluster, writers: Writers, member: Member, disk: VolatileDisk, is_read_only: bool) -> None:
    line_count = len(member.process.lines())
    with writers.at_work():
        time.sleep(1)
        if is_read_only:
            disk.turn_read_only()
        else:
            disk.order("fail")
        wait_for("its log names the cause", lambda: any(map(NAMES_THE_CAUSE.search, member.process.lines()[line_count:])), 30, interval=0.1)
        wait_for("it takes no more clients", lambda: not member.is_ready(), 30, interval=0.1)
        writers.wait_for_more("writes go on without it")
    say(f"  {last_words(member)}")
    member.kill()
    member.start()
    time.sleep(2)
    check(not member.is_ready(), f"{member.name} is ready on a disk that takes no write")
    say(f"  started on that disk, {last_words(member)}")
    member.kill()
    disk.order("fail")
    disk.power_on()
    cluster.start([member])
    writers.check()


def spoil(disk: VolatileDisk, place: damage.Place) -> None:
    with open(place.path, "rb") as file:
        block, = struct.unpack("i", fcntl.ioctl(file, FIBMAP, struct.pack("i", place.offset // BLOCK_BYTES)))
    check(block > 0, f"{place} has no block on the disk")
    disk.unmount()
    disk.order("spoil", block)
    disk.mount()


def run_errors(trial: Trial) -> None:
    with on_volatile_disks(trial) as (cluster, disks):
        writers = Writers(cluster, trial.seed)
        for is_leader, is_read_only in ((True, False), (False, False), (True, True)):
            member = cluster.members[(cluster.leader().ordinal + (not is_leader)) % 3]
            say(f"the disk of {'the leader' if is_leader else 'a follower'} {'turns read-only' if is_read_only else 'fails'}")
            fail_one_disk(cluster, writers, member, disks[member], is_read_only)
        ledger, member = Ledger(trial.seed), cluster.members[2]
        for name, place_of in (("a table", damage.in_table), ("the log", damage.in_log)):
            say(f"an unreadable sector in {name}")
            values = ledger.write(cluster.members[0], name, 1500)
            ledger.check(member)
            stop_all([member])
            with mended(member):
                spoil(disks[member], place_of(member.data_dir, values[1400]))
                member.start()
            ledger.check(member)
            writers.check()
