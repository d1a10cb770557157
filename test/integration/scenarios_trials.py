"""The README and the package start a cluster of one. Such a trial never harms the real cluster, and a cluster that has grown from it is
like any other."""
import json
import re
import shutil
import subprocess
import time
from typing import TYPE_CHECKING

from backups import run
from damage import flip, in_table
from etcd_programs import ENVIRONMENT, endpoints, fetch
from harness import FAST, NET, RAFT_PORT, Cluster, Member, b64, check, stopped, wait_for
from mending import check_runs, wait_state
from scenarios_repair import NOT_SCRUBBING, fill_tables, is_served, value_at

if TYPE_CHECKING:
    from scenario import Context

QUICK = {**FAST, "WHITEWATER_REPLACE_AFTER_MS": "1500", "WHITEWATER_STABILIZATION_MS": "1500"}
ALONE = {"SERVICE_NAME": None, "WHITEWATER_BOOTSTRAP_EXPECT": None, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}


def try_alone(cluster: Cluster, member: Member, keys: int) -> None:
    member.environment.update(ALONE)
    member.start()
    cluster.wait_ready([member])
    for number in range(keys):
        cluster.put(f"greeting/{number}", "hello", via=member)
    member.stop()
    member.environment.clear()


def voters_of(member: Member) -> list[str]:
    return sorted(row["address"] for row in member.table() if row["votes"] and row["role"] != "unreachable")


def etcdctl(members: list[Member], *words: str) -> subprocess.CompletedProcess[str]:
    command = [str(fetch() / "etcdctl"), "--endpoints", endpoints(members), "--command-timeout=20s", "--dial-timeout=20s", *words]
    return subprocess.run(command, capture_output=True, text=True, timeout=60, env=ENVIRONMENT)


def errors_in_status(member: Member) -> str:
    done = etcdctl([member], "endpoint", "status", "--write-out", "json")
    check(done.returncode == 0, f"etcdctl endpoint status: {done.stderr}")
    return " ".join(json.loads(done.stdout)[0]["Status"].get("errors", []))


def scenario_an_empty_trial_joins_by_itself(context: "Context") -> None:
    """A replacement machine ran alone before it got the cluster's options. It answers no client from its own cluster."""
    with Cluster(context, environment=QUICK) as cluster:
        cluster.start()
        cluster.put("real", "yes")
        stray = cluster.members[2]
        stray.kill()
        shutil.rmtree(stray.data_dir)
        try_alone(cluster, stray, keys=0)
        stray.start()

        def has_joined() -> bool:
            if not stray.get("/livez"):
                return False
            try:
                reply = stray.call("/v3/kv/range", {"key": b64("real"), "serializable": True})
            except OSError:  # The member closes its port while it sets its data aside.
                return False
            check(reply.status != 200 or reply.json.get("kvs"), "the stray member says that a key of the real cluster does not exist")
            return reply.status == 200
        wait_for("the stray member has joined", has_joined, 40, interval=0.005)
        wait_for("it votes", lambda: len(voters_of(stray)) == 3, 30)
        cluster.check_one_cluster()


def scenario_an_older_trial_with_data(context: "Context") -> None:
    """The real members stay ready, and etcd's client loses no write although the trial is among its endpoints. The trial's data stays."""
    fetch()
    with Cluster(context, environment=QUICK) as cluster:
        *real, stray = cluster.members
        try_alone(cluster, stray, keys=20)
        trial = stray.data_dir.rename(cluster.folder / "trial")
        time.sleep(2)  # Times of founding are in whole seconds.
        cluster.start()
        cluster.put("real", "yes")
        stray.kill()
        cluster.wait_ready(real)
        shutil.rmtree(stray.data_dir)
        trial.rename(stray.data_dir)
        stray.start()
        wait_for("the trial gives way", lambda: "goes on with its majority" in stray.readiness(), 30)
        for number in range(12):
            done = etcdctl(cluster.members, "put", f"written/{number}", "x")
            check(done.returncode == 0, f"a put fails: {done.stderr}")
            check(cluster.get(f"written/{number}", via=real[0]) == "x", "an acknowledged write has not reached the real cluster")
        check(all("[+]serving" in member.readiness() for member in real), "a real member takes no clients")
        check(stray.call("/v3/kv/put", {"key": b64("lost"), "value": ""}).status == 503, "the trial takes a write")
        check(stray.get("/livez").status == 200, "the trial fails its liveness probe, although a restart would not help")
        check(stray.get("/health").status == 503 and stray.call("/v3/maintenance/alarm", {}).status == 503, "it passes etcd's health checks")
        check("takes no clients" in errors_in_status(stray), "the status does not name the cause")
        run(context, "snapshot", "save", cluster.folder / "trial.db", "--endpoints", endpoints([stray]))
        check(stray.cluster_id() != real[0].cluster_id(), "the trial's data was given up without the operator")


