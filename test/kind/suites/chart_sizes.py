"""Steps of the chart's test: examples of values, an installation, and other numbers of members."""
import json
import pathlib
import shutil
import time

from kube import Failure, check, run, say, wait_for
from release import CHART, MEMBERS, RELEASE

PROMETHEUS = ("github.com/prometheus-operator/prometheus-operator@v0.85.0", "example/prometheus-operator-crd")
CERT_MANAGER = ("github.com/cert-manager/cert-manager@v1.19.1", "deploy/crds")
# The Go module and the folder that each definition comes from.
CRDS = {**{f"{plural}.monitoring.coreos.com": PROMETHEUS for plural in ("servicemonitors", "podmonitors", "prometheusrules")},
        **{f"{plural}.cert-manager.io": CERT_MANAGER for plural in ("certificates", "issuers")}}


def crds_of_the_operators(chart):
    """Applies the operators' definitions where the cluster has none; returns those that were made."""
    there = chart.kubectl("get", "crd", "-o", "name").stdout
    missing = [name for name in CRDS if f"/{name}" not in there]
    if not missing:
        return []
    if not shutil.which("go"):
        raise Failure("Go is missing, with whose modules the definitions of the operators come. Debian: apt-get install golang")
    for name in missing:
        module, folder = CRDS[name]
        plural, group = name.split(".", 1)
        root = json.loads(run(["go", "mod", "download", "-json", module], 240).stdout)["Dir"]
        chart.kubectl("apply", "--server-side", "-f", str(pathlib.Path(root, folder, f"{group}_{plural}.yaml")), seconds=60)
    wait_for("the definitions are served", lambda: set(missing) <= set(chart.kubectl("api-resources", "-o", "name").stdout.split()), 60)
    return missing


def dry_run(chart):
    """Every example of values, as the API server takes it."""
    made = crds_of_the_operators(chart)
    try:
        for values in sorted((CHART / "ci").glob("*-values.yaml")):
            version = json.loads(chart.kubectl("version", "-o", "json").stdout)["serverVersion"]["gitVersion"]
            # The API server refuses a pod whose classes this cluster lacks.
            text = chart.helm("template", RELEASE, str(CHART), "--values", str(values), "--kube-version", version,
                              "--api-versions", "monitoring.coreos.com/v1", "--set", "priorityClassName=,runtimeClassName=")
            accepted = chart.kube.apply(text, "--dry-run=server")
            say(f"  {values.name}: {len(accepted.splitlines())} objects accepted without a warning")
    finally:
        for name in made:
            chart.kubectl("delete", "crd", name, "--wait=false", check=False)


def install(chart):
    """No values: three members that are one cluster."""
    started = time.monotonic()
    notes = chart.helm("install", RELEASE, str(CHART))
    check("whitewater doctor" in notes and "WARNINGS in force" in notes, f"the notes lack something:\n{notes}")

    def written():
        return chart.exec(0, "put", "greeting", "hello", check=False, seconds=5).returncode == 0
    wait_for("the first write", written, 120, interval=0.2)
    pods = chart.kube.json("get", "pods", "-l", f"app.kubernetes.io/instance={RELEASE}")["items"]
    check(len(pods) == 3, f"{len(pods)} pods")
    say(f"  first write {time.monotonic() - started:.1f} s after helm install began")
    chart.wait_voters(3, 60)
    chart.wait_rollout(120)
    claims = chart.kube.json("get", "pvc")["items"]
    check(len(claims) == 3 and all(claim["status"]["phase"] == "Bound" for claim in claims), "not a volume for each member")
    say(f"  ready after {time.monotonic() - started:.1f} s")


def grow(chart):
    chart.upgrade("--set", "replicaCount=5")
    say(f"  five voters {chart.wait_voters(5, 120):.1f} s after the upgrade")
    check(chart.exec(4, "get", "greeting").stdout.strip().endswith("hello"), "the newcomer does not have what was written")
    chart.test()


def shrink(chart):
    """By the hook, before the pods go."""
    chart.upgrade("--set", "replicaCount=3")
    say(f"  three voters {chart.wait_voters(3, 60):.1f} s after the upgrade")
    chart.test()


def grow_again(chart):
    """The volumes of the removed members are still there."""
    claims = chart.kube.json("get", "pvc")["items"]
    check(len(claims) == 5, f"{len(claims)} volumes before growing again: those of removed members should be retained")
    chart.upgrade("--set", "replicaCount=5")
    say(f"  five voters {chart.wait_voters(5, 120):.1f} s after the upgrade, with the old volumes")
    chart.test()


