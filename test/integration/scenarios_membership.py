"""Who is a member: joining, leaving, being replaced, and what that costs the clients."""
import collections
import concurrent.futures
import contextlib
import json
import pathlib
import random
import shutil
import subprocess
import time

from harness import DEFAULTS, FAST, NET, RAFT_PORT, Client, Cluster, Failure, NotConnected, b64, check, wait_for
from kubernetes_api import KubernetesCluster
from load import GapWriter, Load, StrictWriters
from mending import stop_all
from scenarios_copies import frozen
from scenarios_doctor import doctor
from scenarios_snapshot import SMALL_LOG, fill, installed

# The periods of the autopilot are minutes' work for an operator and seconds' for a test.
QUICK = {"WHITEWATER_STABILIZATION_MS": "2000", "WHITEWATER_REPLACE_AFTER_MS": "2000"}


def run(context, *arguments, endpoint=None, seconds=60):
    """The command line against a member; (exit code, output)."""
    command = [str(context.binary), *arguments] + (["--endpoints", f"{endpoint.address}:{RAFT_PORT}"] if endpoint else [])
    done = subprocess.run(command, capture_output=True, text=True, timeout=seconds, check=False)
    return done.returncode, done.stdout + done.stderr


def rows(member):
    return {row["name"]: row for row in member.table()}


def roles(member):
    """{name: "voter" | "learner" | ...} as this member's table has it; leader and follower are voters."""
    table = {}
    for row in member.table():
        table[row["name"]] = "voter" if row["role"] in ("leader", "follower", "candidate", "pre-candidate") else row["role"]
    return table


def wait_roles(member, wanted, seconds=60):
    def probe():
        nonlocal seen
        try:
            seen = roles(member)
        except Failure as failure:
            seen = str(failure)
        return seen == wanted
    seen = None
    try:
        wait_for(f"{member.name} sees {wanted}", probe, seconds, interval=0.1)
    except Failure:
        raise Failure(f"{member.name} sees {seen} instead of {wanted} after {seconds} s; history: {history(member)}") from None


def voters(*ordinals):
    return {f"whitewater-{i}": "voter" for i in ordinals}


def history(member):
    reply = member.get("/whitewater/membership")
    return [] if reply is None or reply.status != 200 else [f"{e['kind']} {e['name']}: {e['reason']}" for e in reply.json]


def first(cluster, count):
    """Starts members 0..count-1 alone: the others are not in DNS yet."""
    cluster.dns.serve(range(count))
    cluster.start(cluster.members[:count])


def scenario_grow_by_starting_shrink_by_command(context):
    """3 members become 5 because two more start, and 3 again by `whitewater scale --to 3`, under load with a linearizability check."""
    with Cluster(context, count=5, expect=3, environment={**FAST, **QUICK}) as cluster:
        first(cluster, 3)
        one = cluster.members[0]
        with Load(cluster, clients=3, seed=5, pause_seconds=0.01) as load, GapWriter(cluster.members[:3]) as writer:
            started = time.monotonic()
            cluster.dns.serve(range(5))
            for member in cluster.members[3:]:
                member.start()
            wait_roles(one, voters(0, 1, 2, 3, 4))
            cluster.wait_ready()
            context.figure("two members start: both vote after", f"{time.monotonic() - started:.1f} s")
            cluster.check_one_cluster()
            code, output = run(context, "scale", "--to", "3", endpoint=one)
            check(code == 0 and output.index("whitewater-4") < output.index("whitewater-3"), f"scale: exit {code}: {output}")
            wait_roles(one, voters(0, 1, 2))
            for member in cluster.members[3:]:
                check(member.wait_exit(20) == 8, f"{member.name}: {member.last_lines()}")
            writer.wait_for_more("writes after the scale-in")
            context.figure("longest write gap", f"{writer.gap(started) * 1000:.0f} ms")
        events = history(one)
        check(any("joined" in e and "asks to join" in e for e in events) and any("by command" in e for e in events), f"history: {events}")
        code, output = run(context, "membership", "history", endpoint=one)
        check(code == 0 and "promoted" in output and "removed" in output, f"membership history: {code} {output}")
        cluster.members = cluster.members[:3]
        print(f"    {load.verify()}")


