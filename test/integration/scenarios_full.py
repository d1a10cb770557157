"""A full member refuses the writer, keeps its other clients, and lets its operator cure it by doctor's own words."""
import contextlib
import http.client
import json
import os
import re
import resource
import socket
import time

from backups import run
from etcd_programs import Etcdctl
from harness import DEFAULTS, RAFT_PORT, Cluster, Skip, b64, check, metric, wait_for
from raw_grpc import RawGrpc, field
from scenarios_auth import PASSWORD, with_root
from scenarios_memory import MemoryGroup

MEMORY_MIB = 128
SMALL = {**DEFAULTS, "WHITEWATER_MEMORY_BYTES": f"{MEMORY_MIB}MiB"}
SINGLE = {"WHITEWATER_BOOTSTRAP_SINGLE": "true"}
JUNK = "/junk/"


def watch(stack, member, number):
    """From an address of its own. None if it is refused."""
    source = (f"127.0.{1 + number // 250}.{1 + number % 250}", 0)
    connection = stack.enter_context(contextlib.closing(http.client.HTTPConnection(member.address, RAFT_PORT, timeout=30, source_address=source)))
    connection.request("POST", "/v3/watch", json.dumps({"create_request": {"key": b64("config")}}))
    answer = stack.enter_context(connection.getresponse())
    return answer if answer.status == 200 and b'"canceled"' not in answer.readline() else None


def run_away(member, key_bytes=4000, value_bytes=0):
    """Writes new keys until it is refused."""
    client = member.client(timeout=30)
    for batch in range(2000):
        puts = [{"request_put": {"key": b64(f"{JUNK}{batch}-{i}".ljust(key_bytes, "k")), "value": b64(bytes(value_bytes))}} for i in range(20)]
        reply = client.call("/v3/kv/txn", {"success": puts})
        if reply.status != 200:
            break
    client.close()
    check(b"database space exceeded" in reply.body, f"the runaway writer gets {reply}")


def follow_the_advice(context, member, words):
    """Runs each command of the next step of doctor's finding with these words."""
    def finding():
        findings = member.get("/whitewater/doctor").json["findings"]
        return next((one for one in findings if one["severity"] == "problem" and words in one["text"]), None)
    commands = re.findall(r"`whitewater ([^`]+)`", wait_for(f"doctor says {words!r}", finding, 20, 0.2)["next_step"])
    check([command.split()[0] for command in commands] == ["top", "quota", "del", "compaction"], f"the advice is {commands}")
    prefix = json.loads(run(context, "top", "--output", "json", "--endpoints", member.address))["prefixes"]["largest"][0]["prefix"]
    check(prefix == JUNK, f"top names {prefix}")
    for command in commands:
        run(context, *({"PREFIX": prefix, "N": "1k"}.get(word, word) for word in command.split()), "--endpoints", member.address)
    wait_for("the problem is gone", lambda: not finding(), 30, 0.2)


