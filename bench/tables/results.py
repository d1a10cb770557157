"""What a row is, what was measured for it, and how that is judged. Nothing here starts a process."""
import dataclasses
import itertools
import math
import statistics
from collections.abc import Callable, Sequence
from typing import Any

from tables.clusters import BEFORE, ETCD, OURS, Cluster, Setup

PER_SECOND, NODES = "per_second", "nodes"  # the only figures of which more is better
CONFIDENCE = 0.99  # high, because one run judges dozens of rows
ROUNDS_MIN = math.ceil(math.log2(2 / (1 - CONFIDENCE)))  # fewer rounds all favour one side too often by chance
# IDs and revisions in an answer take more or fewer bytes from one cluster to another.
ANSWER_SLACK_BYTES = 16
ANSWER_SLACK_SHARE = 0.02


@dataclasses.dataclass
class Run:
    """One contender's turn in a round. It has no figures when it has failed altogether."""
    figures: dict[str, float] = dataclasses.field(default_factory=dict)
    troubles: list[str] = dataclasses.field(default_factory=list)
    output: Any = None  # all that the program has printed


Round = dict[str, Run]  # by contender
Step = Callable[[Cluster], Run]  # measures once, and leaves all members running


@dataclasses.dataclass(frozen=True)
class Peer:
    """What runs beside a row in each round. Without a step, it is the row's own step on a cluster of etcd."""
    name: str
    step: Step | None = None
    setup: Setup | None = None  # of a cluster of its own; without it, the step runs on the row's


@dataclasses.dataclass(frozen=True, eq=False)
class Row:
    """Rows that differ only in their figures share their runs."""
    name: str
    setup: Setup
    step: Step
    figure: str
    must: float | None = None
    aim: float | None = None
    peer: Peer | None = Peer(ETCD)
    is_absolute: bool = False  # the targets bound the figure, not its ratio to the peer's

    @property
    def is_more_better(self) -> bool:
        return self.figure in (PER_SECOND, NODES)


@dataclasses.dataclass(frozen=True)
class Topic:
    """One table. A topic with a method is a section of docs/performance.md. The method may name options, as {keys}."""
    name: str
    rows: Sequence[Row]
    method: str = ""


@dataclasses.dataclass
class Result:
    row: Row
    rounds: list[Round]

    @property
    def peer(self) -> str:
        return next((name for one in self.rounds for name in one if name != OURS), "")

    def values(self, contender: str, figure: str = "") -> list[float]:
        found = [one[contender].figures.get(figure or self.row.figure) for one in self.rounds if contender in one]
        return [value for value in found if value is not None]

    def median(self, contender: str, figure: str = "") -> float | None:
        values = self.values(contender, figure)
        return statistics.median(values) if values else None

    def ratios(self) -> list[float]:
        """Ours to the peer's, within each round."""
        pairs = [[one.get(name, Run()).figures.get(self.row.figure) for name in (OURS, self.peer)] for one in self.rounds]
        return [own / other for own, other in pairs if own and other]

    def troubles(self) -> list[str]:
        return [f"round {number}, {contender}: {'; '.join(run.troubles)}"
                for number, one in enumerate(self.rounds, 1) for contender, run in one.items() if run.troubles]

    def verdict(self) -> str:
        """One trouble in any round is enough for there to be no other verdict."""
        row = self.row
        if self.troubles() or not self.values(OURS):
            return "ERRORS"
        if self.peer == BEFORE:
            return change_of(self.ratios(), is_more_better=row.is_more_better)
        values = self.values(OURS) if row.is_absolute or not row.peer else self.ratios()
        if (row.must is None and row.aim is None) or not values:
            return ""
        value = statistics.median(values)
        for name, target in (("aim", row.aim), ("must", row.must)):
            if target is not None and (value >= target if row.is_more_better else value <= target):
                return name
        return "" if row.must is None else "missed"


def interval_of(ratios: Sequence[float]) -> tuple[float, float] | None:
    """The exact confidence interval of Wilcoxon's signed-rank test, on the logarithms. None for too few rounds.

    It assumes no normal distribution, so one disturbed round cannot decide it."""
    ways = [1]  # ways[s]: how many choices of signs give the positive ranks the sum s
    for rank in range(1, len(ratios) + 1):
        ways = [without + with_it for without, with_it in zip(ways + [0] * rank, [0] * rank + ways)]
    tail = sum(count / 2 ** len(ratios) <= (1 - CONFIDENCE) / 2 for count in itertools.accumulate(ways))
    means = sorted(math.sqrt(a * b) for a, b in itertools.combinations_with_replacement(ratios, 2))
    return (means[tail - 1], means[-tail]) if tail else None


def change_of(ratios: Sequence[float], is_more_better: bool) -> str:
    interval = interval_of(ratios)
    if not interval:
        return "too few rounds"
    if interval[0] <= 1 <= interval[1]:
        return "within noise"
    return "gain" if (interval[0] > 1) == is_more_better else "loss"


def compare_answers(one: Round) -> None:
    """Adds a trouble unless all contenders' answers were about as long."""
    sizes = {contender: run.figures["answer_bytes"] for contender, run in one.items() if "answer_bytes" in run.figures}
    if OURS in sizes and any(abs(size - sizes[OURS]) > ANSWER_SLACK_BYTES + ANSWER_SLACK_SHARE * size for size in sizes.values()):
        one[OURS].troubles.append("the answers differ in bytes: " + ", ".join(f"{name} {size:.0f}" for name, size in sizes.items()))
