"""The faults of ./dev nemesis. Each is a row of FAULTS and a generator: it strikes, notes in stage.now what it has done, and yields.
Other faults follow meanwhile. When it is resumed, it ends the fault. If it finds no victim, it returns without yielding."""
import contextlib
import http.client
import os
import pathlib
import random
import shutil
import signal
import time
from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

import damage
import netns
from damage import Place
from etcd_programs import endpoints
from harness import Failure, Member, Process, b64
from mending import id_of
from stage import FOUNDERS, LOG_MEGABYTES, MEMBERS_MAX, PROGRESS_SECONDS, Host, Stage, names
from weather import PAUSES, THROTTLE, stuttering

Steps = Iterator[None]
NO_ANSWER = (OSError, http.client.HTTPException)
BALLAST_BYTES = 256 << 10
UNSETTLED_BATCHES = 4  # the last ones of a running member may still be on their way to the disk
SMALL_MTU_BYTES = 1400
START_SECONDS = 5  # how long full_volume() waits for a starting member before it spares that member
DELAY_SECONDS = 0.1  # each way
OUTLASTS_A_LEASE_SECONDS = 11  # of test/compat/nemesis/holders.go


def shuffled(stage: Stage, rng: random.Random, members: Iterable[Member]) -> list[Member]:
    """Often with the leader first. The draws do not depend on the members' state."""
    order, wants_leader, members = rng.sample(stage.cluster.members, MEMBERS_MAX), rng.random() < 0.4, set(members)
    leader = stage.leader() if wants_leader else None
    return sorted((member for member in order if member in members), key=lambda member: member is not leader)


