"""./dev nightly with rows of the test's own: the planner, the record, and whole runs in a small repository."""
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))
from tools.nightly.command import LOGS, RECORD, RESULTS  # noqa: E402
from tools.nightly.plan import Entry, after_run, format_record, parse_record, plan  # noqa: E402
from tools.nightly.rows import Need, Row, all_rows  # noqa: E402

GOOD, BAD = Row("good", "echo fine", 1), Row("bad", "echo broken; exit 3", 1)
# It leaves an orphan in a session of its own, as tests do with their members.
SLOW = Row("slow", "(setsid sleep 60 & echo $! >build/pid.new); mv build/pid.new build/pid; sleep 60", 1)


def names(rows):
    return [row.name for row in rows]


class Planner(unittest.TestCase):
    ROWS = [Row("a", "", 10), Row("b", "", 30), Row("c", "", 10)]

    def test_rows_that_never_ran_come_first_and_then_the_oldest(self):
        record = {"a": Entry("1", 10, "passed", "2026-02"), "b": Entry("1", 10, "passed", "2026-01")}
        self.assertEqual(names(plan(self.ROWS, record, 100)), ["c", "b", "a"])

    def test_a_row_that_is_too_long_leaves_its_time_to_shorter_ones(self):
        self.assertEqual(names(plan(self.ROWS, {}, 39)), ["a", "c"])
        self.assertEqual(names(plan(self.ROWS, {}, 40)), ["a", "b"])
        self.assertEqual(names(plan(self.ROWS, {"b": Entry("1", 5, "passed", "2026")}, 9)), ["b"])

    def test_a_row_that_keeps_failing_starves_no_other(self):
        record, ran = {}, []
        for night in range(6):
            row = plan(self.ROWS, record, 30)[0]
            record[row.name] = after_run(record.get(row.name, Entry()), row.name != "a", "1", 1800, str(night))
            ran.append(row.name)
        self.assertEqual(ran, ["a", "b", "c"] * 2)

    def test_a_failure_keeps_the_commit_and_the_minutes_of_the_last_pass(self):
        passed = after_run(Entry(), True, "abc", 61, "1")
        self.assertEqual(after_run(passed, False, "def", 9000, "2"), Entry("abc", 2, "failed", "2"))

    def test_the_record_is_read_as_it_was_written_without_rows_that_are_gone(self):
        record = {"a": Entry("abc", 2, "passed", "2026"), "b": Entry("-", 0, "failed", "2027")}
        self.assertEqual(parse_record(format_record({**record, "gone": record["a"]}, self.ROWS)), record)

    def test_the_real_rows_are_shell_and_their_record_can_be_read(self):
        rows = all_rows(ROOT)
        self.assertEqual(len(set(names(rows))), len(rows))
        subprocess.run(["bash", "-n"], input="\n".join(row.command for row in rows), text=True, check=True)
        parse_record((ROOT / RECORD).read_text())