def refuse_to_shrink(chart):
    """A member that stays is not well: the upgrade fails in time, and nobody goes."""
    chart.exec(1, "drain")
    started = time.monotonic()
    refusal = chart.refusal("--set", "replicaCount=3,scaleIn.stepTimeout=10s,scaleIn.activeDeadlineSeconds=60")
    say(f"  refused after {time.monotonic() - started:.1f} s")
    check("pre-upgrade hooks failed" in refusal, f"another failure: {refusal}")
    jobs = chart.kube.json("get", "jobs")["items"]
    check([job["status"].get("failed") for job in jobs] == [1], "the refusal was tried again")
    reason = chart.kubectl("logs", "-l", "app.kubernetes.io/component=scale-in", "--tail=3").stdout
    check("a remaining member is not healthy, so none was removed" in reason, f"the Job does not say why: {reason}")
    check(len(chart.roles()) == 5, f"a member has left: {chart.roles()}")
    chart.kubectl("delete", "job", "-l", "app.kubernetes.io/component=scale-in", seconds=90)  # stays an hour, for its log
    chart.kubectl("delete", "pod", f"{MEMBERS}-1", seconds=90)
    chart.wait_rollout(120)


def enlarge(chart):
    """The steps to larger volumes, but for the claims themselves: kind's storage class does not let them grow. The pods have to stay."""
    size = ("--set", "persistence.size=11Gi")
    refusal = chart.refusal(*size)
    check("--cascade=orphan" in refusal, f"the refusal does not name the steps: {refusal}")
    before = chart.uids()
    chart.kubectl("delete", "statefulset", MEMBERS, "--cascade=orphan")
    chart.upgrade(*size)
    check(chart.uids() == before, "the pods were replaced")


def uninstall(chart):
    chart.uninstall()
    wait_for("the pods are gone", lambda: not chart.kubectl("get", "pods", "-o", "name").stdout, 90)
    kinds = "all,configmap,secret,serviceaccount,role,rolebinding,poddisruptionbudget,networkpolicy,pvc"
    left = chart.kubectl("get", kinds, "-o", "name").stdout.split()
    mine = [name for name in left if name not in ("configmap/kube-root-ca.crt", "serviceaccount/default")]
    others = [name for name in mine if not name.startswith("persistentvolumeclaim/")]
    check(others == [f"secret/{MEMBERS}-members-a"], f"only the members' secret should stay beside the volumes: {others}")
    check(len(mine) - 1 == 5, f"{len(mine) - 1} volumes stayed, 5 should")


def follow_the_leader(chart):
    """By the Kubernetes API, with a volume for the log: a member that `kubectl scale` added leads because its zone is preferred, which no pod
    is restarted for, and the leader's service follows."""
    chart.install_anew("--set", "discovery.mode=kubernetes,service.leader.enabled=true,persistence.log.enabled=true,persistence.log.size=1Gi")
    claims = sorted(claim["metadata"]["name"] for claim in chart.kube.json("get", "pvc")["items"])
    check(claims == [f"{name}-{MEMBERS}-{i}" for name in ("data", "log") for i in range(3)], f"{claims}")
    chart.scale(5)
    chart.wait_voters(5, 120)
    chosen, zone = f"{MEMBERS}-4", "test-zone"
    # As Kubernetes 1.35 does from the node's label, before the container starts.
    chart.kubectl("label", "pod", chosen, f"topology.kubernetes.io/zone={zone}", "--overwrite")
    chart.kubectl("exec", chosen, "--", "kill", "1")

    def knows_its_zone():
        rows = json.loads(chart.exec(0, "members", "--output", "json").stdout)
        return any(row["name"] == chosen and row["zone"] == zone and row["healthy"] for row in rows)
    wait_for("the member knows its zone", knows_its_zone, 60)
    before = chart.uids()
    chart.upgrade("--set", f"replicaCount=5,config.preferred_leader_zone={zone}")
    started = time.monotonic()
    wait_for(f"{chosen} leads", lambda: chart.roles()[chosen] == "leader", 180)
    say(f"  {chosen} leads {time.monotonic() - started:.1f} s after the upgrade")
    check(chart.uids() == before, "the pods were replaced for an option that is live")

    def leads_to_the_leader():
        slices = chart.kube.json("get", "endpointslices", "-l", f"kubernetes.io/service-name={MEMBERS}-leader")["items"]
        names = {endpoint["targetRef"]["name"] for one in slices for endpoint in one["endpoints"] or []}
        return names == {chosen}
    wait_for("the leader's service leads to it", leads_to_the_leader, 30)
