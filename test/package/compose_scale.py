#!/usr/bin/env python3
"""docker/compose.scale.yaml under a writer: it forms, grows to five, shrinks to three and is recreated, and no acknowledged write is lost.
Needs Docker Compose 2 and the image that WHITEWATER_IMAGE names (default whitewater:1). `./dev compose-test` runs it."""
import contextlib
import http.client
import itertools
import os
import pathlib
import subprocess
import sys
import threading

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "integration"))

from harness import ROOT, Client, Failure, b64, check, unb64, wait_for  # noqa: E402

COMPOSE = ["docker", "compose", "--project-name", f"whitewater-scale-test-{os.getpid()}", "--file", str(ROOT / "docker/compose.scale.yaml")]


def run(*command):
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300)
    check(done.returncode == 0, f"{' '.join(command)}: {done.stderr.strip()}")
    return done.stdout


def published_ports():
    return [int(run("docker", "port", container, "2379").rsplit(":", 1)[1]) for container in run(*COMPOSE, "ps", "--quiet", "ww").split()]


def call(port, path, message):
    """The answer of the member at this port of the loopback, or None."""
    with contextlib.closing(Client("127.0.0.1", port, timeout=3)) as client, contextlib.suppress(OSError, http.client.HTTPException):
        reply = client.call(path, message)
        return reply.json if reply.status == 200 else None


class Writer(threading.Thread):
    """Writes new keys through the members in turn, and remembers those that were acknowledged."""

    def __init__(self):
        super().__init__(daemon=True)
        self.ports, self.acknowledged, self.clusters, self.stopping = [], [], set(), threading.Event()

    def run(self):
        for number in itertools.count():
            if self.stopping.wait(0.02):
                return
            ports, key = self.ports, f"written/{number}"
            if ports and (answer := call(ports[number % len(ports)], "/v3/kv/put", {"key": b64(key), "value": b64(key)})):
                self.acknowledged.append(key)
                self.clusters.add(answer["header"]["cluster_id"])


def scale(writer, count, *flags):
    """Returns the members' names once the cluster has exactly `count` members, all of them voters, and each has every write."""
    def voters():
        members = (call(writer.ports[0], "/v3/cluster/member/list", {}) or {}).get("members", [])
        return len(members) == count and not any(member.get("isLearner") for member in members) and {member["name"] for member in members}
    run(*COMPOSE, "up", "--detach", "--wait", "--scale", f"ww={count}", *flags)
    writer.ports = published_ports()
    check(len(writer.ports) == count, f"{len(writer.ports)} containers run, not {count}")
    names = wait_for(f"{count} voters", voters, 200, interval=0.5)
    before = len(writer.acknowledged)
    wait_for("further writes are acknowledged", lambda: len(writer.acknowledged) >= before + 50, 60)
    acknowledged = set(writer.acknowledged)
    for port in writer.ports:
        answer = wait_for("a read", lambda port=port: call(port, "/v3/kv/range", {"key": b64("written/"), "range_end": b64("written0")}), 30)
        missing = acknowledged - {unb64(kv["value"]) for kv in answer.get("kvs", [])}
        check(not missing, f"{len(missing)} acknowledged writes are missing at port {port}")
    check(len(writer.clusters) == 1, f"several clusters have answered: {writer.clusters}")
    print(f"{count} voters {' '.join(flags)}: {', '.join(sorted(names))}; all have the {len(acknowledged)} acknowledged writes", flush=True)
    return names


def main():
    writer = Writer()
    writer.start()
    try:
        founders = scale(writer, 3)
        check(founders < scale(writer, 5), "a founder has left while the cluster grew")
        remaining = scale(writer, 3)
        writer.ports = []  # Docker may give these ports to others
        check(scale(writer, 3, "--force-recreate") == remaining, "new containers on the same volumes are other members")
    except Failure as failure:
        subprocess.run([*COMPOSE, "logs", "--tail=15"], timeout=60)
        return f"FAILED: {failure}"
    finally:
        writer.stopping.set()
        writer.join()
        run(*COMPOSE, "down", "--volumes", "--timeout=1")
    return 0


if __name__ == "__main__":
    sys.exit(main())
