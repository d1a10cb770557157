"""The forms that run the image: docker/compose.yaml and the packaged chart. The image itself is compiled from a git URL."""
import contextlib
import json
import os
import shutil
import socket
import subprocess
import tempfile

import docker_images
from containers import IDLE, ROOT, Shell, bare_image, build
from journey import NAMES, SNAPSHOT, Installation
from kube import Failure, check, run, say, wait_for
from release import MEMBERS, RELEASE, Chart, clear

FROM_GIT = "whitewater-package-check:from-git"
UPGRADED = "whitewater-package-check:upgraded"
NOT_FOR_THE_BUILD = {"ccache", "dnsmasq-base", "etcd-client", "prometheus", "chromium", "clang-tidy-19", "libbenchmark-dev"}


@contextlib.contextmanager
def git_url():
    """The last commit, served on loopback."""
    with tempfile.TemporaryDirectory() as folder, socket.socket() as probe:
        run(["git", "init", "--quiet", "--bare", f"{folder}/whitewater.git"], 30)
        run(["git", "-C", f"{folder}/whitewater.git", "fetch", "--quiet", "--update-shallow", str(ROOT), "HEAD:refs/heads/main"], 300)
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
        probe.close()
        program = run(["git", "--exec-path"], 30).stdout.strip() + "/git-daemon"
        with subprocess.Popen([program, "--listen=127.0.0.1", f"--port={port}", f"--base-path={folder}", "--export-all"]) as daemon:
            try:
                url = f"git://127.0.0.1:{port}/whitewater.git"
                wait_for("git serves", lambda: run(["git", "ls-remote", url], 10).stdout, 30)
                yield f"{url}#main"
            finally:
                daemon.terminate()


def compile_from_git():
    """The image, and the stage in which it was compiled."""
    with git_url() as url:
        say(f"docker build {url}: 5 to 15 minutes on two cores, unless Docker has this commit in its cache")
        image, stage = build(FROM_GIT, url, seconds=3600), build(f"{FROM_GIT}-build", "--target", "build", url, seconds=3600)
    installed = set(run(["docker", "run", "--rm", "--network=none", stage, "dpkg-query", "-Wf", "${Package}\\n"], 60).stdout.split())
    check("clang-19" in installed and not installed & NOT_FOR_THE_BUILD, f"the build has installed {installed & NOT_FOR_THE_BUILD}")
    return image, stage


def next_version(image):
    return build(UPGRADED, "-", recipe=f"FROM {image}\nLABEL upgraded=yes")


def compose_program():
    if run(["docker", "compose", "version"], 30, check=False).returncode == 0:
        return ["docker", "compose"]
    if not shutil.which("docker-compose"):
        raise Failure("Docker Compose is missing. On Debian: apt-get install docker-compose")
    return ["docker-compose"]


class Compose(Installation):
    endpoints = [f"{name}:2379" for name in NAMES]

    def __init__(self, site, image):
        self.site, self.image, self.project = site, image, f"{site.name}-compose"
        self.command = [*compose_program(), "--project-name", self.project, "--file", os.fspath(ROOT / "docker/compose.yaml")]

    def compose(self, *arguments, **more):
        return run([*self.command, *arguments], 300, environment={"WHITEWATER_IMAGE": self.image}, **more).stdout

    def install(self):
        self.compose("up", "--detach")
        self.client = self.site.add("client", bare_image("client"), network=f"{self.project}_default")

    def upgrade(self):
        self.image = next_version(self.image)
        for name in NAMES:
            self.compose("up", "--detach", "--no-deps", name)
            container = self.compose("ps", "-q", name).strip()
            state = ["docker", "inspect", "--format", "{{.Config.Labels.upgraded}} {{.State.Health.Status}}", container]
            wait_for(f"{name} is upgraded and healthy", lambda: run(state, 30).stdout == "yes healthy\n", 60)

    def restore(self):
        self.client.sh(f"chmod a+r {SNAPSHOT}")
        self.compose("stop")
        for name in NAMES:
            self.compose("run", "--rm", "-T", "--no-deps", "--volume", f"{self.site.name}:/backup", "--entrypoint", "sh", name, "-ec",
                         f"rm -rf ./*; whitewater snapshot restore {SNAPSHOT}")
        self.compose("up", "--detach")

    def diagnose(self):
        return self.compose("logs", "--tail=12", check=False)

    def remove(self):
        if self.client:
            run(["docker", "rm", "--force", self.client.name], 60, check=False)
        self.compose("down", "--volumes", "--timeout=1", check=False)


class PackagedChart(Installation):
    endpoints = [f"{MEMBERS}-{i}.{MEMBERS}-headless:2379" for i in range(3)]

    def __init__(self, package, image):
        self.package, self.image, self.chart = os.fspath(package), image, Chart("whitewater-package-check")
        self.client = Shell("kubectl", "--context", self.chart.kube.context, "-n", self.chart.kube.namespace, "exec", "client", "--")

    def deploy(self, *values):
        repository, tag = self.image.rsplit(":", 1)
        values = (f"image.repository={repository}", f"image.tag={tag}", *values)
        self.chart.helm("upgrade", "--install", RELEASE, self.package, "--wait", "--timeout=200s", *(f"--set-string={value}" for value in values))

    def install(self):
        client = bare_image("client")
        docker_images.load_into(self.chart.kube, [self.image, next_version(self.image), client])
        clear(self.chart)
        self.chart.kubectl("create", "namespace", self.chart.kube.namespace)
        claim = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "snapshots"},
                 "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "client"},
               "spec": {"securityContext": {"runAsUser": 10001, "fsGroup": 10001}, "terminationGracePeriodSeconds": 0,
                        "containers": [{"name": "client", "image": client, "command": IDLE, "volumeMounts": [{"name": "b", "mountPath": "/backup"}]}],
                        "volumes": [{"name": "b", "persistentVolumeClaim": {"claimName": "snapshots"}}]}}
        self.chart.kubectl("apply", "-f", "-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": [claim, pod]}))
        self.deploy()
        self.chart.kubectl("wait", "pod/client", "--for=condition=Ready", "--timeout=100s", seconds=110)

    def upgrade(self):
        self.image = UPGRADED
        self.deploy()
        self.chart.kubectl("rollout", "status", f"statefulset/{MEMBERS}", "--timeout=200s", seconds=210)
        images = [pod["spec"]["containers"][0]["image"] for pod in self.chart.kube.pods().values()]
        check(images == [UPGRADED] * 3, f"after the upgrade the pods run {images}")

    def restore(self):
        self.chart.helm("uninstall", RELEASE, "--wait")
        self.chart.kubectl("delete", "pvc", "-l", "app.kubernetes.io/component=member", seconds=120)
        self.deploy("backup.persistence.existingClaim=snapshots", f"restore.from={SNAPSHOT}")

    def diagnose(self):
        return f"logs, descriptions and events: {self.chart.kube.diagnose(ROOT / '.run/kind/failed-package')}"

    def remove(self):
        clear(self.chart)
