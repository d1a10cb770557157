"""Leases of keys over the JSON gateway: they end on time, never early, and the leader's death changes neither."""
import contextlib
import json
import socket
import threading
import time

from harness import DEFAULTS, FAST, RAFT_PORT, Cluster, b64, check, wait_for

LEASE = "/v3/lease"


def grant(member, ttl, lease=0):
    reply = member.ask(f"{LEASE}/grant", {"TTL": ttl, "ID": lease})
    check(reply.status == 200, f"no lease is granted: {reply}")
    return int(reply.json["ID"])


def put(member, key, lease):
    reply = member.ask("/v3/kv/put", {"key": b64(key), "value": b64("v"), "lease": lease})
    check(reply.status == 200, f"{key} is refused: {reply}")


def renew(member, *leases):
    """The time that each lease has from now on; 0: there is none."""
    reply = member.ask(f"{LEASE}/keepalive", {"ID": leases[0]}) if len(leases) == 1 else \
        member.client().request("POST", f"{LEASE}/keepalive", "".join(json.dumps({"ID": lease}) for lease in leases))
    check(reply.status == 200, f"no renewal: {reply}")
    lines = [json.loads(line)["result"] for line in reply.body.splitlines()]
    check([int(line["ID"]) for line in lines] == list(leases), f"renewals are answered in another order: {lines}")
    return [int(line.get("TTL", 0)) for line in lines]


def time_to_live(member, lease, keys=False):
    return member.ask(f"{LEASE}/timetolive", {"ID": lease, "keys": keys}).json


def scenario_life_of_a_lease(context):
    """Granted, renewed, asked for and revoked through each member; what is not renewed is gone on all of them."""
    with Cluster(context, environment=FAST) as cluster:
        cluster.start()
        a, b, c = cluster.members
        refused = a.ask("/v3/kv/put", {"key": b64("k"), "value": b64("v"), "lease": 5})
        check(refused.status == 404 and "requested lease not found" in refused.body.decode(), f"a lease that nobody granted: {refused}")
        check(renew(a, 5) == [0], "a lease that nobody granted is renewed")
        long = grant(a, 60)
        short = grant(b, 2, 4711)
        check(short == 4711, f"the lease has the id {short}")
        put(c, "long/a", long)
        put(a, "long/b", long)
        put(b, "short", short)
        for member in cluster.members:
            said = time_to_live(member, long, keys=True)
            check(said["grantedTTL"] == "60" and 50 <= int(said["TTL"]) <= 60, f"{member.name}: {said}")
            check(said["keys"] == [b64("long/a"), b64("long/b")], f"{member.name}: {said}")
            listed = member.ask("/v3/kv/lease/leases", {}).json["leases"]
            check(listed == [{"ID": str(short)}, {"ID": str(long)}], f"{member.name} lists {listed}")
        for _ in range(4):
            check(renew(c, long, 99, short) == [60, 0, 2], "three renewals over one stream")
            time.sleep(1)
            check(cluster.get("short", via=b) == "v", "a lease that is renewed has ended")
        begun = time.monotonic()
        wait_for("the lease that is not renewed ends", lambda: cluster.get("short", via=a) is None, 20)
        context.figure("a lease of 2 s ended after its last renewal", f"{1 + time.monotonic() - begun:.1f} s")
        check(time_to_live(b, short)["TTL"] == "-1", "a lease that has ended")
        check(a.ask("/v3/kv/lease/revoke", {"ID": long}).status == 200, "a lease cannot be revoked")
        check(a.ask("/v3/kv/lease/revoke", {"ID": long}).status == 404, "a lease is revoked twice")
        for member in cluster.members:
            check(cluster.get("long/a", via=member) is None, f"{member.name} has a key of a revoked lease")


def scenario_time_to_live_keeps_its_connection(context):
    """A follower asks the leader about a lease 300 times, without a new connection for each call."""
    def connections_to(member):
        """A closed one stays in the kernel's table for a minute, at one of its two ends."""
        own = f"{socket.inet_aton(member.address)[::-1].hex().upper()}:{RAFT_PORT:04X}"
        with open("/proc/net/tcp") as table:
            return {frozenset(ends) for line in table if own in (ends := line.split()[1:3])}

    with Cluster(context, environment=DEFAULTS) as cluster:
        cluster.start()
        leader = cluster.leader()
        follower = next(member for member in cluster.members if member is not leader)
        lease = grant(follower, 600)
        before = connections_to(leader)
        check(before, "the members' own connections are not found")
        for _ in range(300):
            check(time_to_live(follower, lease)["grantedTTL"] == "600", "the lease is not known")
        new = connections_to(leader) - before
        check(len(new) <= 30, f"{len(new)} new connections to the leader")
        context.figure("new connections to the leader", len(new))


