"""Steps of the chart's test: the day on which something went wrong, while a client writes through the service all the time."""
import contextlib
import time

from kube import check, say, wait_for
from release import CHART, MEMBERS, PASSES, RELEASE, chart_of
from writer import writing

FIRST_CHART = "d6305e1"  # a commit: the chart as it was first released
FAILS = ("--wait", "--timeout", "20s")


def mend_first_installation(chart):
    """Whatever was wrong, and however often: the upgrade with the right value is ready."""
    mistakes = {
        "an image that is not there": "image.tag=missing",
        "a secret that is not there": "bootstrap.existingSecret.name=missing",
        "DNS that is not the cluster's": "patches.statefulSet.spec.template.spec.dnsPolicy=Default",
        "a storage class that is not there, and volumes that go with the StatefulSet":
            "persistence.storageClass=missing,persistence.retention.whenDeleted=Delete",
        "no volumes, and an image that is not there": "persistence.enabled=false,image.tag=missing"}
    for what, wrong in mistakes.items():
        chart.remove()
        chart.helm("install", RELEASE, str(CHART), "--set", wrong)
        wait_for("there are pods", lambda: len(chart.kube.pods()) == 3, 30)
        chart.fails("upgrade", RELEASE, str(CHART), "--set", wrong, "--set", "podAnnotations.another=try", *FAILS)
        right = [part for part in wrong.split(",") if part.startswith("persistence.enabled")]
        started = time.monotonic()
        chart.helm("upgrade", "--install", RELEASE, str(CHART), "--reset-values", *PASSES, *(word for value in right for word in ("--set", value)))
        chart.wait_voters(3, 30)
        say(f"  {what}: ready {time.monotonic() - started:.1f} s after the upgrade")
    check_volumes_stay(chart)


def check_volumes_stay(chart):
    claims = chart.kube.json("get", "pvc")["items"]
    leaving = [claim["metadata"]["name"] for claim in claims if "deletionTimestamp" in claim["metadata"]]
    check(not leaving, f"volumes are being deleted: {leaving}")


def keep_pods_that_have_served(chart):
    """All members of a founded cluster are down and an upgrade comes: the pods with the data are not replaced all at once."""
    chart.install_anew()
    chart.exec(0, "put", "from", "before")
    chart.scale(0)
    chart.wait_pods(0)
    chart.kubectl("set", "image", f"statefulset/{MEMBERS}", "whitewater=whitewater:missing")
    chart.scale(3)
    wait_for("the pods wait for their image", lambda: len(chart.kube.pods()) == 3, 60)
    time.sleep(3)
    before = chart.kube.json("get", "statefulset", MEMBERS)["metadata"]["uid"]
    chart.helm("upgrade", RELEASE, str(CHART))
    check(chart.kube.json("get", "statefulset", MEMBERS)["metadata"]["uid"] == before, "the StatefulSet was replaced")
    chart.kubectl("delete", "pods", "-l", chart.kube.selector, "--wait=false")
    chart.wait_voters(3, 120)
    check(chart.exec(0, "get", "--value-only", "from").stdout.strip() == "before", "the key is gone")


def shrink_under_load(chart):
    """From five to three and to one: no write fails, and who stays does not restart."""
    chart.install_anew("--set", "replicaCount=5")
    chart.wait_voters(5, 60)
    with writing(chart, MEMBERS) as writer:
        for count in (3, 1):
            staying = {name: uid for name, uid in chart.uids().items() if int(name.rsplit("-", 1)[1]) < count}
            chart.helm("upgrade", RELEASE, str(CHART), *PASSES, "--set", f"replicaCount={count},podDisruptionBudget.enabled=false")
            chart.wait_voters(count, 60)
            chart.wait_pods(count)
            check(chart.uids() == staying and not any(chart.restarts().values()), "a member that stays was replaced")
            writer.check_goes_on()
            writer.check_nothing_failed(f"to {count}")


def mend_kubectl_scale(chart):
    """Members whose pods others took away keep their votes until the next upgrade, although replicas are as it wants them."""
    chart.install_anew("--set", "replicaCount=5")
    chart.wait_voters(5, 60)
    for how in ("kubectl scale", "kubectl scale, up and down", "helm rollback"):
        if how == "helm rollback":
            chart.upgrade("--set", "replicaCount=5")
            chart.wait_voters(5, 120)
            chart.helm("rollback", RELEASE, "2", "--wait", "--timeout", "100s")
        else:
            chart.scale(5)
            chart.wait_voters(5, 120)
            chart.scale(3)
        wait_for("three pods are left", lambda: len(chart.kube.pods()) == 3 == len(chart.ready()), 90)
        check(len(chart.roles()) == 5, f"the members left by themselves: {chart.roles()}")
        chart.upgrade("--set", "replicaCount=3")
        say(f"  {how}: three voters {chart.wait_voters(3, 30):.1f} s after the upgrade")


def survive_a_bad_option(chart):
    """It reaches no pod of the old revision, also when that restarts."""
    chart.install_anew("--set", "config.election_timeout_ms=1500")
    with writing(chart, MEMBERS) as writer:
        try_a_bad_option(chart, writer)
        chart.helm("upgrade", RELEASE, str(CHART), *PASSES, "--set", "config.election_timeout_ms=1200")
        chart.wait_voters(3, 60)
        writer.check_goes_on()
        chart.fails("upgrade", RELEASE, str(CHART), "--set", "nodeSelector.disk=missing", *FAILS)
        chart.helm("upgrade", RELEASE, str(CHART), *PASSES, "--set", "config.election_timeout_ms=1200")
        chart.wait_voters(3, 60)


