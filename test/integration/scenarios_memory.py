"""A member in a container: it stays within the memory that it may use, whatever clients hold."""
import collections
import contextlib
import http.client
import json
import os
import pathlib
import socket
import time

import kube_apiservers
from disk import Disk
from harness import DEFAULTS, RAFT_PORT, Cluster, Skip, b64, check, skip_under_sanitizer, wait_for

LIMITS_MIB = (128, 256)  # the least, and what the Helm chart asks for
SMALLEST_MEMORY_MIB, SMALLEST_VOLUME_MIB = 128, 32
COMPACTIONS_A_DAY = 288
CLIENTS = 200
GROUPS = pathlib.Path("/sys/fs/cgroup/memory")


class MemoryGroup:
    """A control group with a limit, version 1 or 2. Removed at the end; who is in it has ended by then."""

    def __init__(self, limit_mib):
        skip_under_sanitizer("its own memory does not fit into the limit")
        is_first = (GROUPS / "memory.limit_in_bytes").exists()
        parent = GROUPS if is_first else GROUPS.parent
        self.names = ("memory.limit_in_bytes", "memory.max_usage_in_bytes") if is_first else ("memory.max", "memory.peak")
        self.folder = parent / f"whitewater-integration-{os.getpid()}"
        try:
            self.folder.mkdir()
        except OSError as error:
            raise Skip(f"no control group can be made: {error}") from None
        try:
            (self.folder / self.names[0]).write_text(str(limit_mib << 20))
        except OSError as error:
            self.folder.rmdir()
            raise Skip(f"the memory of a control group cannot be limited: {error}") from None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        wait_for("the control group is empty", lambda: not (self.folder / "cgroup.procs").read_text(), 20)
        self.folder.rmdir()

    def enter(self):
        (self.folder / "cgroup.procs").write_text(str(os.getpid()))

    def peak_mib(self):
        peak = self.folder / self.names[1]
        return int(peak.read_text()) >> 20 if peak.exists() else None


def resident_mib(member):
    """What is in memory for this process alone: pages of files can be dropped."""
    for line in pathlib.Path(f"/proc/{member.process.pid}/status").read_text().splitlines():
        if line.startswith("RssAnon"):
            return int(line.split()[1]) >> 10
    return 0


def begin_requests(member, request):
    """Connections that have sent this and read nothing."""
    connections = []
    for _ in range(CLIENTS):
        connection = socket.create_connection((member.address, RAFT_PORT), timeout=10)
        connections.append(connection)
        try:
            connection.sendall(request)
        except OSError:
            pass  # refused already
    return connections


def answers(connections):
    """How many were told what, None for those that wait."""
    found = collections.Counter()
    for connection in connections:
        connection.setblocking(False)
        try:
            found[connection.recv(12)[9:].decode() or "closed"] += 1
        except BlockingIOError:
            found[None] += 1
        except OSError:
            found["closed"] += 1
    return found


def post(path, length):
    return f"POST {path} HTTP/1.1\r\nHost: x\r\nContent-Length: {length}\r\n\r\n".encode()


def put(member, size):
    """The answer's status and how long it took."""
    started = time.monotonic()
    reply = member.call("/v3/kv/put", {"key": b64("large" if size > 100_000 else "small"), "value": b64(b"v" * size)})
    return reply.status, time.monotonic() - started


def scenario_unfinished_requests_in_a_small_container(context):
    """With 128 and 256 MiB, 200 requests that do not end and 200 answers that nobody reads: refused early, never killed, served afterwards."""
    for limit_mib in LIMITS_MIB:
        check_unfinished_requests(context, limit_mib)


