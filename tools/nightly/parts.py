"""Runs the parts of a row in two lanes. Parts that measure time run one after the other. Builds run beside them, at the lowest priority."""
import contextlib
import dataclasses
import os
import pathlib
import signal
import subprocess
import time

from .process import GRACE_SECONDS, last_line

LIMIT_SECONDS = 3600  # of one part, against one that hangs


@dataclasses.dataclass(frozen=True)
class Part:
    name: str
    command: str  # for bash, in the root of the repository
    after: tuple[str, ...] = ()  # earlier parts that must have passed
    is_background: bool = False


@dataclasses.dataclass(frozen=True)
class Outcome:
    problem: str  # empty if the part has passed
    began: float = 0  # seconds after the start of the run
    seconds: float | None = None  # None: it did not run


def with_prerequisites(parts: list[Part], names: list[str]) -> list[Part]:
    wanted = set(names)
    for part in reversed(parts):
        if part.name in wanted:
            wanted.update(part.after)
    return [part for part in parts if part.name in wanted]


def clock(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


def end_group(child: subprocess.Popen[bytes]) -> None:
    """SIGTERM to the part's process group, and SIGKILL to what is left of it after the grace time."""
    deadline = time.monotonic() + GRACE_SECONDS
    with contextlib.suppress(ProcessLookupError):
        os.killpg(child.pid, signal.SIGTERM)
        while time.monotonic() < deadline:
            child.poll()
            os.killpg(child.pid, 0)
            time.sleep(0.05)
        os.killpg(child.pid, signal.SIGKILL)
    child.wait()


class Lanes:
    def __init__(self, parts: list[Part], root: pathlib.Path, logs: pathlib.Path, limit_seconds: float = LIMIT_SECONDS) -> None:
        self.waiting, self.root, self.logs, self.limit_seconds = list(parts), root, logs, limit_seconds
        self.running: dict[Part, tuple[subprocess.Popen[bytes], float]] = {}
        self.outcomes: dict[str, Outcome] = {}
        self.started = time.monotonic()

    def elapsed(self) -> float:
        return time.monotonic() - self.started

    def log_of(self, part: Part) -> pathlib.Path:
        return self.logs / f"{part.name}.log"

    def say(self, event: str) -> None:
        """Each line names all parts that run, because ./dev nightly shows only the last one."""
        running = ", ".join(part.name for part in self.running)
        print(f"{clock(self.elapsed()):>6}  {event}" + (f" (running: {running})" if running else ""), flush=True)

    def start(self, part: Part) -> None:
        priority = ["nice", "-n", "19"] if part.is_background else []
        with self.log_of(part).open("w") as log:
            # With CI=true a test that skips itself fails.
            child = subprocess.Popen([*priority, "bash", "-c", part.command], cwd=self.root, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                     env={**os.environ, "CI": "true", "PYTHONUNBUFFERED": "1"}, process_group=0)
        self.running[part] = child, self.elapsed()
        self.say(f"{part.name} begins")

    def start_what_can(self) -> None:
        for part in list(self.waiting):
            if lacking := [name for name in part.after if name in self.outcomes and self.outcomes[name].problem]:
                self.waiting.remove(part)
                self.outcomes[part.name] = Outcome(f"not run, because it needs {' and '.join(lacking)}")
            elif all(name in self.outcomes for name in part.after) and all(other.is_background != part.is_background for other in self.running):
                self.waiting.remove(part)
                self.start(part)

    def finish(self, part: Part, problem: str) -> None:
        _, began = self.running.pop(part)
        self.outcomes[part.name] = Outcome(problem, began, self.elapsed() - began)
        self.say(f"{part.name} {problem}: {last_line(self.log_of(part))}" if problem else f"{part.name} passed")

    def collect(self) -> None:
        for part, (child, began) in list(self.running.items()):
            if (code := child.poll()) is not None:
                self.finish(part, f"FAILED, exit code {code}" if code else "")
            elif self.elapsed() > began + self.limit_seconds:
                end_group(child)
                self.finish(part, f"FAILED, no end within {clock(self.limit_seconds)}")

    def run(self) -> None:
        """Raises KeyboardInterrupt on a signal that stops the run, once the running parts have ended."""
        self.logs.mkdir(parents=True, exist_ok=True)
        try:
            while self.waiting or self.running:
                self.start_what_can()
                time.sleep(0.1)
                self.collect()
        finally:
            for part, (child, _) in list(self.running.items()):
                end_group(child)
                self.finish(part, "interrupted")
