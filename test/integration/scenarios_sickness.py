"""A member that is sick but stays: its clients and its leadership go to the others, and nobody fares worse than without that."""
import contextlib
import os
import subprocess
import time
import types

import kube_apiservers
import netns
from browser import Browser
from damage import Place, flip, tables
from disk import Disk
from etcd_programs import Etcdctl, endpoints
from harness import DEFAULTS, RAFT_PORT, ROOT, Cluster, Skip, b64, check, metric, wait_for
from mending import Ledger, LiveOptions, stop_all, wait_state
from raw_grpc import RawGrpc, field
from scenarios_doctor import check_found, doctor
from scenarios_etcd_clients import PYTHON
from scenarios_members_tls import wait_for_line
from scenarios_network import term
from scenarios_ui import check_agrees_with_doctor, page_at
from weather import THROTTLE, Clients, between, errors_of, percentile_ms, stuttering

LINK_SECONDS = 0.2
# Some of these begin at each member.
STREAMS = ("-watchers", "6", "-sessions", "6", "-ttl", "6")
LIGHT = ("-rate", "60")
HUB = types.SimpleNamespace(address=netns.HUB_ADDRESS)
REFUSED_STREAM = 7


@contextlib.contextmanager
def started(context, environment=DEFAULTS):
    """A cluster, its network, its leader and its followers."""
    with netns.cluster(context, environment=environment) as (cluster, network):
        cluster.start()
        leader = cluster.leader()
        yield cluster, network, leader, [member for member in cluster.members if member is not leader]


def ways_of(cluster, member):
    return [way for other in cluster.members if other is not member for way in ((member, other), (other, member))]


def symptom_of(member):
    lines = member.get("/metrics", timeout=20).body.decode().splitlines()
    return next((line.split('"')[1] for line in lines if line.startswith("whitewater_sick{") and line.endswith(" 1")), None)


def wait_sick(member, symptom):
    """Returns the time from which its clients must be elsewhere."""
    wait_for(f"{member.name} has the symptom {symptom}", lambda: symptom_of(member) == symptom, 30, interval=0.1)
    return time.time() + 1


def count_served(member, method):
    lines = member.get("/metrics", timeout=20).body.decode().splitlines()
    handled = [line for line in lines if line.startswith("grpc_server_handled_total{")]
    return sum(float(line.split()[-1]) for line in handled if f'"{method}"' in line and '"OK"' in line)


def count_puts(member):
    return count_served(member, "Put")


def check_unhurt(clients, since):
    check(not errors_of(between(clients.calls, since)), f"calls fail: {errors_of(between(clients.calls, since))[:3]}")
    check(not clients.ends, f"watches or leases have ended: {clients.ends}")
    check(all(seen >= clients.puts for seen in clients.seen), f"of {clients.puts} puts the watchers have seen {clients.seen}")


def check_clients_leave(context, cluster, sick, symptom, fault):
    """The clients end while the fault lasts, so only a watch that has moved has seen every put."""
    with contextlib.ExitStack() as harm:
        with Clients(endpoints(cluster.members), *LIGHT, *STREAMS) as clients:
            wait_for("the member has its share of the puts", lambda: count_puts(sick) > 5, 30)
            began = time.time()
            harm.enter_context(fault)
            since = wait_sick(sick, symptom)
            time.sleep(2)
            puts = count_puts(sick)
            time.sleep(6)  # the leases' time
            check(count_puts(sick) == puts, "the sick member still takes puts")
            check(metric(sick, "etcd_debugging_mvcc_watcher_total") == 0, "the sick member still has watches")
        check_unhurt(clients, since)
    context.figure(f"{symptom}: noticed after, failed calls, p99 afterwards",
                   f"{since - 1 - began:.1f} s, {len(errors_of(clients.calls))}, {percentile_ms(between(clients.calls, since), 0.99):.0f} ms")
    wait_for("the member is well again", lambda: symptom_of(sick) is None, 30, interval=0.1)


def scenario_cut_off(context):
    """S134: the calls, watches and keep-alives of clients with all endpoints leave a leader that is cut off."""
    with started(context) as (cluster, network, leader, _):
        check_clients_leave(context, cluster, leader, "cut_off", network.dropped(*ways_of(cluster, leader)))


