"""The example manifests on a real cluster, with failures under load.

Options run one after the other, each from an empty cluster. A step that fails leaves logs, descriptions and events in a folder, and
ends its option, not the others."""
import contextlib
import json
import random
import time

import docker_nodes
import examples
import faults
from examples import HEADLESS, OPTIONS
from kube import check, say, wait_for
from loads import History
from members import started_at
from report import PAGE, Report
from steps import run_in_order

FORM_SECONDS_MAX = 25  # from the start of the last pod; how long Kubernetes takes to start five is not judged
SRV = f"_raft._tcp.{HEADLESS}"


class Trial(examples.Example):
    """One option in the cluster, its load, and its row of figures."""

    def __init__(self, option, seed):
        super().__init__()
        self.option, self.seed, self.load, self.row = option, seed, History(), {}

    @contextlib.contextmanager
    def disturbance(self, column):
        with faults.disturbance(self, self.load, column) as seen:
            yield seen
        self.row[column] = f"{seen['gap_ms']:.0f} ms"

    def check_one_cluster(self):
        """Every pod's own view, asked in the pod as the guide would: the same members and one leader. No container has ended by itself."""
        views = {name: json.loads(self.kube.exec(name, "whitewater", "members", "--output", "json").stdout) for name in self.kube.pods()}
        listed = {name: sorted((row["id"], row["name"]) for row in view) for name, view in views.items()}
        check(len({str(view) for view in listed.values()}) == 1, f"the pods list different members: {listed}")
        leaders = {row["id"] for view in views.values() for row in view if row["role"] == "leader"}
        check(len(leaders) == 1, f"leaders seen: {leaders}")
        self.check_no_restarts()

    def diagnose(self, folder):
        self.load.kube.diagnose(folder / "load")
        return self.kube.diagnose(folder)


def form(trial):
    """The manifest as it is: one cluster of five voters, and a first write."""
    text, change = trial.option.manifest()
    say(f"applying the example manifest{', with one change: ' + change if change else ' unmodified'}")
    examples.clear()
    trial.kubectl("create", "configmap", examples.OURS)
    applied = time.time()
    trial.kubectl("apply", "-f", "-", stdin=text, seconds=60)
    with trial.watched():
        trial.wait_whole(5, 150)
    written = trial.wait_write()
    trial.row["Start"] = f"{written - applied:.0f} s"
    trial.check_one_cluster()
    seconds = written - max(started_at(pod) for pod in trial.kube.pods().values())
    check(seconds < FORM_SECONDS_MAX, f"the first write came {seconds:.1f} s after the last pod's start, not within {FORM_SECONDS_MAX} s")


def follow_the_guide(trial):
    """The guide's section "Testing": nslookup in a pod, kubectl auth can-i, the init container's log and the file that it wrote."""
    def check_srv():
        text = trial.kube.exec("whitewater-0", "nslookup", "-type=SRV", SRV).stdout
        targets = sorted(line.split()[-1].rstrip(".") for line in text.splitlines() if line.startswith(SRV))
        check(targets == sorted(f"{name}.{HEADLESS}" for name in trial.kube.pods()), text)
        return True
    wait_for("nslookup in whitewater-0 names every pod", check_srv, 40)  # DNS may cache an answer for 30 s
    if trial.option.has_account:
        answer = trial.kubectl("auth", "can-i", "list", "pods", "--as=system:serviceaccount:default:whitewater").stdout.strip()
        check(answer == "yes", f"kubectl auth can-i list pods: {answer!r}")
    if trial.option.init_image:
        # A file is what the script wrote at that pod's start, good or not. The member must have lived with it.
        files = [trial.kube.exec(name, "cat", "/config/peers.json").stdout.strip() for name in sorted(trial.kube.pods())]
        shown = "\n".join(trial.kube.logs("whitewater-0", "discover-peers"))
        check(files[0] and files[0] in shown, f"the init container's log is not the file: {shown!r}, {files[0]!r}")
        check(len(json.loads(files[-1])["peers"]) >= 2, f"the last pod's file: {files[-1]}")
        check(trial.option.init_image != examples.BUSYBOX or "Discovering peers via DNS..." in shown, f"the init container's log: {shown!r}")


def start_load(trial):
    trial.load.start(HEADLESS, trial.seed)
    time.sleep(faults.CALM_SECONDS)


def scale(trial):
    with trial.disturbance("5 to 7"):
        faults.scale(trial, 7)
    trial.check_no_restarts()
    check_first_lines(trial, "whitewater-6")
    with trial.disturbance("7 to 3"):
        faults.scale(trial, 3)


