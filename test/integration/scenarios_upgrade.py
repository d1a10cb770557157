"""From an earlier version to this one: its data opens whole, and members of both versions work together while a cluster is upgraded
member by member. WHITEWATER_EARLIER_BINARY names an executable of the earlier version; ./dev upgrade-test sets it."""
import json
import os
import pathlib
import random
import time

import damage
import scenarios_snapshot as snapshots
from earlier_data import FEATURES, Session, environment_for, unpack
from harness import DEFAULTS, FAST, Cluster, Skip, b64, check, metric, wait_for
from mending import Ledger, check_runs, mended, repair_lines, samples, stop_all
from scenarios_large_values import LARGE, put_large
from scenarios_members_tls import SECRET, command, count_lines, make_secret, restart, wait_closed
from load import StrictWriters

EARLIER = os.environ.get("WHITEWATER_EARLIER_BINARY", "")
KEYS = 60
SMALL = {**FAST, "WHITEWATER_LOG_SEGMENT_BYTES": "4MiB"}


def fill(cluster):
    """Keys with a history, deletions and a compaction, in store and log."""
    leader = cluster.leader()
    for i in range(KEYS):
        cluster.put(f"key/{i}", f"old {i}", via=leader)
    for i in range(0, KEYS, 2):
        cluster.put(f"key/{i}", f"value {i}", via=leader)
    revision = cluster.put("key/0", "value 0", via=leader)
    check(leader.call("/v3/kv/compaction", {"revision": revision}).status == 200, "the compaction is refused")
    cluster.put("last", "x" * 20_000, via=leader)


def check_filled(cluster, via):
    for i in range(KEYS):
        expected = f"value {i}" if i % 2 == 0 else f"old {i}"
        found = cluster.get(f"key/{i}", via=via)
        check(found == expected, f"key/{i} is {found} instead of {expected}")
    check(cluster.get("last", via=via) == "x" * 20_000, "the newest key is lost")


def earlier(cluster):
    if not EARLIER:
        raise Skip("WHITEWATER_EARLIER_BINARY names no executable of an earlier version")
    cluster.binary = pathlib.Path(EARLIER)


