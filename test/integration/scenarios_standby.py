"""A standby beside a real etcd or another Whitewater: what it copies, what it refuses, and what it says."""
import contextlib
import json
import re
import shutil
import signal
import subprocess
import time

from backups import PASSWORDS, check_same, run
from certificates import Authority
from etcd_programs import ENVIRONMENT, Etcdctl, endpoints, fetch, run_program
from harness import NET, RAFT_PORT, ROOT, Process, b64, check, metric, wait_for
from netns import Network
from standbys import Source, Standby, link_to, put_many

AS_ROOT = ["--user", f"root:{PASSWORDS['root']}"]


def password_file(context, name="root"):
    file = context.folder / f"password-of-{name}"
    file.write_text(PASSWORDS[name] + "\n")
    return file


def everything_of(context, kind):
    with (Source(context, kind, 3, ["--bcrypt-cost", "4"]) as source,
          Standby(context, source.urls(), source_password_file=password_file(context)) as standby):
        theirs = source.store.fill()
        standby.flags = AS_ROOT
        standby.start()
        ours = standby.store.as_root()

        def check_copy(what):
            wait_for(what, lambda: ours.access() == theirs.access(), 40, interval=0.2)
            wait_for(what, lambda: metric(standby.members[-1], "etcd_debugging_mvcc_compact_revision") == compacted, 20)
            check_same(ours.everything(), theirs.everything(), what)
        compacted = metric(standby.members[0], "etcd_debugging_mvcc_compact_revision")
        check_copy("after the load")
        ours.check_guarded()
        check(b"standby forward on" in ours.ask("kv/put", {"key": b64("a")}).body, "a write is not refused before forwarding")

        theirs.change_keys(3)
        compacted = theirs.revision() - 5
        theirs.call("kv/compaction", revision=compacted)
        theirs.call("auth/user/add", name="later", password="x")
        theirs.call("auth/user/delete", name="by-certificate")
        # Comparing takes a call for each listed user, and would fail if one went in between.
        wait_for("the user is deleted", lambda: "by-certificate" not in ours.call("auth/user/list")["users"], 40, interval=0.2)
        check_copy("while it follows")

        reader = ours.log_in("reader")
        for words in (("forward", "on"), ("verify",), ("promote", "--dry-run")):
            run(context, "standby", *words, "--endpoints", endpoints(standby.members), "--user", f"reader:{PASSWORDS['reader']}", code=4)
        standby.ask("forward", "on")
        ours.change_keys(4)
        check(ours.ask("kv/put", {"key": b64("k/5")}, reader).status == 403, "the standby lends the reader its own rights at the source")
        check(ours.ask("kv/put", {"key": b64("w")}, reader).status == 200, "the reader may not write what it may at the source")
        check(b"standby" in ours.ask("auth/user/add", {"name": "new", "password": "x"}).body, "a change of users is not refused")
        check_copy("after forwarded writes")
        check("keys are the same" in standby.ask("verify"), "verify finds a difference")

        theirs.call("auth/user/changepw", name="later", password="changed")
        wanted = theirs.everything()
        standby.ask("promote", "--despite-clients")
        check_same(ours.everything(), wanted, "after the promotion")
        check(ours.ask("auth/authenticate", {"name": "later", "password": "changed"}).status == 200, "the last password is lost")
        check(ours.ask("kv/range", {"key": b64("k/5")}, reader).status == 200, "a token ends with the promotion")
        check(ours.put("own", "write") == theirs.revision() + 1, "the revisions do not go on")
        for member in standby.members:
            member.kill()
        check_fence(source)


