"""Runs helm on the chart, and a server that stands for the cluster where templates look things up."""
import base64
import concurrent.futures
import gzip
import http.server
import json
import os
import pathlib
import subprocess
import tempfile
import threading
import urllib.parse

import yaml

# yaml.safe_load then parses with libyaml, which is ten times as fast.
yaml.SafeLoader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

ROOT = pathlib.Path(__file__).resolve().parents[2]
CHART = ROOT / "helm" / "whitewater"
HELM = ROOT / ".deps" / "helm"
NEWEST = "1.34.0"
RELEASE, NAMESPACE = "ww", "kv"
# For every program that these tests start. ./dev check runs them at the lowest priority, so they may wait for all of its scenarios.
SECONDS_MAX = 1800
SELECTOR = {"app.kubernetes.io/component": "member", "app.kubernetes.io/instance": RELEASE, "app.kubernetes.io/name": "whitewater"}
MADE = "2026-01-02T03:04:05Z"  # the StatefulSet of the cluster that is looked at


class Refused(Exception):
    """helm ended with an error; the text is its stderr."""


def helm(*arguments, kubeconfig="/dev/null"):
    # The folders for repositories and plugins are nobody's, so that what this user has installed does not matter.
    with tempfile.TemporaryDirectory() as home:
        environment = {"HOME": home, "PATH": "/usr/bin:/bin", "KUBECONFIG": str(kubeconfig), "GOGC": "1000"}
        done = subprocess.run([str(HELM), *arguments], capture_output=True, text=True, timeout=SECONDS_MAX, env=environment)
    if done.returncode != 0:
        raise Refused(done.stdout + done.stderr)
    return done.stdout


def template(*arguments, kube=NEWEST, kubeconfig="/dev/null"):
    return helm("template", RELEASE, str(CHART), "--namespace", NAMESPACE, "--kube-version", kube, *arguments, kubeconfig=kubeconfig)


def with_values(values):
    """The arguments that set some values, for one run: a JSON object is YAML too."""
    return [part for key, value in values.items() for part in ("--set-json", f"{key}={json.dumps(value)}")]


def in_parallel(function, items):
    """The results in the order of the items. Most of a run of helm is waiting for its start."""
    with concurrent.futures.ThreadPoolExecutor(max_workers=os.cpu_count() or 1) as pool:
        return list(pool.map(function, items))


def list_of(kind, *resources):
    return {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": kind,
            "resources": [{"name": plural, "singularName": "", "namespaced": True, "kind": name, "verbs": ["get", "list"]}
                          for plural, name in resources]}


def release_record(revision, status):
    """A revision as helm stores it in a Secret."""
    chart = {"metadata": {"name": "whitewater", "version": "0.1.0", "apiVersion": "v2"}, "templates": [], "values": {}}
    release = {"name": RELEASE, "namespace": NAMESPACE, "version": revision, "info": {"status": status}, "chart": chart, "config": {}, "manifest": ""}
    packed = base64.b64encode(gzip.compress(json.dumps(release).encode()))
    return {"apiVersion": "v1", "kind": "Secret", "type": "helm.sh/release.v1", "data": {"release": base64.b64encode(packed).decode()},
            "metadata": {"name": f"sh.helm.release.v1.{RELEASE}.v{revision}", "namespace": NAMESPACE, "creationTimestamp": MADE,
                         "labels": {"name": RELEASE, "owner": "helm", "status": status, "version": str(revision)}}}


def volume_claim(name, created=MADE):
    return {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": name, "namespace": NAMESPACE, "creationTimestamp": created}}


def pod(name, created=MADE, ready="False", changed=None):
    """`changed`: when it became ready or stopped being so; never, if it is not stated."""
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "namespace": NAMESPACE, "creationTimestamp": created},
            "status": {"startTime": created, "conditions": [{"type": "Ready", "status": ready, "lastTransitionTime": changed or created}]}}


def selected(items, query):
    """Those that the request's labels choose."""
    wanted = [part.split("=") for part in urllib.parse.parse_qs(query).get("labelSelector", [""])[0].split(",") if part]
    return [one for one in items if all(one["metadata"].get("labels", {}).get(key) == value for key, value in wanted)]


