#!/usr/bin/env python3
"""Installs each form into containers that do not see this clone, and takes the journey of journey.py there. `./dev package --check`
builds the packages and runs it; its --help has the forms and the options."""
import argparse
import functools
import pathlib
import signal
import subprocess
import sys
import time

from containers import ROOT, Site  # first: it extends sys.path
import image_forms
import journey
import machine_forms
from kube import Failure, say

PACKAGES = ROOT / "build/package"
compile_from_git = functools.cache(image_forms.compile_from_git)


def only(folder, pattern):
    found = list(folder.glob(pattern))
    if len(found) != 1:
        raise Failure(f"{folder} holds {len(found)} files {pattern}, and one is needed")
    return found[0]


def installation_of(form, site, options):
    def packages(pattern):
        return only(options.earlier, pattern), only(PACKAGES, pattern)
    if form == "deb":
        return machine_forms.DebianPackage(site, *packages("whitewater_*.deb"))
    if form == "archive":
        return machine_forms.Archive(site, *packages("whitewater-*.tar.gz"), options.archive_on)
    if form == "source":
        return machine_forms.Source(site, compile_from_git()[1])
    image = options.image or compile_from_git()[0]
    return image_forms.Compose(site, image) if form == "image" else image_forms.PackagedChart(only(PACKAGES, "whitewater-*.tgz"), image)


def passes(form, options):
    installation = None
    with Site() as site:
        try:
            installation = installation_of(form, site, options)
            journey.travel(installation)
            return True
        except (Failure, subprocess.TimeoutExpired) as failure:
            say(f"FAILED: {failure}\n{installation.diagnose() if installation else ''}")
            return False
        finally:
            if installation:
                installation.remove()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("forms", nargs="+", choices=("deb", "archive", "image", "source", "chart"))
    parser.add_argument("--earlier", type=pathlib.Path, default=PACKAGES / "earlier")
    parser.add_argument("--image")
    parser.add_argument("--archive-on")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the containers are removed
    outcomes = []
    for form in options.forms:
        say(f"==> {form}")
        started = time.monotonic()
        outcomes.append((passes(form, options), form, time.monotonic() - started))
    for has_passed, form, seconds in outcomes:
        print(f"{'ok' if has_passed else 'FAILED':7} {form:8} {seconds:6.1f} s")
    return 0 if all(has_passed for has_passed, _, _ in outcomes) else 1


if __name__ == "__main__":
    sys.exit(main())
