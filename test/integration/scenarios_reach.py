"""Who reaches a member, and who may drain it: load balancers, the other address family, port-forwards, sidecar proxies."""
import concurrent.futures
import contextlib
import http.client
import pathlib
import socket
import subprocess
import threading

import netns
from harness import DEFAULTS, RAFT_PORT, ZONE, Client, Cluster, check, wait_for

ALONE = {**DEFAULTS, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}
CLIENT_PORT = 2379
PEER_MAGIC = b"\xabWWR"
HOSTS = "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n"


def ask(address, method, path, port=RAFT_PORT):
    client = Client(address, port, timeout=5)
    try:
        return client.request(method, path)
    finally:
        client.close()


def scenario_load_balancer_that_nobody_configured(context):
    """GET / tells readiness, and HEAD has the headers of GET without its body, on the port of members and on that of clients."""
    with Cluster(context, 1, environment=ALONE) as cluster:
        member = cluster.members[0]
        member.environment["WHITEWATER_LISTEN_CLIENT"] = f"{member.address}:{CLIENT_PORT}"
        cluster.start()
        for port in (RAFT_PORT, CLIENT_PORT):
            page = ask(member.address, "GET", "/", port)
            check(page.status == 200 and b"/whitewater/doctor" in page.body, f"{page}")
            for path in ("/", "/readyz", "/livez", "/health", "/healthz", "/version", "/metrics", "/whitewater/members", "/whitewater/doctor"):
                get, head = (ask(member.address, method, path, port) for method in ("GET", "HEAD"))
                check(head.status == get.status == 200 and not head.body, f"HEAD {path}: {head}")
                check(head.headers["Content-Type"] == get.headers["Content-Type"], f"HEAD {path}: {head.headers}")
                check(int(head.headers["Content-Length"]) > 0, f"HEAD {path}: {head.headers}")
        run(context, member, "drain", code=5)  # nobody else can lead
        page = ask(member.address, "GET", "/")
        check(page.status == 503 and b"draining" in page.body, f"{page}")
        check(ask(member.address, "HEAD", "/").status == 503, "HEAD / of a member that is not ready")


def run(context, member, *arguments, endpoint=None, code=0):
    endpoint = endpoint or f"{member.address}:{RAFT_PORT}"
    done = subprocess.run([str(context.binary), *arguments, "--endpoints", endpoint], capture_output=True, text=True, timeout=40)
    check(done.returncode == code, f"whitewater {' '.join(arguments)}: exit {done.returncode}, expected {code}: {done.stdout}{done.stderr}")
    return done.stdout + done.stderr


