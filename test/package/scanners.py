#!/usr/bin/env python3
"""Gives the bill of materials and the images to Trivy and osv-scanner, and checks that they would find advisories for our libraries.

It needs the images of `./dev image --from-build build/release`, root, and micromamba, which installs the scanners into .deps/scanners.
The scanners run without a network. osv-scanner gets a database of invented advisories, and Trivy lists the names that it would look up."""
import json
import os
import pathlib
import platform
import subprocess
import sys
import tempfile
import unittest
import zipfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))
from tools.release import sbom  # noqa: E402

SCANNERS = ROOT / ".deps/scanners"
IMAGES = ("whitewater:1-minimal", "whitewater:1", "whitewater:1-etcd")
# No binary package in the images has the name of one of these source packages.
AFFECTED = {"openssl", "glibc", "nghttp2", "rocksdb"}
ALREADY_FIXED = "zlib"


def source_of_installed():
    listed = subprocess.run(["dpkg-query", "-W", "-f=${Package} ${source:Package}\n"], capture_output=True, text=True, check=True, timeout=60)
    return dict(map(str.split, listed.stdout.splitlines()))


def advisory(source, fixed):
    package = {"ecosystem": f"Debian:{platform.freedesktop_os_release()['VERSION_ID']}", "name": source}
    return {"id": f"TEST-{source}", "modified": "2020-01-01T00:00:00Z",
            "affected": [{"package": package, "ranges": [{"type": "ECOSYSTEM", "events": [{"introduced": "0"}, {"fixed": fixed}]}]}]}


class Scanners(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if not (SCANNERS / "bin/osv-scanner").exists():
            subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", SCANNERS, "--override-channels", "--channel", "conda-forge",
                            "trivy", "osv-scanner"], check=True, timeout=900)
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        # osv-scanner refuses to run offline unless it has a database for each ecosystem that it meets, and etcdctl is a Go program.
        advisories = {"Debian": [*(advisory(source, "99:0") for source in AFFECTED), advisory(ALREADY_FIXED, "0.1")], "Go": []}
        for ecosystem, entries in advisories.items():
            (cls.folder / "osv-scanner" / ecosystem).mkdir(parents=True)
            with zipfile.ZipFile(cls.folder / "osv-scanner" / ecosystem / "all.zip", "w") as database:
                for entry in entries:
                    database.writestr(f"{entry['id']}.json", json.dumps(entry))
        cls.images = {image: cls.folder / f"whitewater-images-{number}.tar" for number, image in enumerate(IMAGES)}
        for image, file in cls.images.items():
            subprocess.run(["docker", "save", "--output", file, image], check=True, timeout=300)
        cls.bill = cls.folder / "whitewater.cdx.json"
        described = sbom.describe([cls.images[IMAGES[-1]]], ROOT / "build/release", "1.2.3", "abc", "2026-01-01T00:00:00Z")
        cls.bill.write_text(json.dumps(described))
        cls.binary_packages = {part["name"] for part in described["components"] if "upstream=" in part.get("purl", "")}

    def scan(self, scanner, *arguments):
        done = subprocess.run(["unshare", "--net", SCANNERS / "bin" / scanner, *arguments], capture_output=True, text=True, timeout=300,
                              env={**os.environ, "OSV_SCANNER_LOCAL_DB_CACHE_DIRECTORY": str(self.folder)})
        self.assertTrue(done.stdout.startswith("{"), done.stderr)
        return json.loads(done.stdout)

    def advisories_in(self, kind, *arguments):
        results = self.scan("osv-scanner", "scan", kind, "--offline", "--format=json", *arguments)["results"]
        return {found["id"] for result in results for package in result["packages"] for found in package.get("vulnerabilities", [])}

    def sources_by_trivy(self, kind, *arguments):
        report = self.scan("trivy", kind, "--scanners=license", "--list-all-pkgs", "--format=json", "--skip-version-check", "--disable-telemetry",
                           "--offline-scan", "--cache-dir", self.folder, *arguments)
        self.assertEqual("debian", report["Metadata"]["OS"]["Family"])
        # If a binary package has the name and version of its source package, Trivy lists only one of the two, at random.
        return {package["Name"]: package["SrcName"] for result in report["Results"] if result.get("Type") == "debian"
                for package in result.get("Packages", []) if package.get("Arch") != "source" or package["Name"] in self.binary_packages}

    def check_sources(self, found):
        self.assertLessEqual(AFFECTED, set(found.values()))
        installed = source_of_installed()
        self.assertEqual({name: installed.get(name, source) for name, source in found.items()}, found)

    def test_osv_scanner_finds_advisories_in_the_bill_of_materials(self):
        self.assertEqual({f"TEST-{source}" for source in AFFECTED}, self.advisories_in("source", "--lockfile", self.bill))

    def test_osv_scanner_finds_advisories_in_each_image(self):
        for image, file in self.images.items():
            with self.subTest(image):
                self.assertEqual({f"TEST-{source}" for source in AFFECTED}, self.advisories_in("image", "--archive", file))

    def test_trivy_looks_up_the_source_packages_of_the_bill_of_materials(self):
        self.check_sources(self.sources_by_trivy("sbom", self.bill))

    def test_trivy_looks_up_the_source_packages_of_each_image(self):
        for image, file in self.images.items():
            with self.subTest(image):
                self.check_sources(self.sources_by_trivy("image", "--input", file))

    def test_the_largest_image_has_the_packages_of_the_bill_of_materials(self):
        self.assertEqual(self.sources_by_trivy("sbom", self.bill), self.sources_by_trivy("image", "--input", self.images[IMAGES[-1]]))


if __name__ == "__main__":
    unittest.main(verbosity=2)
