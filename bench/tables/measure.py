"""The rounds of each kind of row. In a round every contender runs once, in an order that is drawn anew."""
import contextlib
import dataclasses
import functools
import itertools
import pathlib
import random
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence

from clusters import say
from load_tool import LoadFailed, cpu_seconds_of, run_for_json
from tables import disk_floor, rows
from tables.results import OURS, Result, Round, Run, compare_answers
from tables.rows import Row
from tables.systems import BEFORE, Running, System, started

FLOOR = "floor"
DISK_FLOOR = "the disk alone"
NETWORK_THREADS_FLAG = "--network-threads"
WARMUP_SECONDS = 0.5
COMPACTIONS_OF_HEARTBEATS = 5  # periods in a run; the first one ends without a compaction
LOG_REPETITIONS = 3  # of 300 writes, in one round
# A run waits, but not for long, until the servers have finished what the run before it left them.
QUIET_STEP_SECONDS = 0.1
QUIET_STEPS_MAX = 30
QUIET_CPU_SHARE = 0.25

Contenders = dict[str, Callable[[float, int], Run]]  # each is given the seconds and the seed


def await_quiet(running: dict[str, Running]) -> None:
    def used() -> float:
        return sum(cpu_seconds_of(process.pid) for one in running.values() for process in one.cluster.processes if process.poll() is None)

    for _ in range(QUIET_STEPS_MAX):
        before = used()
        time.sleep(QUIET_STEP_SECONDS)
        if used() - before < QUIET_CPU_SHARE * QUIET_STEP_SECONDS:
            return


def knows_flag(binary: pathlib.Path, flag: str) -> bool:
    return flag in subprocess.run([binary, "serve", "--help"], capture_output=True, text=True, timeout=30).stdout


