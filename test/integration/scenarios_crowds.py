"""A client pays for its own trouble: whatever it leaks or leaves unread, others are served, and the memory comes back.
The member runs in a control group, where the machine has one. WHITEWATER_CROWDS_MIB gives it another size."""
import contextlib
import http.client
import json
import math
import os
import pathlib
import re
import resource

from harness import DEFAULTS, RAFT_PORT, Cluster, Skip, b64, check, check_memory, metric, slowdown, wait_for
from raw_grpc import RawGrpc, field
from scenarios_memory import MemoryGroup, resident_mib

MEMORY_MIB = int(os.environ.get("WHITEWATER_CROWDS_MIB", 128))
CLIENTS_MIB = MEMORY_MIB * 5 // 8  # with what an empty index lends
JOBS = {"key": b64("jobs/"), "range_end": b64("jobs0")}
JOBS_FIELDS = field(1, b"jobs/") + field(2, b"jobs0")
INTERNAL_ERROR = 2


def shares(member):
    # Under ASan, the end of 2,500 connections takes a member 5 s of CPU time instead of 0.4 s.
    metrics = member.get("/metrics", timeout=5 * slowdown()).body.decode()
    found = re.findall(r'^whitewater_memory_share_used_bytes{share="(\w+)"} (\S+)', metrics, re.M)
    return {name: float(value) for name, value in found}


class Crowd:
    """A member, a well-behaved client of it, and the connections of the others."""

    def __init__(self, member, connections):
        self.member, self.connections = member, connections
        self.before = resident_mib(member)
        self.client = self.keep(member.client())
        self.events = self.watch({"key": b64("config")})
        self.events.readline()
        self.check_others_are_served()

    def keep(self, connection):
        return self.connections.enter_context(contextlib.closing(connection))

    def watch(self, *requests, source="127.0.0.1"):
        connection = self.keep(http.client.HTTPConnection(self.member.address, RAFT_PORT, timeout=60, source_address=(source, 0)))
        connection.request("POST", "/v3/watch", "\n".join(json.dumps({"create_request": one}) for one in requests))
        return self.keep(connection.getresponse())

    def fill(self, keys, size):
        for first in range(0, keys, 100):
            puts = [{"request_put": {"key": b64(f"jobs/{k:08}"), "value": b64(bytes(size))}} for k in range(first, first + 100)]
            check(self.member.ask("/v3/kv/txn", {"success": puts}).status == 200, "the keys are written")
        self.before = resident_mib(self.member)

    def check_others_are_served(self):
        for path, message in (("txn", {"success": [{"request_put": {"key": b64("config")}}]}), ("range", {"key": b64("config")})):
            reply = self.client.call("/v3/kv/" + path, message)
            check(reply.status == 200, f"{path} of another client: {reply}")
        check(b'"kv"' in self.events.readline(), "another client's watch gets its event")
        grown = resident_mib(self.member) - self.before
        check_memory(grown <= CLIENTS_MIB, f"clients take {grown} MiB: {shares(self.member)}")

    def check_doctor_says(self, severity, words):
        findings = [one for one in self.member.get("/whitewater/doctor").json["findings"] if one["about"] == "clients"]
        check(any(one["severity"] == severity and words in one["text"] for one in findings), f"doctor: {findings}")


@contextlib.contextmanager
def crowded(context):
    environment = {**DEFAULTS, "WHITEWATER_BOOTSTRAP_SINGLE": "true", "WHITEWATER_MEMORY_BYTES": str(MEMORY_MIB << 20)}
    with contextlib.ExitStack() as stack:
        before_exec = []
        with contextlib.suppress(Skip):
            before_exec.append(stack.enter_context(MemoryGroup(MEMORY_MIB)).enter)
        cluster = stack.enter_context(Cluster(context, count=1, environment=environment))
        member = cluster.members[0]
        member.before_exec += before_exec
        cluster.start()
        with contextlib.ExitStack() as connections:
            yield Crowd(member, connections)

        def is_at_rest():
            used = shares(member)
            # The connection that asks is the only one.
            return used["connections"] < 16_000 and not any(used[name] for name in ("bodies", "answers", "events", "recent_changes"))
        wait_for("every share is back at its start", is_at_rest, 20)
        wait_for("the member is ready", member.is_ready, 10)
        context.figure("longest turn", f"{metric(member, 'whitewater_reactor_longest_turn_cpu_seconds') * 1000:.0f} ms")
        context.figure("most resident", re.search(r"VmHWM:\s+(.*)", pathlib.Path(f"/proc/{member.process.pid}/status").read_text())[1])
        check(member.stop() == 0, "a clean stop")


