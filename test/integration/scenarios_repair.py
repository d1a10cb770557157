"""Damaged disks. While a whole copy exists anywhere the cluster mends itself; otherwise it says what is missing and destroys nothing."""
import base64
import contextlib
import http.client
import json
import os
import pathlib
import random
import re
import shutil
import subprocess
import time
from collections.abc import Iterator
from typing import TYPE_CHECKING

import damage
from backups import Store, check_same, run
from damage import Place, flip, in_log, in_table
from disk import Disk
from etcd_programs import ENVIRONMENT, endpoints
from harness import FAST, Cluster, Member, b64, check, wait_for
from load import Load
from mending import (FOUND, Ledger, LiveOptions, alarms, answer, check_runs, id_of, make_leader, mended, mended_count, repair_lines, samples,
                     start_all, state_of, stop_all, wait_state)
from scenarios_members_tls import SECRET, make_secret, wait_closed
from scenarios_membership import roles, voters, wait_roles
from scenarios_snapshot import SMALL_LOG, fill
from scenarios_watch import Watcher

if TYPE_CHECKING:
    from scenario import Context

QUICK = {**FAST, "WHITEWATER_STABILIZATION_MS": "1000", "WHITEWATER_REPLACE_AFTER_MS": "1000", "WHITEWATER_BCRYPT_COST": "4"}
SCRUBBING = {**QUICK, "WHITEWATER_SCRUB_INTERVAL_MS": "1000", "WHITEWATER_SCRUB_RATE_BYTES": "16MiB"}
NOT_SCRUBBING = {**QUICK, "WHITEWATER_SCRUB_RATE_BYTES": "0"}
SINGLE = {"WHITEWATER_BOOTSTRAP_SINGLE": "true"}
PATIENCE_SECONDS = 3  # longer than every timer above: what a member would do by itself, it has begun by then
MIB = 1 << 20


def fill_tables(cluster: Cluster, count: int = 100, members: list[Member] | None = None) -> tuple[Ledger, list[bytes]]:
    """Starts the members, writes values of 4 kB, and stops the members."""
    members, ledger = members or cluster.members, Ledger()
    cluster.start(members)
    values = ledger.write(members[0], "key", count)
    ledger.check(*members)
    stop_all(members)
    return ledger, values


def overrun_logs(cluster: Cluster, members: list[Member]) -> None:
    """For a cluster with SMALL_LOG. Afterwards only the stores hold what was written before."""
    cluster.start(members)
    fill(cluster, members[0], 20, random.Random(1))
    revision = answer(members[0], "kv/deleterange", key=b64("big/"), range_end=b64("big0"))["header"]["revision"]
    answer(members[0], "kv/compaction", revision=revision, physical=True)
    stop_all(members)


def value_at(member: Member, key: str, **more: object) -> bytes:
    return base64.b64decode(answer(member, "kv/range", key=b64(key), **more)["kvs"][0]["value"])


def is_served(member: Member, path: str, **message: object) -> bool:
    with contextlib.suppress(OSError, http.client.HTTPException):
        return member.call(f"/v3/{path}", message, timeout=3).status == 200
    return False


def check_is_damaged(member: Member, state: str) -> None:
    """As probes and alarms show it."""
    wait_state(member, state)
    check(not member.is_ready(), f"{member.name} is {state}, and ready")
    check(member.get("/livez").status == 200, f"{member.name} is {state}, and a kubelet would restart it")
    check("CORRUPT" in alarms(member), f"{member.name} is {state}, without the alarm")


def check_list(context: "Context", ledger: Ledger, members: list[Member]) -> None:
    """One command, which tries the members in this order."""
    printed = run(context, "get", "key/", "--prefix", "--output", "json", "--timeout", "30s", "--endpoints", endpoints(members))
    difference = ledger.difference(json.JSONDecoder().raw_decode(printed)[0].get("kvs", []))
    check(not difference, f"a list through all endpoints: {difference}")


