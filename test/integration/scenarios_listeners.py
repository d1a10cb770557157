"""Who gets in at which address: with etcd's flags beside etcd itself, and with the strict options of `whitewater serve`. Also what
becomes of open connections when a credential is withdrawn."""
import contextlib
import http.client
import json
import os
import pathlib
import ssl
import subprocess

from certificates import Authority
from etcd_programs import ENVIRONMENT, fetch
from harness import DEFAULTS, NET, RAFT_PORT, Client, Cluster, Process, Skip, check, wait_for
from load import StrictWriters
from scenarios_members_tls import BOTH_USES, SECRET, command, count_lines, make_secret, replace, wait_closed

HOSTS = [f"{NET}.{number}" for number in (201, 202, 203, 204)]
PUT = '{"key":"YQ=="}'
GRPC_PUT = b"\0\0\0\0\3\x0a\1a"
CLIENT_TLS = "--cert-file=ca/m.crt --key-file=ca/m.key"
CLIENT_AUTH = CLIENT_TLS + " --client-cert-auth=true --trusted-ca-file=ca/ca.crt"
PEER_AUTH = "--peer-cert-file=ca/m.crt --peer-key-file=ca/m.key --peer-client-cert-auth=true --peer-trusted-ca-file=ca/ca.crt"
CALLERS = {"plain": None, "anonymous": [], "certificate": ["--cert", "ca/app.crt", "--key", "ca/app.key"],
           "stranger": ["--cert", "other/app.crt", "--key", "other/app.key"]}
ALL = "grpc json metrics"
PLAIN, CERTIFIED, ANY_TLS = {"plain": ALL}, {"certificate": ALL}, {"anonymous": ALL, "certificate": ALL, "stranger": ALL}
# Flags, and for each listener its kind, its schemes, its port or file, and what each caller gets there. All others get nothing.
TABLE = [
    ("", [("client", "http", 2379, PLAIN), ("client", "unix", "plain.sock", PLAIN), ("peer", "http", 2380, {}), ("peer", "http", 2382, {})]),
    (f"{CLIENT_AUTH} {PEER_AUTH}", [("client", "https", 2379, CERTIFIED), ("client", "unixs", "tls:0", CERTIFIED), ("peer", "https", 2380, {}),
                                    ("metrics", "https", 2382, {"certificate": "metrics"})]),
    (f"{CLIENT_AUTH} {PEER_AUTH}", [("client", "https", 2379, CERTIFIED), ("client", "http", 2382, PLAIN), ("peer", "http", 2380, {})]),
    (f"{CLIENT_TLS} --trusted-ca-file=ca/ca.crt", [("client", "http https", 2379, PLAIN | CERTIFIED), ("peer", "http", 2380, {})]),
    ("--auto-tls --peer-auto-tls", [("client", "https", 2379, ANY_TLS), ("peer", "https", 2380, {})]),
    (CLIENT_AUTH, [("client", "https", 2379, {"certificate": "grpc"}), ("client-http", "https", 2382, {"certificate": "json metrics"}),
                   ("peer", "http", 2380, {})]),
]
MONITORING = ("metrics", "http", 2381, {"plain": "metrics"})


def run(context, *arguments, **more):
    return subprocess.run(list(map(str, arguments)), cwd=context.folder, env=ENVIRONMENT, capture_output=True, timeout=30, **more)


def start_etcd(context, stack, name, flags, program=None):
    program = (program or context.program.parent.parent / "compat/etcd").absolute()
    process = Process([str(program), f"--name={name}", "--heartbeat-interval=50", "--election-timeout=500", *flags],
                      context.folder / f"{name}.log", ENVIRONMENT, [lambda: os.chdir(context.folder)])
    stack.callback(process.kill)
    return process


def wait_healthy(process, host):
    def is_healthy():
        check(process.is_running(), f"it has ended: {process.lines()[-2:]}")
        with contextlib.suppress(OSError):
            return Client(host, 2381).get("/health").status == 200
    wait_for(f"{process.log.stem} is healthy", is_healthy, 40, interval=0.1)