def scenario_shrink_fails_no_write(context):
    """5 members become 3 and then 1 by command, while clients write to each of them, over old connections and new ones."""
    with Cluster(context, count=5, environment={**DEFAULTS, **QUICK, "WHITEWATER_DRAIN_DELAY_MS": "500"}) as cluster:
        cluster.start()
        everybody = ",".join(f"{member.address}:{RAFT_PORT}" for member in cluster.members)
        with StrictWriters(cluster.members) as writers:
            for count in (3, 1):
                code, output = run(context, "scale", "--to", str(count), "--endpoints", everybody)
                check(code == 0, f"scale --to {count}: exit {code}: {output}")
                wait_roles(cluster.members[0], voters(*range(count)))
            for member in cluster.members[1:]:
                check(member.wait_exit(20) == 8 and "was removed from its cluster" in member.last_lines(), member.last_lines())
            context.figure("writes while four members were removed", writers.written())
        check(sum("by command" in event for event in history(cluster.members[0])) == 4, f"history: {history(cluster.members[0])}")


def scenario_removed_leader_fails_no_write(context):
    """The leader is removed, first by a command to itself and then by one to another member, while clients write."""
    with Cluster(context, count=5, environment={**DEFAULTS, **QUICK}) as cluster:
        cluster.start()
        staying = list(cluster.members)
        with StrictWriters(cluster.members):
            for asks_itself in (True, False):
                leader = cluster.leader(among=staying)
                staying.remove(leader)
                code, output = run(context, "member", "remove", leader.name, endpoint=leader if asks_itself else staying[0])
                check(code == 0, f"member remove {leader.name}: exit {code}: {output}")
                check(leader.wait_exit(20) == 8, leader.last_lines())
                wait_roles(staying[0], voters(*(member.ordinal for member in staying)))


def scenario_removed_member_answers_late_requests(context):
    """Clients connect to a member that is being removed, and send their first write 0.7 s later, as on a busy machine."""
    with Cluster(context, environment={**DEFAULTS, **QUICK, "WHITEWATER_DRAIN_DELAY_MS": "500"}) as cluster:
        cluster.start()
        one, leaving = cluster.members[0], cluster.members[2]
        command = subprocess.Popen([str(context.binary), "member", "remove", leaving.name, "--endpoints", f"{one.address}:{RAFT_PORT}"])

        def put_late(client):
            time.sleep(0.7)
            with contextlib.closing(client):
                return client.call("/v3/kv/put", {"key": b64("late"), "value": b64("1")}).status

        # A thread for each client: on one thread, slow writes would make the next clients later than the member waits.
        with concurrent.futures.ThreadPoolExecutor(500) as clients, contextlib.suppress(NotConnected):
            puts, give_up = [], time.monotonic() + 30
            while time.monotonic() < give_up:
                client = Client(leaving.address, timeout=10)
                client.connect()
                puts.append(clients.submit(put_late, client))
                time.sleep(0.01)
        answers = [put.result() for put in puts]
        check(command.wait(20) == 0, "member remove")
        check(len(answers) > 30 and set(answers) == {200}, f"{len(answers)} answers: {collections.Counter(answers)}")


def scenario_removed_member_restarts_meanwhile(context):
    """The process of a member that is being removed is killed and started again in its pod: it stays out."""
    with Cluster(context, environment={**DEFAULTS, **QUICK, "WHITEWATER_DRAIN_DELAY_MS": "3000", "WHITEWATER_REJOIN_REMOVED": "true",
                                       "WHITEWATER_POD_UID": "0b5c"}) as cluster:
        cluster.start()
        one, leaving = cluster.members[0], cluster.members[2]
        command = subprocess.Popen([str(context.binary), "member", "remove", leaving.name, "--endpoints", f"{one.address}:{RAFT_PORT}"])
        wait_for("it tells its clients to go", lambda: "not_draining failed" in leaving.readiness(), 10, interval=0.05)
        leaving.kill()
        leaving.start()
        check(command.wait(20) == 0, "member remove")
        wait_roles(one, voters(0, 1))
        for _ in range(2):  # the kubelet starts it again and again
            wait_for("it has ended, or says why it is not ready", lambda: not leaving.is_running() or "removed from" in leaving.readiness(), 20)
            if not leaving.is_running():
                leaving.start()
        time.sleep(3)
        check(roles(one) == voters(0, 1), f"it is back: {roles(one)}")


