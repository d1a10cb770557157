"""What a restart costs the clients: the longest time without an acknowledged write, planned and unplanned.
WHITEWATER_RESTART_ROUNDS says how often every member is restarted (1)."""
import contextlib
import http.client
import json
import os
import signal
import time

import netns
from harness import DEFAULTS, RAFT_PORT, Cluster, b64, check, wait_for
from load import GapWriter, Load
from scenarios_network import ms

ROUNDS = int(os.environ.get("WHITEWATER_RESTART_ROUNDS", "1"))
CRASHES = 2
# Against a cluster that stands still. How long a gap really was is printed.
GAP_SECONDS_MAX = 15


def measured_gap(context, what, writer, since):
    writer.wait_for_more(f"writes after {what}")
    seconds = writer.gap(since)
    check(seconds < GAP_SECONDS_MAX, f"{seconds:.1f} s without a write: {what}")
    return seconds


def scenario_rolling_restart(context):
    """SIGTERM to each member in turn under load, waiting until it is ready again; then kill -9 of the leader, for comparison."""
    with netns.cluster(context, environment=DEFAULTS) as (cluster, _):
        cluster.start()
        planned, crashes = [], []
        with Load(cluster, clients=3, seed=15, pause_seconds=0.005) as load, GapWriter(cluster.members) as writer:
            for member in cluster.members * ROUNDS:
                was_leader = cluster.leader() is member
                started = time.monotonic()
                code = member.stop()
                check(code == 0, f"{member.name}: exit {code}: {member.last_lines()}")
                member.start()
                cluster.wait_ready(seconds=30)
                gap = measured_gap(context, f"SIGTERM of {member.name}", writer, started)
                planned.append(f"{ms(gap)}{' (leader)' if was_leader else ''}")
            failed = load.failed()
            for _ in range(CRASHES):
                leader = cluster.leader()
                started = time.monotonic()
                leader.kill()
                cluster.other_leader(leader)
                crashes.append(measured_gap(context, f"kill -9 of {leader.name}", writer, started))
                leader.start()
                cluster.wait_ready(seconds=30)
        context.figure("longest write gap, each SIGTERM of a rolling restart", ", ".join(planned))
        context.figure("operations that failed in the rolling restart", failed)
        context.figure("longest write gap, each kill -9 of the leader", ", ".join(ms(gap) for gap in crashes))
        context.figure("election time-out", f"{DEFAULTS['WHITEWATER_ELECTION_TIMEOUT_MS']} ms")
        context.figure("the machine's own longest pause", ms(writer.longest_pause[0]))
        print(f"    {load.verify()}")


def scenario_first_calls_wait_for_the_start(context):
    """A client that connects as soon as a restarted member listens is served. A frozen member makes that start last an election
    time-out, because it does not answer the introduction."""
    calls = {"/v3/kv/put": {"key": b64("k"), "value": b64("v")}, "/v3/kv/range": {"key": b64("k")},
             "/v3/lease/keepalive": {"ID": "1"}}
    with Cluster(context, environment=DEFAULTS) as cluster:
        cluster.start()
        leader = cluster.leader()
        restarted, frozen = (member for member in cluster.members if member is not leader)
        for path, message in calls.items():
            restarted.kill()
            frozen.process.child.send_signal(signal.SIGSTOP)
            restarted.start()
            wait_for("the member listens", lambda: restarted.get("/livez"), 20, interval=0.005)
            reply = restarted.call(path, message, timeout=30)
            frozen.process.child.send_signal(signal.SIGCONT)
            check(reply.status == 200 and "error" not in reply.json, f"{path}: {reply}")
            cluster.wait_ready()


def scenario_streamed_responses_are_finished_at_a_stop(context):
    """S211: a lease renewal and a large range are in flight while a member stops. Both get their whole response. Patroni demotes its
    primary if a renewal gets status 200 without one."""
    for threads in ("0", "2"):
        with Cluster(context, environment={**DEFAULTS, "WHITEWATER_NETWORK_THREADS": threads}) as cluster:
            cluster.start()
            member, value = cluster.leader(), "v" * (1 << 20)
            cluster.put("large", value)
            member.ask("/v3/lease/grant", {"ID": 7, "TTL": 60})

            def begin(path, message):
                """Sends a request except for its last byte, and returns a function that completes it."""
                body, connection = json.dumps(message).encode(), http.client.HTTPConnection(member.address, RAFT_PORT, timeout=20)
                connection.request("POST", path, body[:-1], {"Content-Length": str(len(body))})

                def complete():
                    connection.send(body[-1:])
                    response = connection.getresponse()
                    text = response.read()
                    connection.close()
                    check(response.status == 200 and text.rstrip().endswith(b"}"), f"{path}: status {response.status} with {text[-80:]}")
                    return json.loads(text)
                return complete

            renewal, large = begin("/v3/lease/keepalive", {"ID": 7}), begin("/v3/kv/range", {"key": b64("large")})
            idle = http.client.HTTPConnection(member.address, RAFT_PORT, timeout=20)
            idle.request("GET", "/livez")
            idle.getresponse().read()
            member.process.child.send_signal(signal.SIGTERM)
            # The member ends its streams in the same step in which it closes idle connections.
            with contextlib.suppress(ConnectionResetError):
                check(idle.sock.recv(1) == b"", "the idle connection has received data")
            idle.close()
            time.sleep(0.1)  # The other network thread takes that step independently.
            check(renewal()["result"]["TTL"] == "60", "the lease was not renewed")
            check(large()["kvs"][0]["value"] == b64(value), "the range has returned another value")
            code = member.wait_exit(30)
            check(code == 0, f"exit {code}: {member.last_lines()}")