class Cluster:
    """Answers what `lookup` asks: which kinds there are, one StatefulSet, its options, pods, volume claims, helm's records. `is_old`: installed by a
    chart that told the number of founders by the environment. `remembered`: what the chart has written at the StatefulSet, `made`: since when that exists."""

    def __init__(self, replicas=None, expect="3", claims=(), size="10Gi", log_size=None, is_old=False, ready=None, remembered=None, pods=(),
                 revisions=("deployed",), options=None, claim=None, spec=None, generation=None, budget=None, made=MADE, managers=()):
        core = [("configmaps", "ConfigMap"), ("persistentvolumeclaims", "PersistentVolumeClaim"), ("pods", "Pod"), ("secrets", "Secret"),
                ("serviceaccounts", "ServiceAccount"), ("services", "Service")]
        others = {"apps/v1": [("statefulsets", "StatefulSet"), ("deployments", "Deployment")], "batch/v1": [("jobs", "Job")],
                  "policy/v1": [("poddisruptionbudgets", "PodDisruptionBudget")],
                  "networking.k8s.io/v1": [("networkpolicies", "NetworkPolicy")],
                  "rbac.authorization.k8s.io/v1": [("roles", "Role"), ("rolebindings", "RoleBinding")]}
        versions = {group: [{"groupVersion": group, "version": "v1"}] for group in others}
        self.objects = {
            "/version": {"major": "1", "minor": "34", "gitVersion": "v1.34.0"},
            "/api": {"kind": "APIVersions", "versions": ["v1"]},
            "/apis": {"kind": "APIGroupList", "apiVersion": "v1", "groups": [
                {"name": group.split("/")[0], "versions": version, "preferredVersion": version[0]} for group, version in versions.items()]},
            "/api/v1": list_of("v1", *core), **{f"/apis/{group}": list_of(group, *kinds) for group, kinds in others.items()},
        }
        self.add("secrets", *(release_record(i + 1, status) for i, status in enumerate(revisions)))
        self.add("persistentvolumeclaims", *(one if isinstance(one, dict) else volume_claim(one) for one in claims))
        self.add("pods", *pods)
        self.objects[f"/api/v1/namespaces/{NAMESPACE}/services"] = {"kind": "ServiceList", "apiVersion": "v1", "metadata": {}, "items": []}
        if replicas is None:
            return
        self.add("secrets", {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "ww-whitewater-members-a", "namespace": NAMESPACE}})
        self.add("services", {"apiVersion": "v1", "kind": "Service", "metadata": {
            "name": "ww-whitewater-headless", "namespace": NAMESPACE, "creationTimestamp": MADE}})
        if budget:  # when the members were last all ready, or stopped being so
            self.add("poddisruptionbudgets", {
                "apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "spec": {"maxUnavailable": 1},
                "metadata": {"name": "ww-whitewater", "namespace": NAMESPACE, "creationTimestamp": MADE},
                "status": {"conditions": [{"type": "DisruptionAllowed", "status": "False", "lastTransitionTime": budget}]}}, group="/apis/policy/v1")
        founders = {"bootstrap_expect": int(expect), "bootstrap_single": expect == "1"}
        settings = {"log_level": "info"} if is_old else founders
        name = "ww-whitewater-live" if options is None else "ww-whitewater"
        self.add("configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "namespace": NAMESPACE},
                                "data": {"config.json": json.dumps({**settings, **(options or {})})}})
        environment = [{"name": "WHITEWATER_BOOTSTRAP_EXPECT", "value": expect}] if is_old else []
        template = {"spec": {"containers": [{"name": "side"}, {"name": "whitewater", "env": environment}],
                             "volumes": [{"name": "settings", "configMap": {"name": name}}]}}
        remembered = {"revision": len(revisions), "replicas": replicas} if remembered is None else remembered
        self.add("statefulsets", {
            "apiVersion": "apps/v1", "kind": "StatefulSet",
            "metadata": {"name": "ww-whitewater", "namespace": NAMESPACE, "creationTimestamp": made, "generation": generation or 1,
                         "managedFields": list(managers),
                         "annotations": {"whitewater.io/scale": json.dumps(remembered)} if remembered else {}},
            "spec": {"replicas": replicas, "template": template, "selector": {"matchLabels": SELECTOR}, "serviceName": "ww-whitewater-headless",
                     "podManagementPolicy": "Parallel",
                     "volumeClaimTemplates": [
                {"metadata": {"name": name, "labels": SELECTOR},
                 "spec": {"accessModes": ["ReadWriteOnce"], "volumeMode": "Filesystem", "resources": {"requests": {"storage": storage}}, **(claim or {})}}
                for name, storage in (("data", size), ("log", log_size)) if storage], **(spec or {})},
            "status": {"readyReplicas": replicas if ready is None else ready, "updatedReplicas": replicas}}, group="/apis/apps/v1")

    def add(self, plural, *objects, group="/api/v1"):
        folder = f"{group}/namespaces/{NAMESPACE}/{plural}"
        for one in objects:
            self.objects[f"{folder}/{one['metadata']['name']}"] = one
        for one in objects:
            self.objects.setdefault(folder, {"kind": one["kind"] + "List", "apiVersion": one["apiVersion"], "metadata": {}, "items": []})["items"].append(one)

    def __enter__(self):
        objects = self.objects

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True  # or each answer waits 40 ms: it is written in two parts

            def do_GET(self):  # noqa: N802, the name that http.server calls
                path, _, query = self.path.partition("?")
                found = objects.get(path)
                if found and "items" in found:
                    found = {**found, "items": selected(found["items"], query)}
                body = json.dumps(found or {"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "NotFound",
                                            "code": 404}).encode()
                self.send_response(200 if found else 404)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()  # shutdown waits for this interval
        self.folder = tempfile.TemporaryDirectory()
        self.kubeconfig = pathlib.Path(self.folder.name) / "kubeconfig"
        port = self.server.server_address[1]
        self.kubeconfig.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "fake",
            "contexts": [{"name": "fake", "context": {"cluster": "fake", "user": "fake"}}], "users": [{"name": "fake", "user": {}}],
            "clusters": [{"name": "fake", "cluster": {"server": f"http://127.0.0.1:{port}"}}]}))
        return self

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()
        self.folder.cleanup()

    def upgrade(self, *arguments):
        return template("--dry-run=server", "--is-upgrade", *arguments, kubeconfig=self.kubeconfig)

    def helm(self, command, *arguments):
        """`install` or `upgrade` with everything but the changes, so with the release's own revision. A map: notes, hooks, manifest."""
        return json.loads(helm(command, RELEASE, str(CHART), "--namespace", NAMESPACE, "--dry-run=server", "--disable-openapi-validation",
                               "--take-ownership", "--output", "json", *arguments, kubeconfig=self.kubeconfig))

    def notes(self, *arguments, command="upgrade"):
        return self.helm(command, *arguments)["info"]["notes"]
