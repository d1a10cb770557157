"""Docker for the check of the packages: images of bare machines, and containers on a network of their own. A Site removes what it made."""
import os
import pathlib
import shlex
import subprocess
import sys
import uuid

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "test/kind")]
from kube import run  # noqa: E402

DEBIAN = "debian:bookworm-slim"
APT = "apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends"
# A shell that waits collects the processes that lose their parent. It ends by itself if the check is killed.
IDLE = ("sh", "-c", "sleep 3600 & wait")
RECIPES = {
    "client": "FROM {debian}\nRUN {apt} etcd-client curl\nENV ETCDCTL_API=3",
    # Debian's images neither start services nor unpack man pages. A machine does both.
    "systemd": "FROM {debian}\nRUN {apt} systemd systemd-sysv dbus iproute2 openssl && rm -f /usr/sbin/policy-rc.d /etc/dpkg/dpkg.cfg.d/docker*"
               " && systemctl mask systemd-binfmt.service systemd-sysctl.service getty.target\nSTOPSIGNAL SIGKILL",
    "busybox": "FROM {debian} AS debian\nRUN {apt} busybox-static && mkdir -p /bare/bin /bare/tmp /bare/root /bare/usr/local/bin"
               " && cp /bin/busybox /bare/bin/ && cd /bare/bin"
               " && for name in $(./busybox --list); do [ -e $name ] || ln -s busybox $name; done\nFROM scratch\nCOPY --from=debian /bare /",
}


def build(tag, *arguments, recipe=None, seconds=600):
    has_buildx = run(["docker", "buildx", "version"], 30, check=False).returncode == 0
    run(["docker", "build", "--tag", tag, *arguments], seconds, stdin=recipe, environment={} if has_buildx else {"DOCKER_BUILDKIT": "0"})
    return tag


def debian_image():
    """Of this machine's release, for which the package is built."""
    release = dict(line.split("=", 1) for line in pathlib.Path("/etc/os-release").read_text().splitlines() if "=" in line)
    return f"debian:{release['VERSION_CODENAME']}-slim" if release.get("ID") == "debian" else DEBIAN


def bare_image(name):
    return build(f"whitewater-package-check:{name}", "-", recipe=RECIPES[name].format(debian=debian_image(), apt=APT))


class Shell:
    """A container or a pod, in which commands run."""

    def __init__(self, *prefix):
        self.prefix = prefix

    def sh(self, script, seconds=120, check=True):
        """What it prints on both streams."""
        return run([*self.prefix, "sh", "-ec", f"exec 2>&1\n{script}"], seconds, check=check).stdout

    def start(self, name, command):
        """In the background, with /tmp/NAME.log and /tmp/NAME.pid."""
        self.sh(f"sh -c 'echo $$ > /tmp/{name}.pid; exec \"$@\"' - {command} < /dev/null >> /tmp/{name}.log 2>&1 &")

    def stop(self, name):
        self.sh(f"pid=$(cat /tmp/{name}.pid); kill $pid\n"
                "for _ in $(seq 300); do grep -qs '^State:.[^Z]' /proc/$pid/status || exit 0; sleep 0.1; done; exit 1")

    def write(self, path, text):
        """Passes the text as an argument, because `kubectl exec -i` sometimes loses a short input."""
        self.sh(f"printf %s {shlex.quote(text)} > {path}")


class Container(Shell):
    def __init__(self, name):
        super().__init__("docker", "exec", name)
        self.name = name
        self.address = run(["docker", "inspect", "--format", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", name], 30).stdout.strip()

    def copy(self, file, path):
        run(["docker", "cp", os.fspath(file), f"{self.name}:{path}"], 120)


class Site:
    """A network, and a volume that each container has at /backup."""

    def __init__(self):
        self.name = f"whitewater-package-check-{uuid.uuid4().hex[:8]}"
        self.containers = []

    def __enter__(self):
        run(["docker", "network", "create", self.name], 60)
        return self

    def __exit__(self, *_):
        for command in (["rm", "--force", "--volumes", *self.containers], ["network", "rm", self.name], ["volume", "rm", self.name]):
            subprocess.run(["docker", *command], capture_output=True, timeout=120)

    def add(self, host, image, *options, command=IDLE, network=None):
        name = f"{self.name}-{host}"
        self.containers.append(name)
        run(["docker", "run", "--detach", "--name", name, "--hostname", host, "--network", network or self.name,
             "--volume", f"{self.name}:/backup", *options, image, *command], 120)
        return Container(name)

    def add_with_systemd(self, host):
        """The container mounts its own control groups, and systemd makes namespaces for its services. It gets no device of this machine."""
        return self.add(host, bare_image("systemd"), "--cap-add=SYS_ADMIN", "--cgroupns=private", "--tmpfs=/run", "--env=container=docker",
                        "--security-opt=seccomp=unconfined", "--security-opt=apparmor=unconfined",
                        command=("sh", "-c", "umount -R /sys/fs/cgroup; mount --make-rshared /; exec /sbin/init"))