def check_first_lines(trial, pod):
    """What the guide's `kubectl logs whitewater-6` is for. Without debug logging, and in the first lines."""
    lines, pods = trial.kube.logs(pod)[:20], trial.kube.pods()
    text = "\n".join(lines)
    # A member that others greet first knows the cluster's members before it has asked discovery.
    found = "\n".join(line for line in lines if ('"component":"discovery"' in line and "candidates" in line) or "found a cluster" in line)
    wanted = {"who it is": (f"I am {pod}",), "its address": (pods[pod]["status"]["podIP"], f'"address":"{pod}.'),
              "its method": (f'"method":"{trial.option.method}"',), "that it joined": ("joined",)}
    missing = [what for what, parts in wanted.items() if not any(part in text for part in parts)]
    if not any(part in found for part in ("whitewater-0", pods["whitewater-0"]["status"]["podIP"])):
        missing.append("which peers it found")
    check(not missing, f"the first {len(lines)} log lines of {pod} do not say {', '.join(missing)}:\n{text}")


def follower(trial):
    with trial.disturbance("Follower deleted"):
        faults.delete_pod(trial, trial.follower())


def leader(trial):
    with trial.disturbance("Leader deleted"):
        faults.delete_pod(trial, trial.leader())


def rollout(trial):
    """Without volumes and probes each pod comes back empty, and the next one goes seconds later: the data has to move on in time."""
    with trial.disturbance("Rolling restart"):
        faults.restart_rolling(trial)


def node(trial):
    docker_nodes.require(trial.kube)
    with trial.disturbance("Leader's node paused"):
        faults.pause_node(trial, trial.leader(), 60)


def apiserver(trial):
    docker_nodes.require(trial.kube)
    with trial.disturbance("API server away") as seen:
        faults.stop_apiserver(trial, 120)
    check(not seen["not_served"], f"{seen['not_served']} operations failed while the API server was away")
    faults.wait_for_kubelets(trial)
    faults.wait_for_dns(trial)


def verify(trial):
    seen = trial.load.verify(trial)
    trial.row["Not served"] = f"{seen['not_served']} of {seen['operations']}"
    trial.check_no_restarts()


def everyone(trial):
    """Without volumes all data goes with the pods, and they form a new cluster. With volumes they are the same one, with every write."""
    before = trial.sample().clusters
    trial.row["All pods deleted"] = f"{faults.delete_all_pods(trial):.0f} s"
    trial.check_one_cluster()
    after = trial.wait_whole(len(trial.kube.pods())).clusters
    check((after == before) == trial.option.has_volumes, f"the cluster's id was {before} and is {after}")
    if trial.option.has_volumes:
        trial.load.verify(trial)


STEPS = {"form": (form, 300), "guide": (follow_the_guide, 120), "load": (start_load, 240), "scale": (scale, 600), "pod": (follower, 400),
         "leader": (leader, 400), "rollout": (rollout, 400), "node": (node, 400), "apiserver": (apiserver, 1040), "verify": (verify, 240),
         "all": (everyone, 480)}
NEED_LOAD = {"scale", "pod", "leader", "rollout", "node", "apiserver", "verify"}
SHORT = ("form", "load", "pod", "rollout", "verify", "all")  # of the option with volumes, which differs in nothing else


def plan(name, only):
    """The steps of an option that the command line asks for, with those that they need."""
    has_volumes = OPTIONS[name].has_volumes
    usual = list(SHORT if has_volumes else STEPS)
    wanted = {part.partition("/")[2] for part in only if part.partition("/")[0] == name}
    if not only or "" in wanted:
        return usual
    check(wanted <= set(usual), f"option {name} has no step {', '.join(sorted(wanted - set(usual)))}; it has {', '.join(usual)}")
    if wanted & NEED_LOAD or (has_volumes and "all" in wanted):
        wanted |= {"load", "verify"}
    return [step for step in usual if wanted and step in wanted | {"form"}]


def main(parser):
    parser.add_argument("--only", action="append", default=[], metavar="OPTION[/STEP]", help="repeatable; form runs before any other step")
    parser.add_argument("--record", action="store_true", help=f"write the figures of these options into {PAGE.name}")
    arguments = parser.parse_args()
    if arguments.list:
        print("\n".join(f"{name:14} {option.title:34} {' '.join(plan(name, []))}" for name, option in OPTIONS.items()))
        return 0
    plans = {name: steps for name in OPTIONS if (steps := plan(name, arguments.only))}
    check(plans, f"--only names no option; there are {', '.join(OPTIONS)}")
    kube, seed, failed = examples.Example().kube, random.randrange(1, 10**6), []
    say(f"cluster {kube.context}, seed {seed}")
    examples.clear()
    examples.prepare(kube, [OPTIONS[name] for name in plans])
    report = Report(kube, parser.prog, "Option", arguments.record)
    try:
        for name, steps in plans.items():
            trial = Trial(OPTIONS[name], seed)
            trial.load.kube.remove_namespace()  # the load of a failed option would write into this one
            if step := run_in_order(name, {step: STEPS[step] for step in steps}, trial, trial.diagnose):
                failed.append(f"{name}/{step}")
                trial.row["Start"] = f"**failed at `{step}`**"
            report.add(name, {"Example manifests": [trial.row]})
    finally:
        if not arguments.keep:
            examples.clear()
            History().kube.remove_namespace()
    print(report)
    say(f"discovery: {len(plans)} options, {'failed: ' + ', '.join(failed) if failed else 'all steps passed'}")
    return 1 if failed else 0
