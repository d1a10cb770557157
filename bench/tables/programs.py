"""Finds or builds the programs that the chosen rows need. What cannot be had ends the command, before anything is measured."""
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
from collections.abc import Sequence

from tables.clusters import BEFORE, ETCD, OURS, REPO, Options, System, say
from tables.results import Row
from tables.rounds import turns_of
from tables.rows import internals, large_cluster

BUILD = REPO / "build" / "release"
SERVER_TARGETS = ("whitewater", "whitewater-epoll")


def run(failure: str, *command: object) -> None:
    if subprocess.run([str(word) for word in command], cwd=REPO, stdout=sys.stderr).returncode != 0:
        sys.exit(f"bench: {failure}")


def server_in(path: pathlib.Path) -> pathlib.Path:
    """The path may be the executable, its folder, or a build folder."""
    for candidate in (path, path / "whitewater", path / "bin" / "whitewater"):
        if candidate.is_file() and os.access(candidate, os.X_OK):
            return candidate
    sys.exit(f"bench: {path} is no executable, and holds no whitewater or bin/whitewater")


def earlier_server(name: str) -> pathlib.Path:
    """A commit is built with its own release preset. A build that was interrupted goes on."""
    if os.path.exists(name):
        return server_in(pathlib.Path(name).absolute())
    commit = subprocess.run(["git", "rev-parse", "--quiet", "--verify", "--end-of-options", f"{name}^{{commit}}"], cwd=REPO,
                            capture_output=True, text=True).stdout.strip()
    if not commit:
        sys.exit(f"bench: --before: {name} is no file, no folder and no commit of this clone. A shallow clone needs: git fetch --unshallow")
    folder = REPO / "build" / "earlier" / f"release-{commit}"
    if not (folder / "bin").exists():
        say(f"Building {name}: some minutes, once")
        source, failure = folder / "source", f"{name} does not build. Choose another commit, or give --before a folder with its executables"
        source.mkdir(parents=True, exist_ok=True)
        run(failure, "git", "archive", "--output", source / "source.tar", commit)
        run(failure, "tar", "-x", "-f", source / "source.tar", "-C", source)
        run(failure, "cmake", "-S", source, "--preset", "release", "--log-level=WARNING", "-DWHITEWATER_TESTS=OFF", "-DWHITEWATER_BENCH=OFF",
            "-DWHITEWATER_WERROR=OFF", f"-DWHITEWATER_BOOST_INCLUDE_DIR={REPO}/.deps/boost/usr/include")
        run(failure, "cmake", "--build", source / "build/release", "--target", *SERVER_TARGETS)
        (source / "build/release/bin").rename(folder / "bin")
        shutil.rmtree(source)
    return server_in(folder)


def provide(rows: Sequence[Row], options: Options) -> None:
    """Sets options.systems and options.tools."""
    has_server = any(row is not internals.LOG_APPEND for row in rows)
    tools = [name for name, is_needed in (("whitewater-load", has_server), ("write_floor", internals.SINGLE_PUT in rows and not options.before),
                                          ("bench_log", internals.LOG_APPEND in rows),
                                          ("slow_disk", any(row.step is large_cluster.COLD for row in rows))) if is_needed]
    options.systems = {}
    if options.before:
        options.systems[BEFORE] = System(BEFORE, earlier_server(options.before), tuple(shlex.split(" ".join(options.before_flag))))
    if targets := [*(() if options.tools else tools), *(SERVER_TARGETS if has_server and not options.binary else ())]:
        run("the build has failed", REPO / "dev", "build", "release", *targets)
    options.tools = options.tools or BUILD / "bench"
    for tool in tools:
        if not os.access(options.tools / tool, os.X_OK):
            sys.exit(f"bench: {options.tools} has no {tool}. Leave --tools out, and it is built")
    server = server_in(options.binary or BUILD) if has_server else BUILD / "bin" / "whitewater"
    options.systems[OURS] = System(OURS, server, tuple(shlex.split(" ".join(options.server_flag))))
    # A turn in etcd's name on a cluster of ours restores our file, which takes etcdutl.
    if systems := {turn.system for row in rows for turn in turns_of(row, options) if turn.contender == ETCD}:
        for program in (options.etcd, *([options.etcd.with_name("etcdutl")] if OURS in systems else [])):
            run(f"{program} could not be built. Name another etcd with --etcd, or measure --alone", REPO / "tools/fetch_etcd", program)
        options.systems[ETCD] = System(ETCD, options.etcd)
