"""What the scenarios of backup and restore share: a store with everything in it, and all that a client can see of one."""
import contextlib
import json
import random
import shutil
import subprocess

from etcd_programs import ENVIRONMENT, endpoints
from harness import RAFT_PORT, Client, Process, b64, check, wait_for

EVERYTHING = {"key": b64("\0"), "range_end": b64("\0")}
PASSWORDS = {"root": "of root", "reader": "of the reader"}


def run(context, *arguments, code=0, stdin=None, seconds=120):
    """What `whitewater ARGUMENTS` prints, which must end with this exit code."""
    done = subprocess.run([context.binary, *map(str, arguments)], input=stdin or b"", capture_output=True, timeout=seconds, env=ENVIRONMENT)
    text = (done.stdout + done.stderr).decode(errors="replace")
    check(done.returncode == code, f"whitewater {' '.join(map(str, arguments))}: exit code {done.returncode}: {text[-4000:]}")
    return text


def status_of(context, source):
    # Long work adds lines of progress, which follow the answer here.
    return json.JSONDecoder().raw_decode(run(context, "snapshot", "status", source, "--output", "json"))[0]


def wipe(members):
    for member in members:
        member.kill()
        shutil.rmtree(member.data_dir, ignore_errors=True)


def start_backup(context, folder, members, *flags):
    return Process([str(context.binary), "backup", "--to", str(folder), "--endpoints", endpoints(members), *flags], f"{folder}.log", ENVIRONMENT)


class Store:
    """The JSON API of Whitewater or etcd, as root once auth is enabled."""

    def __init__(self, address, port=RAFT_PORT):
        self.address, self.port, self.token = address, port, None

    def ask(self, path, message, token=None):
        with contextlib.closing(Client(self.address, self.port, 30)) as client:
            token = token or self.token
            return client.request("POST", f"/v3/{path}", json.dumps(message), {"Authorization": token} if token else None)

    def call(self, path, **message):
        def probe():
            reply = self.ask(path, message)
            return reply if reply.status != 503 else None
        reply = wait_for(f"an answer to {path}", probe, 30)
        check(reply.status == 200, f"{path}: {reply}")
        return reply.json

    def log_in(self, name="root"):
        return self.call("auth/authenticate", name=name, password=PASSWORDS[name])["token"]

    def as_root(self):
        self.token = None
        self.token = self.log_in()
        return self

    def put(self, key, value, **more):
        return int(self.call("kv/put", key=b64(key), value=b64(value), **more)["header"]["revision"])

    def revision(self):
        return int(self.call("kv/range", key=b64("a"))["header"]["revision"])

    def keys(self, revision=0):
        return self.call("kv/range", revision=revision, **EVERYTHING).get("kvs", [])

    def leases(self):
        told = [self.call("lease/timetolive", ID=one["ID"], keys=True) for one in self.call("lease/leases").get("leases", [])]
        return {one["ID"]: (one["grantedTTL"], sorted(one.get("keys", []))) for one in told}

    def access(self):
        users = {name: self.call("auth/user/get", name=name).get("roles", []) for name in self.call("auth/user/list").get("users", [])}
        roles = [name for name in self.call("auth/role/list").get("roles", []) if name != "root"]
        return users, {name: self.call("auth/role/get", role=name).get("perm", []) for name in roles}

    def present(self):
        return {"keys": self.keys(), "leases": self.leases(), "access": self.access()}

    def everything(self):
        """Also the keys at every revision, or the refusal."""
        history = {}
        for revision in range(1, self.revision() + 1):
            reply = self.ask("kv/range", {"revision": revision, **EVERYTHING})
            history[revision] = hash(json.dumps(reply.json.get("kvs"), sort_keys=True)) if reply.status == 200 else reply.json["message"]
        return {**self.present(), "history": history}

    def change_keys(self, seed, count=40):
        rng = random.Random(seed)
        leases = [self.call("lease/grant", TTL=3600 + i, ID=seed * 10 + i)["ID"] for i in range(1, 4)]
        for _ in range(count):
            key = rng.choice([b"k/%d" % rng.randrange(12), rng.randbytes(3)])
            self.put(key, rng.randbytes(rng.choice([0, 10, 5000])), lease=rng.choice([0, *leases]))
        self.call("kv/txn", success=[{"request_put": {"key": b64(f"txn/{i}"), "value": b64(str(seed))}} for i in range(5)])
        self.call("lease/revoke", ID=leases[0])
        self.call("kv/deleterange", key=b64("k/1"), range_end=b64("k/3"))

    def fill(self):
        """History behind a compaction, a large value, leases, and users with auth enabled."""
        self.change_keys(1)
        self.call("kv/compaction", revision=self.revision() - 10, physical=True)
        self.put("large", random.Random(1).randbytes(300_000))
        self.change_keys(2, 15)
        self.call("auth/role/add", name="readers")
        for kind, key, end in (("READ", "k/", "k0"), ("WRITE", "w", ""), ("READWRITE", "x", "\0")):
            self.call("auth/role/grant", name="readers", perm={"permType": kind, "key": b64(key), "range_end": b64(end)})
        self.call("auth/role/add", name="root")
        self.call("auth/user/add", name="by-certificate", options={"no_password": True})
        for name, role in (("root", "root"), ("reader", "readers")):
            self.call("auth/user/add", name=name, password=PASSWORDS[name])
            self.call("auth/user/grant", user=name, role=role)
        self.call("auth/enable")
        self.as_root().put("last", "etcd 3.4 notes how far it has got only when a key changes")
        return self

    def check_guarded(self):
        """The users of fill() get in by their passwords, and may do what they might."""
        anonymous = Store(self.address, self.port)
        check(anonymous.ask("kv/range", {"key": b64("k/5")}).status == 400, "a caller without a user reads")
        check(anonymous.ask("auth/authenticate", {"name": "reader", "password": "wrong"}).status == 400, "a wrong password gets in")
        reader = anonymous.log_in("reader")
        check(self.ask("kv/range", {"key": b64("k/5")}, reader).status == 200, "the reader may not read")
        check(self.ask("kv/put", {"key": b64("k/5")}, reader).status == 403, "the reader may write")


def check_same(found, wanted, what):
    for part in wanted:
        check(found[part] == wanted[part], f"{what}: {part} differ:\n{str(found[part])[:600]}\n{str(wanted[part])[:600]}")