def scenario_no_snapshot_of_a_member_without_data(context: "Context") -> None:
    """A member with a new disk has found a cluster without a majority, so it receives nothing. An operator who tries to save it is
    told so, and an earlier file of the same name is not replaced by an empty snapshot."""
    with Cluster(context, environment=QUICK) as cluster:
        cluster.start()
        cluster.put("real", "yes")
        _, gone, empty = cluster.members
        file = empty.data_dir.parent / "saved.db"
        save = ("snapshot", "save", file, "--endpoints", endpoints([empty]))
        run(context, *save)
        saved = file.read_bytes()
        gone.kill()
        empty.kill()
        shutil.rmtree(empty.data_dir)
        empty.start("--serve-before-catch-up")
        wait_for("the member has found its cluster", lambda: b"not a member" in getattr(empty.get("/readyz"), "body", b""), 30)
        refusal = run(context, *save, code=3)
        check("has never received any data" in refusal, f"the refusal does not name its cause: {refusal}")
        check(file.read_bytes() == saved, "the earlier snapshot was replaced")


def grow_from_one(cluster: Cluster) -> None:
    """The founder runs alone at one address, and then with the others at another one."""
    founder = cluster.members[0]
    address, founder.address = founder.address, f"{NET}.50"
    try_alone(cluster, founder, keys=1)
    founder.address = address
    cluster.environment.update({"SERVICE_NAME": None, "WHITEWATER_PEERS": ",".join(f"{m.name}={m.address}:{RAFT_PORT}" for m in cluster.members)})
    cluster.start()
    wait_for("three members vote", lambda: len(voters_of(founder)) == 3, 40)


def check_survives_a_loss(cluster: Cluster, replaced: Member) -> None:
    addresses = sorted(f"{member.address}:{RAFT_PORT}" for member in cluster.members)
    cluster.wait_ready()
    wait_for("the new member has the vote", lambda: voters_of(replaced) == addresses and len(replaced.table()) == 3, 40)
    next(member for member in cluster.members if member is not replaced).kill()
    cluster.put("after", "x", via=replaced)
    check(cluster.get("greeting/0", via=replaced) == "hello", "the key of the trial is gone")


def scenario_the_founder_gets_its_vote_back(context: "Context") -> None:
    """The founder's address changes when the cluster grows. Later its volume is replaced, and doctor never counts four members."""
    with Cluster(context, environment=QUICK) as cluster:
        founder, other, _ = cluster.members
        grow_from_one(cluster)
        history = run(context, "membership", "history", "--endpoints", endpoints([founder]))
        check(f"has moved to {founder.address}" in history, f"the configuration keeps the first address: {history}")
        founder.kill()
        shutil.rmtree(founder.data_dir)
        founder.start()

        def is_replaced() -> bool:
            reply = other.get("/whitewater/doctor")
            check(b"4 members" not in reply.body and b"cluster of 4" not in reply.body, f"doctor counts a member twice: {reply.body!r}")
            return founder.is_ready() and len(voters_of(founder)) == 3
        wait_for("the founder is replaced", is_replaced, 40)
        check_survives_a_loss(cluster, founder)


