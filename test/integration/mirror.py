"""./dev endure --mirror: etcdctl make-mirror copies a real etcd to three members, which are then compared with it key by key."""
import time

from endurance import member_environment
from etcd_programs import Etcd, Etcdctl, endpoints, run_program, start_program
from harness import Cluster, b64, check, wait_for

STALL_SECONDS = 60
STEP_SECONDS_MAX = 1200
LAST_KEY = "/the-last-change"


def mirror(context, megabytes, show, flags=()):
    with Cluster(context, environment=member_environment(seconds=0)) as cluster, Etcd(cluster.folder) as etcd:
        cluster.dns.serve(range(len(cluster.members)))
        for member in cluster.members:
            member.start(*flags)
        cluster.wait_ready()
        keys = int(run_program("mirror", "fill", etcd.address, str(megabytes), seconds=STEP_SECONDS_MAX))
        show(f"etcd holds {megabytes} MB in {keys} keys")
        leader = cluster.leader()
        follower = next(member for member in cluster.members if member is not leader)
        copier = start_program(cluster.folder / "make-mirror.log", "etcdctl", "--endpoints", etcd.address, "make-mirror", endpoints([follower]))

        def progress_after(revision):
            """The copy's revision, and whether it has the last change."""
            def probe():
                check(copier.is_running(), "make-mirror has ended: " + "; ".join(copier.lines()[-2:]))
                answer = follower.ask("/v3/kv/range", {"key": b64(LAST_KEY)}).json
                reached = int(answer["header"]["revision"])
                return (reached, "kvs" in answer) if reached > revision else None
            return wait_for(f"make-mirror goes on after {revision - 1} writes", probe, STALL_SECONDS, interval=0.5)
        try:
            # After its first write the mirror has chosen its revision, so these changes reach it by its watch.
            revision, is_done = progress_after(1)
            run_program("mirror", "change", etcd.address, str(keys // 50), seconds=STEP_SECONDS_MAX)
            Etcdctl(etcd.address).out("put", LAST_KEY, "done")
            while not is_done:
                time.sleep(10)
                revision, is_done = progress_after(revision)
                show(f"make-mirror has made {revision - 1} writes")
        finally:
            copier.kill()
        for member in cluster.members:
            show(f"{member.name}: " + run_program("mirror", "compare", etcd.address, endpoints([member]), seconds=STEP_SECONDS_MAX))
