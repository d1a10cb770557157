"""Logs that have lost synced bytes: no acknowledged write is lost in silence, and no advice destroys a last copy."""
import shutil
import time

import damage
from backups import run
from harness import Cluster, check, wait_for
from mending import Ledger, check_runs, mended, start_all, state_of, stop_all
from scenarios_members_tls import wait_for_line

BLOCK = 4096
KEYS = [f"key/{number:03}" for number in range(30)]
ALONE = {"WHITEWATER_BOOTSTRAP_SINGLE": "true"}


def value_of(key):
    return f"value of {key}" + "." * 200


def write_keys(cluster, via):
    """Each in a batch of its own."""
    for key in KEYS:
        cluster.put(key, value_of(key), via=via)


def check_keys(cluster, via):
    lost = [key for key in KEYS if cluster.get(key, via=via) != value_of(key)]
    check(not lost, f"{via.name} lacks {len(lost)} acknowledged writes")


def place_of(member, key):
    path = min((member.data_dir / "log").glob("*.wwlog"))
    with open(path, "rb") as file:
        at = file.read(1 << 20).find(value_of(key).encode())
    check(at > 0, f"{key} is not in {path}")
    return path, at


def overwrite(path, at, data):
    with open(path, "r+b") as file:
        file.seek(at)
        file.write(data)


def wait_noted(member):
    """Until the member has noted that it acknowledged all that is committed."""
    status = member.status()
    line = f"{status['header']['member_id']} {status['raftIndex']} "
    notes = member.data_dir / "acknowledged"
    wait_for("the member notes what it has acknowledged", lambda: notes.exists() and line in notes.read_text(), 20)


def lose_end(member):
    path, at = place_of(member, KEYS[5])
    overwrite(path, at - at % BLOCK, bytes(2 * len(KEYS) * BLOCK))


def doctor(context, member):
    return " ".join(run(context, "doctor", "--endpoints", member.address, code=1).split())


def scenario_lost_end_elects_nobody(context):
    """A follower's last batches read as zeros, the leader is down and the third member behind. The two wait for the leader."""
    with Cluster(context) as cluster:
        cluster.start()
        leader = cluster.leader()
        damaged, behind = [member for member in cluster.members if member is not leader]
        behind.kill()
        write_keys(cluster, leader)
        check_keys(cluster, damaged)
        wait_noted(damaged)
        for member in (leader, damaged):
            member.kill()
        lose_end(damaged)
        for member in (damaged, behind):
            member.start()
        wait_for_line(damaged, "has lost the end of its log")
        wait_for("doctor names the cause", lambda: "helps elect no leader without them" in doctor(context, damaged), 20, 0.2)
        check(not behind.is_ready(), "the two have elected a leader")
        cluster.start([leader])
        cluster.wait_ready()
        for member in cluster.members:
            check_keys(cluster, member)


def scenario_lost_end_of_a_single_member(context):
    """Nobody else holds the entries. The member waits, and goes on without them only by the command that doctor names."""
    with Cluster(context, 1, environment=ALONE) as cluster:
        (member,) = cluster.members
        cluster.start()
        write_keys(cluster, member)
        wait_noted(member)
        member.kill()
        lose_end(member)
        member.start()
        wait_for_line(member, "has lost the end of its log")
        wait_for("doctor names the way", lambda: "`whitewater force-new-cluster` here" in doctor(context, member), 20, 0.2)
        check("had got to entry" in run(context, "force-new-cluster", "--data-dir", member.data_dir), "the loss is not named")
        cluster.wait_ready()
        member.kill()
        cluster.start()
        check([cluster.get(key) for key in KEYS[4:6]] == [value_of(KEYS[4]), None], "it does not hold what was left of its log")


def scenario_signals_during_a_stop(context):
    """Further signals do not cut a stop short: the member flushes its store, and ends with exit code 0."""
    with Cluster(context, count=1, environment=ALONE) as cluster:
        cluster.start()
        member = cluster.members[0]
        write_keys(cluster, member)
        for _ in range(20_000):
            if not member.is_running():
                break
            member.process.child.terminate()
            time.sleep(0.001)
        check(member.wait_exit(1) == 0, f"exit code {member.process.child.returncode}")
        check(any((member.data_dir / "store").glob("*.sst")), "the store was not flushed")


def scenario_in_every_member(context):
    """A changed byte in each log costs nothing where the stores hold the entries. Where two members have lost their votes, all stay
    up and none takes clients."""
    with Cluster(context) as cluster:
        cluster.start()
        write_keys(cluster, cluster.leader())
        for member in cluster.members:
            check_keys(cluster, member)
        stop_all(cluster.members)
        with mended(*cluster.members):
            for member, key in zip(cluster.members, KEYS[5::5]):
                overwrite(*place_of(member, key), b"V")
            start_all(cluster.members)
        for member in cluster.members:
            check_keys(cluster, member)

        last, = Ledger().write(cluster.members[0], "last", 1)
        for member in cluster.members:
            check_keys(cluster, member)
        for member in cluster.members:
            member.kill()
        first, second, third = cluster.members
        damage.zero(damage.in_log(first.data_dir, last))
        shutil.rmtree(second.data_dir / "log")
        (third.data_dir / "identity").unlink()
        start_all(cluster.members)
        for member in (second, third):
            wait_for(f"{member.name} tells of its damage", lambda: check_runs(member) or state_of(member) in ("mending", "stuck"), 30, 0.1)
        time.sleep(1)  # three election time-outs
        check_runs(*cluster.members)
        check(not any(member.is_ready() for member in cluster.members), "a member is ready without a majority that knows its votes")
