"""The scenario runner fails on what could pass unseen: a skip in CI, and a sanitizer's report."""
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "integration"))
import harness  # noqa: E402
import run  # noqa: E402
import skips  # noqa: E402

CATCH_OUTPUT = """/a/test/log/with_mounts.hpp:58: warning:
  skipped: no permission to mount, or the program that makes the file system is
  missing

/a/test/log/raft_log_test.cpp:165: warning:
  first start 12 ms
"""
FAULTS = """#include <stdlib.h>
int main(int count, char** words) {
  char* bytes = calloc(1, 1);
  free(bytes);
  return words[1][0] == 'f' ? *bytes : words[1][0] == 'o' ? 2147483647 + count : 0;
}
"""


class Runner(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def problem_of(self, name, scenario, ci="true"):
        context = run.Context(self.folder / "bin/whitewater", self.folder, pathlib.Path(tempfile.mkdtemp(dir=self.folder)))
        with mock.patch("run.scenarios", return_value=[(name, scenario)]), mock.patch.dict(os.environ, CI=ci):
            outcome = run.run_named(name, context)
        return outcome.problem if outcome.skipped is None else None

    def test_in_ci_a_skip_needs_its_name_and_its_reason_on_the_list(self):
        listed = mock.Mock(spec=[], side_effect=harness.Skip("this kernel does not count a ring as locked memory"))
        other = mock.Mock(spec=[], side_effect=harness.Skip("needs root"))
        self.assertIsNone(self.problem_of("bad_input.little_locked_memory", listed))
        self.assertIn("needs root", self.problem_of("bad_input.little_locked_memory", other))
        self.assertIn("allowed_skips.txt", self.problem_of("bad_input.another", listed))
        self.assertIsNone(self.problem_of("bad_input.another", other, ci=""))

    def test_skips_of_unit_tests_are_read_from_their_output(self):
        self.assertEqual(skips.skips_in(CATCH_OUTPUT),
                         [("with_mounts.hpp", "no permission to mount, or the program that makes the file system is missing")])
        for output, ci, code in ((CATCH_OUTPUT, "true", 1), (CATCH_OUTPUT, "", 0), ("OK (skipped=1)\n", "true", 1), ("OK\n", "true", 0)):
            (self.folder / "log").write_text(output)
            done = subprocess.run([sys.executable, skips.__file__, self.folder / "log"], env={"CI": ci}, capture_output=True)
            self.assertEqual((done.returncode, done.stderr), (code, b""), output)

    def test_a_report_fails_a_scenario_that_ignores_the_exit_code(self):
        program = self.folder / "faulty"
        subprocess.run(["clang-19", "-fsanitize=address,undefined", "-fno-sanitize-recover=all", "-xc", "-", "-o", program],
                       input=FAULTS, text=True, check=True)
        (self.folder / "CMakeCache.txt").write_text("WHITEWATER_SANITIZER:STRING=asan\n")

        def problem_with(fault):
            return self.problem_of("any.scenario", lambda _: subprocess.run([program, fault], env={}))
        self.assertIsNone(problem_with("none"))
        self.assertIn("heap-use-after-free", problem_with("free"))
        self.assertIn("signed integer overflow", problem_with("overflow"))
