"""kubectl, docker and time, each call with a limit. Knows one cluster, the one that KUBECONFIG names, and one namespace of it."""
import atexit
import contextlib
import datetime
import functools
import http.client
import json
import os
import socket
import subprocess
import tempfile
import time

STARTED = time.monotonic()
OURS = "whitewater.io/test"  # a label of the namespaces and the client pods that these tests make
CONTROL_PLANE = "node-role.kubernetes.io/control-plane"
ON_CONTROL_PLANE = {"tolerations": [{"key": CONTROL_PLANE, "operator": "Exists"}],
                    "affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [
                        {"weight": 100, "preference": {"matchExpressions": [{"key": CONTROL_PLANE, "operator": "Exists"}]}}]}}}


class Failure(Exception):
    """Something did not hold, or a tool failed; the text says what was seen."""


class Skip(Exception):
    """The cluster does not allow what a step needs; the text says why."""


def say(text):
    print(f"{time.monotonic() - STARTED:7.1f} s  {text}", flush=True)


def check(condition, text):
    if not condition:
        raise Failure(text)


def run(command, seconds, check=True, stdin=None, environment=None):
    """A tool, to its end or to the limit. Raises Failure with the end of its output unless told not to check."""
    done = subprocess.run(command, input=stdin, stdin=None if stdin is not None else subprocess.DEVNULL, capture_output=True, text=True,
                          errors="replace", timeout=seconds, env={**os.environ, **(environment or {})})
    if check and done.returncode != 0:
        raise Failure(f"{' '.join(command[:8])}: exit code {done.returncode}: {(done.stderr or done.stdout).strip()[-800:]}")
    return done


def wait_for(what, probe, seconds, interval=0.5):
    """The first thing that is true; what raises Failure or a time-out is tried again until the limit, and is in the message then."""
    deadline, last = time.monotonic() + seconds, None
    while time.monotonic() < deadline:
        try:
            last = probe()
            if last:
                return last
        except (Failure, subprocess.TimeoutExpired) as error:
            last = error
        time.sleep(interval)
    raise Failure(f"{what}: not within {seconds} s; last seen: {str(last)[-600:]}")


def sleep_aloud(what, seconds):
    deadline = time.monotonic() + seconds
    while (left := deadline - time.monotonic()) > 0:
        say(f"    {what}, {left:.0f} s to go")
        time.sleep(min(left, 20))


def unix_seconds(rfc3339):
    return datetime.datetime.fromisoformat(rfc3339).timestamp()


