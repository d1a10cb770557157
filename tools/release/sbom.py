"""The bill of materials of a release, in CycloneDX: which Debian packages each file holds or needs, and which have built it.
Scanners cannot tell that themselves, because the archive and the images have no database of packages."""
import hashlib
import pathlib
import platform
import re
import urllib.parse
from collections.abc import Iterable
from typing import Any

from .packages import output

Component = dict[str, Any]

PROGRAMS = ("bin/whitewater", "bin/whitewater-epoll", "compat/etcd")
COMPILED_IN = ("libcli11-dev",)  # and Boost
TOOLS = ("clang-19", "lld-19", "cmake", "protobuf-compiler")
# docker/collect_root takes the first from this machine, and downloads the others.
IN_IMAGES, DOWNLOADED_FOR_IMAGES = ("ca-certificates",), ("busybox-static", "etcd-client")


def sha256(path: pathlib.Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def debian_component(control: str) -> Component:
    """Of a package's control fields. Advisories name its source package."""
    fields = dict(re.findall(r"^([\w-]+): (.*)", control, re.MULTILINE))
    name, version = fields["Package"], fields["Version"]
    qualifiers = {"arch": fields["Architecture"], "distro": f"debian-{platform.freedesktop_os_release()['VERSION_ID']}",
                  "upstream": re.sub(r" \((.*)\)", r"@\1", fields.get("Source", name))}
    purl = f"pkg:deb/debian/{name}@{urllib.parse.quote(version)}?{urllib.parse.urlencode(qualifiers)}"
    return {"bom-ref": purl, "type": "library", "name": name, "version": version, "purl": purl, "supplier": {"name": "Debian"}}


def installed(packages: Iterable[str]) -> list[Component]:
    return [debian_component(output("dpkg-query", "--status", package)) for package in packages]


def owners_of_libraries(build: pathlib.Path) -> list[str]:
    """Debian's packages name their files with or without /usr."""
    libraries = set(re.findall(r"(/\S+) \(0x", output("ldd", *(build / program for program in PROGRAMS))))
    patterns = ["*" + str(pathlib.Path(library).resolve()).removeprefix("/usr") for library in libraries]
    return sorted({line.partition(": ")[0] for line in output("dpkg-query", "--search", *patterns).splitlines() if "diversion" not in line})


def boost(build: pathlib.Path) -> Component:
    """As the compiler has seen it: on Debian 12 no installed package has these headers."""
    folders = re.findall(r"-isystem (\S+)", (build / "compile_commands.json").read_text())
    header = next(path for folder in (*folders, "/usr/include") if (path := pathlib.Path(folder, "boost/version.hpp")).exists())
    number = int(re.findall(r"#define BOOST_VERSION (\d+)", header.read_text())[0])
    version = f"{number // 100000}.{number // 100 % 1000}.{number % 100}"
    return {"bom-ref": "boost", "type": "library", "name": "boost", "version": version, "purl": f"pkg:generic/boost@{version}",
            "cpe": f"cpe:2.3:a:boost:boost:{version}:*:*:*:*:*:*:*"}


def describe(files: list[pathlib.Path], build: pathlib.Path, version: str, commit: str, time: str) -> Component:
    """`build` holds the programs that the files were made of."""
    of_programs = [*installed([*owners_of_libraries(build), *COMPILED_IN]), boost(build)]
    of_images = [*of_programs, *installed(IN_IMAGES),
                 *(debian_component(output("apt-cache", "show", "--no-all-versions", package)) for package in DOWNLOADED_FOR_IMAGES)]
    parts = {file.name: [] if file.suffix == ".tgz" else of_images if "-images-" in file.name else of_programs for file in files}
    release = platform.freedesktop_os_release()["VERSION_ID"]
    return {
        "bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
        "metadata": {"timestamp": time, "tools": {"components": [{**tool, "type": "application"} for tool in installed(TOOLS)]},
                     "component": {"bom-ref": "whitewater", "type": "application", "name": "whitewater", "version": version,
                                   "licenses": [{"license": {"id": "Apache-2.0"}}], "properties": [{"name": "commit", "value": commit}]}},
        "components": [{"bom-ref": "debian", "type": "operating-system", "name": "debian", "version": release}, *of_images,
                       *({"bom-ref": file.name, "type": "file", "name": file.name, "hashes": [{"alg": "SHA-256", "content": sha256(file)}]}
                         for file in files)],
        "dependencies": [{"ref": "whitewater", "dependsOn": list(parts)},
                         *({"ref": name, "dependsOn": [part["bom-ref"] for part in held]} for name, held in parts.items())]}