def try_a_bad_option(chart, writer):
    refusal = chart.fails("upgrade", RELEASE, str(CHART), "--set", "config.heartbeat_interval_ms=900,config.election_timeout_ms=1200", *FAILS)
    check("less than half of election_timeout_ms" in refusal, f"refused for another reason: {refusal}")
    check(not any(chart.restarts().values()), "a pod was restarted for an upgrade that was refused")
    # What the chart does not check: the first pod of the roll-out finds it.
    chart.fails("upgrade", RELEASE, str(CHART), "--set", "extraEnv[0].name=WHITEWATER_LOG_BUDGET_BYTES,extraEnv[0].value=16MiB", *FAILS)
    wait_for("the new pod ends because of the bad option", lambda: chart.restarts()[f"{MEMBERS}-2"] > 0, 60)
    for ordinal in (0, 1):
        name = f"{MEMBERS}-{ordinal}"
        chart.kubectl("exec", name, "--", "kill", "1")
        wait_for(f"the container of {name} is started again", lambda name=name: chart.restarts()[name] > 0, 30)
        wait_for("it is ready again", lambda: len(chart.ready()) == 2, 60)
        writer.check_goes_on()


def come_from_the_first_chart(chart):
    """Its pods read all options from a file that later charts do not write. They find what they had, while a roll-out hangs and after a rollback."""
    chart.remove()
    with chart_of(FIRST_CHART) as old, contextlib.ExitStack() as stack:
        chart.helm("install", RELEASE, old, *PASSES, "--set", "config.election_timeout_ms=1500")
        writer = stack.enter_context(writing(chart, MEMBERS))
        try_a_bad_option(chart, writer)
        options = chart.exec(0, "config").stdout
        check("1500" in options, f"an old pod has lost its options:\n{options}")
        chart.helm("rollback", RELEASE, "1", *PASSES)
        chart.wait_voters(3, 60)
        chart.helm("upgrade", RELEASE, str(CHART), *PASSES, "--set", "config.election_timeout_ms=1600")
        chart.wait_voters(3, 60)
        chart.exec(0, "peers", "open")
        chart.helm("rollback", RELEASE, "1")
        time.sleep(2)
        chart.kubectl("exec", f"{MEMBERS}-0", "--", "kill", "1")  # a pod of the new chart, whose file the rollback has deleted
        wait_for("all are of the old chart", lambda: len(chart.ready()) == 3 and not any(chart.restarts().values()), 180)
        writer.check_goes_on()
        chart.helm("upgrade", RELEASE, str(CHART), *PASSES)
        chart.helm("upgrade", RELEASE, str(CHART), *PASSES)
        left = chart.kubectl("get", "configmap", MEMBERS, check=False)
        check(left.returncode != 0, "the file of the old chart stays although no pod reads it")


def keep_members_after_a_failed_growth(chart):
    """Reused values are those before it, and would take members away that have just joined."""
    chart.install_anew()
    chart.fails("upgrade", RELEASE, str(CHART), "--set", "replicaCount=5", "--wait", "--timeout", "2s")
    chart.wait_voters(5, 120)
    refusal = chart.fails("upgrade", RELEASE, str(CHART), "--reset-then-reuse-values", "--set", "config.log_level=info")
    check("--set replicaCount=5" in refusal and "--set scaleIn.despiteFailedRevision=2" in refusal, f"the refusal names no way out: {refusal}")
    check(len(chart.roles()) == 5, f"a member has left: {chart.roles()}")
    chart.helm("upgrade", RELEASE, str(CHART), "--set", "replicaCount=5", *PASSES)
    chart.helm("upgrade", RELEASE, str(CHART), "--reset-values", *PASSES)
    chart.wait_voters(3, 60)


def refuse_before_anything_is_made(chart):
    chart.remove()
    for name in ("2048-preview", "pr-1.4.2"):
        refusal = chart.fails("install", name, str(CHART))
        check("fullnameOverride" in refusal, f"no way out: {refusal}")
        left = chart.kubectl("get", "statefulset,service,configmap,pvc", "-l", f"app.kubernetes.io/instance={name}", "-o", "name").stdout
        check(not left, f"{name}: made in spite of the refusal: {left}")
    chart.install_anew()
    for value in ("persistence.accessModes={ReadWriteOncePod}", "persistence.labels.a=b", "persistence.annotations.a=b", "nameOverride=whitewater-b"):
        refusal = chart.fails("upgrade", RELEASE, str(CHART), "--set", f"{value},fullnameOverride={MEMBERS},replicaCount=2")
        check("Kubernetes lets no upgrade change" in refusal, f"{value}: {refusal}")
    check(len(chart.roles()) == 3, f"a member has left: {chart.roles()}")


STEPS = {
    "mend-first-installation": (mend_first_installation, 900),
    "keep-pods-that-have-served": (keep_pods_that_have_served, 400),
    "shrink-under-load": (shrink_under_load, 400),
    "mend-kubectl-scale": (mend_kubectl_scale, 700),
    "survive-a-bad-option": (survive_a_bad_option, 500),
    "come-from-the-first-chart": (come_from_the_first_chart, 900),
    "keep-members-after-a-failed-growth": (keep_members_after_a_failed_growth, 400),
    "refuse-before-anything-is-made": (refuse_before_anything_is_made, 300),
}
