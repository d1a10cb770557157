"""A release of the chart in a namespace of its own, with Pod Security `restricted`: helm, kubectl, and what the members say."""
import json
import shutil
import time

import docker_images
from kube import Failure, Kube, check, run, wait_for

CHART = docker_images.ROOT / "helm/whitewater"
RELEASE = "ww"
MEMBERS = f"{RELEASE}-whitewater"


class Chart:
    """helm and kubectl in the namespace of the test. Warnings of the API server are failures."""

    def __init__(self, namespace):
        self.kube = Kube(namespace, "app.kubernetes.io/component=member")
        own = docker_images.ROOT / ".deps/helm"
        self.helm_path = str(own) if own.exists() else shutil.which("helm")
        if not self.helm_path:
            raise Failure("helm is missing: tools/fetch_helm .deps builds it with Go, or https://helm.sh/docs/intro/install/")

    def helm(self, *arguments, seconds=240):
        done = run([self.helm_path, *arguments, "--namespace", self.kube.namespace, "--kube-context", self.kube.context], seconds)
        warnings = [line for line in done.stderr.splitlines() if "warning" in line.lower()]
        check(not warnings, f"helm {arguments[0]} made the API server warn: {warnings}")
        return done.stdout

    def kubectl(self, *arguments, **more):
        return self.kube.kubectl(*arguments, **more)

    def upgrade(self, *arguments):
        return self.helm("upgrade", RELEASE, str(CHART), "--reset-then-reuse-values", "--wait", "--timeout", "200s", *arguments)

    def exec(self, ordinal, *command, **more):
        return self.kubectl("exec", f"{MEMBERS}-{ordinal}", "--", "whitewater", *command, **more)

    def remove(self):
        """The release with its volumes, if there is one, also one that failed."""
        if RELEASE in self.helm("list", "--short", "--all").split():
            self.helm("uninstall", RELEASE, "--wait", "--timeout", "120s")
        self.kubectl("delete", "pvc", "--all", seconds=90)

    def install_anew(self, *arguments):
        """A release without anything of the one before it."""
        self.remove()
        self.helm("install", RELEASE, str(CHART), "--wait", "--timeout", "200s", *arguments)

    def scale(self, count):
        self.kubectl("scale", f"statefulset/{MEMBERS}", f"--replicas={count}")

    def ready(self):
        """Names of the members that the client service leads to."""
        slices = self.kube.json("get", "endpointslices", "-l", f"kubernetes.io/service-name={MEMBERS}")["items"]
        return {endpoint["targetRef"]["name"] for one in slices for endpoint in one["endpoints"] or [] if endpoint["conditions"]["ready"]}

    def roles(self, ordinal=0):
        """The roles by name, as one member sees them."""
        rows = json.loads(self.exec(ordinal, "members", "--output", "json").stdout)
        return {row["name"]: row["role"] for row in rows}

    def uids(self):
        """Those of the members' pods, by name."""
        return {name: pod["metadata"]["uid"] for name, pod in self.kube.pods().items()}

    def restarts(self):
        """How often each member's container was started anew, by name."""
        return {name: pod["status"]["containerStatuses"][0]["restartCount"] for name, pod in self.kube.pods().items()}

    def wait_voters(self, count, seconds):
        def are_voters():
            roles = self.roles()
            wanted = sorted(f"{MEMBERS}-{i}" for i in range(count))
            is_whole = sorted(roles) == wanted and sorted(roles.values()) == sorted(["leader"] + ["follower"] * (count - 1))
            return roles if is_whole else None
        started = time.monotonic()
        wait_for(f"{count} voters and nobody else", are_voters, seconds)
        return time.monotonic() - started


def clear(chart):
    chart.kubectl("delete", "namespace", chart.kube.namespace, "--ignore-not-found", "--timeout=120s", seconds=130)


def make_namespace(chart):
    clear(chart)
    chart.kubectl("create", "namespace", chart.kube.namespace)
    labels = [f"pod-security.kubernetes.io/{what}=restricted" for what in ("enforce", "warn")]
    chart.kubectl("label", "namespace", chart.kube.namespace, *labels)
