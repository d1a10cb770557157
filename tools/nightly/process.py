"""Runs one row's command, and ends every process that it has started."""
import contextlib
import ctypes
import os
import pathlib
import signal
import subprocess
import time

PR_SET_CHILD_SUBREAPER = 36
STOP_SIGNALS = {signal.SIGINT, signal.SIGTERM, signal.SIGHUP}
GRACE_SECONDS = 60  # for a row to remove its clusters and containers
PROGRESS_SECONDS = 60


def descendants() -> list[int]:
    children: dict[int, list[int]] = {}
    for stat in pathlib.Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            state, parent = stat.read_bytes().rpartition(b") ")[2].split()[:2]
            if state != b"Z":
                children.setdefault(int(parent), []).append(int(stat.parent.name))
    found = [os.getpid()]
    for pid in found:
        found += children.get(pid, [])
    return found[1:]


def end_descendants() -> None:
    """SIGTERM, then SIGKILL: after the grace time, or at once on a further Ctrl-C."""
    for number, seconds in ((signal.SIGTERM, GRACE_SECONDS), (signal.SIGKILL, 10)):
        for pid in descendants():
            with contextlib.suppress(OSError):
                os.kill(pid, number)
        deadline = time.monotonic() + seconds
        while descendants() and time.monotonic() < deadline and not signal.sigtimedwait(STOP_SIGNALS, 0.05):
            pass


def last_line(log: pathlib.Path) -> str:
    with log.open("rb") as file:
        file.seek(max(0, log.stat().st_size - 2000))
        return file.read().decode(errors="replace").strip().rpartition("\n")[2][:140]


def wait_for(child: int, log: pathlib.Path, limit_seconds: float) -> int | None:
    """The exit code, or None after the limit. Orphans are reaped meanwhile, since a test may wait until they are gone."""
    started = shown = time.monotonic()
    while (now := time.monotonic()) < started + limit_seconds:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == child:
            return os.waitstatus_to_exitcode(status)
        if pid == 0:
            time.sleep(0.1)
        if now >= shown + PROGRESS_SECONDS:
            shown = now
            print(f"    {(now - started) / 60:3.0f} min: {last_line(log)}", flush=True)
    return None


def run(command: str, folder: pathlib.Path, log: pathlib.Path, limit_seconds: float, lock: int) -> str:
    """Why the command has failed; empty if it has passed. Raises KeyboardInterrupt on a signal that stops the run.

    The command inherits the lock, so no second run starts beside what a killed run has left."""
    # Tests start members in sessions of their own. As orphans they come to this process, which so can find them.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    try:
        with log.open("w") as output:
            # With CI=true a test that skips itself fails.
            child = subprocess.Popen(["bash", "-c", command], cwd=folder, env={**os.environ, "CI": "true", "PYTHONUNBUFFERED": "1"},
                                     stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True, pass_fds=[lock])
        code = wait_for(child.pid, log, limit_seconds)
        return f"no end within {limit_seconds / 60:.0f} minutes" if code is None else f"exit code {code}" if code else ""
    finally:
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)
        end_descendants()
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