def check_fence(source):
    """What docs/standby.md says of it."""
    theirs = source.store
    lease = next(iter(theirs.leases()))
    for path, message in (("kv/put", {"key": b64("a")}), ("kv/deleterange", {"key": b64("large")}), ("lease/grant", {"TTL": 9}),
                          ("lease/revoke", {"ID": lease}), ("kv/compaction", {"revision": theirs.revision()}),
                          ("kv/txn", {"success": [{"request_put": {"key": b64("a")}}]})):
        check(b"corrupt cluster" in theirs.ask(path, message).body, f"{path} passes the fence")
    check("TTL" in theirs.call("lease/keepalive", ID=lease)["result"], "a renewal does not pass the fence")
    check('"health":"false"' in source.page(source.hosts[0], "/health"), "a fenced source is healthy")
    source.kill()
    source.start()
    theirs.as_root()
    check(source.is_fenced(), "a restart lifts the fence")
    if source.kind != "whitewater":
        for action in ("ACTIVATE", "DEACTIVATE"):
            theirs.call("maintenance/alarm", action=action, alarm="NOSPACE", memberID=1)
        check(source.is_fenced() == (source.kind not in ("3.4", "3.5")), "the alarm NOSPACE does something else to the fence")
    Etcdctl(source.urls()).out(*AS_ROOT, "alarm", "disarm")
    theirs.put("a", "nobody guards this source any more")


def scenario_etcd_3_4(context):
    """History, leases, users and compactions of etcd 3.4 reach the standby. Its fence holds as the manual says."""
    everything_of(context, "3.4")


def scenario_etcd_3_5(context):
    """The same of etcd 3.5."""
    everything_of(context, "3.5")


def scenario_etcd_3_6(context):
    """The same of etcd 3.6."""
    everything_of(context, "3.6")


def scenario_etcd_3_7(context):
    """The same of etcd 3.7."""
    everything_of(context, "3.7")


def scenario_whitewater(context):
    """The same of another Whitewater."""
    everything_of(context, "whitewater")


def scenario_leases(context):
    """A standby ends no lease while its source is away. After the promotion each has its whole TTL, and then ends."""
    with Source(context) as source, Standby(context, source.urls()) as standby:
        standby.start()
        lease = source.store.call("lease/grant", TTL=4)["ID"]
        source.store.put("held", "v", lease=lease)
        check(lease in standby.store.leases(), "the standby does not list the source's lease")
        source.processes[source.hosts[0]].child.send_signal(signal.SIGSTOP)
        time.sleep(6)
        check(standby.get("held", serializable=True) == "v", "the standby has ended a lease")
        standby.wait_problem("does not answer")
        check(metric(standby.members[0], "whitewater_standby_source_silence_seconds") > 3, "the metric hides the silence")
        check(standby.store.ask("kv/range", {"key": b64("held")}).status == 503, "a linearizable read is served without the source")
        source.processes[source.hosts[0]].child.send_signal(signal.SIGCONT)
        standby.wait_following()

        lease = source.store.call("lease/grant", TTL=12)["ID"]
        source.store.put("held", "v", lease=lease)
        standby.ask("promote", "--despite-clients")
        told = standby.store.call("lease/timetolive", ID=lease)
        check(told["grantedTTL"] == "12" and int(told["TTL"]) >= 10, f"the lease has not its whole TTL: {told}")
        wait_for("the promoted cluster ends the lease", lambda: standby.get("held") is None, 40, interval=0.2)
        check(source.store.call("kv/range", key=b64("held")).get("kvs"), "the fenced source has ended the lease")


def scenario_starts_again(context):
    """A compaction overtakes a standby that was down: it loads again and says so, and a watch from before is told."""
    with Source(context) as source, Standby(context, source.urls()) as standby:
        theirs, ours = source.store, standby.store
        put_many(theirs, "old/", 3000)
        standby.start()
        before = ours.revision()
        for member in standby.members:
            member.kill()
        theirs.call("kv/deleterange", key=b64("old/001"), range_end=b64("old/002"))
        theirs.change_keys(1)
        theirs.call("kv/compaction", revision=theirs.revision(), physical=True)
        theirs.change_keys(2, 5)
        standby.start_unready()
        wait_for("the standby starts again", lambda: standby.report().get("restarts") == 1, 40, interval=0.1)
        standby.wait_following()
        check("compacted" in standby.ask("status") and standby.logged("starting again"), "the standby does not say why")
        check_same(ours.everything(), theirs.everything(), "after the second load")
        check("compacted" in Etcdctl(standby.members).run("watch", "old/", "--prefix", "--rev", str(before + 1)).stderr, "a watch is not told")


