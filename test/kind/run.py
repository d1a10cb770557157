#!/usr/bin/env python3
"""Runs a suite of the folder suites on the cluster that KUBECONFIG names. `./dev kind` calls it.

usage: test/kind/run.py SUITE [ARGUMENT...]    readme, discovery, chart, tls, backup, control-plane, move,
                                               takeover-chart, takeover-kubeadm, undo-chart, undo-kubeadm or bench; each has --help
       test/kind/run.py prepare | clean        loads the image into the nodes; removes what suites have left in the cluster"""
import argparse
import importlib
import pathlib
import signal
import sys

sys.dont_write_bytecode = True
sys.path.insert(1, str(pathlib.Path(__file__).resolve().parent / "suites"))
import docker_images  # noqa: E402
import examples  # noqa: E402
from kube import OURS, Failure, Kube  # noqa: E402

SUITES = ("readme", "discovery", "chart", "tls", "backup", "control-plane", "move", "takeover-chart", "takeover-kubeadm", "undo-chart",
          "undo-kubeadm", "bench")


def on_sigterm(*_):
    signal.signal(signal.SIGTERM, signal.SIG_IGN)  # a second one must not end the removal of what the suite made
    sys.exit(143)


def main(name):
    if name == "prepare":
        return docker_images.load_product(Kube(examples.NAMESPACE))
    if name == "clean":
        examples.clear()
        return print(Kube(examples.NAMESPACE).kubectl("delete", "namespace", "-l", OURS, seconds=240).stdout, end="")
    suite = importlib.import_module(name.replace("-", "_"))
    parser = argparse.ArgumentParser(prog="./dev kind bench" if name == "bench" else f"./dev kind test {name}", description=suite.__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--list", action="store_true", help="only list what would run")
    parser.add_argument("--keep", action="store_true", help="leave what the run made; the next run removes it")
    return suite.main(parser)


if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1] not in (*SUITES, "prepare", "clean"):
        print(__doc__, file=sys.stderr)
        sys.exit(2)
    signal.signal(signal.SIGTERM, on_sigterm)
    try:
        sys.exit(main(sys.argv.pop(1)))
    except Failure as failure:
        sys.exit(f"kind: {failure}")
