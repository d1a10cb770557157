"""Clients that use TLS: who gets in, who does not, and certificates that are renewed meanwhile."""
import collections
import http.client
import json
import pathlib
import shutil
import ssl
import threading

import netns
from certificates import Authority
from etcd_programs import Etcdctl
from harness import FAST, RAFT_PORT, Cluster, b64, check, metric, wait_for
from scenarios_http2 import curl

TLS_FILES = ("server.crt", "server.key", "clients.crt", "clients.crl")


def install(folder, certificate, key, authority, revoked=None):
    """Puts the files where the members look, one after the other, as a mounted secret changes."""
    folder.mkdir(exist_ok=True)
    for source, name in zip((certificate, key, authority, revoked), TLS_FILES):
        if source:
            shutil.copyfile(source, folder / f".{name}")
            (folder / f".{name}").rename(folder / name)


def tls_environment(folder, **more):
    return {**FAST, "WHITEWATER_CERT_FILE": str(folder / "server.crt"), "WHITEWATER_KEY_FILE": str(folder / "server.key"), **more}


def flags(authority, certificate=None, key=None):
    return ["--cacert", str(authority), *(["--cert", str(certificate), "--key", str(key)] if certificate else [])]


def https(member, authority, path="/version"):
    """The status of a GET over TLS, and the protocol's version."""
    context = ssl.create_default_context(cafile=authority)
    connection = http.client.HTTPSConnection(member.address, RAFT_PORT, timeout=5, context=context)
    try:
        connection.request("GET", path)
        return connection.getresponse().status, connection.sock.version()
    finally:
        connection.close()


def scenario_clients(context):
    """With a certificate every port takes TLS, over gRPC and HTTP, beside plain text. A client that expects another name, or another
    authority, notices."""
    authority, other = Authority(context.folder, "authority"), Authority(context.folder, "other")
    folder = context.folder / "files"
    with Cluster(context, environment=tls_environment(folder)) as cluster:
        install(folder, *authority.sign("members", "serverAuth", [member.address for member in cluster.members]), None)
        cluster.start()
        tls = Etcdctl(cluster.members)
        check(tls.out(*flags(authority.file), "put", "a", "1") == "OK", "a put over TLS")
        check(Etcdctl(cluster.members).out("get", "a") == "a\n1", "plain text goes on")
        refused = tls.run(*flags(other.file), "--command-timeout", "2s", "get", "a")
        check(refused.returncode != 0, "a client that trusts another authority connects")
        member = cluster.members[0]
        check(https(member, authority.file) == (200, "TLSv1.3"), "the gateway over HTTPS")
        check(metric(member, "whitewater_certificate_expires_timestamp_seconds") > 1_700_000_000, "the metric tells when it expires")
        findings = {line["about"]: line for line in member.get("/whitewater/doctor").json["findings"]}
        check("lasts" in findings["certificate"]["text"], f"doctor tells of the certificate: {findings.get('certificate')}")


def scenario_client_certificates(context):
    """With authorities for clients, one without a certificate of theirs, with a withdrawn or an expired one is refused. Plain text is
    for probes and metrics alone."""
    authority, other = Authority(context.folder, "authority"), Authority(context.folder, "other")
    folder = context.folder / "files"
    environment = tls_environment(folder, WHITEWATER_TRUSTED_CA_FILE=str(folder / "clients.crt"),
                                  WHITEWATER_CLIENT_CRL_FILE=str(folder / "clients.crl"), WHITEWATER_REFUSE_PLAIN_TEXT="true")
    with netns.cluster(context, environment=environment) as (cluster, _):
        withdrawn = authority.sign("withdrawn", "clientAuth")
        install(folder, *authority.sign("members", "serverAuth", [member.address for member in cluster.members]), authority.file,
                authority.withdraw(withdrawn[0]))
        cluster.start()
        etcdctl = Etcdctl(cluster.members)
        good = flags(authority.file, *authority.sign("client", "clientAuth"))
        check(etcdctl.out(*good, "put", "a", "1") == "OK", "a client with a certificate")
        for who, credentials in (("without a certificate", flags(authority.file)),
                                 ("of another authority", flags(authority.file, *other.sign("client", "clientAuth"))),
                                 ("with a server's certificate", flags(authority.file, *authority.sign("no-client", "serverAuth"))),
                                 ("with a withdrawn certificate", flags(authority.file, *withdrawn))):
            refused = etcdctl.run(*credentials, "--command-timeout", "2s", "get", "a")
            check(refused.returncode != 0, f"a client {who} got in")
        check(Etcdctl(cluster.members).run("--command-timeout", "2s", "get", "a").returncode != 0, "plain gRPC got in")
        lines = [line for member in cluster.members for line in member.process.lines() if "handshake failed" in line]
        for cause in ("did not return a certificate", "certificate revoked", "unable to get local issuer", "unsuitable certificate purpose"):
            check(any(cause in line and '"from":"10.' in line for line in lines), f"no line names the cause {cause} and the client: {lines}")
        member = cluster.members[0]
        check(member.call("/v3/kv/range", {"key": "YQ=="}).status == 403, "a plain request got in")
        check(member.is_ready() and member.get("/metrics").status == 200, "probes and metrics stay open")