class Sidecar:
    """What a sidecar proxy does to inbound connections: they reach the member from 127.0.0.6."""

    def __init__(self, member):
        self.target = (member.address, RAFT_PORT)
        self.server = socket.create_server((member.address, 0))
        self.port = self.server.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):  # closed at the end
            while True:
                client, _ = self.server.accept()
                there = socket.create_connection(self.target, source_address=("127.0.0.6", 0))
                for pair in ((client, there), (there, client)):
                    threading.Thread(target=self.copy, args=pair, daemon=True).start()

    @staticmethod
    def copy(source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.server.close()


def scenario_drain_is_for_the_members_own_machine(context):
    """No request over TCP drains a member, also not through a proxy beside it; `whitewater drain` does, wherever the data is."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        member = cluster.members[0]
        member.data_dir = cluster.folder / ("d" * 120) / "data"  # longer than a socket's path may be
        member.data_dir.parent.mkdir()
        cluster.start()
        with Sidecar(member) as sidecar:
            for port in (RAFT_PORT, sidecar.port):
                reply = Client(member.address, port).call("/whitewater/drain?timeout_ms=500", {})
                check(reply.status == 403 and b"whitewater drain" in reply.body, f"port {port}: {reply}")
            check(member.is_ready(), f"drained over TCP: {member.readiness()}")
            run(context, member, "drain", endpoint=f"{member.address}:{sidecar.port}")
        check(not member.is_ready(), "the drained member is ready")
        member.kill()  # and leaves nothing that is in the way of the next start
        cluster.start([member])
        run(context, member, "drain")
        check(not member.is_ready(), "the drained member is ready")
        check("own machine" not in member.last_lines(50), member.last_lines(50))
        member.kill()  # its files come and go while it runs
        copy = cluster.folder / "copy"
        subprocess.run(["cp", "-a", member.data_dir, copy], check=True, timeout=60)
        strange = [entry.name for entry in copy.iterdir() if not entry.is_file() and not entry.is_dir()]
        check(not strange, f"no files and no folders: {strange}")


class Pod:
    """A member in a network of its own with an address of each family, and with the hosts file that the kubelet writes."""

    def __init__(self, context, network, header=HOSTS):
        netns.ip("-n", network.names[0], "address", "add", "fd00:90::2/64", "dev", "eth0", "nodad")
        self.cluster = Cluster(context, 1, environment=ALONE, network=network)
        self.member = self.cluster.members[0]
        names = f"{self.member.name}.{ZONE}\t{self.member.name}\n"
        hosts = self.cluster.folder / "hosts"
        hosts.write_text(f"{header}{self.member.address}\t{names}fd00:90::2\t{names}")
        self.member.environment["WHITEWATER_HOSTS_FILE"] = str(hosts)
        descriptor = network.descriptors[0]
        self.inside = concurrent.futures.ThreadPoolExecutor(1, initializer=netns.enter, initargs=(descriptor, netns.CLONE_NEWNET))

    def __enter__(self):
        self.cluster.__enter__()
        return self

    def __exit__(self, *failure):
        self.inside.shutdown()
        self.cluster.__exit__(*failure)

    def call(self, function, *arguments):
        """Calls it in the pod's network."""
        return self.inside.submit(function, *arguments).result(60)

    def status(self, address):
        def get():
            try:
                return ask(address, "GET", "/livez").status
            except (OSError, http.client.HTTPException):
                return None
        return self.call(get)


def answers_peers(address):
    """Whether a connection that begins as a member's is kept open."""
    with socket.create_connection((address, RAFT_PORT), timeout=5) as connection:
        connection.sendall(PEER_MAGIC)
        connection.settimeout(1)
        try:
            return connection.recv(1) != b""
        except TimeoutError:
            return True


def scenario_port_forward_and_the_other_family(context):
    """A pod's member is there at each of the pod's addresses, and for clients on its loopback, where port-forwards arrive."""
    with netns.Network(1) as network, Pod(context, network) as pod:
        pod.cluster.start()
        for address in (pod.member.address, "fd00:90::2", "127.0.0.1", "::1"):
            check(pod.status(address) == 200, f"{address} does not answer")
        for address, is_for_peers in ((pod.member.address, True), ("fd00:90::2", True), ("127.0.0.1", False), ("::1", False)):
            check(pod.call(answers_peers, address) == is_for_peers, f"peers at {address}")
        pod.member.kill()
        pod.member.start("--listen", f"{pod.member.address}:{RAFT_PORT}")
        pod.cluster.wait_ready()
        check(pod.status("127.0.0.1") is None, "more than --listen says")


def scenario_loopback_that_is_taken(context):
    """Another container of the pod uses the port on the loopback: the member starts, says so once, and serves its other addresses."""
    with netns.Network(1) as network, Pod(context, network) as pod:
        other = pod.call(socket.create_server, ("127.0.0.1", RAFT_PORT))
        with other:
            pod.cluster.start()
            lines = [line for line in pod.member.process.lines() if f"127.0.0.1:{RAFT_PORT}" in line]
            check(len(lines) == 1 and '"level":"warn"' in lines[0], f"{lines}")
            check(pod.status("fd00:90::2") == 200 and pod.status("::1") == 200, "the other addresses")


def scenario_pods_with_the_network_of_their_node(context):
    """With hostNetwork the loopback is everybody's, and no member takes it."""
    with netns.Network(1) as network, Pod(context, network, HOSTS.replace("file.", "file (host network).")) as pod:
        pod.cluster.start()
        check(pod.status(pod.member.address) == 200, "POD_IP")
        check(pod.status("127.0.0.1") is None and pod.status("::1") is None, "the loopback was taken")


def scenario_without_ipv6(context):
    """A pod without IPv6, as with net.ipv6.conf.all.disable_ipv6: nothing is missing, and nothing is said."""
    with netns.Network(1) as network, Pod(context, network) as pod:
        def disable():
            pathlib.Path("/proc/sys/net/ipv6/conf/all/disable_ipv6").write_text("1", encoding="ascii")
        pod.call(disable)
        pod.member.environment["WHITEWATER_LISTEN_CLIENT"] = f":{CLIENT_PORT}"
        pod.cluster.start()
        check(pod.status("127.0.0.1") == 200, "the loopback")
        check(pod.call(ask, "127.0.0.1", "GET", "/readyz", CLIENT_PORT).status == 200, "the clients' port")
        check("some addresses" not in pod.member.last_lines(100), pod.member.last_lines(100))


def scenario_localhost_of_either_family(context):
    """POD_IP is one of the addresses of localhost: the member answers at the other one, too."""
    with netns.Network(1) as network, Pod(context, network) as pod:
        for own in ("::1", "127.0.0.1"):
            pod.member.environment["POD_IP"] = own
            pod.member.start()
            for address in ("::1", "127.0.0.1"):
                wait_for(f"{address} of a member at {own}", lambda at=address: pod.status(at) == 200, 20)
            pod.member.kill()
