"""A control plane that was born on etcd moves to Whitewater and back, as docs/moving.md says, with its workloads intact.

Makes one node of its own in this machine's Docker, as the suite control-plane does, and removes it."""
import json

import control_plane
import docker_images
from kube import check, run, say, wait_for
from kubeadm_node import CREDENTIALS, remove_nodes

MANIFESTS = "/etc/kubernetes/manifests"
TAG = "3.6.5-0"
CTR = ("ctr", "--namespace=k8s.io")
ETCDUTL = docker_images.ROOT / ".deps/compat/etcdutl"


class Moving(control_plane.ControlPlane):
    def __init__(self):
        super().__init__(is_etcd=True)
        self.pods = {}


def pods_of(node):
    """The uid and the restarts of each running pod of the workload."""
    pods = json.loads(node.kubectl("get", "pods", "--selector=app=workload", "--output=json"))["items"]
    return {pod["metadata"]["uid"]: pod["status"]["containerStatuses"][0]["restartCount"] for pod in pods if pod["status"]["phase"] == "Running"}


def grow_workload(plane):
    """One more pod proves that the controllers, the scheduler and the kubelet go on. The others must be the same as before."""
    node, count = plane.nodes[0], len(plane.pods) + 1
    image = next(name for name in node.run(*CTR, "images", "list", "--quiet").stdout.split() if "/pause:" in name)
    labels = {"app": "workload"}
    pod = {"hostNetwork": True, "automountServiceAccountToken": False, "tolerations": [{"operator": "Exists"}],
           "containers": [{"name": "pause", "image": image}]}
    node.kubectl("apply", "--filename=-", stdin=json.dumps({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "workload"},
        "spec": {"replicas": count, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}}))
    wait_for(f"{count} pods run", lambda: len(pods_of(node)) == count, 300, 2)
    now = pods_of(node)
    check(plane.pods.items() <= now.items(), f"pods were replaced or restarted: {plane.pods} became {now}")
    plane.pods = now


def born_on_etcd(plane):
    control_plane.init(plane)
    grow_workload(plane)


def running_containers(node, name):
    """By containerd, which also answers while the API server is stopped."""
    named = node.run(*CTR, "containers", "list", "--quiet", f'labels."io.kubernetes.container.name"=={name}').stdout.split()
    return [one for one in node.run(*CTR, "tasks", "list", "--quiet").stdout.split() if one in named]


def stop_static_pod(node, name):
    node.run("mv", f"{MANIFESTS}/{name}.yaml", f"/root/{name}.yaml")
    wait_for(f"{name} has stopped", lambda: not running_containers(node, name), 180, 1)


def stop_writers(plane):
    node = plane.nodes[0]
    plane.load.stop(node)
    stop_static_pod(node, "kube-apiserver")
    return node


def start_and_verify(plane, is_etcd, stopped=("etcd", "kube-apiserver")):
    node = plane.nodes[0]
    node.run("mv", *(f"/root/{name}.yaml" for name in stopped), MANIFESTS)
    wait_for("the API server is ready", lambda: node.kubectl("get", "--raw=/readyz"), 300, 2)
    control_plane.wait_store(node)
    version = wait_for("the store's version", lambda: node.kubectl("exec", f"etcd-{node.name}", "--", "etcd", "--version"), 120, 2)
    check(("Whitewater" in version) != is_etcd, f"the wrong store runs: {version}")
    say(f"  it has all {plane.load.verify(node)} acknowledged writes, each with its resourceVersion")
    plane.load.start(node)
    plane.load.burst([node], control_plane.BURST_BYTES)
    grow_workload(plane)


def to_whitewater(plane):
    """Only the image changes: in the ClusterConfiguration, and in the static pod."""
    image = plane.nodes[0].store_configuration(control_plane.REPOSITORY, TAG)
    node = stop_writers(plane)
    stop_static_pod(node, "etcd")
    node.load_image(control_plane.STORE_IMAGE, image)
    node.run("sed", "--in-place=.original", f"s|image: .*|image: {image}|", "/root/etcd.yaml")
    start_and_verify(plane, is_etcd=False)


def upgrade(plane):
    """The upgrade of the page, to the same version. Then kubeadm writes etcd.yaml from what the cluster keeps, as its upgrade of etcd would."""
    node, stored = plane.nodes[0], "/root/stored.yaml"
    node.kubeadm("upgrade", "node", "phase", "control-plane", "--etcd-upgrade=false", "--certificate-renewal=false")
    node.run("tee", stored, stdin=node.kubectl("get", "configmap", "kubeadm-config", "--output=jsonpath={.data.ClusterConfiguration}"))
    stop_writers(plane)
    stop_static_pod(node, "etcd")
    node.kubeadm("init", "phase", "etcd", "local", "--config", stored)
    start_and_verify(plane, is_etcd=False, stopped=("kube-apiserver",))


def back_to_etcd(plane):
    node = stop_writers(plane)
    store, = running_containers(node, "etcd")
    node.run(*CTR, "tasks", "exec", "--exec-id=save", store, "etcdctl", *CREDENTIALS, "snapshot", "save", "/var/lib/etcd/back.db")
    stop_static_pod(node, "etcd")
    run(["docker", "cp", str(ETCDUTL), f"{node.name}:/root/etcdutl"], 60)
    node.run("mv", "/var/lib/etcd", "/var/lib/whitewater")
    peer = f"https://{node.address}:2380"
    node.run("/root/etcdutl", "snapshot", "restore", "/var/lib/whitewater/back.db", "--data-dir=/var/lib/etcd", f"--name={node.name}",
             f"--initial-cluster={node.name}={peer}", f"--initial-advertise-peer-urls={peer}")
    node.run("mv", "/root/etcd.yaml.original", "/root/etcd.yaml")
    start_and_verify(plane, is_etcd=True)
    node.store_configuration("")


STEPS = {"born-on-etcd": (born_on_etcd, 1200), "to-whitewater": (to_whitewater, 900), "upgrade": (upgrade, 1200),
         "back-to-etcd": (back_to_etcd, 900)}


def main(parser):
    arguments = parser.parse_args()
    if arguments.list:
        print("\n".join(STEPS))
        return 0
    docker_images.require(control_plane.STORE_IMAGE)
    run([str(docker_images.ROOT / "tools/fetch_compat"), str(ETCDUTL.parent)], 1800)
    remove_nodes()
    return control_plane.run_on_own_nodes("move", STEPS, Moving(), arguments.keep)