@contextlib.contextmanager
def untouched(*members: Member) -> Iterator[None]:
    """No table or log file of these members changes or goes in the block."""
    before = [damage.digests(member.data_dir) for member in members]
    yield
    for member, digests in zip(members, before):
        changed = sorted(name for name, _ in digests.items() - damage.digests(member.data_dir).items())
        check(not changed, f"{member.name} has changed {changed}")


def scenario_table_of_one_member(context: "Context") -> None:
    """With TLS and network threads: a bit in a stopped member, then in the running leader. A disk that is damaged again is named."""
    environment = {**NOT_SCRUBBING, SECRET: make_secret(context), "WHITEWATER_NETWORK_THREADS": "2", "WHITEWATER_REPAIRS_PER_DAY_MAX": "1"}
    with Cluster(context, environment=environment) as cluster:
        stopped, leader, third = cluster.members
        ledger, values = fill_tables(cluster)
        with mended(stopped):
            flip(in_table(stopped.data_dir, values[50]))
            start_all(cluster.members)
        cluster.wait_ready()
        wait_closed(cluster.members)
        ledger.check(stopped)
        check(samples(stopped)["whitewater_repairs_in_a_day"] == 1, "the repair is not counted")

        # A member that has sent its store may hold it in its cache.
        stop_all([leader])
        cluster.start([leader])
        make_leader(cluster, leader)
        term = int(leader.status()["raftTerm"])
        with mended(leader):
            flip(in_table(leader.data_dir, values[20]))
            check_list(context, ledger, [leader, stopped, third])
        check(int(third.status()["raftTerm"]) > term, "the damaged member has led all the time")
        ledger.check(*cluster.members)
        wait_for("the alarm ends", lambda: not any(map(alarms, cluster.members)), 10)
        check(not repair_lines(third, "whole again"), "a member without damage was mended")

        stop_all([stopped])
        flip(in_table(stopped.data_dir, values[80]))
        stopped.start()
        check_is_damaged(stopped, "worn")
        wait_for("the others hear of it", lambda: b'"worn"' in third.get("/whitewater/check").body, 10)
        check(not alarms(third) and third.get("/health").status == 200, "a whole member fails etcd's health checks")
        check("CORRUPT" in run(context, "status", "--output", "json", "--endpoints", endpoints([stopped])), "its status lacks the alarm")
        check(stopped.name in run(context, "doctor", "--endpoints", endpoints([third]), code=1), "doctor does not name the worn disk")
        check(mended_count(stopped) == 1, "the worn disk was mended")


def scenario_damaged_member_still_votes(context: "Context") -> None:
    """Without auto_repair a damaged leader hands over and sends its clients away, but counts for the majority. Turned on, it heals."""
    with Cluster(context, environment=NOT_SCRUBBING) as cluster:
        damaged, whole, away = cluster.members
        options = LiveOptions(cluster, auto_repair=False)
        ledger, values = fill_tables(cluster)
        cluster.start()
        make_leader(cluster, damaged)
        watcher = Watcher(damaged, "watched/")
        watcher.next_revision = cluster.put("watched/0", "before", via=damaged)
        watcher.start()
        try:
            wait_for("the first event", lambda: watcher.events, 20)
            watcher.member = whole  # once its stream ends
            flip(in_table(damaged.data_dir, values[50]))
            check_list(context, ledger, cluster.members)
            check_is_damaged(damaged, "left_alone")
            check(samples(damaged)['whitewater_damage_found_total{part="store"}'] >= 1, "the damage is not counted")
            check(not is_served(damaged, "kv/range", key=b64("key/00001"), serializable=True), "a damaged store answers")
            cluster.other_leader(damaged)
            cluster.put("watched/1", "after", via=whole)
            wait_for("the watch goes on at another member", lambda: len(watcher.events) == 2, 20)
        finally:
            watcher.stop()
        check([value for *_, value in watcher.events] == ["before", "after"] and not watcher.problems, f"{watcher.events} {watcher.problems}")

        away.kill()
        ledger.write(whole, "with the damaged member", 50)
        check(state_of(damaged) == "left_alone", "it was mended without auto_repair")
        with mended(damaged):
            options.replace(auto_repair=True)
        ledger.check(damaged, whole)


