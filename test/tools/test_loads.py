"""How bench/loads.py judges what it has measured."""
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "bench"))
from tables.markdown import render  # noqa: E402
from tables.results import Result, Run, compare_answers, run_of_load  # noqa: E402
from tables.rows import Row  # noqa: E402

ROW = Row("a load", must=2, aim=4, answer_bytes_min=100)


def result_of(*pairs, **options):
    return Result(ROW, "x", [{"ours": Run({"x": ours}), "etcd": Run({"x": etcd})} for ours, etcd in pairs], "etcd", **options)


def output_with(**changes):
    leader = {"pid": 1, "cpu_seconds": 1.0, "main_thread_seconds": 0.5, "thread_seconds": {"ww-net-0": 0.125, "ww-net-1": 0.25, "other": 0.1}}
    return {"completed": 1000, "missed": 0, "failed": 0, "unknown": 0, "dropped": 0, "connect_failures": 0, "first_error": "", "busy_seconds": 2,
            "cpu_seconds": 0.25, "latency_us": {"p50": 1, "p99": 2}, "answer_bytes": {"total": 100_000, "min": 100},
            "servers": [{"pid": 2, "cpu_seconds": 0.5}, leader], **changes}


class Judging(unittest.TestCase):
    def test_the_median_of_the_rounds_ratios_decides(self):
        self.assertEqual(result_of((10, 1), (3, 1), (100, 100), is_upper_bound=False).verdict(), "must")
        self.assertEqual(result_of((4, 1), is_upper_bound=False).verdict(), "aim")
        self.assertEqual(result_of((1, 1), is_upper_bound=False).verdict(), "missed")
        self.assertEqual(result_of((5, 100), is_ratio=False).verdict(), "missed")

    def test_one_failed_run_replaces_the_verdict_and_is_printed(self):
        result = result_of((9, 1), (9, 1), (9, 1), is_upper_bound=False)
        result.rounds[1]["etcd"] = Run(troubles=["no leader"])
        self.assertEqual(result.verdict(), "ERRORS")
        self.assertIn("round 2, etcd: no leader", render([result], "etcd"))

    def test_cpu_time_is_divided_among_threads_and_requests(self):
        run = run_of_load(ROW, output_with(), 1)
        self.assertEqual(run.troubles, [])
        expected = {"per_second": 500, "members_us": 1500, "main_us": 500, "network_us": 375, "other_us": 125, "followers_us": 500,
                    "generator_us": 250}
        self.assertEqual({name: run.figures[name] for name in expected}, expected)

    def test_wrong_answers_are_troubles(self):
        for changes in ({"unknown": 1}, {"dropped": 1}, {"missed": 1}, {"answer_bytes": {"total": 100_000, "min": 99}},
                        {"compactions": {"failed": 1}}, {"watch": {"events": 9, "seconds": 1, "event_bytes": 9, "missing": 1}}):
            self.assertTrue(run_of_load(ROW, output_with(**changes), 1).troubles, changes)
        for size, is_trouble in ((1010, False), (1100, True)):
            one = {"ours": Run({"answer_bytes": 1000}), "etcd": Run({"answer_bytes": size})}
            compare_answers(one)
            self.assertEqual(bool(one["ours"].troubles), is_trouble)
