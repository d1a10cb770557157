"""Three control-plane nodes move from etcd to Whitewater by docs/takeover-kubeadm.md, word for word. No write to the API may fail.

Makes three nodes of its own in this machine's Docker, as the suite control-plane does, and removes them."""
import argparse
import contextlib
from collections.abc import Iterator

import control_plane
import docker_images
import pages
from kube import Failure, check, say, wait_for
from kubeadm_node import Node

PAGE = docker_images.ROOT / "docs/takeover-kubeadm.md"
IMAGE = f"{control_plane.REPOSITORY}/etcd:3.6.5-0"
Plane = control_plane.ControlPlane


def do_step(node: Node, number: int) -> None:
    beginning, *steps = pages.scripts_of(PAGE)
    said = node.run("bash", "-e", "-o", "pipefail", stdin=f"{{\n{beginning}{steps[number - 1]}}} </dev/null", seconds=600).stdout
    say(f"  step {number} on {node.name}" + "".join(f"\n    {line}" for line in said.splitlines()[-6:] if not line.isdigit()))


@contextlib.contextmanager
def out_of_balancer(plane: Plane, node: Node) -> Iterator[None]:
    plane.load.stop(node)
    yield
    plane.load.start(node)


def check_no_write_failed(plane: Plane) -> None:
    plane.load.burst(plane.nodes, 3_000_000)
    failed = [f"{node.name}: {text}" for node, text in plane.load.take_errors()]
    check(not failed, f"{len(failed)} writes have failed: {failed[:3]}")
    say(f"  {len(plane.load.acknowledged)} writes so far, none failed")


def born_on_etcd(plane: Plane) -> None:
    plane.burst_bytes = 3_000_000
    control_plane.init(plane)
    for _ in range(2):
        control_plane.join(plane)
    for node in plane.nodes:
        node.load_image(control_plane.STORE_IMAGE, IMAGE)
    plane.load.take_errors()


def follow(plane: Plane) -> None:
    for node in plane.nodes:
        do_step(node, 1)
    do_step(plane.nodes[0], 2)
    check_no_write_failed(plane)


def move_api_servers(plane: Plane) -> None:
    """The last one is forgotten at first."""
    for node in plane.nodes:
        if node is plane.nodes[-1]:
            try:
                do_step(plane.nodes[0], 4)
            except Failure as refusal:
                check("watchers are at the source" in str(refusal), f"the check does not name the API server: {refusal}")
            else:
                raise Failure("the standby was promoted beside an API server that uses etcd")
        with out_of_balancer(plane, node):
            do_step(node, 3)
    check_no_write_failed(plane)


def promote(plane: Plane) -> None:
    wait_for("the promotion", lambda: do_step(plane.nodes[0], 4) or True, 400, 10)
    for node in plane.nodes:
        do_step(node, 5)
    do_step(plane.nodes[0], 6)
    check_no_write_failed(plane)


def take_the_place(plane: Plane) -> None:
    for node in plane.nodes:
        with out_of_balancer(plane, node):
            do_step(node, 7)
    do_step(plane.nodes[0], 7)  # as a tired operator: it must change nothing
    check_no_write_failed(plane)


def verify(plane: Plane) -> None:
    """kubeadm must find the members as it has left them, and must be able to take one out."""
    first = plane.nodes[0]
    for node in plane.nodes:
        control_plane.wait_store(node)
        check("Whitewater" in node.kubectl("exec", f"etcd-{node.name}", "--", "etcd", "--version"), f"etcd runs on {node.name}")
    kept = first.kubectl("get", "configmap", "kubeadm-config", "--output=jsonpath={.data.ClusterConfiguration}")
    check(IMAGE in first.run("kubeadm", "config", "images", "list", "--config=/dev/stdin", stdin=kept).stdout, f"kubeadm keeps {kept}")
    plane.ids = {}
    plane.check_serves(plane.nodes)
    control_plane.verify(plane)
    control_plane.reset(plane)


STEPS = {"born-on-etcd": (born_on_etcd, 1800), "follow": (follow, 900), "move-api-servers": (move_api_servers, 1200), "promote": (promote, 900),
         "take-the-place": (take_the_place, 1200), "verify": (verify, 1200)}


def main(parser: argparse.ArgumentParser) -> int:
    return control_plane.run_suite(parser, "takeover-kubeadm", STEPS, Plane(is_etcd=True))
