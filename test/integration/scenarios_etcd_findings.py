"""Situations in which etcd's own testing has found faults. docs/internals/hazards.md links each to etcd's report."""
import concurrent.futures
import contextlib
import http.client
import json
import random
import threading
import time

from harness import FAST, RAFT_PORT, Cluster, b64, check, unb64, wait_for
from load import Load
from mending import answer, answer_at_once, start_all, stop_all
from scenarios_copies import frozen
from scenarios_etcd_membership import found, servers
from scenarios_snapshot import SMALL_LOG, check_same, fill, installed

COMPACTED = "required revision has been compacted"
DENIED = "permission denied"


def revision_of(message):
    return int(message["header"]["revision"])


def revisions_in(result):
    return [int(event["kv"]["mod_revision"]) for event in result.get("events", [])]


@contextlib.contextmanager
def watch(member, headers=None, **request):
    """A function that gives the next result of a new watch."""
    with contextlib.closing(http.client.HTTPConnection(member.address, RAFT_PORT, timeout=60)) as connection:
        connection.request("POST", "/v3/watch", json.dumps({"create_request": request}), headers or {})
        stream = connection.getresponse()
        check(stream.status == 200, f"{member.name} refuses a watch with {stream.status}")
        yield lambda: json.loads(stream.readline())["result"]


@contextlib.contextmanager
def repeated(*works):
    """Each function runs again and again in a thread of its own. Its failure is the block's."""
    stopping = threading.Event()

    def repeat(work):
        end = time.monotonic() + 300
        while not stopping.is_set() and time.monotonic() < end:
            work()
    with concurrent.futures.ThreadPoolExecutor(len(works)) as pool:
        running = [pool.submit(repeat, work) for work in works]
        try:
            yield
        finally:
            stopping.set()
        for one in running:
            one.result()


def follower_of(cluster):
    leader = cluster.leader()
    return next(member for member in cluster.members if member is not leader)


def outrun(cluster, member):
    """Writes so much without this member that it needs a snapshot."""
    fill(cluster, cluster.leader(among=[other for other in cluster.members if other is not member]), 40, random.Random(1))


def scenario_follower_paused_under_reads(context):
    """A follower is paused while its reads wait for the leader, and the leader changes meanwhile. No read is stale."""
    with Cluster(context) as cluster:
        cluster.start()
        with Load(cluster, clients=3, seed=31) as load:
            follower = follower_of(cluster)
            others = [member for member in cluster.members if member is not follower]
            load.add_readers(follower, 6, timeout=30)
            for _ in range(3):
                with frozen([follower]):
                    leader = cluster.leader(among=others)
                    target = answer(next(member for member in others if member is not leader), "maintenance/status")["header"]["member_id"]
                    leader.ask("/v3/maintenance/transfer-leadership", {"targetID": target})
                    cluster.other_leader(leader, among=others)
                    for _ in range(10):
                        cluster.put("meanwhile", "v", via=leader)
                    load.add_readers(follower, 2, timeout=30)  # the kernel takes their requests
                    time.sleep(0.2)
                cluster.wait_ready()
        print(f"    {load.verify()}")


def scenario_future_watch_over_a_snapshot(context):
    """A watch of a future revision at a member that then installs a snapshot gets no earlier event, and no earlier progress."""
    with Cluster(context, environment={**SMALL_LOG, "WHITEWATER_WATCH_PROGRESS_INTERVAL_MS": "100"}) as cluster:
        cluster.start()
        behind = follower_of(cluster)
        start = 170  # beyond the snapshot
        with watch(behind, key=b64("big/"), range_end=b64("big0"), start_revision=start, progress_notify=True) as next_result:
            check(next_result().get("created"), "the watch is not created")
            with frozen([behind]):
                outrun(cluster, behind)
            wait_for(f"{behind.name} installs a snapshot", lambda: installed(behind), 30)
            written = [cluster.put("big/small", "v") for _ in range(20)]
            check(written[0] < start <= written[-1], f"the writes {written} do not lead over {start}")
            seen = []
            for _ in range(1000):
                result = next_result()
                check(not result.get("canceled") and revision_of(result) >= start - 1, f"before revision {start}: {str(result)[:200]}")
                seen += revisions_in(result)
                if written[-1] in seen:
                    break
            check(seen == list(range(start, written[-1] + 1)), f"the events from {start} on are {seen}")


