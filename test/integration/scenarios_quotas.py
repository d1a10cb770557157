"""One client, or one kind of key, runs away: `whitewater top` names it, a quota stops it, and the others go on."""
import concurrent.futures
import contextlib
import json
import os
import pty
import signal
import subprocess
import time

from backups import PASSWORDS, Store, run, wipe
from etcd_programs import ENVIRONMENT, ETCD_ADDRESS, Etcd, Etcdctl, run_program
from harness import DEFAULTS, FAST, RAFT_PORT, Cluster, b64, check, metric, slowdown, wait_for

ROOT = ("--user", f"root:{PASSWORDS['root']}")
ESCAPE = "\x1b[2J"


def ask(context, member, *words, code=0):
    return run(context, *words, "--endpoints", member.address, code=code)


def quotas(context, member, *flags):
    listed = json.loads(ask(context, member, "quota", "list", "--output", "json", *flags))
    return [(one["prefix"], one.get("keys_max"), one["keys"]) for one in listed]


def scenario_limits_and_restarts(context):
    """A quota is set at one member and holds at all, also after a restart and at a member that has lost its disk."""
    with Cluster(context, environment=FAST) as cluster:
        cluster.start()
        first, second, third = cluster.members
        for wrong in (("a/",), ("", "--keys", "1"), ("a/", "--keys", "-1"), ("a/", "--bytes", "much")):
            ask(context, first, "quota", "set", *wrong, code=2)
        ask(context, first, "quota", "remove", "jobs/", code=4)
        for _ in range(2):
            ask(context, first, "quota", "set", "jobs/", "--keys", "5")
        ask(context, first, "quota", "set", "logs/", "--bytes", "1KiB", "--warn-only")
        for i in range(4):
            cluster.put(f"jobs/{i}", "x")
        wait_for("the metric warns", lambda: metric(second, "whitewater_prefix_quota_highest_use_ratio") == 0.8, 10)
        wait_for("the log warns", lambda: any("80 % of its quota" in line and "jobs/" in line for line in second.process.lines()), 10)
        cluster.put("jobs/4", "x")
        cluster.put("logs/1", "x" * 2000)
        wipe([third])
        first.kill()
        cluster.start([first, third])
        for member in cluster.members:
            check(quotas(context, member) == [("jobs/", 5, 5), ("logs/", None, 1)], quotas(context, member))
            refusal = Etcdctl([member]).run("put", "jobs/new", "x").stderr
            check("ResourceExhausted" in refusal and "jobs/" in refusal, refusal)
        check(second.ask("/v3/kv/put", {"key": b64("jobs/0"), "value": b64("y")}).status == 200, "a write that adds nothing is refused")
        check("whitewater top" in second.get("/whitewater/doctor").body.decode(), "doctor does not tell the next step")
        ask(context, third, "quota", "remove", "jobs/")
        cluster.put("jobs/new", "x")


def scenario_root_and_backups(context):
    """Only root sees key names and quotas. A restore brings the quotas back, and a real etcd serves the same file."""
    file = context.folder / "saved.db"
    with Cluster(context, count=1, environment={**FAST, "WHITEWATER_BOOTSTRAP_SINGLE": "true", "WHITEWATER_BCRYPT_COST": "4"}) as cluster:
        cluster.start()
        member = cluster.members[0]
        keys = Store(member.address).fill().keys()
        reader = ("--user", f"reader:{PASSWORDS['reader']}")
        for flags in ((), reader):
            for words in (("set", "txn/", "--keys", "5"), ("list",), ("remove", "txn/")):
                ask(context, member, "quota", *words, *flags, code=4)
        ask(context, member, "quota", "set", "txn/", "--keys", "5", *ROOT)
        check("txn/" in ask(context, member, "top", *ROOT), "root sees no prefix")
        check("txn/" not in ask(context, member, "top", "txn/", "--output", "json", *reader), "another user sees a prefix")
        ask(context, member, "top", code=4)
        check(b"txn/" not in member.get("/metrics").body, "the metrics name a prefix")

        ask(context, member, "snapshot", "save", file, *ROOT)
        wipe([member])
        run(context, "snapshot", "restore", file, "--data-dir", member.data_dir)
        cluster.start()
        check(quotas(context, member, *ROOT) == [("txn/", 5, 5)], "the restore has lost the quota")
        check(Store(member.address).as_root().ask("kv/put", {"key": b64("txn/new")}).status == 429, "the restored quota refuses nothing")
    peer = f"http://{ETCD_ADDRESS}:2380"
    run_program("etcdutl", "snapshot", "restore", file, "--data-dir", context.folder / "etcd", "--name", "one",
                "--initial-cluster", f"one={peer}", "--initial-advertise-peer-urls", peer)
    with Etcd(context.folder):
        check(Store(ETCD_ADDRESS, 2379).as_root().keys() == keys, "etcd has other keys")


