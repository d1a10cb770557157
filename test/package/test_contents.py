"""The Debian package and the archive in build/package-test, without installing them. `./dev check --only package` builds them and runs it."""
import json
import os
import pathlib
import platform
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))
from tools.release import sbom  # noqa: E402

PACKAGES = ROOT / "build/package-test"
# Instructions, and how often a program has them at least.
IN_CODE = {"x86_64": {"targets of indirect branches (endbr64)": ("f30f1efa", 500),
                      "probes of large stack frames (sub rsp, 4096; mov [rsp], 0)": ("4881ec0010000048c7042400000000", 1)},
           "aarch64": {"signed return addresses (paciasp)": ("3f2303d5", 500)}}
SECONDS_MAX = 1800  # ./dev check runs this at the lowest priority, so it may wait for all of its scenarios


def output(*command, **more):
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=SECONDS_MAX, **more)
    if done.returncode != 0:
        raise AssertionError(f"{command}: exit code {done.returncode}\n{done.stdout}")
    return done.stdout


class Unpacked(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory(prefix="with a blank ")
        cls.addClassCleanup(folder.cleanup)
        cls.root = pathlib.Path(folder.name)
        cls.package, = PACKAGES.glob(cls.pattern)
        cls.unpack()


class DebianPackage(Unpacked):
    pattern = "*.deb"

    @classmethod
    def unpack(cls):
        output("dpkg", "--extract", cls.package, cls.root)

    def test_lintian_finds_nothing(self):
        self.assertEqual([], re.findall(r"^[EW]: .*", output("lintian", "--fail-on", "error,warning", self.package), re.MULTILINE))

    def test_the_programs_are_hardened(self):
        """By what each flag of cmake/hardening.cmake leaves in a stripped program."""
        in_headers = {"position independence": r"Flags:.* PIE", "early binding": r"BIND_NOW", "read-only relocations": r"GNU_RELRO",
                      "a stack that cannot be executed": r"GNU_STACK.* RW ", "the stack protector": r"__stack_chk_fail",
                      "fortified calls": r"__(memcpy|memset|snprintf|fprintf|read)_chk", "the library's assertions": r"__glibcxx_assert_fail"}
        programs = list((self.root / "usr/libexec/whitewater").iterdir())
        self.assertEqual(3, len(programs))
        for program in programs:
            with self.subTest(program.name):
                headers = output("readelf", "--wide", "--segments", "--dynamic", "--dyn-syms", program)
                missing = [what for what, pattern in in_headers.items() if not re.search(pattern, headers)]
                code = program.read_bytes()
                # The C library's start code has a few of these.
                missing += [what for what, (instructions, least) in IN_CODE[platform.machine()].items()
                            if code.count(bytes.fromhex(instructions)) < least]
                self.assertEqual([], missing)

    def test_no_program_holds_the_path_of_the_clone(self):
        for program in (self.root / "usr/libexec/whitewater").iterdir():
            self.assertEqual([], re.findall(re.escape(os.fsencode(ROOT)) + rb"/[!-~]*", program.read_bytes()), program.name)

    def test_the_library_that_is_compiled_in_has_its_license(self):
        self.assertIn("Upstream-Name: CLI11", (self.root / "usr/share/doc/whitewater/copyright.CLI11").read_text())

    def test_only_whitewater_gets_into_path(self):
        self.assertEqual(["usr/bin/whitewater"], [os.fspath(path.relative_to(self.root)) for path in self.root.glob("**/*bin/*")])

    def test_the_unit_starts_the_program_with_options_for_loopback(self):
        unit = (self.root / "usr/lib/systemd/system/whitewater.service").read_text()
        program, options = re.search(r"^ExecStart=/(\S+) serve --config /(\S+)$", unit, re.MULTILINE).groups()
        values = output(self.root / program, "config", "--config", self.root / options, env={})
        addresses = {name: value for name, value in re.findall(r"^(listen\w*) +(\S+)", values, re.MULTILINE) if value != "-"}
        self.assertEqual({"listen": "127.0.0.1:8090"}, addresses)

    def test_the_unit_of_the_backup_has_the_sandbox_of_the_member(self):
        member, backup = ((self.root / f"usr/lib/systemd/system/{name}.service").read_text() for name in ("whitewater", "whitewater-backup"))
        sandbox = {line for line in member[member.index("StateDirectoryMode="):].splitlines() if not line.startswith("#")}
        self.assertEqual(set(), sandbox - set(backup.splitlines()))
        program = re.search(r"^ExecStart=/(\S+) backup --to ", backup, re.MULTILINE)[1]
        self.assertIn("--to", output(self.root / program, "backup", "--help"))

    def test_the_alerts_fit_a_cluster_of_any_size(self):
        """test/chart/alerts_test.py checks each rule. The installed file differs in that it counts the members itself."""
        def firing(members, down, learners, alerts):
            def series(metric, is_set):
                return [{"series": f'{metric}{{job="whitewater",namespace="prod",pod="ww-{i}"}}', "values": f"{int(is_set(i))}x30"}
                        for i in range(members)]
            expected = [{"labels": f'{{alertname="Whitewater{name}"}}', "value": 1} for name in alerts]
            return {"interval": "1m", "name": f"{members} members, {down} down, {learners} learners",
                    "input_series": series("up", lambda i: i >= down) + series("etcd_server_is_learner", lambda i: i < learners),
                    "promql_expr_test": [{"expr": 'group by (alertname) (ALERTS{alertstate="firing"})', "eval_time": "20m", "exp_samples": expected}]}
        missing = ["MemberDown", "MembersMissing"]
        cases = [firing(3, 0, 0, []), firing(3, 1, 0, missing), firing(3, 2, 0, [*missing, "InsufficientMembers"]),
                 firing(0, 0, 0, ["MembersMissing", "InsufficientMembers"]),
                 firing(5, 2, 0, missing), firing(5, 3, 0, [*missing, "InsufficientMembers"]),
                 firing(3, 0, 1, ["LearnersWithoutVote"]), firing(4, 0, 1, []), firing(9, 0, 2, []), firing(9, 0, 3, ["LearnersWithoutVote"])]
        folder = self.root / "usr/share/whitewater"
        self.assertTrue(json.loads((folder / "dashboard.json").read_text())["panels"])
        with tempfile.NamedTemporaryFile("w", dir=folder) as file:
            json.dump({"rule_files": ["alerts.yaml"], "evaluation_interval": "1m", "tests": cases}, file)
            file.flush()
            output("promtool", "test", "rules", file.name)

    def test_bash_completes_by_the_installed_script(self):
        script = 'source "$1"; COMP_WORDS=(whitewater lease gr); COMP_CWORD=2; _whitewater; echo "${COMPREPLY[@]}"'
        self.assertEqual("grant\n", output("bash", "-c", script, "-", self.root / "usr/share/bash-completion/completions/whitewater.bash",
                                           env={"PATH": f"{self.root}/usr/bin:{os.environ['PATH']}"}))


class Archive(Unpacked):
    pattern = "*.tar.gz"

    @classmethod
    def unpack(cls):
        output("tar", "-xf", cls.package, "-C", cls.root, "--strip-components=1")

    def test_no_library_comes_from_this_machine(self):
        for program in ("bin/whitewater", "libexec/whitewater/whitewater-epoll", "libexec/whitewater/etcd"):
            with self.subTest(program):
                # The launcher's shell and readlink come first.
                said = output(self.root / program, "--version", env={**os.environ, "LD_DEBUG": "libs"}).rpartition("readlink")[2]
                libraries = re.findall(r"calling init: (.*)", said)
                self.assertGreater(len(libraries), 5)
                self.assertEqual([], [library for library in libraries if not library.startswith(f"{self.root}/")])
                self.assertRegex(said, r"whitewater \d|This is Whitewater")

    def test_the_libraries_have_their_licenses(self):
        names = {path.name.partition("_")[0] for path in (self.root / "share/doc/whitewater/libraries").iterdir()}
        self.assertLessEqual({"libc6", "libcli11-dev", "libstdc++6", "liburing2"}, names)

    def test_the_bill_of_materials_has_each_library_in_its_version(self):
        described = sbom.describe([self.package], ROOT / "build/release", "1.2.3", "abc", "2026-01-01T00:00:00Z")
        components = {component["bom-ref"]: component for component in described["components"]}
        held, = (entry["dependsOn"] for entry in described["dependencies"] if entry["ref"] == self.package.name)
        listed = {f"{components[one]['name']}_{components[one]['version']}".replace(":", "-") for one in held}
        bundled = {path.name for path in (self.root / "share/doc/whitewater/libraries").iterdir() if path.is_file()}
        self.assertLessEqual(bundled, listed)
        self.assertEqual({"boost"}, {name.partition("_")[0] for name in listed - bundled})

    def test_the_bill_of_materials_names_the_source_packages(self):
        """Advisories name source packages. test/package/scanners.py gives the document to real scanners."""
        components = sbom.describe([self.package], ROOT / "build/release", "1.2.3", "abc", "2026-01-01T00:00:00Z")["components"]
        for_trivy = {one["name"]: part["value"] for one in components for part in one.get("properties", []) if part["name"].endswith(":SrcName")}
        self.assertEqual("glibc", for_trivy["libc6"])
        sources = {one["name"] for one in components if "arch=source" in one.get("purl", "")}
        self.assertLessEqual({"glibc", "openssl", "nghttp2", "rocksdb", *for_trivy.values()}, sources)
        self.assertEqual(len(components), len({one["bom-ref"] for one in components}))

    def test_a_rebuilt_package_has_the_version_of_its_source(self):
        package = sbom.parse_package("Package: a1\nArchitecture: all\nSource: a (1:2.0-x-3)\nVersion: 1:2.0-x-3+b1\nBuilt-Using: go (= 1.19-2)\n")
        self.assertEqual([("a", "1:2.0-x-3"), ("go", "1.19-2")], [(source.name, source.version) for source in package.sources])
        self.assertEqual(["a", "1", "2.0-x", "3"], [part["value"] for part in package.component()["properties"]])


if __name__ == "__main__":
    unittest.main()