def scenario_slow_links(context):
    """They leave a follower whose links are slow, and come back when it is well."""
    with started(context) as (cluster, network, _, (sick, _)):
        check_clients_leave(context, cluster, sick, "slow", network.delayed(LINK_SECONDS, *ways_of(cluster, sick)))
        with Clients(endpoints(cluster.members), *LIGHT):
            with network.delayed(LINK_SECONDS, *ways_of(cluster, sick)):
                before = metric(sick, "whitewater_diverted_connections_total")
                wait_for("both clients are sent away", lambda: metric(sick, "whitewater_diverted_connections_total") >= before + 2, 30, interval=0.1)
                puts = count_puts(sick)
            wait_for("the member has its share of the puts again", lambda: count_puts(sick) > puts + 5, 30, interval=0.1)


@contextlib.contextmanager
def on_own_disks(context):
    """A cluster, a follower, and that follower's disk."""
    with contextlib.ExitStack() as stack:
        disks = [stack.enter_context(Disk(context.folder, f"disk-{i}")) for i in range(3)]
        cluster = stack.enter_context(Cluster(context, environment={**DEFAULTS, "WHITEWATER_POD_UID": "one"}))
        for disk, member in zip(disks, cluster.members):
            disk.attach(member)
        cluster.start()
        follower = cluster.members[cluster.leader().ordinal - 1]
        # Once after the bootstrap, a member rewrites its identity file synchronously, so a frozen disk would block it.
        # The member logs this line after that write.
        wait_for_line(follower, "ready to serve", seconds=10)
        yield cluster, follower, disks[follower.ordinal]


def scenario_disk_stands_still(context):
    """S136: they leave a follower whose disk stands still. So nothing that it writes from time to time holds its thread up."""
    with on_own_disks(context) as (cluster, sick, disk):
        check_clients_leave(context, cluster, sick, "disk_stalled", disk.frozen())


def scenario_leases_at_stalled_disk(context):
    """S134: a client whose only endpoint has a stalled disk keeps its leases, as at etcd."""
    with on_own_disks(context) as (cluster, sick, disk):
        with Clients(endpoints([sick]), "-rate", "1", "-sessions", "3", "-ttl", "6") as clients:
            with disk.frozen():
                wait_sick(sick, "disk_stalled")
                time.sleep(14)
            check(metric(cluster.leader(), "etcd_debugging_server_lease_expired_total") == 0, "a lease has expired")
        check(not clients.ends, f"the client has lost leases: {clients.ends}")


def scenario_members_change_at_stalled_disk(context):
    """S136: a member whose disk stands still applies a change of the members without waiting for the files that record it."""
    with on_own_disks(context) as (cluster, sick, disk):
        leader = cluster.leader()
        with disk.frozen():
            cluster.put("key", "value", via=leader)
            wait_sick(sick, "disk_stalled")
            added = leader.call("/v3/cluster/member/add", {"peerURLs": [f"http://{sick.address}:{RAFT_PORT + 1}"], "isLearner": True})
            check(added.status == 200, f"the learner is not added: {added.body}")
            wait_for("the sick member tells of the change", lambda: (page := sick.get("/whitewater/membership")) and b'"joined"' in page.body, 10)
            began = time.monotonic()
            while time.monotonic() - began < 11:  # Meanwhile the scrub notes its position, and the attributes of the learner arrive.
                check(sick.get("/whitewater/membership"), "the sick member has stopped answering")
                time.sleep(0.5)
        file = sick.visible_path(sick.data_dir / "membership.jsonl")
        wait_for("the change is in the file", lambda: '"joined"' in file.read_text(), 10)


def scenario_far_client(context):
    """S134: a client loses no call when its only endpoint is as slow to it as to the other members."""
    with started(context) as (cluster, network, _, (sick, _)):
        with Clients(endpoints([sick]), *LIGHT, "-timeout", "3s", "-watchers", "1", "-sessions", "1", "-ttl", "10") as clients:
            with network.delayed(LINK_SECONDS, (sick, HUB), *ways_of(cluster, sick)):
                wait_sick(sick, "slow")
                time.sleep(8)
        check_unhurt(clients, 0)


def scenario_other_endpoint_stops(context):
    """S134: a client that was sent away is served again at once when its only other endpoint stops."""
    with netns.cluster(context, count=5, environment=DEFAULTS) as (cluster, network):
        cluster.start()
        leader = cluster.leader()
        sick, other = [member for member in cluster.members if member is not leader][:2]
        with Clients(endpoints([sick, other]), *LIGHT) as clients, network.delayed(LINK_SECONDS, *ways_of(cluster, sick)):
            wait_for("both clients are sent away", lambda: metric(sick, "whitewater_diverted_connections_total") >= 2, 30, interval=0.1)
            other.kill()
            since = time.time() + 0.5
            time.sleep(8)
        check_unhurt(clients, since)


