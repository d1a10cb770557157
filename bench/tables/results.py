"""What was measured, and how it is judged. Nothing here starts a process."""
import dataclasses
import statistics
from typing import Any

from load_tool import troubles_of
from tables.rows import Row

OURS = "ours"
NETWORK_THREAD_NAME = "ww-net"  # how the names of these threads begin
# IDs and revisions in an answer take more or fewer bytes from one cluster to another.
ANSWER_SLACK_BYTES = 16
ANSWER_SLACK_SHARE = 0.02

Figures = dict[str, float]


@dataclasses.dataclass
class Run:
    """One contender's turn in a round. It has no figures when it has failed altogether."""
    figures: Figures = dataclasses.field(default_factory=dict)
    troubles: list[str] = dataclasses.field(default_factory=list)
    output: Any = None  # all that the program has printed


Round = dict[str, Run]  # by contender


@dataclasses.dataclass
class Result:
    """A row is judged by the figure of `subject`, or by its ratio to that of `peer`."""
    row: Row
    figure: str
    rounds: list[Round]
    peer: str = ""
    is_ratio: bool = True
    is_upper_bound: bool = True
    subject: str = OURS

    def values(self, contender: str, figure: str) -> list[float]:
        return [one[contender].figures[figure] for one in self.rounds if contender in one and figure in one[contender].figures]

    def median(self, contender: str, figure: str) -> float | None:
        values = self.values(contender, figure)
        return statistics.median(values) if values else None

    def judged_values(self) -> list[float]:
        if not self.is_ratio:
            return self.values(self.subject, self.figure)
        pairs = [(one[self.subject].figures.get(self.figure), one[self.peer].figures.get(self.figure)) for one in self.rounds]
        return [own / other for own, other in pairs if own is not None and other]

    def troubles(self) -> list[str]:
        return [f"round {number}, {contender}: {'; '.join(run.troubles)}"
                for number, one in enumerate(self.rounds, 1) for contender, run in one.items() if run.troubles]

    def verdict(self) -> str:
        """One trouble in any round is enough for there to be no other verdict."""
        values = self.judged_values()
        if self.troubles() or not values:
            return "ERRORS"
        value = statistics.median(values)
        for name, target in (("aim", self.row.aim), ("must", self.row.must)):
            if value <= target if self.is_upper_bound else value >= target:
                return name
        return "missed"


def run_of_load(row: Row, output: dict[str, Any], leader_pid: int) -> Run:
    """From the result of whitewater-load without a warm-up. With watchers a unit of work is an event, else a request."""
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
    figures = {name: used * 1e6 / count for name, used in cpu_seconds.items()}
    figures.update(per_second=count / seconds, p50_us=output["latency_us"]["p50"], p99_ms=output["latency_us"]["p99"] / 1000,
                   answer_bytes=(watch["event_bytes"] if watch else output["answer_bytes"]["total"]) / count)
    troubles = troubles_of(output, row.missed_share_max)
    if output["answer_bytes"]["min"] < row.answer_bytes_min:
        troubles.append(f"an answer has {output['answer_bytes']['min']} bytes, and must have at least {row.answer_bytes_min}")
    return Run(figures, troubles, output)


def compare_answers(one: Round) -> None:
    """Adds a trouble unless all contenders' answers were about as long."""
    sizes = {contender: run.figures["answer_bytes"] for contender, run in one.items() if "answer_bytes" in run.figures}
    if OURS in sizes and any(abs(size - sizes[OURS]) > ANSWER_SLACK_BYTES + ANSWER_SLACK_SHARE * size for size in sizes.values()):
        one[OURS].troubles.append("the answers differ in bytes: " + ", ".join(f"{name} {size:.0f}" for name, size in sizes.items()))