def scenario_cancelled_calls(context):
    """One connection carries 20 MB of reads and 100 MB of puts that are cancelled half-way."""
    with crowded(context) as crowd:
        client = crowd.keep(RawGrpc(crowd.member))
        for i in range(2000):
            client.call("KV/Put", field(1, b"k") + field(2, bytes(100_000)), cancel_after=1 + i * 50)
            read = client.call("KV/Range", field(1, b"k" * 10_000))
            client.read_until(lambda: read in client.ended)
        check(len(client.received) == 2000, f"{len(client.received)} reads are answered")


def scenario_paused_watchers(context):
    """Paused watchers with prev_kv, and 30 MB of their keys deleted: a watcher that reads gets every value."""
    with crowded(context) as crowd:
        crowd.fill(3000, 10_000)
        paused = crowd.keep(RawGrpc(crowd.member, stream_window=65535))
        for _ in range(3):
            paused.call("Watch/Watch", field(1, JOBS_FIELDS + b"\x30\x01"), is_last=False)
            crowd.watch({**JOBS, "prev_kv": True})
        paused.read_until(lambda: len(paused.received) == 3)
        reader = crowd.watch({**JOBS, "prev_kv": True})
        reader.readline()
        crowd.member.ask("/v3/kv/deleterange", JOBS)
        lines = [reader.readline() for _ in range(math.ceil(30 / (MEMORY_MIB * 3 / 32)))]  # fragments of 3/32 of the memory
        values = [event["prev_kv"]["value"] for line in lines for event in json.loads(line)["result"]["events"]]
        check(values == [b64(bytes(10_000))] * 3000, f"{len(values)} previous values")
        crowd.check_others_are_served()


def scenario_large_delete(context):
    """50,000 keys are deleted under 50 watchers of one key and 20 of all: one response each, from one copy."""
    with crowded(context) as crowd:
        crowd.fill(50_000, 10)
        of_one = [crowd.watch({"key": b64(f"jobs/{k * 999:08}")}) for k in range(50)]
        of_all = crowd.keep(RawGrpc(crowd.member))
        streams = [of_all.call("Watch/Watch", field(1, JOBS_FIELDS), is_last=False) for _ in range(20)]
        of_all.read_until(lambda: len(of_all.received) == 20)
        revision = crowd.member.ask("/v3/kv/deleterange", JOBS).json["header"]["revision"]
        of_all.read_until(lambda: all(of_all.received[one] > 50_000 * 24 for one in streams))
        crowd.check_others_are_served()
        for watch, count in [(one, 1) for one in of_one] + [(crowd.watch({**JOBS, "start_revision": revision}), 50_000)]:
            watch.readline()
            check(len(json.loads(watch.readline())["result"]["events"]) == count, f"{count} events in one response")


