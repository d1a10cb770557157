"""What grows with the store: 20 GB in one member, and 5 GB in each of three. docs/sizing.md has the figures."""
import dataclasses
import json
import shutil
import time

from tables.clusters import LONG_SECONDS, Cluster, Failed, Setup, output_of, say
from tables.load import FILL, PUT, background, fill
from tables.results import Row, Run, Topic
from tables.rows.damage import await_idle_stores
from tables.rows.store import start_after_kill

VALUE_BYTES = 5000  # a pod
FIRST_KEY = "registry/item-000000001"
STEADY_PUTS = f"{PUT} --rate 1000 --connections 16 --streams 64"
CALM_SECONDS = 15
HOUR_SECONDS = 3600


def put_p99_ms(output: dict[str, dict[str, float]]) -> float:
    return output["latency_us"]["p99"] / 1000


@dataclasses.dataclass(frozen=True)
class Sizes:
    """The step of a cluster: all its figures in one go, because filling it takes longest."""
    gigabytes: float

    def __call__(self, cluster: Cluster) -> Run:
        keys = round(self.gigabytes * cluster.options.size_scale * 1e9 / VALUE_BYTES)
        figures: dict[str, float] = {}

        def note(**more: float) -> None:
            say("    " + ", ".join(f"{name} {value:.2f}" for name, value in more.items()))
            figures.update(more)

        self.write(cluster, keys)
        note(start=start_after_kill(cluster).figures["seconds"], mib=cluster.memory_mib(0, "VmRSS"))
        note(**self.compact(cluster, keys))
        if len(cluster.hosts) > 1:
            note(replace=self.replace(cluster))
        note(**self.save_and_restore(cluster))
        return Run(figures)

    @staticmethod
    def write(cluster: Cluster, keys: int) -> None:
        fill(cluster, f"{FILL} --key-prefix registry/item- --key-digits 9 --keys {keys} --value-bytes {VALUE_BYTES}")
        await_idle_stores(cluster)

    def compact(self, cluster: Cluster, keys: int) -> dict[str, float]:
        """The keys were written in random order, so the obsolete twentieth lies in every table."""
        self.write(cluster, keys // 20)
        with background(cluster, STEADY_PUTS) as calm:
            time.sleep(CALM_SECONDS)
        leader = cluster.leader()
        revision = json.loads(cluster.ask(leader, "/v3/maintenance/status", {}))["header"]["revision"]
        with background(cluster, STEADY_PUTS) as compacting:
            output_of(cluster.system.binary, "compaction", revision, "--endpoints", cluster.address(leader))
            time.sleep(2 * CALM_SECONDS)
        return {"calm_p99": put_p99_ms(calm), "compaction_p99": put_p99_ms(compacting)}

    @staticmethod
    def replace(cluster: Cluster) -> float:
        follower = cluster.follower()
        cluster.stop(follower, is_killed=True)
        shutil.rmtree(cluster.data_dir(follower))
        began = time.monotonic()
        cluster.start()
        cluster.wait_for("the new member", lambda: cluster.ask(follower, "/readyz"), LONG_SECONDS)
        return time.monotonic() - began

    @staticmethod
    def save_and_restore(cluster: Cluster) -> dict[str, float]:
        """The cluster goes before the restore, which needs its room."""
        binary, file = cluster.system.binary, cluster.folder / "saved.db"
        began = time.monotonic()
        output_of(binary, "snapshot", "save", file, "--endpoints", cluster.address(cluster.leader()), seconds_max=HOUR_SECONDS)
        saved = time.monotonic()
        cluster.stop(is_killed=True)
        for member in range(len(cluster.hosts)):
            shutil.rmtree(cluster.data_dir(member))
        with Cluster(cluster.system, Setup(members=1), cluster.options) as single:
            single.data_dir(0).parent.mkdir()
            restore_began = time.monotonic()
            output_of(binary, "snapshot", "restore", file, "--data-dir", single.data_dir(0), seconds_max=HOUR_SECONDS)
            single.start()
            single.wait_for_key(FIRST_KEY)
            return {"save": saved - began, "restore": time.monotonic() - restore_began}


def rows_of(name: str, members: int, gigabytes: float) -> list[Row]:
    def check_room(cluster: Cluster) -> None:
        needed_gb = gigabytes * cluster.options.size_scale * (members * 1.1 + 1.5) + members
        if shutil.disk_usage(cluster.folder).free < needed_gb * 1e9:
            raise Failed(f"{name} needs {needed_gb:.0f} GB of free space: name another --data-dir, or a lower --size-scale")

    setup = Setup(members=members, prepare=check_room, is_fresh=True, rounds=lambda options: 1)
    figures = {"start": "kill -9 to the first read, s", "mib": "resident memory after that, MiB",
               "calm_p99": "1,000 puts a second, p99, ms", "compaction_p99": "the same during a compaction",
               **({"replace": "replacing a member, s"} if members > 1 else {}), "save": "save, s", "restore": "from the file to the first read, s"}
    return [Row(f"{name}: {words}", setup, Sizes(gigabytes), figure, peer=None) for figure, words in figures.items()]


TOPIC = Topic("Size", [*rows_of("20 GB in one member", 1, 20), *rows_of("5 GB in each of three", 3, 5)])
