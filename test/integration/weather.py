"""Members that are sick but stay, and clients on etcd's Go library that go on meanwhile. For scenarios, the nemesis and the benchmark."""
import contextlib
import json
import os
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from etcd_programs import ENVIRONMENT, fetch
from harness import check

# For how many seconds a process stands still, and then runs.
THROTTLE = (0.09, 0.01)  # a limit of CPU
PAUSES = (0.7, 0.2)  # swapping, or a machine that is being moved
FAULT_SECONDS_MAX = 600


@contextlib.contextmanager
def in_turns(stopped: Callable[[], contextlib.AbstractContextManager[object]], stopped_seconds: float, running_seconds: float) -> Iterator[None]:
    """Enters `stopped` again and again while the block lasts."""
    is_over, end = threading.Event(), time.monotonic() + FAULT_SECONDS_MAX

    def repeat() -> None:
        while not is_over.is_set() and time.monotonic() < end:
            with stopped():
                is_over.wait(stopped_seconds)
            is_over.wait(running_seconds)

    with ThreadPoolExecutor(1) as thread:
        repeating = thread.submit(repeat)
        try:
            yield
        finally:
            is_over.set()
    repeating.result()


def stuttering(pid: int, stopped_seconds: float, running_seconds: float) -> contextlib.AbstractContextManager[None]:
    @contextlib.contextmanager
    def stopped() -> Iterator[None]:
        os.kill(pid, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(pid, signal.SIGCONT)
    return in_turns(stopped, stopped_seconds, running_seconds)


class Timing(NamedTuple):
    began: float  # as time.time()
    ms: float
    error: str = ""


def between(timings: list[Timing], first: float, last: float = float("inf")) -> list[Timing]:
    return [one for one in timings if first <= one.began < last]


def errors_of(timings: list[Timing]) -> list[str]:
    return [one.error for one in timings if one.error]


def percentile_ms(timings: list[Timing], part: float) -> float:
    return sorted(one.ms for one in timings)[int(part * (len(timings) - 1))]


class Clients:
    """The program test/compat/weather. It works while the block lasts, and its report is there afterwards."""

    def __init__(self, endpoints: str, *flags: str) -> None:
        self.command = [str(fetch() / "weather"), "-endpoints", endpoints, *flags]

    def __enter__(self) -> "Clients":
        self.child = subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                      env=ENVIRONMENT)
        assert self.child.stdout
        line = self.child.stdout.readline()
        if line != "ready\n":
            self.child.kill()
            check(False, f"the clients do not begin: {line}{self.child.communicate()[0]}")
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        try:
            output = "" if kind else self.child.communicate(timeout=120)[0]
        finally:
            self.child.kill()
            self.child.wait()
        if kind:
            return
        check(self.child.returncode == 0, f"the clients have failed: {output[-500:]}")
        report = json.loads(output)
        self.calls, self.events, self.ends = ([Timing(**one) for one in report[name]] for name in ("calls", "events", "ends"))
        self.puts: int = report["puts"]
        self.seen: list[int] = report["seen"]
