#!/usr/bin/env python3
"""With CI=true, fails on a skipped test that test/allowed_skips.txt does not allow. conftest.py asks problem_with(); as a
program it reads what Catch2 or Python's unittest has printed.

usage: test/integration/skips.py LOG"""
import fnmatch
import os
import pathlib
import re
import sys

LIST = pathlib.Path(__file__).resolve().parent.parent / "allowed_skips.txt"
# Catch2 v2 cannot skip, so a test says WARN("skipped: why"). Catch2 indents and wraps the message.
CATCH_SKIP = re.compile(r"(?:([\w.]+):\d+:\s+)?warning:\s+skipped:?(.*(?:\n  .*)*)")
UNITTEST_SKIP = re.compile(r"^OK \(.*(skipped=\d+)", re.MULTILINE)


def problem_with(name, reason):
    """Why this skip fails the run; None if it does not."""
    allowed = [line.split(" | ", 1) for line in LIST.read_text().splitlines() if line and not line.startswith("#")]
    if os.environ.get("CI") != "true" or any(fnmatch.fnmatchcase(name, pattern) and part in reason for pattern, part in allowed):
        return None
    return f"{name} was skipped: {reason}\nWith CI=true that fails. Give the machine what is missing, or add the skip to test/{LIST.name}."


def skips_in(output):
    """Pairs of name and reason."""
    found = [(name or "a unit test", " ".join(reason.split())) for name, reason in CATCH_SKIP.findall(output)]
    return found + [("unittest", count) for count in UNITTEST_SKIP.findall(output)]


def main():
    if len(sys.argv) != 2 or not os.path.isfile(sys.argv[1]):
        sys.exit(__doc__)
    found = skips_in(pathlib.Path(sys.argv[1]).read_text(errors="replace"))
    for name, reason in found:
        print(problem_with(name, reason) or f"skipped {name}: {reason}")
    return 1 if any(problem_with(*skip) for skip in found) else 0


if __name__ == "__main__":
    sys.exit(main())
