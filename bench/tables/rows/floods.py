"""What a modest client notices of another client's flood, beside the same cluster without it. docs/clients.md has the figures."""
import dataclasses
import time

from tables.clusters import Cluster, Setup
from tables.load import FILL, Load, background
from tables.results import Peer, Row, Run, Topic

LISTED_KEYS = "--key-prefix listed/ --keys 10000"
MODEST_PUTS = Load("put --protocol grpc --connections 1 --streams 64 --rate 100 --key-prefix modest/ --keys 100", length=4, warms_up=False)
MODEST_PAGES = Load(f"list {LISTED_KEYS} --page 10 --connections 1 --streams 64 --rate 100", length=4, warms_up=False)
LEAD_SECONDS = 1  # until the flood is at its height

PUTS = "put --protocol grpc --connections 1 --streams 8000 --value-bytes 8192 --key-prefix flood/ --keys 8000"
LISTS = f"list {LISTED_KEYS} --connections 1 --streams 200"
EVENTS = "put --protocol grpc --connections 1 --streams 64 --key-prefix flood/ --watchers 5000 --watch-connections 1 --watch-lag 100"


@dataclasses.dataclass(frozen=True)
class BesideFlood:
    modest: Load
    flood: str
    is_at_follower: bool = False  # the flood

    def __call__(self, cluster: Cluster) -> Run:
        with background(cluster, self.flood, [cluster.follower()] if self.is_at_follower else []):
            time.sleep(LEAD_SECONDS)
            return self.modest(cluster)


def beside(name: str, step: BesideFlood) -> Row:
    # A flood leaves work for the store behind, which the next calm period would meet.
    setup = Setup(f"{FILL} {LISTED_KEYS} --value-bytes 2048", is_fresh=True)
    return Row(f"{name}: p99, ms", setup, step, "p99_ms", 20, 3, peer=Peer("calm", step.modest, dataclasses.replace(setup)))


TOPIC = Topic("Floods", [
    beside("put beside 8,000 puts of 8 kB", BesideFlood(MODEST_PUTS, PUTS)),
    beside("the same, with the flood at a follower", BesideFlood(MODEST_PUTS, PUTS, is_at_follower=True)),
    beside("page of 10 keys beside 200 lists of 20 MB", BesideFlood(MODEST_PAGES, LISTS)),
    beside("put beside those lists", BesideFlood(MODEST_PUTS, LISTS)),
    beside("put beside events to 5,000 watchers", BesideFlood(MODEST_PUTS, EVENTS)),
])
