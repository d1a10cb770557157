"""What every version must pass: the row `release` of ./dev nightly, which also records it. A part that fails stops only the parts that
need it. A part's output is in build/logs/release/PART.log.

Exit codes: 0 every part has passed, 1 one has not, 2 nothing was started, 130 interrupted."""
import argparse
import pathlib
import signal
import sys

from .parts import Lanes, Outcome, Part, clock, with_prerequisites
from .process import STOP_SIGNALS
from .rows import RELEASE_MINUTES

ROOT = pathlib.Path(__file__).resolve().parents[2]
LOGS = "build/logs/release"

# Scenarios of consensus, restarts, damage and membership. They need no program but the server and the judge of histories.
UNDER_BOTH = ("crash.leader_killed_again_and_again", "restart.rolling_restart", "snapshot.killed_while_receiving",
              "repair.table_of_one_member", "repair.every_log", "membership.grow_by_starting_shrink_by_command")
SAMPLES = {
    "asan": (*UNDER_BOTH, "bootstrap.killed_while_founding", "copies.old_disk_elects_nobody_without_its_writes", "crash.all_at_once_without_load",
             "damaged_log.lost_end_elects_nobody", "damaged_log.in_every_member", "membership.lost_disk_heals",
             "membership.removed_leader_fails_no_write", "network.one_way_loss_around_the_leader", "new_cluster.by_the_command",
             "repair.no_whole_entry", "repair.lost_votes", "store.damaged_on_all_members", "zones.resets_around_a_healthy_leader"),
    "tsan": (*UNDER_BOTH, "crash.sigterm", "damaged_log.signals_during_a_stop", "lease.leader_killed_while_leases_are_renewed",
             "network.partial_partition", "repair.every_store", "repair.check_finds_cold_damage", "watch.leader_killed"),
}


def sanitized_build(preset: str) -> Part:
    return Part(f"{preset}-build", f"./dev build {preset} whitewater whitewater-epoll ww_linearizability", is_background=True)


def sample(preset: str, options: str = "") -> Part:
    only = " ".join(f"--only {name}" for name in SAMPLES[preset])
    return Part(preset, f"python3 test/integration/run.py --build-dir build/{preset} --jobs 2 {options}{only}", (f"{preset}-build",))


# Each lane takes its first part that can begin. After `build`, only `sim-build` and then `seeds` run ninja in build/release.
PARTS = [
    Part("build", "./dev build release product ww_linearizability"),
    Part("clients-build", "go build -C test/compat -o ../../.deps/compat/nemesis ./nemesis", is_background=True),
    Part("last-version-build", "./dev upgrade-test --from last --build-only", is_background=True),
    sanitized_build("asan"),
    sanitized_build("tsan"),
    Part("sim-build", "./dev build release ww_sim", ("build",), is_background=True),
    Part("images", "./dev image --from-build build/release && ./dev image --check", ("build",)),
    Part("kind", "./dev kind test readme --from-build build/release", ("build",)),
    Part("upgrade", "./dev upgrade-test --from last --build-dir build/release --jobs 2", ("build", "last-version-build")),
    Part("nemesis", "./dev nemesis --minutes 5 --build-dir build/release", ("build", "clients-build")),
    sample("asan"),
    sample("tsan", "--network-threads 2 "),
    Part("seeds", "./dev soak --seeds 1000", ("sim-build",)),  # not in the background: a seed has a limit of real time
]


def summarize(parts: list[Part], lanes: Lanes) -> list[str]:
    """Returns the names of the parts that have not passed."""
    outcomes = {part.name: lanes.outcomes.get(part.name, Outcome("not reached")) for part in parts}
    print(f"\n  {'PART':20} {'BEGAN':>6} {'TOOK':>6}")
    for name, outcome in outcomes.items():
        times = ("", "") if outcome.seconds is None else (clock(outcome.began), clock(outcome.seconds))
        print(f"  {name:20} {times[0]:>6} {times[1]:>6}  {outcome.problem or 'passed'}")
    if failed := [name for name, outcome in outcomes.items() if outcome.problem.startswith("FAILED")]:
        print(f"Read {LOGS}/{failed[0]}.log. To run that part again: ./dev release-test --only {failed[0]}")
    if lanes.elapsed() > 60 * RELEASE_MINUTES:
        print(f"warning: this took longer than the {RELEASE_MINUTES} minutes that it may take on two idle cores")
    missed = [name for name, outcome in outcomes.items() if outcome.problem]
    print(f"release: {len(parts) - len(missed)} of {len(parts)} parts passed in {clock(lanes.elapsed())}"
          + (f"; FAILED: {' '.join(failed)}" if failed else ""))
    return missed


def main(root: pathlib.Path, parts: list[Part]) -> int:
    parser = argparse.ArgumentParser(prog="./dev release-test", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", action="append", default=[], metavar="PART", choices=[part.name for part in parts],
                        help="this part, after the builds that it needs; repeatable")
    parser.add_argument("--list", action="store_true", help="show the parts and their commands")
    arguments = parser.parse_args()
    chosen = with_prerequisites(parts, arguments.only) if arguments.only else parts
    if arguments.list:
        print("\n".join(f"{part.name:20} {part.command}" for part in chosen))
        return 0
    for number in STOP_SIGNALS:
        if signal.getsignal(number) != signal.SIG_IGN:  # as under nohup
            signal.signal(number, signal.default_int_handler)
    lanes = Lanes(chosen, root, root / LOGS)
    try:
        lanes.run()
    except KeyboardInterrupt:
        summarize(chosen, lanes)
        return 130
    return 1 if summarize(chosen, lanes) else 0


if __name__ == "__main__":
    sys.exit(main(ROOT, PARTS))