def scenario_waiting_transactions(context):
    """A read-only transaction that waits at a member when it is cut off is repeated at another, like a plain read."""
    with started(context) as (cluster, network, _, (sick, _)):
        with contextlib.ExitStack() as harm, Clients(endpoints(cluster.members), *LIGHT, "-txn") as clients:
            harm.enter_context(network.dropped(*ways_of(cluster, sick)))
            wait_sick(sick, "cut_off")
            time.sleep(2)
        failed = [call for call in clients.calls if call.error.startswith("txn")]
        check(not failed, f"transactions fail: {failed[:3]}")


def scenario_streamed_list(context):
    """S134: a member that is cut off refuses RangeStream in the one way after which gRPC repeats a stream. A slow member serves it."""
    def list_at(member):
        with contextlib.closing(RawGrpc(member)) as client:
            stream = client.call("KV/RangeStream", field(1, b"a"), metadata={"client-api-version": "3.7", "user-agent": "grpc-go/1.83"})
            client.read_until(lambda: stream in client.ended or stream in client.resets)
            return client.received[stream] > 0, stream in client.ended, client.resets.get(stream)

    with started(context) as (cluster, network, _, (sick, _)):
        cluster.put("a", "b")
        with network.delayed(LINK_SECONDS, *ways_of(cluster, sick)):
            wait_sick(sick, "slow")
            check(list_at(sick) == (True, True, None), "a slow member does not serve the list")
        with network.dropped(*ways_of(cluster, sick)):
            time.sleep(wait_sick(sick, "cut_off") - time.time())
            check((outcome := list_at(sick)) == (False, False, REFUSED_STREAM), f"data, end and reset of the list: {outcome}")


def scenario_idle_client(context):
    """S134: a member that stays cut off asks an idle client to reconnect, but not within the first seconds."""
    with started(context) as (cluster, network, _, (sick, _)), contextlib.closing(RawGrpc(sick)) as client:
        stream = client.call("KV/Range", field(1, b"a"))
        client.read_until(lambda: stream in client.ended)
        began = time.monotonic()
        with network.dropped(*ways_of(cluster, sick)):
            client.read_until(lambda: client.has_goaway)
            check((seconds := time.monotonic() - began) >= 4, f"the GOAWAY has come {seconds:.1f} s after the cut")


def scenario_small_mtu(context):
    """S161: a leader whose heartbeats pass and whose entries do not steps down, the others serve, and doctor names it."""
    with started(context) as (cluster, network, leader, others):
        with network.narrowed(1000, *ways_of(cluster, leader)), contextlib.closing(RawGrpc(leader)) as client:
            began = time.monotonic()
            client.call("KV/Put", field(1, b"lost") + field(2, bytes(5000)))
            cluster.put("large", "w" * 5000, via=others[0])
            context.figure("writes go on after", f"{time.monotonic() - began:.1f} s")
            check(cluster.leader_now(among=others), "no other member leads")
            wait_sick(leader, "entries_lost")
            check(any("entries did not" in finding["text"] for finding in others[0].get("/whitewater/doctor", timeout=30).json["findings"]),
                  "doctor does not name the member")
        wait_for("the member has the new value", lambda: cluster.get("large", via=leader), 60)


def scenario_small_mtu_and_a_restart(context):
    """S161: a follower that has restarted meanwhile needs that leader's last entries. It gets them in small packets."""
    with started(context) as (cluster, network, leader, (restarted, other)):
        with network.narrowed(1000, *ways_of(cluster, leader)), contextlib.closing(RawGrpc(leader)) as client:
            began = time.monotonic()
            client.call("KV/Put", field(1, b"lost") + field(2, bytes(1_000_000)))
            time.sleep(0.5)
            restarted.kill()
            restarted.start()
            cluster.put("large", "w" * 5000, via=other, seconds=90)
            context.figure("writes go on after", f"{time.monotonic() - began:.1f} s")


def scenario_small_mtu_and_a_cut_link(context):
    """S161: the leader also steps down if it reaches only one follower, while the followers reach each other."""
    with started(context) as (cluster, network, leader, (reached, cut_off)):
        with network.dropped((leader, cut_off), (cut_off, leader)), network.narrowed(1000, *ways_of(cluster, leader)), \
                contextlib.closing(RawGrpc(leader)) as client:
            began = time.monotonic()
            client.call("KV/Put", field(1, b"lost") + field(2, bytes(5000)))
            cluster.put("large", "w" * 5000, via=reached, seconds=25)
            context.figure("writes go on after", f"{time.monotonic() - began:.1f} s")


