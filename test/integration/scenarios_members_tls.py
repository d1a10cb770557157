"""Members that prove themselves to each other: a cluster closes, changes its secret and its certificates, and opens again, all while
clients write. Whoever lacks the credentials stays out."""
import json
import secrets
import ssl
import subprocess
import threading
import time
import urllib.request

import netns
from certificates import Authority
from harness import DEFAULTS, FAST, RAFT_PORT, ZONE, Client, Cluster, b64, check, metric, wait_for
from load import StrictWriters

SECRET = "WHITEWATER_PEER_SECRET_FILE"
BOTH_USES = "serverAuth,clientAuth"


def make_secret(context, name="secret"):
    path = context.folder / name
    path.write_text(secrets.token_hex(32) + "\n")
    return str(path)


def command(context, member, *arguments, environment=None, stdin="", code=0):
    """What `whitewater ARGUMENTS` prints, which must end with this exit code."""
    done = subprocess.run([context.binary, *map(str, arguments)], input=stdin, capture_output=True, text=True, timeout=60,
                          env={"WHITEWATER_ENDPOINTS": f"{member.address}:{RAFT_PORT}", **(environment or {})})
    check(done.returncode == code, f"whitewater {arguments}: exit code {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout + done.stderr


def restart(cluster, members=None):
    for member in members or cluster.members:
        check(member.stop() == 0, f"{member.name} does not stop well")
        member.start()
        cluster.wait_ready()


def wait_closed(members):
    wait_for("the cluster is closed", lambda: all(metric(member, "whitewater_peers_closed") == 1 for member in members), 20)


def count_lines(member, *words):
    return sum(all(word in line for word in words) for line in member.process.lines())


def wait_for_line(member, *words, seconds=20):
    wait_for(f"{member.name} logs {words}", lambda: count_lines(member, *words), seconds, interval=0.1)


def scenario_closing_and_a_new_secret(context):
    """From plain text to a secret, to the next secret and back to plain text, by rolling restarts without a failed write."""
    first, second = make_secret(context, "first"), make_secret(context, "second")
    with Cluster(context, environment=DEFAULTS) as cluster:
        cluster.start()
        member = cluster.members[0]
        wait_for_line(member, "do not prove themselves")
        with StrictWriters(cluster.members) as writers:
            cluster.environment[SECRET] = first
            restart(cluster, cluster.members[:2])
            check(command(context, member, "peers", "status").startswith("open"), "closed before the last member has the secret")
            check("whitewater-2" in command(context, member, "peers", "close", "--peer-secret-file", first, code=1), "who is missing")
            restart(cluster, cluster.members[2:])
            wait_closed(cluster.members)
            for files in (f"{first},{second}", second):
                cluster.environment[SECRET] = files
                restart(cluster)
            check(command(context, member, "peers", "status").startswith("closed"), "open after restarts")
            check("needs the secret" in command(context, member, "peers", "open", code=1), "any client opens the cluster")
            check("no secret in common" in command(context, member, "peers", "open", "--peer-secret-file", first, code=1), "the old secret")
            command(context, member, "peers", "open", "--peer-secret-file", second)
            wait_for_line(member, "audit", "PeersOpen", "done")
            cluster.environment[SECRET] = None
            restart(cluster)
        context.figure("writes during 12 restarts, none failed", writers.written())


def scenario_strangers_stay_out(context):
    """A process without the secret, or with another, is refused and both sides say why. A member of a closed cluster does not start
    without it. A new member with it gets in, and is closed too."""
    with Cluster(context, count=4, expect=3, environment={**DEFAULTS, SECRET: make_secret(context)}) as cluster:
        *members, new = cluster.members
        cluster.dns.serve(range(3))
        cluster.start(members)
        wait_closed(members)
        cluster.dns.serve(range(4))
        with StrictWriters(members):
            for secret, theirs, own in ((None, "plain text", "must use TLS"), (make_secret(context, "other"), "no secret in common", "in common")):
                new.environment[SECRET] = secret
                new.start()
                wait_for_line(members[0], theirs, '"from"')
                wait_for_line(new, "no trust", own)
                check("no trust" in command(context, new, "doctor", code=1), "doctor names the cause")
                check(new.cluster_id() is None and len(members[0].table()) == 3, "a stranger got in")
                new.kill()
        new.environment = {}
        cluster.start([new])
        wait_closed([new])
        new.kill()
        new.environment[SECRET] = None
        new.start()
        check(new.wait_exit(20) == 2 and "peers open" in new.last_lines(), f"a start without the secret: {new.last_lines()}")


class TlsWriter(threading.Thread):
    """Writes to one member after the other, each time on a new connection and with the files as they are then."""

    def __init__(self, members, authorities, own):
        super().__init__(daemon=True)
        self.members, self.authorities, self.own = members, authorities, own
        self.stopping, self.written, self.failures = threading.Event(), 0, []

    def run(self):
        end = time.monotonic() + 120
        while not self.stopping.wait(0.005) and time.monotonic() < end:
            members = self.members
            tls = ssl.create_default_context(cafile=self.authorities)
            tls.load_cert_chain(*self.own)
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
            try:
                url = f"https://{members[self.written % len(members)].address}:{RAFT_PORT}/v3/kv/put"
                opener.open(url, json.dumps({"key": b64("a")}).encode(), timeout=10).close()
                self.written += 1
            except OSError as error:
                self.failures.append(error)

    def wait_for_more(self):
        count = self.written
        wait_for("more writes", lambda: self.written > count + 6 or self.failures, 20)
        check(not self.failures, f"writes failed: {self.failures[:2]}")


def replace(path, *sources):
    path.with_suffix(".new").write_bytes(b"".join(source.read_bytes() for source in sources))
    path.with_suffix(".new").rename(path)


def scenario_all_certificates_change(context):
    """The certificates of all members and clients, and their authority, are replaced under load without a failed request."""
    old, new = Authority(context.folder, "old"), Authority(context.folder, "new")
    trusted = context.folder / "trusted.pem"
    environment = {**DEFAULTS, "WHITEWATER_TRUSTED_CA_FILE": str(trusted), "WHITEWATER_PEER_TRUSTED_CA_FILE": str(trusted)}
    with Cluster(context, environment=environment) as cluster:
        def issue(authority):
            for member in cluster.members:
                own = context.folder / f"{member.name}.pem"
                replace(own, *authority.sign(f"{member.name}.{ZONE}", BOTH_USES, [member.address]))
                member.environment = {f"WHITEWATER_{name}_FILE": str(own) for name in ("CERT", "KEY", "PEER_CERT", "PEER_KEY")}

        def wait_in_force(times):
            wait_for("the new files are in force", lambda: all(count_lines(member, "are in force") >= 2 * times for member in cluster.members), 20)
            writer.wait_for_more()
        replace(trusted, old.file)
        issue(old)
        cluster.start()
        wait_closed(cluster.members)
        writer = TlsWriter(cluster.members, trusted, old.sign("client", "clientAuth"))
        writer.start()
        try:
            replace(trusted, old.file, new.file)
            wait_in_force(1)
            issue(new)
            writer.own = new.sign("client", "clientAuth")
            wait_in_force(2)
            replace(trusted, new.file)
            wait_in_force(3)
            # Only new connections between members show that their new certificates work.
            for member in cluster.members:
                writer.members = [other for other in cluster.members if other is not member]
                writer.wait_for_more()
                restart(cluster, [member])
            writer.wait_for_more()
        finally:
            writer.stopping.set()
            writer.join()
        check("members may use TLS" in command(context, member, "doctor"), "doctor tells of the members' certificate")
        check(metric(member, "whitewater_peer_certificate_expires_timestamp_seconds") > time.time(), "the metric tells when it expires")
        context.figure("writes while all certificates changed, none failed", writer.written)


def scenario_bad_certificates(context):
    """An expired, a foreign and a withdrawn certificate, and one without a member's name: each is refused with its cause."""
    authority, other = Authority(context.folder, "authority"), Authority(context.folder, "other")
    with Cluster(context, environment={**FAST, "WHITEWATER_PEER_TRUSTED_CA_FILE": str(authority.file)}) as cluster:
        def give(member, files):
            member.environment = {"WHITEWATER_PEER_CERT_FILE": str(files[0]), "WHITEWATER_PEER_KEY_FILE": str(files[1])}
        judge, _, bad = cluster.members
        withdrawn = authority.sign("withdrawn", BOTH_USES, [bad.address])
        cluster.environment["WHITEWATER_PEER_CRL_FILE"] = str(authority.withdraw(withdrawn[0]))
        for member in cluster.members:
            give(member, authority.sign(f"{member.name}.{ZONE}", BOTH_USES))
        cluster.start()
        for cause, files in {"has expired": authority.sign("expired", BOTH_USES, [bad.address], days=0), "revoked": withdrawn,
                             "issuer": other.sign("foreign", BOTH_USES, [bad.address]),
                             "no name of a member": authority.sign("a-client", BOTH_USES)}.items():
            bad.kill()
            cluster.put(cause, "the others go on", via=judge)
            time.sleep(1 if "expired" in cause else 0)
            give(bad, files)
            bad.start()
            wait_for_line(judge, "TLS handshake failed", cause, '"from"')
            wait_for_line(bad, "no trust", "refuses this side")
            check(not bad.is_ready(), f"ready although its certificate: {cause}")


def scenario_monitoring_stays_open(context):
    """Where clients need TLS and a user, probes and metrics need neither, and a port of their own serves nothing else."""
    secret = make_secret(context)
    certificate, key = Authority(context.folder, "authority").sign("members", "serverAuth")
    environment = {**FAST, SECRET: secret, "WHITEWATER_CERT_FILE": str(certificate), "WHITEWATER_KEY_FILE": str(key),
                   "WHITEWATER_REFUSE_PLAIN_TEXT": "true", "WHITEWATER_ROOT_PASSWORD_FILE": secret, "WHITEWATER_LISTEN_METRICS": ":2381"}
    with netns.cluster(context, environment=environment) as (cluster, _):
        cluster.start()
        member = cluster.members[0]
        wait_closed(cluster.members)
        wait_for("auth is enabled", lambda: metric(member, "whitewater_auth_enabled") == 1, 20)
        for port, refusal in ((RAFT_PORT, 403), (2381, 404)):
            client = Client(member.address, port)
            for path in ("/metrics", "/livez", "/readyz?verbose", "/health"):
                check(client.get(path).status == 200, f"{path} on {port}")
            for path in ("/whitewater/doctor", "/whitewater/members?self=1"):
                check(client.get(path).status == refusal, f"{path} on {port}")
            check(client.call("/v3/kv/range", {"key": b64("a")}).status == refusal, f"a read on {port}")
        check("unreachable" not in command(context, member, "members", environment={SECRET: secret}), "members do not see each other")
