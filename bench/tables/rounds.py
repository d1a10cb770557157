"""Runs the rounds of any row. In a round every contender has one turn, in an order that is drawn anew."""
import contextlib
import itertools
import os
import random
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from tables.clusters import BEFORE, ETCD, FAILURES, OURS, Cluster, Options, Setup, await_quiet, say
from tables.load import fill
from tables.results import Result, Round, Row, Run, Step, compare_answers


class Turn(NamedTuple):
    contender: str
    system: str
    setup: Setup
    step: Step


Clusters = dict[tuple[str, Setup], Cluster]  # by the system's name and the setup


def turns_of(row: Row, options: Options) -> tuple[Turn, ...]:
    ours, peer = Turn(OURS, OURS, row.setup, row.step), row.peer
    if options.before:
        return ours, Turn(BEFORE, BEFORE, row.setup, row.step)
    if not peer or (peer.name == ETCD and options.alone):
        return (ours,)
    return ours, Turn(peer.name, OURS if peer.step else ETCD, peer.setup or row.setup, peer.step or row.step)


@contextlib.contextmanager
def started(turns: Sequence[Turn], options: Options) -> Iterator[Clusters]:
    """The clusters start and get their data in a random order, so that the order favours no contender."""
    with contextlib.ExitStack() as stack:
        clusters: Clusters = {}
        for _, system, setup, _ in random.sample(turns, len(turns)):
            if (system, setup) not in clusters:
                cluster = clusters[system, setup] = stack.enter_context(Cluster(options.systems[system], setup, options))
                setup.prepare(cluster)
                cluster.start()
        for cluster in clusters.values():
            if cluster.setup.data:
                fill(cluster, cluster.setup.data)
        os.sync()  # or the first run would pay for writing back the data, and for removing the last clusters
        yield clusters


def play(turns: Sequence[Turn], clusters: Clusters) -> Round:
    one: Round = {}
    for turn in random.sample(turns, len(turns)):
        try:
            await_quiet(*clusters.values())
            one[turn.contender] = turn.step(clusters[turn.system, turn.setup])
        except FAILURES as error:
            one[turn.contender] = Run(troubles=[str(error)])
    compare_answers(one)
    return one


def report(result: Result) -> None:
    def describe(name: str, run: Run) -> str:
        value = f" {run.figures[result.row.figure]:.2f}" if run.figures else ""
        return name + value + (f" (ERRORS: {'; '.join(run.troubles)})" if run.troubles else "")

    say(f"  {result.row.name}, round {len(result.rounds)}: " + ", ".join(describe(*turn) for turn in result.rounds[-1].items()))


def measure_together(rows: Sequence[Row], options: Options) -> list[Result]:
    """Rows with one setup.

    Two clusters of one build differ for as long as they run. Rounds on the same two would count that as a change, so a comparison of
    two builds starts new clusters for each round."""
    rounds: dict[tuple[Turn, ...], list[Round]] = {turns_of(row, options): [] for row in rows}
    results = [Result(row, rounds[turns_of(row, options)]) for row in rows]
    count = rows[0].setup.rounds(options)
    try:
        for rounds_on_these in [1] * count if options.before or rows[0].setup.is_fresh else [count]:
            with started(list(itertools.chain(*rounds)), options) as clusters:
                for turns, _ in itertools.product(rounds, range(rounds_on_these)):
                    rounds[turns].append(play(turns, clusters))
                    report(next(result for result in results if result.rounds is rounds[turns]))
    except FAILURES as error:
        say(f"  ERRORS: {error}")
        for played in rounds.values():
            played.append({OURS: Run(troubles=[f"no clusters with the data: {error}"])})
    return results


def measure(rows: Sequence[Row], options: Options) -> Iterator[Result]:
    for _, group in itertools.groupby(rows, lambda row: row.setup):
        together = list(group)
        say(f"Row {rows.index(together[0]) + 1} of {len(rows)}: starting and filling the clusters")
        yield from measure_together(together, options)