def scenario_damaged_founder_removes_nobody(context: "Context") -> None:
    """S166: a founder that has run since the bootstrap finds its store damaged. A member that joined later asks it, and stays a member."""
    with Cluster(context, 4, expect=3, environment=NOT_SCRUBBING) as cluster:
        options, ledger = LiveOptions(cluster, auto_repair=False), Ledger()
        *founders, later = cluster.members
        damaged = founders[0]
        cluster.dns.serve(range(3))
        cluster.start(founders)
        values = ledger.write(damaged, "key", 100)
        cluster.dns.serve(range(4))
        cluster.start([later])
        answer(damaged, "maintenance/defragment")  # which writes a table
        flip(in_table(damaged.data_dir, values[50]))
        damaged.call("/v3/maintenance/hash", {})
        check_is_damaged(damaged, "left_alone")
        for member in founders[1:]:  # Without a leader, the later member asks all others whether it was removed.
            member.kill()
        time.sleep(PATIENCE_SECONDS)
        check_runs(later)
        start_all(founders[1:])
        with mended(damaged):
            options.replace(auto_repair=True)
        ledger.check(*cluster.members)


def scenario_every_store(context: "Context") -> None:
    """A bit in each store, in different records, stopped and running: keys, history, leases and users are put together again."""
    with Cluster(context, environment=SCRUBBING) as cluster:
        cluster.start()
        values = Ledger().write(cluster.members[0], "key", 90)
        expected = Store(cluster.members[0].address).fill().everything()
        for member in cluster.members:
            Store(member.address).as_root().revision()
        for is_running in (False, True):
            stop_all(cluster.members)
            if is_running:
                cluster.start()
            with mended(*cluster.members):
                for place in [in_table(member.data_dir, value) for member, value in zip(cluster.members, values[10::35])]:
                    flip(place)
                if not is_running:
                    start_all(cluster.members)
            for member in cluster.members:
                check_same(Store(member.address).as_root().everything(), expected, member.name)
        Store(cluster.members[0].address).as_root().check_guarded()


def scenario_damaged_store_keeps_auth(context: "Context") -> None:
    """A store that does not open cannot say that auth is on. Its member still answers `doctor` to nobody without a login."""
    with Cluster(context, environment={**NOT_SCRUBBING, "WHITEWATER_AUTO_REPAIR": "false"}) as cluster:
        member = cluster.members[0]
        _, values = fill_tables(cluster)
        cluster.start()
        Store(member.address).fill()
        wait_for("auth is noted", (member.data_dir / "guarded").exists, 10)
        stop_all([member])
        flip(in_table(member.data_dir, values[50]))
        member.start()
        wait_state(member, "left_alone")
        check(member.get("/whitewater/doctor").status in (401, 403, 503), "a damaged member answers everybody")
        check(not is_served(member, "kv/range", key=b64("key/00001"), serializable=True), "a damaged member serves without a login")


def scenario_initial_check(context: "Context") -> None:
    """With initial_check a member that starts with a wrong value never serves it."""
    with Cluster(context, environment={**NOT_SCRUBBING, "WHITEWATER_INITIAL_CHECK": "true"}) as cluster:
        member = cluster.members[0]
        _, values = fill_tables(cluster)
        with mended(member):
            damage.edit_value(member.data_dir, values[50], random.Random(0).randbytes(4000))
            start_all(cluster.members)
            wait_for("it serves", lambda: is_served(member, "kv/range", key=b64("key/00001"), serializable=True), 30, interval=0.01)
            check(value_at(member, "key/00050", serializable=True) == values[50], "the wrong value is served")


