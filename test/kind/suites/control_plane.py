"""kubeadm with Whitewater as its etcd: init, two more control planes, the loss of the leader, and reset back to one, all under load.

Makes three nodes of its own in this machine's Docker, from kind's node image or WHITEWATER_KIND_NODE_IMAGE, and removes them.
kubeadm is told nothing about the store but etcd.local.imageRepository. A step that fails leaves the logs in a folder and ends the run."""
import control_plane_access
import docker_images
from apiserver_load import Load, administrator
from docker_nodes import kill_container
from kube import Skip, check, run, say, wait_for
from kubeadm_node import CONFIG, NETWORK, Node, remove_nodes
from steps import run_in_order

STORE_IMAGE = f"{docker_images.PRODUCT}-etcd"
REPOSITORY = "localhost/whitewater"
BURST_BYTES = 30_000_000  # after each change
LOAD_BYTES_MIN = 200_000_000


class ControlPlane:
    def __init__(self, is_etcd):
        self.is_etcd = is_etcd
        self.nodes, self.members, self.ids = [], [], {}
        self.load, self.burst_bytes = None, BURST_BYTES

    def new_node(self):
        node = Node(len(self.nodes) + 1)
        self.nodes.append(node)
        name = node.configure("" if self.is_etcd else REPOSITORY)
        if not self.is_etcd:
            node.load_image(STORE_IMAGE, name)
        return node

    def add(self, node):
        self.members.append(node)
        wait_store(node)
        self.load.start(node)
        self.check_serves(self.members)

    def leader(self):
        leader_id = wait_for("a leader", lambda: self.members[0].etcdctl("endpoint", "status")[0]["Status"].get("leader"), 60)
        return next(node for node in self.members if self.ids[node.name] == leader_id)

    def check_serves(self, nodes):
        """Each of these nodes takes writes, and lists exactly the members: all voters, with the ids that they had before."""
        self.load.burst(nodes, self.burst_bytes)
        wanted = [{"name": one.name, "peerURLs": [f"https://{one.address}:2380"], "clientURLs": [f"https://{one.address}:2379"]}
                  for one in self.members]
        for node in nodes:
            listed = sorted(node.etcdctl("member", "list")["members"], key=lambda one: one.get("name", ""))
            for one in listed:
                self.ids.setdefault(one.get("name"), one["ID"])
            check(listed == [{"ID": self.ids.get(one["name"]), **one} for one in wanted], f"{node.name} lists {listed}, not {wanted} with {self.ids}")
        failed = [text for node, text in self.load.take_errors() if node in nodes]
        say(f"  {len(wanted)} member(s); {len(self.load.acknowledged)} writes of {self.load.size_bytes() / 1e6:.0f} MB so far; "
            f"{len(failed)} failed in this step {failed[:1] or ''}")

    def diagnose(self, folder):
        folder.mkdir(parents=True, exist_ok=True)
        for node in self.nodes:
            node.diagnose(folder)
        return folder


def wait_store(node, other_than=None):
    def is_ready():
        status = node.store_status()
        return status.get("ready") and status["containerID"] != other_than and node.etcdctl("endpoint", "status")
    wait_for(f"the store of {node.name} is ready", is_ready, 300, 3)


def init(plane):
    """Without preflight, as kind does it: those checks are about a machine, and the node is a container."""
    node = plane.new_node()
    node.kubeadm("init", "--config", CONFIG, "--skip-phases=preflight,addon")
    plane.load = Load(administrator(node))
    plane.add(node)
    version = node.kubectl("exec", f"etcd-{node.name}", "--", "etcd", "--version")
    check(("Whitewater" in version) != plane.is_etcd, f"the wrong store runs: {version}")


def join(plane):
    first, node = plane.members[0], plane.new_node()
    key = first.run("kubeadm", "init", "phase", "upload-certs", "--upload-certs", "--config", CONFIG).stdout.split()[-1]
    command = first.run("kubeadm", "token", "create", "--print-join-command").stdout.split()
    node.kubeadm(*command[1:], "--control-plane", "--certificate-key", key, "--skip-phases=preflight")
    plane.add(node)


def access(plane):
    control_plane_access.check_nobody_reads_a_secret(plane.members[0])


def doctor(plane):
    if plane.is_etcd:
        raise Skip("etcd has no such command")
    control_plane_access.check_doctor_tells_who_gets_in(plane.members[0])


def lose_the_leader(plane):
    """SIGKILL. Its kubelet is stopped, so it stays away while the others go on."""
    leader = plane.leader()
    container = leader.store_status()["containerID"]
    say(f"  {leader.name} leads")
    leader.run("systemctl", "stop", "kubelet")
    kill_container(leader.name, container)
    plane.check_serves([node for node in plane.members if node is not leader])
    leader.run("systemctl", "start", "kubelet")
    wait_store(leader, other_than=container)
    plane.check_serves(plane.members)


def verify(plane):
    for node in plane.members:
        say(f"  {node.name} has all {plane.load.verify(node)} acknowledged writes")


def reset(plane):
    """The first node stays: it is the cluster's endpoint. Of the others the leader goes first."""
    leader = plane.leader()
    node = leader if leader is not plane.members[0] else plane.members[-1]
    say(f"  {node.name} goes, {leader.name} leads")
    node.kubeadm("reset", "--force")
    plane.load.stop(node)
    plane.members.remove(node)
    plane.check_serves(plane.members)
    plane.members[0].kubectl("delete", "node", node.name)


def restart_and_verify(plane):
    """The last member needs no other vote, and has everything on its disk."""
    node, = plane.members
    container = node.store_status()["containerID"]
    kill_container(node.name, container)
    wait_store(node, other_than=container)
    plane.check_serves([node])
    plane.load.stop(node)
    check(plane.load.size_bytes() > LOAD_BYTES_MIN, f"the load was only {plane.load.size_bytes()} bytes")
    verify(plane)


STEPS = {"init": (init, 1200), "access": (access, 300), "doctor": (doctor, 120), "join-second": (join, 900), "join-third": (join, 900),
         "lose-the-leader": (lose_the_leader, 900), "verify": (verify, 900), "reset-to-two": (reset, 600), "reset-to-one": (reset, 600),
         "restart-and-verify": (restart_and_verify, 900)}


def run_on_own_nodes(name, steps, plane, keeps_nodes):
    run(["docker", "network", "create", NETWORK], 30)
    try:
        return 1 if run_in_order(name, steps, plane, plane.diagnose) else 0
    finally:
        if not keeps_nodes:
            remove_nodes()


def run_suite(parser, name, steps, plane):
    """The whole of `main` for a suite without options of its own."""
    arguments = parser.parse_args()
    if arguments.list:
        print("\n".join(steps))
        return 0
    docker_images.require(STORE_IMAGE)
    remove_nodes()
    return run_on_own_nodes(name, steps, plane, arguments.keep)


def main(parser):
    parser.add_argument("--etcd", action="store_true", help="the control: the same steps on the real etcd of the node image")
    parser.add_argument("--clean", action="store_true", help="only remove the nodes of an earlier run")
    arguments = parser.parse_args()
    if arguments.list:
        print("\n".join(STEPS))
        return 0
    remove_nodes()
    if arguments.clean:
        return 0
    if not arguments.etcd:
        docker_images.require(STORE_IMAGE)
    return run_on_own_nodes("control-plane", STEPS, ControlPlane(arguments.etcd), arguments.keep)
