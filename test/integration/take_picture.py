#!/usr/bin/env python3
"""Writes docs/cluster-page.png, the README's picture: the cluster page of three members under load, after the leader was killed.
It takes five minutes on a quiet machine, and needs `./dev build release product whitewater-load`."""
import pathlib
import sys
import tempfile
import time
import types

sys.dont_write_bytecode = True
from browser import Browser  # noqa: E402
from etcd_programs import endpoints  # noqa: E402
from harness import DEFAULTS, ROOT, Cluster, Process  # noqa: E402
from scenarios_ui import page_at, with_secret  # noqa: E402

BUILD = ROOT / "build/release"


def main(context):
    with Cluster(context, environment={**DEFAULTS, **with_secret(context)}) as cluster, Browser(context) as browser:
        cluster.start()
        leader = cluster.leader()
        followers = [member for member in cluster.members if member is not leader]
        loads = [Process([BUILD / "bench/whitewater-load", kind, "--endpoints", endpoints(followers), "--protocol", "grpc", "--connections", "8",
                          "--streams", "32", "--rate", rate, "--seconds", "330"], context.folder / f"{kind}.log", {})
                 for kind, rate in (("put", "2000"), ("range", "5000"))]
        try:
            browser.open(page_at(followers[0]))
            time.sleep(270)  # the plots show five minutes
            leader.kill()
            browser.wait_text("#summary", "No member may fail")
            time.sleep(30)
            browser.save_screenshot(ROOT / "docs/cluster-page.png")
        finally:
            for load in loads:
                load.kill()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="whitewater-") as folder:
        main(types.SimpleNamespace(binary=BUILD / "bin/whitewater", folder=pathlib.Path(folder)))
