"""The rows of the tables: which load each one is, on which data, and its targets. Commands are those of whitewater-load."""
import dataclasses

PODS = 30_000
POD_BYTES = 2048
POD_KEYS = f"--key-prefix /registry/pods/default/pod- --key-digits 6 --keys {PODS}"
SMALL_KEYS = "--key-prefix /registry/configmaps/default/map- --key-digits 6 --keys 10000"
NODE_KEYS = "--key-prefix /registry/leases/kube-node-lease/node- --key-digits 6 --keys 100000"
LEASES = "--leases 40000 --ttl 36000"
PAGE = 500

# What is written into a new cluster. Rows that follow each other and have the same data share their clusters.
FILL = "fill --connections 2 --streams 4"
PODS_DATA = f"{FILL} {POD_KEYS} --value-bytes {POD_BYTES}"
SMALL_DATA = f"{FILL} {SMALL_KEYS} --value-bytes 256"
NODES_DATA = f"{FILL} {NODE_KEYS} --value-bytes 500"
LEASES_DATA = f"grant {LEASES} --connections 4 --streams 64"

ONE = "--connections 1"
WIDE = "--connections 64"
MULTIPLEXED = "--connections 4 --streams 64"
READ = f"range --protocol grpc {SMALL_KEYS}"
PUT = f"put --protocol grpc --hex-values {SMALL_KEYS}"


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    must: float
    aim: float
    command: str = ""
    data: str = SMALL_DATA
    writes: bool = False  # its clusters are its own, so that no other row meets the history that it leaves
    answer_bytes_min: int = 0
    missed_share_max: float = 0


LARGE_BYTES, LARGE_CONNECTIONS, LARGE_STREAMS = 8192, 4, 16
LARGE_PUT = Row("put of 8 kB, 4 x 16", 3.5, 5, f"{PUT} --value-bytes {LARGE_BYTES} --connections {LARGE_CONNECTIONS} --streams {LARGE_STREAMS}",
                writes=True)

# Per second, ours over the peer's.
THROUGHPUT = (
    Row("keys only, 30,000 keys", 2, 5, f"list {POD_KEYS} --keys-only {ONE}", PODS_DATA, answer_bytes_min=PODS * 33),
    Row("list of 60 MB", 1.5, 3, f"list {POD_KEYS} {ONE}", PODS_DATA, answer_bytes_min=PODS * POD_BYTES),
    Row("page of 500", 3, 5, f"list {POD_KEYS} --page {PAGE} --connections 2", PODS_DATA, answer_bytes_min=PAGE * POD_BYTES),
    Row("linearizable read, 64 x 1", 4, 6, f"{READ} {WIDE}", answer_bytes_min=256),
    Row("linearizable read, 4 x 64", 5, 10, f"{READ} {MULTIPLEXED}", answer_bytes_min=256),
    Row("put, 64 x 1", 4.5, 7, f"{PUT} {WIDE}", writes=True),
    Row("put, 4 x 64", 6, 10, f"{PUT} {MULTIPLEXED}", writes=True),
    Row("update transaction, 4 x 64", 6, 10, f"update {SMALL_KEYS} {MULTIPLEXED}", writes=True, missed_share_max=0.001),
    LARGE_PUT,
    Row("events to 1,000 watchers", 2, 5, f"{PUT} --connections 1 --streams 64 --watchers 1000 --watch-connections 10 --watch-lag 100",
        writes=True),
    Row("renewals of 40,000 leases, 4 x 64", 1, 3, f"renew {LEASES} {MULTIPLEXED}", LEASES_DATA),
)

# Upper bounds.
SINGLE_PUT = Row("one client's put, p50 / the floor's, µs", 1.4, 1.15, f"{PUT} {ONE}")
LOG_APPEND = Row("log append, p50 / a blocking DSYNC write, µs", 1.15, 1.05)
REPLICA_THREAD = (
    Row("replica's thread with a network thread, µs of CPU for a read, 64 x 1", 3, 1, f"{READ} {WIDE}", answer_bytes_min=256),
    Row("replica's thread with a network thread, µs of CPU for a put, 64 x 1", 8, 4, f"{PUT} {WIDE}"),
)
HEARTBEATS = Row("heartbeats of 100,000 nodes, p99, ms", 100, 30,
                 f"update {NODE_KEYS} --rate 10000 --connections 3 --streams 1000 --watchers 3 --watch-connections 3 --prev-kv --tls",
                 NODES_DATA, missed_share_max=0.001)

ALL = (*THROUGHPUT, SINGLE_PUT, LOG_APPEND, *REPLICA_THREAD, HEARTBEATS)
