"""./dev release-test with parts of the test's own, what its real parts name, and which commit is the last version."""
import contextlib
import io
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))
from tools.nightly.parts import Lanes, Part, with_prerequisites  # noqa: E402
from tools.nightly.plan import Entry, format_record  # noqa: E402
from tools.nightly.release import LOGS, PARTS, SAMPLES  # noqa: E402
from tools.nightly.rows import all_rows  # noqa: E402

SLOW = Part("slow", "sleep 60 & echo $! >pid.new; mv pid.new pid; wait")


def await_file(name):
    return f"timeout 30 sh -c 'until [ -e {name} ]; do sleep 0.02; done'"


class InFolder(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))


class Runs(InFolder):
    def start(self, parts, *arguments):
        program = f"from tools.nightly.release import *; exit(main(pathlib.Path('{self.root}'), {parts}))"
        child = subprocess.Popen([sys.executable, "-B", "-c", program, *arguments], cwd=ROOT, text=True,
                                 stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.addCleanup(lambda: (child.terminate(), child.wait(), child.stdout.close()))
        return child

    def check(self, child, code, *patterns):
        output = child.communicate(timeout=50)[0]
        self.assertEqual(child.returncode, code, output)
        for pattern in patterns:
            self.assertRegex(output, pattern)

    def assert_ended(self):
        stat = pathlib.Path(f"/proc/{int((self.root / 'pid').read_text())}/stat")
        self.assertTrue(not stat.exists() or ") Z" in stat.read_text())

    def test_a_failure_stops_only_the_parts_that_need_it(self):
        parts = [Part("bad", "echo broken; exit 3", is_background=True), Part("child", "touch ran", ("bad",)),
                 Part("grandchild", "touch ran", ("child",)), Part("good", "true")]
        self.check(self.start(parts), 1, "exit code 3: broken", "child +not run, because it needs bad", r"good +0:\d\d +0:\d\d +passed",
                   "--only bad", "1 of 4 parts passed.*FAILED: bad\n$")
        self.assertFalse((self.root / "ran").exists())
        self.assertEqual((self.root / LOGS / "bad.log").read_text(), "broken\n")

    def test_builds_run_beside_the_other_parts_at_the_lowest_priority(self):
        parts = [Part("build", f"[ $(nice) = 19 ] && touch a && {await_file('b')}", is_background=True),
                 Part("test", f"touch b && {await_file('a')}")]
        self.check(self.start(parts), 0, "2 of 2 parts passed")

    def test_parts_of_one_lane_never_overlap(self):
        self.check(self.start([Part(name, "mkdir alone && sleep 0.3 && rmdir alone") for name in "abc"]), 0)

    def test_a_part_that_waits_for_its_build_lets_later_ones_pass(self):
        parts = [Part("build", f"{await_file('later')} && touch built", is_background=True), Part("first", "[ -e built ]", ("build",)),
                 Part("later", "touch later")]
        self.check(self.start(parts), 0)

    def test_one_part_runs_with_what_it_needs_and_may_skip_nothing(self):
        parts = [Part("a", "true"), Part("b", "true", ("a",)), Part("other", "false"), Part("c", '[ "$CI" = true ]', ("b",))]
        self.check(self.start(parts, "--only", "c"), 0, "3 of 3 parts passed")
        self.check(self.start(parts, "--only", "d"), 2, "choose from")

    def test_an_interrupted_run_ends_its_processes(self):
        child = self.start([SLOW, Part("next", "true")])
        deadline = time.monotonic() + 30
        while not (self.root / "pid").exists() and time.monotonic() < deadline:
            time.sleep(0.02)
        child.send_signal(signal.SIGTERM)
        self.check(child, 130, "slow .* interrupted", "next +not reached")
        self.assert_ended()

    def test_a_part_that_hangs_fails_and_the_next_one_runs(self):
        lanes = Lanes([SLOW, Part("next", "true")], self.root, self.root, limit_seconds=2)
        with contextlib.redirect_stdout(io.StringIO()):
            lanes.run()
        self.assertEqual({name: outcome.problem for name, outcome in lanes.outcomes.items()}, {"slow": "FAILED, no end within 0:02", "next": ""})
        self.assert_ended()


class RealParts(unittest.TestCase):
    def test_they_are_shell_and_need_only_earlier_ones(self):
        subprocess.run(["bash", "-n"], input="\n".join(part.command for part in PARTS), text=True, check=True)
        earlier = set()
        for part in PARTS:
            self.assertNotIn(part.name, earlier)
            self.assertLessEqual(set(part.after), earlier, part.name)
            earlier.add(part.name)

    def test_a_sanitizer_needs_only_its_own_build(self):
        self.assertEqual([part.name for part in with_prerequisites(PARTS, ["tsan"])], ["tsan-build", "tsan"])

    def test_each_name_of_a_sample_is_that_of_one_scenario(self):
        """The runner takes a name that matches nothing without a word, as long as another one matches."""
        listed = subprocess.check_output([sys.executable, "-B", "test/integration/run.py", "--list"], cwd=ROOT, text=True, timeout=120)
        scenarios = [line.split()[0] for line in listed.splitlines()]
        for name in {name for sample in SAMPLES.values() for name in sample}:
            self.assertEqual([one for one in scenarios if name in one], [name])


class LastVersion(InFolder):
    def setUp(self):
        super().setUp()
        (self.root / "test").mkdir()
        self.git("init")

    def git(self, *arguments):
        return subprocess.check_output(["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *arguments],
                                       cwd=self.root, text=True, stderr=subprocess.DEVNULL).strip()

    def commit(self, name, text):
        (self.root / name).write_text(text)
        self.git("add", ".")
        self.git("commit", "--allow-empty", "-m", "a commit")
        return self.git("rev-parse", "--short=12", "HEAD")

    def version(self, number):
        return self.commit("CMakeLists.txt", f"project(whitewater VERSION {number} LANGUAGES C CXX)\n")

    def record(self, commit, result="passed", row="release"):
        self.commit("test/nightly.txt", format_record({row: Entry(commit, 30, result, "2026")}, all_rows(ROOT)))

    def last(self, function="last_version_commit"):
        script = 'set -euo pipefail; log_dir=.; debian_version() { :; }; for name in image upgrade checks; do source "$0/$name.sh"; done; "$1"'
        return subprocess.check_output(["bash", "-c", script, ROOT / "tools/dev", function], cwd=self.root, text=True, timeout=50).strip()

    def test_it_is_the_last_pass_of_another_version(self):
        first = self.version("1.5.0")
        self.assertEqual(self.last(), "8f6e1e2d")
        self.record("-", "failed")
        self.record(first)
        final = self.version("1.5.0")
        self.record(final)
        self.assertEqual(self.last(), "8f6e1e2d")
        following = self.version("1.6.0")
        self.assertEqual(self.last(), final)
        self.record("0123456789ab")  # a commit that the clone lacks
        self.record(following)
        self.assertEqual(self.last(), final)
        self.version("1.6.1")
        self.assertEqual(self.last(), following)

    def test_linters_start_from_the_later_of_the_last_version_and_the_row_lint(self):
        earlier, released = self.version("1.4.0"), self.version("1.5.0")
        self.record(released)
        later = self.version("1.6.0")
        for linted, expected in (("-", released), (earlier, released), ("0123456789ab", released), (later, later)):
            self.record(linted, row="lint")
            self.assertEqual(self.last("last_linted_commit"), expected, linted)


if __name__ == "__main__":
    unittest.main()
