"""What the suites undo-chart and undo-kubeadm share: a namespace is deleted, and docs/runbooks/deleted-namespace.md brings it back."""
import contextlib
import json
import re
import threading
import time

import pages
from docker_images import ROOT
from kube import Failure, check, say, wait_for

PAGE = ROOT / "docs/runbooks/deleted-namespace.md"
KUBEADM, CHART = 0, 1  # the page's first blocks
KINDS = "deployments,replicasets,secrets,configmaps,services,serviceaccounts,roles,widgets"
WATCHED_SECONDS = 120
SHOP = "widgets"  # the namespace is named like the custom resource, which other namespaces have too
WIDGETS = {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "widgets.example.com"},
           "spec": {"group": "example.com", "scope": "Namespaced", "names": {"plural": "widgets", "kind": "Widget"}, "versions": [
               {"name": "v1", "served": True, "storage": True,
                "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}


class Operator:
    """`bash` runs a script with some input where the runbook is followed, and returns its output."""

    def __init__(self, bash, variant):
        blocks = pages.scripts_of(PAGE)
        self.bash, self.beginning = bash, blocks[variant]
        self.history, self.set_point, self.stop, self.undo, self.look, self.start = blocks[2:]
        self.history = self.history.replace("ns=shop", f"ns={SHOP}")
        self.variables = self.history.splitlines()[0]

    def run(self, script, stdin=""):
        return self.bash(f"set -e -o pipefail\n{self.beginning}{self.variables}\n{script}", stdin)

    def step(self, script, stdin=""):
        said = self.run(script, stdin)
        say(f"  $ {script.splitlines()[-1].strip()}" + "".join(f"\n    {line}" for line in said.splitlines() if not line.startswith("    /")))
        return said

    def create(self, namespace, *objects):
        return json.loads(self.run(f"kubectl -n {namespace} create -f - -o json", json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})))

    def items(self, kinds, namespace=SHOP):
        return json.loads(self.run(f"kubectl -n {namespace} get {kinds} -o json"))["items"]

    def objects(self):
        """All that the undo must keep of each."""
        found = [*self.items(KINDS), json.loads(self.run("kubectl get namespace $ns -o json"))]
        return {(one["kind"], one["metadata"]["name"]): (
            [one["metadata"].get(field) for field in ("uid", "ownerReferences", "deletionTimestamp", "creationTimestamp")],
            one.get("spec"), one.get("data")) for one in found}

    def pods(self):
        return {pod["metadata"]["uid"]: pod["metadata"]["ownerReferences"][0]["uid"] for pod in self.items("pods")}


def fill_shop(operator, is_stuck):
    operator.create("default", WIDGETS)
    operator.run("""kubectl wait crd/widgets.example.com --for=condition=Established
        for name in $ns ${ns}2 others; do kubectl create namespace $name; done
        for name in web worker; do kubectl -n $ns create deployment $name --image=localhost/none --replicas=2; done
        for name in a b c; do kubectl -n $ns create secret generic $name --from-literal=password=$RANDOM; done
        kubectl -n $ns expose deployment web --port=80
        kubectl -n $ns create role reader --verb=get --resource=pods
        kubectl -n ${ns}2 create secret generic old""")
    widget = {"apiVersion": "example.com/v1", "kind": "Widget", "spec": {"size": 3},
              "metadata": {"name": "owner", "finalizers": ["example.com/stuck"] if is_stuck else []}}
    owner = {"apiVersion": "example.com/v1", "kind": "Widget", "name": "owner", "uid": operator.create(SHOP, widget)["metadata"]["uid"]}
    operator.create(SHOP, {**widget, "metadata": {"name": "dependent", "ownerReferences": [owner]}})
    operator.create(SHOP, {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "dependent", "ownerReferences": [owner]}})
    for name in ("retired", "resized"):
        operator.create(f"{SHOP}2", {**widget, "metadata": {"name": name}})
    wait_for("the controllers have made pods", lambda: len(operator.pods()) == 4, 120, 2)


@contextlib.contextmanager
def writing_elsewhere(operator):
    """Afterwards every object that it has created is there, and no write has failed."""
    created, failures, is_over = set(), [], threading.Event()

    def write():
        for number in range(100_000):
            if is_over.wait(0.5):
                return
            try:
                created.add(operator.run(f"kubectl -n others create secret generic s{number} -o jsonpath={{.metadata.uid}}"))
            except Failure as failure:
                failures.append(failure)
    thread = threading.Thread(target=write, daemon=True)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()
    found = {one["metadata"]["uid"] for one in operator.items("secrets", "others")}
    check(not failures and len(created) > 20 and found == created, f"{len(found)} of {len(created)} other writes are there; {failures[:1]}")
    say(f"  all {len(created)} writes to another namespace are there")


def delete_and_bring_back(operator, is_stuck):
    """`is_stuck`: a finalizer keeps the namespace terminating. Otherwise it is gone, and the operator's first point is too late."""
    fill_shop(operator, is_stuck)
    before, old_pods = operator.objects(), operator.pods()
    with writing_elsewhere(operator):
        operator.run(f"kubectl delete namespace $ns --wait={str(not is_stuck).lower()}; kubectl -n ${{ns}}2 delete secret/old widget/retired")
        operator.run("""kubectl -n ${ns}2 patch widget/resized --type=merge -p '{"spec": {"size": 4}}'""")
        wait_for("its objects are gone", lambda: len(operator.items(f"{KINDS},pods")) == is_stuck, 120, 2)
        time.sleep(3)  # the backup is a moment behind
        operator.run("ww compact current")

        changes = [int(revision) for revision in re.findall(r"(?m)^(\d+) +\S+ +changed", operator.step(operator.history))]
        operator.step(operator.stop)
        for first_line in changes[:1] if is_stuck else (changes[-1], changes[0]):
            said = operator.step(operator.set_point.replace("90210", str(first_line - 1)) + operator.undo, "y\n")
            check("from /backup" in said, "the history was not compacted")
            phase = "Active" if first_line == changes[0] else "Terminating"
            check(phase in operator.step(operator.look), f"the namespace is not {phase}")
        operator.step(operator.start)

        wait_for("the controllers have made new pods", lambda: len(operator.pods()) == 4, 180, 2)
        time.sleep(WATCHED_SECONDS)
    after, new_pods = operator.objects(), operator.pods()
    check(after == before, f"these differ: {[name for name in {*before, *after} if before.get(name) != after.get(name)]}")
    check(sorted(new_pods.values()) == sorted(old_pods.values()) and not new_pods.keys() & old_pods.keys(), f"the pods are {new_pods}")
    check(not operator.items("secrets", f"{SHOP}2"), "a key of another namespace has come back")
    widgets = [(one["metadata"]["name"], one["spec"]["size"]) for one in operator.items("widgets", f"{SHOP}2")]
    check(widgets == [("resized", 4)], f"another namespace has the widgets {widgets}")
    cached = json.loads(operator.run(f"kubectl get --raw '/api/v1/namespaces/{SHOP}/secrets?resourceVersion=0'"))["items"]
    check(len(cached) == 3, "the API server's cache has not followed")
    say(f"  {len(after)} objects have their UIDs and owners, {WATCHED_SECONDS} s after the controllers have started")