def scenario_large_changes(context):
    """One revision deletes more keys than an entry holds, and a watch goes on across it. A value over the standby's limit is named."""
    with (Source(context, flags=["--max-request-bytes", "4000000"]) as source,
          Standby(context, source.urls(), log_segment_bytes="16MiB") as standby):
        theirs = source.store
        put_many(theirs, "k" * 200, 15_000)
        standby.start()
        standby.ask("forward", "on")
        output = context.folder / "watched"
        with open(output, "w") as file:
            watch = subprocess.Popen([fetch() / "etcdctl", "--endpoints", endpoints(standby.members), "watch", "k", "--prefix", "--rev",
                                      str(theirs.revision() + 1)], stdout=file, env=ENVIRONMENT)
        try:
            theirs.put("k-before", "v")
            wait_for("the watch runs", lambda: "k-before" in output.read_text(), 20)
            check(standby.store.call("kv/deleterange", key=b64("kk"), range_end=b64("l"))["deleted"] == "15000", "a wrong answer")
            theirs.put("k-after", "v")
            wait_for("the watch goes on", lambda: "k-after" in output.read_text(), 60)
        finally:
            watch.kill()
            watch.wait()
        check(output.read_text().count("DELETE") == 15_000, "the watch misses or repeats a deletion")
        check(standby.report()["restarts"] == 0, "a large revision counts as a loss")

        subprocess.run([fetch() / "etcdctl", "--endpoints", source.urls(), "--max-request-bytes", "4000000", "put", "large"], input=b"v" * 3_000_000,
                       check=True, capture_output=True, env=ENVIRONMENT)
        standby.wait_problem("--max-request-bytes")
        standby.restart(max_request_bytes="4000000")
        standby.wait_following()
        standby.ask("verify")


def scenario_refusals(context):
    """A wrong endpoint, a wrong password, missing permissions and a cluster with its own data are each refused by name."""
    with Source(context, flags=["--bcrypt-cost", "4"]) as source, Standby(context, f"{NET}.209", count=1) as standby:
        source.store.fill()
        member = standby.members[0]
        standby.start_unready()
        standby.wait_problem("cannot be reached")
        check(not member.is_ready() and "source_endpoints" in member.get("/whitewater/doctor").body.decode(), "doctor does not say why")
        for path, message in (("kv/put", {"key": b64("a")}), ("kv/range", {"key": b64("a"), "serializable": True}), ("lease/grant", {"TTL": 9}),
                              ("auth/role/add", {"name": "r"})):
            check(b"standby" in standby.store.ask(path, message).body, f"{path} is served before the load")
        run(context, "snapshot", "save", context.folder / "empty.db", "--endpoints", member.address, "--timeout", "2s", code=3)
        standby.ask("promote", "--force", code=4)
        wrong = context.folder / "wrong"
        wrong.write_text("not the password")
        for words, options in (("wrong endpoint", {"source_endpoints": f"{source.hosts[0]}:2381"}),
                               ("this cluster itself", {"source_endpoints": f"{member.address}:{RAFT_PORT}"}),
                               ("missing permissions", {"source_endpoints": source.urls()}),
                               ("refuses the login", {"source_password_file": str(wrong)}),
                               ("source_password_file", {"source_password_file": str(context.folder / "missing")}),
                               ("missing permissions", {"source_user": "reader", "source_password_file": str(password_file(context, "reader"))})):
            standby.restart(**options)
            standby.wait_problem(words)

        standby.restart(source_endpoints=None)
        standby.wait_ready()
        standby.put("own", "data")
        standby.restart(source_endpoints=source.urls(), source_user="root", source_password_file=str(password_file(context)))
        standby.wait_problem("already holds data")
        check("already holds data" in standby.ask("promote", code=4), "promote does not say why")
        standby.put("own", "data that it goes on serving")
        check(not source.alarms(), "the source was fenced")