def scenario_leaked_watches(context):
    """A client that leaks watches is refused and named; another client still gets a new watch."""
    with crowded(context) as crowd:
        def is_refused():
            leaker = crowd.watch(*({"key": b64(f"leak/{i}")} for i in range(20_000)), source="127.0.0.9")
            return sum(b"too many requests" in leaker.readline() for _ in range(20_000)) > 0
        check(not is_refused() and any(is_refused() for _ in range(MEMORY_MIB // 20)), "the leak is served, and refused in the end")
        newcomer = json.loads(crowd.watch({"key": b64("new")}).readline())["result"]
        check(newcomer["created"] and "canceled" not in newcomer, f"a new watch: {newcomer}")
        crowd.check_others_are_served()
        crowd.check_doctor_says("warning", "127.0.0.9")


def scenario_many_streams(context):
    """Thousands of watch streams on one connection: those beyond its part are refused, the others share one large value."""
    with crowded(context) as crowd:
        client = crowd.keep(RawGrpc(crowd.member))
        for count in range(1, 10_001):
            client.call("Watch/Watch", field(1, field(1, b"k")), is_last=False)
            client.read_until(lambda: count % 100 != 0 or len(client.received) + len(client.ended) == count)
        check(10 * MEMORY_MIB <= len(client.received) < 10_000, f"{len(client.received)} streams are served")
        crowd.member.ask("/v3/kv/put", {"key": b64("k"), "value": b64(bytes(200_000))})
        crowd.check_others_are_served()
        for stream in list(client.received):
            client.read_until(lambda: client.received[stream] > 200_000)
        crowd.check_others_are_served()


def scenario_many_connections(context):
    """Connections with a watch each: one address cannot take all room, and a member without room is not ready."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with crowded(context) as crowd:
        def connect_until_refused(source):
            return next((count for count in range(60 * MEMORY_MIB) if crowd.watch({"key": b64("k")}, source=source).status != 200), None)
        check(connect_until_refused("127.0.0.9"), "the first address is served, and refused in the end")
        check(crowd.member.is_ready(), "ready")
        check(connect_until_refused("127.0.0.10"), "the second address is served, and refused in the end")
        check(not all(connect_until_refused(f"127.0.0.{last}") for last in range(11, 50)), "in the end a new address is refused")
        wait_for("the member is not ready", lambda: b"all the memory for connections" in crowd.member.get("/readyz").body, 20)
        crowd.check_doctor_says("problem", "127.0.0.9")
        crowd.check_others_are_served()


def scenario_leaked_connections(context):
    """Behind one address, as in a mesh, connections leak until no room is left. Idle ones give way, and a new client gets in."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with crowded(context) as crowd:
        def connect():
            connection = crowd.keep(http.client.HTTPConnection(crowd.member.address, RAFT_PORT, timeout=60, source_address=("127.0.0.9", 0)))
            connection.request("GET", "/version")
            with connection.getresponse() as answer:
                return answer.read() and answer.status == 200
        # On a slow machine the first ones give way before the last one is refused.
        all(connect() for _ in range(60 * MEMORY_MIB))
        wait_for("a new client gets a watch", lambda: crowd.watch({"key": b64("new")}, source="127.0.0.9").status == 200, 20, 0.5)
        check(metric(crowd.member, 'whitewater_refusals_total{of="connection",cause="idle"}'), "no idle connection has given way")
        crowd.check_others_are_served()


def scenario_unread_short_answers(context):
    """A client that asks on without reading is refused before its answers fill the share."""
    with crowded(context) as crowd:
        crowd.fill(100, 10_000)
        paused = crowd.keep(RawGrpc(crowd.member, stream_window=1))
        for _ in range(10 * MEMORY_MIB):
            stream = paused.call("KV/Range", JOBS_FIELDS + b"\x18\x05")  # five keys
            paused.read_until(lambda: stream in paused.received or stream in paused.ended)
        check(paused.ended and 1 / 8 < shares(crowd.member)["answers"] / (MEMORY_MIB << 20) < 1 / 4, f"refused at 3/4: {shares(crowd.member)}")
        crowd.check_others_are_served()


def scenario_unread_transactions(context):
    """Answers of 8 MB that nobody reads are counted, stop no small request, and give way to a client that reads."""
    with crowded(context) as crowd:
        crowd.fill(8000, 900)
        paused = crowd.keep(RawGrpc(crowd.member, stream_window=1000))
        for _ in range(MEMORY_MIB // 20):
            paused.call("KV/Txn", field(2, field(1, JOBS_FIELDS)))
        paused.read_until(lambda: paused.received)
        check(7_200_000 < shares(crowd.member)["answers"] < (MEMORY_MIB << 20) // 3, f"the answers are counted: {shares(crowd.member)}")
        crowd.check_others_are_served()
        reply = crowd.member.ask("/v3/kv/txn", {"success": [{"request_range": JOBS}]})
        check(len(reply.json["responses"][0]["response_range"]["kvs"]) == 8000, "a client that reads gets its answer")
        paused.read_until(lambda: INTERNAL_ERROR in paused.resets.values())
        crowd.check_doctor_says("warning", "was cut off")
