"""Members behind one DNS name with an address for each, as Docker Compose runs them, and the `etcd` program with --discovery-srv."""
import contextlib
import os
import re
import subprocess

import netns
from etcd_programs import ENVIRONMENT
from harness import FAST, NET, Client, Cluster, Dns, Process, b64, check, wait_for
from load import Load
from scenarios_listeners import HOSTS, wait_healthy

NAME = "ww.cluster.local"
ANONYMOUS = {**FAST, "SERVICE_NAME": None, "SERVICE_PORT_NAME": None, "NAMESPACE": None, "WHITEWATER_CLUSTER_DOMAIN": None, "POD_NAME": None,
             "WHITEWATER_PEERS_DNS_NAME": NAME, "WHITEWATER_BOOTSTRAP_INFER_SETTLE_MS": "1000", "WHITEWATER_STABILIZATION_MS": "1000"}
DOMAIN = "etcd.cluster.local"


def publish(cluster, members, more=()):
    cluster.dns.serve([], extra=[f"host-record={NAME},{address}" for address in (*(member.address for member in members), *more)])


def start(cluster, members):
    for member in members:
        member.start()
    cluster.wait_ready(members, seconds=60)


def wait_for_voters(members):
    """Waits until exactly these are the cluster, all as voters at their present addresses. Returns their names by id."""
    wanted = sorted(f"http://{member.address}:8090" for member in members)

    def probe():
        listed = members[0].ask("/v3/cluster/member/list", {}).json.get("members", [])
        is_right = sorted(one["peerURLs"][0] for one in listed) == wanted and not any(one.get("isLearner") for one in listed)
        return is_right and {one["ID"]: one["name"] for one in listed}
    return wait_for(f"the voters are {wanted}", probe, 60, interval=0.2)


def wait_for_reason(members, text):
    for member in members:
        wait_for(f"{member.name} says: {text}", lambda member=member: text in member.readiness(), 20, interval=0.1)


def scenario_forms_grows_and_shrinks(context):
    """Three members form a cluster, two more join, and two go again, under writes. No member is told a name."""
    with Cluster(context, 5, expect=3, environment={**ANONYMOUS, "WHITEWATER_DEAD_SERVER_TIMEOUT_MS": "5000"}) as cluster:
        everybody, founders = cluster.members, cluster.members[:3]
        publish(cluster, founders)
        start(cluster, founders)
        for node, name in wait_for_voters(founders).items():
            check(name == f"ww-{int(node):016x}"[:11], f"member {int(node):016x} is called {name}")
        with Load(cluster, clients=2, pause_seconds=0.02) as load:
            publish(cluster, everybody)
            start(cluster, everybody[3:])
            wait_for_voters(everybody)
            cluster.check_one_cluster()
            for member in everybody[:2]:
                member.stop()
            publish(cluster, everybody[2:])
            wait_for_voters(everybody[2:])
        cluster.members = everybody[2:]
        load.verify()
        # Two of three are a majority. Two of five would not be.
        cluster.members[0].kill()
        cluster.put("after", "shrinking")


def scenario_all_restart_at_new_addresses(context):
    """All members come back at once, each at another address, two of them at one that another member had. They keep ids, names and keys."""
    with Cluster(context, environment=ANONYMOUS) as cluster:
        publish(cluster, cluster.members)
        start(cluster, cluster.members)
        names, cluster_id = wait_for_voters(cluster.members), cluster.check_one_cluster()
        cluster.put("key", "value")
        for addresses in ((2, 3, 4), (11, 12, 13)):
            for member, number in zip(cluster.members, addresses):
                member.kill()
                member.address = f"{NET}.{number}"
            publish(cluster, cluster.members)
            start(cluster, cluster.members)
            check(wait_for_voters(cluster.members) == names and cluster.check_one_cluster() == cluster_id, "they are other members now")
            check(all(cluster.get("key", via=member) == "value" for member in cluster.members), "the key is gone")


def scenario_more_addresses_than_the_count_found_nothing(context):
    """A record at which nobody answers, or a fourth member, stops the founding of three, and each member says why."""
    with Cluster(context, 4, expect=3, environment=ANONYMOUS) as cluster:
        publish(cluster, cluster.members)
        for member in cluster.members[:3]:
            member.start()
        wait_for_reason(cluster.members[:3], f"known and silent: {cluster.members[3].address}:8090")
        cluster.members[3].start()
        wait_for_reason(cluster.members, "more than 3 members exist")
        for member in cluster.members:
            check(member.cluster_id() is None, f"{member.name} belongs to a cluster")
            member.stop()
            member.environment["WHITEWATER_BOOTSTRAP_EXPECT"] = "4"
        start(cluster, cluster.members)
        cluster.check_one_cluster()


def scenario_the_address_in_dns_replaces_a_guess(context):
    """A member that is told no address takes its first interface's. If DNS names it by another one, it changes to that, and remembers it."""
    with netns.Network() as network, Cluster(context, environment={**ANONYMOUS, "POD_IP": None}, network=network) as cluster:
        # The loopback interface comes first, and the others have no route to this address of it.
        netns.ip("-n", network.names[0], "address", "add", "10.91.0.1/32", "dev", "lo")
        publish(cluster, cluster.members)
        start(cluster, cluster.members)
        wait_for_voters(cluster.members)
        cluster.members[0].stop()
        start(cluster, cluster.members[:1])
        changes = [sum("by another of its addresses" in line for line in member.process.lines()) for member in cluster.members]
        check(changes == [1, 0, 0], f"changes of the address: {changes}")