@dataclasses.dataclass
class Session:
    ours: System
    peer: System
    tools: pathlib.Path  # the folder of whitewater-load, write_floor and bench_log
    folder: pathlib.Path  # for the data
    round_count: int
    seconds: float
    heartbeat_round_count: int
    heartbeat_seconds: float
    draw: random.Random = dataclasses.field(default_factory=random.Random)

    def measure(self, chosen: Sequence[Row]) -> Iterator[Result]:
        throughput = [row for row in chosen if row in rows.THROUGHPUT]
        for _, group in itertools.groupby(throughput, lambda row: row.name if row.writes else row.data):
            yield from self.throughput(list(group))
        if rows.SINGLE_PUT in chosen:
            yield from self.single_put(rows.SINGLE_PUT)
        if rows.LOG_APPEND in chosen:
            yield self.log_append(rows.LOG_APPEND)
        if of_threads := [row for row in chosen if row in rows.REPLICA_THREAD]:
            yield from self.replica_thread(of_threads)
        if rows.HEARTBEATS in chosen:
            yield self.heartbeats(rows.HEARTBEATS)

    def whitewaters(self) -> list[System]:
        """For the rows whose targets do not refer to etcd."""
        return [self.ours, self.peer] if self.peer.name == BEFORE else [self.ours]

    def shuffled(self, names: Sequence[str]) -> list[str]:
        return self.draw.sample(names, len(names))

    def play(self, row: Row, figure: str, running: dict[str, Running], others: Contenders | None = None) -> list[Round]:
        """After a short run of each cluster, which counts only if something goes wrong in it."""
        contenders: Contenders = {name: functools.partial(one.run, row) for name, one in running.items()}
        warmups = {name: run(min(self.seconds, WARMUP_SECONDS), 0) for name, run in contenders.items()}
        contenders.update(others or {})
        rounds = []
        for number in range(1, self.round_count + 1):
            one: Round = {}
            for name in self.shuffled(list(contenders)):
                await_quiet(running)
                one[name] = contenders[name](self.seconds, number)
                if number == 1 and name in warmups:
                    one[name].troubles += [f"in the warm-up: {text}" for text in warmups[name].troubles if text not in one[name].troubles]
            compare_answers(one)
            rounds.append(one)
            report(row, figure, number, one)
        return rounds

    def throughput(self, group: Sequence[Row]) -> Iterator[Result]:
        with started([self.ours, self.peer], group[0].data, self.tools, self.folder) as running, contextlib.ExitStack() as files:
            for row in group:
                floors: Contenders = {DISK_FLOOR: functools.partial(self.run_disk_floor, files)} if row == rows.LARGE_PUT else {}
                rounds = self.play(row, "per_second", running, floors)
                for name in (OURS, *floors):
                    yield Result(row, "per_second", rounds, self.peer.name, is_upper_bound=False, subject=name)

    def run_disk_floor(self, files_kept: contextlib.ExitStack, seconds: float, _seed: int) -> Run:
        under_way = rows.LARGE_CONNECTIONS * rows.LARGE_STREAMS
        try:
            return Run({"per_second": disk_floor.puts_per_second(self.folder, seconds, rows.LARGE_BYTES, under_way, files_kept)})
        except OSError as error:
            return Run(troubles=[f"cannot write to {self.folder}: {error}"])

    def single_put(self, row: Row) -> Iterator[Result]:
        def floor(seconds: float, _seed: int) -> Run:
            try:
                output = run_for_json([self.tools / "write_floor", self.folder, str(seconds)], seconds + 60)
            except LoadFailed as error:
                return Run(troubles=[str(error)])
            return Run({"p50_us": output["p50_us"], "members_us": output["cpu_us"]}, output=output)

        with started(self.whitewaters(), row.data, self.tools, self.folder) as running:
            rounds = self.play(row, "p50_us", running, {FLOOR: floor})
        for name in running:
            yield Result(row, "p50_us", rounds, FLOOR, subject=name)

    def log_append(self, row: Row) -> Result:
        """bench_log interleaves the two itself. The log chooses its strategy as it does in a member."""
        benchmarks = {OURS: "log_append/automatic", FLOOR: "bare_write/blocking_dsync"}
        command = [str(self.tools / "bench_log"), f"--benchmark_filter={'|'.join(benchmarks.values())}", "--benchmark_format=json",
                   f"--benchmark_repetitions={LOG_REPETITIONS}", "--benchmark_enable_random_interleaving=true"]
        rounds = []
        for number in range(1, self.round_count + 1):
            try:
                repetitions = [one for one in run_for_json(command, 120, self.folder)["benchmarks"] if one["run_type"] == "iteration"]
                one = {name: run_of_benchmark([r for r in repetitions if r["name"].startswith(title)]) for name, title in benchmarks.items()}
            except LoadFailed as error:
                one = {OURS: Run(troubles=[str(error)]), FLOOR: Run()}
            rounds.append(one)
            report(row, "p50_us", number, one)
        return Result(row, "p50_us", rounds, FLOOR)

    def replica_thread(self, group: Sequence[Row]) -> Iterator[Result]:
        """An earlier server that has no network threads runs without them."""
        def with_thread(system: System) -> System:
            is_given = any(flag.startswith(NETWORK_THREADS_FLAG) for flag in system.flags)
            if is_given or not knows_flag(system.binary, NETWORK_THREADS_FLAG):
                return system
            return dataclasses.replace(system, flags=(*system.flags, NETWORK_THREADS_FLAG, "1"))

        if not knows_flag(self.ours.binary, NETWORK_THREADS_FLAG):
            for row in group:
                yield Result(row, "main_us", [{OURS: Run(troubles=[f"{self.ours.binary} has no flag {NETWORK_THREADS_FLAG}"])}], is_ratio=False)
            return
        with started([with_thread(system) for system in self.whitewaters()], group[0].data, self.tools, self.folder) as running:
            for row in group:
                rounds = self.play(row, "main_us", running)
                for run in (one[OURS] for one in rounds):
                    if run.figures.get("network_us") == 0:
                        run.troubles.append("no network thread of the leader has run")
                yield Result(row, "main_us", rounds, BEFORE, is_ratio=False)

    def heartbeats(self, row: Row) -> Result:
        """Each run has a new cluster, and the machine to itself."""
        load = dataclasses.replace(row, command=f"{row.command} --compact-every {self.heartbeat_seconds / COMPACTIONS_OF_HEARTBEATS}")
        systems = {system.name: dataclasses.replace(system, uses_tls=True) for system in self.whitewaters()}
        rounds = []
        for number in range(1, self.heartbeat_round_count + 1):
            one: Round = {}
            for name in self.shuffled(list(systems)):
                say(f"  {row.name}: {name}, {self.heartbeat_seconds:g} s")
                with started([systems[name]], row.data, self.tools, self.folder) as running:
                    await_quiet(running)
                    run = one[name] = running[name].run(load, self.heartbeat_seconds, number)
                if run.output and not run.output["compactions"]["completed"]:
                    run.troubles.append("nothing was compacted")
            rounds.append(one)
            report(row, "p99_ms", number, one)
        return Result(row, "p99_ms", rounds, BEFORE, is_ratio=False)


def run_of_benchmark(repetitions: Sequence[dict[str, str]]) -> Run:
    troubles = [one["error_message"] for one in repetitions if "error_message" in one]
    if troubles or not repetitions:
        return Run(troubles=troubles or ["bench_log does not have this benchmark; build it again"])
    return Run({"p50_us": statistics.median(float(one["p50_us"]) for one in repetitions)}, output=repetitions)


def report(row: Row, figure: str, number: int, one: Round) -> None:
    def describe(name: str, run: Run) -> str:
        value = f" {run.figures[figure]:.1f}" if run.figures else ""
        return name + value + (f" (ERRORS: {'; '.join(run.troubles)})" if run.troubles else "")

    say(f"  {row.name}, round {number}: " + ", ".join(describe(name, run) for name, run in one.items()))
