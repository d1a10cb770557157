"""./dev before it builds: its help, old shells, and where it takes the packages from. Each test has a copy of the scripts."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
BASIC_PROGRAMS = "bash env cat cp date dirname grep head id mkdir mv rm sed tail tee uname awk".split()
# In the place of a conda program. The cmake that it installs notes its arguments.
CONDA = """echo "${0##*/} $*" >>calls
[ ! -f offline ] || { echo "no network"; exit 1; }
mkdir -p "$4/bin" && cp fake-cmake "$4/bin/cmake"
"""
# What bash 3.2 does not know.
BASH_4 = r"\b(mapfile|readarray|coproc|BASHPID)\b|(declare|local) +-\w*[Agnlu]|\$\{\w+(\[[^]]*\])?(\^|,|@\w)|;;?&|\|&|&>>|\[-\d+\]|\[\[ -v |wait -n"


class InCopy(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "tools/dev", self.root / "tools/dev")
        for name in ("dev", "environment.yml", "CMakeLists.txt"):
            shutil.copy(ROOT / name, self.root)
        (self.root / "bin").mkdir()
        for name in BASIC_PROGRAMS:
            (self.root / "bin" / name).symlink_to(shutil.which(name))

    def program(self, path, script):
        (self.root / path).unlink(missing_ok=True)
        (self.root / path).write_text(f"#!/bin/sh\n{script}\n")
        (self.root / path).chmod(0o755)

    def dev(self, *arguments, code=0, **environment):
        done = subprocess.run(["./dev", *arguments], cwd=self.root, env={"PATH": str(self.root / "bin"), **environment}, text=True, timeout=50,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def calls(self):
        return (self.root / "calls").read_text().splitlines() if (self.root / "calls").exists() else []


class Help(InCopy):
    def commands(self, *arguments):
        return set(re.findall(r"(?m)^  ([a-z][a-z0-9-]*) ", self.dev("help", *arguments)))

    def test_it_shows_the_six_daily_commands_and_with_all_every_command(self):
        self.assertEqual(self.commands(), {"up", "status", "down", "build", "test", "check"})
        cases = re.findall(r"(?m)^  ([a-z][a-z0-9 |-]*)\)", (ROOT / "dev").read_text())
        self.assertEqual(self.commands("all"), {name for case in cases for name in case.split(" | ") if name[0] != "-"})

    def test_it_names_every_step_and_each_of_them_is_accepted(self):
        tiers = (ROOT / "tools/dev/tiers.sh").read_text()
        steps = set(re.findall(r"run_step ([\w-]+)", tiers))
        self.assertLessEqual(steps, set(re.findall(r"[\w-]+", re.search(r"(?s)test --only STEP.*?both of their parts", self.dev("help", "all"))[0])))
        for step in (*steps, "unit", "integration"):
            self.assertIn("two ways on", self.dev("test", "--only", step, code=1, WHITEWATER_DEV_PACKAGES="system"))
        self.assertIn("no step", self.dev("check", "--only", "unit-3", code=1))

    def test_it_names_every_service_that_is_masked_and_the_first_tier_has_none(self):
        services = re.search(r"([a-z |]+)\) as_root systemctl mask", (ROOT / "tools/dev/install.sh").read_text())[1].strip().split(" | ")
        for service in services:
            self.assertIn(service, self.dev("help"))
        packages = re.findall(r"(?m)^([^:]+):", self.dev("install", "--test", "--print"))
        self.assertIn("catch2", packages)
        self.assertFalse(set(packages) & {*services, "chromium", "golang-go"})


class OperatorTest(InCopy):
    def setUp(self):
        super().setUp()
        self.program("bin/python3", 'echo "$*" >>calls')

    def test_with_a_binary_it_builds_nothing_and_passes_its_options_on(self):
        self.dev("operator-test", "--seed", "7", "--binary", "new", "--earlier", "old")
        self.assertEqual(self.calls(), ["-B test/integration/run_operator.py --seed 7 --binary new --earlier old"])

    def test_from_names_the_executable_of_that_commit(self):
        for name in ("cmake", "ninja", "pkg-config"):
            self.program(f"bin/{name}", "")
        self.program("bin/git", 'if [ "$1" = show ]; then cat CMakeLists.txt; else echo abc123; fi')
        (self.root / ".deps/earlier").mkdir(parents=True)
        self.program(".deps/earlier/whitewater-abc123", "")
        self.dev("operator-test", "--from", "abc", "--binary", "new", WHITEWATER_DEV_PACKAGES="system")
        self.assertEqual(self.calls(), ["-B test/integration/run_operator.py --binary new --earlier .deps/earlier/whitewater-abc123"])

    def test_it_refuses_an_earlier_version_that_is_missing_or_ambiguous(self):
        self.program("bin/git", "exit 1")
        self.assertIn("needs a value", self.dev("operator-test", "--from", code=1))
        self.assertIn("not both", self.dev("operator-test", "--from", "last", "--earlier", "old", code=1))
        self.assertIn('no commit "abc"', self.dev("operator-test", "--from", "abc", code=1))
        self.assertEqual(self.calls(), [])


class OldBash(InCopy):
    PORTABLE = ("dev", "tools/dev/common.sh", "tools/dev/help.sh", "tools/dev/image.sh")

    def test_the_files_of_help_and_image_use_nothing_of_bash_4(self):
        for name in self.PORTABLE:
            self.assertIsNone(re.search(BASH_4, (ROOT / name).read_text()), name)
        self.assertTrue(re.search(BASH_4, (ROOT / "tools/dev/cluster.sh").read_text()))

    def test_help_and_image_need_no_other_file_and_no_clock_of_bash_5(self):
        for path in (self.root / "tools/dev").iterdir():
            if str(path.relative_to(self.root)) not in self.PORTABLE:
                path.unlink()
        self.program("bin/docker", 'echo "$*" >>calls; echo 1000000')
        self.program("old", "unset EPOCHREALTIME")
        self.dev("help", "all", BASH_COMPAT="32")
        self.assertIn("1.0 MB", self.dev("image", "--target", "default", BASH_COMPAT="32", BASH_ENV=str(self.root / "old")))
        self.assertRegex("\n".join(self.calls()), r"build --tag whitewater:1 --target default --build-arg=VERSION=\d.* \.")


class Packages(InCopy):
    def setUp(self):
        super().setUp()
        self.program("fake-cmake", 'echo "cmake $*" >>calls; [ "$1" != --list-presets ] || echo \'"release"\'')
        self.pretend("")

    def pretend(self, debian_version):
        with open(self.root / "tools/dev/install.sh", "a") as script:
            script.write(f"debian_version() {{ echo {debian_version}; }}\n")

    def test_without_conda_the_message_names_both_ways_on(self):
        for command in ("up", "test", "install"):
            self.assertRegex(self.dev(command, code=1), "(?s)cmake is missing.*micromamba.*docker compose up")

    def test_each_conda_program_makes_the_environment_once(self):
        for name in ("conda", "mamba", "micromamba"):  # each outranks the one before
            self.program(f"bin/{name}", CONDA)
            shutil.rmtree(self.root / ".deps", ignore_errors=True)
            for _ in range(2):
                self.dev("install")
        self.assertEqual([call.split()[0] for call in self.calls()], ["conda", "mamba", "micromamba"])

    def test_an_installation_that_failed_is_made_again(self):
        self.program("bin/micromamba", CONDA)
        (self.root / "offline").touch()
        self.assertRegex(self.dev("install", code=1), "(?s)no network.*docker compose up")
        (self.root / "offline").unlink()
        self.dev("install")
        self.assertEqual(len(self.calls()), 2)

    def test_an_update_that_failed_keeps_the_old_environment(self):
        self.program("bin/micromamba", CONDA)
        self.dev("install")
        old = (self.root / "environment.yml").read_text()
        (self.root / "environment.yml").write_text(old + "  - jq\n")
        (self.root / "offline").touch()
        self.dev("install", code=1)
        (self.root / "environment.yml").write_text(old)
        self.dev("build")
        (self.root / "environment.yml").write_text(old + "  - jq\n")
        (self.root / "offline").unlink()
        self.dev("install")
        self.assertEqual([path.name for path in (self.root / ".deps").glob("conda*")], ["conda"])

    def test_a_changed_environment_replaces_what_was_built_with_the_old_one(self):
        self.program("bin/micromamba", CONDA)
        self.dev("build")
        self.assertIn(f"-DCMAKE_PREFIX_PATH={self.root}/.deps/conda", "".join(self.calls()))
        (self.root / "build/release/object").touch()
        self.dev("build")
        self.assertTrue((self.root / "build/release/object").exists())
        with open(self.root / "environment.yml", "a") as environment:
            environment.write("  - jq\n")
        self.assertIn("built anew", self.dev("build"))
        self.assertFalse((self.root / "build/release/object").exists())

    def test_a_machine_with_its_own_packages_goes_on(self):
        for name in ("cmake", "ninja", "pkg-config"):
            self.program(f"bin/{name}", "")
        self.assertIn("Nothing is installed", self.dev("install"))
        self.program("bin/micromamba", CONDA)
        self.dev("install", WHITEWATER_DEV_PACKAGES="system")
        self.assertEqual(self.calls(), [])
        self.assertIn("may be debian, conda or system", self.dev("install", code=1, WHITEWATER_DEV_PACKAGES="apt"))

    def test_debian_takes_conda_only_for_a_user_who_cannot_become_root(self):
        self.pretend("13")
        self.program("bin/id", "echo 1000")
        self.assertIn("apt-get install", self.dev("install", code=1))
        self.program("bin/micromamba", CONDA)
        self.program("bin/sudo", 'echo "sudo $*" >>calls')
        self.dev("install", "--build")
        self.assertEqual({call.split()[0] for call in self.calls()}, {"sudo"})
        os.unlink(self.root / "bin/sudo")
        self.dev("install", "--build")
        self.assertTrue(self.calls()[-1].startswith("micromamba env create"))


if __name__ == "__main__":
    unittest.main()
