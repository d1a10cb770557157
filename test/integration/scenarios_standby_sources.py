"""Sources as they are: large, slow, behind a proxy or a name, with tokens that expire, and out of reach."""
import concurrent.futures
import signal
import time

from backups import PASSWORDS
from etcd_programs import Etcdctl, endpoints
from harness import FAST, NET, b64, check, check_memory, metric, wait_for
from scenarios_standby import AS_ROOT, password_file
from standbys import CLIENT_PORT, Source, Standby, cut, etcdctl, link_to, put_many, row, running


def enable_auth(source):
    source.store.call("auth/user/add", name="root", password=PASSWORDS["root"])
    source.store.call("auth/role/add", name="root")
    source.store.call("auth/user/grant", user="root", role="root")
    source.store.call("auth/enable")


def scenario_disturbed_load(context):
    """Nothing is served or promoted before the first load has ended, and a load that is disturbed begins again."""
    with Source(context) as source, link_to(source, 0.3) as (relays, urls), Standby(context, urls, count=1) as standby:
        put_many(source.store, "k", 3000, "v" * 1000)
        standby.start_unready()
        wait_for("the load", lambda: standby.logged("loading the source's snapshot"), 30)
        with cut(relays):
            for flags in ((), ("--force",)):
                standby.ask("promote", *flags, code=4)
            check(standby.store.ask("kv/range", {"key": b64("k"), "serializable": True}).status == 503, "a key is served")
            check(not standby.members[0].is_ready(), "it is ready")
        wait_for("the second load", lambda: len(standby.logged("loading the source's snapshot")) > 1, 30)
        source.kill()
        source.start()
        relays.delay = 0
        standby.wait_following()
        check("All 3000 keys" in standby.ask("verify"), "a key is missing")


def scenario_large_delete(context):
    """One delete of 100,000 keys is followed without a snapshot, and so is one that puts a deleted key again."""
    with Source(context, flags=["--unsafe-no-fsync", "--max-txn-ops", "5000"]) as source, Standby(context, source.urls(), count=1) as standby:
        for first in range(0, 100_000, 2000):
            source.store.call("kv/txn", success=[{"request_put": {"key": b64(f"/registry/events/{i:08}")}} for i in range(first, first + 2000)])
        source.store.put("z", "v")
        standby.start()
        source.store.call("kv/deleterange", key=b64("/"), range_end=b64("0"))
        source.store.call("kv/txn", success=[{"request_delete_range": {"key": b64("z"), "range_end": b64("\0")}},
                                             {"request_put": {"key": b64("z"), "value": b64("again")}}])
        for _ in range(2):
            wait_for("the standby has it", lambda: standby.store.keys() == source.store.keys(), 60)
            check(standby.report()["restarts"] == 0, "it has loaded a snapshot")
            context.figure("longest turn of the reactor, ms", round(1000 * metric(standby.members[0], "whitewater_reactor_longest_turn_cpu_seconds")))
            standby.restart()
            standby.wait_following()


@row("the standby follows through `etcd grpc-proxy`")
def scenario_proxy(context):
    """Keys, leases and compactions come through etcd's proxy, and so does the fence."""
    proxy = f"{NET}.210:{CLIENT_PORT}"
    with Source(context) as source, Standby(context, f"http://{proxy}", count=1) as standby, \
            running(context, "proxy", source.program, "grpc-proxy", "start", "--endpoints", source.urls(), "--listen-addr", proxy,
                    "--advertise-client-url", proxy, "--data-dir", context.folder / "proxy"):
        standby.start()
        standby.ask("forward", "on")
        lease = standby.store.call("lease/grant", TTL=60)["ID"]
        revision = standby.store.put("k", "v", lease=lease)
        check(standby.store.call("lease/keepalive", ID=lease)["result"]["TTL"] == "60", "a renewal does not pass")
        source.store.call("kv/compaction", revision=revision)
        wait_for("the compaction", lambda: metric(standby.members[0], "etcd_debugging_mvcc_compact_revision") == revision, 20)
        standby.ask("promote")
        check(source.is_fenced(), "the source takes a write")
        standby.wait_status("the source is fenced")


