"""The commands on selections of keys at a real etcd: they reach every kind of it, and do not harm its other clients."""
import contextlib
import re

from certificates import Authority
from etcd_programs import ETCD_ADDRESS, Etcdctl, fetch, folder_of
from harness import Process, b64, check, wait_for
from undoing import Keys, Proxy, etcd, whitewater


def write_revisions(keys, prefix, count):
    with contextlib.closing(keys.client()) as client:
        for i in range(count):
            check(client.call("/v3/kv/put", {"key": b64(f"{prefix}{i % 50}"), "value": b64(str(i))}).status == 200, "a put has failed")


def sent_events(keys):
    with contextlib.closing(keys.client()) as client:
        return float(re.search(r"(?m)^etcd_debugging_mvcc_events_total (\S+)", client.get("/metrics").body.decode())[1])


def check_watches(context, release):
    with etcd(context, program=folder_of(release) / "etcd") as keys:
        keys.put_all({"a/quiet": "1", "z/quiet": "1"})
        for count in (1500, 2700):
            write_revisions(keys, "k/", count)
            write_revisions(keys, "other/", 700)
        check(keys.json("history", "a/quiet", "z/quiet")["count"] == 2 and sent_events(keys) == 2, f"etcd has sent {sent_events(keys)} events")
        wanted = [*range(3, 1503), *range(2203, 4903)]
        for since, until in ((1, keys.revision()), (500, 4000), (2902, 4902)):
            listed = [one["revision"] for one in keys.json("history", "k/", "--all", "--since", since, "--until", until)["changes"]]
            check(listed == [revision for revision in wanted if since < revision <= until], f"{len(listed)} changes after {since}")


def scenario_watches_only_the_selection(context):
    """etcd sends no event of another key. A selection with many revisions is read by staggered watches, and each change is listed once."""
    check_watches(context, "3.6")


def scenario_etcd_3_4(context):
    """The same at an etcd that answers a progress request before the watch has caught up."""
    check_watches(context, "3.4")


@contextlib.contextmanager
def special_etcd(context, url, *flags, client_flags=()):
    """An etcd that the tests' own JSON client cannot use. Yields a function that runs etcdctl there, and the commands."""
    peer = f"http://{ETCD_ADDRESS}:2380"
    process = Process([str(fetch() / "etcd"), "--data-dir", str(context.folder / f"etcd-{len(flags)}"), "--listen-client-urls", url,
                       "--advertise-client-urls", url, "--listen-peer-urls", peer, "--bcrypt-cost=4", "--unsafe-no-fsync", *map(str, flags)],
                      context.folder / "etcd.log", {})
    try:
        etcdctl, keys = Etcdctl(url), Keys(context, ETCD_ADDRESS, 2379)
        keys.endpoints = url
        wait_for("etcd answers", lambda: etcdctl.run(*client_flags, "get", "a").returncode == 0, 30)
        yield (lambda *words: etcdctl.out(*client_flags, *words)), keys
    finally:
        process.kill()


def check_commands(etcdctl, keys, *flags):
    for key in ("k/a", "k/b"):
        etcdctl("put", key, "v")
    etcdctl("del", "--prefix", "k/")
    deleted, = keys.json("history", "k/", *flags)["deletes"]
    keys.says("2 deleted", "diff", "k/", "--since", deleted["first_revision"] - 1, *flags)
    keys.says("Wrote 2 of 2", "undo", "k/", "--revision", deleted["first_revision"], "--yes", *flags)
    check(keys.json("export", "k/", *flags) == {"k/a": "v", "k/b": "v"} and etcdctl("get", "k/b").split() == ["k/b", "v"], "the keys are not back")
    check([(one["key"], one.get("bytes")) for one in keys.json("ls", "k/", *flags)] == [("k/a", None), ("k/b", None)], "ls lists other keys")


def scenario_without_the_gateway(context):
    """The commands speak gRPC where etcd's JSON gateway is off, or is on another port."""
    for flags in (("--enable-grpc-gateway=false",), ("--listen-client-http-urls", f"http://{ETCD_ADDRESS}:2381")):
        with special_etcd(context, f"http://{ETCD_ADDRESS}:2379", *flags) as (etcdctl, keys):
            check_commands(etcdctl, keys)


def scenario_users_and_certificates(context):
    """etcd's gateway refuses a client certificate where there are users. By gRPC the certificate names the user, or --user does."""
    authority = Authority(context.folder, "ca")
    server, root = authority.sign("etcd", "serverAuth", [ETCD_ADDRESS]), authority.sign("root", "clientAuth")
    tls = ("--cacert", authority.file, "--cert", root[0], "--key", root[1])
    with special_etcd(context, f"https://{ETCD_ADDRESS}:2379", "--cert-file", server[0], "--key-file", server[1], "--client-cert-auth",
                      "--trusted-ca-file", authority.file, client_flags=tls) as (etcdctl, keys):
        for words in (("user", "add", "root:secret"), ("user", "grant-role", "root", "root"), ("user", "add", "guest:secret"), ("auth", "enable")):
            etcdctl(*words)
        check_commands(etcdctl, keys, *tls)
        keys.says("2 deletes", "history", "k/", *tls, "--user", "root:secret")
        keys.says("may not read", "history", "k/", *tls, "--user", "guest:secret", code=4)
        keys.says("authentication failed", "history", "k/", *tls, "--user", "root:wrong", code=4)


def scenario_json_api_is_off(context):
    """The same holds at a Whitewater without its JSON API."""
    with whitewater(context, WHITEWATER_JSON_API="false") as keys:
        check_commands(Etcdctl(keys.endpoints).out, keys)


def scenario_no_alarm(context):
    """An undo stops before it raises NOSPACE, also when others fill the store while it writes."""
    with etcd(context, "--quota-backend-bytes=12000000") as keys, Proxy(keys.endpoints) as proxy:
        point, _ = keys.mistake(1000, "v" * 2050)

        def fill():
            for i in range(60):
                keys.call("maintenance/defragment")  # etcd counts what it has committed
                if int(keys.call("maintenance/status")["dbSize"]) < 9_000_000:
                    keys.put(f"filler/{i}", "v" * 200_000)
        proxy.at("write", 2, fill)
        keys.says("stopped halfway: the store would need", "undo", "k/", "--to", point, "--yes", endpoints=proxy.endpoint, code=5)
        keys.says("and its quota is 12000000", "undo", "k/", "--to", point, "--yes", code=4)
        check(not keys.call("maintenance/alarm").get("alarms") and keys.put("other", "works"), "etcd has an alarm")
