"""Answers that are larger than the memory which a member gives to one: read in pieces as their client takes them."""
import hashlib
import http.client
import json
import random
import subprocess

from etcd_programs import ENVIRONMENT, endpoints, fetch
from harness import DEFAULTS, RAFT_PORT, Cluster, b64, check, check_memory, unb64, wait_for
from scenarios_memory import resident_mib

MEMORY_MIB = 256
VALUE_BYTES = 1_000_000
VALUES = 120
# What long answers and watches may add to what the member takes by itself: their share of the memory.
SHARE_MIB = MEMORY_MIB // 4
EVERYTHING = {"key": b64("long/"), "range_end": b64("long0")}


def start(context):
    environment = {**DEFAULTS, "WHITEWATER_BOOTSTRAP_SINGLE": "true", "WHITEWATER_MEMORY_BYTES": str(MEMORY_MIB << 20)}
    return Cluster(context, count=1, environment=environment)


def fill(member, seed):
    """The SHA-256 over all values in the order of their keys."""
    drawn, digest = random.Random(seed), hashlib.sha256()
    for i in range(VALUES):
        value = drawn.randbytes(VALUE_BYTES // 2).hex()
        digest.update(value.encode())
        member.ask("/v3/kv/put", {"key": b64(f"long/{i:03}"), "value": b64(value)})
    return digest.hexdigest()


def ask_and_wait(member, path, message):
    """A connection whose answer has begun, and is not read."""
    connection = http.client.HTTPConnection(member.address, RAFT_PORT, timeout=60)
    connection.request("POST", path, json.dumps(message))
    return connection, connection.getresponse()


def scenario_beside_a_stalled_watcher(context):
    """A read of 120 MB whose client waits in the middle, and a watcher that never reads: bounded memory, and others are served."""
    with start(context) as cluster:
        cluster.start()
        member = cluster.members[0]
        watching, events = ask_and_wait(member, "/v3/watch", {"create_request": EVERYTHING})
        check(b"created" in events.readline(), "the watch is there")
        digest = fill(member, 1)
        before = resident_mib(member)
        reading, answer = ask_and_wait(member, "/v3/kv/range", EVERYTHING)
        first = answer.read(1_000_000)
        revision = int(member.ask("/v3/kv/put", {"key": b64("long/000"), "value": b64("later")}).json["header"]["revision"])
        check(member.ask("/v3/kv/compaction", {"revision": str(revision)}).status == 200, "a compaction while the answer is read")
        for i in range(200):
            reply = member.call("/v3/kv/put", {"key": b64(f"other/{i}"), "value": b64("x" * 1000)}, timeout=5)
            check(reply.status == 200, f"a write beside them: {reply}")
        during = resident_mib(member)
        pairs = json.loads(first + answer.read())
        read = hashlib.sha256()
        for pair in pairs["kvs"]:
            read.update(unb64(pair["value"]).encode())
        check(read.hexdigest() == digest, "the answer is of the revision at which it began")
        check(pairs["count"] == str(VALUES), f"count: {pairs['count']}")
        after = resident_mib(member)
        context.figure("memory of its own before, during and after the read", f"{before}, {during} and {after} MiB")
        check_memory(max(during, after) < before + SHARE_MIB, f"{before} MiB before the read, {during} MiB during it, {after} MiB after it")
        reading.close()
        watching.close()


def scenario_over_grpc(context):
    """etcdctl reads 120 MB, which have their size in front, from a member that gives a quarter of that to all answers."""
    with start(context) as cluster:
        cluster.start()
        member = cluster.members[0]
        digest = fill(member, 2)
        before = resident_mib(member)
        done = subprocess.run([fetch() / "etcdctl", "--endpoints", endpoints(cluster.members), "--command-timeout", "60s",
                               "get", "--prefix", "long/", "--print-value-only"], capture_output=True, timeout=90, env=ENVIRONMENT)
        check(done.returncode == 0, f"etcdctl: {done.stderr[-500:]!r}")
        check(hashlib.sha256(done.stdout.replace(b"\n", b"")).hexdigest() == digest, "all values")
        after = resident_mib(member)
        context.figure("memory of its own before and after the read", f"{before} and {after} MiB")
        check_memory(after < before + SHARE_MIB, f"{before} MiB before the read, {after} MiB after it")
        wait_for("the member is ready", member.is_ready, 5)