def scenario_watch_from_a_compacted_delete(context):
    """The compacted revision is a delete. A watch from there gets it: at once, after a restart, and from an installed snapshot."""
    def check_delete_arrives(members):
        for member in members:
            answer(member, "kv/range", key=b64("k"))
            with watch(member, key=b64("k"), start_revision=deleted) as next_result:
                next_result()
                result = next_result()
                events = [(event.get("type"), int(event["kv"]["mod_revision"])) for event in result.get("events", [])]
                check(events == [("DELETE", deleted)], f"{member.name}: {result}")

    with Cluster(context, environment=SMALL_LOG) as cluster:
        cluster.start()
        away = follower_of(cluster)
        away.kill()
        outrun(cluster, away)
        others = [member for member in cluster.members if member is not away]
        cluster.put("k", "v")
        deleted = revision_of(answer(others[0], "kv/deleterange", key=b64("k")))
        answer(others[0], "kv/compaction", revision=deleted, physical=True)
        check_delete_arrives(others)
        stop_all(others)
        start_all(cluster.members)
        cluster.wait_ready()
        check(installed(away), f"{away.name} got no snapshot")
        check_delete_arrives(cluster.members)


def scenario_resumed_watch(context):
    """A watch from now breaks after its creation, an event or a progress. It resumes at another member from what it was told,
    and misses nothing."""
    with Cluster(context, environment={**FAST, "WHITEWATER_WATCH_PROGRESS_INTERVAL_MS": "100"}) as cluster:
        cluster.start()
        rng, written, seen = random.Random(5), [], []

        def write():
            written.append(revision_of(answer_at_once(cluster.leader(), "kv/put", key=b64("k"))))
            answer(cluster.members[0], "kv/put", key=b64("other"))
            time.sleep(0.3 if len(written) % 10 == 0 else 0)
        with repeated(write):
            wait_for("a write", lambda: written, 20)
            with watch(cluster.members[0], key=b64("k")) as next_result:
                began = told = revision_of(next_result())
            for number in range(60):
                with watch(cluster.members[number % 3], key=b64("k"), start_revision=told + 1, progress_notify=True) as next_result:
                    next_result()
                    for _ in range(rng.randrange(3)):
                        result = next_result()
                        seen += revisions_in(result)
                        told = max(revisions_in(result), default=revision_of(result))
        check(seen and seen == [revision for revision in written if began < revision <= told], f"written {written}, seen {seen}")


def scenario_lease_revoked_during_renewals(context):
    """Every member renews a lease all the time. Once its revocation is answered, no renewal succeeds and the lease stays gone."""
    with Cluster(context) as cluster:
        cluster.start()
        for lease in range(1, 16):
            answer(cluster.members[0], "lease/grant", ID=lease, TTL=60)
            answer(cluster.members[0], "kv/put", key=b64("held"), lease=lease)
            revoked, renewed, refused = threading.Event(), set(), set()

            def renew(member):
                was_revoked = revoked.is_set()
                reply = member.ask("/v3/lease/keepalive", {"ID": lease})
                is_renewed = int(reply.json.get("result", {}).get("TTL", 0)) > 0
                check(not (was_revoked and is_renewed), f"{member.name} has renewed a revoked lease: {reply}")
                if is_renewed or was_revoked:
                    (renewed if is_renewed else refused).add(member)
            with repeated(*(lambda member=member: renew(member) for member in cluster.members)):
                wait_for("every member renews", lambda: len(renewed) == 3, 20, 0.001)
                cluster.members[lease % 3].ask("/v3/lease/revoke", {"ID": lease})
                revoked.set()
                wait_for("every member refuses", lambda: len(refused) == 3, 20, 0.001)
            for member in cluster.members:
                check(answer(member, "lease/timetolive", ID=lease)["TTL"] == "-1", f"{member.name} still knows the lease")
                check("kvs" not in answer(member, "kv/range", key=b64("held")), f"{member.name} still has its key")


def scenario_defragmentation_during_a_snapshot(context):
    """A member is asked to defragment all the while it receives and installs a snapshot. It is whole, also after a crash."""
    with Cluster(context, environment={**SMALL_LOG, "WHITEWATER_SNAPSHOT_RATE_BYTES": "32MiB"}) as cluster:
        cluster.start()
        cluster.put("before", "1")
        behind, statuses = follower_of(cluster), []
        with frozen([behind]):
            outrun(cluster, behind)
        with repeated(*[lambda: statuses.append(behind.call("/v3/maintenance/defragment", {}, timeout=60).status)] * 2):
            wait_for(f"{behind.name} installs a snapshot", lambda: installed(behind), 60)
        check(200 in statuses, f"no defragmentation has run: {set(statuses)}")
        check_same(cluster)
        behind.kill()
        behind.start()
        cluster.wait_ready()
        check_same(cluster)


