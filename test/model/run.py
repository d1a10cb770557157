#!/usr/bin/env python3
"""Searches the model of the consensus rules with spin (docs/internals/model.md).

A search passes if it visits every state and finds no counterexample. A planted mistake passes if it breaks the expected property.
Exit code: 0 if all rows pass, 1 if one fails, 2 for a wrong argument or a missing program."""
import argparse
import dataclasses
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

MODEL = pathlib.Path(__file__).resolve().parents[2] / "docs" / "decisions" / "consensus.pml"
MEMORY_MIB = 4000
DEPTH = 10000


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    switches: str  # the model's bounds and switches
    breaks: str | None = None  # for a planted mistake, which has the row's name: the property that must fail


ROWS = [
    Row("entries", "TERMS=3 ENTRIES=3"),
    Row("promises", "TERMS=4 SLOW_DISKS PROMISES"),
    Row("promises-elect", "TERMS=2 SLOW_DISKS PROMISES RESTARTS=1 ELECTS"),
    Row("reads", "TERMS=3 SLOW_DISKS PROMISES READS"),
    Row("late", "TERMS=3 LATE"),
    Row("loss", "TERMS=3 LOSS"),
    Row("loss-restart", "TERMS=2 LOSS RESTARTS=1"),
    Row("loss-promises", "TERMS=2 ENTRIES=1 LOSS SLOW_DISKS PROMISES READS"),
    Row("old-copy", "TERMS=3 OLD_COPY"),
    Row("old-copy-promises", "TERMS=2 ENTRIES=1 OLD_COPY SLOW_DISKS PROMISES"),
    Row("damage", "TERMS=3 DAMAGE ELECTS"),
    Row("damage-loss", "TERMS=2 DAMAGE LOSS"),
    Row("damage-loss-elect", "TERMS=2 ENTRIES=1 DAMAGE LOSS ELECTS"),

    Row("ends_not_told", "TERMS=2 ENTRIES=1 LOSS", "no_write_is_lost"),
    Row("ends_never_lapse", "TERMS=2 ENTRIES=1 ELECTS", "two_members_elect"),
    Row("damaged_end_counts", "TERMS=2 ENTRIES=1 DAMAGE ELECTS", "two_members_elect"),
    Row("missing_ignored", "TERMS=2 ENTRIES=1 LOSS", "no_write_is_lost"),
    Row("vote_in_told_term", "TERMS=2 ENTRIES=1 LOSS", "one_leader_in_a_term"),
    Row("abstention_not_stored", "TERMS=2 ENTRIES=1 LOSS RESTARTS=1", "one_leader_in_a_term"),
    Row("leader_keeps_match", "TERMS=2 ENTRIES=1 LOSS", "no_write_is_lost"),
    Row("follower_keeps_promise", "TERMS=2 ENTRIES=1 LOSS SLOW_DISKS PROMISES", "no_write_is_lost"),
    Row("promise_told_at_start", "TERMS=2 ENTRIES=1 SLOW_DISKS PROMISES RESTARTS=1 ELECTS", "two_members_elect"),
    Row("promise_before_disk", "TERMS=2 ENTRIES=1 SLOW_DISKS PROMISES RESTARTS=1", "no_write_is_lost"),
    Row("read_ignores_promises", "TERMS=2 ENTRIES=1 PROMISES READS", "no_read_is_stale"),
    Row("no_fetching", "TERMS=2 ENTRIES=1 ELECTS", "two_members_elect"),
    Row("fetch_any_log", "TERMS=3", "no_write_is_lost"),
    Row("fetch_keeps_term", "TERMS=4", "no_write_is_changed"),
    Row("drop_without_majority", "TERMS=2 ENTRIES=1 DAMAGE", "no_write_is_lost"),
    Row("commit_of_older_term", "TERMS=4", "no_write_is_lost"),
]


def run(folder: str, *command: str) -> str:
    return subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=True).stdout


def search(row: Row, folder: str) -> str:
    """Builds spin's verifier for this row in the folder, and returns its report."""
    shutil.copy(MODEL, folder)
    switches = row.switches.split() + ([f"MISTAKE={row.name}"] if row.breaks else [])
    run(folder, "spin", "-a", *(f"-D{switch}" for switch in switches), MODEL.name)
    # A mistake is found in less time than the optimizer takes. Every step uses global state, so no order of steps could be left out.
    run(folder, "gcc", "-O0" if row.breaks else "-O1", "-w", "-DSAFETY", "-DNOREDUCE", "-DNOFAIR", "-DNOBOUNDCHECK", "-DNOCOMP",
        f"-DMEMLIM={MEMORY_MIB}", "-o", "pan", "pan.c")
    return run(folder, "./pan", "-w23", f"-m{DEPTH}", "-n")


def fault_of(row: Row, report: str) -> str | None:
    """Why the row fails; None if it passes. The verifier's exit code does not tell."""
    if broken := re.search(r"assertion violated (\w+)", report):
        if broken[1] == row.breaks:
            return None
        return f"breaks {broken[1]}" + (f" instead of {row.breaks}" if row.breaks else "")
    if not re.search(r"errors: 0$", report, re.MULTILINE):
        return f"the verifier reports an error:\n{report}"
    if re.search(r"Search not completed|max search depth too small|out of memory|MEMLIM bound", report):
        return f"the search is incomplete:\n{report}"
    return f"does not break {row.breaks}" if row.breaks else None


def check(row: Row) -> bool:
    print(f"{row.name:<24}{row.switches:<56}", end="", flush=True)
    began = time.monotonic()
    with tempfile.TemporaryDirectory(prefix="whitewater-model-") as folder:
        try:
            report = search(row, folder)
            fault = fault_of(row, report)
            states = re.search(r"(\S+) states, stored", report)
            verdict = f"FAILED: {fault}" if fault else f"ok: breaks {row.breaks}" if row.breaks else "ok"
            print(f"{int(float(states[1])) if states else 0:>11,} states {time.monotonic() - began:4.0f} s  {verdict}", flush=True)
            if fault and pathlib.Path(folder, f"{MODEL.name}.trail").exists():
                for step in run(folder, "./pan", "-r", "-S").partition("spin: trail")[0].splitlines():
                    print(f"    {step}")
            return fault is None
        except subprocess.CalledProcessError as error:
            print(f"FAILED: {error}\n{error.output}")
            return False


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev model", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", metavar="REGEX", default="", help="the rows whose names match")
    parser.add_argument("--list", action="store_true", help="show the rows, and run none")
    arguments = parser.parse_args()
    try:
        rows = [row for row in ROWS if re.search(arguments.only, row.name)]
    except re.error as error:
        parser.error(f"--only: {error}")
    if not rows:
        parser.error(f'no row matches "{arguments.only}"; --list shows them')
    if arguments.list:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        for row in rows:
            print(f"{row.name:<24}{row.switches:<56}{f'must break {row.breaks}' if row.breaks else 'must hold'}")
        return 0
    if missing := [program for program in ("spin", "gcc") if not shutil.which(program)]:
        parser.error(f"install {' and '.join(missing)}, then try again")
    failed = [row.name for row in rows if not check(row)]
    print(f"{len(rows) - len(failed)} of {len(rows)} rows passed" + (f"; failed: {', '.join(failed)}" if failed else ""))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