@functools.cache
def proxy_socket(context):
    """With one `kubectl proxy`, a call costs a request and not a process. Other users of this machine cannot open its socket."""
    folder = tempfile.TemporaryDirectory()
    path = f"{folder.name}/proxy"
    proxy = subprocess.Popen(["kubectl", "--context", context, "proxy", f"--unix-socket={path}"],
                             stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    atexit.register(folder.cleanup)
    atexit.register(proxy.terminate)
    wait_for("kubectl proxy listens", lambda: os.path.exists(path), 60, 0.05)
    return path


class Kube:
    def __init__(self, namespace, selector=""):
        """`selector`: labels of the pods that are looked at; empty: all of the namespace."""
        self.namespace, self.selector = namespace, selector
        self.context = run(["kubectl", "config", "current-context"], 30).stdout.strip()
        self.kind_name = self.context.removeprefix("kind-") if self.context.startswith("kind-") else None

    def kubectl(self, *arguments, seconds=30, check=True, stdin=None):
        return run(["kubectl", "--context", self.context, "-n", self.namespace, f"--request-timeout={seconds}s", *arguments], seconds + 10,
                   check=check, stdin=stdin)

    def json(self, *arguments, **more):
        return json.loads(self.kubectl(*arguments, "-o", "json", **more).stdout)

    def exec(self, pod, *command, seconds=20, check=True):
        return self.kubectl("exec", pod, "-c", "whitewater", "--", *command, seconds=seconds, check=check)

    def apply(self, manifest, *arguments):
        """`manifest` is YAML text or one object. A warning of the API server is a failure."""
        done = self.kubectl("apply", "-f", "-", *arguments, stdin=manifest if isinstance(manifest, str) else json.dumps(manifest), seconds=60)
        check("Warning" not in done.stderr, f"the API server warns: {done.stderr.strip()}")
        return done.stdout

    def request(self, path, message=None, seconds=30):
        """Status and body of the answer for a path below the namespace. A message makes it a POST."""
        with contextlib.closing(http.client.HTTPConnection("localhost")) as connection:
            connection.sock = socket.socket(socket.AF_UNIX)
            connection.sock.settimeout(seconds)
            try:
                connection.sock.connect(proxy_socket(self.context))
                method, body = ("GET", None) if message is None else ("POST", json.dumps(message))
                connection.request(method, f"/api/v1/namespaces/{self.namespace}/{path}", body)
                answer = connection.getresponse()
                return answer.status, answer.read().decode(errors="replace")
            except (OSError, http.client.HTTPException) as error:
                raise Failure(f"{path}: {error!r}") from None

    def ask(self, path, message=None, seconds=30):
        """The JSON of an answer that must be a success."""
        status, body = self.request(path, message, seconds)
        check(status == 200, f"{path}: {status} {body[:2000]}")
        return json.loads(body)

    def pods(self):
        """By name."""
        return {pod["metadata"]["name"]: pod for pod in self.ask(f"pods?labelSelector={self.selector}")["items"]}

    def phase(self, pod):
        return self.ask(f"pods/{pod}")["status"]["phase"]

    def start_pod(self, name, image, command, volume=None, **spec):
        """A client's pod that Pod Security `restricted` admits, with `volume` at /files. Returns when it has started."""
        container = {"name": "whitewater", "image": image, "imagePullPolicy": "IfNotPresent", "command": [str(word) for word in command],
                     "resources": {"requests": {"cpu": "100m"}}, "volumeMounts": [{"name": "files", "mountPath": "/files"}],
                     "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}}
        security = {"runAsNonRoot": True, "runAsUser": 10001, "runAsGroup": 10001, "seccompProfile": {"type": "RuntimeDefault"}}
        self.apply({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": {"app": name, OURS: "yes"}},
                    "spec": {"restartPolicy": "Never", "terminationGracePeriodSeconds": 0, "automountServiceAccountToken": False,
                             "securityContext": security, "containers": [container],
                             "volumes": [{"name": "files", **(volume or {"emptyDir": {}})}], **spec}})
        wait_for(f"the pod {name} starts", lambda: self.phase(name) != "Pending", 100, 0.1)

    def make_namespace(self):
        """A new, empty namespace with Pod Security `restricted`."""
        self.remove_namespace()
        labels = {OURS: "yes", **{f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")}}
        self.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.namespace, "labels": labels}})
        wait_for("the namespace admits pods", lambda: self.ask("serviceaccounts/default"), 60)

    def remove_namespace(self):
        found = self.kubectl("get", "namespace", self.namespace, "--ignore-not-found", "-o", "json").stdout
        if found:
            check(OURS in json.loads(found)["metadata"]["labels"],
                  f"the tests need the namespace {self.namespace}, and did not make the one that exists: delete it, or use another cluster")
            say(f"removing the namespace {self.namespace} and its volumes")
            self.kubectl("delete", "namespace", self.namespace, seconds=180)

    def logs(self, pod, container="whitewater", seconds=20):
        return self.kubectl("logs", pod, "-c", container, seconds=seconds).stdout.splitlines()

    def nodes(self):
        return self.json("get", "nodes")["items"]

    def control_plane(self):
        """The name of the control plane node, which is its container's name with kind."""
        return next((node["metadata"]["name"] for node in self.nodes() if CONTROL_PLANE in node["metadata"]["labels"]), None)

    def is_answering(self):
        try:
            return run(["kubectl", "--context", self.context, "get", "--raw", "/readyz", "--request-timeout=3s"], 8, check=False).returncode == 0
        except subprocess.TimeoutExpired:
            return False

    def keep(self, path, *arguments):
        """What kubectl says, in a file. Never raises."""
        try:
            done = self.kubectl(*arguments, seconds=20, check=False)
            path.write_text(done.stdout + done.stderr)
        except (subprocess.TimeoutExpired, OSError) as error:
            path.write_text(f"{error}\n")

    def diagnose(self, folder):
        """Everything that explains a failure, one file each. Never raises."""
        folder.mkdir(parents=True, exist_ok=True)
        self.keep(folder / "pods.txt", "get", "pods", "-A", "-o", "wide")
        self.keep(folder / "objects.yaml", "get", "statefulset,job,service,endpointslices,pvc", "-o", "yaml")
        self.keep(folder / "events.txt", "get", "events", "--sort-by=.lastTimestamp")
        self.keep(folder / "describe.txt", "describe", "pods")
        with contextlib.suppress(Failure):
            for pod in self.ask("pods")["items"]:
                name = pod["metadata"]["name"]
                self.keep(folder / f"{name}.log", "logs", name, "--all-containers", "--prefix=false")
                if "statefulset.kubernetes.io/pod-name" in pod["metadata"].get("labels", {}):
                    self._keep_member(folder, name)
        return folder

    def _keep_member(self, folder, name):
        inside = ("exec", name, "-c", "whitewater", "--")
        self.keep(folder / f"{name}.previous.log", "logs", name, "-c", "whitewater", "--previous")
        self.keep(folder / f"{name}.members.txt", *inside, "whitewater", "members")
        self.keep(folder / f"{name}.history.txt", *inside, "whitewater", "membership", "history")
        self.keep(folder / f"{name}.healthz.json", *inside, "wget", "-qO-", "http://127.0.0.1:2379/healthz")