class Runs(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "test").mkdir()
        (self.root / ".gitignore").write_text("/build/\n")
        self.git("init")
        self.commit()

    def git(self, *arguments):
        return subprocess.check_output(["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *arguments],
                                       cwd=self.root, text=True, stderr=subprocess.DEVNULL).strip()

    def commit(self, *files):
        for name in files:
            (self.root / name).write_text(name)
        self.git("add", ".")
        self.git("commit", "-m", "a commit")
        return self.git("rev-parse", "--short=12", "HEAD")

    def start(self, rows, *arguments):
        program = f"from tools.nightly.command import *; from tools.nightly.rows import *; exit(main(pathlib.Path('{self.root}'), {rows}))"
        child = subprocess.Popen([sys.executable, "-B", "-c", program, *arguments], cwd=ROOT, text=True,
                                 stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.addCleanup(lambda: (child.terminate(), child.wait(), child.stdout.close()))
        return child

    def check(self, child, code, *parts):
        output = child.communicate(timeout=50)[0]
        self.assertEqual(child.returncode, code, output)
        for part in parts:
            self.assertIn(part, output)

    def record(self):
        return parse_record((self.root / RESULTS).read_text()) if (self.root / RESULTS).exists() else {}

    def await_orphan(self):
        deadline = time.monotonic() + 30
        while not (self.root / "build/pid").exists() and time.monotonic() < deadline:
            time.sleep(0.02)
        return int((self.root / "build/pid").read_text())

    def test_a_failure_hides_no_later_row_and_each_has_its_log(self):
        commit = self.commit("source")
        self.check(self.start([BAD, GOOD]), 1, "exit code 3", "1 passed, 1 failed", "--only bad", "--record")
        self.assertEqual({name: (entry.passed_at, entry.result) for name, entry in self.record().items()},
                         {"bad": ("-", "failed"), "good": (commit, "passed")})
        self.assertEqual((self.root / LOGS / "bad.log").read_text(), "broken\n")

    def test_a_row_is_stale_after_a_change_of_the_sources_but_not_of_the_record(self):
        self.check(self.start([GOOD], "--minutes", "1"), 0, "1 passed")
        self.assertEqual(self.git("status", "--porcelain"), "")
        self.check(self.start([GOOD]), 0, "up to date: good", "0 passed")
        self.check(self.start([GOOD], "--record"), 0, f"Commit {RECORD}")
        self.commit()
        (self.root / RESULTS).unlink()
        self.check(self.start([GOOD]), 0, "up to date: good", "0 passed")
        self.check(self.start([GOOD], "--only", "g*"), 0, "1 passed")
        self.commit("source")
        self.check(self.start([GOOD], "--list"), 0, "1 commits ago", "runs")

    def test_a_later_run_of_another_clone_outranks_the_result_of_this_one(self):
        self.check(self.start([GOOD]), 0, "1 passed")
        (self.root / RECORD).write_text("good - 1 failed 9999-01-01T00:00:00\n")
        self.check(self.start([GOOD], "--record"), 0)
        self.assertEqual(parse_record((self.root / RECORD).read_text())["good"].result, "failed")

    def test_a_row_that_writes_its_page_of_results_is_recorded(self):
        pages = "docs/compatibility.md docs/internals/kubernetes-results.md"
        self.check(self.start([Row("results", f"mkdir -p docs/internals && touch {pages}", 1)]), 0, "1 passed")
        self.assertEqual(self.record()["results"].result, "passed")

    def test_a_commit_that_the_clone_lacks_is_stale(self):
        (self.root / RECORD).write_text("good 0123456789ab 1 passed 2026-01-01T00:00:00\n")
        self.check(self.start([GOOD], "--list"), 0, "not in this clone", "runs")

    def test_a_row_that_cannot_run_here_or_does_not_fit_never_counts_as_passed(self):
        rows = [Row("docker", "true", 1, (Need("Docker", "false"),)), Row("long", "true", 6)]
        self.check(self.start(rows, "--minutes", "5"), 0, "cannot run here: needs Docker: docker", "does not fit: long", "0 passed")
        self.check(self.start(rows, "--only", "docker"), 1, "needs Docker")
        self.assertEqual(self.record(), {})

    def test_nothing_is_recorded_of_a_work_tree_with_changes(self):
        self.check(self.start([Row("edits", "touch source", 1)]), 0, "not recorded")
        self.check(self.start([GOOD]), 2, "Commit or stash")
        self.check(self.start([GOOD], "--only", "good"), 0, "not recorded")
        self.commit()
        self.check(self.start([Row("commits", "touch new; git add .; git -c user.name=a -c user.email=a@localhost commit -m new", 1)]),
                   0, "not recorded")
        self.assertEqual(self.record(), {})

    def test_an_interrupted_run_keeps_what_passed_and_ends_its_processes(self):
        child = self.start([GOOD, SLOW, BAD])
        orphan = self.await_orphan()
        self.check(self.start([GOOD]), 2, "another run")
        child.send_signal(signal.SIGTERM)
        self.check(child, 130, "interrupted", "not reached: bad")
        self.assertEqual(list(self.record()), ["good"])
        stat = pathlib.Path(f"/proc/{orphan}/stat")
        self.assertTrue(not stat.exists() or ") Z" in stat.read_text())

    def test_a_row_that_hangs_fails(self):
        program = f"from tools.nightly.process import *; print(run('sleep 60', '.', pathlib.Path('{self.root}/log'), 0.1, 1), descendants())"
        self.assertIn("no end within 0 minutes []", subprocess.check_output([sys.executable, "-B", "-c", program], cwd=ROOT, text=True, timeout=50))

    def test_bad_input_names_the_next_step(self):
        self.check(self.start([GOOD], "--only", "god"), 2, "--list")
        self.check(self.start([GOOD], "--minutes", "0"), 2, "from 1 on")
        (self.root / RECORD).write_text("# a conflict\n<<<<<<< HEAD\n")
        self.check(self.start([GOOD]), 2, "line 2", "delete that line")


if __name__ == "__main__":
    unittest.main()