def scenario_every_log(context: "Context") -> None:
    """After kill -9 of all, a bit in entries that no store holds: another entry in each log, then the same entry in two."""
    with Cluster(context, environment=QUICK) as cluster:
        cluster.start()
        ledger, ids = Ledger(), [id_of(member) for member in cluster.members]
        for prefix, numbers in (("different", (5, 15, 25)), ("same", (10, 10))):
            values = ledger.write(cluster.members[0], prefix, 30, size_bytes=200, per_entry=1)
            ledger.check(*cluster.members)
            for member in cluster.members:
                member.kill()
            with mended(*cluster.members[:len(numbers)]):
                for member, number in zip(cluster.members, numbers):
                    check(not damage.find(values[number], damage.tables(member.data_dir)), "the store holds the entry")
                    flip(in_log(member.data_dir, values[number]))
                start_all(cluster.members)
            cluster.wait_ready()
            ledger.check(*cluster.members)
        check([id_of(member) for member in cluster.members] == ids, "a member that knew its vote has become another one")


def check_stuck_until_one_is_whole(context: "Context", cluster: Cluster, ledger: Ledger, places: list[Place]) -> None:
    """The same data is damaged at these places, one for each stopped member."""
    told = [len(repair_lines(member)) for member in cluster.members]
    for place in places:
        flip(place)
    before = [place.path.read_bytes() for place in places]
    start_all(cluster.members)
    for member in cluster.members:
        wait_state(member, "stuck")
    time.sleep(PATIENCE_SECONDS)
    for member, place, content, count in zip(cluster.members, places, before, told):
        check_runs(member)
        check(state_of(member) == "stuck" and not member.is_ready(), f"{member.name} goes on without data that was acknowledged")
        check(place.path.exists() and place.path.read_bytes() == content, f"{member.name} has changed {place.path.name}")
        check(any(place.path.name in line for line in repair_lines(member)[count:]), f"{member.name} does not name {place.path.name}")
    said = run(context, "doctor", "--endpoints", endpoints(cluster.members), code=1)
    check(re.search(r"missing|lacks|no member", said), f"doctor does not say what is missing: {said}")
    first, *others = cluster.members
    counts = [mended_count(member) for member in others]
    first.kill()
    flip(places[0])
    first.start()
    for member, count in zip(others, counts):
        wait_for(f"{member.name} is whole again", lambda: check_runs(member) or mended_count(member) > count, 40, interval=0.1)
    cluster.wait_ready()
    ledger.check(*cluster.members)


def scenario_no_whole_entry(context: "Context") -> None:
    """The same entry is damaged in all logs: the members stay up, say so and keep their files. One whole copy then mends all."""
    with Cluster(context, environment=QUICK) as cluster:
        cluster.start()
        ledger = Ledger()
        values = ledger.write(cluster.members[0], "key", 30, size_bytes=200, per_entry=1)
        ledger.check(*cluster.members)
        for member in cluster.members:
            member.kill()
        check_stuck_until_one_is_whole(context, cluster, ledger, [in_log(member.data_dir, values[10]) for member in cluster.members])


def scenario_no_whole_record(context: "Context") -> None:
    """The same with a record that is damaged in all stores, and that no log holds any more."""
    with Cluster(context, environment={**SMALL_LOG, **QUICK}) as cluster:
        ledger, values = fill_tables(cluster)
        overrun_logs(cluster, cluster.members)
        check_stuck_until_one_is_whole(context, cluster, ledger, [in_table(member.data_dir, values[50]) for member in cluster.members])


def scenario_lost_votes(context: "Context") -> None:
    """A member without its log or its identity rejoins as a new one. Two such members change nothing, and wait for a person."""
    with Cluster(context, environment=QUICK) as cluster:
        first, second, whole = cluster.members
        ledger, _ = fill_tables(cluster)
        cluster.start()
        losses = ((first, "log"), (second, "identity"))
        for member, name in losses:
            old_id = id_of(member)
            member.kill()
            damage.delete(Place(member.data_dir / name))
            cluster.start([member])
            wait_for("a new member in its place", lambda: roles(whole) == voters(0, 1, 2) and old_id not in listed_ids(whole), 40, interval=0.1)
            check(id_of(member) != old_id and repair_lines(member, FOUND), f"without its {name} it is the same member, or does not say why not")
            ledger.check(member)

        stop_all(cluster.members)
        for member, name in losses:
            damage.delete(Place(member.data_dir / name))
        with untouched(first, second):
            start_all(cluster.members)
            for member, _ in losses:
                wait_for(f"{member.name} tells of its damage", lambda: check_runs(member) or state_of(member) in ("mending", "stuck"), 30, 0.1)
            time.sleep(PATIENCE_SECONDS)
            check_runs(*cluster.members)
            check(not any(member.is_ready() for member in cluster.members), "a member is ready without a majority that knows its votes")
        run(context, "force-new-cluster", "--data-dir", whole.data_dir)
        cluster.wait_ready([whole])
        ledger.check(whole)


