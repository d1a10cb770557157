"""The `etcd` program under the tools of etcd's operators: what `member list` says, who joins and who votes, and where no cluster may be
founded. The real etcd is the control."""
import contextlib
import http.client
import json
import os
import shutil
import subprocess
import time

from etcd_programs import ENVIRONMENT, Etcdctl, fetch
from harness import NET, Client, Process, check, wait_for


class Server:
    """A process with etcd's flags. Its name tells nothing about its address."""

    def __init__(self, program, folder, number):
        self.program, self.name, self.host = program, "alpha beta gamma delta".split()[number], f"{NET}.{number + 1}"
        self.peer_url, self.client_url = f"http://{self.host}:2380", f"http://{self.host}:2379"
        self.data_dir, self.log, self.process = folder / self.name, folder / f"{self.name}.log", None
        self.ctl = Etcdctl(self.client_url)

    def restart(self, *flags):
        """Without any --initial-* flag of its own."""
        self.kill()
        self.process = Process(
            [str(self.program), "--name", self.name, "--data-dir", str(self.data_dir), "--listen-peer-urls", self.peer_url,
             "--listen-client-urls", self.client_url, "--advertise-client-urls", self.client_url, "--strict-reconfig-check=false",
             "--election-timeout=500", "--heartbeat-interval=50", *flags], self.log,
            {**ENVIRONMENT, "WHITEWATER_STABILIZATION_MS": "200", "WHITEWATER_REPLACE_AFTER_MS": "500", "WHITEWATER_DEAD_SERVER_TIMEOUT_MS": "1000"})

    def start(self, cluster, state):
        self.restart("--initial-advertise-peer-urls", self.peer_url, "--initial-cluster-state", state,
                     "--initial-cluster", ",".join(f"{one.name}={one.peer_url}" for one in cluster))

    def kill(self):
        if self.process:
            self.process.kill()

    def page(self, path):
        check(self.process.is_running(), f"{self.name} ended: {self.process.lines()[-2:]}")
        with contextlib.closing(Client(self.host, 2379, 2)) as client, contextlib.suppress(OSError, http.client.HTTPException):
            return client.get(path)

    def wait_ready(self):
        wait_for(f"{self.name} is ready", lambda: (reply := self.page("/readyz")) and reply.status == 200, 40, 0.1)

    def wait_line(self, text):
        wait_for(f"{self.name} logs {text!r}", lambda: any(text in line for line in self.process.lines()), 30, 0.1)

    def insist(self, *arguments):
        wait_for(" ".join(arguments), lambda: self.ctl.run(*arguments).returncode == 0, 40, 0.1)

    def add(self, other, *flags):
        return json.loads(self.ctl.out("member", "add", other.name, "--peer-urls", other.peer_url, "-w", "json", *flags))["member"]["ID"]

    def members(self):
        rows = json.loads(self.ctl.out("member", "list", "-w", "json"))["members"]
        return {row["ID"]: (row.get("name", ""), row["peerURLs"], row.get("clientURLs", []), row.get("isLearner", False)) for row in rows}

    def status(self):
        return json.loads(self.ctl.out("endpoint", "status", "-w", "json"))[0]["Status"]

    def row(self, is_learner=False):
        return self.name, [self.peer_url], [self.client_url], is_learner


@contextlib.contextmanager
def servers(context, count, program=None):
    folder = context.folder / ("control" if program else "ours")
    folder.mkdir()
    made = [Server(program or context.build_dir / "compat/etcd", folder, number) for number in range(count)]
    try:
        yield made
    finally:
        for server in made:
            server.kill()


def found(cluster):
    for server in cluster:
        server.start(cluster, "new")
    for server in cluster:
        server.wait_ready()


def grow_and_shrink(a, b, c):
    found([a])
    a.ctl.out("put", "key", "kept")
    expected = {a.status()["header"]["member_id"]: a.row()}

    def check_list(at, when):
        check(at.members() == expected, f"{a.program}, {when}: {at.members()}, not {expected}")

    second = a.add(b, "--learner")
    expected[second] = ("", [b.peer_url], [], True)
    check_list(a, "added and not started")
    check("in sync with leader" in a.ctl.run("member", "promote", f"{second:x}").stderr, "a learner that never ran is promoted")
    b.start([a, b], "existing")
    expected[second] = b.row(is_learner=True)
    wait_for("the learner is listed under the id of `member add`", lambda: a.members() == expected, 30, 0.1)
    a.insist("member", "promote", f"{second:x}")
    b.wait_ready()
    expected[second] = b.row()
    wait_for("the second member votes", lambda: not b.status().get("isLearner"), 20)
    check_list(b, "two voters")

    third = b.add(c)
    expected[third] = ("", [c.peer_url], [], False)
    check_list(a, "added as a voter")
    check("already exist" in a.ctl.run("member", "add", "x", "--peer-urls", c.peer_url).stderr, "an address is added twice")
    c.start([a, b, c], "existing")
    c.wait_ready()
    expected[third] = c.row()
    check(c.status()["header"]["member_id"] == third and not c.status().get("isLearner"), f"ready as a voter: {c.status()}")
    check_list(c, "three voters")

    b.peer_url = f"http://{b.host}:2390"
    a.ctl.out("member", "update", f"{second:x}", "--peer-urls", b.peer_url)
    expected[second] = b.row()
    for server in (a, b, c):
        check_list(server, "after an update")
    for server in (a, b, c):
        server.kill()
    for server in (b, c):
        server.restart()
    for server in (b, c):
        server.wait_ready()
    check_list(c, "restarted without flags, and without the first member")

    for leaver in [one for one in expected if one != third]:
        c.insist("member", "remove", f"{leaver:x}")
        del expected[leaver]
    c.insist("put", "alone", "yes")
    check_list(c, "one is left")
    check(c.ctl.out("get", "key", "--print-value-only") == "kept", "the key is lost")


