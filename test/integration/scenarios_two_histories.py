"""Two disks go back to snapshots and take writes while the third member is away. When it returns, neither history is changed until the
operator has chosen one by docs/runbooks/two-histories.md."""
import time
from typing import TYPE_CHECKING

from backups import run, status_of
from etcd_programs import endpoints
from harness import Cluster, Member, b64, check, wait_for
from mending import Ledger, check_runs, start_all, state_of, stop_all
from scenarios_copies import copy_disk, restore
from scenarios_majority import crash

if TYPE_CHECKING:
    from scenario import Context

SHARED, FIRST, SECOND = 5, 40, 10  # keys


def make_two_histories(cluster: Cluster, second_keys: int = SECOND, more_elections: int = 0) -> tuple[Ledger, Ledger]:
    """The first member holds the first history and is stopped. The other two run with the second one."""
    holder, *restored = cluster.members
    cluster.start()
    first = Ledger(1)
    first.write(holder, "shared", SHARED, size_bytes=10, per_entry=1)
    first.check(*cluster.members)
    second = Ledger(2, first.values)
    stop_all(cluster.members)
    copies = {member: copy_disk(member, f"copy-{member.name}") for member in restored}
    cluster.start(restored)
    cluster.start([holder])
    first.write(holder, "first", FIRST, size_bytes=10, per_entry=1)
    time.sleep(2.5)  # A member writes down once a second what is committed.
    crash(*cluster.members)
    for member, copy in copies.items():
        restore(member, copy)
    cluster.start(restored)
    for _ in range(more_elections):
        crash(*restored)
        cluster.start(restored)
    second.write(restored[0], "second", second_keys, size_bytes=10, per_entry=1)
    return first, second


def histories_finding(member: Member) -> str:
    reply = member.get("/whitewater/doctor")
    findings = reply.json["findings"] if reply and reply.status == 200 else []
    return next((finding["text"] for finding in findings if finding["about"] == "histories"), "")


def check_both_stay(context: "Context", cluster: Cluster, second: Ledger, second_keys: int) -> None:
    holder, *restored = cluster.members
    holder.start()
    for member in cluster.members:
        def shows_both(member: Member = member) -> bool:
            text = histories_finding(member)
            return f"has {SHARED + FIRST} keys" in text and f"has {SHARED + second_keys} keys" in text
        wait_for(f"doctor at {member.name} shows what each history holds", shows_both, 30, interval=0.2)
    time.sleep(3)  # Members without a leader fetch what they lack after an election time-out.
    check_runs(*cluster.members)
    cluster.wait_ready(restored)
    second.check(*restored)
    check("another history" in holder.readiness(), holder.readiness())
    reply = holder.call("/v3/kv/range", {"key": b64("first/00000"), "serializable": True})
    check(reply.status == 503, f"a client gets an answer from the other history: {reply}")
    for member, keys in ((holder, FIRST), (restored[0], second_keys)):
        saved = cluster.folder / f"{member.name}.db"
        run(context, "snapshot", "save", saved, "--endpoints", endpoints([member]))
        revision = status_of(context, saved)["revision"]
        check(revision == 1 + SHARED + keys, f"the snapshot of {member.name} is at revision {revision}")


def set_aside(member: Member) -> None:
    member.stop()
    member.data_dir.rename(member.data_dir.with_suffix(".aside"))


def check_one_history(cluster: Cluster, ledger: Ledger) -> None:
    cluster.wait_ready(seconds=60)
    cluster.check_one_cluster()
    ledger.check(*cluster.members)
    wait_for("doctor finds one history", lambda: not any(histories_finding(member) for member in cluster.members), 40, interval=0.2)


def scenario_keep_the_first(context: "Context") -> None:
    """Both histories usually have the same term here, so only their entries tell them apart. The operator keeps the returned member's."""
    with Cluster(context) as cluster:
        holder, *restored = cluster.members
        first, second = make_two_histories(cluster)
        check_both_stay(context, cluster, second, SECOND)
        for member in restored:
            set_aside(member)
        run(context, "force-new-cluster", "--data-dir", holder.data_dir)
        cluster.wait_ready([holder])
        start_all(restored)
        check_one_history(cluster, first)


def scenario_keep_the_second(context: "Context") -> None:
    """The second history has a later term and is the longer one. Restarts change nothing. The operator keeps the majority's history."""
    with Cluster(context, environment={"WHITEWATER_REPLACE_AFTER_MS": "2000", "WHITEWATER_STABILIZATION_MS": "2000"}) as cluster:
        holder = cluster.members[0]
        _, second = make_two_histories(cluster, second_keys=2 * FIRST, more_elections=2)
        check_both_stay(context, cluster, second, 2 * FIRST)
        crash(*cluster.members)
        start_all(cluster.members[1:])
        check_both_stay(context, cluster, second, 2 * FIRST)
        set_aside(holder)
        holder.start()
        check_one_history(cluster, second)


def scenario_without_a_lineage(context: "Context") -> None:
    """A disk that an earlier version has written has no lineage, so the logs may not show the fork. Its data is still not overwritten."""
    with Cluster(context) as cluster:
        holder, *restored = cluster.members
        first, _ = make_two_histories(cluster)
        holder.start()
        wait_for("the holder has applied its history", lambda: histories_finding(holder), 30, interval=0.2)
        holder.stop()  # Its store now holds the entries from which the next start could compute the lineage again.
        (holder.data_dir / "lineage").unlink()
        holder.start()
        # An additional election gives the two histories different terms, which the logs show without a lineage.
        wait_for("a verdict", lambda: state_of(holder) == "disputed" or histories_finding(holder), 60, interval=0.2)
        for member in restored:
            member.kill()
        wait_for("the holder has no leader", lambda: "leader" not in holder.status(), 20)
        run(context, "force-new-cluster", "--data-dir", holder.data_dir)
        cluster.wait_ready([holder])
        first.check(holder)
