"""The `etcd` program with the settings that people have: a configuration file, systemd, log files."""
import contextlib
import json
import re
import socket
import time

from etcd_programs import ENVIRONMENT, Etcdctl, fetch
from harness import Client, Process, check, wait_for
from scenarios_listeners import HOSTS, PUT, run, start_etcd, wait_healthy

HOST = HOSTS[0]
URLS = [f"--listen-client-urls=http://{HOST}:2379", f"--advertise-client-urls=http://{HOST}:2379", f"--listen-peer-urls=http://{HOST}:2380",
        f"--initial-advertise-peer-urls=http://{HOST}:2380", f"--listen-metrics-urls=http://{HOST}:2381"]
CONFIG = f"""# As an installer writes it.
name: 'from-file'
data-dir: DATA
wal-dir:
snapshot-count: 10000
listen-client-urls: http://{HOST}:2379
advertise-client-urls: http://{HOST}:2379
listen-peer-urls: http://{HOST}:2380
initial-advertise-peer-urls: http://{HOST}:2380
listen-metrics-urls: http://{HOST}:2381
initial-cluster: from-file=http://{HOST}:2380
initial-cluster-state: 'new'
max-txn-ops: 2
enable-grpc-gateway: false
proxy: 'off'
cors:
client-transport-security:
  cert-file:
  client-cert-auth: false
log-outputs: [DATA.log]
force-new-cluster: false
"""


def own_etcd(context):
    return (context.program.parent.parent / "compat/etcd").absolute()


def is_listening():
    with contextlib.suppress(OSError):
        return Client(HOST, 2381).get("/metrics").status == 200


def scenario_a_file_means_what_it_means_to_etcd(context):
    """The same configuration file gives the same member here and in etcd. Flags beside it count in neither."""
    for name, program in (("real", fetch() / "etcd"), ("own", None)):
        (context.folder / "etcd.yml").write_text(CONFIG.replace("DATA", f"{name}-data"))
        with contextlib.ExitStack() as stack:
            wait_healthy(start_etcd(context, stack, name, ["--config-file=etcd.yml", "--data-dir=dropped"], program), HOST)
            etcdctl = Etcdctl(f"{HOST}:2379")
            member, = json.loads(etcdctl.out("member", "list", "-w", "json"))["members"]
            check((member["name"], member["clientURLs"]) == ("from-file", [f"http://{HOST}:2379"]), f"{name}: {member}")
            check("too many operations" in etcdctl.run("txn", stdin="\nput a 1\nput b 1\nput c 1\n\n\n").stderr, f"{name}: max-txn-ops")
            check(Client(HOST, 2379).request("POST", "/v3/kv/put", PUT).status == 404, f"{name} serves JSON")
            wait_for("the log file", lambda: "ready to serve client requests" in (context.folder / f"{name}-data.log").read_text(), 10)
            check("ready to serve" not in (context.folder / f"{name}.log").read_text(), f"{name} also logs to stderr")
            check((context.folder / f"{name}-data").is_dir() and not (context.folder / "dropped").exists(), f"{name}: the data directory")


def scenario_what_starts_etcd_starts_a_member(context):
    """Values without a counterpart here start both programs. Each is named, and no line names an option that etcd lacks."""
    flags = ["--heartbeat-interval=1000", "--election-timeout=10000", "--max-request-bytes=33554432", "--max-txn-ops=100000", "--bcrypt-cost=1",
             "--auto-compaction-mode=revision", "--auto-compaction-retention=5m", "--auth-token=simple,ttl=5m", "--client-cert-auth", "-vv",
             "--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA"]
    for name, program in (("real", fetch() / "etcd"), ("own", None)):
        with contextlib.ExitStack() as stack:
            process = start_etcd(context, stack, name, [*URLS, *flags], program)
            wait_for(f"{name} listens", lambda: not process.is_running() or is_listening(), 40)
            check(process.is_running(), f"{name}: {process.lines()[-2:]}")
    log = (context.folder / "own.log").read_text()
    unnamed = [flag for flag in flags[2:] if flag.split("=")[0] not in log]
    check(not unnamed, f"no warning names {unnamed}")
    refused = run(context, own_etcd(context), *URLS, "--heartbeat-interval=600", "--election-timeout=1000", text=True)
    check(refused.returncode == 2 and "half of --election-timeout" in refused.stderr, str(refused))
    named = set(re.findall(r"(?<= )--[a-z-]+", re.sub(r"`[^`]*`", "", log + refused.stderr)))
    known = set(run(context, own_etcd(context), "--help", text=True).stdout.split())
    check(named <= known, f"etcd lacks {named - known}")