def scenario_small_mtu_and_a_dead_follower(context):
    """S162: the leader stays if the follower that it cannot reach is down. No other leader could commit, and reads still work."""
    with started(context) as (cluster, network, leader, (_, dead)):
        cluster.put("before", "the fault", via=leader)
        first_term = term(leader)
        with network.narrowed(1000, *ways_of(cluster, leader)), contextlib.closing(RawGrpc(leader)) as client:
            dead.kill()
            client.call("KV/Put", field(1, b"lost") + field(2, bytes(5000)))
            time.sleep(8)  # This is longer than a leader waits before it steps down.
            check(term(leader) == first_term and cluster.leader_now() is leader, "the leader has stepped down")
            check(cluster.get("before", via=leader) == "the fault", "the leader serves no reads")


@contextlib.contextmanager
def started_with_a_damaged_store(context):
    """Yields a cluster, its network, its leader, a follower whose damaged store is not repaired, and the intact follower."""
    with netns.cluster(context, environment={**DEFAULTS, "WHITEWATER_AUTO_REPAIR": "false"}) as (cluster, network):
        cluster.start()
        leader = cluster.leader()
        damaged, whole = (member for member in cluster.members if member is not leader)
        Ledger().write(damaged, "key", 10)
        time.sleep(2.5)  # It notes what it has acknowledged. Its next start skips those entries, and with them the configuration.
        stop_all([damaged])
        for table in tables(damaged.data_dir):
            flip(Place(table, table.stat().st_size - 1))  # in the footer, so that the store does not open
        damaged.start()
        wait_state(damaged, "left_alone")
        cluster.put("before", "the fault", via=whole)
        yield cluster, network, leader, damaged, whole


def scenario_small_mtu_and_a_damaged_store(context):
    """S161: the leader also steps down if a follower has started with a damaged store. That follower votes, but sends no pulses."""
    with started_with_a_damaged_store(context) as (cluster, network, leader, _, whole):
        with network.narrowed(1000, *ways_of(cluster, leader)), contextlib.closing(RawGrpc(leader)) as client:
            client.call("KV/Put", field(1, b"lost") + field(2, bytes(5000)))
            cluster.put("large", "w" * 5000, via=whole, seconds=25)


def scenario_small_mtu_and_a_lagging_follower(context):
    """S161: the leader also steps down if its newest commit has reached only a follower with a damaged store.

    That follower then passes the entry on to the intact follower, which takes over."""
    with started_with_a_damaged_store(context) as (cluster, network, leader, damaged, whole):
        with network.narrowed(1000, (leader, whole)):
            cluster.put("committed", "c" * 5000, via=leader)
            time.sleep(1.5)  # The intact follower learns of this commit from a heartbeat, and reports that it lags.
            with network.narrowed(1000, (leader, damaged)), contextlib.closing(RawGrpc(leader)) as client:
                began = time.monotonic()
                client.call("KV/Put", field(1, b"lost") + field(2, bytes(5000)))
                cluster.put("large", "w" * 5000, via=whole, seconds=25)
                context.figure("writes go on after", f"{time.monotonic() - began:.1f} s")
                check(cluster.get("committed", via=whole) == "c" * 5000, "the new leader lacks an acknowledged write")


def scenario_one_endpoint(context):
    """S134: a client whose only endpoint is slow loses no call, no lease and no watch, not even one whose revision is compacted."""
    with started(context) as (cluster, network, leader, (sick, _)):
        with Clients(endpoints([sick]), *LIGHT, "-watchers", "1", "-idle-watchers", "1", "-sessions", "1", "-require-leader") as clients:
            revision = max(cluster.put("a", "b", via=leader) for _ in range(3))
            check(sick.ask("/v3/kv/compaction", {"revision": revision}).status == 200, "the history is compacted")
            with network.delayed(LINK_SECONDS, *ways_of(cluster, sick)):
                wait_sick(sick, "slow")
                time.sleep(8)
                check(metric(sick, "whitewater_diverted_calls_total") > 0, "the member has not tried to send the client away")
                check(Etcdctl([sick]).out("put", "c", "d") == "OK", "a new client is served")
        check_unhurt(clients, 0)


