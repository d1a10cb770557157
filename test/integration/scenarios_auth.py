"""Users, roles and rights, by etcdctl, the JSON gateway and our own commands."""
import concurrent.futures
import contextlib
import json
import os
import shutil
import subprocess
import time

from certificates import Authority, openssl
from etcd_programs import Etcd, Etcdctl
from harness import DEFAULTS, FAST, Cluster, b64, check, metric, stopped, wait_for
from scenarios_members_tls import SECRET, command, count_lines, make_secret, wait_closed, wait_for_line

PASSWORD = "correct horse battery"
ROOT = ("--user", f"root:{PASSWORD}")
QUICK = {**FAST, "WHITEWATER_BCRYPT_COST": "4"}

# Each line is run against etcd and against Whitewater. R is root, U a user with few rights.
SCRIPT = """auth status | auth enable | user add root:r | user add root:r | user add u:p | user add c --no-password | user list | role add a
role add a | user grant-role u b | user grant-role u a | role grant-permission a read k/ --prefix | role grant-permission a write w
role grant-permission a readwrite m p | role grant-permission a read x --from-key | role grant-permission a read z y | role get a
user get u | user get u --detail | user get nobody | role list | auth enable | R auth status | R role get root | put w 1 | U put w 1
U put w 2 --prev-kv | U get w | U put n 1 | U get m p | U get m q | U get k/ --prefix | U get k --prefix | U del m p | U user get u
U user get root | U role get a | U role get root | U user list | U auth disable | U compaction 1 | U alarm list | alarm list | lease list
R user delete root | R user revoke-role root root | R role delete root | R user revoke-role u root | R role revoke-permission a m
R role revoke-permission a m p | R role revoke-permission a w | R role revoke-permission a x --from-key | U put n 1 | R role delete a
U user get u | R user delete u | U user get u | R auth disable | auth status | U put w 3"""


def script():
    users = {"R": "--user=root:r", "U": "--user=u:p"}
    return [[users.get(word, word) for word in line.split()] for line in SCRIPT.replace("\n", "|").split("|")]


def outcome(done):
    return done.returncode, done.stdout, [line for line in done.stderr.splitlines() if line.startswith("Error")]


def with_root(context, **more):
    """The password's file is as Notepad saves it, with a line of blanks at its end."""
    (context.folder / "password").write_bytes(b"\xef\xbb\xbf" + PASSWORD.encode() + b"\r\n  \r\n")
    return {**QUICK, "WHITEWATER_ROOT_PASSWORD_FILE": str(context.folder / "password"), **more}


def log_in(member, name="root", password=PASSWORD):
    return member.ask("/v3/auth/authenticate", {"name": name, "password": password}).json["token"]


def put_with(member, token):
    return member.client().request("POST", "/v3/kv/put", json.dumps({"key": b64("a")}), {"Authorization": token})


def scenario_as_etcd_answers(context):
    """etcdctl gets the same answers from three members as from etcd, and our user, role and auth print what etcdctl prints."""
    with Etcd(context.folder, "--bcrypt-cost", "4") as etcd:
        expected = [outcome(Etcdctl(etcd.address).run(*line)) for line in script()]
    with Cluster(context, environment=QUICK) as cluster:
        cluster.start()
        for line, wanted in zip(script(), expected):
            found = outcome(Etcdctl(cluster.members).run(*line))
            check(found == wanted, f"{line}: {found} instead of {wanted}")
    with Cluster(context, environment=QUICK) as cluster:
        cluster.start()
        for line, (code, printed, _) in zip(script(), expected):
            if {"user", "role", "auth"} & set(line):
                found = command(context, cluster.members[1], *line, code=min(code, 1))
                check(code != 0 or found == printed, f"whitewater {line}: {found!r} instead of {printed!r}")