def scenario_certificates_of_etcd(context):
    """Clients and members get in with certificates that OpenSSL refuses and etcd takes. One that only bears the authority's name does not."""
    authority, forger = Authority(context.folder, "etcd"), Authority(context.folder / "forged", "etcd")
    both, without_key_id = "serverAuth,clientAuth", "authorityKeyIdentifier=none"
    environment = {**FAST, "WHITEWATER_TRUSTED_CA_FILE": str(authority.file), "WHITEWATER_PEER_TRUSTED_CA_FILE": str(authority.file)}
    with Cluster(context, environment=environment) as cluster:
        addresses = [member.address for member in cluster.members]
        namesake = authority.sign("etcd", both, addresses, more=without_key_id)
        kinds = [namesake, authority.sign("no-signing", both, addresses, rsa_bits=2048, more="keyUsage=critical,keyEncipherment"),
                 authority.sign("any-use", "anyExtendedKeyUsage", addresses, more="nsCertType=objsign")]
        for member, (certificate, key) in zip(cluster.members, kinds):
            member.environment = {"WHITEWATER_CERT_FILE": str(certificate), "WHITEWATER_KEY_FILE": str(key),
                                  "WHITEWATER_PEER_CERT_FILE": str(certificate), "WHITEWATER_PEER_KEY_FILE": str(key),
                                  "WHITEWATER_PEER_SKIP_CLIENT_SAN_VERIFICATION": "true"}
        cluster.start()
        for member, kind in zip(cluster.members, kinds):
            check(Etcdctl([member]).out(*flags(authority.file, *kind), "put", "a", "1") == "OK", f"a client with {kind[0].name}")
        for who, files in (("of another key with the authority's name", forger.sign("etcd", both, more=without_key_id)),
                           ("that is self-signed with the authority's name", (forger.file, forger.key)),
                           ("with the authority's name that has expired", authority.sign("etcd", both, days=-1, more=without_key_id)),
                           ("with the authority's name that is only for servers", authority.sign("etcd", "serverAuth", more=without_key_id))):
            refused = Etcdctl(cluster.members[:1]).run(*flags(authority.file, *files), "--command-timeout", "2s", "get", "a")
            check(refused.returncode != 0, f"a certificate {who} gets in")


def scenario_weak_key(context):
    """A member whose certificate has an RSA key of 1024 bits does not start, says why, and leaves no data behind."""
    folder = context.folder / "files"
    install(folder, *Authority(context.folder, "authority").sign("members", "serverAuth", rsa_bits=1024), None)
    with Cluster(context, count=1, environment=tls_environment(folder, WHITEWATER_BOOTSTRAP_SINGLE="true")) as cluster:
        member = cluster.members[0]
        member.start()
        check(member.wait_exit(20) == 2, "the exit code is not that of a wrong configuration")
        check("RSA key of 1024 bits" in "".join(member.process.lines()), member.last_lines())
        check(not (left := [path.name for path in member.data_dir.glob("*")]), f"the refused start has left {left}")


def scenario_another_sites_page(context):
    """A browser shows root's certificate for every page. That opens no route to another site's page, with auth or without, and the
    cluster page keeps it. A token counts from anywhere."""
    authority, folder = Authority(context.folder, "authority"), context.folder / "files"
    environment = tls_environment(folder, WHITEWATER_TRUSTED_CA_FILE=str(folder / "clients.crt"), WHITEWATER_CLIENT_CERT_AUTH="true",
                                  WHITEWATER_BOOTSTRAP_SINGLE="true")
    with Cluster(context, count=1, environment=environment) as cluster:
        member = cluster.members[0]
        install(folder, *authority.sign("members", "serverAuth", [member.address]), authority.file)
        cluster.start()
        root, own = flags(authority.file, *authority.sign("root", "clientAuth")), f"https://{member.address}:{RAFT_PORT}"
        etcdctl, key = Etcdctl(cluster.members), {"key": b64("kept")}
        etcdctl.out(*root, "put", "kept", "1")
        routes = {"/v3/kv/deleterange": key, "/v3/maintenance/snapshot": {}, "/whitewater/changes": {},
                  "/whitewater/drain": {}, "/whitewater/doctor": None, "/whitewater/members": None, "/whitewater/overview": None}
        foreign = (["Sec-Fetch-Site: cross-site"], ["Sec-Fetch-Site: same-site"], ["Origin: null"], [f"Origin: https://{member.address}:1"])
        familiar = ([], ["Sec-Fetch-Site: none"], ["Sec-Fetch-Site: same-origin", "Origin: https://a-proxy.test"], [f"Origin: {own}"])

        def ask(protocol, path, message, fields):
            done = curl(protocol, *root, "-m", 5, "-w", "%{http_code}", *(word for field in fields for word in ("-H", field)), own + path,
                        data=None if message is None else json.dumps(message).encode())
            return done.stdout.decode(errors="replace")

        def check_pages(refusals):
            for protocol in ("--http1.1", "--http2"):
                for path, message, fields in [*((*route, foreign[0]) for route in routes.items()), *(("/v3/kv/range", key, one) for one in foreign)]:
                    answer = ask(protocol, path, message, fields)
                    check(any(text in answer for text in refusals), f"{protocol} {path} with {fields}: {answer[-300:]}")
                for path, message, fields in [*(("/v3/kv/range", key, one) for one in familiar), ("/whitewater/overview", None, familiar[2]),
                                              ("/ui", None, foreign[0]), ("/readyz", None, foreign[0])]:
                    check(ask(protocol, path, message, fields).endswith("200"), f"{protocol} {path} with {fields} is refused")
            check(etcdctl.out(*root, "get", "kept") == "kept\n1", "another site's page has deleted a key")

        check_pages(["another site"])
        check("another site" in ask("--http2", "/v3/kv/range", key, [*foreign[0], "Authorization: any"]), "without auth any token gets in")
        for line in (["user", "add", "root:secret"], ["auth", "enable"]):
            etcdctl.out(*root, *line)
        check_pages(["user name is empty"])
        token = json.loads(ask("--http2", "/v3/auth/authenticate", {"name": "root", "password": "secret"}, foreign[0])[:-3])["token"]
        check(ask("--http2", "/v3/kv/range", key, [*foreign[0], f"Authorization: {token}"]).endswith("200"), "a token of another site's page")