def some(stage: Stage, rng: random.Random, members: Iterable[Member]) -> list[Member]:
    """Mostly a minority, else any number."""
    size = len(stage.members)
    count = rng.randint(1, size // 2) if rng.random() < 0.6 else rng.randint(size // 2 + 1, size)
    return shuffled(stage, rng, members)[:count]


def both_ways(these: Iterable[Member | Host], those: Iterable[Member | Host]) -> list[tuple[Member | Host, Member | Host]]:
    return [way for one in these for other in those for way in ((one, other), (other, one))]


def lagging(stage: Stage, members: list[Member]) -> contextlib.AbstractContextManager:
    """For a moment these members hear nothing, so that the logs end in different places."""
    ways = [(other, one) for one in members for other in stage.members if other not in members and stage.now.are_linked((one, other))]
    return stage.network.dropped(*ways) if ways else contextlib.nullcontext()


@contextlib.contextmanager
def noted(condition: set, entries: Iterable) -> Iterator[None]:
    """While the block lasts, the entries are in this set of stage.now, which no other fault changes meanwhile."""
    condition.update(entries)
    yield
    condition.clear()


def write_ballast(stage: Stage, member: Member, megabytes: int, rng: random.Random) -> None:
    """Deletes of long keys that do not exist: they fill the log, pass a full volume, and leave the history alone. It ends if they fail."""
    now, (serving, of_each) = stage.now, stage.now.promise()
    now.behind |= set(stage.members) - (serving if of_each else set())
    now.jammed |= now.full | now.bad_store  # a member without a store releases nothing
    for number in range((megabytes << 20) // BALLAST_BYTES):
        message = {"key": b64(b"~" + rng.randbytes(BALLAST_BYTES))}
        for _ in range(6):
            with contextlib.suppress(*NO_ANSWER):
                if member.call("/v3/kv/deleterange", message, timeout=1).status == 200:
                    break
            stage.sleep(0.3)  # a log is released once a second
        else:
            return stage.note(f"  {member.name} takes no more than {number * BALLAST_BYTES >> 10} KiB")


def kill(stage: Stage, rng: random.Random) -> Steps:
    victims, stays_down, lag_seconds = some(stage, rng, stage.present()), rng.random() < 0.7, rng.choice((0, rng.uniform(0.05, 0.4)))
    if not victims:
        return
    with lagging(stage, rng.sample(stage.members, 1) if lag_seconds else []):
        stage.sleep(lag_seconds)
        stage.end(*victims)
    # Of a majority often enough return at once that the cluster must serve without the rest.
    down = victims[:rng.choice((len(victims), len(stage.members) // 2))] if stays_down else []
    stage.note(f"kill: {names(victims)}; down: {names(down) or 'none'}")
    stage.start(*(member for member in victims if member not in down))
    yield
    for member in down:
        stage.start(member)
        stage.expect_progress()


def stop(stage: Stage, rng: random.Random) -> Steps:
    for member in shuffled(stage, rng, filter(Member.is_ready, stage.present()))[:1]:
        stage.note(f"stop: {member.name}")
        stage.end(member, by=signal.SIGTERM)
        yield
        stage.start(member)


def pause(stage: Stage, rng: random.Random) -> Steps:
    if victims := some(stage, rng, stage.present()):
        stage.note(f"pause: {names(victims)}")
        stage.send(signal.SIGSTOP, *victims)
        stage.now.away |= set(victims)
        stage.now.mute |= set(victims)
        yield
        stage.send(signal.SIGCONT, *victims)
        stage.now.away -= set(victims)


def partition(stage: Stage, rng: random.Random) -> Steps:
    order = shuffled(stage, rng, stage.members)
    count = rng.randint(1, len(order) // 2)
    few, rest = order[:count], order[count:]
    text, ways = rng.choice([
        (f"{names(few)} cut off", both_ways(few, rest)),
        (f"nothing reaches {names(few)}", [(other, one) for one in few for other in rest]),
        (f"nothing leaves {names(few)}", [(one, other) for one in few for other in rest]),
        (f"only {rest[0].name} reaches {names(few)}", both_ways(few, rest[1:])),
        ("each member alone", [(one, other) for one in order for other in order if one is not other]),
    ])
    stage.note(f"partition: {text}")
    with stage.network.dropped(*ways):
        stage.now.cuts = set(map(frozenset, ways))
        yield
    stage.now.cuts = set()


def small_mtu(stage: Stage, rng: random.Random) -> Steps:
    """Heartbeats and votes pass, and large entries do not. The promise is the same as if these links were cut."""
    victim, *others = shuffled(stage, rng, stage.members)
    outward, inward = [(victim, other) for other in others], [(other, victim) for other in others]
    text, ways = rng.choice([("leaves", outward), ("reaches", inward), ("leaves or reaches", outward + inward)])
    stage.note(f"small-mtu: no large packet {text} {victim.name}{', which leads' if victim is stage.leader() else ''}")
    with stage.network.narrowed(SMALL_MTU_BYTES, *ways), noted(stage.now.narrow, map(frozenset, ways)), \
            noted(stage.now.narrow_inward, [] if ways is outward else [victim]), noted(stage.now.narrow_outward, [] if ways is inward else [victim]):
        yield


def client_loss(stage: Stage, rng: random.Random) -> Steps:
    victims, percent = some(stage, rng, stage.members), rng.choice((1, 5))
    stage.note(f"client-loss: {percent} % of the packets between the clients and {names(victims)}")
    with stage.network.lossy(percent, *both_ways([stage.clients_host], victims)), noted(stage.now.lossy, victims):
        yield


def client_outage(stage: Stage, rng: random.Random) -> Steps:
    """The next faults strike while it lasts, and it is then prolonged to its least length."""
    victims, seconds = some(stage, rng, stage.members), rng.choice((rng.uniform(1, 4), rng.uniform(16, 20)))
    stage.note(f"client-outage: the clients do not reach {names(victims)} for at least {seconds:.0f} s")
    with stage.network.dropped(*both_ways([stage.clients_host], victims)), noted(stage.now.unreachable, victims):
        end = time.monotonic() + seconds
        yield
        stage.sleep(end - time.monotonic())


def client_delay(stage: Stage, rng: random.Random) -> Steps:
    """Half of the time the whole network of one machine is slow, so its member turns sick while its clients are far away."""
    victims, is_machine, seconds = some(stage, rng, stage.members), rng.random() < 0.5, rng.uniform(3, 6)
    if stage.now.delayed:
        return
    victims, peers = (victims[:1], [member for member in stage.members if member is not victims[0]]) if is_machine else (victims, [])
    stage.note(f"client-delay: between {names(victims)} and the clients{', and the other members too' if is_machine else ''}")
    with stage.network.delayed(DELAY_SECONDS, *both_ways(victims, [stage.clients_host, *peers])), noted(stage.now.delayed, victims):
        stage.sleep(seconds if is_machine else 0)
        yield


def sick(stage: Stage, rng: random.Random) -> Steps:
    """One member stays, but serves badly. It lasts until the member has noticed. Nothing is promised of a process that hardly runs."""
    kind, seconds = rng.choice(("throttle", "pauses", "slow links", "slow link", "disk")), rng.uniform(3, 6)
    victim, *others = shuffled(stage, rng, stage.members)
    if kind == "disk" and rng.random() < 0.5:
        seconds = OUTLASTS_A_LEASE_SECONDS
    if victim not in stage.present() or kind.startswith("slow") and stage.now.delayed:
        return
    stage.note(f"sick: {victim.name}, {kind}, {seconds:.0f} s")
    if kind.startswith("slow"):
        ways = both_ways([victim], others if kind == "slow links" else others[:1])
        with stage.network.delayed(DELAY_SECONDS, *ways), noted(stage.now.delayed, [victim]):
            stage.sleep(seconds)
            yield
        return
    if kind != "disk":
        stage.now.interrupted.add(victim)
    # Later faults would wait for a frozen disk, and would take a stuttering process for a paused one.
    with stage.frozen(victim) if kind == "disk" else stuttering(victim.process.pid, *(THROTTLE if kind == "throttle" else PAUSES)):
        stage.sleep(seconds)
    yield


def reset(stage: Stage, rng: random.Random) -> Steps:
    victims, times = some(stage, rng, stage.members), rng.randint(1, 8)
    stage.note(f"reset: all connections of {names(victims)}, {times} times")
    stage.now.note_hang_up(victims)
    for _ in range(times):
        for member in victims:
            netns.ip("netns", "exec", stage.network.names[member.ordinal], "ss", "--kill", "--tcp", "state", "established")
        stage.sleep(rng.uniform(0, 0.4))
    yield


def transfer(stage: Stage, rng: random.Random) -> Steps:
    targets = [rng.choice(stage.members) for _ in range(rng.randint(1, 4))]
    stage.note(f"transfer: to {', '.join(target.name for target in targets)}")
    for target in targets:
        with contextlib.suppress(*NO_ANSWER, Failure, StopIteration):  # also to a member that cannot lead
            if leader := stage.leader():
                row = next(row for row in leader.table() if row["name"] == target.name)
                leader.call("/v3/maintenance/transfer-leadership", {"targetID": str(int(row["id"], 16))}, timeout=2)
        stage.sleep(rng.uniform(0, 0.3))
    yield


def compact(stage: Stage, rng: random.Random) -> Steps:
    defragmented = some(stage, rng, stage.present()) if rng.random() < 0.5 else []
    failure = stage.clients.order("compact", stage.now.promise()[0] or stage.members)
    stage.note(f"compact: {failure or 'done'}; defragment: {names(defragmented) or 'none'}")
    for member in defragmented:
        with contextlib.suppress(*NO_ANSWER):
            member.call("/v3/maintenance/defragment", {}, timeout=1)
    yield


def snapshot(stage: Stage, rng: random.Random) -> Steps:
    """The member gets its snapshot while the next faults strike."""
    for member in shuffled(stage, rng, stage.present())[:1]:
        stage.note(f"snapshot: {member.name} is down while the log passes it")
        stage.end(member)
        stage.expect_progress()
        if serving := shuffled(stage, rng, stage.now.promise()[0]):
            write_ballast(stage, serving[0], LOG_MEGABYTES + 4, rng)
        stage.start(member)
        yield


def full_volume(stage: Stage, rng: random.Random) -> Steps:
    victims, left_bytes, fills_logs = some(stage, rng, stage.members), rng.choice((0, 2 << 20)), rng.random() < 0.6
    if rng.random() < 0.3:  # the leader has room, and so goes on taking writes
        leader = stage.leader()
        victims = [member for member in stage.members if member is not leader]
    victims = [member for member in victims if member not in stage.now.joining]  # one that cannot make its first files rightly ends
    # A member frees its reserve only at the beginning of a start. If the volume fills later in that start, the member exits, and the
    # next start frees the reserve (docs/internals/log-format.md). The repair of a damaged log is part of the start.
    deadline = time.monotonic() + START_SECONDS
    while (starting := set(filter(stage.is_starting, victims))) and time.monotonic() < deadline:
        stage.sleep(0.1)
    victims = [member for member in victims if member not in starting]
    if not victims:
        return
    stage.note(f"full-volume: {names(victims)}, {left_bytes} bytes left{', and the logs fill' if fills_logs else ''}")
    for member in victims:
        free = os.statvfs(stage.volumes[member])
        with open(stage.volumes[member] / "filler", "wb") as filler, contextlib.suppress(OSError):  # the member takes space meanwhile
            os.posix_fallocate(filler.fileno(), 0, free.f_bavail * free.f_frsize - left_bytes)
    stage.now.full |= set(victims)
    if fills_logs and (serving := shuffled(stage, rng, stage.now.promise()[0] | set(victims) & stage.now.in_touch())):
        stage.expect_progress()
        promise = stage.now.promise()  # it holds on while the leader stays
        write_ballast(stage, serving[0], LOG_MEGABYTES, rng)
        if promise[0]:
            stage.expect("read", *promise)
    yield
    for member in victims:
        (stage.volumes[member] / "filler").unlink()
    stage.now.full -= set(victims)


def flip(stage: Stage, rng: random.Random, member: Member, place: Place) -> str:
    damage.flip(place, rng.randrange(8))
    return f"byte {place.offset} of {place.path.relative_to(stage.data(member))} of {member.name}"


def batches_of(stage: Stage, member: Member) -> list[tuple[damage.Segment, damage.Batch]]:
    return [(segment, batch) for segment in damage.needed_segments(stage.data(member)) for batch in segment.batches]


def in_batch(rng: random.Random, segment: damage.Segment, batch: damage.Batch) -> Place:
    return Place(segment.path, batch.offset + int(rng.random() * batch.used_bytes))


def flip_store(stage: Stage, rng: random.Random) -> Steps:
    """Half of the time the member may not mend itself until the fault ends, as if its store were large."""
    is_left_alone, is_running, where = rng.random() < 0.5, rng.random() < 0.3, rng.random()
    for member in shuffled(stage, rng, filter(Member.is_ready, set(stage.present()) - stage.now.joining))[:1]:
        stage.options[member].replace(auto_repair=not is_left_alone)
        is_running = is_running and bool(damage.tables(stage.data(member)))
        if not is_running:
            stage.end(member, by=signal.SIGTERM)  # which writes a table
        with contextlib.suppress(FileNotFoundError, ValueError):  # the table has gone, or a full volume has taken none
            table = max(damage.tables(stage.data(member)), key=lambda path: path.stat().st_size)
            place = flip(stage, rng, member, Place(table, int(where * table.stat().st_size)))
            stage.now.bad_store.add(member)
            stage.note(f"flip-store: {place}, which {'runs' if is_running else 'restarts'}{', without repair' if is_left_alone else ''}")
        if not is_running:
            stage.start(member)
        yield
        stage.options[member].replace()


def flip_log(stage: Stage, rng: random.Random) -> Steps:
    """Later batches vouch for the damaged one, so the member notices by itself."""
    restarts, where = rng.random() < 0.6, rng.random()
    for member in shuffled(stage, rng, set(stage.members) - stage.now.joining)[:1]:
        with contextlib.suppress(FileNotFoundError, IndexError):  # a segment is being made anew, or the log is too short
            batches = batches_of(stage, member)[:-UNSETTLED_BATCHES]
            place = flip(stage, rng, member, in_batch(rng, *batches[int(where * len(batches))]))
            stage.now.bad_log.add(member)
            restarts = restarts and member in stage.present()
            stage.note(f"flip-log: {place}{', which restarts' if restarts else ''}")
        if restarts and member in stage.now.bad_log:
            stage.end(member)
            stage.start(member)
        yield


def keep_copy(stage: Stage, member: Member) -> list[pathlib.Path]:
    """As a snapshot of its volume. Returns all copies under its present id, oldest first: those of an earlier id are a removed member's."""
    identity = id_of(member)
    copies = stage.copies.setdefault(identity, [])
    copy = stage.cluster.folder / f"copy-{len(copies)}-of-{int(identity):x}"
    stage.send(signal.SIGSTOP, member)
    stage.sleep(0.1)  # the kernel ends the writes that are under way
    stage.copy_data(member, copy)
    stage.send(signal.SIGCONT, member)
    copies.append(copy)
    return copies


def restore(stage: Stage, member: Member, copy: pathlib.Path) -> None:
    stage.wipe(member)
    shutil.copytree(copy, stage.data(member))


def forgetting(stage: Stage, rng: random.Random, prepare: Callable[[Member], None], harm: Callable[[Member], str]) -> Steps:
    """A member loses writes that it has acknowledged, and its log does not show that. Mostly all members crash with it, and some lag.
    The guarantees hold if a member with these writes answers it, so the holders start first and no later fault takes them away."""
    now = stage.now
    touching, crashes_all, lag_seconds = now.in_touch(), rng.random() < 0.7, rng.uniform(0, 0.3)
    if not touching or not now.are_linked(touching) or len(now.configurations) > 1 or now.full or now.jammed:
        return
    # A member behind a small MTU may acknowledge writes that no holder has, and an outage keeps the clients from writing at the holders.
    if now.narrow or now.unreachable:
        return
    victim, *others = sorted(shuffled(stage, rng, touching), key=lambda member: member in now.bad_store)
    if others[0] in now.bad_store:
        return
    needed = len(stage.members) // 2  # with the victim a majority
    holders, laggards = (others[:needed], others[needed:]) if crashes_all else (others, [])
    prepare(victim)
    with lagging(stage, laggards):
        stage.expect("write", [member for member in (victim, *holders) if member not in now.bad_store])  # so they have all earlier ones
        stage.sleep(lag_seconds)
        stage.end(*(touching if crashes_all else [victim]))
    now.bad_log.add(victim)
    stage.note(f"{harm(victim)}, after a crash of {names(touching) if crashes_all else 'it'}; behind: {names(laggards) or 'none'}")
    if crashes_all:
        stage.start(*holders)
        for holder in holders:
            stage.wait(f"{holder.name} has opened its log", lambda: has_opened_its_log(holder), PROGRESS_SECONDS)
    stage.start(victim, *laggards)
    yield


def has_opened_its_log(member: Member) -> bool:
    reply = member.get("/whitewater/members", timeout=5)  # the page waits a second for a paused member
    return reply is not None and reply.status == 200 and len(reply.json) > 1


def old_disk(stage: Stage, rng: random.Random) -> Steps:
    """The copy is a moment old, or from an earlier fault of the round."""
    is_fresh, age_seconds = rng.random() < 0.6, rng.choice((0, rng.uniform(0, 3)))
    copies: list[pathlib.Path] = []

    def prepare(member: Member) -> None:
        copies.extend(keep_copy(stage, member))
        stage.sleep(age_seconds)

    def harm(member: Member) -> str:
        copy = copies[-1 if is_fresh else 0]
        restore(stage, member, copy)
        return f"old-disk: {member.name} gets {copy.name}"
    return forgetting(stage, rng, prepare, harm)


def flip_last(stage: Stage, rng: random.Random) -> Steps:
    def harm(member: Member) -> str:
        with_entries = [(segment, batch) for segment, batch in batches_of(stage, member) if batch.entry_count]
        return f"flip-last: {flip(stage, rng, member, in_batch(rng, *with_entries[-1]))}"
    return forgetting(stage, rng, lambda _: None, harm)


def empty_disk(stage: Stage, rng: random.Random) -> Steps:
    """As the runbook asks, a majority is ready without the member."""
    now = stage.now
    for member in shuffled(stage, rng, set(stage.present()) - now.full)[:1]:
        if len(now.configurations) == 1 and any(member not in group and not group & now.bad_store for group in now.majorities()):
            stage.note(f"empty-disk: {member.name}")
            stage.end(member)
            stage.wipe(member)
            now.bad_log.add(member)
            stage.start(member)
            yield


def scale(stage: Stage, rng: random.Random) -> Steps:
    """The members change while the next faults strike."""
    founders, extra = stage.founders, stage.cluster.members[FOUNDERS:]
    stage.now.configurations = [{*founders, *more} for more in ([], extra[:1], extra[1:], extra)]
    yield from (grow if len(stage.members) == FOUNDERS else shrink)(stage, founders, extra)


def grow(stage: Stage, founders: list[Member], extra: list[Member]) -> Steps:
    stage.note(f"scale: {names(extra)} join")
    stage.members = founders + extra
    stage.now.joining |= set(extra)
    stage.cluster.dns.serve(range(MEMBERS_MAX))
    stage.start(*extra)
    yield


def shrink(stage: Stage, founders: list[Member], extra: list[Member]) -> Steps:
    """It is the first fault of its episode, and so ends last."""
    stage.note(f"scale: {names(extra)} are removed")
    stage.now.leaving |= set(extra)
    words = ("scale", "--to", str(FOUNDERS))
    command = Process([str(stage.trial.binary), *words, "--endpoints", endpoints(founders)], stage.trial.folder / "scale.log", {})
    try:
        yield
    finally:
        command.kill()
    stage.wait("`whitewater scale` succeeds", lambda: stage.command(*words, at=founders).returncode == 0)
    stage.end(*extra)  # one that was away may not have heard of its removal
    for member in extra:
        stage.wipe(member)
    stage.members = founders
    stage.cluster.dns.serve(range(FOUNDERS))


def all_old_disks(stage: Stage, rng: random.Random) -> Steps:
    stage.end(*stage.members)
    copies = {member: stage.cluster.folder / f"{member.name}-before" for member in stage.members}
    for member, copy in copies.items():
        shutil.rmtree(copy, ignore_errors=True)
        stage.copy_data(member, copy)
    stage.start(*stage.members)
    stage.expect_progress()
    stage.note("all-old-disks: every member goes back")
    stage.end(*stage.members)
    for member, copy in copies.items():
        restore(stage, member, copy)
    stage.start(*stage.members)
    yield


FIRST, ANY, LAST = range(3)


class Fault(NamedTuple):
    name: str
    weight: int  # how often it is drawn; 0: only if --only names it
    steps: Callable[[Stage, random.Random], Steps]
    what: str
    turn: int = ANY  # in its episode. A FIRST one ends last, the others in any order
    harms_log: bool = False  # an episode has only one of these: two could destroy all copies of an entry


FAULTS = [
    Fault("kill", 6, kill, "SIGKILL for any number of members, at times while one lags. They return at once or later"),
    Fault("stop", 1, stop, "SIGTERM for one member"),
    Fault("pause", 3, pause, "SIGSTOP for any number of members"),
    Fault("partition", 4, partition, "packets are dropped: of a minority, in one direction, on some links, or on all"),
    Fault("small-mtu", 3, small_mtu, "packets of over 1,400 bytes are dropped between one member and the others, in one direction or both"),
    Fault("client-loss", 2, client_loss, "1 or 5 % of the packets between the clients and some members are dropped"),
    Fault("client-outage", 3, client_outage, "the clients do not reach some members, half of the time for more than 15 s"),
    Fault("client-delay", 2, client_delay, "the clients' links to some members take 100 ms each way, or all links of one member do"),
    Fault("sick", 4, sick, "one member is throttled, pauses again and again, has slow links, or has a disk that stands still"),
    Fault("reset", 2, reset, "the connections of some members are reset, those of their clients too"),
    Fault("transfer", 2, transfer, "the leader is told to hand over, to any member"),
    Fault("compact", 3, compact, "a compaction, and defragmentations"),
    Fault("snapshot", 2, snapshot, "a member is down until it needs a snapshot"),
    Fault("scale", 2, scale, "three members become five, or five become three", FIRST),
    Fault("full-volume", 2, full_volume, "the volumes of any number of members are full, and often their logs too"),
    Fault("flip-store", 3, flip_store, "a bit flips in a table. Half of the time the repair has to wait"),
    Fault("flip-log", 2, flip_log, "a bit flips within the log", harms_log=True),
    Fault("flip-last", 2, flip_last, "a bit flips in the last batch of the log, mostly after a crash of all", LAST, harms_log=True),
    Fault("old-disk", 2, old_disk, "a member gets an earlier copy of its disk, mostly after a crash of all", LAST, harms_log=True),
    Fault("empty-disk", 1, empty_disk, "a member loses its disk", LAST, harms_log=True),
    Fault("all-old-disks", 0, all_old_disks, "the control, which must fail: all members get earlier copies of their disks", FIRST),
]
