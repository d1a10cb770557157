"""HTTP/2 beyond a plain gRPC call: compressed requests, odd headers, and the pages and the JSON API over it."""
import concurrent.futures
import contextlib
import gzip
import json
import random
import re
import shutil
import socket
import subprocess

from certificates import Authority
from etcd_programs import ENVIRONMENT, Etcd, Etcdctl
from harness import DEFAULTS, RAFT_PORT, Cluster, Process, b64, check, metric, wait_for
from raw_grpc import DATA, RawGrpc, field, frame

CURL = shutil.which("curl") or "curl"  # it may be outside the PATH of ENVIRONMENT


def curl(*arguments, data=None):
    body = [] if data is None else ["--data-binary", "@-"]
    return subprocess.run([CURL, "-s", "-m", "20", *body, *map(str, arguments)], input=data, capture_output=True, env=ENVIRONMENT, timeout=40)


def grpc(address, method, message, *more, is_compressed=False):
    """The status of the call, and all that has come."""
    done = curl("--http2-prior-knowledge", "-H", "content-type: application/grpc", "-D", "-", *more, f"http://{address}/etcdserverpb.{method}",
                data=bytes([is_compressed]) + len(message).to_bytes(4, "big") + message)
    status = re.search(rb"grpc-status: (\d+)", done.stdout)
    return status and int(status[1]), done.stdout


def scenario_gzip_as_etcd_takes_it(context):
    """Compressed puts are served, and damaged or oversized ones are refused, with the same codes as by etcd."""
    def put(key, value):
        return gzip.compress(field(1, key) + field(2, value))
    values = {b"short": b"v", b"zeros": bytes(1_400_000), b"noise": random.Random(1).randbytes(1_400_000)}
    cases = [(put(key, value), 0) for key, value in values.items()]
    cases += [(put(b"bomb", bytes(200_000_000)), 8), (put(b"cut", b"v" * 999)[:-9], 13), (b"no gzip", 13)]
    with Cluster(context, environment=DEFAULTS) as cluster, Etcd(context.folder) as etcd:
        cluster.start()
        member = cluster.members[0]
        for address in (etcd.address, f"{member.address}:{RAFT_PORT}"):
            found = [grpc(address, "KV/Put", message, "-H", "grpc-encoding: gzip", is_compressed=True)[0] for message, _ in cases]
            check(found == [code for _, code in cases], f"{address}: {found}")
        stored = member.ask("/v3/kv/range", {"key": b64("\0"), "range_end": b64("\0")}).json["kvs"]
        check({one["key"]: one["value"] for one in stored} == {b64(key): b64(value) for key, value in values.items()}, "other values")
        check('used_bytes{share="bodies"} 0\n' in member.get("/metrics").body.decode(), "memory is still held")


