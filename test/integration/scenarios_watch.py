"""Watches over the JSON gateway: a stream of lines that has to hold every change once and in order, whatever becomes of the
members."""
import http.client
import json
import random
import threading

from harness import FAST, RAFT_PORT, Cluster, b64, check, stopped, unb64, wait_for
from load import Load
from scenarios_snapshot import SMALL_LOG, fill, installed


class Watcher(threading.Thread):
    """One watch of one member. Where the stream ends it goes on behind the last event, as etcd's clients do."""

    def __init__(self, member, prefix):
        super().__init__(daemon=True)
        self.member, self.prefix = member, prefix
        self.events = []  # (revision, key, value)
        self.streams, self.problems = 0, []
        self.next_revision, self.is_stopping, self.connection = 1, False, None

    def run(self):
        while not self.is_stopping:
            try:
                self._follow()
            except (OSError, http.client.HTTPException, AttributeError, ValueError):
                threading.Event().wait(0.05)

    def _follow(self):
        self.connection = http.client.HTTPConnection(self.member.address, RAFT_PORT, timeout=60)
        end = self.prefix[:-1] + chr(ord(self.prefix[-1]) + 1)
        create = {"key": b64(self.prefix), "range_end": b64(end), "start_revision": str(self.next_revision)}
        self.connection.request("POST", "/v3/watch", json.dumps({"create_request": create}))
        answer = self.connection.getresponse()
        for line in iter(answer.readline, b""):
            if not line.endswith(b"\n"):
                return
            result = json.loads(line).get("result")
            if result is None:
                return
            if result.get("created"):
                self.streams += 1
            if result.get("canceled"):
                self.problems.append(f"cancelled: {result}")
            self._take(result.get("events", []))

    def _take(self, events):
        revisions = [int(event["kv"]["mod_revision"]) for event in events]
        if revisions and revisions[0] < self.next_revision:
            self.problems.append(f"an event of revision {revisions[0]} behind {self.next_revision - 1}")
        if revisions != sorted(revisions):
            self.problems.append(f"events out of order: {revisions}")
        self.events += [(revision, unb64(event["kv"]["key"]), unb64(event["kv"].get("value", "")))
                        for revision, event in zip(revisions, events)]
        if revisions:
            self.next_revision = revisions[-1] + 1

    def stop(self):
        self.is_stopping = True
        if self.connection and self.connection.sock:
            self.connection.sock.shutdown(2)
        self.join(10)


class Watchers:
    """One watcher for each member, of the keys that are written once."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.all = [Watcher(member, "unique/") for member in cluster.members]

    def __enter__(self):
        for watcher in self.all:
            watcher.start()
        wait_for("every member has a watch", lambda: all(watcher.streams for watcher in self.all), 20)
        return self

    def __exit__(self, *_):
        for watcher in self.all:
            watcher.stop()

    def check_complete(self, acknowledged):
        """Every watch has seen the same, and in it each of these writes, a set of (revision, key, value)."""
        last = self.cluster.put("unique/last", "end")
        for watcher in self.all:
            wait_for(f"the watch of {watcher.member.name} reaches revision {last}",
                     lambda w=watcher: w.events and w.events[-1][0] >= last, 30)
            check(not watcher.problems, f"{watcher.member.name}: {watcher.problems[:3]}")
            check(watcher.events == self.all[0].events, f"{watcher.member.name} has seen other events than {self.all[0].member.name}")
        missing = acknowledged - set(self.all[0].events)
        check(acknowledged and not missing, f"{len(missing)} of {len(acknowledged)} writes are not among the events: {list(missing)[:5]}")


def scenario_leader_killed(context):
    """The leader is killed three times under load: the watches of all members, the killed ones' too, miss and repeat nothing."""
    with Cluster(context, environment=FAST) as cluster:
        cluster.start()
        with Watchers(cluster) as watchers:
            with Load(cluster, clients=4, seed=21) as load:
                for _ in range(3):
                    count = load.acknowledged_count
                    wait_for("writes before the kill", lambda: load.acknowledged_count > count + 50, 30)
                    leader = cluster.leader()
                    leader.kill()
                    cluster.other_leader(leader, among=[member for member in cluster.members if member is not leader])
                    leader.start()
                    cluster.wait_ready()
            watchers.check_complete({(revision, key, value) for client in load.clients
                                     for key, (value, revision) in client.acknowledged.items()})
            context.figure("events of each watch", len(watchers.all[0].events))


def scenario_snapshot(context):
    """A member stands still while the log is written over, and gets a snapshot: its watch goes on over the new store, on the same
    stream, and misses nothing."""
    with Cluster(context, environment=SMALL_LOG) as cluster:
        cluster.start()
        leader = cluster.leader()
        away = next(member for member in cluster.members if member is not leader)
        written = set()

        def write(count):
            for _ in range(count):
                key = f"unique/{len(written)}"
                written.add((cluster.put(key, "1", via=leader), key, "1"))

        with Watchers(cluster) as watchers:
            write(20)
            with stopped(away.process):
                write(20)
                fill(cluster, leader, 48, random.Random(1))
                write(20)
            wait_for(f"{away.name} has installed a snapshot", lambda: installed(away) >= 1, 60)
            write(20)
            watchers.check_complete(written)
            streams = watchers.all[away.ordinal].streams
            check(streams == 1, f"the watch of {away.name} was begun {streams} times")
