"""The programs of examples/, as a reader runs them."""
import contextlib
import shutil
import signal
import subprocess

from etcd_programs import ENVIRONMENT, fetch
from harness import RAFT_PORT, ROOT, Cluster, Process, Skip, b64, check, wait_for

PYTHON = "/usr/bin/python3"


def try_examples(context, command_of):
    with Cluster(context) as cluster, contextlib.ExitStack() as stack:
        cluster.start()
        started = []

        def start(name, *arguments):
            endpoint = f"{cluster.members[len(started) % 3].address}:{RAFT_PORT}"
            started.append(Process([*command_of(name), *arguments, endpoint], context.folder / f"{name}-{len(started)}.log", ENVIRONMENT,
                                   [lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)]))
            stack.callback(started[-1].kill)
            return started[-1]

        def wait_line(program, line):
            wait_for(f"{program.log} has {line!r}", lambda: line in program.lines(), 30)

        cluster.put("config/colour", "blue")
        config = start("config")
        wait_line(config, "config/colour = blue")
        cluster.put("config/size", "7")
        cluster.put("other", "1")
        cluster.members[0].ask("/v3/kv/deleterange", {"key": b64("config/colour")})
        wait_line(config, "config/colour is deleted")
        check(config.lines() == ["config/colour = blue", "config/size = 7", "config/colour is deleted"], f"config: {config.lines()}")

        counters = [start("lock") for _ in range(4)]
        codes = [counter.child.wait(120) for counter in counters]
        printed = sorted(line for counter in counters for line in counter.lines())
        check(codes == [0] * 4 and printed == ["1", "2", "3", "4"], f"lock: exit codes {codes}, and {printed}")

        first = start("election", "a")
        wait_line(first, "a leads")
        second = start("election", "b")
        wait_line(second, "b stands")
        with contextlib.suppress(subprocess.TimeoutExpired):
            second.child.wait(1.5)
        check(second.lines() == ["b stands"], f"beside a leader: {second.lines()}")
        first.child.send_signal(signal.SIGINT)
        check(first.child.wait(30) == 0, f"an interrupted leader: {first.lines()}")
        wait_line(second, "b leads")


def scenario_go(context):
    """The Go examples follow a configuration, count under a lock, and hand a leadership over."""
    fetch()  # compiles the client library, outside of the scenario's time
    if not shutil.which("go"):
        raise Skip("Go is not installed (./dev check installs it)")
    subprocess.run(["go", "build", "-C", ROOT / "examples/go", "-o", f"{context.folder}/", "./..."], check=True, timeout=600)
    try_examples(context, lambda name: [str(context.folder / name)])


def scenario_python(context):
    """The Python examples do the same."""
    if subprocess.run([PYTHON, "-c", "import etcd3"], capture_output=True).returncode != 0:
        raise Skip("python3-etcd3 is missing; ./dev install brings it")
    try_examples(context, lambda name: [PYTHON, str(ROOT / f"examples/python/{name}.py")])