def check_unfinished_requests(context, limit_mib):
    with MemoryGroup(limit_mib) as group, Cluster(context, count=1, environment={**DEFAULTS, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        member = cluster.members[0]
        member.before_exec.append(group.enter)
        cluster.start()
        context.figure("memory of its own, idle", f"{resident_mib(member)} MiB")
        for _ in range(3):
            check(put(member, 1_500_000)[0] == 200, "the largest write")

        unfinished = begin_requests(member, post("/v3/kv/put", 2_090_000) + b"x" * 1_900_000)
        time.sleep(1)
        found = answers(unfinished)
        check(found["429"] + found["closed"] >= CLIENTS // 2, f"requests beyond the budget are refused: {found}")
        context.figure("with requests that do not end", f"{resident_mib(member)} MiB")
        status, seconds = put(member, 1000)
        check(status == 200, f"a small write beside them: {status}")
        try:
            status, seconds = put(member, 1_500_000)
        except (OSError, http.client.HTTPException):
            status, seconds = 429, 0  # refused before all of it was sent
        check(status in (200, 429) and seconds < 5, f"a large write beside them: {status} after {seconds:.1f} s")
        check(member.is_ready(), f"ready: {member.readiness()}")
        for connection in unfinished:
            connection.close()

        for i in range(12):
            member.ask("/v3/kv/put", {"key": b64(f"pair/{i}"), "value": b64(os.urandom(1_500_000))})
        question = json.dumps({"key": b64("pair/"), "range_end": b64("pair0")}).encode()
        unread = begin_requests(member, post("/v3/kv/range", len(question)) + question)
        time.sleep(3)
        found = answers(unread)
        check(found["429"] >= CLIENTS // 2, f"answers beyond the budget are refused: {found}")
        context.figure("with answers that nobody reads", f"{resident_mib(member)} MiB")
        check(member.is_ready(), f"ready: {member.readiness()}")
        for connection in unread:
            connection.close()

        wait_for("large writes are taken again", lambda: put(member, 1_500_000)[0] == 200, 20)
        reply = member.ask("/v3/kv/range", json.loads(question))
        check(len(reply.json.get("kvs", [])) == 12, "a large answer")
        check(member.is_running(), "the member runs")
        check(any("memory: " in line and str(limit_mib) in line for line in member.process.lines()), "the log names the memory and its shares")
        context.figure("highest of the control group, files included", f"{group.peak_mib()} MiB")


def scenario_smallest_control_plane(context):
    """A real kube-apiserver runs on the smallest size of docs/sizing.md, through the writes of an idle day and a crash."""
    environment = {**DEFAULTS, "WHITEWATER_BOOTSTRAP_SINGLE": "true", "WHITEWATER_MEMORY_BYTES": f"{SMALLEST_MEMORY_MIB}MiB"}
    with kube_apiservers.ApiServer(context.folder, "127.0.0.1") as server, MemoryGroup(SMALLEST_MEMORY_MIB) as group, \
            Disk(context.folder, "volume", SMALLEST_VOLUME_MIB) as disk, Cluster(context, count=1, environment=environment) as cluster:
        member = cluster.members[0]
        member.before_exec.append(group.enter)
        disk.attach(member)
        cluster.start()
        server.start(f"http://{member.address}:{RAFT_PORT}")
        with contextlib.closing(member.client()) as client:
            for _ in range(COMPACTIONS_A_DAY):
                for _ in range(10):  # in place of 300 renewals of 1 kB
                    answer = client.call("/v3/kv/put", {"key": b64("lease"), "value": b64(os.urandom(15_000).hex())})
                    check(answer.status == 200, f"a put: {answer}")
                # In a real day each compaction has five minutes to finish, so the next writes wait for it here.
                answer = client.call("/v3/kv/compaction", {"revision": int(answer.json["header"]["revision"]) - 10, "physical": True})
                check(answer.status == 200, f"a compaction: {answer}")
        check(member.is_ready(), member.readiness())
        context.figure("resident MiB", resident_mib(member))
        member.kill()
        cluster.start()
        wait_for("kube-apiserver is ready again", lambda: server.ask("GET", kube_apiservers.OBJECTS)[0] == 200, 60)
        with kube_apiservers.Controller([server]) as controller:
            wait_for("500 objects", lambda: len(controller.created) + len(controller.failures) >= 500, 120)
            controller.check()
