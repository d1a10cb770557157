"""Is a recorded history of puts, reads and compare-and-swaps linearizable? Two independent judges:

* by revision: the store numbers its writes, so every read must show what the numbers say;
* the program ww_linearizability (test/sim): it searches an order for each key, and compares the revisions with real time.

A write without a clear answer may have happened at any time after it began, or never. Times are of one clock."""
import bisect
import dataclasses
import json
import math
import pathlib
import subprocess
import typing

# conftest.py sets it to the one of its own build folder.
PROGRAM = pathlib.Path(__file__).resolve().parents[2] / "build/release/bin/ww_linearizability"
SECONDS_MAX = 120

OK, FAILED, UNKNOWN = "ok", "failed", "unknown"


@dataclasses.dataclass
class Op:
    """kind "put": `value` was written. kind "get": `value` was read (None: no such key) at `revision` with `mod_revision`.
    kind "cas": the put of `value` if the key's mod revision was `expected`; when it was not, `swapped` is False and the op
    is a read that saw `read_value`."""
    kind: str
    key: str
    start: float
    end: float = math.inf
    outcome: str = OK
    value: typing.Optional[str] = None
    revision: int = 0
    mod_revision: int = 0
    expected: int = 0
    swapped: bool = True
    read_value: typing.Optional[str] = None

    @property
    def writes(self):
        return self.kind == "put" or (self.kind == "cas" and self.swapped)

    @property
    def seen(self):
        """What a reading op saw."""
        return self.value if self.kind == "get" else self.read_value

    def __str__(self):
        return f"{self.kind} {self.key}={self.value!r} [{self.start:.6f},{self.end:.6f}] {self.outcome} rev {self.revision} mod {self.mod_revision}"


def check(history):
    """A list of violations in words; empty means linearizable."""
    history, problems = _settle_unknown(history)
    return problems + _check_writes(history) + search(history)


def search(history, with_revisions=True):
    """What ww_linearizability finds in a history without unknown outcomes; a list of one text, or empty."""
    first = min((op.start for op in history), default=0)
    lines = "".join(json.dumps(_line_of(op, first, with_revisions)) + "\n" for op in history)
    done = subprocess.run([PROGRAM], input=lines, capture_output=True, text=True, timeout=SECONDS_MAX)
    if done.returncode not in (0, 1, 3):
        raise RuntimeError(f"{PROGRAM} ended with {done.returncode}: {done.stderr}")
    return [done.stdout.strip()] if done.returncode else []


def _line_of(op, first, with_revisions):
    """Times are nanoseconds since the first operation. Swaps are writes or reads here, because they compare revisions and the
    program compares values; _check_writes judges the comparison."""
    start = round((op.start - first) * 1e9)
    line = {"op": "put", "value": op.value} if op.writes else {"op": "get", "saw": op.seen}
    line |= {"key": op.key, "start": start, "end": max(round((op.end - first) * 1e9), start + 1)}
    return line | ({"revision": op.revision} if with_revisions else {})


def _settle_unknown(history):
    """Every written value is unique, so a write without an answer either shows up in a read, which gives it a revision and an
    end (it took effect before that read ended), or nobody ever saw it and it may be left out."""
    problems, first_seen = [], {}
    for op in history:
        if op.outcome != OK or op.writes or op.seen is None:
            continue
        known = first_seen.setdefault((op.key, op.seen), [op.end, op.mod_revision])
        known[0] = min(known[0], op.end)
        if known[1] != op.mod_revision:
            problems.append(f"value {op.seen!r} of {op.key} was read with mod revisions {known[1]} and {op.mod_revision}")
    settled, written = [], set()
    for op in history:
        if op.outcome == OK:
            settled.append(op)
            if op.writes:
                written.add((op.key, op.value))
            continue
        seen = first_seen.get((op.key, op.value)) if op.kind != "get" else None
        if seen is None:
            continue
        if op.outcome == FAILED:
            problems.append(f"a refused write was read later: {op}")
            continue
        written.add((op.key, op.value))
        settled.append(dataclasses.replace(op, outcome=OK, swapped=True, end=max(seen[0], op.start), revision=seen[1], mod_revision=seen[1]))
    for key, value in first_seen:
        if (key, value) not in written:
            problems.append(f"value {value!r} of {key} was read but never written")
    return settled, problems


def _check_writes(history):
    """No two writes share a revision, and every read and swap found the last write before its own revision."""
    problems, by_key = [], {}
    writes = sorted((op for op in history if op.writes), key=lambda op: op.revision)
    for before, after in zip(writes, writes[1:]):
        if before.revision == after.revision:
            problems.append(f"two writes have revision {after.revision}: {before} and {after}")
    for op in writes:
        by_key.setdefault(op.key, ([], []))
        by_key[op.key][0].append(op.revision)
        by_key[op.key][1].append(op)
    for op in history:
        revisions, ops = by_key.get(op.key, ([], []))
        # The state that a swap compared with is the one just before it; a read's is that of its own revision.
        upto = op.revision - 1 if op.writes else op.revision
        position = bisect.bisect_right(revisions, upto) - 1
        current = ops[position] if position >= 0 else None
        if op.kind == "cas":
            found = current.revision if current else 0
            if op.swapped != (found == op.expected):
                problems.append(f"swapped={op.swapped} although the key's mod revision was {found}, expected {op.expected}: {op}")
        if op.writes:
            continue
        if op.seen != (current.value if current else None) or (current and op.mod_revision != current.revision):
            problems.append(f"read {op}, but at revision {op.revision} the last write was {current}")
    return problems