def scenario_member_removed_between_two_runs(context):
    """A member whose process is not there is removed; the kubelet starts it again in its pod: it stays out."""
    with Cluster(context, environment={**DEFAULTS, **QUICK, "WHITEWATER_REJOIN_REMOVED": "true", "WHITEWATER_POD_UID": "0b5c"}) as cluster:
        cluster.start()
        one, leaving = cluster.members[0], cluster.members[2]
        wait_for("it takes part", (leaving.data_dir / "ran_in").exists, 20)
        leaving.kill()
        wait_for("it is removed", lambda: run(context, "member", "remove", leaving.name, endpoint=one)[0] == 0, 30, interval=0.5)
        leaving.start()
        check(leaving.wait_exit(20) == 8, leaving.last_lines())
        leaving.start()
        wait_for("it says why it is not ready", lambda: "removed from" in leaving.readiness(), 20)
        time.sleep(3)
        check(roles(one) == voters(0, 1), f"it is back: {roles(one)}")


def scenario_removed_member_is_no_joiner(context):
    """A member that was removed while it was down starts slowly, because it waits for a member that does not answer. The leader must
    not take it for a new member meanwhile."""
    with Cluster(context, count=5, environment={**DEFAULTS, **QUICK}) as cluster:
        cluster.start()
        leader = cluster.leader()
        removed, silent = [member for member in cluster.members if member is not leader][:2]
        removed.kill()
        wait_for("it is removed", lambda: run(context, "member", "remove", removed.name, endpoint=leader)[0] == 0, 30, interval=0.5)
        with frozen([silent]):
            removed.start()
            check(removed.wait_exit(30) == 8, removed.last_lines())
        wait_roles(leader, voters(*(member.ordinal for member in cluster.members if member is not removed)), 20)


def scenario_stopped_members_are_told(context):
    """Three members become one without a word to the cluster, as `kubectl scale` does: the doctor says what brings the majority back."""
    with Cluster(context, environment={**FAST, **QUICK}) as cluster:
        cluster.start()
        one = cluster.members[0]
        stop_all(cluster.members[1:])

        wait_for("no leader any more", lambda: not one.is_ready(), 20)

        def first(text):
            report = doctor(cluster, one, expect=1)[0]["findings"][0]
            return report["text"] == text and "`kubectl scale --replicas=3 statefulset/whitewater`" in report["next_step"]
        wait_for("they were stopped", lambda: first("2 of 3 members were stopped and are not back; a majority is needed"), 20, interval=0.5)
        cluster.dns.serve([0])
        wait_for("they have no pod", lambda: first("2 of 3 members have no pod; a majority is needed"), 30, interval=0.5)
        cluster.dns.serve(range(3))
        for member in cluster.members[1:]:
            member.start()
        cluster.wait_ready()
        check(not [f for f in doctor(cluster, one, expect=0)[0]["findings"] if "no pod" in f["text"]], "members that are back are told as gone")


def scenario_scaled_in_voters_are_told(context):
    """Two of five pods are gone before their members left the cluster: the doctor names the command that takes them out, and it does."""
    with KubernetesCluster(context, count=5, environment={**FAST, **QUICK}) as cluster:
        cluster.api.tell("replicas", count=5)
        cluster.start()
        one = cluster.members[0]
        for member in cluster.members[3:]:
            member.kill()
        time.sleep(1)
        texts = [finding["text"] for finding in doctor(cluster, one, expect=0)[0]["findings"]]
        check(not any("no pod" in text for text in texts), f"silence is taken for more: {texts}")
        cluster.api.tell("replicas", count=3)
        finding = wait_for("two dead voters", lambda: next((f for f in doctor(cluster, one, expect=0)[0]["findings"] if "no pod" in f["text"]), None), 20)
        check(finding["text"].startswith("2 of 5 members have no pod and still vote"), f"{finding}")
        check(finding["next_step"].startswith("`whitewater scale --to 3` takes them out"), f"{finding}")
        code, output = run(context, "scale", "--to", "3", endpoint=one)
        check(code == 0, f"scale: exit {code}: {output}")
        wait_roles(one, voters(0, 1, 2))