def scenario_grow_and_shrink_as_etcd(context):
    """From one member to three and back, with a move and a restart without --initial-* flags: each list is the one that etcd gives."""
    for program in (fetch() / "etcd", None):
        with servers(context, 3, program) as cluster:
            grow_and_shrink(*cluster)


def scenario_the_operator_decides(context):
    """Nobody joins without `member add`, learners get no vote by themselves, and an added member is kept until it starts."""
    with servers(context, 4) as (a, b, c, never):
        found([a])
        a.add(never, "--learner")
        b.start([a, b], "existing")
        a.wait_line("asks to join and was not added")
        check(len(a.members()) == 2, f"a process has joined by itself: {a.members()}")
        ids = [a.add(b, "--learner"), a.add(c, "--learner")]
        c.start([a, b, c], "existing")
        for server in (b, c):
            server.wait_ready()
        time.sleep(1.5)  # longer than the autopilot would wait to promote these two, and to remove the third
        listed = a.members()
        check([listed.get(one) for one in ids] == [b.row(True), c.row(True)] and len(listed) == 4, f"{listed}")


def scenario_an_empty_disk_gets_no_used_id(context):
    """A voter that was added by command loses its disk. It comes back under a new id, because it has forgotten its votes."""
    with servers(context, 3) as (a, b, c):
        found([a, b])
        first = a.add(c)
        c.start([a, b, c], "existing")
        c.wait_ready()
        c.kill()
        shutil.rmtree(c.data_dir)
        c.start([a, b, c], "existing")
        wait_for("the old id is gone", lambda: first not in a.members(), 40, 0.1)
        check(sorted(a.members().values()) == [a.row(), b.row(), c.row()], f"{a.members()}")


def scenario_existing_only_joins(context):
    """Empty members with --initial-cluster-state=existing found nothing, even beside one that says `new`."""
    with servers(context, 3) as cluster:
        for server, state in zip(cluster, ("new", "existing", "existing")):
            server.start(cluster, state)
        for server in cluster[1:]:
            server.wait_line("only joins a cluster that exists")
        time.sleep(2.5)  # founders that agree need a second
        check(not any("founded a cluster" in line for server in cluster for line in server.process.lines()), "a cluster was founded")
        found(cluster)


def files_below(folder):
    return {path: (path.stat().st_mtime_ns, path.stat().st_size) for path in [folder, *folder.rglob("*")]}


def scenario_the_data_of_etcd_is_refused(context):
    """Without an import, the directory of a real etcd is refused and stays as it is. Data that an earlier version has put beside it opens."""
    with servers(context, 1, fetch() / "etcd") as (etcd,), servers(context, 1) as (ours,):
        found([etcd])
        etcd.process.stop()
        as_etcd = [ours.program, "--name", ours.name, "--listen-peer-urls", ours.peer_url, "--auto-tls",
                   "--listen-client-urls", f"https://{ours.host}:2379", "--advertise-client-urls", f"https://{ours.host}:2379"]
        as_itself = [context.binary, "serve", "--name", ours.name, "--bootstrap-single", "--listen", f"{ours.host}:2380"]

        def check_refusal(data_dir, *commands):
            before = files_below(data_dir)
            for command in commands:
                done = subprocess.run([*command, "--data-dir", data_dir], capture_output=True, text=True, timeout=20, env=ENVIRONMENT)
                check(done.returncode == 3 and "holds the data of an etcd" in done.stderr and "--import-etcd" in done.stderr, f"{done}")
                check(files_below(data_dir) == before, f"{command[0]} has changed the directory")

        check_refusal(etcd.data_dir, as_itself)
        found([ours])
        ours.ctl.out("put", "key", "ours")
        ours.kill()
        for name in ("member", "without_etcd"):  # an earlier version made neither
            (ours.data_dir / name).unlink()
        (etcd.data_dir / "member").rename(ours.data_dir / "member")
        found([ours])
        ours.wait_line("holds older data of an etcd")
        check(ours.ctl.out("get", "key", "--print-value-only") == "ours", "the member's own data did not open")
        ours.kill()
        os.utime(ours.data_dir / "member/snap/db")  # the operator went back to etcd for a while
        check_refusal(ours.data_dir, as_etcd, as_itself)


def scenario_update_reaches_a_member_that_has_just_started(context):
    """A member that has just started lists the new peer URLs as soon as `member update` returns, although it refused the first exchange."""
    with servers(context, 3) as (a, b, c):
        found([a, b])
        second = b.status()["header"]["member_id"]
        a.add(c)
        for port in range(2390, 2410):
            if c.process:
                c.restart()
            else:
                c.start([a, b, c], "existing")
            wait_for("the third member is ready", lambda: (reply := c.page("/readyz")) and reply.status == 200, 40, 0.005)
            urls = [b.peer_url, f"http://{b.host}:{port}"]
            with contextlib.closing(Client(a.host, 2379)) as at_a, contextlib.closing(Client(c.host, 2379)) as at_c:
                reply = at_a.call("/v3/cluster/member/update", {"ID": str(second), "peerURLs": urls})
                check(reply.status == 200, f"the update has failed: {reply}")
                listed = at_c.call("/v3/cluster/member/list", {"linearizable": True}).json["members"]
            check([row["peerURLs"] for row in listed if int(row["ID"]) == second] == [urls], f"{urls} is not in {listed}")
