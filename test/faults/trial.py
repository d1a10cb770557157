"""One run of ./dev faults or ./dev nemesis: its executable, folder and seed, and the clusters that it starts."""
import argparse
import dataclasses
import json
import pathlib
import subprocess
import sys

from harness import DEFAULTS, ROOT, Cluster, Member

# Small segments and write buffers, so that tens of megabytes make several of each. The memory is what the chart requests.
ENVIRONMENT = {**DEFAULTS, "WHITEWATER_LOG_SEGMENT_BYTES": "4MiB", "WHITEWATER_MEMORY_BYTES": "256MiB"}
CANNOT_RUN = 3  # the exit code


def say(text: str) -> None:
    print(text, flush=True)


def count_up_to(limit: int):
    def count(text: str) -> int:
        if not text.isdecimal() or not 1 <= int(text) <= limit:
            raise argparse.ArgumentTypeError(f'"{text}" is not a whole number from 1 to {limit}')
        return int(text)
    return count


def build() -> pathlib.Path:
    if code := subprocess.run([ROOT / "dev", "build", "release", "whitewater", "whitewater-epoll"]).returncode:
        sys.exit(code)
    return ROOT / "build/release"


class FlaggedMember(Member):
    def start(self, *flags: str) -> None:
        super().start(*self.cluster.flags, *flags)


@dataclasses.dataclass(frozen=True)
class Trial:
    binary: pathlib.Path
    folder: pathlib.Path
    seed: int
    flags: tuple[str, ...]  # of every member

    def cluster(self) -> Cluster:
        cluster = Cluster(self, environment=ENVIRONMENT)
        cluster.flags, cluster.members = self.flags, [FlaggedMember(cluster, member.ordinal) for member in cluster.members]
        return cluster


def message_of(line: str) -> str:
    try:
        return str(json.loads(line)["msg"])
    except (ValueError, KeyError, TypeError):
        return line


def last_words(member: Member) -> str:
    fate = "runs" if member.is_running() else f"has ended with code {member.process.child.returncode}"
    return f"{member.name} {fate}: {message_of(member.last_lines(1))[:400]}"