def scenario_renewed_certificates(context):
    """Certificate and authority are replaced file by file under load: no request fails, and the new one is in force within seconds.
    Files that do not fit each other change nothing."""
    first, second = Authority(context.folder, "first"), Authority(context.folder, "second")
    folder, both = context.folder / "files", context.folder / "both.crt"
    both.write_bytes(first.file.read_bytes() + second.file.read_bytes())
    with Cluster(context, environment=tls_environment(folder)) as cluster:
        addresses = [member.address for member in cluster.members]
        install(folder, *first.sign("members", "serverAuth", addresses), None)
        cluster.start()
        etcdctl, stopping, failures, written = Etcdctl(cluster.members), threading.Event(), [], []

        def write():
            while not stopping.is_set():
                done = etcdctl.run(*flags(both), "put", "a", str(len(written)))
                (written if done.returncode == 0 else failures).append(done.stderr)
        writer = threading.Thread(target=write)
        writer.start()
        try:
            wait_for("first writes", lambda: len(written) > 5, 20)
            certificate, key = second.sign("members", "serverAuth", addresses)
            install(folder, certificate, None, None)  # the old key does not fit
            member = cluster.members[0]
            wait_for("the member tells of the files that do not fit",
                     lambda: any("not usable" in line for line in member.process.lines()), 20)
            check(https(member, first.file)[0] == 200, "the old certificate stays in force")
            install(folder, certificate, key, None)

            def has_new():
                try:
                    return all(https(member, second.file)[0] == 200 for member in cluster.members)
                except ssl.SSLError:
                    return False
            wait_for("the new certificate is in force", has_new, 20)
            count = len(written)
            wait_for("writes with the new certificate", lambda: len(written) > count + 5, 20)
        finally:
            stopping.set()
            writer.join()
        check(not failures, f"{len(failures)} of {len(written) + len(failures)} writes failed: {failures[:1]}")


def scenario_renewal_beside_the_replica(context):
    """New files with many authorities are parsed by another thread than the replica's, and not again for each network thread."""
    authority, folder, bundle = Authority(context.folder, "authority"), context.folder / "files", context.folder / "bundle.crt"
    environment = tls_environment(folder, WHITEWATER_TRUSTED_CA_FILE=str(folder / "clients.crt"), WHITEWATER_BOOTSTRAP_SINGLE="true")
    with Cluster(context, count=1, environment=environment) as cluster:
        member = cluster.members[0]
        install(folder, *authority.sign("members", "serverAuth", [member.address]), authority.file)
        member.start("--network-threads", "4")
        cluster.wait_ready()

        def ticks():
            """The CPU time of each thread. The replica's has the id of the process."""
            stats = {int(task.name): (task / "stat").read_text() for task in pathlib.Path(f"/proc/{member.process.pid}/task").iterdir()}
            return collections.Counter({task: sum(map(int, stat.rpartition(")")[2].split()[11:13])) for task, stat in stats.items()})
        before = ticks()
        bundle.write_bytes(authority.file.read_bytes() * 1500)
        install(folder, None, None, bundle)
        wait_for("the new files are in force", lambda: any("are in force" in line for line in member.process.lines()), 60, interval=0.2)
        Etcdctl(cluster.members).out(*flags(authority.file, *authority.sign("client", "clientAuth")), "put", "a", "1")
        spent = ticks() - before
        check(spent[member.process.pid] < max(spent.values()), f"the replica's thread {member.process.pid} has parsed them: {spent}")
