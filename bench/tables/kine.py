"""kine on PostgreSQL under the load of a large cluster. A write is acknowledged once the primary and one of two standbys have synced it."""
import os
import pathlib
import shutil
import signal
import socket
import subprocess

from tables.clusters import PORT, Cluster, Failed, Setup, System, output_of, say
from tables.fleet import Fleet, add_mutual_tls
from tables.results import Run

POSTGRES_PORT = 5432
USER = "postgres" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root


def postgres_programs() -> pathlib.Path:
    found = sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    if not found:
        raise Failed("PostgreSQL is missing. Debian: apt-get install postgresql")
    return found[-1].parent


def run_as_user(*command: object) -> None:
    output_of(*(["runuser", "-u", USER, "--"] if USER else []), *command, folder=pathlib.Path("/"))


def is_listening(host: str, port: int) -> bool:
    with socket.create_connection((host, port), timeout=1):
        return True


def start_postgres(cluster: Cluster) -> None:
    """The first host has the primary. The servers end with the cluster."""
    programs, folder = postgres_programs(), cluster.folder / "postgres"
    folder.mkdir()
    cluster.folder.chmod(0o755)
    if USER:
        shutil.chown(folder, USER)
    run_as_user(programs / "initdb", "--username", "kine", "--auth", "trust", folder / "0")
    with open(folder / "0/pg_hba.conf", "a") as rules:
        rules.write("host all,replication kine 127.0.0.0/8 trust\n")
    for number, host in enumerate(cluster.hosts):
        if number > 0:
            run_as_user(programs / "pg_basebackup", "--host", cluster.hosts[0], "--username", "kine", "--write-recovery-conf", "--checkpoint", "fast",
                        "--pgdata", folder / str(number))
        settings = {"listen_addresses": host, "unix_socket_directories": "", "synchronous_standby_names": "ANY 1 (*)", "shared_buffers": "1GB",
                    "max_wal_size": "4GB"}
        command = [str(programs / "postgres"), "-D", str(folder / str(number)), *(f"--{name}={value}" for name, value in settings.items())]
        server = cluster.enter_context(subprocess.Popen(command, user=USER, cwd="/", stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        cluster.callback(server.send_signal, signal.SIGQUIT)
        cluster.wait_for("PostgreSQL", lambda: subprocess.run([programs / "pg_isready", "--quiet", "--host", host]).returncode == 0)


class KineCluster(Cluster):
    """One kine serves all clients, so its only member stands for the leader and for a follower."""

    def leader(self) -> int:
        return 0

    def follower(self) -> int:
        return 0


def two_phases(stand_in: Cluster, nodes: int) -> Run:
    """It leaves out the replacement, which kine has no part in. The connections to PostgreSQL have no TLS."""
    with KineCluster(System("kine", stand_in.options.kine), Setup(), stand_in.options) as cluster:
        start_postgres(cluster)
        add_mutual_tls(cluster)
        _, certificate, _, key = cluster.load_flags
        cluster.commands = [[str(stand_in.options.kine), "--listen-address", cluster.address(0), "--metrics-bind-address", "0",
                             "--endpoint", f"postgres://kine@{cluster.hosts[0]}:{POSTGRES_PORT}/kine?sslmode=disable",
                             "--datastore-max-open-connections", "50", "--datastore-max-idle-connections", "50",
                             "--server-cert-file", certificate, "--server-key-file", key, "--trusted-ca-file", certificate]]
        cluster.start()
        cluster.wait_for("kine", lambda: is_listening(cluster.hosts[0], PORT))
        fleet = Fleet(cluster, round(nodes * stand_in.options.size_scale), stand_in.options.phase_seconds)
        fleet.fill()
        fleet.calm()
        phases = {"calm": fleet.calm(), "list": fleet.listing()}
    troubles = [f"{name}: {text}" for name, phase in phases.items() for text in phase.troubles]
    say(f"    kine, {fleet.nodes} nodes: p99 " + ", ".join(f"{name} {phase.p99_ms:.1f}" for name, phase in phases.items()) + " ms" +
        "".join(f"; {text}" for text in troubles))
    return Run({f"{name}_ms": phase.p99_ms for name, phase in phases.items()}, troubles)