def scenario_restart_with_leases(context):
    """All members restart: leases and their keys are there, count anew, and end."""
    with Cluster(context, environment=FAST) as cluster:
        cluster.start()
        lease = grant(cluster.members[0], 5)
        put(cluster.members[1], "k", lease)
        for member in cluster.members:
            member.kill()
        cluster.start()
        restarted = time.monotonic()
        check(time_to_live(cluster.members[2], lease, keys=True)["keys"] == [b64("k")], "a restart has lost the lease's key")
        wait_for("the lease ends", lambda: cluster.get("k") is None, 30)
        context.figure("a lease of 5 s ended after a restart of all members", f"{time.monotonic() - restarted:.1f} s")


def scenario_outage_longer_than_a_lease(context):
    """No majority for longer than a lease's TTL, and the member that stayed leads again: the holder has its whole TTL to come back."""
    ttl = 4
    with Cluster(context, environment=FAST) as cluster:
        cluster.start()
        stays = cluster.leader()
        others = [member for member in cluster.members if member is not stays]
        held, abandoned = grant(stays, ttl), grant(stays, ttl)
        put(stays, "held", held)
        put(stays, "abandoned", abandoned)
        time.sleep(ttl / 3)
        for member in others:
            member.kill()
        # With the longest log it wins the election. A member that has restarted counts every lease anew anyway.
        with contextlib.suppress(TimeoutError):
            stays.call("/v3/kv/put", {"key": b64("under way")}, timeout=0.2)
        time.sleep(ttl)
        back = time.monotonic()
        cluster.start(others[:1])
        context.figure("the member that stayed leads", cluster.leader() is stays)

        def has_abandoned_ended():
            check(renew(stays, held) == [ttl], "the outage has ended a lease whose holder renews")
            return cluster.get("abandoned", via=stays) is None
        wait_for("the abandoned lease ends", has_abandoned_ended, 40, interval=0.1)
        lasted = time.monotonic() - back
        check(lasted >= ttl, f"a lease of {ttl} s ended {lasted:.1f} s after the outage")
        check(cluster.get("held", via=stays) == "v", "the key of the renewed lease is gone")


def scenario_leader_killed_while_leases_are_renewed(context):
    """SIGKILL of the leader, five times: no renewed lease ends early, and one that is not renewed is gone within its bound."""
    ttl, renewed_count, rounds = 4, 50, 5
    with Cluster(context, environment=FAST) as cluster:
        cluster.start()
        leases = [grant(cluster.members[0], ttl) for _ in range(renewed_count)]
        for number, lease in enumerate(leases):
            put(cluster.members[number % 3], f"renewed/{number}", lease)
        is_over = threading.Event()
        problems = []
        valid_until = {}

        def keep_alive(mine):
            """Each lease is certainly valid until its time after the last renewal that was asked for and answered."""
            while not is_over.is_set():
                for member in cluster.members:
                    asked = time.monotonic()
                    try:
                        answered = renew(member, *mine)
                    except Exception:  # this one was killed; a renewal whose answer is lost proves nothing
                        continue
                    for lease, left in zip(mine, answered):
                        early = valid_until.get(lease, 0) - time.monotonic()
                        if left == 0 and early > 0:
                            problems.append(f"lease {lease} ended {early:.1f} s early")
                        valid_until[lease] = asked + left
                    break
                time.sleep(ttl / 8)

        workers = [threading.Thread(target=keep_alive, args=(leases[begin::5],)) for begin in range(5)]
        for worker in workers:
            worker.start()
        slowest = 0
        try:
            for number in range(rounds):
                abandoned = grant(cluster.members[0], ttl)
                put(cluster.members[0], f"abandoned/{number}", abandoned)
                begun = time.monotonic()
                leader = cluster.leader()
                leader.kill()
                other = cluster.other_leader(leader)
                wait_for("the abandoned lease ends", lambda number=number, other=other: cluster.get(f"abandoned/{number}", via=other) is None, 40)
                slowest = max(slowest, time.monotonic() - begun)
                leader.start()
                cluster.wait_ready()
        finally:
            is_over.set()
            for worker in workers:
                worker.join()
        check(not problems, f"{len(problems)} leases: " + "; ".join(problems[:5]))
        context.figure(f"an abandoned lease of {ttl} s was gone at the latest, with its leader killed", f"{slowest:.1f} s")
        for number in range(renewed_count):
            if valid_until[leases[number]] > time.monotonic() + 1:
                check(cluster.get(f"renewed/{number}") == "v", f"the key of a renewed lease, renewed/{number}, is gone")
