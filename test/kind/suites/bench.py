"""The chart and etcd side by side on a real cluster: installation, speed and failures, each judged by a bar.

All of it takes about 25 minutes, --quick about 14. Scenarios run in the order of --list, in the namespace whitewater-bench. A scenario
that fails leaves logs, descriptions and events in a folder, and does not end the others.
Exit code: 0 every bar is met, 1 some are not, 2 usage."""
import functools
import pathlib
import random
import time

import bench_faults
import bench_setups
import bench_speed
import docker_images
import loads
from kube import OURS, Failure, Kube, check, say
from members import Members
from release import CHART, RELEASE, Chart, flags
from report import PAGE, Report
from steps import run_step

NAMESPACE = "whitewater-bench"
ETCD_MANIFEST = pathlib.Path(__file__).with_name("etcd.yaml")
# What needs a quiet cluster comes first.
SCENARIOS = {**bench_speed.SCENARIOS, **bench_faults.SCENARIOS, **bench_setups.SCENARIOS}


class Etcd(Members):
    service = "etcd:2379"

    def __init__(self):
        super().__init__(Kube(NAMESPACE, "app=etcd"), "etcd")

    def remove(self):
        self.kubectl("delete", "statefulset,service,pods,pvc", "-l", self.kube.selector, seconds=180)


def find_etcd_image(nodes):
    """The etcd that every node of a cluster made by kubeadm holds, so that nothing is pulled."""
    held = [{name for image in node["status"].get("images", []) for name in image.get("names") or [] if "/etcd:" in name and "@" not in name}
            for node in nodes]
    check(held and set.intersection(*held), f"not every node holds an image named .../etcd:TAG, as those of kind do; they hold {held}")
    return max(set.intersection(*held))


class Bench:
    """What a scenario gets: both systems, each installed when it is first used, and a place for values and figures."""

    def __init__(self, arguments):
        self.kube, self.rng, self.is_quick = Kube(NAMESPACE), random.Random(arguments.seed), arguments.quick
        self.rounds = arguments.rounds or (1 if arguments.quick else 3)
        self.folder = docker_images.ROOT / ".run/kind-bench" / time.strftime("%Y%m%d-%H%M%S")
        self.values, self.figures, self.faults = {}, [], []

    def chart(self, release):
        return Chart(NAMESPACE, release)

    def install(self, release, values=None):
        chart = self.chart(release)
        say(f"  installing the release {release}")
        chart.helm("install", release, str(CHART), *flags(values or {}))
        chart.wait_whole()
        return chart

    @functools.cached_property
    def whitewater(self):
        return self.install(RELEASE)

    @functools.cached_property
    def etcd(self):
        etcd, image = Etcd(), find_etcd_image(self.kube.nodes())
        say(f"  installing {image}")
        self.kube.apply(ETCD_MANIFEST.read_text().replace('"IMAGE"', image).replace("NAMESPACE", NAMESPACE))
        etcd.wait_whole()
        return etcd

    def both(self):
        return {"Whitewater": self.whitewater, "etcd": self.etcd}

    def in_turns(self, systems, measure):
        """What `measure` returns in each round, by system. The systems take turns in an order that is drawn anew for each round."""
        rounds = {name: [] for name in systems}
        for number in range(self.rounds):
            for name in self.rng.sample(sorted(systems), len(systems)):
                say(f"  round {number + 1} of {self.rounds}: {name}")
                rounds[name].append(measure(systems[name]))
        return rounds

    def puts(self, endpoints, connections, **more):
        return loads.Puts(self.kube, self.folder, endpoints, connections, **more)

    def figure(self, what, whitewater, **columns):
        self.figures.append({"Figure": what, "Whitewater": whitewater, **columns})

    def recover(self):
        """After a failure: removes what the scenario left. A system that is not whole is installed anew when it is used again."""
        self.kube.kubectl("delete", "pods", "-l", OURS, seconds=90)
        for release in self.chart(RELEASE).releases():
            if release != RELEASE or "whitewater" not in vars(self):
                self.chart(release).remove()
        for name in {"whitewater", "etcd"} & set(vars(self)):
            try:
                vars(self)[name].wait_whole(seconds=45)
            except Failure as problem:
                say(f"{name} will be installed anew: {problem}")
                vars(self).pop(name).remove()


def judge(scenario, values):
    """Prints each bar with its value, and returns the missed ones."""
    for key, bar in scenario.bars.items():
        say(f"    {'met' if bar.is_met(values.get(key)) else 'MISSED':7} {bar}; seen: {round(values[key], 3) if key in values else 'nothing'}")
    return [str(bar) for key, bar in scenario.bars.items() if not bar.is_met(values.get(key))]


def run_scenario(bench, report, name, scenario):
    """Returns whether it has failed or missed a bar."""
    bench.values, bench.figures, bench.faults = {}, [], []
    outcome = run_step("bench", name, scenario.run, scenario.limit_seconds, bench, bench.kube.diagnose)
    if outcome == "skipped":
        return False
    missed = judge(scenario, bench.values) + (["the scenario runs to its end"] if outcome == "failed" else [])
    report.add(name, {"Speed and set-up": bench.figures + [{"Figure": bar, "Whitewater": "**missed**"} for bar in missed], "Faults": bench.faults})
    if outcome == "failed":
        bench.recover()
    return bool(missed)


def chosen(names):
    check(set(names) <= set(SCENARIOS), f"no scenario {', '.join(sorted(set(names) - set(SCENARIOS)))}; there are {', '.join(SCENARIOS)}")
    return {name: scenario for name, scenario in SCENARIOS.items() if not names or name in names}


def main(parser):
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO", help="only these")
    parser.add_argument("--build-dir", type=pathlib.Path, default="build/release", metavar="DIR", help="of the load generator (%(default)s)")
    parser.add_argument("--rounds", type=int, metavar="N", help="of what is repeated (3)")
    parser.add_argument("--quick", action="store_true", help="one round and short measurements: to see it work, not to quote")
    parser.add_argument("--record", action="store_true", help=f"write the figures of these scenarios into {PAGE.name}")
    parser.add_argument("--clean", action="store_true", help="only remove what an earlier run left in the cluster")
    parser.add_argument("--seed", type=int, default=random.randrange(1, 10**6), help="of the order in which the systems take turns")
    arguments = parser.parse_args()
    if arguments.rounds is not None and not 1 <= arguments.rounds <= 50:
        parser.error("--rounds: 1 to 50")
    scenarios = chosen(arguments.scenarios)
    if arguments.list:
        for name, scenario in scenarios.items():
            print(f"{name:12} {scenario.title}", *scenario.bars.values(), sep="\n" + " " * 15)
        return 0
    bench = Bench(arguments)
    if arguments.clean:
        return bench.kube.remove_namespace()
    say(f"cluster {bench.kube.context}, seed {arguments.seed}; the loads' results go to {bench.folder}")
    docker_images.load_product(bench.kube)
    loads.prepare_puts(bench.kube, arguments.build_dir)
    bench.folder.mkdir(parents=True)
    bench.kube.make_namespace()
    pace = (" --quick" if arguments.quick else "") + (f" --rounds {arguments.rounds}" if arguments.rounds else "")
    report = Report(bench.kube, parser.prog + pace, "Scenario", arguments.record)
    try:
        missed = [name for name, scenario in scenarios.items() if run_scenario(bench, report, name, scenario)]
    finally:
        if not arguments.keep:
            bench.kube.remove_namespace()
    print(report)
    say(f"kind bench: {len(scenarios)} scenarios, {'with bars missed: ' + ', '.join(missed) if missed else 'no bar is missed'}")
    return 1 if missed else 0
