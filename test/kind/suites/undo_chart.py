"""A control plane that runs as pods keeps its state in the chart's release. One of its namespaces is deleted, and comes back by
docs/runbooks/deleted-namespace.md, word for word.

Its kube-apiserver and kube-controller-manager have the images of the cluster's own."""
import argparse
import json
import re

import deleted_namespace
import pages
import steps
from kube import run, wait_for
from release import Chart

TOKEN = "administrator"
CONFINED = {"runAsNonRoot": True, "runAsUser": 10001, "allowPrivilegeEscalation": False, "seccompProfile": {"type": "RuntimeDefault"},
            "capabilities": {"drop": ["ALL"], "add": ["NET_BIND_SERVICE"]}}


def kubeconfig_of(server: str) -> dict:
    return {"apiVersion": "v1", "kind": "Config", "current-context": "guest", "users": [{"name": "guest", "user": {"token": TOKEN}}],
            "clusters": [{"name": "guest", "cluster": {"server": f"https://{server}", "insecure-skip-tls-verify": True}}],
            "contexts": [{"name": "guest", "context": {"cluster": "guest", "user": "guest"}}]}


def component(chart: Chart, name: str, *flags: str) -> dict:
    image = chart.kube.json("-n", "kube-system", "get", "pods", "-l", f"component={name}")["items"][0]["spec"]["containers"][0]["image"]
    container = {"name": name, "image": image, "command": [name, *flags], "securityContext": CONFINED,
                 "volumeMounts": [{"name": "keys", "mountPath": "/keys"}, {"name": "made", "mountPath": "/made"}]}
    pod = {"containers": [container], "automountServiceAccountToken": False,
           "volumes": [{"name": "keys", "secret": {"secretName": "guest"}}, {"name": "made", "emptyDir": {}}]}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name},
            "spec": {"selector": {"matchLabels": {"component": name}}, "template": {"metadata": {"labels": {"component": name}}, "spec": pod}}}


def install(chart: Chart) -> None:
    chart.install_anew("--set", "backup.enabled=true")
    keys = {"accounts": run(["openssl", "genrsa", "2048"], 30).stdout, "tokens": f"{TOKEN},admin,1,system:masters\n",
            "kubeconfig": json.dumps(kubeconfig_of("guest:6443"))}
    items = [{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "guest"}, "stringData": keys},
             {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "guest"},
              "spec": {"selector": {"component": "kube-apiserver"}, "ports": [{"port": 6443}]}},
             component(chart, "kube-apiserver", f"--etcd-servers=http://{chart.service}", "--cert-dir=/made", "--token-auth-file=/keys/tokens",
                       "--service-account-key-file=/keys/accounts", "--service-account-signing-key-file=/keys/accounts",
                       "--service-account-issuer=test", "--service-cluster-ip-range=10.0.0.0/24", "--endpoint-reconciler-type=none"),
             component(chart, "kube-controller-manager", "--kubeconfig=/keys/kubeconfig", "--service-account-private-key-file=/keys/accounts",
                       "--leader-elect=false", "--secure-port=0", "--flex-volume-plugin-dir=/made")]
    chart.kubectl("apply", "-f", "-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
    # Only its controller manager makes this account.
    wait_for("the control plane works", lambda: chart.exec(0, "get", "/registry/serviceaccounts/default/default", "--keys-only"), 240, 3)


def undo(chart: Chart) -> None:
    with pages.shell_of(chart) as shell, shell.running("kubectl port-forward service/guest :6443") as output:
        address = wait_for("the forwarded port", lambda: re.search(r"127\.0\.0\.1:\d+", output()), 30)[0]
        path = shell.folder / "config"
        host, config = json.loads(path.read_text()), kubeconfig_of(address)
        host["contexts"][0]["name"] = "host"
        path.write_text(json.dumps({**config, **{part: config[part] + host[part] for part in ("users", "clusters", "contexts")}}))

        def bash(script: str, stdin: str) -> str:
            return run(["bash", "-c", script], 300, stdin=stdin, environment=shell.environment).stdout
        deleted_namespace.delete_and_bring_back(deleted_namespace.Operator(bash, deleted_namespace.CHART), is_stuck=True)


def main(parser: argparse.ArgumentParser) -> int:
    return steps.run_on_chart("undo-chart", parser, {"install": (install, 900), "undo": (undo, 900)}, None)
