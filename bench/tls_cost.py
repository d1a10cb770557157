#!/usr/bin/env python3
"""What TLS costs: three members in plain text beside three that have a secret, in interleaved rounds of gRPC puts on connections that
stay open. The second cluster is measured twice: with clients in plain text, and with TLS. Ratios and their intervals are those of
compare_etcd.py. Prints a table in Markdown."""
import argparse
import pathlib
import random
import statistics
import sys
import tempfile
from typing import Any

sys.dont_write_bytecode = True
from clusters import REPO, make_tls_flags, make_whitewater, say  # noqa: E402
from compare_etcd import FIELDS, interval_of, median_of  # noqa: E402
from load_tool import run_load  # noqa: E402

MEASURES = ((1, "p50_us"), (64, "per_second"), (64, "cpu_us"))
Round = dict[tuple[str, int], dict[str, Any]]  # by what is encrypted, and the connections


def measure(build: pathlib.Path, folder: pathlib.Path, seconds: float, draw: random.Random) -> Round:
    """One round, on new clusters: where a cluster's files and processes lie matters more than TLS does."""
    tls_flags = make_tls_flags(folder)
    measured: Round = {}
    for name in draw.sample(["nothing", "members", "both"], 3):
        (folder / name).mkdir()
        cluster = make_whitewater(build / "bin/whitewater", folder / name)
        if name != "nothing":
            cluster.add_flags(tls_flags)
        try:
            cluster.start()
            for connections in (1, 64):
                load = ["put", "--protocol", "grpc", *(["--tls"] if name == "both" else [])]
                result = measured[name, connections] = run_load(build, load, cluster.wait(), connections, seconds, 1, cluster.pids())
                if result["errors"]:
                    sys.exit(f"tls_cost: {name}: {result['first_error']}")
        finally:
            cluster.kill()
    return measured


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=REPO / "build" / "release", help="build folder (release preset)")
    parser.add_argument("--rounds", type=int, default=15)
    parser.add_argument("--seconds", type=float, default=1.5)
    arguments = parser.parse_args()
    draw = random.Random(1)
    rounds = []
    for number in range(arguments.rounds):
        say(f"  round {number + 1}/{arguments.rounds}")
        with tempfile.TemporaryDirectory(prefix="tls-", dir=arguments.build) as folder:
            rounds.append(measure(arguments.build, pathlib.Path(folder), arguments.seconds, draw))
    print("| encrypted | connections | measure | with TLS | plain | ratio | 90 % interval |\n|---|---|---|---|---|---|---|")
    for name in ("members", "both"):
        for connections, field in MEASURES:
            own, plain = ([one[which, connections] for one in rounds] for which in (name, "nothing"))
            ratios = [a[field] / b[field] for a, b in zip(own, plain)]
            low, high = interval_of(ratios, draw)
            print(f"| {name} | {connections} | {FIELDS[field]} | {median_of(own, field):.0f} | {median_of(plain, field):.0f} "
                  f"| {statistics.median(ratios):.2f} | {low:.2f} .. {high:.2f} |")


if __name__ == "__main__":
    main()
