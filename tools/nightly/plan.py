"""The record of the rows, and which row runs next. No I/O."""
import dataclasses
import math

from .rows import Row

HEADER = """# Written by ./dev nightly --record, once for each version. For each check outside CI: the commit at which it last passed, the minutes
# that it takes, and the result and the time (UTC) of its last run.
"""


@dataclasses.dataclass(frozen=True)
class Entry:
    passed_at: str = "-"
    minutes: int = 0
    result: str = "-"
    time: str = ""  # ISO 8601, so that the order of the texts is that of the times


Record = dict[str, Entry]


def parse_record(text: str) -> Record:
    record = {}
    for number, line in enumerate(text.splitlines(), 1):
        match line.partition("#")[0].split():
            case []:
                pass
            case [name, passed_at, minutes, "passed" | "failed" as result, time] if minutes.isdecimal():
                record[name] = Entry(passed_at, int(minutes), result, time)
            case _:
                raise ValueError(f"line {number} is not ROW COMMIT MINUTES passed|failed TIME")
    return record


def format_record(record: Record, rows: list[Row]) -> str:
    """Rows that no longer exist are left out."""
    return HEADER + "".join(f"{row.name:20} {entry.passed_at:12} {entry.minutes:3} {entry.result} {entry.time}\n"
                            for row in rows if (entry := record.get(row.name)))


def latest(committed: Record, own: Record) -> Record:
    """Of each row the later run. Another clone may have recorded one since this clone ran that row."""
    return {**committed, **{name: entry for name, entry in own.items() if entry.time >= committed.get(name, Entry()).time}}


def after_run(before: Entry, has_passed: bool, commit: str, seconds: float, time: str) -> Entry:
    """A failure says nothing of how long the row takes: it may have ended at once, or have hung."""
    if has_passed:
        return Entry(commit, max(1, math.ceil(seconds / 60)), "passed", time)
    return dataclasses.replace(before, result="failed", time=time)


def expected_minutes(row: Row, record: Record) -> int:
    return record.get(row.name, Entry()).minutes or row.minutes


def stalest_first(rows: list[Row], record: Record) -> list[Row]:
    """By the time of the last run, whatever its result. So a row that keeps failing waits for its turn like the others."""
    return sorted(rows, key=lambda row: record.get(row.name, Entry()).time)


def plan(rows: list[Row], record: Record, minutes: float) -> list[Row]:
    """The stalest rows that fit. A row that is too long leaves its time to shorter ones."""
    chosen = []
    for row in stalest_first(rows, record):
        if expected_minutes(row, record) <= minutes:
            chosen.append(row)
            minutes -= expected_minutes(row, record)
    return chosen
