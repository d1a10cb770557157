"""What it costs to look for damage, and to repair it."""
import contextlib
import http.client
import json
import os
import re
import time

from tables.clusters import LONG_SECONDS, Cluster, Failed, Setup, b64, few_rounds
from tables.load import FILL, PUT, WIDE, Load, background
from tables.results import PER_SECOND, Peer, Row, Run, Topic

LARGE_VALUES = f"{FILL} --key-prefix cold/ --key-digits 7 --value-bytes 8000"
PUTS = Load(f"{PUT} {WIDE}", length=4)
STEADY_PUTS = f"{PUT} --rate 1000 --connections 16 --streams 64"
READ_BYTES = ("whitewater_scrub_read_bytes_total", "whitewater_comparison_read_bytes_total")
CALM_LENGTH = 20  # in multiples of --seconds: about as long as a repair


def metric(cluster: Cluster, member: int, name: str) -> float:
    """The sum over its labels."""
    values = re.findall(rf"(?m)^{name}(?:{{.*}})? (\S+)$", cluster.ask(member, "/metrics"))
    if not values:
        raise Failed(f"{cluster.system.name} has no metric {name}")
    return sum(map(float, values))


def write_options(cluster: Cluster, options: dict[str, int]) -> None:
    (cluster.folder / "options.new").write_text(json.dumps(options))
    (cluster.folder / "options.new").rename(cluster.folder / "options.json")


def add_options_file(cluster: Cluster) -> None:
    """Two clusters differ by more than the scrub may cost, so it is turned on and off in one. Its first pass begins on the full store."""
    write_options(cluster, {"scrub_rate_bytes": 0})
    for command in cluster.commands:
        command += ["--config", str(cluster.folder / "options.json")]


def puts_with(cluster: Cluster, is_scrubbing: bool) -> Run:
    def read_bytes() -> list[float]:
        return [metric(cluster, member, name) for member in cluster.processes for name in READ_BYTES]

    def is_as_wanted_since(before: list[float]) -> bool:
        return all((now > earlier) == is_scrubbing for now, earlier in zip(read_bytes(), before))

    def has_switched() -> bool:
        before = read_bytes()
        time.sleep(1.5)
        return is_as_wanted_since(before)

    # A pass takes half of this interval at the default rate, so no rest follows it.
    interval_ms = max(1000, 2000 * int(json.loads(cluster.ask(0, "/v3/maintenance/status", {}))["dbSizeInUse"]) >> 20)
    write_options(cluster, {"scrub_interval_ms": interval_ms} if is_scrubbing else {"scrub_rate_bytes": 0})
    cluster.wait_for(f"scrub and comparison to {'read' if is_scrubbing else 'rest'} on all members", has_switched, 30)
    before = read_bytes()
    run = PUTS(cluster)
    if not is_as_wanted_since(before) or not has_switched():
        run.troubles.append(f"scrub and comparison have not {'read' if is_scrubbing else 'rested'} all the time")
    return run


def beside_scrub(cluster: Cluster) -> Run:
    return puts_with(cluster, is_scrubbing=True)


def without_scrub(cluster: Cluster) -> Run:
    return puts_with(cluster, is_scrubbing=False)


def damage_a_record(cluster: Cluster, member: int) -> str:
    """Flips a bit in the middle of the largest table, and returns the key there."""
    table = max(cluster.data_dir(member).glob("store*/*.sst"), key=lambda path: path.stat().st_size)
    with open(table, "r+b", buffering=0) as file:
        middle = table.stat().st_size // 2
        found = re.search(rb"cold/\d{7}", os.pread(file.fileno(), 1 << 20, middle))
        if not found:
            raise Failed(f"no key is in the middle of {table.name}")
        os.pwrite(file.fileno(), b"b", middle + found.start())
    return found[0].decode()


def await_idle_stores(cluster: Cluster) -> None:
    """After the fill and after a copy, compactions go on for longer than the pause between two runs. So does the removal of a replaced
    store, which takes little CPU."""
    def have_one_store_each() -> bool:
        return all(sum(path.is_dir() for path in cluster.data_dir(member).glob("store*")) == 1 for member in range(cluster.setup.members))

    def are_idle() -> bool:
        before = cluster.cpu_seconds()
        time.sleep(1)
        return cluster.cpu_seconds() - before < 0.25

    cluster.wait_for("the removal of a replaced store", have_one_store_each, LONG_SECONDS)
    cluster.wait_for("idle members", are_idle, LONG_SECONDS)


def beside_repair(cluster: Cluster) -> Run:
    follower = cluster.follower()
    await_idle_stores(cluster)

    def is_whole_again() -> bool:
        time.sleep(0.2)
        lines = (cluster.folder / f"{follower}.log").read_text(errors="replace")
        return lines.count("whole again") > repairs and bool(cluster.ask(follower, "/readyz"))

    repairs = (cluster.folder / f"{follower}.log").read_text(errors="replace").count("whole again")
    key = damage_a_record(cluster, follower)
    with background(cluster, STEADY_PUTS) as output:
        began = time.monotonic()
        with contextlib.suppress(OSError, http.client.HTTPException):
            cluster.ask(follower, "/v3/kv/range", {"key": b64(key), "serializable": True})
        cluster.wait_for("the read to find the damage", lambda: metric(cluster, follower, "whitewater_damage_state"), 10)
        cluster.wait_for("the repair", is_whole_again, LONG_SECONDS)
        seconds = time.monotonic() - began
    return Run({"seconds": seconds, "p99_ms": output["latency_us"]["p99"] / 1000}, output=output)


def calm(cluster: Cluster) -> Run:
    await_idle_stores(cluster)
    with background(cluster, STEADY_PUTS) as output:
        time.sleep(CALM_LENGTH * cluster.options.seconds)
    return Run({"p99_ms": output["latency_us"]["p99"] / 1000}, output=output)


# At the default rate a pass over this store outlasts ten rounds.
SCRUBBED = Setup(f"{LARGE_VALUES} --keys 40000", prepare=add_options_file)
TWO_GB = Setup(f"{LARGE_VALUES} --keys 250000", rounds=few_rounds)
NO_SCRUB, CALM = Peer("no scrub", without_scrub), Peer("calm", calm)
SCRUB_ROWS = [Row("scrub and comparison: puts a second, 64 x 1", SCRUBBED, beside_scrub, PER_SECOND, 0.97, peer=NO_SCRUB),
              Row("scrub and comparison: put, p99, ms", SCRUBBED, beside_scrub, "p99_ms", 1.1, peer=NO_SCRUB)]
REPAIR_ROWS = [Row("repair of 2 GB: 1,000 puts a second, p99, ms", TWO_GB, beside_repair, "p99_ms", 2, peer=CALM),
               Row("repair of 2 GB: until the store is intact, s", TWO_GB, beside_repair, "seconds", 60, peer=CALM, is_absolute=True)]
TOPIC = Topic("Damage", [*SCRUB_ROWS, *REPAIR_ROWS],
              """Scrub and comparison read continuously, at their default rate. The repair begins when a read meets a flipped bit on a follower.""")
