"""The chart takes over from a StatefulSet of etcd with client certificates, by docs/takeover-statefulset.md, word for word.
One client writes through the Service all the time, and another keeps a gRPC connection with a watch."""
import argparse
import tempfile

import docker_images
import pages
import tls_secrets
from bench import ETCD_MANIFEST, find_etcd_image
from control_plane import STORE_IMAGE
from kube import Failure, check, run, wait_for
from release import Chart
from steps import run_on_chart
from writer import NAME as WRITER
from writer import writing

PAGE = docker_images.ROOT / "docs/takeover-statefulset.md"
CREDENTIALS = ["--cacert=/files/ca.crt", "--cert=/files/tls.crt", "--key=/files/tls.key"]
ETCD_FLAGS = ["--cert-file=/server/tls.crt", "--key-file=/server/tls.key", "--trusted-ca-file=/server/ca.crt", "--client-cert-auth",
              "--listen-metrics-urls=http://0.0.0.0:2381"]


def write_secrets(chart: Chart) -> None:
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(key := tls_secrets.new_key())
        file.flush()
        authority = {"ca.key": key, "ca.crt": run(["openssl", "req", "-x509", "-key", file.name, "-subj", "/CN=etcd-ca"], 30).stdout}
    # etcd's JSON gateway shows the server's certificate to the server itself.
    names = f"subjectAltName=DNS:etcd,DNS:*.etcd-headless,DNS:*.etcd-headless.{chart.kube.namespace}.svc,IP:127.0.0.1,IP:0.0.0.0"
    names += "".join(f",DNS:etcd-{i}.etcd-headless" for i in range(3))
    tls_secrets.write(chart, "etcd-server", tls_secrets.issue(authority, "etcd", names, "extendedKeyUsage=serverAuth,clientAuth"))
    for name in ("etcd-client", WRITER):
        tls_secrets.write(chart, name, tls_secrets.issue(authority, name, "extendedKeyUsage=clientAuth"))


def start_etcd(chart: Chart) -> None:
    """The benchmark's manifest, with TLS for clients."""
    text = ETCD_MANIFEST.read_text().replace('"IMAGE"', find_etcd_image(chart.kube.nodes())).replace("NAMESPACE", chart.kube.namespace)
    for old, new in (("client-urls=http:", "client-urls=https:"), ("port: client}", "port: 2381}"),
                     ("- --log-level=warn", "\n            ".join(f"- {flag}" for flag in ETCD_FLAGS)),
                     ("mountPath: /var/lib/etcd}", "mountPath: /var/lib/etcd}\n            - {name: server, mountPath: /server}\n"
                      "      volumes: [{name: server, secret: {secretName: etcd-server}}]")):
        check(old in text, f"{ETCD_MANIFEST.name} lacks {old!r}")
        text = text.replace(old, new)
    chart.kube.apply(text)
    chart.kubectl("rollout", "status", "statefulset", "etcd", "--timeout=200s", seconds=210)


def start_watcher(chart: Chart) -> None:
    docker_images.load_into(chart.kube, [STORE_IMAGE])
    container = {"name": "watch", "image": STORE_IMAGE, "imagePullPolicy": "IfNotPresent", "volumeMounts": [{"name": "files", "mountPath": "/files"}],
                 "command": ["etcdctl", "--endpoints=https://etcd:2379", *CREDENTIALS, "watch", "--prefix", "tick/"],
                 "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}}
    pod = {"containers": [container], "volumes": [{"name": "files", "secret": {"secretName": "etcd-client"}}], "enableServiceLinks": False,
           "terminationGracePeriodSeconds": 1,
           "securityContext": {"runAsNonRoot": True, "runAsUser": 10001, "seccompProfile": {"type": "RuntimeDefault"}}}
    labels = {"app": "app"}
    chart.kube.apply({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "app"},
                      "spec": {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}})


def check_watcher_sees_writes(chart: Chart) -> None:
    def seen() -> int:
        return chart.kubectl("logs", "deployment/app").stdout.count("PUT")
    before = wait_for("the watcher sees writes", seen, 90)
    wait_for("the watcher sees new writes", lambda: seen() > before, 30)


def install(chart: Chart) -> None:
    write_secrets(chart)
    start_etcd(chart)
    start_watcher(chart)


def take_over(chart: Chart) -> None:
    values, standby, *scripts = pages.scripts_of(PAGE)
    follow, switch, restart, promote, stop, remove = (script.splitlines() for script in scripts)
    with pages.shell_of(chart) as shell, writing(chart, "https://etcd", " ".join(CREDENTIALS), 0.1, port=2379) as writer:
        (shell.folder / "values.yaml").write_text(values)
        (shell.folder / "standby.yaml").write_text(standby)
        check_watcher_sees_writes(chart)
        shell.run(follow + switch)
        try:
            shell.run(promote)
        except Failure as refusal:
            check("watchers are at the source: 1" in str(refusal), f"the check does not find the client that was not restarted: {refusal}")
        else:
            raise Failure("the standby was promoted beside a watcher at etcd")
        shell.run(restart + promote + stop + remove)
        chart.kubectl("rollout", "status", "statefulset", chart.statefulset, "--timeout=300s", seconds=310)
        writer.check_goes_on()
        check_watcher_sees_writes(chart)
        writer.check_nothing_failed("the takeover")
        for flags in (["--endpoints=http://etcd:2379"], ["--endpoints=https://etcd:2379", CREDENTIALS[0]]):
            done = chart.kube.exec(WRITER, "whitewater", "get", "--prefix", "tick/", "--timeout=3s", *flags, check=False)
            check(done.returncode != 0 and "tick/" not in done.stdout, f"a client without a certificate reads: {flags}")


def main(parser: argparse.ArgumentParser) -> int:
    return run_on_chart("takeover-chart", parser, {"install": (install, 500), "take-over": (take_over, 1200)}, None)
