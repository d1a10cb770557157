"""The version stands in CMakeLists.txt, and its copies agree. The commit that a build records is the one of its sources."""
import datetime
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def first(pattern, name):
    return re.search(pattern, (ROOT / name).read_text(), re.MULTILINE)[1]


class Copies(unittest.TestCase):
    version = first(r"^project\(whitewater VERSION (\d+\.\d+\.\d+) ", "CMakeLists.txt")

    def test_the_chart_has_the_version(self):
        self.assertEqual(self.version, first(r"^version: (.*)", "helm/whitewater/Chart.yaml"))
        self.assertEqual(self.version, first(r'^appVersion: "(.*)"', "helm/whitewater/Chart.yaml"))

    def test_the_changelog_begins_with_the_version(self):
        self.assertEqual(self.version, first(r"^## (\S+)", "CHANGELOG.md"))

    def test_each_version_in_the_changelog_has_a_date(self):
        dates = []
        for heading in re.findall(r"^## (.*)", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE):
            self.assertRegex(heading, r"^\d+\.\d+\.\d+ \(\d{4}-\d\d-\d\d\)$")
            dates.append(datetime.date.fromisoformat(heading.partition(" ")[2].strip("()")))
        self.assertEqual(sorted(dates, reverse=True), dates, "the newest version comes first")

    def test_the_moving_tag_of_the_image_is_the_major_version(self):
        self.assertEqual(self.version.partition(".")[0], first(r"^image_name=whitewater:(\S+)", "tools/dev/image.sh"))


class Commit(unittest.TestCase):
    """In a small repository that has the product's script and its rule for the build."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="with a blank ")
        self.addCleanup(folder.cleanup)
        self.clone = pathlib.Path(folder.name)
        (self.clone / "cmake").mkdir()
        for name in (".gitattributes", "cmake/write_version.cmake"):
            shutil.copy(ROOT / name, self.clone / name)
        rule = first(r"(?s)^(set\(version_source .*?write_version.cmake\"\))", "src/runtime/CMakeLists.txt")
        (self.clone / "CMakeLists.txt").write_text("cmake_minimum_required(VERSION 3.25)\nproject(small VERSION 7.8.9 LANGUAGES NONE)\n"
                                                   f'{rule}\nadd_custom_target(version ALL DEPENDS "${{version_source}}")\n')
        (self.clone / "text").write_text("one")
        self.call("git", "init")
        self.call("git", "add", ".")
        self.head = self.commit()

    def call(self, *command, **variables):
        environment = {"PATH": os.environ["PATH"], **variables}
        return subprocess.run(command, cwd=self.clone, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              check=True, timeout=120).stdout

    def commit(self):
        self.call("git", "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "--all", "--allow-empty", "--message=next")
        return self.call("git", "rev-parse", "HEAD")[:12]

    def built(self, source=".", **variables):
        """The commit in the generated file, after a build."""
        self.generated = self.clone / source / "build/version_and_commit.cpp"
        if not self.generated.exists():
            self.call("cmake", "-S", source, "-B", f"{source}/build", "-G", "Ninja")
        self.call("ninja", "-C", f"{source}/build", **variables)
        time.sleep(0.05)  # the next change gets a later time than this build, also from the kernel's coarse clock
        version, commit = re.findall(r'"(.*)"', self.generated.read_text())
        self.assertEqual("7.8.9", version)
        return commit

    def test_it_follows_changes_and_commits(self):
        self.assertEqual(self.head, self.built())
        (self.clone / "text").write_text("two")
        self.assertEqual(f"{self.head}-dirty", self.built())
        self.assertEqual(self.commit(), self.built())
        self.call("git", "reset", "--soft", self.head)
        self.assertEqual(f"{self.head}-dirty", self.built())

    def test_the_same_commit_compiles_nothing(self):
        self.built()
        written = self.generated.stat().st_mtime_ns
        (self.clone / "text").touch()
        self.built()
        self.assertEqual(written, self.generated.stat().st_mtime_ns)
        self.assertIn("no work to do", self.call("ninja", "-C", "build", "-n"))

    def test_an_archive_has_its_own_commit_inside_another_repository(self):
        self.call("git", "archive", "--prefix=unpacked/", "--output=sources.tar", "HEAD")
        self.call("tar", "-xf", "sources.tar")
        self.commit()
        self.assertEqual(self.head, self.built("unpacked"))

    def test_sources_without_history_take_it_from_the_environment(self):
        shutil.rmtree(self.clone / ".git")
        self.assertEqual("unknown", self.built())
        self.generated.unlink()
        self.assertEqual("0123456789ab-dirty", self.built(WHITEWATER_COMMIT="0123456789ab-dirty"))


if __name__ == "__main__":
    unittest.main()