def scenario_tokens_expire(context):
    """The standby logs in again by itself, and neither a client nor the check notices."""
    key = password_file(context)
    with (Source(context, flags=["--bcrypt-cost", "4", "--auth-token", f"jwt,sign-method=HS256,priv-key={key},ttl=2s"]) as source,
          Standby(context, source.urls(), count=1, source_password_file=key) as standby):
        enable_auth(source)
        standby.flags = AS_ROOT
        standby.start()
        standby.ask("forward", "on")
        store = standby.store.as_root()
        lease = store.call("lease/grant", TTL=60)["ID"]
        for end in [time.monotonic() + 7] * 1000:
            for path, message in (("kv/put", {"key": b64("k")}), ("kv/range", {"key": b64("k")}), ("lease/keepalive", {"ID": lease}),
                                  ("lease/timetolive", {"ID": lease})):
                check(b'"error"' not in (reply := store.ask(path, message)).body and reply.status == 200, f"{path}: {reply}")
            if time.monotonic() > end:
                break
        standby.ask("promote")
        check(not standby.logged("missing permissions"), f"{standby.logged('missing permissions')}")


def scenario_auth_comes_later(context):
    """Once the source asks for a login, no client reads or writes without one: with a password at the standby, or without."""
    for options in ({}, {"source_password_file": password_file(context)}):
        with Source(context, flags=["--bcrypt-cost", "4"]) as source, Standby(context, source.urls(), count=1, **options) as standby:
            source.store.put("k", "v")
            standby.start()
            standby.ask("forward", "on")
            enable_auth(source)
            for path in ("kv/put", "kv/range"):
                check(standby.store.ask(path, {"key": b64("k")}).status != 200, f"{path} needs no login")
            check(standby.store.ask("kv/range", {"key": b64("k"), "serializable": True}).status != 200, "a stale read needs no login")
            if not options:
                check("source_password_file" in standby.members[0].get("/readyz").body.decode(), "it is ready, or does not say why not")
                continue
            login = ("auth/authenticate", {"name": "root", "password": PASSWORDS["root"]})
            wait_for("root logs in", lambda: standby.store.ask(*login).status == 200, 30)
            source.store.as_root().call("auth/disable")
            wait_for("it is open again", lambda: standby.store.ask("kv/put", {"key": b64("k")}).status == 200, 60)


def scenario_cut_off(context):
    """A standby without its source fails its probes and ends the watches that need a leader, as a member of etcd without a majority."""
    relay = f"http://{NET}.210:{CLIENT_PORT}"  # else the standby finds the source by the URL that it advertises
    with Source(context, advertised=relay) as source, link_to(source) as (relays, urls), Standby(context, urls, count=1) as standby:
        member = standby.members[0]
        source.store.put("k", "v")
        standby.start()
        with etcdctl(context, "watch", endpoints([member]), "watch", "k") as watch, cut(relays):
            wait_for("the watch ends", lambda: not watch.is_running(), 30)
            check(member.get("/health", 10).status == 503 and "no current data: the source" in member.get("/readyz").body.decode(), "it is ready")
            check(member.get("/livez").status == 200 and standby.get("k", serializable=True) == "v", "it does not serve what it has")
            check("not known whether the source runs" in standby.ask("promote", "--force", "--dry-run"), "--force is sure of too much")
        standby.wait_ready()


