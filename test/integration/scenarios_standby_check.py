"""What `standby status`, `verify` and the check before a promotion find at the source."""
import time

from etcd_programs import Etcdctl, run_program
from harness import FAST, b64, check, metric, wait_for
from interference import check_covered
from standbys import ROWS, Source, Standby, etcdctl, row


def scenario_writer(context):
    """A job that writes every few seconds is found between its runs, also by the next leader, and counts until it has moved."""
    with Source(context) as source, Standby(context, source.urls(), environment=FAST) as standby:
        standby.start()
        standby.ask("forward", "on")
        standby.wait_following()
        for run in range(2):
            time.sleep(22 * run)  # a job with a short interval is overdue so soon that the check waits for that
            source.store.put(f"reports/{run}", "v")
        standby.wait_status('again and again')
        check("reports" not in standby.members[0].get("/whitewater/standby").body.decode(), "a key is named to everybody")
        time.sleep(2.5)  # the members ask their leader every two seconds
        (leader := standby.leader()).kill()
        leader.start()
        refusal = wait_for("a check", lambda: "clients of its own" in (said := standby.attempt("promote").stderr) and said, 30)
        check('"reports/" after 2' in refusal and "two holders" in refusal, refusal)
        standby.put("reports/2", "v")
        said = standby.ask("promote")
        check("writes have been watched for" in said and '"reports/1"' in said, said)


def scenario_readers(context):
    """Readers and watchers are counted at every member of the source, before and after the promotion. A health probe is none."""
    with Source(context, count=3) as source, Standby(context, source.urls(source.hosts[:1]), count=1) as standby:
        standby.start()
        standby.ask("verify")
        Etcdctl(source.urls()).out("endpoint", "health")
        said = standby.ask("promote", "--dry-run")
        check("read" not in said and "compared" not in said, said)
        with etcdctl(context, "watch", source.urls(source.hosts[2:]), "watch", "any"):
            standby.wait_status("watchers are at the source: 1")
            Etcdctl(source.urls(source.hosts[1:2])).out("get", "any")
            refusal = standby.ask("promote", code=4)
            check("watchers are at the source: 1" in refusal and "reads did not come through this standby: 1" in refusal, refusal)
            standby.ask("promote", "--despite-clients")
            standby.wait_status("watchers are at the source: 1")
            check("fenced source still has clients" in standby.members[0].get("/whitewater/doctor").body.decode(), "doctor does not warn")
            check(metric(standby.members[0], "whitewater_standby_source_has_clients") == 1, "no metric tells it")


def scenario_holder(context):
    """One holder is found among many leases, also just after an election. The election makes no holder of the others."""
    with Source(context, count=3, flags=["--unsafe-no-fsync", "--election-timeout", "3000"]) as source, \
            Standby(context, source.urls(), count=1) as standby:
        for _ in range(600):
            source.store.call("lease/grant", TTL=3600)
        standby.start()
        with etcdctl(context, "holder", source.urls(), "lock", "--ttl", "12", "job"):
            standby.wait_status("leases are renewed at the source itself: 1;")
            statuses = source.store.call("cluster/member/list")["members"]
            other = next(one for one in statuses if one["name"] != source.leader())
            Etcdctl(source.urls()).out("move-leader", f"{int(other['ID']):x}")
            refusal = standby.ask("promote", "--dry-run", code=4)
            check("itself: 1;" in refusal and '"job/' in refusal, refusal)
        wait_for("the lease ends", lambda: "itself" not in standby.ask("status"), 40, interval=0.5)
        check("has not renewed them yet: 600; wait 3" in standby.ask("status"), standby.ask("status"))


@row("the source's members differ")
def scenario_members_differ(context):
    """One member of the source has another value at the same revision. Only one of the others is in source_endpoints."""
    for value in ("right", "wrong"):
        with Source(context, first=205) as origin:
            origin.store.put("k", value)
            Etcdctl(origin.urls()).out("snapshot", "save", context.folder / f"{value}.db")
    source = Source(context, count=3)
    for host, value in zip(source.hosts, ("right", "right", "wrong")):
        run_program("etcdutl", "snapshot", "restore", str(context.folder / f"{value}.db"), *source.identity_flags(host))
    with source, Standby(context, source.urls(source.hosts[:1]), count=1) as standby:
        standby.start()
        for said in (standby.ask("verify", code=1), standby.ask("promote", "--despite-clients", code=4)):
            check("the source's members differ" in said and source.hosts[2] in said, said)
        source.kill(source.hosts[2:])
        wait_for("verify passes", lambda: (one := standby.attempt("verify")).returncode == 0 and "were not compared" in one.stdout, 30)


def scenario_limits(context):
    """Limits that are lower than the source's stop `verify` and the check, until they are raised or accepted."""
    with (Source(context, flags=["--max-txn-ops", "500", "--max-request-bytes", "1800000"]) as source,
          Standby(context, source.urls(), count=1) as standby):
        source.store.call("kv/compaction", revision=source.store.put("k", "v"))
        standby.start()
        for said in (standby.ask("verify", code=1), standby.ask("promote", "--despite-clients", code=4)):
            check("--max-txn-ops=128" in said and "--max-request-bytes=" in said, said)
        said = standby.ask("promote", "--dry-run", "--despite-limits")
        check("--max-txn-ops" in said and "--auto-compaction-retention" in said, said)
        standby.restart(max_txn_ops="500", max_request_bytes="1800000")
        standby.wait_following()
        standby.ask("verify")
        check(source.store.call("kv/range", key=b64("k"))["header"]["revision"] == "2", "trying the limits has changed the source")


def scenario_table_of_the_manual(context):
    """Each row of "What can interfere" in docs/standby.md is covered by a scenario."""
    check_covered("standby.md", "Situation", ROWS)