def scenario_discovery_flags_need_data(context):
    """As in etcd, a member that has its data does not look at them. Without data they are refused, and found no cluster."""
    flags = [*URLS, "--discovery=http://example.invalid"]
    refused = run(context, own_etcd(context), "--name=a", *flags, text=True)
    check(refused.returncode == 2 and not (context.folder / "a.etcd").exists(), str(refused))
    for these in (URLS, flags):
        with contextlib.ExitStack() as stack:
            wait_healthy(start_etcd(context, stack, "a", these), HOST)


def scenario_help_names_every_flag_of_etcd(context):
    """Each flag in the help of the real etcd is honoured, harmless or refused by name, and `--help` says which."""
    def flags_in(done):
        return {word.removeprefix("--").removeprefix("experimental-") for line in (done.stdout + done.stderr).splitlines()
                if line.startswith("  --") for word in line.split() if word.startswith("--")}
    own = run(context, own_etcd(context), "--help", text=True)
    theirs = flags_in(run(context, fetch() / "etcd", "--help", text=True))
    check(own.returncode == 0 and len(theirs) > 100, f"{own}; etcd has {len(theirs)} flags")
    check(theirs <= flags_in(own), f"missing: {sorted(theirs - flags_in(own))}")


def scenario_systemd_hears_when_it_serves(context):
    """READY=1 comes once a put succeeds, and not while a founder is missing. Variables are empty or spelt as Go allows."""
    with contextlib.ExitStack() as stack:
        manager = stack.enter_context(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind(f"\0whitewater-notify-{HOST}")
        cluster = f"--initial-cluster=a=http://{HOST}:2380,b=http://{HOSTS[1]}:2380"
        environment = {**ENVIRONMENT, "NOTIFY_SOCKET": f"@whitewater-notify-{HOST}", "ETCD_CERT_FILE": "", "ETCD_INITIAL_CLUSTER_TOKEN": "",
                       "ETCD_CLIENT_CERT_AUTH": "False", "ETCD_DATA_DIR": str(context.folder / "a")}
        first = Process([own_etcd(context), "--name=a", cluster, *URLS], context.folder / "a.log", environment)
        stack.callback(first.kill)

        def next_state(seconds):
            """The next message that is no status text, or None."""
            end = time.monotonic() + seconds
            with contextlib.suppress(TimeoutError):
                while (left := end - time.monotonic()) > 0:
                    manager.settimeout(left)
                    if not (message := manager.recv(99)).startswith(b"STATUS="):
                        return message
            return None
        check(next_state(3) is None, "it is ready without the other founder")
        start_etcd(context, stack, "b", [cluster, *(flag.replace(HOST, HOSTS[1]) for flag in URLS)])
        check(next_state(40) == b"READY=1", "the first message")
        check(Client(HOST, 2379).request("POST", "/v3/kv/put", PUT).status == 200, "ready, and a put fails")
        check(first.stop() == 0 and next_state(40) == b"STOPPING=1", "the second message")


def scenario_log_files(context):
    """A log file is rotated. One that cannot be opened stops the start, and a fatal error also reaches stderr."""
    (context.folder / "rotated.log").write_text("x" * 2**20)
    with contextlib.ExitStack() as stack:
        rotation = ["--log-outputs=rotated.log", "--enable-log-rotation", '--log-rotation-config-json={"maxsize":1}']
        wait_healthy(start_etcd(context, stack, "a", URLS + rotation), HOST)
        check((context.folder / "rotated.1.log").stat().st_size == 2**20, "the full file was not kept")
        check(all(json.loads(line) for line in (context.folder / "rotated.log").read_text().splitlines()), "the new file")
        second = run(context, own_etcd(context), "--name=b", "--log-outputs=b-file.log", *URLS, text=True)
        for text in (second.stderr, (context.folder / "b-file.log").read_text()):
            check("cannot listen" in text, f"the port is taken: {second}")
    refused = run(context, own_etcd(context), "--log-outputs=/dev/null/log", *URLS, text=True)
    check(refused.returncode == 2 and "--log-outputs" in refused.stderr, str(refused))
