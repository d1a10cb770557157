"""The checks outside CI: the command of each, how long it takes, and what it needs of the machine."""
import dataclasses
import pathlib


@dataclasses.dataclass(frozen=True)
class Need:
    what: str
    probe: str  # a shell command that succeeds where the need is met


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    command: str  # for bash, in the root of the repository
    minutes: int  # a guess for two cores with nothing built; the record's measured time replaces it in plans
    needs: tuple[Need, ...] = ()


DOCKER = Need("Docker", "docker info")
COMPOSE = Need("Docker Compose", "docker compose version || command -v docker-compose")
COMPOSE_2 = Need("Docker Compose 2", "docker compose version")
MICROMAMBA = Need("micromamba", "command -v micromamba")
CLUSTER = Need("kubectl, and kind or KUBECONFIG", 'command -v kubectl && { command -v kind || [ -n "${KUBECONFIG:-}" ]; }')
NAMESPACES = Need("root", '[ "$(id -u)" = 0 ] && unshare --mount --pid --net --fork true')
DEVICES = Need("FUSE and loop devices", "[ -w /dev/fuse ] && [ -w /dev/loop-control ]")
TUN = Need("TUN and loop devices", "[ -w /dev/net/tun ] && [ -w /dev/loop-control ]")
DEBIAN = Need("Debian", "grep -qx ID=debian /etc/os-release")
EMULATION = Need("x86-64 with Linux 6.7 or later",
                 '[ "$(uname -m)" = x86_64 ] && unshare --map-root-user --mount mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc')
S3 = Need("micromamba, for rclone and SeaweedFS", "command -v micromamba || [ -x .deps/s3/bin/weed ]")
KUBE_APISERVER = Need("micromamba, for kube-apiserver", "command -v micromamba || [ -x .deps/kubernetes/bin/kube-apiserver ]")

RELEASE_MINUTES = 40
IMAGES = "./dev build release product && ./dev image --from-build build/release"
# A cluster that was there before stays.
ON_CLUSTER = f"""[ -n "${{KUBECONFIG:-}}" ] || [ -f .run/kind/kubeconfig ] || trap './dev kind down' EXIT; {IMAGES} && ./dev kind up"""


def unit_tests(preset: str, options: str = "") -> str:
    return (f'./dev build {preset} && ctest --preset {preset} --parallel "$(nproc)" {options} && '
            f"test/integration/skips.py build/{preset}/Testing/Temporary/LastTest.log")


def all_rows(root: pathlib.Path) -> list[Row]:
    return [
        Row("release", "./dev release-test", RELEASE_MINUTES, (NAMESPACES, DOCKER, CLUSTER)),
        # ./dev check lints only what has changed since the last version.
        Row("lint", "./dev build dev generated_sources && tools/check_headers && tools/check_tidy", 15),
        Row("profile", "./dev install && tools/record_profile --check", 8),
        Row("asan-unit", unit_tests("asan"), 45),
        Row("asan-scenarios", "./dev asan-test --jobs 2", 45, (NAMESPACES,)),
        Row("tsan-unit", unit_tests("tsan", "--exclude-regex '^test_sim'"), 35),  # the simulator has one thread
        Row("tsan-scenarios", "./dev tsan-test --jobs 2", 45, (NAMESPACES,)),
        Row("upgrade", "./dev upgrade-test && ./dev upgrade-test --from 688f752d", 20),
        Row("operator", "./dev operator-test --minutes 60 --jobs 3 --from last", 70),
        Row("backup", "./dev backup-test", 20, (S3,)),
        Row("standby", "./dev standby-test", 60, (NAMESPACES, KUBE_APISERVER)),
        Row("sickness", "./dev sickness-test", 25, (NAMESPACES, DEVICES)),
        Row("clients", "./dev clients-test", 30, (NAMESPACES, TUN)),
        Row("compat", "./dev compat --jobs 3", 80, (NAMESPACES,)),
        Row("endure", "./dev endure", 25),
        Row("nemesis", "./dev nemesis --minutes 30 --network-threads 0 && ./dev nemesis --minutes 30 --network-threads 2", 70, (NAMESPACES,)),
        Row("model", "./dev model", 10),
        Row("faults-matrix", "./dev faults matrix --jobs 3", 20),
        Row("faults-power", "./dev faults power --cuts 20 && ./dev faults power --cuts 20 --after-snapshots -- --network-threads 2 && "
            "./dev faults power --errors", 20, (NAMESPACES, DEVICES)),
        Row("newcomer-conda", "./dev newcomer-test conda", 20, (NAMESPACES, DEBIAN, MICROMAMBA)),
        *(Row(f"newcomer-{system}", f"./dev newcomer-test {system}", 20, (NAMESPACES, DEBIAN)) for system in ("debian-12", "debian-13")),
        Row("newcomer-compose", "./dev compose-test", 20, (DOCKER, COMPOSE_2)),
        *(Row(f"newest-{compiler}", f"./dev newest-test {compiler}", 30, (MICROMAMBA,)) for compiler in ("clang", "gcc")),
        Row("debian-13", "./dev debian13-test", 15, (NAMESPACES, DEBIAN)),
        Row("arm64", "./dev arm64-test", 45, (NAMESPACES, DEBIAN, EMULATION)),
        Row("reproducible", "test/package/reproducible.py", 20, (DEBIAN,)),
        Row("scanners", f"{IMAGES} && test/package/scanners.py", 10, (NAMESPACES, DEBIAN, DOCKER, MICROMAMBA)),
        Row("package", f"{ON_CLUSTER} && ./dev package --check", 45, (DOCKER, COMPOSE, CLUSTER)),
        Row("kind-discovery", f"{ON_CLUSTER} && ./dev kind test discovery --record", 40, (DOCKER, CLUSTER)),
        *(Row(f"kind-{suite}", f"{ON_CLUSTER} && ./dev kind test {suite}", 40, (DOCKER, CLUSTER)) for suite in ("chart", "tls")),
        *(Row(f"kind-{suite}", f"{ON_CLUSTER} && ./dev kind test {suite}", 15, (DOCKER, CLUSTER)) for suite in ("takeover-chart", "undo-chart")),
        Row("kind-backup", f"{ON_CLUSTER} && ./dev kind test backup", 20, (DOCKER, CLUSTER, S3)),
        *(Row(f"kind-{suite}", f"{IMAGES} && ./dev kind test {suite}", 30, (DOCKER,))
          for suite in ("move", "control-plane", "takeover-kubeadm", "undo-kubeadm")),
        *(Row(f"mutate-{path.stem}", f"./dev install && tools/mutate {path.stem}", 10) for path in sorted(root.glob("test/mutations/*.json"))),
    ]
