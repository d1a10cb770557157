"""The bill of materials of a release, in CycloneDX: which Debian packages each file holds or needs, and which have built it.

Debian's advisories name source packages, such as openssl for libssl3, and each scanner looks for that name in another place.
Grype reads the qualifier `upstream`, Trivy reads properties of its own, and osv-scanner reads only the name in the package URL.
So each binary package has the qualifier and the properties, and each source package is a component too."""
import dataclasses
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


@dataclasses.dataclass(frozen=True)
class Package:
    name: str
    version: str
    architecture: str
    sources: tuple["Package", ...] = ()  # The first is its own source. The others are those that it has linked statically.

    def purl(self) -> str:
        qualifiers = {"arch": self.architecture, "distro": f"debian-{platform.freedesktop_os_release()['VERSION_ID']}"}
        if self.sources:
            source = self.sources[0]
            qualifiers["upstream"] = source.name if source.version == self.version else f"{source.name}@{source.version}"
        return f"pkg:deb/debian/{self.name}@{urllib.parse.quote(self.version)}?{urllib.parse.urlencode(qualifiers)}"

    def component(self) -> Component:
        source = self.sources[0] if self.sources else self
        epoch, upstream, revision = re.findall(r"^(?:(\d+):)?(.*?)(?:-([^-]*))?$", source.version)[0]
        for_trivy = {"SrcName": source.name, "SrcEpoch": epoch, "SrcVersion": upstream, "SrcRelease": revision}
        return {"bom-ref": self.purl(), "type": "library", "name": self.name, "version": self.version, "purl": self.purl(),
                "supplier": {"name": "Debian"},
                "properties": [{"name": f"aquasecurity:trivy:{name}", "value": value} for name, value in for_trivy.items() if value]}


def parse_package(control: str) -> Package:
    fields = dict(re.findall(r"^([\w-]+): (.*)", control, re.MULTILINE))
    name, version = fields["Package"], fields["Version"]
    source, _, source_version = fields.get("Source", name).partition(" ")
    linked = re.findall(r"([^\s,]+) \(= ([^)]+)\)", f"{fields.get('Built-Using', '')}, {fields.get('Static-Built-Using', '')}")
    sources = dict.fromkeys([(source, source_version.strip("()") or version), *linked])
    return Package(name, version, fields["Architecture"], tuple(Package(one, its_version, "source") for one, its_version in sources))


def installed(packages: Iterable[str]) -> list[Package]:
    return [parse_package(output("dpkg-query", "--status", package)) for package in packages]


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
    in_programs = installed([*owners_of_libraries(build), *COMPILED_IN])
    only_in_images = [*installed(IN_IMAGES),
                      *(parse_package(output("apt-cache", "show", "--no-all-versions", package)) for package in DOWNLOADED_FOR_IMAGES)]
    packages = [*in_programs, *only_in_images]
    sources = dict.fromkeys(source for package in packages for source in package.sources)
    of_programs = [*(package.component() for package in in_programs), boost(build)]
    of_images = [*of_programs, *(package.component() for package in only_in_images)]
    parts = {file.name: [] if file.suffix == ".tgz" else of_images if "-images-" in file.name else of_programs for file in files}
    release = platform.freedesktop_os_release()["VERSION_ID"]
    return {
        "bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
        "metadata": {"timestamp": time, "tools": {"components": [{**tool.component(), "type": "application"} for tool in installed(TOOLS)]},
                     "component": {"bom-ref": "whitewater", "type": "application", "name": "whitewater", "version": version,
                                   "licenses": [{"license": {"id": "Apache-2.0"}}], "properties": [{"name": "commit", "value": commit}]}},
        "components": [{"bom-ref": "debian", "type": "operating-system", "name": "debian", "version": release}, *of_images,
                       *(source.component() for source in sources),
                       *({"bom-ref": file.name, "type": "file", "name": file.name, "hashes": [{"alg": "SHA-256", "content": sha256(file)}]}
                         for file in files)],
        "dependencies": [{"ref": "whitewater", "dependsOn": list(parts)},
                         *({"ref": name, "dependsOn": [part["bom-ref"] for part in held]} for name, held in parts.items()),
                         *({"ref": package.purl(), "dependsOn": [source.purl() for source in package.sources]} for package in packages)]}
