"""The judge of ./dev clients-test. If it allowed too much, the table would pass in silence."""
import collections
import pathlib
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "clients"))
import table  # noqa: E402
from table import Losses, Run, failure_of, is_decided  # noqa: E402


def run(ours, etcds=(0, 0, 0), column="json"):
    cells = {name: (Losses(0, 0, 0), Losses(0, 0, 0)) for name in table.COLUMNS}
    return Run({**cells, column: (Losses(*ours), Losses(*etcds))})


def verdict(*runs):
    return (failure_of(runs) or "passed") if is_decided(runs) else "again"


class JudgeTest(unittest.TestCase):
    def test_everything_but_ok_is_a_loss(self):
        report = {"json/a": {"calls": ["ok", "no answer", ""], "watch": "silent", "lock": "ok"},
                  "json/b": {"calls": [], "watch": "ended", "lock": ""},
                  "json/c": {"calls": [], "watch": "", "lock": "the lease has expired"},
                  "node/a": {"calls": ["refused"], "watch": "ok", "lock": "ok"}}
        self.assertEqual(table.losses_of(report, "json"), (2, 2, 1))

    def test_calls_have_a_small_allowance(self):
        for column, etcds, most in (("json", 0, 3), ("json", 100, 113), ("node", 0, 3), ("node", 100, 125)):
            self.assertEqual(verdict(run((most, 0, 0), (etcds, 0, 0), column)), "passed")
            self.assertEqual(verdict(*[run((most + 1, 0, 0), (etcds, 0, 0), column)] * 2), f"{column} calls")

    def test_watches_and_locks_have_none_and_fewer_failed_calls_buy_none(self):
        self.assertEqual(verdict(*[run((0, 13, 5), (100, 12, 4))] * 2), "json locks, json watches")
        self.assertEqual(verdict(run((0, 13, 5), (0, 13, 5))), "passed")

    def test_a_cell_fails_if_the_same_measure_is_worse_twice(self):
        first = run((0, 1, 0))
        self.assertEqual(verdict(first), "again")
        self.assertEqual(verdict(first, run((9, 2, 0))), "json watches")
        for second in (run((0, 0, 0)), run((9, 0, 0)), run((0, 1, 0), column="node")):
            self.assertEqual(verdict(first, second), "passed")

    def test_a_run_without_a_result_proves_nothing(self):
        void, bad = Run(error="late"), run((0, 1, 0))
        self.assertEqual([verdict(void), verdict(bad, void), verdict(void, bad)], ["again"] * 3)
        self.assertEqual([verdict(void, void), verdict(void, bad, void)], ["late"] * 2)
        self.assertEqual(verdict(bad, void, bad), "json watches")
        self.assertEqual(verdict(void, run((0, 0, 0))), "passed")

    def test_a_crash_gets_no_second_run(self):
        self.assertEqual(verdict(Run(error="member 0 has ended", is_crash=True)), "member 0 has ended")

    def test_the_table_shows_both_systems_and_every_run(self):
        text = table.render({"bad": [run((0, 2, 0), (7, 1, 0))] * 2, "once": [run((9, 0, 0)), Run(error="late"), run((0, 0, 0))]})
        self.assertEqual([text.count(part) for part in ("0/2/0 : 7/1/0 FAIL", "9/0/0 : 0/0/0 ?", "again")], [2, 1, 3])

    def test_rows_have_names_of_their_own(self):
        self.assertEqual(len({row.name for row in table.ROWS}), len(table.ROWS))


class ScheduleTest(unittest.TestCase):
    SHORT, LONG = table.Row("short", "none", 20), table.Row("long", "outage", 300)
    DELAY, OTHER_DELAY = table.Row("delay", "delay", 30), table.Row("other-delay", "slow-then-stop", 30)
    VOID, WORSE = table.Row("void", "outage", 600), table.Row("worse", "outage", 40)

    def next_row(self, waiting, running=(), jobs=5):
        results = collections.defaultdict(list, void=[Run(error="late")], worse=[run((0, 1, 0))])
        return table.next_row(waiting, running, results, jobs)

    def test_delays_begin_first_and_then_the_longest_row(self):
        self.assertEqual(self.next_row([self.SHORT, self.LONG, self.DELAY]), self.DELAY)
        self.assertEqual(self.next_row([self.SHORT, self.LONG]), self.LONG)

    def test_no_more_rows_run_than_there_are_jobs(self):
        self.assertIsNone(self.next_row([self.SHORT], [self.LONG], jobs=1))

    def test_one_job_in_five_delays_packets(self):
        self.assertEqual(self.next_row([self.DELAY, self.SHORT], [self.OTHER_DELAY]), self.SHORT)
        self.assertIsNone(self.next_row([self.DELAY], [self.OTHER_DELAY]))
        self.assertEqual(self.next_row([self.DELAY], [self.OTHER_DELAY], jobs=10), self.DELAY)
        self.assertEqual(self.next_row([self.DELAY], jobs=1), self.DELAY)

    def test_a_row_without_a_result_is_repeated_alone_at_the_end(self):
        self.assertEqual(self.next_row([self.VOID, self.SHORT]), self.SHORT)
        self.assertIsNone(self.next_row([self.VOID], [self.SHORT]))
        self.assertEqual(self.next_row([self.VOID]), self.VOID)
        self.assertIsNone(self.next_row([self.SHORT], [self.VOID]))

    def test_a_worse_row_is_repeated_beside_others(self):
        self.assertEqual(self.next_row([self.WORSE], [self.SHORT]), self.WORSE)


if __name__ == "__main__":
    unittest.main()
