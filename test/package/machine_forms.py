"""The forms that are installed on plain machines, set up as docs/install.md says."""
import json
import re
import secrets

from containers import APT, ROOT, bare_image
from journey import NAMES, SNAPSHOT, Installation
from kube import check, say, wait_for

OPTIONS = "/etc/whitewater/config.json"
DATA = "/var/lib/whitewater"


class Machines(Installation):
    def __init__(self, site, machines):
        self.machines = machines
        self.client = site.add("client", bare_image("client"))
        self.endpoints = [f"{machine.address}:2379" for machine in machines]

    def configure(self, **more):
        text = re.search(r"```json\n(.*?)```", (ROOT / "docs/install.md").read_text(), re.DOTALL)[1]
        text = re.sub(r"10\.0\.0\.([123])", lambda found: self.machines[int(found[1]) - 1].address, text)
        for machine in self.machines:
            machine.write(OPTIONS, json.dumps({**json.loads(text), **more}))

    def share_secret(self):
        secret = secrets.token_hex(32)
        for machine in self.machines:
            machine.sh("mkdir -p /etc/whitewater")
            machine.write("/etc/whitewater/secret", secret)

    def upgrade(self):
        for machine in self.machines:
            self.upgrade_one(machine)
            self.wait_whole()

    def restore(self):
        """etcdctl makes an etcd's data directory for each member, and the members import them."""
        cluster = ",".join(f"{name}=http://{machine.address}:8090" for name, machine in zip(NAMES, self.machines))
        for name, machine in zip(NAMES, self.machines):
            self.client.sh(f"etcdctl snapshot restore {SNAPSHOT} --name {name} --data-dir /backup/{name} --initial-cluster {cluster} "
                           f"--initial-advertise-peer-urls http://{machine.address}:8090")
            self.stop(machine)
            machine.sh(f"mv {DATA} {DATA}.old; cp -r /backup/{name} {DATA}")
        self.configure(import_etcd=True)
        for machine in self.machines:
            self.start(machine)


class DebianPackage(Machines):
    """Under systemd. The first machine runs a member alone, beside an etcd, before the cluster is configured."""

    def __init__(self, site, earlier, package):
        super().__init__(site, [site.add_with_systemd(name) for name in NAMES])
        self.earlier, self.package = earlier, package

    def install_package(self, machine, package):
        machine.copy(package, "/tmp/whitewater.deb")
        machine.sh(f"{APT} -o Dpkg::Options::=--force-confold /tmp/whitewater.deb", seconds=600)

    def install(self):
        for machine in self.machines:
            wait_for("systemd runs", lambda: re.match("running|degraded", machine.sh("systemctl is-system-running", check=False)), 60)
            self.install_package(machine, self.earlier)
        first = self.machines[0]
        self.check_unit(first)
        self.check_alone(first)
        self.check_service(first)
        self.share_secret()
        self.configure()
        for machine in self.machines:
            machine.sh("chown root:whitewater /etc/whitewater/secret; chmod 640 /etc/whitewater/secret\n"
                       "systemctl enable whitewater; systemctl restart --no-block whitewater")
        self.wait_whole()
        check(self.etcdctl("get alone --print-value-only") == "yes\n", "what the first member held alone is gone")
        first.sh("whitewater doctor --members 3")

    def check_unit(self, machine):
        findings = machine.sh("systemd-analyze verify --man=no whitewater.service")
        check(findings == "", f"systemd-analyze verify: {findings}")
        exposure = machine.sh("systemd-analyze security --threshold=20 whitewater").splitlines()[-1]
        say(f"systemd-analyze verify is clean. {exposure.strip('→-> ')}")

    def check_alone(self, machine):
        machine.sh("systemctl enable --now whitewater; whitewater put alone yes")
        listening = [line.split()[3] for line in machine.sh("ss -Hltn").splitlines() if "127.0.0.11:" not in line]  # that is Docker's DNS
        check(listening == ["127.0.0.1:8090"], f"without configuration it listens at {listening}")
        user = machine.sh("stat -c %U /proc/$(systemctl show -P MainPID whitewater)")
        check(user == "whitewater\n", f"it runs as {user}")
        said = machine.sh(f"whitewater snapshot save /tmp/alone.db; systemctl stop whitewater; rm -r {DATA}/*\n"
                          "whitewater snapshot restore /tmp/alone.db")
        step = re.search(r"chown -R .*", said)
        check(step, f"root is not told that the service cannot read what it has restored: {said}")
        machine.sh(f"{step[0]}; systemctl start whitewater")
        # Installed second, as at a boot where it starts second: its name and its port must be free.
        machine.sh(f"{APT} etcd-server etcd-client; systemctl start etcd", seconds=600)
        check("Whitewater" not in machine.sh("etcd --version"), "the package hides etcd")
        check(machine.sh("etcdctl get alone") == "", "etcd's port leads to Whitewater")
        machine.sh("systemctl disable --now etcd")

    def check_service(self, machine):
        """A reload, and the start of the machine's services without a majority. Leaves the options and the data as they were."""
        pid = "systemctl show -P MainPID whitewater"
        options, before = machine.sh(f"cat {OPTIONS}"), machine.sh(pid)
        machine.sh("systemctl reload whitewater")
        wait_for("the reload is logged", lambda: "SIGHUP" in machine.sh("journalctl -u whitewater -o cat"), 30)
        machine.write(OPTIONS, "{")
        machine.sh("if systemctl reload whitewater; then echo a wrong file is not told; exit 1; fi")
        check(machine.sh(pid) == before, "a reload has ended the member")
        machine.write(OPTIONS, json.dumps({"name": "a", "data_dir": f"{DATA}/lonely", "listen": "127.0.0.1:8090",
                                           "peers": [f"{name}=127.0.0.{number}:8090" for number, name in enumerate("abc", 1)]}))
        machine.sh("systemctl stop whitewater; systemctl stop multi-user.target; systemctl start --no-block multi-user.target")
        states = "systemctl is-active multi-user.target whitewater"
        wait_for("the target is reached while the member waits", lambda: machine.sh(states, check=False) == "active\nactivating\n", 30)
        machine.write(OPTIONS, options)
        machine.sh(f"systemctl stop whitewater; rm -rf {DATA}/lonely; systemctl start whitewater")

    def upgrade_one(self, machine):
        state = "systemctl show -P MainPID whitewater; dpkg-query -W whitewater"
        before = machine.sh(state).splitlines()
        self.install_package(machine, self.package)
        after = machine.sh(f"{state}; systemctl is-active whitewater").splitlines()
        check(before[0] != after[0] and before[1] != after[1], f"process and version were {before}, and are {after}")

    def start(self, machine):
        machine.sh("systemctl start --no-block whitewater")

    def stop(self, machine):
        machine.sh("systemctl stop whitewater")

    def check_removal(self):
        machine = self.machines[0]
        for command in ("remove", "purge"):
            options = machine.sh(f"cat {OPTIONS}")
            machine.sh(f"apt-get -qq -y {command} whitewater; test ! -e /usr/bin/whitewater")
            check(machine.sh("systemctl is-active whitewater", check=False) == "inactive\n", f"the member runs on after {command}")
            self.install_package(machine, self.package)
            check((machine.sh(f"cat {OPTIONS}") == options) == (command == "remove"), f"{command} must keep the options, unless it is a purge")
            machine.write(OPTIONS, options)
            member = self.overview(1)["members"][0]["id"]
            machine.sh("systemctl start whitewater")
            check(self.overview()["id"] == member, f"after {command} the member has lost its data")
        say("removing and purging keep the data")

    def diagnose(self):
        return "".join(machine.sh("journalctl -u whitewater -n 12 -o cat", check=False) for machine in self.machines)


