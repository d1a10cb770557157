"""A container of kind's node image, on which the test runs kubeadm itself. `kind create cluster` would hide init and join.

There is no pod network and no add-on: the control plane's static pods use the node's network."""
import json
import os
import subprocess

from kube import Failure, run, wait_for

IMAGE = os.environ.get("WHITEWATER_KIND_NODE_IMAGE") or "kindest/node:v1.34.0"
NETWORK = "whitewater-kubeadm"  # also the label of the containers
PKI = "/etc/kubernetes/pki/etcd"
CREDENTIALS = ("--cacert", f"{PKI}/ca.crt", "--cert", f"{PKI}/healthcheck-client.crt", "--key", f"{PKI}/healthcheck-client.key")
CONFIG = "/root/kubeadm.yaml"
KUBEADM = "kubeadm.k8s.io/v1beta4"
# What a kubelet needs in a container, whose disk and swap are the host's.
KUBELET = {"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration", "cgroupRoot": "/kubelet", "failSwapOn": False,
           "imageGCHighThresholdPercent": 100, "evictionHard": {"nodefs.available": "0%", "nodefs.inodesFree": "0%", "imagefs.available": "0%"}}


def remove_nodes():
    for container in run(["docker", "ps", "--all", "--quiet", "--filter", f"label={NETWORK}"], 30).stdout.split():
        run(["docker", "rm", "--force", "--volumes", container], 180)
    run(["docker", "network", "rm", NETWORK], 30, check=False)


class Node:
    def __init__(self, number):
        self.name = f"{NETWORK}-{number}"
        run(["docker", "run", "--detach", "--tty", "--name", self.name, "--hostname", self.name, "--label", NETWORK, "--network", NETWORK,
             "--privileged", "--cgroupns=private", "--tmpfs=/tmp", "--tmpfs=/run", "--volume=/var", "--volume=/lib/modules:/lib/modules:ro",
             "--env=KUBECONFIG=/etc/kubernetes/admin.conf", IMAGE], 600)
        self.address = json.loads(run(["docker", "inspect", self.name], 30).stdout)[0]["NetworkSettings"]["Networks"][NETWORK]["IPAddress"]
        wait_for(f"{self.name} has booted", lambda: "containerd" in run(["docker", "top", self.name], 30).stdout, 120, 1)
        wait_for(f"containerd answers on {self.name}", lambda: self.run("ctr", "version"), 60, 1)

    def run(self, *command, seconds=60, user="root", **more):
        return run(["docker", "exec", "--interactive", f"--user={user}", self.name, *command], seconds, **more)

    def kubectl(self, *arguments, **more):
        return self.run("kubectl", f"--server=https://{self.address}:6443", "--namespace=kube-system", *arguments, **more).stdout

    def in_store(self, *command):
        """As an operator runs it in the store's pod."""
        return self.kubectl("exec", f"etcd-{self.name}", "--", *command, *CREDENTIALS)

    def etcdctl(self, *arguments):
        return json.loads(self.in_store("etcdctl", "--command-timeout=30s", "--dial-timeout=30s", "--write-out=json", *arguments))

    def store_status(self):
        return json.loads(self.kubectl("get", "pod", f"etcd-{self.name}", "--output=json"))["status"].get("containerStatuses", [{}])[0]

    def configure(self, repository, tag=""):
        """Writes kubeadm's configuration, and returns the name of the image that kubeadm wants as etcd."""
        cluster = {"apiVersion": KUBEADM, "kind": "ClusterConfiguration", "kubernetesVersion": self.run("cat", "/kind/version").stdout.strip(),
                   "controlPlaneEndpoint": f"{self.address}:6443", "etcd": {"local": {"imageRepository": repository, "imageTag": tag}}}
        self.run("tee", CONFIG, stdin="".join(f"---\n{json.dumps(one)}\n" for one in (cluster, KUBELET)))
        return next(name for name in self.run("kubeadm", "config", "images", "list", "--config", CONFIG).stdout.split() if "/etcd:" in name)

    def store_configuration(self, repository, tag=""):
        """The same, and the cluster keeps it for `kubeadm upgrade`."""
        image = self.configure(repository, tag)
        self.kubeadm("init", "phase", "upload-config", "kubeadm", "--config", CONFIG)
        return image

    def load_image(self, image, name):
        run(["bash", "-o", "pipefail", "-c", 'docker save "$0" | docker exec -i "$1" ctr -n k8s.io images import -', image, self.name], 300)
        known = self.run("ctr", "-n", "k8s.io", "images", "list", "--quiet").stdout.split()
        imported = next(one for one in known if one.endswith(f"/library/{image}"))
        self.run("ctr", "-n", "k8s.io", "images", "tag", "--force", imported, name)

    def kubeadm(self, *arguments):
        done = self.run("kubeadm", *arguments, "--v=2", seconds=600, check=False)
        self.run("tee", "--append", "/var/log/kubeadm.log", stdin=done.stdout + done.stderr)
        if done.returncode != 0:
            raise Failure(f"kubeadm {arguments[0]} on {self.name}: {done.stderr[-1000:]}")

    def diagnose(self, folder):
        for name, command in (("kubeadm", "cat /var/log/kubeadm.log"), ("kubelet", "journalctl --unit kubelet"),
                              ("store", "cat /var/log/pods/*/etcd/*"), ("apiserver", "cat /var/log/pods/*/kube-apiserver/*")):
            try:
                text = self.run("sh", "-c", f"{command} 2>&1", check=False).stdout
            except subprocess.TimeoutExpired as error:
                text = str(error)
            (folder / f"{self.name}.{name}.log").write_text(text)
