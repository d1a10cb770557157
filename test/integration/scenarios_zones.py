"""Members behind relays, as across zones and in a service mesh: one round trip at a follower, and failover on evidence."""
import contextlib
import time

from harness import DEFAULTS, RAFT_PORT, Cluster, b64, check, wait_for
from load import Load, StrictWriters
from mending import answer
from relay import Relays
from scenarios_members_tls import SECRET, make_secret
from scenarios_network import term

RELAY_PORT = 18090
# So long that no election within a scenario's bounds can be one by a time-out.
PATIENT_SECONDS = 12
PATIENT = {"WHITEWATER_ELECTION_TIMEOUT_MS": str(PATIENT_SECONDS * 1000), "WHITEWATER_HEARTBEAT_INTERVAL_MS": "100"}


@contextlib.contextmanager
def behind_relays(context, environment, round_trip_seconds=0):
    """A running cluster, and the relay of each member."""
    with Cluster(context, environment=environment) as cluster, contextlib.ExitStack() as stack:
        peers = ",".join(f"{member.name}={member.address}:{RELAY_PORT}" for member in cluster.members)
        relays = {}
        for member in cluster.members:
            member.environment = {"WHITEWATER_DISCOVERY": "static", "WHITEWATER_PEERS": peers,
                                  "WHITEWATER_ADVERTISE": f"{member.address}:{RELAY_PORT}"}
            relays[member] = stack.enter_context(Relays({(member.address, RELAY_PORT): (member.address, RAFT_PORT)}, round_trip_seconds))
        cluster.start()
        yield cluster, relays


def followers_of(cluster, leader):
    return [member for member in cluster.members if member is not leader]


def check_each_once(member, writers):
    for writer in writers.writers:
        version = int(answer(member, "kv/range", key=b64(writer.key))["kvs"][0]["version"])
        check(version == writer.written, f"{writer.key} was acknowledged {writer.written} times, and written {version} times")


def scenario_one_round_trip(context):
    """A put and a read take one round trip at every member, and the leader knows at once of a lease that a follower has granted."""
    round_trip = 0.1
    with behind_relays(context, DEFAULTS, round_trip) as (cluster, _):
        def is_one_trip(member, path, **message):
            began = time.monotonic()
            answer(member, path, **message)
            return time.monotonic() - began < 1.9 * round_trip

        # A second round trip cannot be quicker, however often it is tried.
        for member in cluster.members:
            wait_for(f"a put in one round trip at {member.name}", lambda: is_one_trip(member, "kv/put", key=b64("k")), 20)
            wait_for(f"a read in one round trip at {member.name}", lambda: is_one_trip(member, "kv/range", key=b64("k")), 20)
        leader = cluster.leader()
        follower, other = followers_of(cluster, leader)
        for number, reader in enumerate((leader, other) * 2):
            cluster.put("k", str(number), via=follower)
            check(cluster.get("k", via=reader) == str(number), f"{reader.name} misses a write that {follower.name} has answered")
            lease = answer(follower, "lease/grant", TTL=60)["ID"]
            check(int(answer(reader, "lease/timetolive", ID=lease)["TTL"]) > 0, f"{reader.name} misses a lease")


def scenario_killed_leader_in_a_mesh(context):
    """The relay of a killed leader still accepts. Another member leads before any time-out, and no call at a follower fails."""
    with behind_relays(context, {**PATIENT, SECRET: make_secret(context)}) as (cluster, _):
        leader = cluster.leader()
        followers = followers_of(cluster, leader)
        with StrictWriters(followers) as writers:
            leader.kill()
            reply = followers[0].client().request("POST", "/v3/kv/range", '{"key": "aw=="}', {"Grpc-Metadata-hasleader": "true"})
            check(reply.status == 200, f"a read that requires a leader: {reply}")
            cluster.other_leader(leader, PATIENT_SECONDS / 2)
            written = writers.written()
            wait_for("more writes", lambda: writers.written() > written + 50, 20)
        check_each_once(followers[0], writers)
        check(any("its connections have closed" in line for line in followers[0].process.lines()), "the log does not say why")


def scenario_lease_reads_keep_the_wait(context):
    """With lease reads, the followers of a killed leader keep their promise to elect nobody for an election time-out."""
    with Cluster(context, environment={**DEFAULTS, "WHITEWATER_LEASE_READS": "true"}) as cluster:
        cluster.start()
        leader = cluster.leader()
        began = time.monotonic()
        cluster.put("k", "heard by a follower after this began", via=leader)
        leader.kill()
        cluster.other_leader(leader)
        check(time.monotonic() - began >= 1, "another member leads within the old leader's lease")


def scenario_resets_around_a_healthy_leader(context):
    """Every connection between members is reset twice a second. The leader stays, no write fails, and none happens twice."""
    with behind_relays(context, {**DEFAULTS, "WHITEWATER_ELECTION_TIMEOUT_MS": "3000"}, 0.01) as (cluster, relays):
        leader = cluster.leader()
        before = term(leader)
        with StrictWriters(cluster.members) as writers, Load(cluster, clients=3, timeout=10) as load:
            for number in range(16):
                for relay in relays.values() if number % 2 else [relays[leader]]:
                    relay.reset()
                time.sleep(0.5)
        check(not any(client.failures for client in load.clients), f"failed calls: {load.failed()}")
        check(term(leader) == before, "there was an election")
        check_each_once(leader, writers)
        print(f"    {load.verify()}")
