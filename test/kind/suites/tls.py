"""TLS and users with the Helm chart on a real cluster. A client writes during each change, and no write may fail.

Each step builds on the ones before it. WHITEWATER_KIND_EARLIER_TAG names a tag of the image whitewater that has no TLS between
members. Without it, the first installation runs the present image with the last chart that had no TLS."""
import contextlib
import os

import docker_images
import tls_secrets
from kube import check, wait_for
from release import CHART, MEMBERS, PASSES, RELEASE, chart_of, flags
from steps import run_on_chart
from writer import NAME as WRITER, writing

CHART_WITHOUT_TLS = "7c24591"  # a commit
A, B, OWN = {"generated": "a"}, {"generated": "b"}, {"existingSecret": "own"}
CLIENTS_A, CLIENTS_B = f"{MEMBERS}-clients-tls-a", f"{MEMBERS}-clients-tls-b"
WITH_CERTIFICATE = "--cacert /files/ca.crt --cert /files/tls.crt --key /files/tls.key"
EXPIRY_METRICS = ("whitewater_certificate_expires_timestamp_seconds", "whitewater_peer_certificate_expires_timestamp_seconds")


def change(chart, values):
    chart.upgrade(*flags(values))
    chart.wait_rollout()
    chart.check_no_restarts()


def wait_peers(chart, state):
    wait_for(f"the cluster is {state}", lambda: all(chart.exec(i, "peers", "status").stdout.startswith(state) for i in range(3)), 60)


def metrics(chart, ordinal):
    text = chart.kube.exec(f"{MEMBERS}-{ordinal}", "wget", "-qO-", "http://127.0.0.1:2379/metrics").stdout
    return dict(line.rsplit(" ", 1) for line in text.splitlines() if line and not line.startswith("#"))


@contextlib.contextmanager
def no_write_fails(chart, during, files=None):
    """With `files`, the client uses TLS and shows a certificate."""
    if files:
        tls_secrets.write(chart, WRITER, files)
    with writing(chart, MEMBERS, WITH_CERTIFICATE if files else "", pause_seconds=0.05) as writer:
        yield
        writer.check_goes_on()
        writer.check_nothing_failed(during)


def may_write(chart, key, options):
    """As a client in the writer's pod, which has no credentials of members."""
    put = ("whitewater", "put", key, "x", "--endpoints", f"{MEMBERS}:8090", "--timeout", "5s", *options.split())
    return chart.kube.exec(WRITER, *put, check=False).returncode == 0


def delete_the_leader(chart):
    chart.wait_pods(3)
    chart.kubectl("delete", "events", "--field-selector", "reason=FailedPreStopHook")
    chart.kubectl("delete", "pod", next(name for name, role in chart.roles().items() if role == "leader"), seconds=90)
    chart.wait_rollout()
    check(not chart.kube.json("get", "events", "--field-selector", "reason=FailedPreStopHook")["items"], "preStop has failed")


def install(chart):
    tag = os.environ.get("WHITEWATER_KIND_EARLIER_TAG", "1")
    docker_images.load_into(chart.kube, [f"whitewater:{tag}"])
    with chart_of(CHART_WITHOUT_TLS) as earlier:
        chart.helm("install", RELEASE, earlier, *PASSES, "--set-string", f"image.tag={tag}")
    chart.wait_voters(3, 60)


def close(chart):
    """With reused values, which lack all that the chart has got since."""
    with no_write_fails(chart, "from open to closed"):
        chart.helm("upgrade", RELEASE, str(CHART), *PASSES, "--reuse-values", "--set-string", "image.tag=1")
        chart.wait_rollout()
        wait_peers(chart, "closed")
    chart.test()


def roll_back(chart):
    """To the revision without TLS and forward again. The secret stays the same."""
    before = tls_secrets.read(chart, f"{MEMBERS}-members-a")
    with no_write_fails(chart, "a rollback, and forward again"):
        chart.exec(0, "peers", "open")
        for revision in ("1", "2"):
            chart.helm("rollback", RELEASE, revision, *PASSES)
            chart.wait_rollout()
        chart.exec(0, "peers", "close")
        wait_peers(chart, "closed")
    check(tls_secrets.read(chart, f"{MEMBERS}-members-a") == before, "the secret has changed")


def next_secret(chart):
    tls_secrets.write(chart, "own", {"secret": os.urandom(24).hex()})
    said = chart.refusal(*flags({"tls.members.secrets": [OWN]}))
    check("could not talk to" in said, f"refused for another reason: {said}")
    with no_write_fails(chart, "from one secret to the next"):
        change(chart, {"tls.members.secrets": [A, OWN]})
        change(chart, {"tls.members.secrets": [OWN]})
    wait_peers(chart, "closed")


