#!/usr/bin/env python3
"""Writes the archives of test/integration/data: the data directories of three members of an earlier version, with what that version
answered about them. Half of the writes are in the store, and half only in the log. An archive that exists is left alone.

usage: test/integration/earlier_data.py EXECUTABLE"""
import json
import pathlib
import sys
import tarfile
import tempfile
import types

from harness import DEFAULTS, PASSING, Cluster, b64, check, wait_for
from scenarios_members_tls import SECRET, wait_closed

FOLDER = pathlib.Path(__file__).parent / "data"
# A cluster writes a later format only once it uses the feature that needs it.
FEATURES = {"store-1": (), "store-2": ("leases",), "store-3": ("leases", "users", "peer TLS")}
PASSWORD = "of the test data"
EVERYTHING = {"key": b64("\0"), "range_end": b64("\0")}


def environment_for(folder, features):
    environment = {**DEFAULTS, "WHITEWATER_LOG_SEGMENT_BYTES": "4MiB"}
    if "users" in features:
        (folder / "password").write_text(PASSWORD)
        environment |= {"WHITEWATER_ROOT_PASSWORD_FILE": str(folder / "password"), "WHITEWATER_BCRYPT_COST": "4"}
    if "peer TLS" in features:
        (folder / "secret").write_text("0123456789abcdef" * 4)
        environment[SECRET] = str(folder / "secret")
    return environment


class Session:
    """Calls to one member, as root where the cluster has users."""

    def __init__(self, member, features):
        self.client, self.features, self.headers = member.client(), features, {}
        if "users" in features:
            self.headers = {"Authorization": self.call("auth/authenticate", name="root", password=PASSWORD)["token"]}

    def call(self, path, **message):
        def answered():
            reply = self.client.request("POST", f"/v3/{path}", json.dumps(message), self.headers)
            return reply.status not in PASSING and reply
        reply = wait_for(f"an answer to {path}", answered, 30, interval=0.05)
        check(reply.status == 200, f"{path}: {reply}")
        return reply.json

    def write(self, name):
        """Commands of each kind that the features allow, under the prefix `name`."""
        keys = [b64(f"{name}/{number}") for number in range(10)]
        for key in keys + keys[:3]:
            revision = self.call("kv/put", key=key, value=key)["header"]["revision"]
        self.call("kv/compaction", revision=revision)
        self.call("kv/deleterange", key=keys[2], range_end=keys[4], prev_kv=True)
        self.call("kv/txn", compare=[{"key": keys[0], "target": "VERSION", "version": 2}],
                  success=[{"request_put": {"key": keys[0], "value": b64("x" * 2000)}}, {"request_range": {"key": keys[1]}},
                           {"request_txn": {"success": [{"request_delete_range": {"key": keys[5]}}]}}])
        if "leases" in self.features:
            for key in keys[6:9]:
                lease = self.call("lease/grant", TTL=3600)["ID"]
                self.call("kv/put", key=key, lease=lease)
                self.call("lease/keepalive", ID=lease)
            self.call("lease/revoke", ID=lease)
        if "users" in self.features:
            self.call("auth/role/add", name=name)
            self.call("auth/role/grant", name=name, perm={"permType": "READWRITE", "key": keys[0], "range_end": keys[9]})
            self.call("auth/user/add", name=name, password=PASSWORD)
            self.call("auth/user/grant", user=name, role=name)

    def contents(self):
        """What the member's store holds, now and two revisions earlier."""
        now = self.call("kv/range", **EVERYTHING)
        revision = int(now["header"]["revision"])
        found = {"revision": revision, "keys": now["kvs"], "history": self.call("kv/range", **EVERYTHING, revision=revision - 2)["kvs"]}
        if "leases" in self.features:
            leases = [self.call("lease/timetolive", **lease, keys=True) for lease in self.call("lease/leases")["leases"]]
            found["leases"] = {lease["ID"]: [lease["grantedTTL"], lease.get("keys")] for lease in leases}
        if "users" in self.features:
            found["users"] = {name: self.call("auth/user/get", name=name)["roles"] for name in self.call("auth/user/list")["users"]}
            found["roles"] = {name: self.call("auth/role/get", role=name).get("perm") for name in self.call("auth/role/list")["roles"]}
        return found


def unpack(name, folder):
    with tarfile.open(FOLDER / f"{name}.tar.xz") as archive:
        archive.extractall(folder, **({"filter": "data"} if hasattr(tarfile, "data_filter") else {}))


def write_archive(context, path, features):
    with Cluster(context, environment=environment_for(context.folder, features)) as cluster:
        cluster.start()
        if "peer TLS" in features:
            wait_closed(cluster.members)
        Session(cluster.members[0], features).write("stored")
        for member in cluster.members:
            check(member.stop() == 0 and any(member.data_dir.glob("store*/*.sst")), f"{member.name} has not flushed its store")
            cluster.start([member])
        session = Session(cluster.members[0], features)
        session.write("logged")
        (cluster.folder / "contents.json").write_text(json.dumps(session.contents()))
        for member in cluster.members:
            member.kill()
        with tarfile.open(path, "w:xz") as archive:
            for name in ("contents.json", *(member.name for member in cluster.members)):
                archive.add(cluster.folder / name, name, filter=lambda entry: None if "/LOG" in entry.name else entry)


def main():
    if len(sys.argv) != 2 or not pathlib.Path(sys.argv[1]).is_file():
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as folder:
        context = types.SimpleNamespace(binary=pathlib.Path(sys.argv[1]).resolve(), folder=pathlib.Path(folder))
        for name, features in FEATURES.items():
            path = FOLDER / f"{name}.tar.xz"
            if not path.exists():
                write_archive(context, path, features)
                print(f"{path}: {path.stat().st_size} bytes")


if __name__ == "__main__":
    main()