def screen_of_top(context, member):
    """What a terminal gets until the second report, and the exit code after Ctrl-C."""
    ours, theirs = pty.openpty()
    with subprocess.Popen([context.binary, "top", "--endpoints", member.address], stdout=theirs, env=ENVIRONMENT) as top:
        os.close(theirs)
        screen = b""
        with contextlib.suppress(OSError):
            while screen.count(b"whitewater top at") < 2 and len(screen) < 100_000:
                screen += os.read(ours, 4096)
        top.send_signal(signal.SIGINT)
        code = top.wait(10)
    os.close(ours)
    return screen.decode(), code


def scenario_top_names_the_runaway(context):
    """Asked at one member, top names the prefix and the connection that run away at another, and the member that is missing."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        cluster.start()
        asked, loaded, third = cluster.members
        cluster.put(f"{ESCAPE}/large", "private-value" * 50_000)
        runaway, count = loaded.client(), 0

        def report_that_names_it():
            nonlocal count
            for count in range(count + 1, count + 100):
                runaway.call("/v3/kv/put", {"key": b64(f"/registry/jobs/team-{count % 3}/{count}"), "value": b64("v" * 200)})
                runaway.call("/v3/kv/range", {"key": b64("/registry/nodes/n")})
            top = json.loads(ask(context, asked, "top", "--output", "json"))
            busiest = [row["prefix"] for row in top["prefixes"]["busiest"]]
            growing = [row["prefix"] for row in top["prefixes"]["growing"]]
            return top if "/registry/nodes/" in busiest and "/registry/jobs/" in growing and top["clients"] else None
        client = wait_for("top names the prefixes", report_that_names_it, 40, 0.2)["clients"][0]
        check((client["port"], client["members"]) == (runaway.connection.sock.getsockname()[1], [loaded.name]), client)
        screen, code = screen_of_top(context, asked)
        check(code == 0 and "/registry/jobs/" in screen and "[2J/" in screen, f"exit code {code}: {screen!r}")
        check(ESCAPE not in screen and "private-value" not in screen, f"a key drives the terminal, or a value is shown: {screen!r}")
        third.kill()
        wait_for("top tells who is missing", lambda: f"of {third.name}, which does not answer" in ask(context, asked, "top"), 20, 0.5)


def scenario_top_finds_lists_conflicts_and_refusals(context):
    """Beside small reads, top names large lists, compare-and-swaps that fail, and writes that a quota refuses. Its prefixes can be used."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        cluster.start()
        asked, loaded, _ = cluster.members
        refused = "/caf\u00e9\t/"
        for i in range(20):
            cluster.put(f"/pods/{i}", "v" * 100_000)
        cluster.put(refused + "only", "")
        ask(context, asked, "quota", "set", refused, "--keys", "1")
        client = loaded.client()
        stale = {"compare": [{"key": b64("/widgets/a"), "target": "MOD", "mod_revision": 1}],
                 "success": [{"request_put": {"key": b64("/widgets/a")}}]}

        def culprits():
            client.call("/v3/kv/range", {"key": b64("/pods/"), "range_end": b64("/pods0")})
            for _ in range(30):
                client.call("/v3/kv/txn", stale)
                client.call("/v3/kv/put", {"key": b64(refused + "more")})
                client.call("/v3/kv/range", {"key": b64("/calm/a")})
            rows = {row["prefix"]: row for row in json.loads(ask(context, asked, "top", "--output", "json"))["prefixes"]["busiest"]}
            # The stored writes are unknown for some seconds after a start, and the sample may hold none of the few lists yet.
            is_known = "writes_per_minute" in rows.get("/widgets/", {}) and rows.get("/pods/", {}).get("reads_per_minute")
            return list(rows)[-1:] == ["/calm/"] and is_known and len(rows) == 5 and rows
        rows = wait_for("top ranks the small reads last", culprits, 40)
        check(rows["/widgets/"]["tried_writes_per_minute"] > 0 == rows["/widgets/"]["writes_per_minute"], rows)
        check(rows["/pods/"]["bytes_per_minute"] > 500_000 * rows["/pods/"]["reads_per_minute"] > 0, rows)
        printed = next(prefix for prefix in rows if prefix.startswith("/caf\u00e9"))
        check(ask(context, asked, "del", "--prefix", "--escaped", printed).strip() == "1", f"{printed} is not taken back")


