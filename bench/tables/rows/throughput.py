"""Closed loops beside etcd. A row that writes has clusters of its own, so that no other row meets the history that it leaves."""
from tables.clusters import Setup
from tables.load import FILL, JSON_PUT, MULTIPLEXED, ONE, PUT, READ, SMALL_DATA, SMALL_KEYS, WIDE, Load
from tables.results import PER_SECOND, Row, Topic

PODS, POD_BYTES, PAGE = 30_000, 2048, 500
POD_KEYS = f"--key-prefix /registry/pods/default/pod- --key-digits 6 --keys {PODS}"
LEASES = "--leases 40000 --ttl 36000"
LARGE_BYTES, LARGE_CONNECTIONS, LARGE_STREAMS = 8192, 4, 16
LARGE_PUT = Load(f"{PUT} --value-bytes {LARGE_BYTES} --connections {LARGE_CONNECTIONS} --streams {LARGE_STREAMS}")
LISTED = Setup(f"{FILL} {POD_KEYS} --value-bytes {POD_BYTES}")
ONLY_READ = Setup(SMALL_DATA)


def rate(name: str, must: float, aim: float, load: Load, setup: Setup | None = None) -> Row:
    return Row(name, setup or Setup(SMALL_DATA), load, PER_SECOND, must, aim)


TOPIC = Topic("Throughput", [
    rate("keys only, 30,000 keys", 2, 5, Load(f"list {POD_KEYS} --keys-only {ONE}", answer_bytes_min=PODS * 33), LISTED),
    rate("list of 60 MB", 1.5, 3, Load(f"list {POD_KEYS} {ONE}", answer_bytes_min=PODS * POD_BYTES), LISTED),
    rate("page of 500", 3, 5, Load(f"list {POD_KEYS} --page {PAGE} --connections 2", answer_bytes_min=PAGE * POD_BYTES), LISTED),
    rate("linearizable read, 64 x 1", 4, 6, Load(f"{READ} {WIDE}", answer_bytes_min=256), ONLY_READ),
    rate("linearizable read, 4 x 64", 5, 10, Load(f"{READ} {MULTIPLEXED}", answer_bytes_min=256), ONLY_READ),
    rate("put, 64 x 1", 4.5, 7, Load(f"{PUT} {WIDE}")),
    rate("put, 4 x 64", 6, 10, Load(f"{PUT} {MULTIPLEXED}")),
    rate("put over HTTP/JSON, 64 x 1", 4, 7, Load(f"{JSON_PUT} {WIDE}")),
    rate("update transaction, 4 x 64", 6, 10, Load(f"update {SMALL_KEYS} {MULTIPLEXED}", missed_share_max=0.001)),
    rate("put of 8 kB, 4 x 16", 3.5, 5, LARGE_PUT),
    rate("events to 1,000 watchers", 2, 5, Load(f"{PUT} {ONE} --streams 64 --watchers 1000 --watch-connections 10 --watch-lag 100")),
    rate("renewals of 40,000 leases, 4 x 64", 1, 3, Load(f"renew {LEASES} {MULTIPLEXED}"), Setup(f"grant {LEASES} {MULTIPLEXED}")),
], """"4 × 64" means 64 requests in flight on each of 4 connections. Reads and puts go to 10,000 random keys with values of 256 bytes. The
lists read 30,000 keys of 2 kB. The update transaction is Kubernetes' own: put if the key is unchanged. CPU is the time that all three members
take for one request or event.""")