def certificates(chart):
    """The next authorities are made and trusted on the way."""
    with no_write_fails(chart, "certificates beside the secret"):
        change(chart, {"tls.members.certificates": [A], "tls.clients.certificates": [A],
                       "tls.clients.caSecrets": [CLIENTS_A], "config.client_cert_auth": True})
    with no_write_fails(chart, "certificates alone", tls_secrets.of_client(chart, CLIENTS_A)):
        check(may_write(chart, "plain", ""), "plain text is refused too early")
        change(chart, {"tls.members.secrets": [], "tls.members.certificates": [A, B], "tls.clients.certificates": [A, B],
                       "tls.clients.caSecrets": [CLIENTS_A, CLIENTS_B], "tls.clients.refusePlainText": True})
        check(not may_write(chart, "plain", ""), "a client got in by plain text")
        check(not may_write(chart, "nameless", "--cacert /files/ca.crt"), "a client got in without a certificate")
    chart.test()


def next_authority(chart):
    old, new = tls_secrets.of_client(chart, CLIENTS_A), tls_secrets.of_client(chart, CLIENTS_B)
    with no_write_fails(chart, "certificates of the next authorities", {**old, "ca.crt": old["ca.crt"] + new["ca.crt"]}):
        change(chart, {"tls.members.certificates": [B, A], "tls.clients.certificates": [B]})
    with_old = WITH_CERTIFICATE.replace("tls.", "old.")
    with no_write_fails(chart, "the old authorities go", {**new, "old.crt": old["tls.crt"], "old.key": old["tls.key"]}):
        check(may_write(chart, "old", with_old), "the old authority is refused too early")
        change(chart, {"tls.members.certificates": [B], "tls.clients.caSecrets": [CLIENTS_B]})
        check(not may_write(chart, "old", with_old), "the old authority is still trusted")
    wait_peers(chart, "closed")


def renew(chart):
    """New keys and certificates in the same Secrets, as cert-manager writes them. No member restarts."""
    pods, before = (chart.uids(), chart.restarts()), metrics(chart, 0)
    with no_write_fails(chart, "a renewal", tls_secrets.of_client(chart, CLIENTS_B)):
        for name in (CLIENTS_B, f"{MEMBERS}-members-tls-b"):
            tls_secrets.renew(chart, name)
        chart.kubectl("annotate", "pods", "-l", chart.kube.selector, "renewed=yes")  # the kubelet then updates the volumes at once
        wait_for("all members have the new certificates",
                 lambda: all(metrics(chart, i)[name] != before[name] for i in range(3) for name in EXPIRY_METRICS), 150, interval=2)
    check((chart.uids(), chart.restarts()) == pods, "a member was restarted")


def users(chart):
    """The writer is the user of its certificate. Hooks and tests go on working, and so does the runbook for a lost password."""
    passwords = {"password": os.urandom(12).hex(), "next": os.urandom(12).hex()}
    tls_secrets.write(chart, "root", {**passwords, "jwt.key": tls_secrets.new_key()})
    for command in (f"user add {WRITER} --no-password", "role add ticks", "role grant-permission ticks readwrite tick/ --prefix",
                    f"user grant-role {WRITER} ticks"):
        chart.exec(0, *command.split())
    as_root = f"{WITH_CERTIFICATE} --user root --password-file /files/"
    with no_write_fails(chart, "users, a shrink, a deleted leader", {**tls_secrets.of_client(chart, CLIENTS_B), **passwords}):
        change(chart, {"auth.enabled": True, "auth.rootPassword.existingSecret": "root", "auth.jwt.existingSecret": "root",
                       "auth.jwt.signMethod": "ES256", "metrics.port": 2381})
        check(not may_write(chart, "other", WITH_CERTIFICATE), "a user wrote without the right")
        check(may_write(chart, "other", as_root + "password"), "root's first password is refused")
        chart.test()
        for count in (5, 3):
            chart.upgrade("--set", f"replicaCount={count}")
            chart.wait_voters(count, 120)
        delete_the_leader(chart)
        chart.kubectl("exec", "-i", f"{MEMBERS}-0", "--", "whitewater", "user", "passwd", "root", "--interactive=false", stdin=passwords["next"])
        check(may_write(chart, "other", as_root + "next"), "root's new password is refused")
        check(not may_write(chart, "other", as_root + "password"), "root's old password still works")


def turn_off(chart):
    off = {"auth.enabled": False, "tls.clients.refusePlainText": False, "tls.members.enabled": False}
    said = chart.refusal(*flags(off))
    check("whitewater peers open" in said, f"the refusal does not name the next step: {said}")
    with no_write_fails(chart, "members back to plain text", tls_secrets.of_client(chart, CLIENTS_B)):
        chart.exec(0, "auth", "disable")
        chart.exec(0, "peers", "open")
        change(chart, {**off, "tls.members.confirmRevision": int(said.split("confirmRevision=")[1].split()[0])})
    with no_write_fails(chart, "clients back to plain text"):
        change(chart, {"tls.clients.certificates": [], "tls.clients.caSecrets": [], "config.client_cert_auth": False})
    wait_peers(chart, "open")
    chart.test()