def scenario_index_beside_a_crowd(context):
    """One member has a crowd of watchers, and a writer at another fills the index. No watcher is closed, and all members stay ready."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with contextlib.ExitStack() as stack:
        before_exec = []
        with contextlib.suppress(Skip):
            before_exec.append(stack.enter_context(MemoryGroup(MEMORY_MIB)).enter)
        cluster = stack.enter_context(Cluster(context, environment=SMALL))
        crowded, written, _ = cluster.members
        crowded.before_exec += before_exec
        cluster.start()

        def share(member, name, of="used"):
            return metric(member, f'whitewater_memory_share_{of}_bytes{{share="{name}"}}')
        watchers = []
        while len(watchers) < 5000 and share(crowded, "connections") < 0.76 * share(crowded, "connections", "limit"):
            watchers += [watch(stack, crowded, len(watchers) + i) for i in range(50)]
        check(all(watchers), "a watcher is refused before the runaway")
        run_away(written)
        check(share(written, "index") < share(written, "index", "limit"), "the writer's own member has stopped it")
        check(watch(stack, crowded, len(watchers)), "a new watcher is refused")
        check(all(member.is_ready() for member in cluster.members), "a member is not ready")
        context.figure("watchers, and the index in MiB beside them", f"{len(watchers)}, {share(crowded, 'index') / 2**20:.0f}")
        follow_the_advice(context, written, f"used up its memory at {crowded.name}")
        cluster.put("config", "new", via=crowded)
        check(all(b'"kv"' in watcher.readline() for watcher in watchers), "a watcher was closed")


@contextlib.contextmanager
def without_connections(member):
    """Watchers hold every connection of this member."""
    with contextlib.ExitStack() as stack:
        numbers = iter(range(10_000))

        def is_full():
            return not watch(stack, member, next(numbers))
        wait_for("the watchers have every connection", is_full, 30)
        yield


def scenario_advice_without_a_free_connection(context):
    """The store's quota and the connections are used up. doctor's advice works word for word, and so does etcd's own with etcdctl."""
    environment = {**DEFAULTS, **SINGLE, "WHITEWATER_MAX_CONNECTIONS": "20", "WHITEWATER_QUOTA_BACKEND_BYTES": "4MiB"}
    with Cluster(context, count=1, environment=environment) as cluster:
        cluster.start()
        member, etcdctl = cluster.members[0], Etcdctl(cluster.members)
        leases = [etcdctl.out("lease", "grant", "600").split()[1] for _ in range(2)]
        run_away(member, 20, 10_000)
        with without_connections(member):
            for words in (("status",), ("members",), ("alarm", "list"), ("lease", "revoke", leases[0])):
                run(context, *words, "--endpoints", member.address)
            follow_the_advice(context, member, "used up its quota")
            check("too many connections" in run(context, "put", "a", "b", "--endpoints", member.address, code=4), "a put gets in")
        wait_for("a free connection", lambda: member.call("/v3/kv/range", {"key": b64("a")}).status == 200, 20)
        run_away(member, 20, 10_000)
        with without_connections(member):
            check(etcdctl.run("put", "a", "b", "--command-timeout", "1s").returncode != 0, "etcdctl's put gets in")
            check("NOSPACE" in etcdctl.out("alarm", "list"), "the alarm is not listed")
            etcdctl.out("del", "--prefix", JUNK)
            revision = json.loads(etcdctl.out("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]
            for words in (("compaction", str(revision)), ("defrag",), ("alarm", "disarm"), ("member", "list"), ("lease", "revoke", leases[1])):
                etcdctl.out(*words)
        cluster.put("after", "the cure")
        check(not cluster.get("a"), "a refused put was written")


def scenario_reserve_is_given_back(context):
    """With auth, beside clients that take the reserve and say nothing, or open a watch there: root still gets in."""
    with Cluster(context, count=1, environment=with_root(context, **DEFAULTS, **SINGLE, WHITEWATER_MAX_CONNECTIONS="20")) as cluster:
        cluster.start()
        member, root = cluster.members[0], ("--user", f"root:{PASSWORD}")
        with contextlib.ExitStack() as stack:
            def hold():
                holder = stack.enter_context(contextlib.closing(RawGrpc(member)))
                stream = holder.call("Watch/Watch", field(1, field(1, b"k")), is_last=False)
                with contextlib.suppress(AssertionError, OSError):
                    holder.read_until(lambda: holder.received[stream])
                return holder.received[stream]
            check(sum(bool(hold()) for _ in range(100)) <= 20, "watches are served beyond the limit")
            for _ in range(40):
                with contextlib.suppress(OSError):
                    stack.enter_context(contextlib.closing(RawGrpc(member)))
            run(context, "del", "--prefix", JUNK, *root, "--endpoints", member.address, code=1)
            run(context, "quota", "set", JUNK, "--keys", "10k", *root, "--endpoints", member.address)
            etcdctl = Etcdctl(cluster.members)
            etcdctl.out("del", "--prefix", JUNK, *root, "--dial-timeout", "20s", "--command-timeout", "20s")
            check("user name is empty" in etcdctl.run("del", "--prefix", JUNK).stderr, "the reserve lets a stranger delete")


def scenario_few_open_files(context):
    """S163: a member with 1,024 open files takes writes beside a client that leaks connections, and beside one that never speaks."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with Cluster(context, count=1, environment={**DEFAULTS, **SINGLE}) as cluster, contextlib.ExitStack() as stack:
        member = cluster.members[0]
        member.before_exec.append(lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (1024, 1024)))
        cluster.start()
        writer = stack.enter_context(contextlib.closing(member.client(timeout=30)))
        check(writer.call("/v3/kv/put", {"key": b64("first")}).status == 200, "the first put fails")
        for number in range(1400):
            leaked = stack.enter_context(socket.create_connection((member.address, RAFT_PORT), 30))
            leaked.sendall(b"GET /version HTTP/1.1\r\nHost: a\r\n\r\n" if number < 1100 else b"")
            time.sleep(0.001)
            if number % 100 == 0:  # A crowded member closes idle connections, and on a busy machine this loop is slow.
                check(writer.call("/v3/kv/put", {"key": b64("first")}).status == 200, f"a put fails beside {number} leaked connections")
        for number in range(60):
            reply = writer.call("/v3/kv/put", {"key": b64(f"k{number}"), "value": b64(os.urandom(400_000))})
            check(reply.status == 200, f"put {number} fails: {reply}")
        wait_for("the probe of readiness is answered", member.is_ready, 20)
        check(any("may open only 1024 files" in line for line in member.process.lines()), "the log does not say why fewer connections are taken")
