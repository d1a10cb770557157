"""The tables that test/compat/suites/report.py writes into docs/compatibility.md."""
import pathlib
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "test/compat/suites"))
import report  # noqa: E402


class Tables(unittest.TestCase):
    def test_a_suite_names_each_commit_of_its_results_and_the_others_keep_their_rows(self):
        before = (ROOT / "docs/compatibility.md").read_text()
        functions = {name: {"commit": commit, "tests": {name: {"outcome": "passed"}}}
                     for name, commit in (("TestA", "1111aaaa"), ("TestB", "2222bbbb"), ("TestC", "1111aaaa"))}
        with tempfile.TemporaryDirectory() as folder:
            page = pathlib.Path(folder, "page.md")
            page.write_text(before)
            report.write({"gateway": {"version": "v1", "functions": functions}}, page)
            added = set(page.read_text().splitlines()) - set(before.splitlines())
            self.assertEqual({"| gateway | v1 | 3 | 0 | 0 | 1111aaaa, 2222bbbb |"}, added)
            report.write({}, page)
            self.assertRegex(page.read_text(), r"\n\| etcd \| v.* \| [0-9a-f]{8}[^|]* \|\n")

    def test_a_part_of_a_suite_does_not_replace_its_row(self):
        before = (ROOT / "docs/compatibility.md").read_text()
        functions = {"TestA": {"tests": {"TestA": {"outcome": "passed"}}}}
        with tempfile.TemporaryDirectory() as folder:
            page = pathlib.Path(folder, "page.md")
            page.write_text(before)
            report.write({"gateway": {"version": "v1", "listed": ["TestA", "TestB"], "functions": functions}}, page)
            self.assertEqual(before, page.read_text())

    def test_the_explanation_of_a_skip_excuses_no_failure(self):
        tests = {"apply.TestApplyStatus/pods": {"outcome": "failed", "reason": "why"}}
        failures = report.unexplained_failures({"apiserver": {"functions": {"Test": {"tests": tests}}}})
        self.assertEqual(["apiserver/apply.TestApplyStatus/pods: why"], failures)

    def test_only_a_known_fault_of_a_test_is_no_failure_of_the_run(self):
        tests = {name: {"outcome": outcome, "reason": "why"}
                 for name, outcome in (("TestA", "failed"), ("TestB", "skipped"), ("TestListContinuation", "failed"))}
        self.assertEqual(["kubernetes/TestA: why"], report.unexplained_failures({"kubernetes": {"functions": {"Test": {"tests": tests}}}}))

    def test_a_failure_in_a_crowd_is_listed_and_only_a_failure_alone_fails_the_run(self):
        functions = {name: {"tests": {name: {"outcome": outcome, "reason": "alone"}}, "failed_in_crowd": {name: {"reason": "crowded"}}}
                     for name, outcome in (("TestA", "passed"), ("TestB", "failed"))}
        part = {"version": "v1", "functions": functions}
        self.assertEqual(["apiserver/TestB: alone"], report.unexplained_failures({"apiserver": part}))
        with tempfile.TemporaryDirectory() as folder:
            page = pathlib.Path(folder, "page.md")
            page.write_text(report.MARKER)
            report.write({"apiserver": part}, page)
            report.write({}, page)
            sections = dict(section.split("\n", 1) for section in page.read_text().split("\n## ")[1:])
        self.assertIn("| apiserver: `TestB` | alone |", sections["Failed"])
        self.assertNotIn("TestA", sections["Failed"])
        self.assertIn("| apiserver: `TestA` | crowded |", sections["Passed only when run alone"])
