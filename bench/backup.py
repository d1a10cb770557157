#!/usr/bin/env python3
"""What backups cost, at each number of keys with values of 2 kB: the time and the memory of a save, puts beside it, the time from a file
to the first read beside etcd's, and how far the continuous backup is behind. Prints a table in Markdown. Needs etcd and etcdutl in the
folder of --etcd, where `./dev backup-test` puts them, and ten times the size of the data as free space."""
import argparse
import base64
import bisect
import concurrent.futures
import contextlib
import json
import pathlib
import random
import shutil
import statistics
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence

sys.dont_write_bytecode = True
from clusters import REPO, Cluster, get_json, make_whitewater, say  # noqa: E402

VALUE_BYTES = 2000
PUTS_PER_SECOND = 1000
ALONE = "127.8.92.9"
Figures = dict[str, str]


def b64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def fill(leader: str, keys: int) -> None:
    draw = random.Random(1)
    values = [b64(draw.randbytes(VALUE_BYTES)) for _ in range(4096)]

    def put_from(first: int) -> None:
        puts = [{"request_put": {"key": b64(b"/registry/pods/%09d" % i), "value": values[i % len(values)]}}
                for i in range(first, min(first + 125, keys))]
        get_json(f"http://{leader}/v3/kv/txn", {"success": puts}, 60)
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        list(pool.map(put_from, range(0, keys, 125)))


@contextlib.contextmanager
def running(*command: object) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen([str(word) for word in command], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
        try:
            yield process
        finally:
            process.kill()


def seconds_of(*command: object) -> float:
    started = time.monotonic()
    subprocess.run([str(word) for word in command], check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, timeout=900)
    return time.monotonic() - started


def anonymous_mib(pid: int) -> float:
    lines = pathlib.Path(f"/proc/{pid}/status").read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith("RssAnon")) / 1024


def spread(values: Sequence[float], digits: int = 1) -> str:
    return f"{statistics.median(values):.{digits}f} ({min(values):.{digits}f} to {max(values):.{digits}f})"


def measure_save(program: pathlib.Path, cluster: Cluster, leader: str, file: pathlib.Path) -> tuple[float, float]:
    """Its seconds, and the MiB that the member takes beside what it had."""
    pid, started = cluster.pid_of(leader), time.monotonic()
    most = before = anonymous_mib(pid)
    with running(program, "snapshot", "save", file, "--endpoints", leader) as save:
        while save.poll() is None and time.monotonic() - started < 900:
            most = max(most, anonymous_mib(pid))
            time.sleep(0.02)
        if save.poll() != 0:
            sys.exit("backup: the save has failed")
    return time.monotonic() - started, most - before


def put_p99_ms(build: pathlib.Path, leader: str, seconds: float, beside: Sequence[object] = ()) -> float:
    """Of an open loop, while `beside` runs again and again."""
    with running(build / "bench/whitewater-load", "put", "--endpoints", leader, "--protocol", "grpc", "--rate", PUTS_PER_SECOND, "--seconds", seconds,
                 "--warmup", 0.2, "--json", "-", "--quiet") as load:
        while beside and load.poll() is None:
            seconds_of(*beside)
        return float(json.loads(load.communicate(timeout=seconds + 60)[0])["latency_us"]["p99"]) / 1000


def seconds_to_first_read(restore: Sequence[object], serve: Sequence[object], keys: int) -> float:
    started = time.monotonic()
    seconds_of(*restore)
    with running(*serve):
        while time.monotonic() - started < 900:
            with contextlib.suppress(OSError):
                if get_json(f"http://{ALONE}:2379/v3/kv/range", {"key": b64(b"/registry/pods/%09d" % (keys - 1))}).get("kvs"):
                    return time.monotonic() - started
            time.sleep(0.02)
    sys.exit(f"backup: {serve[0]} does not serve the restored data")


def measure_restores(program: pathlib.Path, etcd: pathlib.Path, file: pathlib.Path, keys: int, rounds: int) -> Figures:
    data = file.parent / "restored"
    peer, client = f"http://{ALONE}:2380", f"http://{ALONE}:2379"
    flags = ["--data-dir", data, "--name", "one", "--initial-cluster", f"one={peer}", "--initial-advertise-peer-urls", peer]
    commands: dict[str, tuple[list[object], list[object]]] = {
        "Whitewater": ([program, "snapshot", "restore", file, "--data-dir", data],
                       [program, "serve", "--name", "one", "--data-dir", data, "--listen", f"{ALONE}:2379", "--bootstrap-single"]),
        "etcd": ([etcd / "etcdutl", "snapshot", "restore", file, *flags],
                 [etcd / "etcd", *flags, "--listen-peer-urls", peer, "--listen-client-urls", client, "--advertise-client-urls", client])}
    times: dict[str, list[float]] = {name: [] for name in commands}
    for _ in range(rounds):
        for name, (restore, serve) in commands.items():
            times[name].append(seconds_to_first_read(restore, serve, keys))
            shutil.rmtree(data)
    ratios = [own / theirs for own, theirs in zip(*times.values())]
    return {**{f"file to first read, {name}, s": spread(found) for name, found in times.items()}, "the ratio of these": spread(ratios, 2)}


