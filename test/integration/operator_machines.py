"""The machines of the random operator. Each has a name, a loopback address, a data directory, and the options that a user has written."""
import http.client
import json
import pathlib
import shutil
import subprocess
from typing import Any

import harness
from harness import Failure, b64, unb64

# The waits of the membership rules are shortened like the election time-out, so that a procedure takes seconds.
ENVIRONMENT = {**harness.FAST, "WHITEWATER_STABILIZATION_MS": "500", "WHITEWATER_REPLACE_AFTER_MS": "2000", "WHITEWATER_LOG_SEGMENT_BYTES": "4MiB"}
PATIENCE_SECONDS = 90  # for whatever must happen; an idle machine needs a few seconds
KEY_PREFIX = "written/"
EXIT_REMOVED = 8


def endpoint_of(address: str) -> str:
    return f"{address}:{harness.RAFT_PORT}"


def run_command(binary: pathlib.Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    environment: dict[str, str] = {}  # the user's WHITEWATER_ENDPOINTS and the like must not apply
    try:
        return subprocess.run([str(binary), *arguments], env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=PATIENCE_SECONDS * harness.slowdown())
    except subprocess.TimeoutExpired:
        raise Failure(f"`whitewater {' '.join(arguments)}` does not end") from None


def call(address: str, path: str, message: dict[str, Any], timeout: float = 3) -> dict[str, Any] | None:
    """The answer of a member, or None if it refuses or is silent."""
    client = harness.Client(address, timeout=timeout)
    try:
        reply = client.call(path, message)
        return dict(json.loads(reply.body)) if reply.status == 200 else None
    except (OSError, http.client.HTTPException):
        return None
    finally:
        client.close()


class Machine:
    """A change of the options takes effect at the next start. The member reloads only its secrets by itself."""

    def __init__(self, folder: pathlib.Path, name: str, address: str, binary: pathlib.Path) -> None:
        folder.mkdir()
        self.folder, self.name, self.address, self.binary = folder, name, address, binary
        self.data_dir, self.secret_file, self.log = folder / "data", folder / "secret", folder / "member.log"
        self.peers: dict[str, str] = {}  # addresses by name; without any, the machine is a cluster of one
        self.is_join_only = False
        self.bootstrap_expect = 0  # stated only when `doctor` asks for it
        self.secrets: list[str] = []
        self.trial_keys: set[str] = set()  # acknowledged while it ran alone
        self.disk_copy: pathlib.Path | None = None
        self.process: harness.Process | None = None  # None after the operator has stopped it
        self.started_with: list[str] = []

    @property
    def endpoint(self) -> str:
        return endpoint_of(self.address)

    def options(self) -> list[str]:
        options = [f"--name={self.name}", f"--data-dir={self.data_dir}", f"--listen={self.endpoint}"]
        if self.secrets:
            options.append(f"--peer-secret-file={self.secret_file}")
        if self.bootstrap_expect:
            options.append(f"--bootstrap-expect={self.bootstrap_expect}")
        if not self.peers:
            return [*options, "--bootstrap-single"]
        options.append("--peers=" + ",".join(f"{name}={endpoint_of(address)}" for name, address in sorted(self.peers.items())))
        return [*options, "--join-only"] if self.is_join_only else options

    def write_secrets(self, secrets: list[str]) -> None:
        self.secrets = secrets
        written = self.secret_file.with_suffix(".new")
        written.touch(0o600)
        written.write_text("".join(f"{secret}\n" for secret in secrets))
        written.replace(self.secret_file)

    def start(self, *once: str) -> None:
        """Like `systemctl start`, this does nothing to a member that runs."""
        if not self.is_running():
            self.started_with = self.options()
            self.process = harness.Process([str(self.binary), "serve", *self.started_with, *once], self.log, ENVIRONMENT)

    def stop(self) -> None:
        if self.process:
            self.process.stop(PATIENCE_SECONDS)
        self.process = None

    def kill(self) -> None:
        if self.process:
            self.process.kill()
        self.process = None

    def is_running(self) -> bool:
        return self.process is not None and self.process.is_running()

    def exit_code(self) -> int | None:
        """Of a member that has ended by itself."""
        return self.process.child.poll() if self.process else None

    def last_lines(self, count: int = 3) -> str:
        return "\n".join(self.log.read_text(errors="replace").splitlines()[-count:])

    def move_data_aside(self) -> None:
        if self.data_dir.exists():
            self.data_dir.rename(self.folder / f"data.{len(list(self.folder.glob('data.*')))}")

    def copy_disk(self) -> None:
        self.disk_copy = self.folder / f"copy.{len(list(self.folder.glob('copy.*')))}"
        shutil.copytree(self.data_dir, self.disk_copy)

    def restore_disk(self) -> None:
        assert self.disk_copy
        self.move_data_aside()
        shutil.copytree(self.disk_copy, self.data_dir)

    def cluster_id(self) -> int:
        """0 if the member does not tell."""
        return int((call(self.address, "/v3/maintenance/status", {}) or {}).get("header", {}).get("cluster_id", 0))

    def member_id(self) -> int:
        """0 if the member does not tell."""
        return int((call(self.address, "/v3/maintenance/status", {}) or {}).get("header", {}).get("member_id", 0))

    def serving_cluster(self) -> int:
        """The id of the cluster that answers a linearizable read here, or 0."""
        return int((call(self.address, "/v3/kv/range", {"key": b64(KEY_PREFIX)}) or {}).get("header", {}).get("cluster_id", 0))

    def keys(self, serializable: bool = False) -> set[str] | None:
        """The keys of the test that a client reads here, or None if the member does not serve."""
        request = {"key": b64(KEY_PREFIX), "range_end": b64(KEY_PREFIX + "~"), "keys_only": True, "serializable": serializable}
        answer = call(self.address, "/v3/kv/range", request, timeout=10)
        return None if answer is None else {unb64(pair["key"]) for pair in answer.get("kvs", [])}