def scenario_restored_source(context):
    """A source that was restored is refused, whether it is behind, ahead, or moved far ahead. The standby keeps the lost writes."""
    for later_writes, flags in ((0, ()), (60, ()), (1, ("--bump-revision", "1000000", "--mark-compacted"))):
        with Source(context) as source, Standby(context, source.urls(), count=1) as standby:
            host, saved = source.hosts[0], context.folder / f"saved-{later_writes}.db"
            source.store.put("kept", "v")
            standby.start()
            Etcdctl(source.urls()).out("snapshot", "save", saved)
            standby.ask("forward", "on")
            put_many(standby.store, "lost/", 500)
            standby.members[0].kill()
            source.kill()
            shutil.rmtree(source.folder / host)
            run_program("etcdutl", "snapshot", "restore", str(saved), *source.identity_flags(host), *flags)
            source.start()
            for i in range(later_writes):
                source.store.put("other", str(i))
            standby.start_unready()
            standby.wait_problem("the source was restored")
            wait_for("the log holds that", lambda: standby.report()["phase"] == "diverged", 30)
            check(standby.store.ask("kv/put", {"key": b64("a")}).status == 400, "a write is forwarded to the restored source")
            standby.ask("promote", code=4)
            check("the source answers" in standby.ask("promote", "--force", code=4), "--force passes beside the restored source")
            check(not standby.members[0].is_ready(), "a standby that has diverged is ready")
            source.kill()
            said = wait_for("the promotion", lambda: (one := standby.attempt("promote", "--force")).returncode == 0 and one.stdout, 30)
            check("gets no fence" in said, said)
            source.start()
            time.sleep(1)
            check(len(standby.store.keys()) == 501 and not source.alarms(), "the lost writes are gone, or the restored source is fenced")


def scenario_force(context):
    """--force is refused while the source answers. It says what may be missing, and a source that comes back is fenced."""
    with Source(context) as source, Source(context, first=205) as other, Standby(context, source.urls()) as standby:
        last = source.store.put("copied", "v")
        standby.start()
        standby.wait_following()
        check("the source answers" in standby.ask("promote", "--force", code=4), "--force is not refused by name")
        standby.restart(source_endpoints=other.urls())
        standby.wait_problem("wrong endpoint, or the source was restored")
        unseen = source.store.put("missing", "v")
        source.kill()
        standby.restart(source_endpoints=f"{other.urls()},{source.urls()}")
        standby.wait_problem("wrong endpoint")
        standby.ask("promote", code=4)
        dry = wait_for("the source counts as gone", lambda: (one := standby.attempt("promote", "--force", "--dry-run")).returncode == 0 and one, 30)
        check(f"after revision {last}" in dry.stdout and standby.report()["phase"] == "following", dry.stdout)
        check(f"after revision {last}" in standby.ask("promote", "--force"), "--force does not say what may be missing")
        check(standby.put("own", "v") > unseen + 1_000_000 and standby.get("copied") == "v", "a revision of the source is used again")
        source.start()
        wait_for("the source is fenced", lambda: standby.report()["phase"] == "promoted", 30)
        check(source.is_fenced() and not other.alarms(), "the wrong cluster is fenced")
        standby.wait_status(f"It has the missing revisions {unseen} to {unseen}")


def scenario_undone(context):
    """A source that another standby has fenced is not taken over, and clients go on at a standby whose promotion was undone."""
    with Source(context, "whitewater") as source, Standby(context, source.urls()) as standby:
        standby.start()
        standby.ask("forward", "on")

        def order(**fields):
            return json.loads(standby.members[-1].call("/whitewater/standby", fields).body)
        wait_for("the check", lambda: order(action="check", ticket=7)["leader"]["has_checked"], 30, interval=0.1)
        source.store.call("maintenance/alarm", action="ACTIVATE", alarm="CORRUPT", memberID=99)
        order(action="promote", ticket=7)
        wait_for("the promotion is undone", lambda: (one := standby.report())["attempts"] == 1 and one["phase"] == "following", 30)
        wait_for("a copy of old data is not ready", lambda: not any(member.is_ready() for member in standby.members), 20)
        check("another standby" in standby.ask("status", code=1) and "another standby" in standby.ask("promote", code=4), "the cause is not named")
        check([one["memberID"] for one in source.alarms()] == ["99"], f"the standby has lifted the wrong fence: {source.alarms()}")
        check("stop this cluster" in run(context, "doctor", "--endpoints", source.urls(), code=1), "the source's doctor does not explain")
        run(context, "alarm", "disarm", "--endpoints", source.urls())
        check(standby.put("after", "v") == source.store.revision(), "writes do not reach the source again")


