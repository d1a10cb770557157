"""Loads that run in a pod beside the members. They prefer the control plane's node, which runs no member and is never paused.

After `begin_window`, a load's `window` gives the number of `operations`, how many were `not_served`, and the longest write gap `gap_ms`."""
import itertools
import json
import pathlib
import tempfile
import time

import docker_images
from docker_images import PRODUCT, ROOT
from kube import ON_CONTROL_PLANE, Failure, Kube, check, run, say, wait_for

FILES = pathlib.Path(__file__).resolve().parent / "load"
PUTS_IMAGE = "whitewater-load:1"
HISTORY_IMAGE = "whitewater-kind-load:1"
JUDGE = ROOT / "build/release/bin/ww_linearizability"  # static, so it runs in any image
WARMUP_SECONDS = 1
pod_numbers = itertools.count(1)


def prepare_puts(kube, build):
    """Adds the load generator to the member's image, whose libraries it shares."""
    with tempfile.TemporaryDirectory() as folder:
        for tool in ("whitewater-load", "latency_profile"):
            check((build / "bench" / tool).exists(), f"{build}/bench/{tool} is missing: ./dev build release {tool}")
            run(["strip", "--strip-all", "-o", f"{folder}/{tool}", f"{build}/bench/{tool}"], 120)
        docker_images.build(PUTS_IMAGE, f"FROM {PRODUCT}\nCOPY whitewater-load latency_profile puts.sh /usr/bin/\n",
                            FILES / "puts.sh", *pathlib.Path(folder).iterdir())
    tried = run(["docker", "run", "--rm", "--network=none", "--entrypoint=whitewater-load", PUTS_IMAGE, "--help"], 60, check=False)
    check(tried.returncode == 0, f"whitewater-load does not run on {PRODUCT}; is {build} of another Debian release? {tried.stderr}")
    docker_images.load_into(kube, [PUTS_IMAGE], only_control_plane=True)


def prepare_history(kube):
    check(JUDGE.exists(), f"{JUDGE} is missing: ./dev build release {JUDGE.name}")
    docker_images.build(HISTORY_IMAGE, (FILES / "Dockerfile").read_text(), JUDGE, FILES / "history.py", *(ROOT / "test/integration").glob("*.py"))
    docker_images.load_into(kube, [HISTORY_IMAGE], only_control_plane=True)


class Job:
    """A program of the load generator's image, in a pod that ends with it. Its log is kept in `folder`."""

    def __init__(self, kube, folder, command):
        self.kube, self.folder, self.name = kube, folder, f"load-{next(pod_numbers)}"
        kube.start_pod(self.name, PUTS_IMAGE, command, **ON_CONTROL_PLANE)

    def has_ended(self):
        return self.kube.phase(self.name) != "Running"

    def output(self):
        wait_for(f"{self.name} has ended", self.has_ended, 150, 0.2)
        text = self.kube.kubectl("logs", self.name, seconds=60).stdout
        (self.folder / f"{self.name}.log").write_text(text)
        self.kube.kubectl("delete", "pod", self.name, "--wait=false")
        return text


class Puts(Job):
    """`whitewater-load put`: a closed loop, or an open one at `rate`. Without `seconds` it runs until its window is asked for."""

    def __init__(self, kube, folder, endpoints, connections, seconds=None, rate=None, value_bytes=256, is_checked=False):
        super().__init__(kube, folder, ["puts.sh", endpoints, "check" if is_checked else "-", "--connections", connections, "--value-bytes",
                                        value_bytes, "--seconds", seconds or 900, "--warmup", WARMUP_SECONDS, *(["--rate", rate] if rate else [])])
        self.seconds, self.is_checked, self.since_ms = seconds, is_checked, 0

    def begin_window(self):
        """Lets the warm-up and two calm seconds pass first."""
        time.sleep(WARMUP_SECONDS + 2)
        self.since_ms = 1000 * time.time()

    def window(self):
        """Waits for the end of the load. Also gives what `read_puts` does."""
        if not self.seconds:
            wait_for(f"{self.name} stops", lambda: self.has_ended() or self.kube.exec(self.name, "sh", "-c", "kill $(cat /files/pid)"), 90)
        seen = read_puts(self.output(), self.is_checked, self.since_ms)
        if seen["not_served"]:
            say(f"    the first put that was not served: {seen['first_error']}")
        return seen


def read_puts(log, is_checked, since_ms=0):
    """The figures in the output of load/puts.sh. `lost` counts acknowledged writes that the check did not find."""
    try:
        results = [json.loads(part) for part in log.split("== result\n")[1:]]
        put = results[0]
        not_served = put["failed"] + put["unknown"] + put["dropped"]
        return {"operations": put["completed"] + not_served, "not_served": not_served, "first_error": put["first_error"],
                "puts/s": put["per_second"], "p50": put["latency_us"]["p50"], "p99": put["latency_us"]["p99"],
                "gap_ms": longest_gap_ms(put, since_ms), "lost": results[1]["lost_count"] if is_checked else None}
    except (ValueError, LookupError, TypeError) as error:
        raise Failure(f"the load gave no result ({error!r}): {log.strip()[-600:]}") from None


def longest_gap_ms(put, since_ms):
    """The longest time without an acknowledged write that had not ended at `since_ms`. The load lists only its longest gaps. If all
    of them ended earlier, the shortest one bounds what came later."""
    if put["completed"] == 0:
        return 1000 * put["seconds"]
    later = [gap["ms"] for gap in put["gaps"] if put["started_unix_ms"] + 1000 * gap["start_s"] + gap["ms"] >= since_ms]
    return max(later, default=min((gap["ms"] for gap in put["gaps"]), default=0))


class History:
    """The clients of the integration tests, whose history is judged for linearizability. load/history.py runs them."""

    def __init__(self):
        self.kube = Kube("whitewater-kind-test")

    def start(self, headless_service, seed):
        self.kube.make_namespace()
        self.kube.start_pod("load", HISTORY_IMAGE, ["python3", "-B", "history.py", headless_service, seed], **ON_CONTROL_PLANE)
        wait_for("the load runs", self.window, 60)

    def window(self):
        return self.kube.ask("pods/load:7000/proxy/window", {})

    begin_window = window

    def verify(self, members):
        """Ends the load. Every member must have every acknowledged write, and the history must be linearizable."""
        addresses = [pod["status"]["podIP"] for pod in members.kube.pods().values()]
        seen = self.kube.ask("pods/load:7000/proxy/verify", {"addresses": addresses}, seconds=200)
        say(f"  nothing is lost, and the history of {seen['operations']} operations is linearizable")
        return seen