def scenario_a_new_machine_with_a_new_address(context: "Context") -> None:
    """The name is the old one. This is also how a cluster is repaired whose configuration has kept a wrong address of a lost member."""
    with Cluster(context, environment=QUICK) as cluster:
        grow_from_one(cluster)
        replaced = cluster.members[2]
        replaced.kill()
        shutil.rmtree(replaced.data_dir)
        replaced.address = f"{NET}.51"
        replaced.environment["WHITEWATER_PEERS"] = ",".join(f"{m.name}={m.address}:{RAFT_PORT}" for m in cluster.members)
        replaced.start()
        check_survives_a_loss(cluster, replaced)


def scenario_doctor_while_the_members_change(context: "Context") -> None:
    """The old machine hangs, so each report waits for it, and the new member joins and takes its place during such a wait."""
    with Cluster(context, environment=QUICK) as cluster:
        grow_from_one(cluster)
        asked = cluster.leader()
        old = next(member for member in cluster.members if member is not asked)
        cluster.members.append(new := Member(cluster, old.ordinal))
        new.address, new.data_dir, new.log = f"{NET}.51", cluster.folder / "new", cluster.folder / "new.log"
        new.environment["WHITEWATER_PEERS"] = ",".join(f"{m.name}={m.address}:{RAFT_PORT}" for m in cluster.members if m is not old)

        def is_replaced() -> bool:
            report = asked.get("/whitewater/doctor").body.decode()
            if f"({new.address}:{RAFT_PORT}): " in report:
                return False  # The new member has answered too late, so its name may not be known yet.
            check(re.findall(r"cluster (?:of|has) (\d+)", report) == ["3"], f"doctor miscounts the members: {report}")
            return f"{old.address}:{RAFT_PORT}" not in report
        with stopped(old.process):
            new.start()
            wait_for("the old machine has left the cluster", is_replaced, 40)


def scenario_a_damaged_single_member_takes_nobody_in(context: "Context") -> None:
    """It goes on serving what it can read. Once its data reads back whole, the second member joins."""
    single = {"WHITEWATER_BOOTSTRAP_EXPECT": "1", "WHITEWATER_BOOTSTRAP_SINGLE": "true"}
    with Cluster(context, count=1, environment={**NOT_SCRUBBING, **single}) as cluster:
        first, = cluster.members
        ledger, values = fill_tables(cluster)
        cluster.start()
        flip(place := in_table(first.data_dir, values[50]))
        check(not is_served(first, "kv/range", key=b64("key/00050")), "the damaged record is served")
        wait_state(first, "left_alone")
        cluster.members.append(second := Member(cluster, 1))
        cluster.dns.serve([0, 1])
        second.start()
        wait_for("the log says why nobody joins", lambda: "a new member could get no copy" in first.log.read_text(), 30)
        check_runs(first)
        check(value_at(first, "key/00001") == values[1], "a whole record is not served any more")
        cluster.put("later", "x", via=first)
        flip(place)
        run(context, "check", "--endpoints", endpoints([first]))
        cluster.wait_ready()
        ledger.check(second)


def scenario_status_of_a_damaged_member(context: "Context") -> None:
    """`etcdctl endpoint status` answers there and names the cause, while writes with all endpoints go to the other members."""
    fetch()
    with Cluster(context, environment={**NOT_SCRUBBING, "WHITEWATER_AUTO_REPAIR": "false"}) as cluster:
        damaged = cluster.members[0]
        _, values = fill_tables(cluster)
        cluster.start()
        flip(in_table(damaged.data_dir, values[50]))
        wait_for("the damage is met", lambda: not is_served(damaged, "kv/range", key=b64("key/00050")), 10)
        wait_state(damaged, "left_alone")
        cluster.wait_ready(cluster.members[1:])
        errors = errors_in_status(damaged)
        check("CORRUPT" in errors and ".sst" in errors, f"the status does not name the cause: {errors}")
        # This client stays connected for longer than the damaged member holds a new connection back.
        done = etcdctl(cluster.members, "lock", "held", "--", "sh", "-c", "sleep 3")
        check(done.returncode == 0, f"a client with all endpoints fails: {done.stderr}")