def arrivals_in(folder: pathlib.Path) -> list[tuple[int, float]]:
    """Revision and time of each increment, by the format of src/backup/increment.hpp."""
    found = []
    for path in folder.glob("*.changes"):
        content, at = path.read_bytes(), 0
        while at < len(content):
            milliseconds, size = struct.unpack_from("<QI", content, at + 4)
            found.append((struct.unpack_from("<Q", content, at + 16 + 1 + 28 + 8)[0], milliseconds / 1000))
            at += 16 + size
    return sorted(found)


def measure_lag(build: pathlib.Path, leader: str, folder: pathlib.Path, seconds: float) -> Figures:
    """Under as many puts as 64 connections make, and while the first full snapshot is taken."""
    samples = []
    with running(build / "bin/whitewater", "backup", "--to", folder, "--endpoints", leader) as backup:
        with running(build / "bench/whitewater-load", "put", "--endpoints", leader, "--protocol", "grpc", "--connections", 64, "--seconds", seconds,
                     "--json", "-", "--quiet") as load:
            while load.poll() is None:
                samples.append((int(get_json(f"http://{leader}/v3/maintenance/status", {}, 30)["header"]["revision"]), time.time()))
                time.sleep(0.05)
            per_second = json.loads(load.communicate()[0])["per_second"]
        time.sleep(6)
        backup.terminate()
        backup.wait(60)
    arrivals = arrivals_in(folder)
    if arrivals[-1][0] < samples[-1][0]:
        return {"continuous backup behind, s": "more than 6"}
    lags = [arrivals[bisect.bisect_left(arrivals, (revision, 0))][1] - at for revision, at in samples]
    return {"continuous backup behind, s": f"{statistics.median(lags):.2f}, at most {max(lags):.2f}", "puts a second meanwhile": f"{per_second:.0f}"}


def measure(build: pathlib.Path, etcd: pathlib.Path, folder: pathlib.Path, keys: int, rounds: int) -> Figures:
    program, file = build / "bin/whitewater", folder / "saved.db"
    cluster = make_whitewater(program, folder)
    try:
        cluster.start()
        say(f"  writing {keys} keys")
        fill(cluster.wait(), keys)
        time.sleep(10)  # the stores finish their flushes
        leader = cluster.wait()
        say("  saves")
        saves = [measure_save(program, cluster, leader, file) for _ in range(rounds)]
        seconds = max(saves[0][0], 10)
        say("  puts beside saves")
        save = (program, "snapshot", "save", "-", "--endpoints", leader)
        p99 = [(put_p99_ms(build, leader, seconds), put_p99_ms(build, leader, seconds, save)) for _ in range(rounds)]
        figures = {"file, MB": f"{file.stat().st_size / 1e6:.0f}", "save, s": spread([one[0] for one in saves]),
                   "extra memory of the member, MiB": f"{max(one[1] for one in saves):.0f}",
                   "put p99 when calm, ms": spread([one[0] for one in p99], 2),
                   "put p99 during a save, ms": spread([one[1] for one in p99], 2), "their ratio": spread([busy / calm for calm, busy in p99], 2)}
        say("  continuous backup")
        figures |= measure_lag(build, leader, folder / "backup", 20)
    finally:
        for process in cluster.processes:
            process.kill()
            process.wait()
    say("  restores")
    return figures | measure_restores(program, etcd, file, keys, rounds)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=REPO / "build" / "release", help="build folder (release preset)")
    parser.add_argument("--etcd", type=pathlib.Path, default=REPO / ".deps" / "etcd-3.7")
    parser.add_argument("--keys", type=int, nargs="+", default=[100_000, 1_000_000])
    parser.add_argument("--rounds", type=int, default=3)
    arguments = parser.parse_args()
    if not (arguments.etcd / "etcdutl").exists():
        sys.exit(f"backup: {arguments.etcd} has no etcdutl; ./dev backup-test builds it")
    columns = []
    for keys in arguments.keys:
        with tempfile.TemporaryDirectory(prefix="backup-", dir=arguments.build) as folder:
            columns.append(measure(arguments.build, arguments.etcd, pathlib.Path(folder), keys, arguments.rounds))
    print("| | " + " | ".join(f"{keys:,} keys" for keys in arguments.keys) + " |\n|---|" + "---|" * len(columns))
    for row in columns[0]:
        print(f"| {row} | " + " | ".join(column.get(row, "") for column in columns) + " |")


if __name__ == "__main__":
    main()