def scenario_root_from_a_file(context):
    """With root's password in a file nobody is ever served without a user. Users survive the loss of a disk and a crash of all, the
    members' secret is an administrator's, and no password reaches a disk or a log."""
    beside = {SECRET: make_secret(context)}
    with Cluster(context, environment=with_root(context, **beside, WHITEWATER_LOG_LEVEL="warn")) as cluster:
        cluster.start()
        first, second, third = cluster.members
        check(first.ask("/v3/auth/user/add", {"name": "early"}).status == 400, "an anonymous client is served")
        token = log_in(first)
        wait_closed(cluster.members)
        for path in ("/whitewater/members", "/whitewater/members?self=1", "/whitewater/doctor", "/whitewater/membership"):
            check(first.get(path).status == 400, f"{path} without a user")
        check("--user" in command(context, first, "get", "a", code=4), "the refusal names the flag")
        check("--password-file" in command(context, first, "get", "a", "--user", "root", code=2), "a user without a password")
        command(context, first, "user", "add", "app", "--interactive=false", "--user", "root", "--password-file", context.folder / "password",
                stdin="a secret of app")
        wait_for_line(first, "audit", "UserAdd", '"app"', '"root"')
        app = {"WHITEWATER_USER": "app", "WHITEWATER_PASSWORD": "a secret of app"}
        for line in (["drain"], ["member", "remove", third.name], ["put", "a", "b"]):
            check("permission denied" in command(context, first, *line, environment=app, code=4), f"{line} without the right")
        check("permission denied" in command(context, first, "watch", "a", environment=app, code=5), "a watch without the right")
        command(context, first, "lock", "door", "/bin/true", *ROOT)

        third.kill()
        shutil.rmtree(third.data_dir)
        for member in (first, second):
            member.kill()
        cluster.start(seconds=60)
        check(all(put_with(member, token).status == 200 for member in cluster.members), "a token is good at every member")
        command(context, first, "user", "passwd", "root", "--interactive=false", environment=beside, stdin="another\n")
        check(all(put_with(member, token).status == 401 for member in cluster.members), "a token outlives its password")
        command(context, third, "drain", environment=beside)
        command(context, third, "drain", "--user", "root:another")
        with stopped(*(member.process for member in cluster.members)):  # a running member renames and deletes files
            for path in cluster.folder.rglob("*"):
                check(not path.is_file() or b"a secret of app" not in path.read_bytes(), f"{path} holds a password")


def scenario_common_names_and_jwt(context):
    """A certificate's common name is its user over gRPC and JSON alike, a token comes before it, and etcd's tokens are ours."""
    authority, key = Authority(context.folder, "authority"), context.folder / "jwt.key"
    openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-521", "-out", key)
    jwt = f"jwt,sign-method=ES512,priv-key={key}"
    environment = with_root(context, WHITEWATER_TRUSTED_CA_FILE=str(authority.file), WHITEWATER_CLIENT_CERT_AUTH="true", WHITEWATER_AUTH_TOKEN=jwt)
    with Cluster(context, environment=environment) as cluster, Etcd(context.folder, "--auth-token", jwt) as etcd:
        own = authority.sign("members", "serverAuth", [member.address for member in cluster.members])
        cluster.environment.update(WHITEWATER_CERT_FILE=str(own[0]), WHITEWATER_KEY_FILE=str(own[1]))
        cluster.start()
        member, etcdctl = cluster.members[0], Etcdctl(cluster.members)
        early = log_in(member)
        for line in (["user", "add", "root:r"], ["auth", "enable"]):
            Etcdctl(etcd.address).out(*line)
        theirs = etcd.client().call("/v3/auth/authenticate", {"name": "root", "password": "r"}).json["token"]
        check(put_with(member, "Bearer " + theirs).status == 200, "etcd's token is refused")
        for line in ("user add app --no-password", "role add a", "role grant-permission a readwrite a", "user grant-role app a"):
            etcdctl.out(*ROOT, *line.split())
        check(put_with(etcd, log_in(member)).status == 200, "etcd refuses our token")
        check(b"revision of auth store is old" in put_with(member, early).body, "a JWT from before a change")
        certificate, private = authority.sign("app", "clientAuth")
        app = ["--cacert", str(authority.file), "--cert", str(certificate), "--key", str(private)]
        etcdctl.out(*app, "put", "a", "1")
        check("permission denied" in etcdctl.run(*app, "put", "b", "1").stderr, "gRPC: beyond the rights")
        etcdctl.out(*app, *ROOT, "put", "b", "1")
        command(context, member, "put", "a", "2", *app)
        check("permission denied" in command(context, member, "get", "b", *app, code=4), "JSON: beyond the rights")
        wait_for_line(member, "refused a client", "permission denied", '"app"', '"from"')
        check("https://" in etcdctl.out(*app, "member", "list"), "the list of members leads a client out of TLS")
        check("permission denied" in command(context, member, "drain", *app, code=4), "a certificate without the role root drains")
        for guess in ("", "0" * 64):
            reply = member.client().request("POST", f"/whitewater/drain?pass={guess}", "{}", {"Authorization": log_in(member)})
            check(reply.status == 403, f"drained over the network: {reply}")
        certificate, private = authority.sign("root", "clientAuth")
        command(context, member, "drain", "--cacert", authority.file, "--cert", certificate, "--key", private)
        check(not member.is_ready(), "root's certificate does not drain")


