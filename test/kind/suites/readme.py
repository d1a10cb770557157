"""The chart's README as a new user follows it, with the commands as they stand there: from the image to the uninstall. On the way the
leader is killed, and the release grows and shrinks, while a client writes.

It makes the cluster of `./dev kind up` and removes it, unless that exists already or KUBECONFIG names another."""
import contextlib
import os
import re
import shlex
import subprocess
import tempfile
import urllib.request

import docker_nodes
import faults
import pages
from docker_images import ROOT
from kube import check, run, say, wait_for
from release import CHART, Chart
from steps import RUN_FOLDER, run_in_order
from writer import writing

README = CHART / "README.md"
OWN_CLUSTER = RUN_FOLDER / "kubeconfig"
PAUSE_SECONDS = 0.05  # between two writes


def blocks_of(section):
    return pages.blocks_of(README, section)


def preparation(build, has_other_cluster):
    """The first commands up to helm's. `build` is the option that the README offers for the image."""
    *lines, _ = blocks_of("Install")[0]
    if build:
        check("./dev image" in lines, f"the README builds the image in another way than this test knows: {lines}")
        lines[lines.index("./dev image")] += f" --from-build {shlex.quote(build)}"
    return [line for line in lines if not (has_other_cluster and line.startswith("export KUBECONFIG="))]


def prepare(lines):
    """In one shell. The later steps get the cluster that it ends with."""
    with tempfile.NamedTemporaryFile("r") as result:
        script = "".join(f"echo {shlex.quote(f'$ {line}')}\n{line}\n" for line in lines) + 'printf %s "$KUBECONFIG" >"$0"'
        code = subprocess.run(["bash", "-e", "-c", script, result.name], cwd=ROOT, stdin=subprocess.DEVNULL, timeout=3000).returncode
        check(code == 0, f"a first command of {README.relative_to(ROOT)} ends with exit code {code}")
        os.environ["KUBECONFIG"] = result.read()


class User(Chart):
    """A release, and the shell of the one who follows the README."""
    shell: pages.Shell


def install(user):
    user.shell.run(blocks_of("Install")[0][-1:])
    user.wait_voters(3, 60)


def use(user):
    *lines, forward = blocks_of("Use")[0]
    user.shell.run(lines)
    check("port-forward" in forward, f"the README has other commands than this test knows: {forward}")
    page = re.search(r"http://(127\.0\.0\.1:\d+)/ui", README.read_text())
    with user.shell.running(forward) as output:
        # Only then is it kubectl that listens there.
        wait_for(f"kubectl listens on {page[1]}", lambda: check(f"Forwarding from {page[1]} " in output(), output()) or True, 30)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(page[0], timeout=20) as answer:
            check(b"<html" in answer.read(), f"{page[0]} is no page")


def kill_the_leader(user):
    """SIGKILL. A write that is under way, or that the service still sends there, may fail. None that was acknowledged may be lost."""
    docker_nodes.require(user.kube)
    with writing(user, user.statefulset, pause_seconds=PAUSE_SECONDS) as writer:
        leader = user.leader()
        before = user.restarts()[leader]
        faults.kill_process(user, leader)
        writer.check_goes_on()
        wait_for(f"{leader} is started again", lambda: user.restarts()[leader] > before, 90)
        user.wait_whole(3)
        writer.check_goes_on()
        say(f"  {leader} was killed: {len(writer.lines('written'))} writes, {len(writer.lines('failed'))} failed")


def resize(user, count):
    values = user.shell.folder / "values.yaml"
    user.shell.run([re.search(r"`(helm get values [^`]*)`", README.read_text())[1]])
    say(f"    values.yaml: {values.read_text()!r}")
    others = [line for line in values.read_text().splitlines() if line != "null" and not line.startswith("replicaCount:")]
    values.write_text("\n".join([*others, f"replicaCount: {count}\n"]))
    with writing(user, user.statefulset, pause_seconds=PAUSE_SECONDS) as writer:
        user.shell.run(blocks_of("Change the number of members")[0])
        user.wait_whole(count)
        writer.check_goes_on()
        writer.check_nothing_failed(f"to {count} members")


def uninstall(user):
    user.shell.run([line for block in blocks_of("Uninstall") for line in block])
    wait_for("nothing of the release is left",
             lambda: check(not (left := user.kubectl("get", "all,pvc,secret", "-o", "name").stdout), left) or True, 90)


STEPS = {"install": (install, 400), "use": (use, 400), "kill-the-leader": (kill_the_leader, 400),
         "grow": (lambda user: resize(user, 5), 500), "shrink": (lambda user: resize(user, 3), 500), "uninstall": (uninstall, 300)}


def main(parser):
    parser.add_argument("--from-build", metavar="DIR", help="is added to ./dev image, which otherwise compiles for ten to fifteen minutes")
    arguments = parser.parse_args()
    if arguments.list:
        print("\n".join(STEPS))
        return 0
    has_other_cluster = os.environ.get("KUBECONFIG", "") not in ("", str(OWN_CLUSTER))
    makes_cluster = not has_other_cluster and not OWN_CLUSTER.exists()
    with contextlib.ExitStack() as cleanup:
        if makes_cluster and not arguments.keep:
            cleanup.callback(run, [str(ROOT / "dev"), "kind", "down"], 300)
        prepare(preparation(arguments.from_build, has_other_cluster))
        user = User("whitewater-readme-test")
        user.kube.make_namespace()
        if not makes_cluster and not arguments.keep:
            cleanup.callback(user.kube.remove_namespace)
        user.shell = cleanup.enter_context(pages.shell_of(user))
        return 1 if run_in_order("readme", STEPS, user, user.kube.diagnose) else 0
