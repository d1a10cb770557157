"""The last phase of ./dev endure: a bit is flipped in each member in turn, in a table or in the log, while the clients work."""
import contextlib
import itertools
import random
import time
from collections.abc import Callable
from typing import NamedTuple

import damage
from damage import Place
from harness import Member, check, slowdown
from mending import mended_count, repair_lines, state_of

# The scrub must find a flip before the traffic has replaced its file, and no disk may count as worn.
OPTIONS = {"scrub_rate_bytes": "32MiB", "scrub_interval_ms": 5000, "repairs_per_day_max": 1000}
SETTLE_SECONDS_MAX = 80  # less than the clients' patience
ROUNDS_MAX_BEYOND_TIME = 10  # to see one repair of each part, where the traffic has taken the flips away


class Flip(NamedTuple):
    place: Place
    is_gone: Callable[[], bool]  # the member needs these bytes no more


def in_a_table(member: Member) -> Flip | None:
    """The first half of a table holds records. A fresh table may be unfinished."""
    tables = [path for path in damage.tables(member.data_dir) if path.stat().st_mtime < time.time() - 1]
    if not tables:
        return None
    path = random.choice(tables)
    return Flip(Place(path, random.randrange(path.stat().st_size // 2 + 1)), lambda: not path.exists())


def in_the_log(member: Member) -> Flip | None:
    """The newest segment is needed longest. Its last batches may still be on their way."""
    segments = [segment for segment in damage.needed_segments(member.data_dir) if len(segment.batches) > 4]
    if not segments:
        return None
    batch, sequence = random.choice(segments[-1].batches[:-4]), segments[-1].sequence
    return Flip(Place(segments[-1].path, batch.offset + random.randrange(batch.used_bytes)),
                lambda: all(segment.sequence != sequence for segment in damage.needed_segments(member.data_dir)))


def settle(member: Member, flip: Flip, count_before: int, sleep: Callable[[float], None]) -> bool:
    """Waits until the member is whole and ready. True if it has mended the flip, false if the file went before it was read."""
    seconds = SETTLE_SECONDS_MAX * slowdown()
    end = time.monotonic() + seconds
    while True:
        sleep(0.25)
        with contextlib.suppress(FileNotFoundError):  # a segment is being made anew
            if (mended_count(member) > count_before or flip.is_gone()) and state_of(member) == "whole" and member.is_ready():
                return mended_count(member) > count_before
        check(time.monotonic() < end, f"{member.name} is {state_of(member)} {seconds} s after a flip in {flip.place.path.name}: "
              f"{repair_lines(member)[-3:]}")


def flip_in_turn(members: list[Member], seconds: float, sleep: Callable[[float], None], show: Callable[[str], None]) -> None:
    """`sleep` also watches the members and the clients."""
    end, late_rounds, mended = time.monotonic() + seconds, 0, {in_a_table: 0, in_the_log: 0}
    for member, choose in zip(itertools.cycle(members), itertools.cycle(mended)):
        if time.monotonic() > end:
            if all(mended.values()):
                break
            late_rounds += 1
            check(late_rounds <= ROUNDS_MAX_BEYOND_TIME, f"mended: {mended[in_a_table]} flips in tables and {mended[in_the_log]} in logs")
        count, started, flip = mended_count(member), time.monotonic(), None
        with contextlib.suppress(FileNotFoundError):  # a compaction was faster
            if chosen := choose(member):
                damage.flip(chosen.place, random.randrange(8))
                flip = chosen
        if flip:
            is_mended = settle(member, flip, count, sleep)
            mended[choose] += is_mended
            show(f"damage: a bit in {flip.place.path.name} of {member.name} is {'mended' if is_mended else 'gone with its file'} after "
                 f"{time.monotonic() - started:.1f} s")
        sleep(min(seconds / 30, 3))