def scenario_writing_transaction_reads_a_compacted_revision(context):
    """Such a transaction writes nothing, and every member decides alike: one that applies it at once, and one that replays it."""
    with Cluster(context) as cluster:
        cluster.start()
        late, leader, refused, applied = follower_of(cluster), cluster.leader(), set(), set()
        cluster.put("k", "0")
        late.kill()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            for number in range(30):
                old, new = cluster.put("k", "old"), cluster.put("k", "new")
                compaction = pool.submit(answer, leader, "kv/compaction", revision=new)
                if number % 3 == 0:
                    compaction.result()
                reply = leader.ask("/v3/kv/txn", {"success": [{"request_put": {"key": b64(f"written/{number}")}},
                                                              {"request_range": {"key": b64("k"), "revision": old}}]})
                compaction.result()
                if reply.status == 200:
                    read = reply.json["responses"][1]["response_range"]["kvs"]
                    check([unb64(pair["value"]) for pair in read] == ["old"], f"read at {old}: {read}")
                else:
                    check(COMPACTED in reply.json["message"], f"{reply}")
                (applied if reply.status == 200 else refused).add(f"written/{number}")
        check(len(refused) >= 10, f"only {refused} were refused")
        leader.kill()
        start_all([leader, late])
        cluster.wait_ready()
        check_same(cluster)
        keys = {unb64(pair["key"]) for pair in answer(late, "kv/range", key=b64("written/"), range_end=b64("written0")).get("kvs", [])}
        check(keys == applied, f"written are {keys}, and answered were {applied}")


def scenario_learner_with_a_new_url(context):
    """A learner whose URL is updated gains no vote, before it runs and afterwards."""
    with servers(context, 2) as (voter, learner):
        found([voter])
        number = voter.add(learner, "--learner")
        for port in (2390, 2391):
            learner.peer_url = f"http://{learner.host}:{port}"
            voter.ctl.out("member", "update", f"{number:x}", "--peer-urls", learner.peer_url)
            check(voter.members()[number][1::2] == ([learner.peer_url], True), f"after the update: {voter.members()}")
            learner.start([voter, learner], "existing")
            wait_for("the learner has caught up", lambda: learner.ctl.run("get", "k", "--consistency=s").returncode == 0, 40, 0.1)
            time.sleep(1)  # several times what a new member waits for its vote
            check(voter.members()[number] == learner.row(is_learner=True), f"while it runs: {voter.members()}")
        learner.kill()
        voter.ctl.out("put", "k", "the voter is a majority")


def scenario_permissions_hold_for_every_key(context):
    """A nested transaction, and a watch from a permitted key onwards, reach no key beyond the user's permissions."""
    with Cluster(context) as cluster:
        cluster.start()
        member = follower_of(cluster)
        cluster.put("secret", "s")
        answer(member, "lease/grant", ID=7, TTL=600)
        answer(member, "kv/put", key=b64("leased"), lease=7)
        for name in ("root", "app"):
            answer(member, "auth/user/add", name=name, password="pw")
            answer(member, "auth/role/add", name=name)
            answer(member, "auth/user/grant", user=name, role=name)
        for kind, key in (("READWRITE", "own"), ("WRITE", "blind")):
            answer(member, "auth/role/grant", name="app", perm={"permType": kind, "key": b64(key)})
        answer(member, "auth/enable")
        token = {"Authorization": answer(member, "auth/authenticate", name="app", password="pw")["token"]}
        own, secret, onwards = {"key": b64("own")}, {"key": b64("secret")}, {"key": b64("own"), "range_end": b64("\0")}

        def is_denied(operation, depth, branch):
            for _ in range(depth):
                operation = {"request_txn": {branch: [operation]}}
            with contextlib.closing(member.client()) as client:
                reply = client.request("POST", "/v3/kv/txn", json.dumps({"success": [operation]}), token)
            check(reply.status == 200 or DENIED in reply.json["message"], f"{operation}: {reply}")
            return reply.status != 200
        forbidden = [{kind: keys} for kind in ("request_range", "request_delete_range") for keys in (secret, onwards)]
        forbidden += [{"request_put": secret}, {"request_txn": {"compare": [secret]}}, {"request_txn": {"compare": [onwards]}},
                      {"request_put": {"key": b64("blind"), "prev_kv": True}}, {"request_delete_range": {"key": b64("blind"), "prev_kv": True}},
                      {"request_put": {**own, "lease": 7}}]
        for depth in (0, 1, 3):
            for branch in ("success", "failure"):
                check(not is_denied({"request_put": own}, depth, branch), f"the own key is refused at depth {depth}")
                allowed = [operation for operation in forbidden if not is_denied(operation, depth, branch)]
                check(not allowed, f"at depth {depth}, under {branch}: {allowed}")
        for keys in (own, onwards):
            with watch(member, token, **keys) as next_result:
                result = next_result()
                check((DENIED in result.get("cancel_reason", "")) == (keys is onwards), f"a watch of {keys}: {result}")
