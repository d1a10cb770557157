"""Runs bench/load's whitewater-load and returns what the comparisons need of its result."""
import json
import os
import pathlib
import subprocess
from collections.abc import Sequence
from typing import Any

WARMUP_SECONDS = 0.5


class LoadFailed(Exception):
    """A run has no result; the text says why."""


def run_for_json(command: Sequence[str | pathlib.Path], seconds_max: float, folder: pathlib.Path | None = None) -> Any:
    """What a program prints. It runs in the folder."""
    name = pathlib.Path(command[0]).name
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=seconds_max, cwd=folder)
    except subprocess.TimeoutExpired:
        raise LoadFailed(f"{name} has not ended after {seconds_max:.0f} s") from None
    if done.returncode != 0:
        raise LoadFailed(done.stderr.strip()[-400:] or f"{name} has ended with {done.returncode}")
    return json.loads(done.stdout)


def run_load_tool(tools: pathlib.Path, command: str, endpoint: str, seconds_max: float) -> dict[str, Any]:
    """The whole result of a command of whitewater-load, which is in the folder `tools`. The command is split at its spaces."""
    return dict(run_for_json([tools / "whitewater-load", *command.split(), "--endpoints", endpoint, "--json", "-", "--quiet"], seconds_max))


def troubles_of(result: dict[str, Any], missed_share_max: float = 0) -> list[str]:
    """All that went wrong in a whole result."""
    troubles = [f"{result[name]} {name}" for name in ("failed", "unknown", "dropped", "connect_failures") if result[name]]
    if result["missed"] > missed_share_max * result["completed"]:
        troubles.append(f"{result['missed']} of {result['completed']} answers are not the expected ones")
    watch, compactions = result.get("watch", {}), result.get("compactions", {})
    counts = {"events missing": watch.get("missing"), "watchers with wrong events": watch.get("wrong_watchers"),
              "compactions failed": compactions.get("failed")}
    troubles += [f"{count} {name}" for name, count in counts.items() if count]
    return troubles + [part["first_error"] for part in (result, watch, compactions) if part.get("first_error")]


def cpu_seconds_of(pid: int) -> float:
    """User and system time of a process so far."""
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def main_thread_seconds_of(pid: int) -> float:
    """What the process's first thread has run so far."""
    return int(pathlib.Path(f"/proc/{pid}/task/{pid}/schedstat").read_text().split()[0]) / 1e9


def put_load(build_dir: pathlib.Path, endpoints: str, connections: int, seconds: float, seed: int) -> dict[str, Any]:
    return run_load(build_dir, ["put"], endpoints, connections, seconds, seed)


def run_load(build_dir: pathlib.Path, command: Sequence[str], endpoints: str, connections: int, seconds: float, seed: int,
             pids: Sequence[int] = (), leader: int = 0) -> dict[str, Any]:
    """p50_us, p99_us, per_second, completed, errors. Of one operation: cpu_us, which the servers with these `pids` took, and
    leader_us, which the main thread of the process `leader` took."""
    def used() -> tuple[float, float]:
        return sum(map(cpu_seconds_of, pids)), main_thread_seconds_of(leader) if leader else 0

    before = used()
    output = subprocess.run(
        [build_dir / "bench/whitewater-load", *command, "--endpoints", endpoints, "--connections", str(connections),
         "--seconds", str(seconds), "--warmup", str(WARMUP_SECONDS), "--seed", str(seed), "--json", "-", "--quiet"],
        check=True, stdout=subprocess.PIPE, text=True, timeout=seconds + 60).stdout
    after = used()
    full = json.loads(output)
    result = {name: full[name] for name in ("connections", "completed", "per_second", "first_error", "cpu_seconds")}
    result["errors"] = full["failed"] + full["unknown"]
    result.update({f"{name}_us": value for name, value in full["latency_us"].items()})
    # The servers also worked during the warm-up: the share of the measured part is an estimate by time.
    share = full["seconds"] / (full["seconds"] + WARMUP_SECONDS)
    result["cpu_us"], result["leader_us"] = ((b - a) * share * 1e6 / full["completed"] for a, b in zip(before, after))
    return result
