"""A slow request explains itself: in the log, in `top`, and with the stages that `latency_profile` reads."""
import contextlib
import json
import signal
import subprocess
import threading

from harness import RAFT_PORT, Cluster, b64, check, metric, wait_for

ENVIRONMENT = {"WHITEWATER_ELECTION_TIMEOUT_MS": "3000", "WHITEWATER_SLOW_REQUEST_MS": "400"}
KEY = b"/registry/pods/\x1b[2J\xff"
KEY_TEXT = "/registry/pods/\\x1b[2J\\xff"


def slow_lines(member):
    return [json.loads(line) for line in member.process.lines() if '"a request was slow"' in line]


@contextlib.contextmanager
def followers_paused(cluster, leader, seconds):
    def tell(number):
        for member in cluster.members:
            if member is not leader:
                member.process.child.send_signal(number)

    tell(signal.SIGSTOP)
    timer = threading.Timer(seconds, tell, [signal.SIGCONT])
    timer.start()
    try:
        yield
    finally:
        timer.join()


def top(context, member, *flags):
    command = [context.binary, "top", "--once", "--endpoints", f"{member.address}:{RAFT_PORT}", *flags]
    return subprocess.run(command, capture_output=True, text=True, timeout=30, check=True).stdout


def scenario_line_and_top(context):
    """The followers stall during a write and a read. The leader's lines name the stage, and `top` shows both at another member."""
    with Cluster(context, environment=ENVIRONMENT) as cluster:
        cluster.start()
        leader = cluster.leader()
        follower = next(member for member in cluster.members if member is not leader)
        cluster.put("quick", "1", via=leader)
        with followers_paused(cluster, leader, 0.8):
            reply = leader.client().request("POST", "/v3/kv/put", json.dumps({"key": b64(KEY), "value": b64("v" * 3000)}), {"whitewater-timing": "1"})
        line, = wait_for("a line", lambda: [line for line in slow_lines(leader) if line.get("key") == KEY_TEXT], 10)
        check(line["method"] == "/etcdserverpb.KV/Put" and line["outcome"] == "OK" and int(line["request_bytes"]) > 3000, f"{line}")
        check(line["address"].startswith("127.") and float(line["replicate_ms"]) > 400, f"{line}")
        header = {name.lower(): value for name, value in dict(reply.headers).items()}["server-timing"]
        stages = {name: float(ms) for name, ms in (part.split(";dur=") for part in header.split(", ")) if float(ms) >= 0}
        check({f"{name}_ms" for name in stages} == {name for name in line if name.endswith("_ms")}, f"{stages} and {line} name other stages")
        # The last stage ends a moment later for the header.
        check(all(abs(float(line[f"{name}_ms"]) - ms) <= 0.06 for name, ms in stages.items() if name not in ("reply", "total")), f"{stages}, {line}")

        with followers_paused(cluster, leader, 0.8):
            leader.ask("/v3/kv/range", {"key": b64(KEY)})
        read, = wait_for("a line", lambda: [line for line in slow_lines(leader) if line["method"].endswith("/Range")], 10)
        check(float(read["confirm_ms"]) > 400 and int(read["answer_bytes"]) > 3000, f"{read}")

        report = json.loads(top(context, follower, "--output", "json"))["slow_requests"]
        told = [(one["method"], one["member"]) for one in report if one.get("key") == KEY_TEXT]
        check(told == [(f"/etcdserverpb.KV/{method}", leader.name) for method in ("Range", "Put")], f"{report}")
        table = top(context, follower)
        check("SLOW REQUEST" in table and KEY_TEXT in table and "replicate" in table and "\x1b" not in table, table)
        check(metric(leader, "whitewater_slow_requests_total") >= 2, "the metric does not count them")


def scenario_client_that_gives_up(context):
    """The request that its client has cancelled is the one that an operator looks for."""
    with Cluster(context, environment=ENVIRONMENT) as cluster:
        cluster.start()
        leader = cluster.leader()
        with followers_paused(cluster, leader, 1.5):
            reply = leader.client().request("POST", "/v3/kv/put", json.dumps({"key": b64("late")}), {"Grpc-Timeout": "600m"})
        check(reply.status != 200, f"{reply}")
        line, = wait_for("a line", lambda: [line for line in slow_lines(leader) if line.get("key") == "late"], 10)
        check(line["outcome"] != "OK" and float(line["total_ms"]) >= 600, f"{line}")


def scenario_long_list_and_hidden_keys(context):
    """A list counts until its last pair is read. With users, only root sees the keys in `top`."""
    with Cluster(context, count=1, environment={"WHITEWATER_BOOTSTRAP_SINGLE": "true", "WHITEWATER_SLOW_REQUEST_MS": "1"}) as cluster:
        cluster.start()
        member = cluster.leader()
        for number in range(40):
            cluster.put(f"secret/{number}", "v" * 500_000)

        def listed():
            member.ask("/v3/kv/range", {"key": b64("secret/"), "range_end": b64("secret0")})
            return [line for line in slow_lines(member) if line.get("key") == "secret/"]
        line = wait_for("a line for the list", listed, 30, interval=0.5)[0]
        check(int(line["answer_bytes"]) > 20_000_000, f"{line}")

        for name in ("root", "viewer"):
            member.ask("/v3/auth/user/add", {"name": name, "password": "password"})
        member.ask("/v3/auth/user/grant", {"user": "root", "role": "root"})
        member.ask("/v3/auth/enable", {})
        check("secret/" in top(context, member, "--user", "root:password", "--output", "json").partition("slow_requests")[2], "root sees no key")
        seen = top(context, member, "--user", "viewer:password", "--output", "json")
        check(json.loads(seen)["slow_requests"] and "secret/" not in seen, seen)
