"""Never two writers and never two holders: a promotion that is disturbed, and a promoted cluster beside its source."""
import contextlib
import subprocess
import time

from backups import run, wipe
from etcd_programs import ENVIRONMENT, Etcdctl, endpoints
from harness import FAST, b64, check, metric, wait_for
from standbys import Source, Standby, cut, etcdctl, link_to, row, source_program


def has_lock(process):
    return any(line.startswith("job/") for line in process.lines())


@contextlib.contextmanager
def promoted_beside_holder(context, source, standby, ttl):
    """Yields the client that holds the lock at the source, and one that waits for it here."""
    standby.start()
    with etcdctl(context, "left", source.urls(), "lock", "--ttl", ttl, "job") as left:
        wait_for("the lock", lambda: has_lock(left), 20)
        check("two holders" in standby.ask("promote", "--despite-clients"), "the danger to locks is not named")
        with etcdctl(context, "moved", endpoints(standby.members), "lock", "job") as moved:
            # A client whose first transaction meets a killed member gives up.
            wait_for("the next client waits", lambda: standby.store.call("kv/range", key=b64("job/"), range_end=b64("job0"))["count"] == "2", 20)
            yield left, moved


def keep_forgotten_holder(context, kind):
    with Source(context, kind) as source, Standby(context, source.urls(), environment=FAST) as standby:
        with promoted_beside_holder(context, source, standby, 6) as (left, moved):
            standby.wait_problem("clients still renew leases at the source: 1")
            standby.leader().kill()
            source.kill()
            source.start()
            time.sleep(14)
            check(left.is_running() and not has_lock(moved), "two holders")
            left.kill()
            wait_for("the lock goes to the next client", lambda: has_lock(moved), 30)


def scenario_forgotten_holder(context):
    """A holder that was left at etcd keeps its lock here, also across a new leader on both sides, until it stops."""
    keep_forgotten_holder(context, "3.6")


def scenario_forgotten_holder_at_whitewater(context):
    """The same at a Whitewater."""
    keep_forgotten_holder(context, "whitewater")


def scenario_forgotten_holder_at_etcd_3_4(context):
    """The same at etcd 3.4."""
    keep_forgotten_holder(context, "3.4")


@row("the link fails after the promotion")
def scenario_cut_off(context):
    """While the source cannot be asked its leases are kept, and the others end. The operator ends that."""
    with Source(context) as source, link_to(source) as (relays, urls), Standby(context, urls, count=1) as standby:
        with promoted_beside_holder(context, source, standby, 3) as (left, moved), cut(relays):
            standby.store.put("own", "v", lease=standby.store.call("lease/grant", TTL=2)["ID"])
            wait_for("a lease of this cluster ends", lambda: standby.get("own") is None, 20, interval=0.2)
            standby.wait_problem("leases that have run out are kept")
            time.sleep(6)
            check(not has_lock(moved), "two holders")
            source.kill()
            standby.restart(source_endpoints=None)
            wait_for("the lock goes to the next client", lambda: has_lock(moved), 30)


def scenario_source_stops(context):
    """Once nothing listens at the source, its holders' locks end. Its directory is refused, without advice to lift the fence."""
    with Source(context) as source, Standby(context, source.urls(), count=1) as standby:
        with promoted_beside_holder(context, source, standby, 3) as (_, moved):
            source.processes[source.hosts[0]].stop()
            wait_for("the lock goes to the next client", lambda: has_lock(moved), 30)
        check("the source is gone; remove source_endpoints" in standby.ask("status"), "status does not tell the last step")
        done = subprocess.run([source_program(context, "whitewater"), *source.identity_flags(source.hosts[0])], capture_output=True, text=True,
                              timeout=30, env=ENVIRONMENT)
        check(done.returncode != 0 and "fence of a standby" in done.stderr and "disarm" not in done.stderr, done.stderr)


def lift_fence(context, kind, lift):
    with Source(context, kind) as source, Standby(context, source.urls(), count=1) as standby:
        standby.start()
        standby.ask("promote")
        member = standby.members[0]
        member.kill()
        lift(source)
        slipped = source.store.put("slipped", "v")
        member.start()
        standby.wait_problem(f"lacks its revisions {slipped} to {slipped}")
        wait_for("the fence is back", source.is_fenced, 10)
        lift(source)
        standby.wait_problem("lifted the source's fence (times: 2)")
        wait_for("the fence is back", source.is_fenced, 10)
        check(metric(member, "whitewater_standby_takeover_problem") == 1, "no alert would fire")
        check("lifted" in run(context, "doctor", "--endpoints", member.address, code=1), "doctor does not say it")
        check("lifted" in standby.ask("promote"), "a repeated promote says that all is well")


def scenario_lifted_fence(context):
    """A fence that `alarm disarm` has lifted is raised again, and writes that have passed are named."""
    lift_fence(context, "3.6", lambda source: Etcdctl(source.urls()).out("alarm", "disarm"))


