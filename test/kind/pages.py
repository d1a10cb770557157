"""Commands as they stand in a page of the manual, and a shell that runs them on a test's release."""
import contextlib
import json
import os
import pathlib
import re
import subprocess
import tempfile
import textwrap

from docker_images import ROOT
from kube import check, run, say


def blocks_of(page, section):
    """The indented blocks of a section, each as a list of its commands without their comments."""
    _, found, rest = page.read_text().partition(f"\n## {section}\n")
    check(found, f"{page} has no section \"{section}\"")
    blocks = re.findall(r"(?m)(?:^ {4}.*\n?)+", rest.split("\n## ")[0])
    return [[re.sub(r"\s+# .*", "", line.strip()) for line in block.splitlines()] for block in blocks]


def scripts_of(page):
    """The indented blocks of the whole page, each as one text."""
    return [textwrap.dedent(block) for block in re.findall(r"(?m)(?<=\n\n)(?:^ {4}.*\n)+", page.read_text())]


class Shell:
    def __init__(self, folder):
        self.folder = folder
        self.environment = {"KUBECONFIG": f"{folder}/config", "PATH": f"{folder}/bin:{os.environ['PATH']}"}

    def run(self, lines):
        for line in lines:
            say(f"  $ {line}")
            done = run(["bash", "-c", f'cd "$0" && {line}', str(self.folder)], 400, environment=self.environment)
            if not line.startswith("helm"):
                say("".join(f"    {one}\n" for one in done.stdout.splitlines()[:5]).rstrip())

    @contextlib.contextmanager
    def running(self, line):
        """One program that does not end by itself. Yields a function that returns its output so far."""
        say(f"  $ {line}")
        log = self.folder / "output"
        with log.open("w") as output:
            child = subprocess.Popen(["bash", "-c", f"exec {line}"], cwd=self.folder, env={**os.environ, **self.environment},
                                     stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        try:
            yield log.read_text
        finally:
            child.kill()
            child.wait()


@contextlib.contextmanager
def shell_of(chart):
    """Its default namespace is the test's. Its folder is a temporary one, with the chart at the same path as in a clone."""
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        config = json.loads(chart.kubectl("config", "view", "--minify", "--flatten", "--output=json").stdout)
        config["contexts"][0]["context"]["namespace"] = chart.kube.namespace
        (folder / "config").touch(0o600)
        (folder / "config").write_text(json.dumps(config))
        (folder / "bin").mkdir()
        (folder / "bin/helm").symlink_to(chart.helm_path)
        (folder / "helm").symlink_to(ROOT / "helm")
        yield Shell(folder)