def status_at_door(member_id, path, user=None):
    """The HTTP status at the member's Unix socket; "000": no answer."""
    curl = ["curl", "-sm", "10", "-o", os.devnull, "-w", "%{http_code}", "--abstract-unix-socket", f"whitewater/{member_id}"]
    return subprocess.run([*curl, f"http://localhost{path}"], capture_output=True, text=True, timeout=30, env={"PATH": os.defpath}, user=user).stdout


def scenario_beside_a_member_without_a_leader(context):
    """While no login is possible, doctor, members and status need none at the member's Unix socket. Everybody else is refused."""
    pages = ("/whitewater/doctor", "/whitewater/members", "/whitewater/status")
    with Cluster(context, environment=with_root(context, **{SECRET: make_secret(context)})) as cluster:
        cluster.start()
        survivor, gone, _ = cluster.members
        log_in(survivor)
        wait_closed(cluster.members)
        door = survivor.get("/whitewater/door").json
        check(set(door) == {"id", "takes_logins"}, f"told over the network: {door}")
        check({status_at_door(door["id"], page) for page in pages} == {"400"}, "no login is needed although one is possible")

        def check_answers(refusals):
            wait_for("it takes no logins", lambda: (reply := survivor.get("/whitewater/door")) and not reply.json["takes_logins"], 30)
            wait_for("it has opened its store", lambda: survivor.get(pages[0]).status != 200, 30)
            for user in ((), ROOT):
                check(gone.name in command(context, survivor, "members", *user), f"members {user}")
                check(gone.name in command(context, survivor, "doctor", *user, code=1), f"doctor {user}")
                status = command(context, survivor, "status", *user)
                check(door["id"] in status and "no leader" in status, f"status {user}: {status}")
            check({survivor.get(page).status for page in pages} <= refusals, "served over the network")
            check(status_at_door(door["id"], "/v3/maintenance/status") != "200", "the socket serves etcd's API")
            if os.geteuid() == 0:
                check(status_at_door(door["id"], pages[0], user=65534) == "000", "the socket serves another user")

        check(survivor.stop() == 0, "the survivor does not stop")  # its store then knows of auth without a leader's help
        cluster.start([survivor])
        for member in cluster.members[1:]:
            member.kill()
        check_answers({400})
        survivor.kill()
        survivor.start()
        check_answers({503})