def scenario_tls(context):
    """The source is reached with TLS and a certificate, and a server with another name or authority is refused. So is a client
    without a certificate."""
    authority, stranger = Authority(context.folder, "source"), Authority(context.folder, "stranger")
    server, client = authority.sign("server", "serverAuth,clientAuth", [f"{NET}.200"]), authority.sign("client", "clientAuth")
    flags = ["--cert-file", str(server[0]), "--key-file", str(server[1]), "--client-cert-auth", "--trusted-ca-file", str(authority.file)]
    with (Source(context, flags=flags, scheme="https") as source,
          Standby(context, source.urls(), count=1, source_ca_file=stranger.file, source_cert_file=client[0],
                  source_key_file=client[1]) as standby):
        standby.start_unready()
        standby.wait_problem("its certificate")
        with link_to(source) as (_, urls):
            standby.restart(source_ca_file=str(authority.file), source_endpoints=urls)
            standby.wait_problem("mismatch")
        standby.restart(source_endpoints=source.urls())
        standby.wait_following()
        member, shows = standby.members[0], ["--cacert", authority.file, "--cert", client[0], "--key", client[1]]
        check_strangers_refused(standby)
        check("listeners do not" in member.get("/whitewater/doctor").body.decode(), "doctor does not warn")

        own = authority.sign("standby", "serverAuth", [member.address])
        standby.restart(cert_file=str(own[0]), key_file=str(own[1]), trusted_ca_file=str(authority.file))
        standby.wait_following()
        check_strangers_refused(standby)
        standby.flags = [str(word) for word in shows]
        standby.ask("forward", "on")
        run(context, "put", "shown", "v", "--endpoints", member.address, *shows)
        check("refuse_plain_text" in standby.ask("promote", code=4), "a cluster is promoted that would be open without its source's options")

        standby.flags = []
        standby.restart(allow_open_standby="true")
        standby.wait_following()
        standby.put("large", "v" * 1_000_000)
        standby.ask("verify")
        check("cannot be counted" not in standby.ask("promote"), "the metrics of a source with TLS are not read")


def check_strangers_refused(standby):
    member = standby.members[0]
    calls = [(f"/v3/{path}", {"key": b64("a")}) for path in ("kv/range", "kv/put", "watch", "lease/leases", "maintenance/snapshot", "auth/user/list")]
    for path, message in (*calls, ("/whitewater/changes", {}), ("/whitewater/standby", {"action": "promote", "ticket": 1})):
        check(b"needs a client certificate" in member.call(path, message).body, f"{path} is served without a certificate")
    for path in ("/whitewater/top", "/whitewater/quotas"):
        check(member.get(path).status == 403, f"{path} is served without a certificate")


def scenario_manual(context):
    """The commands of docs/standby.md work word for word, on a loopback of their own."""
    lines = re.findall(r"^ {4,}((?:whitewater|etcd\w*) .*)$", (ROOT / "docs/standby.md").read_text(), flags=re.MULTILINE)
    environment = {"PATH": f"{context.program.parent}:{fetch()}:/usr/bin:/bin", "HOME": str(context.folder)}

    def attempt(line):
        return subprocess.run(line, shell=True, cwd=context.folder, env=environment, capture_output=True, text=True, timeout=60)

    with Network(0), contextlib.ExitStack() as servers:
        def serve(line, port):
            server = Process(["sh", "-c", f"cd {context.folder} && exec {line}"], context.folder / f"{port}.log", environment)
            servers.callback(server.kill)
            wait_for(line, lambda: attempt(f"etcdctl --endpoints 127.0.0.1:{port} get any").returncode == 0, 40)
            return server

        source = serve("etcd", 2379)
        attempt("etcdctl put old value")
        for line in lines:
            if line.startswith(("etcd ", "whitewater serve")):
                serve(line, 2379 if line.startswith("etcd") else RAFT_PORT)
                continue
            done = attempt(line)
            check(done.returncode == 0, f"{line}: {done.stdout}{done.stderr}")
            if "Stop the source" in done.stdout:
                source.stop()
                attempt(f"etcdctl --endpoints 127.0.0.1:{RAFT_PORT} put later write")
        found = attempt("etcdctl get '' --prefix --print-value-only").stdout.split()
        check(found == ["hello", "write", "value"], f"the way back has brought {found}")