def listed_ids(member: Member) -> list[str]:
    return [one["ID"] for one in answer(member, "cluster/member/list")["members"]]


def scenario_logs_deleted_under_running_members(context: "Context") -> None:
    """The scrub notices that all logs are gone. They are made anew, and kill -9 of all members loses nothing."""
    with Cluster(context, environment=SCRUBBING) as cluster:
        cluster.start()
        ledger = Ledger()
        ledger.write(cluster.members[0], "before", 50)
        with mended(*cluster.members):
            for member in cluster.members:
                shutil.rmtree(member.data_dir / "log")
            ledger.write(cluster.members[0], "meanwhile", 10, per_entry=1)
        ledger.write(cluster.members[0], "after", 10, per_entry=1)
        for member in cluster.members:
            member.kill()
        cluster.start()
        ledger.check(*cluster.members)


def scenario_kills_during_a_repair(context: "Context") -> None:
    """Under load, the damaged member or a member that it copies from is killed at random moments. The repair ends all the same."""
    seed = int(os.environ.get("WHITEWATER_REPAIR_SEED", context.commit % 1_000_000))
    context.figure("WHITEWATER_REPAIR_SEED", seed)
    rng = random.Random(seed)
    with Cluster(context, environment={**QUICK, "WHITEWATER_SNAPSHOT_RATE_BYTES": "2MiB", "WHITEWATER_REPAIRS_PER_DAY_MAX": "100"}) as cluster:
        damaged, *others = cluster.members
        ledger, values = fill_tables(cluster, 500)  # a second of copying
        cluster.start()
        with Load(cluster, clients=2, seed=seed, pause_seconds=0.02) as load:
            for _ in range(2):
                stop_all([damaged])
                flip(in_table(damaged.data_dir, rng.choice(values)))
                damaged.start()
                for victim in rng.sample([damaged, damaged, rng.choice(others)], 3):
                    time.sleep(rng.uniform(0, 1.5))
                    check_runs(*cluster.members)
                    victim.kill()
                    victim.start()
                cluster.wait_ready()
                wait_state(damaged, "whole")
                ledger.check(damaged)
        load.verify()
        wait_for("the damaged files go", lambda: sum(path.is_dir() for path in damaged.data_dir.glob("store*")) == 1, 30)


def scenario_nearly_full_volume(context: "Context") -> None:
    """Without room for a second store the member stays up, and says so if it deletes the damaged one first. With little room it heals."""
    def advice() -> bytes:
        reply = cluster.members[1].get("/whitewater/doctor")
        return reply.body if reply else b""

    environment = {**QUICK, **SMALL_LOG, "WHITEWATER_SNAPSHOT_RATE_BYTES": "3MiB"}  # so that the others hear of the repair
    with Disk(context.folder, "volume", 192) as disk, Cluster(context, environment=environment) as cluster:
        member = cluster.members[0]
        disk.attach(member)
        ledger, values = fill_tables(cluster, 3000)
        volume = pathlib.Path(f"/proc/{disk.helper.pid}/root{disk.folder}")  # as the helper sees it
        place, other_file = in_table(volume / "data", values[1500]), volume / "other"
        shutil.rmtree(volume / "data/reserve", ignore_errors=True)  # or a start would make room with it
        with open(other_file, "wb") as file:
            os.posix_fallocate(file.fileno(), 0, (space := os.statvfs(volume)).f_bfree * space.f_frsize - 10 * MIB)
        with mended(member):
            flip(place)
            start_all(cluster.members)
            cluster.wait_ready(cluster.members[1:])
            wait_for("doctor at another member says to make room", lambda: b"free space on the damaged" in advice(), 10, interval=0.1)
            ledger.write(cluster.members[1], "meanwhile", 10)
            time.sleep(PATIENCE_SECONDS)
            check_runs(member)
            check(place.path.exists() or mended_count(member) or repair_lines(member, "the old one is deleted first"),
                  "the damaged store is gone without a word")
            os.truncate(other_file, other_file.stat().st_size - 32 * MIB)
        ledger.check(member)


