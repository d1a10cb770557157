"""A step of the chart's test: etcd's own clients behind the default NetworkPolicy."""
import contextlib
import json

import docker_images
import docker_nodes
from kube import check, run, wait_for
from release import MEMBERS

NAME = "etcd-client"
IMAGE = "whitewater-kind-etcd-client:1"
PROXY = "127.0.0.1:23790"


def start_client(chart):
    """etcd's gRPC proxy is a clientv3 with AutoSync that etcdctl can drive."""
    programs = docker_images.ROOT / ".deps/compat"
    run([str(docker_images.ROOT / "tools/fetch_compat"), str(programs)], 600)
    docker_images.build(IMAGE, f"FROM {docker_images.PRODUCT}\nCOPY etcd etcdctl /usr/bin/\n", programs / "etcd", programs / "etcdctl")
    docker_images.load_into(chart.kube, [IMAGE])
    command = ["etcd", "grpc-proxy", "start", f"--endpoints={MEMBERS}:2379", "--endpoints-auto-sync-interval=1s", f"--listen-addr={PROXY}"]
    chart.kube.start_pod(NAME, IMAGE, command)
    return chart.kube.json("get", "pod", NAME)


@contextlib.contextmanager
def dropping(pod, *match):
    """Drops those TCP packets of the pod that match, on its node."""
    iptables = ["docker", "exec", pod["spec"]["nodeName"], "iptables", "--wait"]
    rule = ["FORWARD", "-s", pod["status"]["podIP"], "-p", "tcp", *match, "-j", "DROP"]
    run([*iptables, "-I", *rule], 30)
    try:
        yield
    finally:
        run([*iptables, "-D", *rule], 30)


def auto_sync(chart):
    """Not every pod network enforces policies, so iptables leaves the client just the ports that the policy opens to everybody."""
    def etcdctl(endpoint, *arguments, **more):
        return chart.kubectl("exec", NAME, "--", "etcdctl", "--endpoints", endpoint, *arguments, **more)

    docker_nodes.require(chart.kube)
    rules = chart.kube.json("get", "networkpolicy", MEMBERS)["spec"]["ingress"]
    open_ports = ",".join(str(one["port"]) for rule in rules if "from" not in rule for one in rule["ports"])
    service_address = chart.kube.json("get", "service", MEMBERS)["spec"]["clusterIP"]
    pod = start_client(chart)
    with dropping(pod, "-m", "multiport", "!", "--dports", open_ports):
        check(etcdctl(f"{MEMBERS}-0.{MEMBERS}-headless:8090", "get", "k", check=False).returncode != 0, "a client reaches the members' port")
        for port in (8090, 2379):
            etcdctl(f"{MEMBERS}:{port}", "put", "port", str(port))
        # Without the service, only the endpoints from the list of members are left.
        with dropping(pod, "-m", "conntrack", "--ctorigdst", service_address):
            wait_for("a write after AutoSync", lambda: etcdctl(PROXY, "put", "synced", "first"), 30)
            for i in range(9):
                etcdctl(PROXY, "put", "synced", str(i))
        answers = json.loads(etcdctl(f"{MEMBERS}:2379", "endpoint", "status", "--cluster", "--write-out=json").stdout)
        check(len({one["Status"]["header"]["member_id"] for one in answers}) == 3, f"not every member answers: {answers}")
    chart.kubectl("delete", "pod", NAME, seconds=60)
