"""The scenario runner fails on what could pass unseen: a skip in CI, a hang, and a sanitizer's report."""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

INTEGRATION = pathlib.Path(__file__).resolve().parent.parent / "integration"
sys.path.insert(0, str(INTEGRATION))
import skips  # noqa: E402
from harness import wait_for  # noqa: E402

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
    """Runs a copy of the runner on scenarios of the test's own."""

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder = self.root / "test/integration"
        shutil.copytree(INTEGRATION, self.folder, ignore=shutil.ignore_patterns("scenarios_*", "test_*", "data"))
        shutil.copy(skips.LIST, self.root / "test")
        (self.root / "test/tsan.supp").touch()
        (self.root / "build/release/bin").mkdir(parents=True)
        for name in ("whitewater", "ww_linearizability"):
            (self.root / "build/release/bin" / name).touch()
        (self.root / "tmp").mkdir()

    def scenarios(self, **bodies):
        text = "".join(f"def scenario_{name}(context):\n    {body}\n" for name, body in bodies.items())
        (self.folder / "scenarios_bad_input.py").write_text(f"import harness, scenario, subprocess, time\n{text}")

    def start(self, *arguments, ci="true"):
        child = subprocess.Popen([sys.executable, self.folder / "run.py", *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                 env={**os.environ, "CI": ci, "TMPDIR": str(self.root / "tmp")})
        self.addCleanup(lambda: (child.kill(), child.wait(), child.stdout.close()))
        return child

    def run_with(self, code, *arguments, ci="true"):
        """Returns each scenario's result by its name, and the output."""
        child = self.start(*arguments, ci=ci)
        output = child.communicate(timeout=120)[0]
        self.assertEqual(child.returncode, code, output)
        return {name: result for result, name in re.findall(r"(?m)^(ok|skipped|FAILED) +bad_input\.(\w+)", output)}, output

    def test_in_ci_a_skip_needs_its_name_and_its_reason_on_the_list(self):
        listed, other = "raise harness.Skip('this kernel does not count a ring as locked memory')", "raise harness.Skip('needs root')"
        self.scenarios(little_locked_memory=listed, another=listed)
        results, output = self.run_with(1, "--jobs", "2")
        self.assertEqual(results, {"little_locked_memory": "skipped", "another": "FAILED"})
        self.assertIn("allowed_skips.txt", output)
        self.scenarios(little_locked_memory=other)
        self.assertEqual(self.run_with(1)[0], {"little_locked_memory": "FAILED"})
        self.assertEqual(self.run_with(0, ci="")[0], {"little_locked_memory": "skipped"})

    def test_a_new_scenario_is_in_the_second_tier_without_being_listed(self):
        self.scenarios(bad_requests="context.figure('answer', 42)", new="pass")
        results, output = self.run_with(0, "-m", "first_tier", "--jobs", "2")
        self.assertEqual(results, {"bad_requests": "ok"})
        self.assertRegex(output, "bad_input.bad_requests +answer +42")
        self.assertEqual(self.run_with(0, "-m", "not first_tier")[0], {"new": "ok"})
        self.assertEqual(list((self.root / "tmp").iterdir()), [])

    def test_a_selection_of_nothing_fails(self):
        self.scenarios(one="pass")
        self.run_with(5, "--only", "two")

    def test_a_scenario_that_hangs_fails_alone_and_keeps_its_folder(self):
        self.scenarios(hangs="time.sleep(100)", patient="time.sleep(1.5)")
        with open(self.folder / "scenarios_bad_input.py", "a") as scenarios:
            scenarios.write("scenario.LIMIT_SECONDS, scenario_patient.limit_seconds = 1, 100\n")
        for jobs in ("1", "2"):
            results, output = self.run_with(1, "--jobs", jobs)
            self.assertEqual(results, {"hangs": "FAILED", "patient": "ok"})
            self.assertTrue(pathlib.Path(re.search("folders of the failed scenarios: (.*)", output)[1], "bad_input.hangs").is_dir())
        self.assertEqual(self.run_with(1, "--lf")[0], {"hangs": "FAILED"})

    def test_sigterm_ends_the_run_and_what_its_scenarios_have_started(self):
        pid = self.root / "pid"
        self.scenarios(waits=f"child = harness.Process(['/bin/sleep', '100'], context.folder / 'log', {{}}); "
                             f"print(child.pid, file=open('{pid}', 'w'), flush=True); time.sleep(100)")
        for jobs in ("1", "2"):
            pid.write_text("")
            child = self.start("--jobs", jobs)
            stat = pathlib.Path("/proc", wait_for("the scenario runs", pid.read_text, 60).strip(), "stat")
            child.terminate()
            self.assertNotEqual(child.wait(60), 0)
            wait_for("its process ends", lambda: not stat.exists() or ") Z" in stat.read_text(), 30)
            self.assertEqual(list((self.root / "tmp").iterdir()), [])

    def test_skips_of_unit_tests_are_read_from_their_output(self):
        self.assertEqual(skips.skips_in(CATCH_OUTPUT),
                         [("with_mounts.hpp", "no permission to mount, or the program that makes the file system is missing")])
        for output, ci, code in ((CATCH_OUTPUT, "true", 1), (CATCH_OUTPUT, "", 0), ("OK (skipped=1)\n", "true", 1), ("OK\n", "true", 0)):
            (self.root / "log").write_text(output)
            done = subprocess.run([sys.executable, skips.__file__, self.root / "log"], env={"CI": ci}, capture_output=True)
            self.assertEqual((done.returncode, done.stderr), (code, b""), output)

    def test_a_report_fails_a_scenario_that_ignores_the_exit_code(self):
        program = self.root / "faulty"
        subprocess.run(["clang-19", "-fsanitize=address,undefined", "-fno-sanitize-recover=all", "-xc", "-", "-o", program],
                       input=FAULTS, text=True, check=True)
        (self.root / "build/release/CMakeCache.txt").write_text("WHITEWATER_SANITIZER:STRING=asan\n")
        self.scenarios(**{fault: f"subprocess.run(['{program}', '{fault}'], env={{}})" for fault in ("none", "free", "overflow")})
        results, output = self.run_with(1)
        self.assertEqual(results, {"none": "ok", "free": "FAILED", "overflow": "FAILED"})
        self.assertIn("heap-use-after-free", output)
        self.assertIn("signed integer overflow", output)
