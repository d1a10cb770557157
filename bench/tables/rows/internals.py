"""Rows for those who work on Whitewater: the distance to what the machine allows, and the replica's thread."""
import functools
import json
import statistics

from tables import disk_floor
from tables.clusters import Cluster, Failed, Setup, output_of
from tables.load import JSON_PUT, ONE, PUT, READ, SMALL_DATA, WIDE, Load
from tables.results import PER_SECOND, Peer, Row, Run, Topic
from tables.rows.throughput import LARGE_BYTES, LARGE_CONNECTIONS, LARGE_PUT, LARGE_STREAMS

WITH_THREAD = Setup(SMALL_DATA, environment={"WHITEWATER_NETWORK_THREADS": "1"})


def write_floor(cluster: Cluster) -> Run:
    output = json.loads(output_of(cluster.options.tools / "write_floor", cluster.folder, cluster.options.seconds))
    return Run({"p50_us": output["p50_us"], "members_us": output["cpu_us"]}, output=output)


def disk_alone(cluster: Cluster) -> Run:
    under_way = LARGE_CONNECTIONS * LARGE_STREAMS
    return Run({PER_SECOND: disk_floor.puts_per_second(cluster.folder, cluster.options.seconds, LARGE_BYTES, under_way, files_kept=cluster)})


def bench_log(benchmark: str, cluster: Cluster) -> Run:
    """Three repetitions of 300 writes."""
    output = json.loads(output_of(cluster.options.tools / "bench_log", f"--benchmark_filter={benchmark}", "--benchmark_format=json",
                                  "--benchmark_repetitions=3", folder=cluster.folder) or "{}")
    repetitions = [one for one in output.get("benchmarks", []) if one["run_type"] == "iteration"]
    if not repetitions:
        raise Failed(f"bench_log does not have {benchmark}; build it again")
    if troubles := [one["error_message"] for one in repetitions if "error_message" in one]:
        return Run(troubles=troubles)
    return Run({"p50_us": statistics.median(float(one["p50_us"]) for one in repetitions)}, output=repetitions)


def on_network_thread(load: Load, cluster: Cluster) -> Run:
    run = load(cluster)
    if run.figures.get("network_us") == 0:
        run.troubles.append("no network thread of the leader has run")
    return run


SINGLE_PUT = Row("one client's put, p50 / the floor's, µs", Setup(SMALL_DATA), Load(f"{PUT} {ONE}"), "p50_us", 1.4, 1.15, Peer("floor", write_floor))
LOG_APPEND = Row("log append, p50 / a blocking DSYNC write, µs", Setup(members=0), functools.partial(bench_log, "log_append/automatic"), "p50_us",
                 1.15, 1.05, Peer("floor", functools.partial(bench_log, "bare_write/blocking_dsync")))
TOPIC = Topic("Internals", [
    SINGLE_PUT,
    Row("one client's put over HTTP/JSON, p50, µs", Setup(SMALL_DATA), Load(f"{JSON_PUT} {ONE}"), "p50_us", 0.45, 0.36),
    Row("puts of 8 kB a second / the disk alone", Setup(SMALL_DATA), LARGE_PUT, PER_SECOND, peer=Peer("floor", disk_alone)),
    LOG_APPEND,
    Row("replica's thread with a network thread, µs of CPU for a read, 64 x 1", WITH_THREAD,
        functools.partial(on_network_thread, Load(f"{READ} {WIDE}", answer_bytes_min=256)), "main_us", 3, 1, peer=None),
    Row("replica's thread with a network thread, µs of CPU for a put, 64 x 1", WITH_THREAD,
        functools.partial(on_network_thread, Load(f"{PUT} {WIDE}")), "main_us", 8, 4, peer=None),
])
