"""Clients whose network fails keep their connections as they would at etcd, and nothing is done later for a client that has given up."""
import contextlib
import socket
import time
import types

import netns
from etcd_programs import Etcdctl
from harness import DEFAULTS, RAFT_PORT, Cluster, b64, check, metric, stopped, wait_for
from raw_grpc import RawGrpc, field
from scenarios_watch import Watcher

SINGLE = {**DEFAULTS, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}
DROPPED = 'whitewater_refusals_total{of="connection",cause="unresponsive"}'


def quiet_watch(stack, member):
    client = stack.enter_context(contextlib.closing(RawGrpc(member)))
    stream = client.call("Watch/Watch", field(1, field(1, b"quiet/key")), is_last=False)
    client.read_until(lambda: client.received[stream] > 0)
    return client, stream


def scenario_outage(context):
    """S159: quiet watches, a request that has begun and a connection that has said nothing yet all outlast an outage of 45 s."""
    with netns.cluster(context, count=1, environment=SINGLE) as (cluster, network), contextlib.ExitStack() as stack:
        cluster.start()
        member = cluster.members[0]
        over_grpc, stream = quiet_watch(stack, member)
        over_json = Watcher(member, "quiet/")
        over_json.start()
        stack.callback(over_json.stop)
        wait_for("the watch over JSON is created", lambda: over_json.streams == 1, 20)
        request = b"GET /version HTTP/1.1\r\nHost: a\r\n\r\n"
        begun, silent = (stack.enter_context(socket.create_connection((member.address, RAFT_PORT), 30)) for _ in range(2))
        begun.sendall(request[:25])
        with network.dropped((types.SimpleNamespace(address=begun.getsockname()[0]), member)):
            time.sleep(45)
        received = over_grpc.received[stream]
        cluster.put("quiet/key", "changed")
        over_grpc.read_until(lambda: over_grpc.received[stream] > received)
        wait_for("the watch over JSON gets the change", lambda: over_json.events, 20)
        check(over_json.streams == 1, "the watch over JSON has been opened again")
        for connection, rest in ((begun, request[25:]), (silent, request)):
            connection.sendall(rest)
            check(connection.recv(4096).startswith(b"HTTP/1.1 200"), "a request is not answered after the outage")
        check(metric(member, DROPPED) == 0, "a connection was dropped")


scenario_outage.limit_seconds = 120


def scenario_pings(context):
    """With keep-alive pings, a client that does not answer them is dropped and counted."""
    pings = {"WHITEWATER_GRPC_KEEPALIVE_INTERVAL_MS": "1000", "WHITEWATER_GRPC_KEEPALIVE_TIMEOUT_MS": "1000"}
    with Cluster(context, count=1, environment={**SINGLE, **pings}) as cluster, contextlib.ExitStack() as stack:
        cluster.start()
        member = cluster.members[0]
        quiet_watch(stack, member)
        wait_for("the client is dropped", lambda: metric(member, DROPPED) == 1, 20)
        wait_for("its watch has ended", lambda: metric(member, "etcd_debugging_mvcc_watcher_total") == 0, 20)


def scenario_cancelled_writes(context):
    """S160: a member without a leader drops the writes that their clients give up, over gRPC and over JSON."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        cluster.start()
        member = cluster.members[cluster.leader().ordinal - 1]
        others = [other for other in cluster.members if other is not member]
        keys = ("grpc", "json", "unlock", "patient")
        for key in keys:
            cluster.put(key, "held", via=member)
        with contextlib.closing(member.client(60)) as patient:
            with stopped(*(other.process for other in others)):
                wait_for("the member has no leader", lambda: metric(member, "etcd_server_has_leader") == 0, 20)
                check(Etcdctl([member]).run("--command-timeout=1s", "del", "grpc").returncode != 0, "a delete succeeds without a leader")
                for path, message in (("/v3/kv/deleterange", {"key": b64("json")}), ("/v3/lock/unlock", {"key": b64("unlock")})):
                    with contextlib.closing(member.client(0.5)) as hasty, contextlib.suppress(TimeoutError):
                        check(False, f"an answer without a leader: {hasty.call(path, message)}")
                time.sleep(0.5)
            check(patient.call("/v3/kv/deleterange", {"key": b64("patient")}).status == 200, "a delete of a client that waits fails")
        left = [key for key in keys if cluster.get(key, via=member) is not None]
        check(left == ["grpc", "json", "unlock"], f"only these keys are left: {left}")