def scenario_discover_shows_many_addresses_of_one_family(context):
    """`whitewater discover` needs no count. It shows 100 addresses, which do not fit a UDP answer, and leaves out those of IPv6."""
    def discover(name, own):
        return subprocess.run([cluster.binary, "discover", f"--peers-dns-name={name}", f"--dns-servers={cluster.dns.address}:{cluster.dns.port}"],
                              env={"POD_IP": own}, capture_output=True, text=True, timeout=30)
    with Cluster(context, 0) as cluster:
        publish(cluster, [], [*(f"{NET}.{number}" for number in range(1, 101)), "::1"])
        done = discover(f"{NAME}:7000", f"{NET}.1")
        check(done.returncode == 0 and "sees: 100 peers" in done.stdout and f"{NET}.100:7000" in done.stdout, str(done))
        done = discover(NAME, "::1")
        check("sees: 1 peer\n" in done.stdout and "[::1]:8090" in done.stdout, str(done))
        publish(cluster, [], ["::1"])
        check("[::1]:8090" in discover(NAME, f"{NET}.1").stdout, "a name without an A record has no peers")
        done = discover("other.cluster.local", f"{NET}.1")
        check(done.returncode == 1 and "an A or AAAA record for each member" in done.stdout, str(done))


class SrvSite:
    """`etcd` programs, each with a host name that is not its member's name, and the DNS server that they ask."""

    def __init__(self, context, stack):
        self.context, self.stack, self.dns = context, stack, Dns(context.folder)
        stack.callback(self.dns.stop)

    def publish(self, numbers, service="etcd-server"):
        self.dns.serve([], extra=[*(f"host-record=host{i}.{DOMAIN},{host}" for i, host in enumerate(HOSTS)),
                                  *(f"srv-host=_{service}._tcp.{DOMAIN},host{i}.{DOMAIN},2380" for i in numbers)])

    def start(self, i, *flags):
        command = [str((self.context.program.parent.parent / "compat/etcd").absolute()), f"--name=infra-{i + 1}", f"--discovery-srv={DOMAIN}",
                   f"--initial-advertise-peer-urls=http://host{i}.{DOMAIN}:2380", f"--listen-peer-urls=http://{HOSTS[i]}:2380",
                   f"--listen-client-urls=http://{HOSTS[i]}:2379", f"--advertise-client-urls=http://{HOSTS[i]}:2379",
                   f"--listen-metrics-urls=http://{HOSTS[i]}:2381", *flags]
        environment = {**ENVIRONMENT, "WHITEWATER_DNS_SERVERS": f"{self.dns.address}:{self.dns.port}"}
        process = Process(command, self.context.folder / f"infra-{i + 1}.log", environment, [lambda: os.chdir(self.context.folder)])
        self.stack.callback(process.kill)
        return process


def etcd_call(i, path, message):
    with contextlib.closing(Client(HOSTS[i], 2379)) as client:
        reply = client.call(path, message)
    check(reply.status == 200, f"{path}: {reply}")
    return reply.json


def wait_for_line(process, pattern):
    wait_for(f"a line with: {pattern}", lambda: any(re.search(pattern, line) for line in process.lines()), 30, interval=0.1)


def scenario_etcd_founds_by_srv_records(context):
    """--discovery-srv: members wait for the records and found one cluster of all. One more joins by `member add`. A restart needs no record."""
    with contextlib.ExitStack() as stack:
        site = SrvSite(context, stack)
        site.publish([])
        members = [site.start(i, "--discovery-srv-name=blue") for i in range(3)]
        wait_for_line(members[0], f"no SRV record for _etcd-server-blue._tcp.{DOMAIN}")
        site.publish(range(3), "etcd-server-blue")
        for member, host in zip(members, HOSTS):
            wait_healthy(member, host)
        etcd_call(0, "/v3/kv/put", {"key": b64("key"), "value": b64("value")})

        def add_learner():
            with contextlib.closing(Client(HOSTS[0], 2379)) as client:
                return client.call("/v3/cluster/member/add", {"peerURLs": [f"http://host3.{DOMAIN}:2380"], "isLearner": True}).status == 200
        wait_for("member add", add_learner, 30, interval=0.5)
        site.publish(range(4), "etcd-server-blue")
        wait_for_line(site.start(3, "--discovery-srv-name=blue", "--initial-cluster-state=existing"), "in the cluster: learner, of 4")
        site.publish([])
        for i in range(3):
            members[i].kill()
        members = [site.start(i, "--discovery-srv-name=blue") for i in range(3)]
        for i, member in enumerate(members):
            wait_healthy(member, HOSTS[i])
            check(etcd_call(i, "/v3/kv/range", {"key": b64("key")})["kvs"][0]["value"] == b64("value"), "the key is gone")


def scenario_etcd_founds_alone_only_by_its_own_record(context):
    """With a single SRV record, its member founds a cluster of one. Another member that sees the same record founds none."""
    with contextlib.ExitStack() as stack:
        site = SrvSite(context, stack)
        site.publish([0])
        waiting = site.start(0, "--initial-cluster-state=existing")
        other = site.start(1)
        wait_for_line(other, "infra-2 is not in the list of peers")
        other.kill()
        waiting.kill()
        wait_healthy(site.start(0), HOSTS[0])
        check(len(etcd_call(0, "/v3/cluster/member/list", {})["members"]) == 1, "it is not alone")
