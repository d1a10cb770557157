"""Builds the packages of the last commit in a clone of their own, so that no setting of a build folder and no stray file gets into them."""
import os
import pathlib
import shutil
import subprocess


def output(*command: str | pathlib.Path, cwd: pathlib.Path | None = None) -> str:
    return subprocess.run(command, cwd=cwd, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def build(root: pathlib.Path, clone: pathlib.Path) -> list[pathlib.Path]:
    """The Debian package, the archive and the chart. `clone` is replaced; its build/release holds the programs afterwards."""
    shutil.rmtree(clone, ignore_errors=True)
    output("git", "-c", "advice.detachedHead=false", "clone", "--quiet", root, clone)
    (root / ".deps").mkdir(exist_ok=True)
    (clone / ".deps").symlink_to(root / ".deps")
    subprocess.run(["./dev", "package"], cwd=clone, env={**os.environ, "CCACHE_DISABLE": "1"}, check=True)
    return sorted((clone / "build/package").iterdir())