def scenario_odd_calls(context):
    """The longest grpc-timeout ends no watch, text that is no UTF-8 stays out of the log, and probes that write share their commits."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        cluster.start()
        member = cluster.members[0]
        address = f"{member.address}:{RAFT_PORT}"
        status, output = grpc(address, "Watch/Watch", field(1, field(1, b"a")), "-H", "grpc-timeout: 99999999H", "-m", 1)
        check(status is None and b"HTTP/2 200" in output, f"the watch has ended: {output}")
        check(grpc(address, "Auth/Authenticate", field(1, b"\xff"))[0] == 13, "a name that is no UTF-8")
        check(all(line.startswith("{") for line in member.process.lines()), f"a line that is no JSON: {member.last_lines()}")

        before = int(member.status()["raftIndex"])
        with concurrent.futures.ThreadPoolExecutor(20) as pool:
            statuses = set(pool.map(lambda _: member.get("/readyz?mode=write", 20).status, range(400)))
        entries = int(member.status()["raftIndex"]) - before
        check(statuses == {200} and 1 <= entries < 100, f"400 probes: {statuses}, {entries} entries")
        metrics = member.get("/metrics").body.decode()
        for series in ('grpc_server_started_total{grpc_type="bidi_stream",grpc_service="etcdserverpb.Watch"',
                       'grpc_server_handled_total{grpc_type="bidi_stream",grpc_service="etcdserverpb.Watch"',
                       'grpc_server_handling_seconds_bucket{grpc_type="unary",grpc_service="etcdserverpb.Maintenance"'):
            check(series in metrics, f"etcd's mixin misses {series}")


def scenario_pages_and_json(context):
    """A client that offers both protocols gets HTTP/2, and over it the same answers as over HTTP/1.1."""
    authority = Authority(context.folder, "ca")
    with Cluster(context, environment=DEFAULTS) as cluster:
        certificate, key = authority.sign("members", "serverAuth", [member.address for member in cluster.members])
        cluster.environment.update(WHITEWATER_CERT_FILE=str(certificate), WHITEWATER_KEY_FILE=str(key))
        cluster.start()
        member = cluster.members[0]
        url, trust = f"https://{member.address}:{RAFT_PORT}", ("--cacert", str(authority.file))
        for number in range(8):
            put = json.dumps({"key": b64(f"k{number}"), "value": b64(bytes([number]) * 1_000_000)}).encode()
            check(curl(*trust, "-w", " %{http_version}", url + "/v3/kv/put", data=put).stdout.endswith(b"} 2"), "a put over HTTP/2")
        everything = json.dumps({"key": b64("k"), "range_end": b64("l")}).encode()
        for path, data, *more in (("/health", None), ("/version", None), ("/readyz?verbose", None), ("/nothing", None), ("/v3/kv/put", None),
                                  ("/livez", None, "-I", "-o", "/dev/null"), ("/v3/kv/range", everything), ("/v3/kv/put", b"{"),
                                  ("/v3/kv/put", b" " * 5_000_000, "-o", "/dev/null"), ("/v3/watch", b"nonsense"),
                                  ("/v3/lease/keepalive", b'{"ID":1}{"ID":2}'), ("/whitewater/drain", b"")):
            old, new = ((done.returncode, done.stdout) for version in ("--http1.1", "--http2")
                        for done in [curl(*trust, *more, version, "-w", " %{http_code} %{content_type}", url + path, data=data)])
            check(old == new, f"{path}: {new[0]} {new[1][-200:]}, not {old[0]} {old[1][-200:]}")

        watch = Process(["curl", "-sN", "-m", "60", *trust, url + "/v3/watch", "-d", json.dumps({"create_request": {"key": b64("w")}})],
                        context.folder / "watch", ENVIRONMENT)
        try:
            wait_for("the watch is created", watch.lines, 20)
            cluster.put("w", "seen")
            wait_for("its event", lambda: b64("seen") in watch.lines()[-1], 20)
            check(member.stop() == 0 and watch.child.wait(20) == 0, "the watch does not end in order with its member")
        finally:
            watch.kill()


def scenario_grpc_waits_for_the_catch_up(context):
    """etcd's Go client leaves out a member that has not caught up, which still answers probes and stops at once. One that has only lost
    its leader serves, and the operator's option opens one that has restarted since."""
    with Cluster(context) as cluster:
        cluster.start()
        cluster.put("a", "1")
        stray, survivor, other = cluster.members
        # With a secret that the others lack, it reaches nobody.
        (context.folder / "secret").write_text("s" * 32)
        stray.stop()
        stray.start("--peer-secret-file", str(context.folder / "secret"), "--peer-refuse-plain-text")
        wait_for("the stray member runs", lambda: stray.get("/livez"), 30)
        cluster.put("a", "2", via=survivor)
        for number in range(12):
            Etcdctl(cluster.members).out("--command-timeout", "20s", "put", "a", str(number))
        check('grpc_method="Put"' not in stray.get("/metrics").body.decode(), "a put has reached the member that has not caught up")

        address = f"{stray.address}:{RAFT_PORT}"
        for path, status in (("/livez", b"200"), ("/readyz", b"503"), ("/whitewater/doctor", b"200"), ("/whitewater/overview", b"200")):
            done = curl("--http2-prior-knowledge", "-o", "/dev/null", "-w", "%{http_code}", f"http://{address}{path}")
            check(done.stdout == status, f"{path} over HTTP/2: {done.stdout}")
        health = curl("--http2-prior-knowledge", "-H", "content-type: application/grpc", f"http://{address}/grpc.health.v1.Health/Check",
                      data=bytes(5))
        check(health.stdout == b"\0\0\0\0\2\x08\2", f"gRPC's health check does not say NOT_SERVING: {health.stdout}")
        with contextlib.closing(RawGrpc(stray)) as channel:
            stray.get("/livez")
            check(stray.stop() == 0, "the stray member does not stop")
            with contextlib.suppress(ConnectionResetError):
                check(channel.input.read(1) == b"", "a waiting channel was answered")

        other.kill()
        wait_for("the survivor has no leader", lambda: "no leader" in survivor.readiness(), 20)
        Etcdctl([survivor]).out("snapshot", "save", str(context.folder / "before.db"))
        survivor.stop()
        survivor.start("--serve-before-catch-up")
        wait_for("a snapshot after the restart",
                 lambda: Etcdctl([survivor]).run("snapshot", "save", str(context.folder / "after.db")).returncode == 0, 40)