def scenario_top_asks_the_next_endpoint(context):
    """A member that cannot tell the prefixes says why, and top takes them from the next endpoint."""
    with Cluster(context, count=4, expect=3, environment=DEFAULTS) as cluster:
        *members, stranger = cluster.members
        cluster.dns.serve(range(3))
        cluster.start(members)
        cluster.put("/app/a", "1")
        stranger.environment = {"SERVICE_NAME": "elsewhere"}
        stranger.start()
        wait_for("the stranger answers", lambda: stranger.get("/livez"), 20)
        check("not in a cluster" in ask(context, stranger, "top"), "the cause is not told")
        check("/app/" in run(context, "top", "--endpoints", f"{stranger.address},{members[0].address}"), "the second endpoint is not asked")


def scenario_flood(context):
    """Beside 4,000 puts of 8 kB at once at a small follower, nobody is refused, and a client keeps a lease of 3 s."""
    # A put waits behind 4,000 others, which takes a busy machine longer than the default time-out.
    timeout_ms = str(30_000 * slowdown())
    environment = {**DEFAULTS, "WHITEWATER_ELECTION_TIMEOUT_MS": "3000", "WHITEWATER_MEMORY_BYTES": "256MiB",
                   "WHITEWATER_LOG_SEGMENT_BYTES": "16MiB", "WHITEWATER_REQUEST_TIMEOUT_MS": timeout_ms}
    with Cluster(context, environment=environment) as cluster, concurrent.futures.ThreadPoolExecutor() as pool:
        cluster.start()
        leader = cluster.leader()
        member = next(one for one in cluster.members if one is not leader)
        flood = pool.submit(subprocess.run, [
            context.program.parent.parent / "bench/whitewater-load", "put", "--protocol", "grpc", "--connections", "1", "--streams", "4000",
            "--value-bytes", "8192", "--seconds", "5", "--warmup", "0", "--timeout-ms", timeout_ms, "--quiet", "--json", "-",
            "--endpoints", f"{member.address}:{RAFT_PORT}"], capture_output=True, timeout=120 * slowdown())
        modest = member.client()
        lease, slowest = modest.call("/v3/lease/grant", {"TTL": 3}).json["ID"], 0
        while not flood.done():
            began = time.monotonic()
            for path, message in (("kv/put", {"key": b64("modest"), "lease": lease}), ("kv/range", {"key": b64("modest")})):
                reply = modest.call(f"/v3/{path}", message)
                check(reply.status == 200, f"{path} beside the flood: {reply}")
            check(member.call("/v3/lease/keepalive", {"ID": lease}).json["result"].get("TTL"), "the lease is lost")
            slowest = max(slowest, time.monotonic() - began)
            time.sleep(0.02)
        done = json.loads(flood.result().stdout)
        check(done["completed"] >= 4000 and done["failed"] + done["unknown"] == 0, f"the flood is refused: {done.get('first_error')}")
        context.figure("slowest put, get and renewal together", f"{slowest * 1000:.0f} ms")