def scenario_lost_disk_heals(context):
    """A member's disk is deleted: the member comes back as another one, takes the place over, and nobody had to do anything."""
    with Cluster(context, environment={**FAST, **QUICK}) as cluster:
        cluster.start()
        lost = next(m for m in cluster.members if m is not cluster.leader())
        stays = next(m for m in cluster.members if m is not lost)
        with Load(cluster, clients=2, seed=6, pause_seconds=0.01) as load:
            old_id = rows(stays)[lost.name]["id"]
            lost.kill()
            subprocess.run(["rm", "-r", str(lost.data_dir)], check=True)
            started = time.monotonic()
            lost.start()
            wait_for("another node in its place", lambda: roles(stays) == voters(0, 1, 2) and rows(stays)[lost.name]["id"] != old_id, 60)
            context.figure("a lost disk is replaced after", f"{time.monotonic() - started:.1f} s")
            cluster.wait_ready()
        check(any("new disk" in e for e in history(stays)), f"history: {history(stays)}")
        print(f"    {load.verify()}")


def scenario_step_aside_in_pairs(context):
    """Five members are stopped one after the other, as a StatefulSet does that shrinks: the cluster keeps its quorum, and gets its voters back."""
    with Cluster(context, count=5, environment={**FAST, **QUICK}) as cluster:
        cluster.start()
        one = cluster.members[0]
        with Load(cluster, clients=2, seed=7, pause_seconds=0.02) as load:
            check(cluster.members[4].stop() == 0, "exit of whitewater-4")
            time.sleep(1)
            check(sum(r != "learner" for r in roles(one).values()) == 5, "one that is away must not change the configuration")
            check(cluster.members[3].stop() == 0, "exit of whitewater-3")
            configuration = wait_for("two stepped aside", lambda: [e for e in history(one) if e.startswith("demoted")], 20)
            check(len(configuration) == 2, f"history: {history(one)}")
            for member in cluster.members[:3]:  # who leads knows until when, and tells the others
                row = wait_for("the row of a silent member", lambda member=member: next(
                    (row for row in member.table() if row["name"] == "whitewater-4" and row["removed_at"]), None), 20)
                now = time.time()
                check(row["role"] == "unreachable" and not row["votes"] and now - 60 < row["without_vote_since"] <= now + 1, f"{row}")
                check(now + 500 < row["removed_at"] < now + 601, f"{row}")
            code, output = run(context, "members", endpoint=one)
            check(code == 0 and "; without a vote since 20" in output and "if it stays silent" in output, output)
            check(cluster.members[2].stop() == 0, "exit of whitewater-2")
            cluster.put("two", "left", via=one)
            for member in cluster.members[2:]:
                member.start()
            wait_roles(one, voters(0, 1, 2, 3, 4))
            cluster.wait_ready()
        print(f"    {load.verify()}")


def restart_all(context, is_disk_lost, pause_seconds):
    """What `kubectl rollout restart` does to the guide's manifests, which have no probes: highest ordinal first, the next one as soon as
    the last one runs. Nobody states how many members there are."""
    unstated = {"WHITEWATER_BOOTSTRAP_EXPECT": None, "WHITEWATER_BOOTSTRAP_INFER_SETTLE_MS": "2000"}
    with Cluster(context, count=5, environment={**DEFAULTS, **unstated}) as cluster:
        cluster.start()
        cluster_id = cluster.check_one_cluster()
        with Load(cluster, clients=3, seed=8, pause_seconds=0.01) as load, GapWriter(cluster.members) as writer:
            started, stops = time.monotonic(), []
            for member in reversed(cluster.members):
                stopping = time.monotonic()
                check(member.stop(30) == 0, f"{member.name}: {member.last_lines()}")
                stops.append(f"{time.monotonic() - stopping:.1f}")
                if is_disk_lost:
                    shutil.rmtree(member.data_dir)
                member.start()
                time.sleep(pause_seconds)
            wait_roles(cluster.members[0], voters(0, 1, 2, 3, 4), 90)
            cluster.wait_ready()
            writer.wait_for_more("writes after the restart")
            context.figure("longest write gap", f"{writer.gap(started) * 1000:.0f} ms")
            context.figure("time of each stop", f"{', '.join(stops)} s")
            context.figure("operations that failed", load.failed())
        check(cluster.check_one_cluster() == cluster_id, "another cluster")
        check(len(cluster.members[0].table()) == 5, f"members: {roles(cluster.members[0])}")
        print(f"    {load.verify()}")


def scenario_rolling_restart_without_disks(context):
    """Five members are restarted one after the other, two seconds apart, and each loses its disk: no acknowledged write is lost."""
    restart_all(context, is_disk_lost=True, pause_seconds=2)


def scenario_rolling_restart_without_disks_in_a_hurry(context):
    """The same faster than a disk is replaced: the last ones wait for the others' heirs."""
    restart_all(context, is_disk_lost=True, pause_seconds=0.1)