def scenario_leader_lacks_source(context):
    """It hands over, and --force is refused meanwhile."""
    with Source(context) as source, link_to(source) as (relays, urls), Standby(context, source.urls(), environment=FAST) as standby:
        lacking, other = standby.members[:2]
        lacking.environment["WHITEWATER_SOURCE_ENDPOINTS"] = urls
        standby.start()
        standby.ask("forward", "on")
        Etcdctl(standby.members).out("move-leader", f"{int(lacking.status()['header']['member_id']):x}")
        with cut(relays):
            check("the source answers" in standby.ask("promote", "--force", code=4), "--force passes")
            standby.other_leader(lacking, 30)
            check(standby.put("k", "v", via=other) == source.store.revision(), "the standby does not follow")
            wait_for("that member is not ready", lambda: not lacking.is_ready() and other.is_ready(), 20)


def scenario_several_addresses(context):
    """Whichever member of the source stands still, the standby goes on at another address of the one name."""
    with Source(context, count=3) as source, Standby(context, f"http://source.cluster.local:{CLIENT_PORT}", count=1) as standby:
        standby.dns.serve([0], extra=[f"host-record=source.cluster.local,{host}" for host in source.hosts])
        standby.start()
        standby.ask("forward", "on")
        for host in source.hosts:
            source.processes[host].child.send_signal(signal.SIGSTOP)
            wait_for("a write", lambda: standby.store.ask("kv/put", {"key": b64("k")}).status == 200, 60)
            source.processes[host].child.send_signal(signal.SIGCONT)


def scenario_rotating_addresses(context):
    """DNS rotates the addresses of a name. The standby tries them in their own order, or it would come back to one that has just failed."""
    with Source(context, count=3) as source, Standby(context, f"http://source.cluster.local:{CLIENT_PORT}", count=1) as standby:
        def watched():
            return [host for host in source.hosts if "etcd_debugging_mvcc_watcher_total 0" not in source.page(host, "/metrics")]

        standby.dns.serve([0], extra=[f"host-record=source.cluster.local,{host}" for host in source.hosts])
        for start in range(6):
            standby.start_unready()
            check(wait_for("a watch at the source", watched, 30) == source.hosts[:1], f"start {start} begins at another address")
            standby.members[0].kill()
            wait_for("the watch ends", lambda: not watched(), 10)


def scenario_slow_source(context):
    """A source that takes over two seconds for each answer is still followed."""
    with Source(context) as source, link_to(source) as (relays, urls), Standby(context, urls, count=1) as standby:
        standby.start()
        relays.delay = 1.15
        time.sleep(3)
        source.store.put("k", "v")
        wait_for("a linearizable read", lambda: b'"kvs"' in standby.store.ask("kv/range", {"key": b64("k")}).body, 90)


def scenario_flood(context):
    """Large writes that wait for the source count against the memory."""
    with (Source(context, flags=["--unsafe-no-fsync"]) as source, Standby(context, source.urls(), count=1, memory_bytes="256MiB") as standby,
          concurrent.futures.ThreadPoolExecutor(48) as pool):
        member, message = standby.members[0], {"key": b64("k"), "value": b64("v" * 1_000_000)}
        standby.start()
        standby.ask("forward", "on")
        source.processes[source.hosts[0]].child.send_signal(signal.SIGSTOP)
        replies = [pool.submit(standby.store.ask, "kv/put", message) for _ in range(4)]
        share = 'whitewater_memory_share_used_bytes{share="bodies"}'
        wait_for("their copies are counted", lambda: metric(member, share) > 4 * 4_000_000, 5)
        source.processes[source.hosts[0]].child.send_signal(signal.SIGCONT)
        replies += [pool.submit(standby.store.ask, "kv/put", message) for _ in range(150)]
        concurrent.futures.wait(replies)
        standby.put("after", "v")
        with open(f"/proc/{member.process.pid}/status") as status:
            peak_mib = next(int(line.split()[1]) for line in status if line.startswith("VmHWM")) >> 10
        context.figure("peak of the memory, MiB of 256", peak_mib)
        check_memory(peak_mib < 256, f"the member has taken {peak_mib} MiB")
