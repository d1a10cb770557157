#!/usr/bin/env python3
"""Builds the kube-apiserver of the release whose tests the suites run, unless FILE exists. It is newer than that of conda-forge.

usage: test/compat/suites/kube_apiserver.py FILE"""
import pathlib
import sys

import run


def main() -> None:
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    program = pathlib.Path(sys.argv[1]).resolve()
    if program.exists():
        return
    source = run.copy_module(next(suite for suite in run.SUITES if suite.version == run.KUBERNETES))
    print(f"Building kube-apiserver {run.KUBERNETES} (about ten minutes, once)", flush=True)
    part = program.with_name(program.name + ".part")
    run.go("build", "-ldflags", f"-s -w -X k8s.io/component-base/version.gitVersion={run.KUBERNETES}", "-o", str(part), "./cmd/kube-apiserver",
           folder=source)
    part.rename(program)


if __name__ == "__main__":
    main()