def scenario_stopping_leader_without_a_name(context):
    """A follower comes back without its disk while the leader stops. Kubernetes has taken the leader's name from DNS, so the new member
    cannot ask it to be added. It must have its vote before the leader ends."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        cluster.start()
        cluster.put("before", "x")
        leader = cluster.leader()
        emptied, staying = (member for member in cluster.members if member is not leader)
        check(emptied.stop() == 0, emptied.last_lines())
        shutil.rmtree(emptied.data_dir)
        cluster.dns.serve([emptied.ordinal, staying.ordinal])
        leader.process.child.terminate()
        emptied.start()
        check(leader.wait_exit(30) == 0, leader.last_lines())
        check(not any("without the leader's consent" in line for line in leader.process.lines()), f"history: {history(staying)}")
        cluster.put("after", "x", via=emptied)


def scenario_rolling_restart_without_pause(context):
    """The same with disks that stay."""
    restart_all(context, is_disk_lost=False, pause_seconds=0.1)


def scenario_removed_member(context):
    """`member remove`: the process ends; started again it stays up and says why it is not ready; with rejoin_removed it joins anew, in
    another pod than the one in which it was removed."""
    with Cluster(context, count=4, expect=3, environment={**FAST, **QUICK}) as cluster:
        first(cluster, 4)
        one, extra = cluster.members[0], cluster.members[3]
        extra.stop()
        extra.environment |= {"WHITEWATER_REJOIN_REMOVED": "true", "WHITEWATER_POD_UID": "0b5c"}
        extra.start()
        wait_roles(one, {**voters(0, 1, 2), "whitewater-3": "learner"})
        cluster.wait_ready()
        old_id = rows(one)["whitewater-3"]["id"]
        time.sleep(3)  # a shorter run may not have noticed an earlier removal yet
        code, output = run(context, "member", "remove", "whitewater-3", endpoint=cluster.members[1])
        check(code == 0, f"member remove: {code} {output}")
        check(extra.wait_exit(20) == 8, extra.last_lines())
        extra.start()
        wait_for("it explains itself", lambda: "removed from" in extra.readiness(), 20)
        time.sleep(3)
        check(extra.is_running() and "whitewater-3" not in roles(one), f"{roles(one)}")
        extra.stop()
        extra.environment["WHITEWATER_POD_UID"] = "77ae"
        (extra.data_dir / "removed-0000000000000001").mkdir()  # of an earlier removal
        extra.start()
        wait_roles(one, {**voters(0, 1, 2), "whitewater-3": "learner"})
        check(rows(one)["whitewater-3"]["id"] != old_id, "a removed node id came back")
        archives = [path.name for path in extra.data_dir.iterdir() if path.name.startswith("removed-")]
        check(archives == [f"removed-{old_id}"], f"{archives}")
        code, output = run(context, "member", "remove", "nobody", endpoint=one)
        check(code == 4 and "no member is called nobody" in output, f"{code} {output}")
        for member in cluster.members[1:3]:
            member.kill()
        code, output = run(context, "member", "remove", "whitewater-1", "--timeout", "9s", endpoint=one)
        check(code in (4, 5), f"a removal without a majority: {code} {output}")


def scenario_change_refused_by_the_leader(context):
    """A removal that would leave no majority: the leader's reason reaches the client of a follower."""
    with Cluster(context, environment=FAST) as cluster:
        cluster.start()
        leader = cluster.leader()
        gone, asked = (member for member in cluster.members if member is not leader)
        gone.kill()
        time.sleep(2)  # the leader has not heard from it for longer than an election time-out
        reply = asked.call("/v3/cluster/member/remove", {"ID": str(int(rows(asked)[asked.name]["id"], 16))})
        answer = reply.json
        check(reply.status == 503 and answer["message"] == "etcdserver: unhealthy cluster" and "majority" in answer["reason"], f"{reply}")


def scenario_scale_in_with_an_unwell_member(context):
    """`scale` says which member that stays is not well, however little time it is given, and removes nobody."""
    with Cluster(context, environment=FAST) as cluster:
        cluster.start()
        one, draining = cluster.members[:2]
        code, output = run(context, "drain", endpoint=draining)
        check(code == 0, f"drain: {code} {output}")
        for seconds in (1, 3):
            code, output = run(context, "scale", "--to", "2", "--timeout", f"{seconds}s", endpoint=one)
            check(code == 4 and "a remaining member is not healthy, so none was removed: whitewater-1" in output, f"{code} {output}")
        check(len(rows(one)) == 3, f"{rows(one)}")