def go_without_leader(context, seconds):
    """Returns when the streams that require a leader have ended, and how."""
    with started(context) as (cluster, network, leader, _):
        patient = ("-rate", "20", "-timeout", "30s", "-watchers", "2", "-sessions", "2", "-ttl", "40")
        with Clients(endpoints(cluster.members), *patient) as of_all, Clients(endpoints([leader]), *patient) as of_one, \
                Clients(endpoints([leader]), "-rate", "1", "-watchers", "1", "-sessions", "4", "-ttl", "40", "-require-leader") as strict:
            began = time.time()
            with network.dropped(*{way for member in cluster.members for way in ways_of(cluster, member)}):
                for member in cluster.members:
                    wait_sick(member, "cut_off")
                time.sleep(max(0, began + seconds - time.time()))
            cluster.leader()
    for clients in (of_all, of_one):
        early = [call for call in clients.calls if call.error and call.ms < 6900]
        check(not early and not clients.ends, f"before the member's own time-out: {early[:3]}, {clients.ends}")
    ends = [(end.began - began, end.error) for end in strict.ends]
    check(all(after > (3 if error.startswith("watch") else 7) for after, error in ends), f"streams that require a leader end early: {ends}")
    return ends


def scenario_no_leader(context):
    """S134: while no member reaches another for five seconds, calls wait as ever, and no stream ends before its time."""
    go_without_leader(context, 5)


def scenario_no_leader_for_long(context):
    """A watch that requires a leader keeps its error."""
    ends = go_without_leader(context, 11)
    check(any(error == "watch: etcdserver: no leader" for _, error in ends), f"the watch has not ended so: {ends}")


def scenario_rescue(context):
    """S135: a member that is cut off answers serializable reads and its status, while it sends other clients of that address away."""
    with started(context) as (cluster, network, _, (sick, _)):
        cluster.put("a", "b", via=sick)
        with Clients(endpoints(cluster.members), *LIGHT) as clients, network.dropped(*ways_of(cluster, sick)):
            since = wait_sick(sick, "cut_off")
            for _ in range(30):
                check(Etcdctl([sick]).out("get", "a", "--consistency=s").split() == ["a", "b"], "a serializable read")
                check(sick.address in Etcdctl([sick]).out("endpoint", "status"), "the status")
                check(Etcdctl(cluster.members).out("put", "c", "d") == "OK", "a put with all endpoints")
            report = doctor(cluster, sick, expect=1)[0]
            check_found(report, "warning", "sickness", f"{sick.name} is sick: it is cut off")
        check_unhurt(clients, since)


def scenario_throttled_leader(context):
    """A throttled leader hands over into its zone, and gets the leadership back only when it is well. doctor and the page name it."""
    with Cluster(context, environment={**DEFAULTS, "WHITEWATER_PREFERRED_LEADER_ZONE": "near"}) as cluster, Browser(context) as browser:
        for member, zone in zip(cluster.members, ("far", "near", "near")):
            member.environment = {"WHITEWATER_ZONE": zone}
        cluster.start()
        far, *near = cluster.members
        sick = wait_for("a member of the preferred zone leads", lambda: (leader := cluster.leader_now()) in near and leader, 60)
        with stuttering(sick.process.pid, *THROTTLE):
            wait_for("the leader hands over", lambda: metric(sick, "whitewater_sick_hand_overs_total") > 0, 60, interval=0.2)
            check(cluster.other_leader(sick) in near, "the leadership has left its zone")
            wait_for("the others know", lambda: any(row.get("symptom") == "slow" and row["name"] == sick.name for row in far.table()), 30)
            check_found(doctor(cluster, far, expect=0)[0], "warning", "sickness", f"{sick.name} is sick: it answers the other members much later")
            browser.open(page_at(far))
            browser.wait_text("#members", "sick: slow")
            check_agrees_with_doctor(browser, far, "a sick member", "is sick")


def scenario_preferred_zone_waits(context):
    """The only member of the preferred zone hands over while its links are slow, and leads again when it is well."""
    with netns.cluster(context, environment={**DEFAULTS, "WHITEWATER_PREFERRED_LEADER_ZONE": "near"}) as (cluster, network):
        for member, zone in zip(cluster.members, ("near", "far", "far")):
            member.environment = {"WHITEWATER_ZONE": zone}
        cluster.start()
        near, *far = cluster.members
        wait_for("the preferred member leads", lambda: cluster.leader_now() is near, 60)
        with network.delayed(LINK_SECONDS / 2, *ways_of(cluster, near)):
            before = term(cluster.other_leader(near, 30))
            time.sleep(12)  # the leader looks at the zones every 10 s
            check(term(far[0]) == before, "the leadership has gone back to the sick member")
        wait_for("the preferred member leads again", lambda: cluster.leader_now() is near, 60)


