"""The Debian package and the archive in build/package-test, without installing them. `./dev test --only package` builds them and runs it."""
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

PACKAGES = pathlib.Path(__file__).resolve().parents[2] / "build/package-test"
SECONDS_MAX = 1800  # ./dev test runs this at the lowest priority, so it may wait for all of its scenarios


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

    def test_only_whitewater_gets_into_path(self):
        self.assertEqual(["usr/bin/whitewater"], [os.fspath(path.relative_to(self.root)) for path in self.root.glob("**/*bin/*")])

    def test_the_unit_starts_the_program_with_options_for_loopback(self):
        unit = (self.root / "usr/lib/systemd/system/whitewater.service").read_text()
        program, options = re.search(r"^ExecStart=/(\S+) serve --config /(\S+)$", unit, re.MULTILINE).groups()
        values = output(self.root / program, "config", "--config", self.root / options, env={})
        addresses = {name: value for name, value in re.findall(r"^(listen\w*) +(\S+)", values, re.MULTILINE) if value != "-"}
        self.assertEqual({"listen": "127.0.0.1:8090"}, addresses)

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
        self.assertLessEqual({"libc6", "libstdc++6", "liburing2"}, names)


if __name__ == "__main__":
    unittest.main()
