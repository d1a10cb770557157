"""What lies outside a member cannot hold it up: the reader of its log, and the mounts of the files that it reads again."""
import contextlib
import json
import os
import signal
import subprocess
import sys
import time

from certificates import Authority
from disk import CLONE_NEWNS, PATH
from harness import DEFAULTS, LIBC, RAFT_PORT, Cluster, Skip, b64, check, metric, wait_for
from scenarios_doctor import check_found, doctor

# Each is an audit line, which no limit leaves out. Together they are more than a pipe and the queue hold.
AUDIT_LINES = 4000
# Mounts a file system of FUSE over a folder, and never answers for it. It ends with its input.
HANG = """
import ctypes, os, sys
libc, folder = ctypes.CDLL(None), sys.argv[1].encode()
options = f"fd={os.open('/dev/fuse', os.O_RDWR)},rootmode=40000,user_id=0,group_id=0".encode()
print(libc.mount(b"none", folder, b"fuse", 0, options), flush=True)
sys.stdin.read()
libc.umount2(folder, 2)
"""


def read_all(descriptor, member):
    """What a member that is ending still writes."""
    os.set_blocking(descriptor, True)
    with open(descriptor, closefd=False) as lines:
        text = lines.read()
    check(member.wait_exit(20) == 0, "the member ends in order")
    return text


@contextlib.contextmanager
def with_unread_log(context, is_file):
    """A member that has written far more lines than anybody has read, and the end of the pipe that they are in."""
    path = context.folder / f"pipe-{time.monotonic_ns()}"
    os.mkfifo(path)
    reader = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
    with Cluster(context, 1, environment={**DEFAULTS, "WHITEWATER_BOOTSTRAP_EXPECT": None, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        member = cluster.members[0]
        if is_file:
            member.environment = {"WHITEWATER_LOG_OUTPUTS": str(path)}
        else:
            member.before_exec.append(lambda: os.dup2(os.open(path, os.O_WRONLY), 2))
        cluster.start()
        with contextlib.closing(member.client()) as client:
            for _ in range(AUDIT_LINES):
                client.call("/v3/auth/role/add", {"name": "r" * 200})
        cluster.put("a", "b")
        check(metric(member, "whitewater_log_lines_dropped_total") > 0, "dropped lines are counted")
        yield member, reader
    os.close(reader)


def scenario_log_is_not_read(context):
    """S136: a member serves while its stderr or its log file stands still. A reader that comes back gets the last lines."""
    for is_file in (False, True):
        with with_unread_log(context, is_file) as (member, reader):
            member.process.child.terminate()
            wait_for("it no longer listens", lambda: member.get("/livez") is None, 30)
            text = read_all(reader, member)
            check("log lines were dropped" in text and '"stopped"' in text.splitlines()[-1], f"the last lines: {text[-400:]}")


def scenario_log_is_never_read(context):
    """A member ends on SIGTERM although its log stands still, and goes on when the reader has gone."""
    with with_unread_log(context, is_file=True) as (member, _):
        check(member.stop(30) == 0, "the member ends in order")
    with with_unread_log(context, is_file=False) as (member, reader):
        os.dup2(os.open(os.devnull, os.O_RDONLY), reader)
        member.process.child.send_signal(signal.SIGHUP)
        check(member.ask("/v3/auth/role/add", {"name": "r"}).status == 200, "it goes on")
        check(member.stop(30) == 0, "the member ends in order")


@contextlib.contextmanager
def hanging(folder, member):
    command = ["nsenter", f"--mount=/proc/{member.process.pid}/ns/mnt", sys.executable, "-c", HANG, str(folder)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env={"PATH": PATH}) as helper:
        if helper.stdout.readline().strip() != "0":
            raise Skip("/dev/fuse cannot be mounted here")
        yield


def own_mounts():
    check(LIBC.unshare(CLONE_NEWNS) == 0 and LIBC.mount(None, b"/", None, 1 << 18 | 1 << 14, None) == 0, "a private mount namespace")


def scenario_mount_hangs(context):
    """S136: the mount of the options file, the certificate, the peers file and the hosts file hangs. The member serves, says so, and ends."""
    if os.geteuid() != 0 or not os.access("/dev/fuse", os.W_OK):
        raise Skip("a mount that hangs needs root and /dev/fuse")
    folder = context.folder / "mounted"
    folder.mkdir()
    with Cluster(context, environment=DEFAULTS) as cluster:
        certificate, key = Authority(folder, "authority").sign("member", "serverAuth", addresses=[member.address for member in cluster.members])
        (folder / "options.json").write_text("{}")
        (folder / "hosts").write_text("".join(f"{member.address} {member.name}.test\n" for member in cluster.members))
        (folder / "peers").write_text(json.dumps({"peers": [f"{member.name}.test:{RAFT_PORT}" for member in cluster.members]}))
        for member in cluster.members:
            member.before_exec.append(own_mounts)
            member.environment = {"WHITEWATER_CONFIG": str(folder / "options.json"), "WHITEWATER_HOSTS_FILE": str(folder / "hosts"),
                                  "WHITEWATER_DISCOVERY": "file", "PEERS_FILE": str(folder / "peers"),
                                  "WHITEWATER_CERT_FILE": str(certificate), "WHITEWATER_KEY_FILE": str(key),
                                  "WHITEWATER_ADVERTISE": f"{member.name}.test:{RAFT_PORT}"}
        cluster.start()
        leader = cluster.leader()
        other = cluster.members[leader.ordinal - 1]
        with hanging(folder, leader):
            leader.process.child.send_signal(signal.SIGHUP)
            other.kill()  # the leader then looks for its peers, and resolves their names
            cluster.start([other])

            def hanging_files():
                check(leader.call("/v3/kv/put", {"key": b64("a")}, timeout=4).status == 200, "a put")
                return {name for name in ("options.json", certificate.relative_to(folder), "peers") for line in leader.process.lines()
                        if str(folder / name) in line and "its mount hangs" in line}
            wait_for("the log names the files", lambda: len(hanging_files()) == 3, 60, interval=0.2)
            check_found(doctor(cluster, leader, expect=1)[0], "problem", "options", "its mount hangs")
            check(leader.stop(30) == 0, "the member ends in order")