def served(context, place, tls):
    """What this caller gets at a port or a socket file."""
    curl = ["curl", "-sfk", "-m", 10, *(tls or []), *(["--unix-socket", place] if isinstance(place, str) else [])]
    url = f"{'http' if tls is None else 'https'}://{HOSTS[0]}" + ("" if isinstance(place, str) else f":{place}")
    grpc = run(context, *curl, "--http2-prior-knowledge", "-H", "content-type: application/grpc", "-D", "-", "--data-binary", "@-",
               url + "/etcdserverpb.KV/Put", input=GRPC_PUT)
    got = {"grpc": b"grpc-status: 0" in grpc.stdout, "json": b"revision" in run(context, *curl, url + "/v3/kv/put", "-d", PUT).stdout,
           "metrics": b"etcd_server_has_leader" in run(context, *curl, url + "/metrics").stdout}
    return " ".join(what for what in got if got[what])


def url_flags(name, listeners):
    urls = {}
    for kind, schemes, place, _ in listeners:
        urls.setdefault(kind, []).extend(f"{scheme}://{place if isinstance(place, str) else f'{HOSTS[0]}:{place}'}" for scheme in schemes.split())
    return [*(f"--listen-{kind}-urls={','.join(some)}" for kind, some in urls.items()), f"--advertise-client-urls={urls['client'][0]}",
            f"--initial-advertise-peer-urls={urls['peer'][0]}", f"--initial-cluster={name}={urls['peer'][0]}"]


def check_no_administrator(context, name, flags):
    credential = [flag for flag in flags.split() if flag.startswith("--peer") and "-file" in flag]
    if "--peer-auto-tls" in flags:
        credential = [f"--peer-secret-file={name}.etcd/fixtures/peer-secret"]
    for port, words, works in ((2380, ["members"], True), (2380, ["put", "a", "b"], False), (2379, ["put", "a", "b"], False)) if credential else ():
        done = run(context, context.binary, *words, f"--endpoints={HOSTS[0]}:{port}", *credential)
        check((done.returncode == 0) == works, f"{flags}: {words} as a member at {port}: {done}")


def scenario_no_port_is_more_open_than_etcds(context):
    """For each set of flags, each listener and each caller: gRPC, JSON and metrics are served as etcd serves them."""
    authority = Authority(context.folder, "ca")
    authority.sign("m", BOTH_USES, HOSTS[:1])
    for issuer in (authority, Authority(context.folder, "other")):
        issuer.sign("app", "clientAuth", ["127.0.0.1"])  # at https metrics, etcd wants the caller's address in it
    wrong = []
    for number, (flags, listeners) in enumerate(TABLE):
        for name, program in ((f"etcd{number}", fetch() / "etcd"), (f"own{number}", None)):
            with contextlib.ExitStack() as stack:
                wait_healthy(start_etcd(context, stack, name, flags.split() + url_flags(name, [*listeners, MONITORING]), program), HOSTS[0])
                for kind, schemes, place, wanted in listeners + ([MONITORING] if number == 1 else []):
                    if kind == "peer" and schemes == "http":
                        check(Client(HOSTS[0], place).get("/version").status == 200, f"{name} does not listen at {place}")
                    found = {caller: got for caller, tls in CALLERS.items() if (got := served(context, place, tls))}
                    if found != wanted:
                        wrong.append(f"{name}, {kind} {schemes} {place}: {found}")
                if not program:
                    check_no_administrator(context, name, flags)
    check(not wrong, "\n".join(wrong))