def scenario_may_be_turned_off(context):
    """With divert_clients false a sick member refuses nothing. The option changes while it runs."""
    with netns.cluster(context, environment=DEFAULTS) as (cluster, network):
        options = LiveOptions(cluster, divert_clients=False)
        cluster.start()
        sick = cluster.members[cluster.leader().ordinal - 1]
        with Clients(endpoints(cluster.members), *LIGHT), network.delayed(LINK_SECONDS, *ways_of(cluster, sick)):
            wait_sick(sick, "slow")
            puts = count_puts(sick)
            wait_for("it takes puts", lambda: count_puts(sick) > puts + 10, 30, interval=0.1)
            check(metric(sick, "whitewater_diverted_calls_total") == 0, "it has refused a call")
            options.replace()
            wait_for("it refuses calls", lambda: metric(sick, "whitewater_diverted_calls_total") > 0, 30, interval=0.1)


def check_other_library(context, command, environment):
    """`command` takes an endpoint and a number of seconds. It keeps a watch and a lease, makes calls, and fails if one of them does."""
    with started(context) as (cluster, network, _, (sick, _)):
        with subprocess.Popen([*command, f"{sick.address}:{RAFT_PORT}", "10"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              env=environment) as client:
            check(client.stdout.readline() == "ready\n", "the client does not begin")
            with network.delayed(LINK_SECONDS, *ways_of(cluster, sick)):
                output = client.communicate(timeout=90)[0]
        check(client.returncode == 0, output)
        check(metric(sick, "whitewater_diverted_connections_total") == 0, "the client was asked to connect anew")
        check(metric(sick, "whitewater_diverted_calls_total") == 0, "a call was refused")
        check(sick.ask("/v3/kv/range", {"key": b64("sick")}).json["count"] == "1", "the client has not written")


def scenario_python(context):
    """S134: Python's etcd3 repeats nothing, so a slow member refuses it nothing and keeps its connection."""
    if subprocess.run([PYTHON, "-c", "import etcd3"], capture_output=True).returncode != 0:
        raise Skip(f"{PYTHON} has no library etcd3; ./dev install brings it (python3-etcd3)")
    check_other_library(context, [PYTHON, "-B", ROOT / "test/compat/etcd3_at_sick_member.py"], {"PATH": "/usr/bin:/bin"})


def scenario_node(context):
    """The same with npm's etcd3."""
    if not os.environ.get("NODE_PATH"):
        raise Skip("NODE_PATH names no folder with npm's etcd3; ./dev sickness-test runs this")
    check_other_library(context, ["node", ROOT / "test/compat/deployments/testdata/npm/at_sick_member.js"], os.environ)


def scenario_kube_apiserver(context):
    """No request to a real kube-apiserver fails from three seconds after a member was cut off, and its watch misses nothing.
    Events have no cache, so from 1.37 on each list of them is a RangeStream."""
    with kube_apiservers.ApiServer(context.folder, netns.HUB_ADDRESS) as server, started(context) as (cluster, network, leader, others):
        server.start(",".join(f"http://{member.address}:{RAFT_PORT}" for member in cluster.members))
        with network.dropped(*ways_of(cluster, leader)):
            time.sleep(3)
            began, longest, lists = time.monotonic(), 0, count_served(others[0], "RangeStream")
            with kube_apiservers.Controller([server]) as controller:
                while (asked := time.monotonic()) < began + 40:
                    for path in ("/readyz/etcd", "/api/v1/namespaces", "/api/v1/secrets?limit=1", "/api/v1/namespaces/default", "/api/v1/events"):
                        status, body = server.ask("GET", path)
                        check(status == 200, f"{path}: {status} {body[:200]}")
                    longest = max(longest, time.monotonic() - asked)
                controller.check()
            check(count_served(others[0], "RangeStream") > lists, "this kube-apiserver does not list by RangeStream")
            check(metric(leader, "etcd_debugging_mvcc_watcher_total") == 0, "the member still has watches")
        context.figure("objects created, longest round of five reads", f"{len(controller.created)}, {longest * 1000:.0f} ms")
        context.figure("lines of kube-apiserver about repeated calls", sum("retrying of unary" in line for line in server.process.lines()))
