"""What a user does with three members, however they were installed. The client is Debian's etcdctl."""
import json

from kube import check, say, wait_for

NAMES = ("ww-0", "ww-1", "ww-2")
SNAPSHOT = "/backup/snapshot.db"
WRITER = """for i in $(seq 3000); do
  [ ! -e /tmp/enough ] || break
  if etcdctl put load/$i $i; then echo load/$i >> /tmp/acknowledged; fi
  sleep 0.1
done
touch /tmp/written"""


class Installation:
    """Three members. `client` is a Shell with etcdctl and curl, and `endpoints` are the members' addresses for it."""
    client = None
    endpoints = ()

    def install(self):
        raise NotImplementedError

    def upgrade(self):
        """One member after the other."""
        raise NotImplementedError

    def restore(self):
        """Ends the cluster, and makes a new one of SNAPSHOT."""
        raise NotImplementedError

    def diagnose(self):
        """The ends of the members' logs."""
        raise NotImplementedError

    def check_removal(self):
        """For a form that a package manager removes."""

    def remove(self):
        """What its Site does not remove."""

    def with_endpoints(self, command):
        return f"env ETCDCTL_ENDPOINTS={','.join(self.endpoints)} {command}"

    def etcdctl(self, arguments):
        return self.client.sh(self.with_endpoints(f"etcdctl {arguments}"))

    def overview(self, index=0):
        return json.loads(self.client.sh(f"curl -sSf --max-time 5 http://{self.endpoints[index]}/whitewater/overview"))

    def wait_whole(self):
        for index in range(len(self.endpoints)):
            self.client.sh(f"curl -sf --retry 60 --retry-delay 1 --retry-all-errors --max-time 5 http://{self.endpoints[index]}/readyz", seconds=400)
        wait_for("three voters that are ready", lambda: self.overview()["failure_tolerance"] == 1, 60)


def upgrade_under_load(installation):
    client = installation.client
    revision = json.loads(installation.etcdctl("put load 0 -w json"))["header"]["revision"]
    client.start("watch", installation.with_endpoints(f"timeout 900 etcdctl watch load/ --prefix --rev {revision}"))
    client.write("/tmp/writer", WRITER)
    client.start("writer", installation.with_endpoints("sh /tmp/writer"))
    wait_for("the first write", lambda: client.sh("cat /tmp/acknowledged"), 30)
    installation.upgrade()
    installation.wait_whole()
    client.sh("touch /tmp/enough")
    wait_for("the writer ends", lambda: client.sh("ls /tmp/written"), 30)
    acknowledged = set(client.sh("cat /tmp/acknowledged").split())
    stored = set(installation.etcdctl("get load/ --prefix --keys-only").split())
    check(acknowledged <= stored, f"acknowledged writes are gone after the upgrade: {sorted(acknowledged - stored)}")
    wait_for("the watch has seen every write", lambda: stored <= set(client.sh("cat /tmp/watch.log").split()), 30)
    client.stop("watch")
    failed = client.sh("grep ^Error /tmp/writer.log", check=False).splitlines()
    say(f"upgraded in place: {len(acknowledged)} writes acknowledged, stored and watched, {len(failed)} failed {set(failed) or ''}")


def travel(installation):
    installation.install()
    installation.wait_whole()
    members = installation.overview()["members"]
    check({member["peer_tls"] for member in members} <= {"open", "closed"}, f"the members have no secret: {members}")
    check("<title>Whitewater" in installation.client.sh(f"curl -sSf http://{installation.endpoints[0]}/ui"), "/ui is not the cluster page")
    installation.etcdctl("put greeting hello")
    say(f"three members serve, on {', '.join(sorted({member['reactor'] for member in members}))}")
    upgrade_under_load(installation)

    installation.client.sh(f"etcdctl --endpoints {installation.endpoints[0]} snapshot save {SNAPSHOT}")
    saved = installation.etcdctl("get '' --prefix")
    installation.etcdctl("put greeting changed")
    installation.restore()
    installation.wait_whole()
    restored = installation.etcdctl("get '' --prefix")
    check(restored == saved and "greeting\nhello\n" in restored, f"the restored cluster holds {restored[:300]!r}, not {saved[:300]!r}")
    installation.etcdctl("put greeting again")
    say("saved and restored")
    installation.check_removal()