def scenario_certificates_as_kubeadm_makes_them(context):
    """Members join by `member add`, with one authority for all. One restarts without --initial-cluster, and follows a leader that
    joined while it was away. `doctor` names each listener."""
    authority = Authority(context.folder, "ca")
    authority.sign("app", "clientAuth")
    client = ["--cacert=ca/ca.crt", "--cert=ca/app.crt", "--key=ca/app.key"]

    def etcdctl(*words):
        endpoints = ",".join(f"https://{host}:2379" for host, process in zip(HOSTS, processes) if process.is_running())
        return run(context, fetch() / "etcdctl", *client, "--endpoints", endpoints, *words)

    def start(number, *initial):
        host = HOSTS[number]
        flags = f"{CLIENT_AUTH} {PEER_AUTH}".replace("/m.", f"/n{number}.").split()
        process = start_etcd(context, stack, f"n{number}", [
            *flags, f"--listen-client-urls=https://{host}:2379", f"--advertise-client-urls=https://{host}:2379", "--strict-reconfig-check=false",
            f"--listen-peer-urls=https://{host}:2380", f"--initial-advertise-peer-urls=https://{host}:2380",
            f"--listen-metrics-urls=http://{host}:2381", *initial])
        wait_healthy(process, host)
        return process

    with contextlib.ExitStack() as stack:
        processes = []
        for number, host in enumerate(HOSTS):
            authority.sign(f"n{number}", BOTH_USES, [host])
            if number == 3:
                processes[2].stop()
            if number:
                added = wait_for("member add", lambda: etcdctl("member", "add", f"n{number}", "--learner", f"--peer-urls=https://{host}:2380",
                                                               "-w", "json").stdout, 20, interval=0.2)
                newest = f"{json.loads(added)['member']['ID']:x}"
            cluster = ",".join(f"n{one}=https://{HOSTS[one]}:2380" for one in range(number + 1))
            processes.append(start(number, f"--initial-cluster={cluster}", f"--initial-cluster-state={'existing' if number else 'new'}"))
            if number:
                wait_for("member promote", lambda: etcdctl("member", "promote", newest).returncode == 0, 20, interval=0.2)
        wait_for("the newest member leads", lambda: etcdctl("move-leader", newest).returncode == 0, 20, interval=0.2)
        processes[2] = start(2)
        doctor = [context.binary, "doctor", f"--endpoints={HOSTS[2]}:2379", *client]
        report = wait_for("doctor finds no problem",
                          lambda: (done := run(context, *doctor, text=True)).returncode == 0 and done.stdout, 20, interval=0.2)
        (context.folder / "doctor.txt").write_text(report)
        for line in (":2379: clients by TLS with a certificate\n", ":2380: members by TLS\n",
                     ":2381: probes and /metrics in plain text\n", "share an authority"):
            check(line in report, f"doctor lacks {line}: {report}")
        wait_for("all rows", lambda: run(context, context.binary, "members", *doctor[2:]).stdout.count(b"follower") == 3, 20, interval=0.2)


def with_client_certificates(cluster, authority):
    for member in cluster.members:
        certificate, key = authority.sign(member.name, "serverAuth", [member.address])
        member.environment = {"WHITEWATER_CERT_FILE": str(certificate), "WHITEWATER_KEY_FILE": str(key),
                              "WHITEWATER_TRUSTED_CA_FILE": str(authority.file), "WHITEWATER_LISTEN_CLIENT": f"{member.address}:2379"}


def scenario_strict_options(context):
    """With separate ports and no trust in loopback, plain text gets probes alone. The members' secret works on their port only."""
    secret, authority = {SECRET: make_secret(context)}, Authority(context.folder, "ca")
    certificate, key = authority.sign("app", "clientAuth")
    with Cluster(context, environment={**DEFAULTS, **secret, "WHITEWATER_SEPARATE_PORTS": "true", "WHITEWATER_REFUSE_PLAIN_TEXT": "true"}) as cluster:
        with_client_certificates(cluster, authority)
        member, trusting, _ = cluster.members
        member.environment["WHITEWATER_TRUST_LOOPBACK"] = "false"
        cluster.start()
        for port, refusal in ((RAFT_PORT, 404), (2379, 403)):
            check(Client(member.address, port).get("/metrics").status == 200, f"/metrics at {port}")
            check(Client(member.address, port).call("/v3/kv/put", json.loads(PUT)).status == refusal, f"plain text at {port}")
            put = [context.binary, "put", "a", "b", f"--endpoints={member.address}:{port}"]
            for own_port, flags in ((RAFT_PORT, ["--peer-secret-file", secret[SECRET]]),
                                    (2379, ["--cacert", authority.file, "--cert", certificate, "--key", key])):
                check((run(context, *put, *flags).returncode == 0) == (port == own_port), f"{flags[0]} at {port}")
        wait_for("all rows", lambda: "unreachable" not in command(context, member, "members", environment=secret), 20)
        for one in (member, trusting):
            check(("in plain text needs none" in command(context, one, "doctor", environment=secret)) == (one is trusting), f"doctor of {one.name}")
        command(context, member, "drain", environment=secret)