def strict_ports(chart):
    """A new release gets the strict values by an upgrade that also shrinks it. Probes, preStop, the Job and the tests go on working."""
    def ways_in():
        """From a member's own pod, where no NetworkPolicy stands in the way."""
        pod = f"{MEMBERS}-0"
        folder = f"/etc/whitewater-credentials/{CLIENTS_A}"
        as_client = f"--insecure-skip-tls-verify --cert {folder}/tls.crt --key {folder}/tls.key"
        commands = {"plain text from loopback": "env -i /usr/bin/whitewater get k --endpoints http://127.0.0.1:2379",
                    "a client on 2379": f"whitewater get k --endpoints $POD_NAME:2379 {as_client}",
                    "a client on 8090": f"whitewater get k --endpoints $POD_NAME:8090 {as_client}",
                    "a member on 2379": "whitewater get k --endpoints $POD_NAME:2379",
                    "a member on 8090": "whitewater get k --endpoints $POD_NAME:8090"}
        return {way for way, command in commands.items() if chart.kube.exec(pod, "sh", "-c", command, check=False).returncode == 0}

    chart.install_anew(*flags({"replicaCount": 4, "tls.members.secrets": [], "tls.members.certificates": [A],
                               "tls.clients": {"certificates": [A], "caSecrets": [CLIENTS_A], "refusePlainText": True}}))
    chart.exec(0, "put", "k", "v")
    check(len(ways := ways_in()) == 5, f"before the strict values only these get in: {ways}")
    with no_write_fails(chart, "strict ports", tls_secrets.of_client(chart, CLIENTS_A)):
        change(chart, {"replicaCount": 3, "separatePorts": True, "tls.clients.trustLoopback": False})
        check((ways := ways_in()) == {"a client on 2379", "a member on 8090"}, f"these get in: {ways}")
        chart.test()
        for count in (4, 3):
            chart.upgrade("--set", f"replicaCount={count}")
            check(len(chart.roles()) == count, f"not {count} members: {chart.roles()}")
        delete_the_leader(chart)


def withdraw(chart):
    """Revocation lists of the authorities that helm generates, which lack the usage cRLSign."""
    good, bad = (tls_secrets.of_client(chart, CLIENTS_A) for _ in range(2))
    tls_secrets.write(chart, "clients-crl", tls_secrets.revocation_list(tls_secrets.read(chart, CLIENTS_A), bad["tls.crt"]))
    tls_secrets.write(chart, "members-crl", tls_secrets.revocation_list(tls_secrets.read(chart, f"{MEMBERS}-members-tls-a")))
    with_bad = WITH_CERTIFICATE.replace("tls.", "bad.")
    with no_write_fails(chart, "revocation lists", {**good, "bad.crt": bad["tls.crt"], "bad.key": bad["tls.key"]}):
        check(may_write(chart, "bad", with_bad), "the certificate is refused too early")
        change(chart, {"tls.clients.crlSecret": "clients-crl", "tls.members.crlSecret": "members-crl"})
        check(not may_write(chart, "bad", with_bad), "a withdrawn certificate still gets in")


def render_without_a_cluster(chart):
    """The Job makes the Secrets. Neither the same render again nor another Job changes them."""
    def apply(values):
        text = chart.helm("template", RELEASE, str(CHART), "--skip-tests", *flags({"tls.clients.certificates": [A], **values}))
        chart.kube.apply(text)
        chart.kubectl("wait", "--for=condition=Complete", "jobs", "--all", "--timeout=90s", seconds=100)
        chart.wait_rollout()
        return [tls_secrets.read(chart, name) for name in (f"{MEMBERS}-members-a", CLIENTS_A)], chart.uids()

    chart.kube.make_namespace()
    first = apply({})
    wait_peers(chart, "closed")
    with no_write_fails(chart, "further renders", tls_secrets.of_client(chart, CLIENTS_A)):
        check(apply({}) == first, "the second render has changed secrets or pods")
        check(apply({"tls.members.certificates": [A]})[0] == first[0], "the second Job has changed the secrets")
        apply({"tls.members.certificates": [A], "tls.members.secrets": []})
    for account, verb in ((MEMBERS, "get"), (MEMBERS, "create"), (f"{MEMBERS}-secrets", "get")):
        answer = chart.kubectl("auth", "can-i", verb, "secrets", f"--as=system:serviceaccount:{chart.kube.namespace}:{account}", check=False)
        check(answer.stdout.strip() == "no", f"{account} may {verb} secrets")


STEPS = {step.__name__.replace("_", "-"): (step, 900) for step in (
    install, close, roll_back, next_secret, certificates, next_authority, renew, users, turn_off,
    strict_ports, withdraw, render_without_a_cluster)}


def main(parser):
    return run_on_chart("tls", parser, STEPS, without_install="render-without-a-cluster")
