"""Runs whitewater-load against a cluster, mostly its leader, and turns its result into figures. A command may name options, as {keys}."""
import contextlib
import dataclasses
import json
import subprocess
from collections.abc import Iterator, Sequence
from typing import Any

from tables.clusters import LONG_SECONDS, Cluster, Failed, output_of
from tables.results import PER_SECOND, Run

WARMUP_SECONDS = 0.5
FILL_SECONDS_MAX = 4 * 3600
NETWORK_THREAD_NAME = "ww-net"  # how the names of these threads begin

FILL = "fill --connections 2 --streams 4"
SMALL_KEYS = "--key-prefix /registry/configmaps/default/map- --key-digits 6 --keys 10000"
SMALL_DATA = f"{FILL} {SMALL_KEYS} --value-bytes 256"
READ = f"range --protocol grpc {SMALL_KEYS}"
PUT = f"put --protocol grpc --hex-values {SMALL_KEYS}"
JSON_PUT = f"put --protocol json --hex-values {SMALL_KEYS}"
ONE, WIDE, MULTIPLEXED = "--connections 1", "--connections 64", "--connections 4 --streams 64"


def command_line(cluster: Cluster, command: str, members: Sequence[int] = (), timeout_ms: int = 30_000) -> list[str]:
    """For these members, or else for the leader."""
    # A slow answer is a figure, not an error. Clusters that get the same loads get the same seeds.
    endpoints = ",".join(cluster.address(member) for member in members or [cluster.leader()])
    return [str(cluster.options.tools / "whitewater-load"), *command.format_map(vars(cluster.options)).split(), "--timeout-ms", str(timeout_ms),
            "--seed", str(len(cluster.loads)), "--endpoints", endpoints, *cluster.load_flags, "--json", "-", "--quiet"]


def fill(cluster: Cluster, command: str) -> None:
    if troubles := troubles_of(json.loads(output_of(*command_line(cluster, command), seconds_max=FILL_SECONDS_MAX))):
        raise Failed(f"{cluster.system.name} has not taken the data: {'; '.join(troubles)}")


@contextlib.contextmanager
def background(cluster: Cluster, command: str, members: Sequence[int] = ()) -> Iterator[dict[str, Any]]:
    """Runs a load for as long as the block lasts, and then puts its result into the dictionary. Raises Failed if that load had troubles."""
    line = command_line(cluster, f"{command} --seconds {LONG_SECONDS} --warmup 0", members)
    result: dict[str, Any] = {}
    with subprocess.Popen(line, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        try:
            yield result
            process.terminate()
            output, error = process.communicate(timeout=60)
        finally:
            process.kill()
    if troubles := troubles_of(json.loads(output)) if process.returncode == 0 else [error.strip() or "nothing was done"]:
        raise Failed(f"the load in the background: {'; '.join(troubles)}")
    result.update(json.loads(output))


@dataclasses.dataclass(frozen=True)
class Load:
    """The step of most rows."""
    command: str
    length: float = 1  # in multiples of --seconds
    warms_up: bool = True  # on each cluster, a short run comes first; only its troubles count
    lead_seconds: float = 0  # before the measured part, on the same connections; for their handshakes
    answer_bytes_min: int = 0
    missed_share_max: float = 0

    def __call__(self, cluster: Cluster) -> Run:
        seconds = self.length * cluster.options.seconds
        is_cold = self.warms_up and self.command not in cluster.loads
        troubles = self.run(cluster, min(seconds, WARMUP_SECONDS)).troubles if is_cold else []
        run = self.run(cluster, seconds)
        run.troubles += [f"in the warm-up: {text}" for text in troubles if text not in run.troubles]
        return run

    def run(self, cluster: Cluster, seconds: float) -> Run:
        cluster.loads.append(self.command)
        leader, pids = cluster.leader(), ",".join(str(process.pid) for process in cluster.processes.values())
        line = command_line(cluster, f"{self.command} --seconds {seconds} --warmup {self.lead_seconds} --cpu-of {pids}")
        run = self.run_of(json.loads(output_of(*line, seconds_max=seconds + LONG_SECONDS)), cluster.processes[leader].pid)
        if cluster.leader() != leader:
            run.troubles.append("the leader has changed")
        return run

    def run_of(self, output: dict[str, Any], leader_pid: int) -> Run:
        """With watchers a unit of work is an event, else a request."""
        watch = output.get("watch")
        count, seconds = (watch["events"], watch["seconds"]) if watch else (output["completed"], output["busy_seconds"])
        if not count:
            return Run(troubles=["nothing was done", *troubles_of(output)], output=output)
        leader = next(server for server in output["servers"] if server["pid"] == leader_pid)
        members = sum(server["cpu_seconds"] for server in output["servers"])
        network = sum(used for name, used in leader["thread_seconds"].items() if name.startswith(NETWORK_THREAD_NAME))
        cpu_seconds = {"members_us": members, "main_us": leader["main_thread_seconds"], "network_us": network,
                       "other_us": max(0, leader["cpu_seconds"] - leader["main_thread_seconds"] - network),
                       "followers_us": members - leader["cpu_seconds"], "generator_us": output["cpu_seconds"]}
        share = seconds / (seconds + self.lead_seconds)  # the CPU time includes the lead
        figures = {name: used * share * 1e6 / count for name, used in cpu_seconds.items()}
        figures |= {PER_SECOND: count / seconds, "p50_us": output["latency_us"]["p50"], "p99_ms": output["latency_us"]["p99"] / 1000,
                    "answer_bytes": (watch["event_bytes"] if watch else output["answer_bytes"]["total"]) / count}
        troubles = troubles_of(output, self.missed_share_max)
        if output["answer_bytes"]["min"] < self.answer_bytes_min:
            troubles.append(f"an answer has {output['answer_bytes']['min']} bytes, and must have at least {self.answer_bytes_min}")
        return Run(figures, troubles, output)


def troubles_of(output: dict[str, Any], missed_share_max: float = 0) -> list[str]:
    troubles = [f"{output[name]} {name}" for name in ("failed", "unknown", "dropped", "connect_failures") if output[name]]
    if output["missed"] > missed_share_max * output["completed"]:
        troubles.append(f"{output['missed']} of {output['completed']} answers are not the expected ones")
    watch, compactions = output.get("watch", {}), output.get("compactions", {})
    counts = {"events missing": watch.get("missing"), "watchers with wrong events": watch.get("wrong_watchers"),
              "compactions failed": compactions.get("failed")}
    troubles += [f"{count} {name}" for name, count in counts.items() if count]
    return troubles + [part["first_error"] for part in (output, watch, compactions) if part.get("first_error")]