def scenario_fence_without_effect(context):
    """The same where the alarm NOSPACE takes the fence's effect away, and leaves it listed."""
    def lift(source):
        for action in ("ACTIVATE", "DEACTIVATE"):
            source.store.call("maintenance/alarm", action=action, alarm="NOSPACE", memberID=1)
    lift_fence(context, "3.4", lift)


def scenario_restored_standby(context):
    """It serves nothing and ends no lease while it has a source. Without one it serves its data."""
    with Source(context) as source, Standby(context, source.urls(), count=1) as standby:
        member, file = standby.members[0], context.folder / "backup.db"
        source.store.put("kept", "v")
        standby.start()
        source.store.put("held", "v", lease=source.store.call("lease/grant", TTL=5)["ID"])
        wait_for("the lease's TTL is copied", lambda: standby.get("held") and standby.ask("verify"), 20)
        time.sleep(1.5)
        run(context, "snapshot", "save", file, "--endpoints", member.address)
        wipe([member])
        run(context, "snapshot", "restore", file, "--data-dir", member.data_dir)
        member.start()
        standby.wait_problem("this cluster was restored")
        for path, message in (("kv/put", {"key": b64("a")}), ("kv/range", {"key": b64("kept")}), ("lease/grant", {"TTL": 9}),
                              ("auth/role/add", {"name": "r"})):
            check(standby.store.ask(path, message).status == 400, f"{path} is served")
        check("was restored" in member.get("/readyz").body.decode(), "it is ready, or does not say why not")
        time.sleep(7)
        standby.restart(source_endpoints=None)
        standby.wait_ready()
        check(standby.get("held") == "v", "it has ended a lease")
        standby.put("own", "v")


def scenario_force_beside_members(context):
    """--force is refused while a member of the source runs that is in no option, and has no majority."""
    with Source(context, count=3) as source, Standby(context, source.urls(source.hosts[:1]), count=1) as standby:
        standby.start()
        standby.ask("verify")
        source.kill(source.hosts[:2])
        check(source.hosts[2] in standby.ask("promote", "--force", code=4), "the member that runs is not named")
        source.kill()
        said = wait_for("the promotion", lambda: (one := standby.attempt("promote", "--force")).returncode == 0 and one.stdout, 30)
        check("not known" not in said, said)


def scenario_force_without_the_options(context):
    """Members that cannot ask the source need --source-is-stopped. That flag does not outweigh a source that answers."""
    with Source(context, "whitewater") as source, Standby(context, source.urls(), environment=FAST) as standby:
        standby.start()
        standby.ask("verify")
        check("the source answers" in standby.ask("promote", "--force", "--source-is-stopped", code=4), "the flag outweighs an answer")
        standby.restart(source_endpoints=None)
        wait_for("the refusal", lambda: "--source-is-stopped" in standby.attempt("promote", "--force", "--dry-run").stderr, 40, interval=0.2)
        check("source's options again" in standby.ask("promote", "--force", code=4), "the other way is not named")
        standby.ask("promote", "--source-is-stopped", code=2)
        source.kill()
        check("no member has asked the source" in standby.ask("promote", "--force", "--source-is-stopped"), "the danger is not named")
        standby.put("own", "v")


@row("you interrupt `promote`")
@row("the link fails during the promotion")
def scenario_disturbed_promotion(context):
    """A promotion whose link is cut or whose fence is lifted is undone. One whose command is killed goes on."""
    with Source(context) as source, link_to(source, 0.1) as (relays, urls), Standby(context, urls, count=1) as standby:
        standby.start()
        standby.ask("forward", "on")

        def promote_until(phase):
            count = len(standby.logged(f"the phase is {phase}"))
            command = subprocess.Popen(standby.command("promote", "--despite-clients"), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                       env=ENVIRONMENT)
            wait_for(f"the phase {phase}", lambda: len(standby.logged(f"the phase is {phase}")) > count, 60, interval=0.005)
            return command

        def check_undone(command):
            said = command.communicate(timeout=60)[0]
            check(command.returncode == 4 and "undone" in said, said)
            check(standby.put("k", "v") == source.store.revision(), "the source takes no writes")

        command = promote_until("fenced")
        with cut(relays):
            wait_for("it is undone", lambda: standby.logged("the phase is undoing"), 20)
        check_undone(command)
        command = promote_until("fenced")
        source.store.call("maintenance/alarm", action="DEACTIVATE", alarm="CORRUPT", memberID=source.alarms()[0]["memberID"])
        check_undone(command)
        command = promote_until("fenced")
        command.kill()
        command.communicate()
        check(source.is_fenced(), "the source takes a write")
        wait_for("the promotion", lambda: standby.report()["phase"] == "promoted", 20)
