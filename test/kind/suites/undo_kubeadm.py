"""On a kubeadm node, a deleted namespace comes back by docs/runbooks/deleted-namespace.md, word for word.

Makes a node of its own in this machine's Docker, as the suite control-plane does, and removes it."""
import argparse

import control_plane
import deleted_namespace
import docker_images
import pages
from kube import wait_for
from kubeadm_node import CONFIG


def operator_of(plane: control_plane.ControlPlane) -> deleted_namespace.Operator:
    return deleted_namespace.Operator(lambda script, stdin: plane.nodes[0].run("bash", "-c", script, stdin=stdin, seconds=300).stdout,
                                      deleted_namespace.KUBEADM)


def init(plane: control_plane.ControlPlane) -> None:
    node = plane.new_node()
    node.load_image(control_plane.STORE_IMAGE, f"{control_plane.REPOSITORY}/etcd:3.6.5-0")
    node.kubeadm("init", "--config", CONFIG, "--skip-phases=preflight,addon")
    control_plane.wait_store(node)
    operator = operator_of(plane)
    operator.run(next(script for script in pages.scripts_of(docker_images.ROOT / "docs/backup.md") if "whitewater-backup.yaml" in script))
    wait_for("the backup", lambda: operator.run("ww snapshot status /backup"), 120, 2)


def undo(plane: control_plane.ControlPlane) -> None:
    deleted_namespace.delete_and_bring_back(operator_of(plane), is_stuck=False)


STEPS = {"init": (init, 1200), "undo": (undo, 900)}


def main(parser: argparse.ArgumentParser) -> int:
    return control_plane.run_suite(parser, "undo-kubeadm", STEPS, control_plane.ControlPlane(is_etcd=False))
