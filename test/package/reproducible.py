#!/usr/bin/env python3
"""Builds the packages of the last commit twice, and compares them. The builds differ in their folder, time zone, locale and umask.
The row `reproducible` of ./dev nightly runs it."""
import os
import pathlib
import shutil
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT))
from tools.release import packages, sbom  # noqa: E402

FOLDER = ROOT / "build/reproducible"


def checksums(name, zone, locale, umask):
    os.environ.update(TZ=zone, LC_ALL=locale)
    os.umask(umask)
    return {file.name: sbom.sha256(file) for file in packages.build(ROOT, FOLDER / name)}


def main():
    first, second = checksums("a", "UTC0", "C", 0o022), checksums("another/folder", "EAST-13", "C.UTF-8", 0o077)
    for name in sorted({*first, *second}):
        print(name, first.get(name), second.get(name), sep="\n  ")
    if len(first) != 3 or first != second:
        sys.exit(f"reproducible: the builds differ. Both stay in {FOLDER.relative_to(ROOT)}; Debian's diffoscope shows where")
    shutil.rmtree(FOLDER)
    print("reproducible: the package, the archive and the chart are equal")


if __name__ == "__main__":
    main()
