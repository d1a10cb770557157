#!/usr/bin/env python3
"""Runs the integration tests with pytest: real processes, sockets and disks. Each scenario has a name, a time limit and a folder.

Scenarios are the functions named scenario_* of scenarios_*.py; their first line of text is what is shown.
Other arguments go to pytest, such as -m first_tier, -k WORD, --lf (those that failed last), --durations=10 and -x."""
import argparse
import os
import pathlib
import subprocess
import sys

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
CONDA = HERE.parents[1] / ".deps/conda/bin"


def python_with_pytest():
    """./dev installs pytest for conda's Python or for Debian's, and the PATH may lead to a third one."""
    probe = "import importlib.util as u; exit(not all(map(u.find_spec, ('pytest', 'xdist', 'pytest_timeout'))))"
    for program in (sys.executable, CONDA / "python3", "/usr/bin/python3"):
        if os.access(program, os.X_OK) and subprocess.run([program, "-c", probe]).returncode == 0:
            return str(program)
    sys.exit("pytest, pytest-xdist or pytest-timeout is missing; ./dev install --test brings them")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter, allow_abbrev=False)
    parser.add_argument("--build-dir", type=pathlib.Path, default=HERE.parents[1] / "build/release")
    parser.add_argument("--only", action="append", default=[], help="part of a scenario's name; repeatable")
    parser.add_argument("--jobs", type=int, default=1, help="scenarios that run at the same time")
    parser.add_argument("--network-threads", type=int, metavar="N", help="of every member (2 in half of the scenarios, by the commit)")
    parser.add_argument("--list", action="store_true")
    parser.add_argument("--seccomp-profile", type=pathlib.Path, metavar="FILE", help="run every member under this profile (docker/seccomp)")
    arguments, others = parser.parse_known_args()
    if arguments.list:
        if others:
            parser.error(f"--list takes no arguments for pytest: {' '.join(others)}")
        import scenario  # not at the top: it claims a range of addresses
        for name, function in scenario.all_scenarios().items():
            if not arguments.only or any(part in name for part in arguments.only):
                print(f"{name:44} {(function.__doc__ or '').strip().splitlines()[0]}")
        return
    options = [f"--build-dir={arguments.build_dir.resolve()}", *(f"--only={part}" for part in arguments.only)]
    if arguments.jobs > 1:
        options.append(f"--numprocesses={arguments.jobs}")
    if arguments.network_threads is not None:
        options.append(f"--network-threads={arguments.network_threads}")
    if arguments.seccomp_profile:
        options.append(f"--seccomp-profile={arguments.seccomp_profile.resolve()}")
    python = python_with_pytest()
    os.execve(python, [python, "-m", "pytest", HERE, *options, *others], {**os.environ, "PYTHONDONTWRITEBYTECODE": "1"})


if __name__ == "__main__":
    main()
