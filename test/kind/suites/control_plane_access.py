"""Who reads a Secret from the store on a control-plane node. Only the sockets of the store's own process are tried."""
import base64
import json
import re

from kube import check, say
from kubeadm_node import CREDENTIALS

KEY = "/registry/secrets/kube-system/canary"
VALUE = "only-for-the-api-server"
RANGE = json.dumps({"key": base64.b64encode(KEY.encode()).decode()})


def store_sockets(node):
    """The process id of the store, its TCP addresses, and the names of its abstract Unix sockets."""
    pid = re.search(r"pid=(\d+),", node.run("ss", "-Hltnp", "sport = :2379").stdout)[1]
    own = [line.split()[4] for line in node.run("ss", "-Hltxnp").stdout.splitlines() if f"pid={pid}," in line]
    return pid, {one for one in own if one[0] != "@"}, [one[1:] for one in own if one[0] == "@"]


def curl(node, user, *arguments):
    return node.run("curl", "--silent", "--insecure", "--noproxy", "*", "--max-time", "10", *arguments, user=user, check=False).stdout


def reads_by_json(node, user, url, *more):
    return '"kvs"' in curl(node, user, f"{url}/v3/kv/range", "--data", RANGE, *more)


def reads_by_grpc(node, user, url, *more):
    tls = ("--insecure-transport=false", "--insecure-skip-tls-verify") if url.startswith("https") else ()
    return VALUE in node.run("etcdctl", "get", KEY, "--endpoints", url, "--command-timeout=3s", *tls, *more, user=user, check=False).stdout


def check_nobody_reads_a_secret(node):
    node.kubectl("create", "secret", "generic", "canary", f"--from-literal=value={VALUE}")
    pid, addresses, unix_names = store_sockets(node)
    flagged = {"127.0.0.1:2379", f"{node.address}:2379", f"{node.address}:2380", "127.0.0.1:2381"}
    check(addresses == flagged, f"the store listens on {sorted(addresses)}, and kubeadm's flags name {sorted(flagged)}")
    node.run("install", f"/proc/{pid}/root/usr/local/bin/etcdctl", "/usr/local/bin/")

    # The control: with a certificate, the same user and the same calls get the Secret.
    node.run("install", "-D", "--owner=nobody", "--target-directory=/tmp/lent", *CREDENTIALS[1::2])
    lent = [re.sub("^/.*/", "/tmp/lent/", word) for word in CREDENTIALS]
    for reads in (reads_by_json, reads_by_grpc):
        check(reads(node, "nobody", "https://127.0.0.1:2379", *lent), f"{reads.__name__} fails even with a certificate")
    node.run("rm", "-r", "/tmp/lent")

    urls = [f"{scheme}://{address}" for address in sorted(addresses) for scheme in ("http", "https")]
    leaks = [f"{url} ({reads.__name__})" for url in urls for reads in (reads_by_json, reads_by_grpc) if reads(node, "nobody", url)]
    for name in unix_names:
        check(curl(node, "root", "http://localhost/version", "--abstract-unix-socket", name), f"@{name} does not answer root")
        if reads_by_json(node, "nobody", "http://localhost", "--abstract-unix-socket", name):
            leaks.append(f"@{name}")
    check(not leaks, f"the user nobody reads a Secret without a certificate at {', '.join(leaks)}")
    say(f"  the user nobody reads no Secret at {len(urls)} URLs and {len(unix_names)} Unix socket(s)")


def check_doctor_tells_who_gets_in(node):
    print(node.in_store("whitewater", "doctor"))