def scenario_storm_of_logins(context):
    """Many wrong logins of one address at once: each waits for its check, the log stays short, and writes go on meanwhile."""
    with Cluster(context, environment={**with_root(context), **DEFAULTS, "WHITEWATER_BCRYPT_COST": "10"}) as cluster:
        cluster.start()
        member = cluster.members[0]
        token = log_in(member)
        began = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(150) as pool:
            # The checks need ten seconds of CPU, and other scenarios share the machine.
            logins = [pool.submit(member.call, "/v3/auth/authenticate", {"name": "root", "password": "guess"}, 280) for _ in range(150)]
            seconds = []
            while not all(login.done() for login in logins):
                started = time.monotonic()
                check(put_with(member, token).status == 200, "a write fails during the storm")
                seconds.append(time.monotonic() - started)
                time.sleep(0.01)
        check({login.result().status for login in logins} == {400}, "a login was refused without its check")
        check(count_lines(member, "refused a client") <= 4 + (time.monotonic() - began) // 60, "a line for each guess")
        check(metric(member, "whitewater_auth_failures_total") >= 150, "the metric counts them")
        context.figure("longest write during a storm of logins", f"{max(seconds) * 1000:.0f} ms of {len(seconds)} writes")


def scenario_abandoned_logins_delay_nobody(context):
    """Logins whose clients have hung up are not checked."""
    with Cluster(context, environment={**with_root(context), **DEFAULTS, "WHITEWATER_BCRYPT_COST": "12"}) as cluster:
        cluster.start()
        member = cluster.members[0]
        log_in(member)
        for _ in range(200):
            with contextlib.closing(member.client()) as client:
                client.connect()
                client.connection.request("POST", "/v3/auth/authenticate", json.dumps({"name": "root", "password": "guess"}))
        checked = metric(member, "whitewater_auth_failures_total")
        check(member.call("/v3/auth/authenticate", {"name": "root", "password": PASSWORD}, 200).status == 200, "the next login")
        check(metric(member, "whitewater_auth_failures_total") - checked < 100, "the abandoned ones were checked")


def scenario_password_files(context):
    """A password is read as it was typed, in the encodings that editors save. A file with more in it is refused."""
    with Cluster(context, environment=with_root(context)) as cluster:
        cluster.start()
        member, file = cluster.members[0], context.folder / "typed"
        log_in(member)
        for content, code in ((PASSWORD.encode("utf-16") + b"\r\0\n\0", 0), (f"{PASSWORD}\n\n".encode(), 0), (f"{PASSWORD} \n".encode(), 4),
                              (f"{PASSWORD}\n# of root\n".encode(), 2), (f"\n{PASSWORD}".encode(), 2)):
            file.write_bytes(content)
            command(context, member, "put", "a", "b", "--user", "root", "--password-file", file, code=code)
        member.kill()
        shutil.rmtree(member.data_dir)
        member.start("--root-password-file", str(file))
        check(member.wait_exit(20) == 2 and "more than one line" in member.last_lines(), member.last_lines())


def anonymous_answers(member, voter_id):
    """The statuses of what a caller without a user could do with a member that takes auth for off."""
    calls = (("kv/range", {"key": b64("a"), "serializable": True}), ("maintenance/status", {}), ("cluster/member/list", {}),
             ("cluster/member/remove", {"ID": voter_id}))
    statuses = set()
    for path, message in calls:
        with contextlib.suppress(OSError):
            statuses.add(member.call("/v3/" + path, message, 20).status)
    return statuses


def scenario_nobody_is_served_before_the_catch_up(context):
    """A member whose store says that auth is off, because it is new or has lost what it had not flushed, serves no caller. Only the
    operator's option opens a member that will never hear a leader again."""
    with Cluster(context, count=4, expect=3, environment=QUICK) as cluster:
        founders, joiner = cluster.members[:3], cluster.members[3]
        cluster.dns.serve(range(3))
        cluster.start(founders)
        survivor = founders[0]
        voter_id = founders[1].status()["header"]["member_id"]
        cluster.put("a", "secret")
        for line in (["user", "add", f"root:{PASSWORD}"], ["auth", "enable"]):
            Etcdctl(founders).out(*line)
        cluster.dns.serve(range(4))
        joiner.start()
        seen = set()
        wait_for("the joiner knows of auth", lambda: seen.update(anonymous_answers(joiner, voter_id)) or 400 in seen, 60, interval=0.001)
        check(seen <= {400, 503}, f"an anonymous caller at the joiner: {seen}")

        check(survivor.stop() == 0, "the survivor does not stop")
        for member in cluster.members:
            member.kill()
        survivor.start()
        read = {"key": b64("a"), "serializable": True}
        wait_for("the refusal names the way", lambda: survivor.get("/livez") and b"--serve-before" in survivor.call("/v3/kv/range", read).body, 30)
        check(anonymous_answers(survivor, voter_id) <= {503, 504}, "a restarted member judges a caller without a leader")
        check("force-new-cluster" in command(context, survivor, "doctor", code=1), "doctor does not name the way")
        survivor.kill()
        survivor.start("--serve-before-catch-up")
        check(survivor.ask("/v3/kv/range", read).status == 400, "with the option, its own store does not judge")