def scenario_the_unix_socket(context):
    """The abstract socket serves the operator's pages, to the member's own user alone."""
    if os.geteuid() != 0:
        raise Skip("only root can call as another user")
    with Cluster(context) as cluster:
        cluster.start()
        door = f"whitewater/{int(cluster.members[0].status()['header']['member_id']):016x}"

        def is_served(*request, user=None):
            return subprocess.run(["curl", "-sf", "--abstract-unix-socket", door, *request], env=ENVIRONMENT, user=user,
                                  capture_output=True, timeout=30).returncode == 0
        check(is_served("http://localhost/whitewater/doctor"), "the own user is refused")
        check(not is_served("http://localhost/whitewater/doctor", user=65534), "another user is served")
        check(not is_served("http://localhost/v3/kv/put", "-d", PUT), "the API is served")


def scenario_a_withdrawn_secret_ends_links(context):
    """The secret changes in its file without a failed write. Then two members withdraw it, and the third is cut off."""
    first, second, third = (pathlib.Path(make_secret(context, name)) for name in ("first", "second", "third"))
    with Cluster(context, environment=DEFAULTS) as cluster:
        def give(members, *files):
            before = {member: count_lines(member, "are in force") for member in members}
            for member in members:
                replace(context.folder / f"{member.name}.secret", *files)
            wait_for("the files are in force", lambda: all(count_lines(member, "are in force") > before[member] for member in members), 20)
        for member in cluster.members:
            replace(context.folder / f"{member.name}.secret", first, second)
            member.environment[SECRET] = str(context.folder / f"{member.name}.secret")
        cluster.start()
        wait_closed(cluster.members)
        leader = cluster.leader()
        staying, outcast = (member for member in cluster.members if member is not leader)
        with StrictWriters(cluster.members):
            before = {member: count_lines(member, "connected to a peer") for member in cluster.members}
            give([leader], second, third)
            wait_for("the links are renewed in both directions", lambda: all(
                count_lines(member, "connected to a peer") >= before[member] + (4 if member is leader else 2) for member in cluster.members), 20)
            give([staying], second, third)
        check(not any(count_lines(member, "lost the connection") for member in cluster.members), "a link was down")
        give([leader, staying], third)
        wait_for("all links of the third are down", lambda: count_lines(outcast, "lost the connection") >= 4 and not outcast.is_ready(), 20)
        cluster.put("a", "b", via=leader)


def scenario_a_withdrawn_certificate_ends_watches(context):
    """A new revocation list ends the open watch of the certificate that it names, and no other."""
    authority, withdrawn = Authority(context.folder, "ca"), context.folder / "list"
    good, lost, earlier = (authority.sign(name, "clientAuth") for name in ("good", "lost", "earlier"))
    replace(withdrawn, authority.withdraw(earlier[0]))
    with Cluster(context, environment={**DEFAULTS, "WHITEWATER_CLIENT_CRL_FILE": str(withdrawn)}) as cluster:
        with_client_certificates(cluster, authority)
        cluster.start()

        def connect(own, protocol):
            tls = ssl.create_default_context(cafile=authority.file)
            tls.load_cert_chain(*own)
            tls.set_alpn_protocols([protocol])
            connection = http.client.HTTPSConnection(cluster.members[0].address, 2379, context=tls, timeout=20)
            connection.connect()
            return connection

        def watch(own):
            connection = connect(own, "http/1.1")
            connection.request("POST", "/v3/watch", f'{{"create_request":{PUT}}}')
            answer = connection.getresponse()
            check(b"created" in answer.readline(), "no watch")
            return answer
        staying, ending, grpc = watch(good), watch(lost), connect(lost, "h2").sock
        grpc.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0")
        replace(withdrawn, authority.withdraw(lost[0]))
        check(b"\0\0\x08\7\0\0\0\0\0" in grpc.makefile("rb").read(4096), "no GOAWAY before the end")
        cluster.put("a", "b")
        check(b"events" in staying.readline(), "the other watch has ended")
        with contextlib.suppress(http.client.IncompleteRead, ConnectionError):
            check(not ending.readline(), "the withdrawn certificate got an event")