def scenario_traffic_and_refusals_are_counted(context):
    """The metrics of connections and bytes include gRPC, and each kind of refusal moves its own counter."""
    with Cluster(context, count=1, environment={**DEFAULTS, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        cluster.start()
        member = cluster.members[0]
        address = f"{member.address}:{RAFT_PORT}"
        check(grpc(address, "KV/Put", field(1, b"a") + field(2, bytes(1_000_000)))[0] == grpc(address, "KV/Range", field(1, b"a"))[0] == 0, "1 MB")
        for way in ("received", "sent"):
            check(metric(member, f"etcd_network_client_grpc_{way}_bytes_total") > 1_000_000, f"gRPC's bytes are not counted as {way}")
        with contextlib.ExitStack() as channels:
            for _ in range(5):
                channels.callback(RawGrpc(member).close)
            wait_for("five channels and the scrape are counted", lambda: metric(member, "whitewater_connections") == 6, 20)

        def send(data):
            with socket.create_connection((member.address, RAFT_PORT), 20) as connection:
                connection.sendall(data)
                while connection.recv(65536):
                    pass

        def refusals(of, cause):
            return f'whitewater_refusals_total{{of="{of}",cause="{cause}"}}'
        too_large = b"POST /v3/kv/put HTTP/1.1\r\nContent-Length: 9999999\r\n\r\n"
        empty_range = field(1, field(1, b"b") + field(2, b"a"))
        for series, provoke in (
                (refusals("connection", "not_admitted"), lambda: curl(f"https://{address}/livez")),
                (refusals("connection", "protocol"), lambda: send(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(DATA, 0, 0, b"x"))),
                (refusals("request", "malformed"), lambda: send(b"GET / HTTP/1.1\r\nno field\r\n\r\n")),
                (refusals("request", "too_large"), lambda: send(too_large)),
                ("whitewater_requests_refused_total", lambda: send(too_large)),
                (refusals("request", "not_served"), lambda: member.get("/nothing")),
                (refusals("request", "not_served"), lambda: grpc(address, "KV/Nothing", b"")),
                (refusals("request", "page"), lambda: member.call("/whitewater/drain", {})),
                (refusals("request", "message"), lambda: grpc(address, "Watch/Watch", b"\x0a")),
                (refusals("request", "message"), lambda: member.call("/v3/watch", [])),
                (refusals("watch", "other"), lambda: grpc(address, "Watch/Watch", empty_range, "-H", "grpc-timeout: 500m")),
                ('grpc_server_handled_total{grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",grpc_code="InvalidArgument"}',
                 lambda: member.call("/v3/kv/put", []))):
            before = metric(member, series) or 0
            provoke()
            wait_for(f"{series} grows by one", lambda series=series, before=before: metric(member, series) == before + 1, 10)
