#!/usr/bin/env python3
"""Whitewater beside etcd with many keys: a member's memory, the time to count all keys, the latency of one client's puts and
linearizable reads of random keys over gRPC, and a restart of the whole cluster up to the first linearizable read.

Three members each on this machine, at their defaults but for etcd's quota. They are filled one after the other with 256-byte values,
in random order. Prints a table in Markdown."""

import argparse
import base64
import http.client
import json
import pathlib
import shutil
import statistics
import sys
import tempfile
import time
from typing import Any

sys.dont_write_bytecode = True
from clusters import ETCD_LARGE_QUOTA, REPO, Cluster, build_etcd, make_etcd, make_whitewater, say  # noqa: E402
from load_tool import LoadFailed, run_load_tool, troubles_of  # noqa: E402

KEY_FLAGS = "--key-prefix registry/item- --key-digits 9"
FIRST_KEY = "registry/item-000000001"
COUNTS = 21
FILL_SECONDS_MAX = 4 * 3600
START_SECONDS_MAX = 900


def b64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class Client:
    """One kept connection to a member's JSON gateway."""

    def __init__(self, address: str) -> None:
        self.connection = http.client.HTTPConnection(address, timeout=60)

    def call(self, path: str, message: dict[str, Any]) -> Any:
        self.connection.request("POST", path, json.dumps(message))
        answer = self.connection.getresponse()
        body = json.loads(answer.read())
        if answer.status != 200:
            raise OSError(f"{path}: {body}")
        return body

    def count(self) -> int:
        return int(self.call("/v3/kv/range", {"key": b64("\0"), "range_end": b64("\0"), "count_only": True}).get("count", 0))


def load(tools: pathlib.Path, cluster: Cluster, command: str, keys: int, seconds_max: float) -> dict[str, Any]:
    try:
        result = run_load_tool(tools, f"{command} --keys {keys} {KEY_FLAGS} --timeout-ms 30000", cluster.wait(START_SECONDS_MAX), seconds_max)
    except LoadFailed as error:
        sys.exit(f"compare_stores: {cluster.name}: {error}")
    if troubles := troubles_of(result):
        say(f"  {cluster.name}: ERRORS in {result['operation']}: {'; '.join(troubles)}")
    return result


def latencies(tools: pathlib.Path, cluster: Cluster, keys: int, seconds: float) -> dict[str, float]:
    figures = {}
    for name, command in (("read", "range"), ("put", "put --hex-values")):
        result = load(tools, cluster, f"{command} --protocol grpc --connections 1 --seconds {seconds} --warmup 0.5", keys, seconds + 120)
        figures.update({f"{name}, {quantile}, µs": result["latency_us"][quantile] for quantile in ("p50", "p99")})
    return figures


def resident_mib(pid: int) -> float:
    lines = pathlib.Path(f"/proc/{pid}/status").read_text().split("\n")
    return int(next(line for line in lines if line.startswith("VmRSS")).split()[1]) / 1024


def count_ms(leader: str, keys: int) -> float:
    client, times = Client(leader), []
    for _ in range(COUNTS):
        began = time.perf_counter()
        found = client.count()
        times.append((time.perf_counter() - began) * 1000)
        if found != keys:
            sys.exit(f"compare_stores: {found} of {keys} keys are there")
    return statistics.median(times)


def restart_ms(cluster: Cluster) -> float:
    """From the start of all members until one of them answers a linearizable read."""
    cluster.stop()
    began = time.perf_counter()
    cluster.start()
    while time.perf_counter() - began < START_SECONDS_MAX:
        try:
            Client(f"{cluster.hosts[0]}:{cluster.port}").call("/v3/kv/range", {"key": b64(FIRST_KEY)})
            return (time.perf_counter() - began) * 1000
        except (OSError, http.client.HTTPException, ValueError):
            time.sleep(0.005)
    sys.exit(f"compare_stores: {cluster.name} does not answer after its restart")


def print_table(keys: int, ours: dict[str, float], theirs: dict[str, float] | None) -> None:
    print(f"| {keys} keys | whitewater |" + (" etcd | ratio |\n|---|---|---|---|" if theirs else "\n|---|---|"))
    for measure, figure in ours.items():
        print(f"| {measure} | {figure:.1f} |" + (f" {theirs[measure]:.1f} | {figure / theirs[measure]:.2f} |" if theirs else ""))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=REPO / "build" / "release", help="build folder (release preset)")
    parser.add_argument("--etcd", type=pathlib.Path, default=REPO / ".deps" / "etcd", help="where to build or find etcd")
    parser.add_argument("--keys", type=int, default=100_000)
    parser.add_argument("--restarts", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=5, help="of the puts, and of the reads")
    parser.add_argument("--alone", action="store_true", help="leave etcd out")
    parser.add_argument("--binary", type=pathlib.Path, help="the server, instead of the build folder's")
    parser.add_argument("--tools", type=pathlib.Path, help="the folder of whitewater-load, instead of the build folder's")
    arguments = parser.parse_args()
    binary, tools = arguments.binary or arguments.build / "bin" / "whitewater", arguments.tools or arguments.build / "bench"
    for path in (binary, tools / "whitewater-load"):
        if not path.exists():
            sys.exit(f"compare_stores: {path} is missing; build it first: ./dev build")
    etcd = None if arguments.alone else build_etcd(arguments.etcd)
    directory = pathlib.Path(tempfile.mkdtemp(prefix="stores-", dir=arguments.build))
    clusters = [make_whitewater(binary, directory)]
    if etcd:
        clusters.append(make_etcd(etcd, directory))
        clusters[-1].add_flags(ETCD_LARGE_QUOTA)
    rows: dict[str, dict[str, float]] = {}
    try:
        for cluster in clusters:
            cluster.start()
            filled = load(tools, cluster, "fill --connections 2 --streams 4", arguments.keys, FILL_SECONDS_MAX)
            say(f"  {cluster.name}: {arguments.keys} keys in {filled['seconds']:.1f} s")
        for cluster in clusters:
            rows[cluster.name] = {"a member's memory, MiB": statistics.median(map(resident_mib, cluster.pids())),
                                  "counting all keys, ms": count_ms(cluster.wait(), arguments.keys)}
        for cluster in clusters:
            rows[cluster.name].update(latencies(tools, cluster, arguments.keys, arguments.seconds))
        restarts: dict[str, list[float]] = {cluster.name: [] for cluster in clusters}
        for _ in range(arguments.restarts):
            for cluster in clusters:
                restarts[cluster.name].append(restart_ms(cluster))
        for name, times in restarts.items():
            rows[name]["restart to the first linearizable read, ms"] = statistics.median(times)
        print_table(arguments.keys, rows["whitewater"], rows.get("etcd"))
    finally:
        for cluster in clusters:
            cluster.kill()
        shutil.rmtree(directory, ignore_errors=True)


if __name__ == "__main__":
    main()