def earlier_features(context):
    """Which of the features of earlier_data the earlier version has, as one member of it answers."""
    with Cluster(context, count=1, environment={**SMALL, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        earlier(cluster)
        cluster.start()
        member = cluster.members[0]
        has = {"leases": member.ask("/v3/lease/grant", {"TTL": 60}).status == 200,
               "users": member.ask("/v3/auth/role/add", {"name": "a"}).status == 200,
               "peer TLS": metric(member, "whitewater_peers_closed") is not None}
    features = [feature for feature in has if has[feature]]
    context.figure("the earlier version has", ", ".join(features) or "keys only")
    return features


def check_contents(cluster, features, expected):
    for member in cluster.members:
        found = Session(member, features).contents()
        for part in expected:
            check(found[part] == expected[part], f"{part} of {member.name}: {found[part]} instead of {expected[part]}")


def scenario_data_of_each_format(context):
    """Members open stores and logs of each earlier format, answer as the version that wrote them did, and go on writing."""
    for name, features in FEATURES.items():
        with Cluster(context, environment=environment_for(context.folder, features)) as cluster:
            unpack(name, cluster.folder)
            cluster.start()
            check_contents(cluster, features, json.loads((cluster.folder / "contents.json").read_text()))
            session = Session(cluster.members[0], features)
            session.write("after")
            expected = session.contents()
            restart(cluster, cluster.members[:1])
            check_contents(cluster, features, expected)


def scenario_data_of_the_first_version(context):
    """Three members open what the first version has written, with every key, and go on with it."""
    with Cluster(context, environment=SMALL) as cluster:
        unpack("first-version", cluster.folder)
        cluster.start()
        cluster.check_one_cluster()
        for member in cluster.members:
            check_filled(cluster, member)
        cluster.put("after", "the upgrade")
        for member in cluster.members:
            member.stop()
            member.start()
            cluster.wait_ready([member])
        check(cluster.get("after") == "the upgrade", "a write to upgraded members is lost")


def scenario_mixed_member_by_member(context):
    """An upgrade and the way back, one member at a time, with writes at every step and a restart under each mixture."""
    with Cluster(context, environment=SMALL) as cluster:
        current = cluster.binary
        earlier(cluster)
        cluster.start()
        fill(cluster)
        runs = dict.fromkeys(cluster.members, cluster.binary)

        def start(member):
            cluster.binary = runs[member]
            member.start()

        steps = [(member, binary) for binary in (current, cluster.binary) for member in cluster.members]
        for number, (member, binary) in enumerate(steps):
            member.stop()
            runs[member] = binary
            start(member)
            cluster.wait_ready()
            cluster.put(f"step/{number}", "x")
            leader = cluster.leader()
            leader.kill()
            cluster.other_leader(leader)
            cluster.put(f"killed/{number}", "x", via=next(one for one in cluster.members if one is not leader))
            start(leader)
            cluster.wait_ready()
        for number in range(len(steps)):
            check(cluster.get(f"step/{number}") == "x" and cluster.get(f"killed/{number}") == "x", f"a write of step {number} is lost")
        check_filled(cluster, cluster.members[0])


def contents(member):
    """All keys with their revisions, and all leases with theirs, as this member's own store has them."""
    everything = {"key": b64("\0"), "range_end": b64("\0"), "serializable": True}
    leases = [int(lease["ID"]) for lease in member.ask("/v3/lease/leases", {}).json.get("leases", [])]
    details = [member.ask("/v3/lease/timetolive", {"ID": lease, "keys": True}).json for lease in sorted(leases)]
    return member.ask("/v3/kv/range", everything).json["kvs"], [(lease["ID"], lease["grantedTTL"], lease.get("keys")) for lease in details]


def check_leases_wait_for_the_last_member(context):
    """Clients ask for leases all the time. They get none until every member knows them, then all do, and the stores are equal."""
    with Cluster(context, environment=SMALL) as cluster:
        current = cluster.binary
        earlier(cluster)
        old = cluster.binary
        cluster.start()
        fill(cluster)
        cluster.binary = current
        for upgraded, member in enumerate(cluster.members):
            member.stop()
            member.start()
            cluster.wait_ready()
            for asked in cluster.members:
                reply = asked.ask("/v3/lease/grant", {"TTL": 600})
                if upgraded == 2:
                    check(reply.status == 200, f"every member knows leases, and {asked.name} grants none: {reply}")
                    check(asked.ask("/v3/kv/put", {"key": b64(asked.name), "lease": reply.json["ID"]}).status == 200, "no key with a lease")
                elif cluster.members.index(asked) <= upgraded:
                    missing = cluster.members[upgraded + 1].name
                    check(reply.status == 400 and reply.json["code"] == 9 and missing in reply.json["message"], f"{missing} is not named: {reply}")
                else:
                    check(reply.status == 501, f"an earlier version: {reply}")
            check_filled(cluster, member)
        check(contents(cluster.members[0]) == contents(cluster.members[1]) == contents(cluster.members[2]), "the stores differ")
        # There is no way back from here, and an earlier version says so instead of leaving commands out.
        cluster.members[0].stop()
        cluster.binary = old
        cluster.members[0].start()
        code = cluster.members[0].wait_exit(30)
        check(code == 5, f"an earlier version opens data with leases: exit code {code}")
        cluster.binary = current
        cluster.members[0].start()
        cluster.wait_ready()
        check(contents(cluster.members[0]) == contents(cluster.members[1]), "the stores differ after the try")


def scenario_mixed_features(context):
    """Leases, users and peer TLS work through every member under each mixture, up and down. From a version without leases, they wait."""
    features = earlier_features(context)
    if "leases" not in features:
        check_leases_wait_for_the_last_member(context)
    with Cluster(context, environment=environment_for(context.folder, features)) as cluster:
        earlier(cluster)
        cluster.start()
        steps = [(member, binary) for binary in (context.binary, cluster.binary) for member in cluster.members]
        for number, (member, cluster.binary) in enumerate(steps):
            restart(cluster, [member])
            for asked in cluster.members:
                session = Session(asked, features)
                session.write(f"{number}-{asked.name}")
            if "leases" in features:
                session.call("kv/put", key=b64("abandoned"), lease=session.call("lease/grant", TTL=2)["ID"])
                wait_for("an abandoned lease ends", lambda: "kvs" not in session.call("kv/range", key=b64("abandoned")), 30, interval=0.2)
            check_contents(cluster, features, session.contents())


def earlier_takes_large_requests(context):
    """A version without large entries refuses the option that allows them."""
    with Cluster(context, count=1, environment={**DEFAULTS, **LARGE, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        earlier(cluster)
        member = cluster.members[0]
        cluster.dns.serve([0])
        member.start()
        wait_for("the earlier version is ready or ends", lambda: not member.is_running() or member.is_ready(), 40)
        takes = member.is_running()
        check(takes or member.wait_exit(1) == 2, f"the earlier version ends for another reason: {member.last_lines()}")
    context.figure("the earlier version takes large requests", takes)
    return takes


def scenario_mixed_large_requests(context):
    """Requests over 2 MiB pass through every member under each mixture, up and down. From a version without them, they wait."""
    if not earlier_takes_large_requests(context):
        check_large_requests_wait_for_the_last_member(context)
        return
    with Cluster(context, environment={**DEFAULTS, **LARGE}) as cluster:
        earlier(cluster)
        cluster.start()
        size = 3 << 20
        steps = [(member, binary) for binary in (context.binary, cluster.binary) for member in cluster.members]
        for member, cluster.binary in steps:
            member.kill()  # so that it reads the other version's large entries from its log
            cluster.start([member])
            for asked in cluster.members:
                size += 1
                wait_for(f"{asked.name} takes a large request", lambda: put_large(asked, size).status == 200, 20, interval=0.2)
                check(len(cluster.get("large", via=member)) == size, f"{member.name} lacks the value that {asked.name} took")


def check_large_requests_wait_for_the_last_member(context):
    """A request over 2 MiB waits for the last member, also one that went back. Afterwards an earlier version refuses the data."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        earlier(cluster)
        old, (first, _, last) = cluster.binary, cluster.members
        cluster.start()

        def switch(member, binary):
            cluster.binary, member.environment = binary, {} if binary == old else LARGE
            restart(cluster, [member])

        for member in cluster.members:
            switch(member, context.binary)
            listed = first.ask("/v3/cluster/member/list", {}).json["members"]
            check(sorted(one["name"] for one in listed) == [one.name for one in cluster.members], f"{listed}")
        switch(last, old)
        refused = put_large(first)
        check(refused.status == 400 and last.name in refused.json["message"], f"{refused}")
        switch(last, context.binary)
        check(put_large(last).status == 200, "every member takes large requests, and one is refused")
        last.kill()
        cluster.binary, last.environment = old, {}
        last.start()
        check(last.wait_exit(30) == 5, f"an earlier version opens a log with a large entry: {last.last_lines()}")
        cluster.binary = context.binary
        cluster.start([last])
        check(len(cluster.get("large", via=last)) == 3 << 20, "the value is lost")


def scenario_mixed_quotas(context):
    """`top` works under each mixture. From a version without quotas, the first one waits for the last member."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        earlier(cluster)
        cluster.start()
        first = cluster.members[0]
        has_quotas = first.get("/whitewater/quotas").status == 200
        cluster.binary = context.binary

        def set_quota():
            return first.call("/whitewater/quotas", {"prefix_base64": b64("a/"), "keys_max": 0})
        for member in cluster.members[:-1]:
            restart(cluster, [member])
            check(first.get("/whitewater/top").status == 200, "top does not answer")
            reply = set_quota()
            check(has_quotas or cluster.members[-1].name in reply.json["message"], f"a quota beside an earlier member: {reply}")
        restart(cluster, cluster.members[-1:])
        wait_for("the quota is set", lambda: set_quota().status == 200, 20, interval=0.2)
        check(cluster.members[-1].call("/v3/kv/put", {"key": b64("a/1")}).status == 429, "the quota refuses nothing")


def scenario_mixed_fence(context):
    """A standby's fence waits for the last member of a version that does not know it."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        earlier(cluster)
        cluster.start()
        first = cluster.members[0]
        has_fences = first.get("/whitewater/standby").status == 200
        cluster.binary = context.binary

        def fence():
            return first.call("/v3/maintenance/alarm", {"action": "ACTIVATE", "alarm": "CORRUPT", "memberID": 99})
        restart(cluster, cluster.members[:-1])
        if not has_fences:
            check(cluster.members[-1].name in fence().json["message"], "a fence beside an earlier member")
            cluster.put("still", "written")
        restart(cluster, cluster.members[-1:])
        wait_for("the fence is raised", lambda: fence().status == 200, 20, interval=0.2)
        check(b"corrupt cluster" in cluster.members[-1].call("/v3/kv/put", {"key": b64("a")}).body, "the fence refuses nothing")


def scenario_mixed_snapshots(context):
    """A member of each version installs a snapshot from the other, without leases and with them."""
    has_leases = "leases" in earlier_features(context)
    for sender, receiver in ((EARLIER, context.binary), (context.binary, EARLIER)):
        with Cluster(context, environment={**snapshots.SMALL_LOG, **DEFAULTS}) as cluster:
            cluster.binary = sender
            cluster.start()
            leader = cluster.leader()
            away = next(member for member in cluster.members if member is not leader)
            cluster.binary = receiver
            for number, features in enumerate([(), ("leases",)] if has_leases else [()]):
                away.kill()
                installed = snapshots.installed(away)
                Session(leader, features).write(str(number))
                snapshots.fill(cluster, leader, 32, random.Random(number))
                cluster.start([away])
                wait_for(f"{away.name} has installed a snapshot", lambda: snapshots.installed(away) > installed, 20)
                check(Session(away, features).contents() == Session(leader, features).contents(), "the snapshot has made another store")


def refusals_of_peers(member):
    return count_lines(member, '"level":"warn"', "refused a peer connection"), samples(member).get("whitewater_peer_bad_frames_total", 0)


def scenario_mixed_repair(context):
    """A member that scrubs or is damaged sends earlier members nothing that they refuse. It heals once all are upgraded, and the earlier
    version opens a store and a log that were repaired."""
    with Cluster(context, environment={**SMALL, **DEFAULTS}) as cluster:
        earlier(cluster)
        old, (first, *others) = cluster.binary, cluster.members
        cluster.start()
        ledger = Ledger()
        values = ledger.write(first, "key", 100)
        ledger.check(*cluster.members)

        def switch(member, binary):
            stop_all([member])
            cluster.binary, member.environment = binary, {} if binary == old else {"WHITEWATER_SCRUB_INTERVAL_MS": "1000"}
            cluster.start([member])

        switch(first, context.binary)
        before = [refusals_of_peers(member) for member in others]
        time.sleep(3)  # for passes of the scrub and the comparison
        with mended(first):
            damage.flip(damage.in_table(first.data_dir, values[50]))
            wait_for("the scrub finds the damage", lambda: repair_lines(first, "damage"), 30, interval=0.1)
            time.sleep(3)  # for requests of the repair
            check_runs(*cluster.members)
            check([refusals_of_peers(member) for member in others] == before, "an earlier member got a message that it does not know")
            ledger.write(others[0], "mixed", 10)
            for member in others:
                switch(member, context.binary)
        ledger.check(first)

        values = ledger.write(first, "in the log", 30, size_bytes=200, per_entry=1)
        ledger.check(*cluster.members)
        others[0].kill()
        with mended(others[0]):
            damage.flip(damage.in_log(others[0].data_dir, values[10]))
            others[0].start()
        for member in cluster.members:
            member.kill()  # so that the earlier version needs the repaired entries
        cluster.binary = old
        for member in cluster.members:
            member.environment = {}
        cluster.start()
        ledger.write(first, "back", 10)
        ledger.check(*cluster.members)


def scenario_mixed_closing_and_rollback(context):
    """From an earlier version in plain text to a closed cluster, and after `whitewater peers open` back."""
    has_tls = "peer TLS" in earlier_features(context)
    secret = make_secret(context)
    with Cluster(context, environment={**SMALL, **DEFAULTS}) as cluster:
        earlier(cluster)
        cluster.start()
        fill(cluster)
        member = cluster.members[0]
        with StrictWriters(cluster.members):
            cluster.binary, cluster.environment[SECRET] = context.binary, secret
            restart(cluster)
            wait_closed(cluster.members)
        member.stop()
        earlier(cluster)
        member.start()
        if has_tls:
            cluster.wait_ready()
            wait_closed([member])
            check_filled(cluster, member)
            member.stop()
        else:
            check(member.wait_exit(20) == 5, "a version without TLS starts in a closed cluster")
        cluster.binary = context.binary
        cluster.start([member])
        command(context, member, "peers", "open", "--peer-secret-file", secret)
        earlier(cluster)
        for member in cluster.members:
            member.kill()
            cluster.start([member])
            cluster.put(member.name, "back", via=member)
            check_filled(cluster, member)