def scenario_member_add(context):
    """`member add`: a process that nobody knows is asked to join, and does."""
    with Cluster(context, count=4, expect=3, environment={**FAST, **QUICK}) as cluster:
        first(cluster, 3)
        extra = cluster.members[3]
        extra.environment |= {"SERVICE_NAME": None, "WHITEWATER_PEERS": f"whitewater-3={extra.address}:{RAFT_PORT}",
                              "WHITEWATER_BOOTSTRAP_EXPECT": None}
        extra.start()
        wait_for("it listens", lambda: extra.get("/livez"), 20)
        code, output = run(context, "member", "add", f"{extra.address}:{RAFT_PORT}", endpoint=cluster.members[2])
        check(code == 0 and "joined" in output, f"member add: {code} {output}\n{extra.last_lines()}")
        wait_roles(cluster.members[0], {**voters(0, 1, 2), "whitewater-3": "learner"})
        cluster.wait_ready([extra])
        code, output = run(context, "member", "promote", "whitewater-3", endpoint=cluster.members[0])
        check(code == 0, f"member promote: {code} {output}")
        wait_roles(cluster.members[0], voters(0, 1, 2, 3))
        code, output = run(context, "member", "add", f"{NET}.77:{RAFT_PORT}", endpoint=cluster.members[0])
        check(code == 4, f"member add of nobody: {code} {output}")


def scenario_history_after_a_snapshot(context):
    """A member that joined by a snapshot tells what has changed since, and not that the others founded the cluster then."""
    with Cluster(context, count=4, expect=3, environment={**SMALL_LOG, **QUICK}) as cluster:
        first(cluster, 3)
        cluster.wait_ready(cluster.members[:3])
        extra = cluster.members[3]
        fill(cluster, cluster.leader(among=cluster.members[:3]), 32, random.Random(4))
        cluster.dns.serve(range(4))
        extra.start()
        cluster.wait_ready()
        check(installed(extra) == 1, "it came without a snapshot")
        code, output = run(context, "member", "promote", extra.name, endpoint=cluster.members[0])
        check(code == 0, f"member promote: {code} {output}")
        events = wait_for("the promotion is told", lambda: [e for e in history(extra) if e.startswith("promoted")] and history(extra), 20)
        check(not any(e.startswith("founded") for e in events), f"history: {events}")


def scenario_drain(context):
    """`whitewater drain` on the leader: not ready, another one leads, requests are still answered."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        cluster.start()
        leader = cluster.leader()
        with GapWriter(cluster.members) as writer:
            started = time.monotonic()
            code, output = run(context, "drain", endpoint=leader)
            check(code == 0, f"drain: {code} {output}")
            check(cluster.leader() is not leader, "the drained member leads")
            check(not leader.is_ready(), "the drained member is ready")
            writer.wait_for_more("writes after the drain")
            context.figure("longest write gap of a drain", f"{writer.gap(started) * 1000:.0f} ms")
        check(leader.stop() == 0, leader.last_lines())


def scenario_new_addresses(context):
    """Every member comes back with another address, known from peers files: one cluster, nothing lost."""
    with Cluster(context, environment={**FAST, **QUICK}) as cluster:
        files = pathlib.Path(cluster.folder)
        for member in cluster.members:
            member.environment |= {"SERVICE_NAME": None, "PEERS_FILE": str(files / f"{member.name}.json")}

        def write_files():
            for member in cluster.members:
                others = [f"{other.address}:{RAFT_PORT}" for other in cluster.members if other.ordinal < member.ordinal]
                (files / f"{member.name}.json").write_text(json.dumps({"peers": others}))
        write_files()
        for member in cluster.members:
            member.start()
        cluster.wait_ready()
        before = cluster.check_one_cluster()
        cluster.put("key", "kept")
        for member in cluster.members:
            member.kill()
        for member in cluster.members:
            member.address = f"{NET}.{200 + member.ordinal}"
        write_files()
        started = time.monotonic()
        for member in cluster.members:
            member.start()
        cluster.wait_ready()
        context.figure("all addresses changed: ready after", f"{time.monotonic() - started:.1f} s")
        check(cluster.check_one_cluster() == before, "another cluster")
        check(cluster.get("key", via=cluster.members[2]) == "kept", "a write was lost")