def scenario_log_on_a_full_volume(context: "Context") -> None:
    """S137: without room for a new log the member stays up, answers the others, and heals once there is room."""
    def is_advised() -> bool:
        check_runs(member)
        reply = others[0].get("/whitewater/doctor")
        return reply is not None and b"no room for a new log" in reply.body and b"free space on the damaged" in reply.body

    environment = {**NOT_SCRUBBING, **SMALL_LOG, "WHITEWATER_LOG_BUDGET_BYTES": "8MiB"}  # its one spare file makes too little room
    with Disk(context.folder, "volume", 192, make=("mkfs.ext4", "-qF", "-m0")) as disk, Cluster(context, environment=environment) as cluster:
        member, *others = cluster.members
        disk.attach(member)
        cluster.start()
        ledger = Ledger()
        values = ledger.write(member, "key", 30, size_bytes=200, per_entry=1)
        stop_all([member])
        volume = pathlib.Path(f"/proc/{disk.helper.pid}/root{disk.folder}")
        with open(volume / "other", "wb") as file:
            os.posix_fallocate(file.fileno(), 0, (space := os.statvfs(volume)).f_bavail * space.f_frsize - MIB // 4)
        with mended(member):
            flip(in_log(volume / "data", values[5]))
            member.start()
            wait_for("doctor at another member says to make room", is_advised, 30, interval=0.1)
            ledger.write(others[0], "meanwhile", 10)
            attempts = len(repair_lines(member, "No space left"))
            time.sleep(PATIENCE_SECONDS)
            check(len(repair_lines(member, "No space left")) <= attempts + 1, "it tries again and again")
            check("has a leader" in run(context, "force-new-cluster", "--data-dir", volume / "data", code=4), "it is forced beside a majority")
            (volume / "other").unlink()
        ledger.check(member)


def scenario_wrong_value_does_not_spread(context: "Context") -> None:
    """One member has a wrong value with right checksums. No backup and no new member gets it, and `whitewater check` mends it."""
    with Cluster(context, 4, expect=3, environment={**SMALL_LOG, **NOT_SCRUBBING}) as cluster:
        *founders, new = cluster.members
        liar, wrong = founders[0], random.Random(0).randbytes(4000)
        cluster.dns.serve(range(3))
        ledger, values = fill_tables(cluster, members=founders)
        overrun_logs(cluster, founders)

        @contextlib.contextmanager
        def lying() -> Iterator[None]:
            with mended(liar):
                damage.edit_value(liar.data_dir, values[50], wrong)
                cluster.start([member for member in founders if not member.is_running()])
                yield
                run(context, "check", "--endpoints", endpoints(founders[1:]))
            ledger.check(*founders)

        with lying():
            file = cluster.folder / "backup.db"
            saved = subprocess.run([context.binary, "snapshot", "save", file, "--endpoints", endpoints([liar])], capture_output=True, timeout=60,
                                   env=ENVIRONMENT)
            check(saved.returncode != 0 or damage.find(values[50], [file]), "the backup lacks the right value")
            check(not damage.find(wrong, [file]), "the backup has the wrong value")
        stop_all([liar])
        with lying():
            make_leader(cluster, liar)
            cluster.dns.serve(range(4))
            cluster.start([new])
            ledger.check(new)
        check(not any(mended_count(member) for member in cluster.members[1:]), "a member with the right value was mended")


def scenario_members_differ(context: "Context") -> None:
    """The comparison finds wrong values. Beside a majority a member mends itself; without one the alarm is raised and nobody is wiped."""
    def check_disputed(held: dict[Member, bytes]) -> None:
        counts = [mended_count(member) for member in held]
        for member in held:
            check_is_damaged(member, "disputed")
        time.sleep(PATIENCE_SECONDS)
        for member, value in held.items():
            check(value_at(member, "key/00050", serializable=True) == value, f"{member.name} was wiped without a majority against it")
            check(not is_served(member, "kv/put", key=b64("refused")), f"{member.name} takes a write")
        check([mended_count(member) for member in held] == counts, "a member was mended without a majority against it")

    with Cluster(context, environment=SCRUBBING) as cluster:
        first, second, third = cluster.members
        ledger, values = fill_tables(cluster)
        right, wrong, other = values[50], *(random.Random(seed).randbytes(4000) for seed in "ab")
        damage.edit_value(first.data_dir, right, wrong)
        start_all([first, second])
        check_disputed({first: wrong, second: right})
        with mended(first):
            third.start()
        cluster.wait_ready()
        wait_for("the alarm ends", lambda: not any(map(alarms, cluster.members)), 20)
        ledger.check(*cluster.members)
        wait_roles(first, voters(0, 1, 2))

        stop_all(cluster.members)
        damage.edit_value(first.data_dir, right, wrong)
        damage.edit_value(second.data_dir, right, other)
        start_all(cluster.members)
        check_disputed({first: wrong, second: other, third: right})


def scenario_check_finds_cold_damage(context: "Context") -> None:
    """`whitewater check` reads all members now: a table, a log and a small file that nobody reads are found and mended."""
    with Cluster(context, environment=NOT_SCRUBBING) as cluster:
        first, second, third = cluster.members
        ledger, values = fill_tables(cluster)
        cluster.start()
        said = run(context, "check", "--endpoints", endpoints([first]))
        check(all(member.name in said for member in cluster.members), f"not every member is named: {said}")
        for member in cluster.members:
            now = samples(member)
            check(now["whitewater_scrub_read_bytes_total"] >= 4000 * len(values), f"{member.name} has not read its store")
            check(now["whitewater_comparison_read_bytes_total"] > 0, f"{member.name} was not compared")
            check(not any(value for name, value in now.items() if name.startswith("whitewater_damage_")), f"a false alarm of {member.name}")
        with mended(*cluster.members):
            flip(in_table(first.data_dir, values[50]))
            flip(in_log(second.data_dir, values[50]))
            flip(Place(third.data_dir / "identity", 20))
            said = run(context, "check", "--endpoints", endpoints([third]))
            check(said.count("damage was found and mended") == 3, f"a member's damage is not told: {said}")
            check([state_of(member) for member in cluster.members] == ["whole"] * 3, "the command has ended before all were whole")
        ledger.check(*cluster.members)


def scenario_check_tells_of_a_damaged_log(context: "Context") -> None:
    """A member serves on with a damaged log file. `whitewater check` follows its repair all the same, also while a member is away."""
    with Cluster(context, environment=NOT_SCRUBBING) as cluster:
        cluster.start()
        leader = cluster.leader()
        next(member for member in cluster.members if member is not leader).kill()
        cluster.put("key", "only in the log", via=leader)
        wait_for("the leader's log has the value", lambda: damage.find(b"only in the log", leader.data_dir.glob("log/*")), 20)
        flip(in_log(leader.data_dir, b"only in the log"))
        said = subprocess.run([context.binary, "check", "--endpoints", endpoints([leader])], capture_output=True, text=True, timeout=60).stdout
        check(re.search(rf"{leader.name}\S* +\w+ +mended ", said), f"the damage is not told: {said}")


def scenario_check_asks_a_new_member(context: "Context") -> None:
    """`whitewater check` has the result of a member that has only just joined."""
    with Cluster(context, 6, expect=3, environment=NOT_SCRUBBING) as cluster:
        cluster.dns.serve(range(3))
        cluster.start(cluster.members[:3])
        cluster.dns.serve(range(6))
        for asked, new in zip(cluster.members, cluster.members[3:]):
            cluster.start([new])
            wait_for("the asked member reaches it", lambda: any(new.name in row["name"] and row["healthy"] for row in asked.table()), 20)
            said = run(context, "check", "--endpoints", endpoints([asked]))
            check(new.name in said, f"{new.name} is left out: {said}")


def scenario_scrub_goes_on_after_a_restart(context: "Context") -> None:
    """A member never runs long enough to read its store. A pass of the scrub ends all the same."""
    with Cluster(context, count=1, environment={**NOT_SCRUBBING, **SINGLE}) as cluster:
        member, = cluster.members
        _, values = fill_tables(cluster, 1000)
        member.environment["WHITEWATER_SCRUB_RATE_BYTES"] = "256KiB"  # eight times that after a start
        ages, read_bytes = [0.0], 0.0

        def has_read_its_part() -> bool:
            nonlocal read_bytes
            now = samples(member)
            ages.append(now["whitewater_scrub_age_seconds"])
            read_bytes = now["whitewater_scrub_read_bytes_total"]
            return read_bytes >= 1.5 * MIB or ages[-1] < max(ages)

        for earlier_runs in range(20):
            cluster.start()
            wait_for("the scrub reads", has_read_its_part, 20, interval=0.05)
            # A later run reads its first table at once.
            check(earlier_runs or read_bytes < 2 * 4000 * len(values), f"one run has read {read_bytes:.0f} bytes: the scrub is not paced")
            if ages[-1] < max(ages):
                return
            stop_all([member])
        check(False, f"no pass has ended in {max(ages):.0f} s")


def scenario_single_member(context: "Context") -> None:
    """Where no other member exists: not ready, the alarm, and reads go on, also when a compaction stops the writes. Data that reads back
    whole ends that state."""
    with Cluster(context, count=1, environment={**SCRUBBING, **SINGLE}) as cluster:
        member, = cluster.members
        ledger, values = fill_tables(cluster)
        cluster.start()
        flip(place := in_table(member.data_dir, values[50]))
        check_is_damaged(member, "left_alone")
        check("[-]data_corruption failed: alarm activated: CORRUPT" in member.readiness(), member.readiness())
        reply = member.get("/health")
        check(reply.status == 503 and reply.json == {"health": "false", "reason": "ALARM CORRUPT"}, f"/health: {reply}")
        check(repair_lines(member, "backup"), f"the log does not name the backup: {repair_lines(member)}")
        check("backup" in run(context, "doctor", "--endpoints", endpoints([member]), code=1), "doctor does not name the backup")
        check(value_at(member, "key/00001") == values[1], "a whole record is not served")
        check(not is_served(member, "kv/range", key=b64("key/00050")), "the damaged record is served")
        flip(place)
        check("restore" not in run(context, "check", "--endpoints", endpoints([member])), "a restore is advised for whole data")
        check(member.is_ready() and not alarms(member) and mended_count(member) == 1, f"whole data stays damaged: {member.readiness()}")

        # A defragmentation has to rewrite the table, and RocksDB then gives up its writes.
        ledger.write(member, "other", 1)
        answer(member, "kv/compaction", revision=answer(member, "kv/deleterange", key=b64("key/00099"))["header"]["revision"], physical=True)
        del ledger.values["key/00099"]
        flip(place := in_table(member.data_dir, values[20]))
        check(not is_served(member, "maintenance/defragment"), "the damaged table was rewritten")

        def is_refused() -> bool:
            check_runs(member)
            reply = member.call("/v3/kv/put", {"key": b64("last"), "value": ""})
            return b"corrupt cluster" in reply.body
        wait_for("writes are refused", is_refused, 10)
        check(value_at(member, "other/00000") == ledger.values["other/00000"], "a whole record is not served")
        wait_state(member, "left_alone")
        check("another member" not in run(context, "doctor", "--endpoints", endpoints([member]), code=1), "the advice is for a cluster")
        flip(place)
        cluster.wait_ready()
        ledger.write(member, "after", 1)
        ledger.check(member)
