"""What is done to members, and what clients see of it. Each fault but `kill_process` returns when the membership is whole again."""
import contextlib
import time

import docker_nodes
from kube import OURS, check, say, sleep_aloud, wait_for
from members import started_at

CALM_SECONDS = 5


@contextlib.contextmanager
def disturbance(members, load, title):
    """Measures from the start of the block to some calm seconds after it. Yields a dict, and fills it afterwards with the load's
    window, the block's `seconds`, and the number of samples `without_quorum`."""
    seen = {}
    with members.watched() as without_quorum:
        say(f"  {title}")
        load.begin_window()
        started = time.monotonic()
        yield seen
        seconds = time.monotonic() - started
        time.sleep(CALM_SECONDS)
    seen.update(load.window(), seconds=seconds, without_quorum=len(without_quorum))
    say(f"    {seen['operations']} operations, {seen['not_served']} not served, longest write gap {seen['gap_ms']:.0f} ms")


def scale(members, count):
    members.scale(count)
    members.wait_whole(count)


def wait_replaced(members, uids, seconds=120):
    """A pod that is being deleted still serves, so its answers say nothing about the pod that replaces it."""
    wait_for(f"the old pods {', '.join(uids)} are gone", lambda: not uids.items() & members.uids().items(), seconds, 0.1)


def delete_pod(members, name):
    uids = members.uids()
    members.kubectl("delete", "pod", name, "--wait=false")
    wait_replaced(members, {name: uids[name]})
    members.wait_whole(len(uids))


def delete_all_pods(members):
    """Returns the seconds until a new pod has acknowledged a write."""
    uids, started = members.uids(), time.time()
    members.kubectl("delete", "pods", "-l", members.kube.selector, "--wait=false", seconds=60)
    wait_replaced(members, uids)
    written = members.wait_write(150)
    members.wait_whole(len(uids))
    return written - started


def restart_rolling(members):
    uids = members.uids()
    members.kubectl("rollout", "restart", f"statefulset/{members.statefulset}")
    members.wait_rollout()
    left = uids.items() & members.uids().items()
    check(not left, f"not restarted: {sorted(left)}")
    members.wait_whole(len(uids))


def lose_volume(members, name):
    """Deletes a pod with its volume. Returns the seconds from the new pod's start until a new member votes in the old one's place."""
    def identity():
        status = wait_for(f"{name} answers", lambda: members.ask(name, "/v3/maintenance/status", {}), 30)
        return members.kube.json("get", "pvc", f"data-{name}")["metadata"]["uid"], status["header"]["member_id"]
    uids, (old_claim, old_id) = members.uids(), identity()
    members.kubectl("delete", f"pvc/data-{name}", f"pod/{name}", "--wait=false")
    wait_replaced(members, {name: uids[name]})
    members.wait_whole(len(uids), 300)
    seconds = time.time() - started_at(members.kube.pods()[name])
    claim, member_id = identity()
    check(claim != old_claim and member_id != old_id, f"{name} came back with its old volume or its old id")
    return seconds


def kill_process(members, name):
    """SIGKILL. The kubelet starts the container again."""
    pod = members.kube.pods()[name]
    docker_nodes.kill_container(pod["spec"]["nodeName"], pod["status"]["containerStatuses"][0]["containerID"])


def pause_node(members, name, seconds):
    """The node of this pod stops, as a machine whose hypervisor froze it."""
    pods = members.kube.pods()
    with docker_nodes.paused(pods[name]["spec"]["nodeName"]):
        sleep_aloud(f"the node of {name} is paused", seconds)
    members.wait_whole(len(pods))


def stop_apiserver(members, seconds):
    count = len(members.kube.pods())
    with docker_nodes.without_apiserver(members.kube):
        sleep_aloud("the API server is away", seconds)
    docker_nodes.wait_for_controllers(members.kube)
    members.wait_whole(count)


def wait_for_kubelets(members):
    """After the API server was away, each kubelet watches its pods again at a time of its own, up to a minute later. Until then, pods
    that are deleted together end one after the other."""
    mark = f"mark-{time.time_ns()}"
    members.kubectl("annotate", "pods", "-l", members.kube.selector, "--overwrite", f"test={mark}")
    nodes = {pod["spec"]["nodeName"] for pod in members.kube.pods().values()}
    wait_for("the kubelets watch their pods",
             lambda: all(mark in members.kubectl("get", "--raw", f"/api/v1/nodes/{node}/proxy/pods").stdout for node in nodes), 180, 2)


def wait_for_dns(members):
    """After the API server was away, each CoreDNS pod answers from its old records for up to several minutes, so new members would not
    find each other. A new headless Service resolves only when CoreDNS watches both Services and their endpoints again."""
    name, asking = f"mark-{time.time_ns()}", min(members.kube.pods())
    servers = [pod["status"]["podIP"] for pod in members.kube.json("-n", "kube-system", "get", "pods", "-l", "k8s-app=kube-dns")["items"]]
    check(servers, "the namespace kube-system has no pod with the label k8s-app=kube-dns")
    say("waiting until DNS follows the API server")
    members.kubectl("expose", "pod", asking, f"--name={name}", "--cluster-ip=None", f"--port={members.port}", f"--labels={OURS}=yes")
    try:
        host = f"{name}.{members.kube.namespace}.svc.cluster.local"
        address = members.kube.pods()[asking]["status"]["podIP"]
        wait_for("every CoreDNS pod knows a new Service",
                 lambda: all(address in members.kube.exec(asking, "nslookup", "-type=A", host, server).stdout.split() for server in servers), 240, 2)
    finally:
        members.kubectl("delete", "service", name)
