"""What the chart runs around a loss of all volumes: start-empty and restore-once. `./dev kind test backup` has the part on Kubernetes."""
import subprocess

from backups import run, status_of, wipe
from etcd_programs import ENVIRONMENT, endpoints
from harness import FAST, Cluster, check, wait_for
from scenarios_members_tls import SECRET, make_secret, wait_for_line

AWAITING = {**FAST, "WHITEWATER_BOOTSTRAP_SETTLE_MS": "100", "WHITEWATER_AWAIT_RESTORE": "true"}


def scenario_all_volumes_are_lost(context):
    """Only an empty backup lets members found by themselves. Values of an earlier restore restore nothing, and an operator can start empty."""
    folder, secret = context.folder / "backup", make_secret(context)
    folder.mkdir()
    with Cluster(context, environment={**AWAITING, SECRET: secret}) as cluster:
        stranger = ("--endpoints", endpoints(cluster.members))
        admin = (*stranger, "--peer-secret-file", secret)
        restore = ("--", "snapshot", "restore", folder, "--into-members", "--if-needed", *admin)

        def start():
            for member in cluster.members:
                member.start()

        def lose_all():
            wipe(cluster.members)
            start()

        def check_all_wait():
            for member in cluster.members:
                check(member.get("/readyz").status == 503 and "waits for restored data" in member.readiness(), member.readiness())

        def back_up(key):
            cluster.wait_ready()
            cluster.put(key, "1")
            run(context, "backup", "--to", folder, "--once", *admin)
            return status_of(context, folder)[-1]

        def after_a_restore():
            return subprocess.run([context.binary, "restore-once", "ww", *map(str, restore)], capture_output=True, text=True, timeout=60,
                                  env={**ENVIRONMENT, "RESTORE_DONE": "the first"})

        cluster.dns.serve(range(len(cluster.members)))
        start()
        for member in cluster.members:
            wait_for_line(member, "for a new, empty cluster run `whitewater start-empty`")
        check("secret" in run(context, "start-empty", *stranger, code=4), "a caller without the secret ends the wait")
        run(context, "start-empty", "--unless-backup", context.folder / "missing", *admin, code=2)
        check_all_wait()
        run(context, "start-empty", "--unless-backup", folder, *admin)
        first = back_up("first")
        check("belongs to a cluster" in run(context, "start-empty", *admin, code=4), "start-empty at a cluster")
        check(after_a_restore().returncode == 0, "values that stay set fail an upgrade")

        lose_all()
        check("holds a backup" in run(context, "start-empty", "--unless-backup", folder, *admin), "the backup is not seen")
        refused = after_a_restore()
        check(refused.returncode == 4 and "since an earlier restore (the first)" in refused.stderr, refused.stderr)
        earlier = (*restore, "--revision", first["last_revision"])
        check("Restored revision" in run(context, "restore-once", "ww", *earlier), "the first restore")
        second = back_up("second")

        lose_all()  # with the namespace, so there is no record
        check(second["cluster"] in run(context, "restore-once", "ww", *earlier, code=4), "a revision from before the last restore is taken")
        check(second["cluster"] in run(context, "restore-once", "ww", *restore, "--cluster", first["cluster"], code=4), "an earlier cluster is taken")
        run(context, "restore-once", "ww", "--replaces", first["cluster"], *earlier, code=4)
        run(context, "restore-once", "ww", "--replaces", second["cluster"], *earlier)
        cluster.wait_ready()
        check((cluster.get("first"), cluster.get("second")) == ("1", None), "the confirmed revision")

        lose_all()
        wait_for("start-empty", lambda: subprocess.run([context.binary, "start-empty", *map(str, admin)], capture_output=True,
                                                       timeout=60, env=ENVIRONMENT).returncode == 0, 30, interval=0.2)
        cluster.wait_ready()
        check(cluster.get("first") is None, "the cluster is not empty")
