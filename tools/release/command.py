"""Makes all that is published of a version in build/dist/VERSION: the Debian package, the archive, the chart, the images, their bill of
materials, and checksums. It compiles the last commit anew, which takes about ten minutes on two cores. It needs Debian and Docker.
docs/internals/releasing.md has the steps before and after.

Exit codes: 0 done, 1 a step has failed, 2 nothing was started."""
import argparse
import json
import pathlib
import platform
import re
import shutil
import subprocess
import tempfile

from ..nightly.command import RECORD, Nightly, Refusal, is_met
from ..nightly.plan import Entry
from ..nightly.rows import DEBIAN, DOCKER, Row
from . import packages, sbom
from .packages import output

CHECKSUMS = "SHA256SUMS"
IMAGE_SUFFIXES = ("", "-minimal", "-etcd")


def check_commit(root: pathlib.Path) -> None:
    if changes := output("git", "status", "--short", cwd=root):
        raise Refusal(f"the work tree has changes, which the release would lack. Commit or stash them:\n{changes}")
    nightly, row = Nightly(root, []), Row("release", "", 0)
    nightly.record = nightly.read(RECORD)  # the next version finds this one by the committed record
    if not nightly.is_fresh(row):
        entry = nightly.record.get(row.name, Entry())
        state = "has failed in its last run" if entry.result == "failed" else f"is stale (last passed: {nightly.staleness(entry)})"
        raise Refusal(f"the row `release` {state}. Run `./dev nightly --only release`, then `./dev nightly --record`, and commit test/nightly.txt")


def sign(file: pathlib.Path, key: pathlib.Path) -> None:
    """Writes FILE.sig."""
    subprocess.run(["ssh-keygen", "-q", "-Y", "sign", "-n", "whitewater-release", "-f", key, file], check=True)


def check_key(key: pathlib.Path) -> None:
    """A wrong key is refused before the long build."""
    with tempfile.NamedTemporaryFile() as probe:
        try:
            sign(pathlib.Path(probe.name), key)
        except subprocess.CalledProcessError:
            raise Refusal(f"{key} cannot sign. --key takes a private key of SSH; `ssh-keygen -t ed25519 -f FILE` makes one") from None
        pathlib.Path(f"{probe.name}.sig").unlink()


def seal(folder: pathlib.Path, key: pathlib.Path | None) -> None:
    """The signature of the checksums covers every file."""
    (folder / CHECKSUMS).write_text("".join(f"{sbom.sha256(file)}  {file.name}\n" for file in sorted(folder.iterdir())))
    if key:
        sign(folder / CHECKSUMS, key)


def save_images(root: pathlib.Path, build: pathlib.Path, version: str, folder: pathlib.Path) -> None:
    """In one file, because they share most of their layers."""
    subprocess.run(["./dev", "image", "--from-build", build], cwd=root, check=True)
    file = folder / f"whitewater-{version}-images-{platform.machine()}.tar"
    names = [f"whitewater:{tag}{suffix}" for tag in (version, version.partition(".")[0]) for suffix in IMAGE_SUFFIXES]
    output("docker", "save", "--output", file, *names)
    file.chmod(0o644)
    output("gzip", "--no-name", file)


def release(root: pathlib.Path, key: pathlib.Path | None) -> pathlib.Path:
    """The version's folder appears whole, or not at all."""
    version: str = re.findall(r"^project\(whitewater VERSION (\S+)", (root / "CMakeLists.txt").read_text(), re.MULTILINE)[0]
    commit, time = output("git", "log", "-1", "--format=%H %cI", cwd=root).split()
    clone, result = root / "build/dist-source", root / "build/dist" / version
    built = packages.build(root, clone)
    folder, build = built[0].parent, clone / "build/release"
    save_images(root, build, version, folder)
    described = sbom.describe(sorted(folder.iterdir()), build, version, commit, time)
    (folder / f"whitewater-{version}.cdx.json").write_text(json.dumps(described, indent=1) + "\n")
    seal(folder, key)
    shutil.rmtree(result, ignore_errors=True)
    result.parent.mkdir(exist_ok=True)
    folder.rename(result)
    shutil.rmtree(clone)
    return result


def main(root: pathlib.Path) -> int:
    parser = argparse.ArgumentParser(prog="./dev release", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--key", type=pathlib.Path, metavar="FILE", help="sign the checksums with this key of SSH")
    key = parser.parse_args().key
    try:
        check_commit(root)
        if key:
            check_key(key)
        if lacking := [need.what for need in (DEBIAN, DOCKER) if not is_met(need, root)]:
            raise Refusal(f"it needs {' and '.join(lacking)}. `./dev package` builds the packages without the images")
    except Refusal as refusal:
        parser.exit(2, f"release: {refusal}\n")
    try:
        folder = release(root, key)
    except subprocess.CalledProcessError as error:
        parser.exit(1, f"release: `{' '.join(map(str, error.cmd))}` has failed. Its output is above\n")
    print(f"\n{folder.relative_to(root)}:", *(f"{file.stat().st_size:12,}  {file.name}" for file in sorted(folder.iterdir())), sep="\n")
    if not key:
        print("Nothing is signed. --key FILE signs the checksums.")
    return 0