class Processes(Machines):
    """Without a service manager. The last member runs on epoll, so it must find its other executable."""

    def install(self):
        self.share_secret()
        self.configure()
        for machine in self.machines:
            self.install_files(machine, is_upgrade=False)
            self.start(machine)
        self.wait_whole()
        check(self.overview()["members"][2]["reactor"] == "epoll", "--reactor epoll has no effect")
        self.check_etcd_program(self.machines[0])

    def check_etcd_program(self, machine):
        machine.start("etcd", f"{self.prefix}/libexec/whitewater/etcd --data-dir /tmp/etcd --listen-client-urls http://127.0.0.1:12379 "
                              "--advertise-client-urls http://127.0.0.1:12379")
        wait_for("the program etcd serves", lambda: machine.sh("whitewater put a b --endpoints 127.0.0.1:12379"), 30)
        machine.stop("etcd")

    def start(self, machine):
        machine.start("member", f"whitewater serve --config {OPTIONS} --reactor {'epoll' if machine is self.machines[2] else 'auto'}")

    def stop(self, machine):
        machine.stop("member")

    def upgrade_one(self, machine):
        self.install_files(machine, is_upgrade=True)
        check("(deleted)" in machine.sh("grep libexec/whitewater /proc/$(cat /tmp/member.pid)/maps"), "the programs were not replaced")
        self.stop(machine)
        self.start(machine)

    def diagnose(self):
        return "".join(machine.sh("tail -n 12 /tmp/member.log /tmp/etcd.log", check=False) for machine in self.machines)


class Archive(Processes):
    """In a folder that the archive cannot know, with a link to it in PATH."""
    prefix = "/opt/moved"

    def __init__(self, site, earlier, archive, image):
        super().__init__(site, [site.add(name, image or bare_image("busybox")) for name in NAMES])
        self.earlier, self.archive = earlier, archive

    def install_files(self, machine, is_upgrade):
        machine.copy(self.archive if is_upgrade else self.earlier, "/tmp/whitewater.tar.gz")
        machine.sh(f"mkdir -p {self.prefix}; tar -xzf /tmp/whitewater.tar.gz -C {self.prefix} --strip-components=1 --no-same-owner\n"
                   f"ln -sf {self.prefix}/bin/whitewater /usr/local/bin/")


class Source(Processes):
    """`image` holds a build of the git URL in /src."""
    prefix = "/usr/local"

    def __init__(self, site, image):
        super().__init__(site, [site.add(name, image) for name in NAMES])

    def install_files(self, machine, is_upgrade):
        machine.sh("CMAKE_INSTALL_ALWAYS=1 cmake --install /src/build/release")
