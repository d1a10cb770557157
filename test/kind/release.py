"""A release of the chart: helm, and what its members say to their own command line, which also works with TLS and users."""
import contextlib
import io
import json
import shutil
import subprocess
import tarfile
import tempfile
import time

from docker_images import ROOT
from kube import Failure, Kube, Skip, check, run, say, wait_for
from members import Members

CHART = ROOT / "helm/whitewater"
RELEASE = "ww"
MEMBERS = f"{RELEASE}-whitewater"
PASSES = ("--wait", "--timeout", "200s")


def find_helm():
    built = ROOT / ".deps/helm"
    if not built.exists() and not shutil.which("helm"):
        say("helm is missing: tools/fetch_helm gets it")
        run([str(ROOT / "tools/fetch_helm"), str(built.parent)], 1200)
    return str(built) if built.exists() else shutil.which("helm")


def flags(values):
    return [part for key, value in values.items() for part in ("--set-json", f"{key}={json.dumps(value)}")]


@contextlib.contextmanager
def chart_of(commit):
    """An earlier chart, from the repository's history."""
    done = subprocess.run(["git", "-C", str(ROOT), "archive", commit, "helm/whitewater"], capture_output=True, timeout=30)
    if done.returncode != 0:
        raise Skip(f"the history has no commit {commit}")
    with tempfile.TemporaryDirectory() as folder:
        with tarfile.open(fileobj=io.BytesIO(done.stdout)) as archive:
            archive.extractall(folder, filter="data")
        yield f"{folder}/helm/whitewater"


class Chart(Members):
    def __init__(self, namespace, release=RELEASE):
        self.release, self.instance, self.helm_path = release, f"app.kubernetes.io/instance={release}", find_helm()
        super().__init__(Kube(namespace, f"{self.instance},app.kubernetes.io/component=member"), f"{release}-whitewater")
        self.service = f"{self.statefulset}:8090"

    def run_helm(self, *arguments, seconds=240):
        return run([self.helm_path, *arguments, "--namespace", self.kube.namespace, "--kube-context", self.kube.context], seconds)

    def helm(self, *arguments, **more):
        """What helm prints. A warning of the API server is a failure."""
        done = self.run_helm(*arguments, **more)
        warnings = [line for line in done.stderr.splitlines() if "warning" in line.lower()]
        check(not warnings, f"helm {arguments[0]} made the API server warn: {warnings}")
        return done.stdout

    def fails(self, *arguments):
        """What helm says where it must not succeed."""
        try:
            self.helm(*arguments)
        except Failure as failure:
            return str(failure)
        raise Failure(f"helm {' '.join(arguments)} should have failed")

    def upgrade(self, *arguments):
        return self.helm("upgrade", self.release, str(CHART), "--reset-then-reuse-values", *PASSES, *arguments)

    def refusal(self, *arguments):
        """What helm says to an upgrade that must not succeed."""
        return self.fails("upgrade", self.release, str(CHART), "--reset-then-reuse-values", *PASSES, *arguments)

    def test(self):
        self.helm("test", self.release, "--timeout", "120s")

    def exec(self, ordinal, *command, **more):
        return self.kubectl("exec", f"{self.statefulset}-{ordinal}", "--", "whitewater", *command, **more)

    def releases(self):
        """All of the namespace, also those that failed."""
        return self.helm("list", "--short", "--all").split()

    def uninstall(self):
        self.helm("uninstall", self.release, "--wait", "--timeout", "120s")
        self.wait_pods(0)

    def remove(self):
        """The release, if there is one, and its volumes."""
        if self.release in self.releases():
            self.uninstall()
        self.kubectl("delete", "pvc", "-l", self.instance, seconds=90)

    def install_anew(self, *arguments):
        """A release without anything of the one before it."""
        self.remove()
        self.helm("install", self.release, str(CHART), *PASSES, *arguments)

    def ready(self):
        """Names of the members that the client service leads to."""
        slices = self.kube.json("get", "endpointslices", "-l", f"kubernetes.io/service-name={self.statefulset}")["items"]
        return {endpoint["targetRef"]["name"] for one in slices for endpoint in one["endpoints"] or [] if endpoint["conditions"]["ready"]}

    def roles(self, ordinal=0):
        """The roles by name, as one member sees them."""
        rows = json.loads(self.exec(ordinal, "members", "--output", "json").stdout)
        return {row["name"]: row["role"] for row in rows}

    def wait_voters(self, count, seconds):
        def are_voters():
            roles = self.roles()
            wanted = sorted(f"{self.statefulset}-{i}" for i in range(count))
            is_whole = sorted(roles) == wanted and sorted(roles.values()) == sorted(["leader"] + ["follower"] * (count - 1))
            return roles if is_whole else None
        started = time.monotonic()
        wait_for(f"{count} voters and nobody else", are_voters, seconds)
        return time.monotonic() - started


def clear(chart):
    """Removes the namespace, whoever made it."""
    chart.kubectl("delete", "namespace", chart.kube.namespace, "--ignore-not-found", "--timeout=120s", seconds=130)
