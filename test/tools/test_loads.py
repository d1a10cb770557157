"""How ./dev bench runs its rounds, judges them and writes its pages. No server runs here."""
import contextlib
import io
import itertools
import math
import pathlib
import random
import re
import shutil
import sys
import tempfile
import unittest
import unittest.mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "bench"))
import loads  # noqa: E402
from tables import markdown, rounds  # noqa: E402
from tables.clusters import Cluster, Failed, Setup, System  # noqa: E402
from tables.load import Load  # noqa: E402
from tables.results import PER_SECOND, ROUNDS_MIN, Peer, Result, Row, Run, Topic, compare_answers, interval_of  # noqa: E402
from tables.rows import TOPICS, damage, store  # noqa: E402

PAGE_WORDS_MAX = 1500
LOAD = Load("", answer_bytes_min=100)


def result_of(*pairs, figure=PER_SECOND, peer="etcd", **options):
    row = Row("a load", Setup(), LOAD, figure, must=2, aim=4 if figure == PER_SECOND else 1, **options)
    return Result(row, [{"ours": Run({figure: ours}), peer: Run({figure: other})} for ours, other in pairs])


def rendered(*results):
    return markdown.render([Topic("Loads", [result.row for result in results])], results, results[0].peer == "before")


def output_with(**changes):
    leader = {"pid": 1, "cpu_seconds": 1.0, "main_thread_seconds": 0.5, "thread_seconds": {"ww-net-0": 0.125, "ww-net-1": 0.25, "other": 0.1}}
    return {"completed": 1000, "missed": 0, "failed": 0, "unknown": 0, "dropped": 0, "connect_failures": 0, "first_error": "", "busy_seconds": 2,
            "cpu_seconds": 0.25, "latency_us": {"p50": 1, "p99": 2}, "answer_bytes": {"total": 100_000, "min": 100},
            "servers": [{"pid": 2, "cpu_seconds": 0.5}, leader], **changes}


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.said = self.enterContext(contextlib.redirect_stderr(io.StringIO()))


class Judging(Case):
    def test_the_median_of_the_rounds_ratios_decides(self):
        self.assertEqual(result_of((10, 1), (3, 1), (100, 100)).verdict(), "must")
        self.assertEqual(result_of((4, 1)).verdict(), "aim")
        self.assertEqual(result_of((1, 1)).verdict(), "missed")
        self.assertEqual(result_of((5, 100), figure="ms").verdict(), "aim")
        self.assertEqual(result_of((5, 100), figure="ms", is_absolute=True).verdict(), "missed")

    def test_the_ratio_on_the_page_is_that_of_the_two_figures_beside_it(self):
        self.assertIn("| 10.0 | 4.00 | 2.50 (0.75 to 10.0) |", markdown.page_table([result_of((10, 1), (3, 4), (100, 100), figure="ms")]))

    def test_one_failed_run_replaces_the_verdict_and_is_printed(self):
        result = result_of((9, 1), (9, 1), (9, 1))
        result.rounds[1]["etcd"] = Run(troubles=["no leader"])
        self.assertEqual(result.verdict(), "ERRORS")
        self.assertIn("round 2, etcd: no leader", rendered(result))

    def test_cpu_time_is_divided_among_threads_and_requests(self):
        run = LOAD.run_of(output_with(), 1)
        self.assertEqual(run.troubles, [])
        expected = {"per_second": 500, "members_us": 1500, "main_us": 500, "network_us": 375, "other_us": 125, "followers_us": 500,
                    "generator_us": 250}
        self.assertEqual({name: run.figures[name] for name in expected}, expected)
        self.assertEqual(Load("", lead_seconds=2).run_of(output_with(), 1).figures["members_us"], 750)

    def test_wrong_answers_are_troubles(self):
        for changes in ({"unknown": 1}, {"dropped": 1}, {"missed": 1}, {"answer_bytes": {"total": 100_000, "min": 99}},
                        {"compactions": {"failed": 1}}, {"watch": {"events": 9, "seconds": 1, "event_bytes": 9, "missing": 1}}):
            self.assertTrue(LOAD.run_of(output_with(**changes), 1).troubles, changes)
        for size, is_trouble in ((1010, False), (1100, True)):
            one = {"ours": Run({"answer_bytes": 1000}), "etcd": Run({"answer_bytes": size})}
            compare_answers(one)
            self.assertEqual(bool(one["ours"].troubles), is_trouble)


class Noise(Case):
    def test_one_in_a_hundred_equally_likely_outcomes_is_marked_at_most(self):
        """Between equal builds each round favours either side. Wilcoxon's tables allow rank sums up to 0, 3 and 7 for these rounds."""
        for count, marked in ((8, 2), (10, 10), (12, 38)):
            intervals = [interval_of([math.exp(sign * (rank + 100) / 1000) for rank, sign in enumerate(signs)])
                         for signs in itertools.product((-1, 1), repeat=count)]
            self.assertEqual(sum(not low <= 1 <= high for low, high in intervals), marked)

    def test_the_verdict_has_the_direction_of_the_figure(self):
        lower = [(90 + i, 100) for i in range(ROUNDS_MIN)]
        self.assertEqual(result_of(*lower, peer="before").verdict(), "loss")
        self.assertEqual(result_of(*lower, peer="before", figure="ms").verdict(), "gain")
        self.assertEqual(result_of(*(pair[::-1] for pair in lower), peer="before").verdict(), "gain")
        self.assertEqual(result_of(*lower[1:], (101, 100), peer="before").verdict(), "within noise")
        self.assertEqual(result_of(*lower[1:], peer="before").verdict(), "too few rounds")

    def test_one_disturbed_round_hides_no_loss(self):
        self.assertEqual(result_of(*((80 + i, 100) for i in range(14)), (900, 100), peer="before").verdict(), "loss")

    def test_a_loss_that_each_row_hides_shows_in_their_mean(self):
        results = [result_of(*((97 * (1.2, 1 / 1.2)[(i + row) % 2], 100) for i in range(10)), peer="before") for row in range(2)]
        self.assertEqual([result.verdict() for result in results], ["within noise"] * 2)
        self.assertIn("| geometric mean of the rates |  |  | 0.97 (0.97 to 0.97) | **loss** |", rendered(*results))


class Rounds(Case):
    def setUp(self):
        super().setUp()
        self.enterContext(unittest.mock.patch.object(rounds, "await_quiet"))
        self.enterContext(unittest.mock.patch("os.sync"))
        self.turns = []

    def step(self, cluster):
        self.turns.append(cluster)
        return Run({"a": 1, "b": 2})

    def measure(self, rows, *words):
        options, _ = loads.parse(["--data-dir", str(self.folder), *words])
        options.systems = {name: System(name, pathlib.Path(name)) for name in ("ours", "before", "etcd")}
        results = list(rounds.measure(rows, options))
        self.assertEqual(list(self.folder.iterdir()), [])
        return results

    def test_rows_share_runs_and_the_contenders_take_turns_in_a_random_order(self):
        setup = Setup(members=0)
        results = self.measure([Row(figure, setup, self.step, figure) for figure in "ab"], "--rounds", "40")
        self.assertEqual([result.values("etcd") for result in results], [[1] * 40, [2] * 40])
        names = [cluster.system.name for cluster in self.turns]
        self.assertEqual(set(zip(names[::2], names[1::2])), {("ours", "etcd"), ("etcd", "ours")})
        self.assertEqual((len(self.turns), len(set(self.turns))), (80, 2))

    def test_an_earlier_build_replaces_the_peer_and_each_round_has_new_clusters(self):
        result, = self.measure([Row("a", Setup(members=0), self.step, "a", peer=Peer("calm", self.fail))], "--before", "old")
        self.assertEqual((result.peer, result.verdict(), len(set(self.turns))), ("before", "within noise", 20))

    def test_a_failure_costs_only_its_own_row(self):
        def refuse(_):
            raise Failed("no disk")

        parts = ((Setup(members=0, prepare=refuse), self.step), (Setup(members=0), refuse), (Setup(members=0), self.step))
        results = self.measure([Row("a", setup, step, "a") for setup, step in parts])
        self.assertEqual([result.verdict() for result in results], ["ERRORS", "ERRORS", ""])
        self.assertIn("no disk", results[0].troubles()[0])

    def test_options_that_cannot_work_are_refused(self):
        for words in ("--rounds 0", "--seconds nan", "--only (", "--only no-such-row", "--record --only put", "--before-flag --x"):
            with self.assertRaises(SystemExit, msg=words):
                loads.parse(words.split())


class Repair(Case):
    def test_a_run_waits_until_the_replaced_store_is_gone(self):
        """Otherwise the next bit is flipped in a table that no member reads."""
        cluster = self.enterContext(Cluster(System("ours", self.folder), Setup(), unittest.mock.Mock(data_dir=self.folder)))
        replaced = cluster.data_dir(1) / "store"
        for folder in (*(cluster.data_dir(member) / "store-1" for member in range(3)), replaced):
            folder.mkdir(parents=True)
            (folder.parent / "store.current").touch()
        sleeps = itertools.count()
        with unittest.mock.patch("time.sleep", lambda _: next(sleeps) == 5 and shutil.rmtree(replaced)):
            damage.await_idle_stores(cluster)
        self.assertFalse(replaced.exists())


class Page(Case):
    def record(self, broken=""):
        """The page and the README after a run of all their rows, in which each figure of ours is about three times the peer's."""
        options, rows = loads.parse(["--record"])
        options.systems = {"etcd": System("etcd", pathlib.Path("etcd"))}
        draw = random.Random(1)
        results = [Result(row, [{turn.contender: Run({row.figure: draw.uniform(1, 1.01) * (3000 if turn.contender == "ours" else 1000),
                                                      "members_us": 7}, ["failed"] if row.name == broken else [])
                                 for turn in rounds.turns_of(row, options)} for _ in range(5)]) for row in rows]
        copies = {"PAGE": self.folder / "page", "README": self.folder / "readme"}
        for name, copy in copies.items():
            copy.write_text(getattr(loads, name).read_text())
        with unittest.mock.patch.multiple(loads, **copies, output_of=lambda *_: "etcd Version: 3.7.3\n"):
            loads.record("0123abcd", "Machine: a small one.", results, options)
        return [copy.read_text() for copy in copies.values()]

    def test_the_page_is_short_and_has_no_targets_today_and_after_a_recording(self):
        for text in (loads.PAGE.read_text(), self.record()[0]):
            self.assertLessEqual(len(text.split()), PAGE_WORDS_MAX)
            self.assertNotRegex(text, "missed|target|[≤≥]")

    def test_a_recording_replaces_the_figures_and_keeps_the_rest(self):
        page, readme = self.record()
        self.assertEqual(markdown.with_part(page, ""), markdown.with_part(loads.PAGE.read_text(), ""))
        self.assertEqual(markdown.with_headlines(readme, "etcd", []), markdown.with_headlines(loads.README.read_text(), "etcd", []))
        self.assertEqual(page.count("One run at commit"), 1)
        self.assertIn("commit `0123abcd`, beside etcd 3.7.3. Machine: a small one.", page)
        self.assertRegex(page, r"\| put, 64 × 1 \| 3,0\d0 \| 1,0\d0 \| [23]\.\d\d \(2\.9\d to 3\.0\d\) \| 7.00 \| 7.00 \|")
        self.assertIn("1,000,000 keys", page)
        self.assertEqual([f"## {topic.name}\n" in page for topic in TOPICS],
                         [topic.name not in ("Large cluster in detail", "Steady", "Zones", "Floods", "Sick members", "Undo", "Size", "Cold and long",
                                             "Internals")
                          for topic in TOPICS])
        self.assertIn("| Whitewater | etcd 3.7.3 |", readme)
        self.assertEqual(len(re.findall(r"\| 3,0\d0 \| 1,0\d0 \|\n", readme)), len(markdown.HEADLINES))

    def test_no_figure_of_ours_stands_in_the_column_of_etcd(self):
        tables = re.findall(r"(?:^\|.*\n)+", self.record()[0], re.MULTILINE)
        head, = (table.splitlines()[0] for table in tables if "ten times the keys" in table)
        self.assertEqual(f"|  | Whitewater | {store.TENFOLD_START.peer.name} | ratio (range) |", head)

    def test_a_row_with_errors_is_not_recorded(self):
        page, readme = self.record(broken="put, 64 x 1")
        self.assertNotIn("| put, 64 × 1 |", page)
        self.assertIn("| Puts a second, on 64 connections | | |", readme)

    def test_a_page_without_the_marks_is_refused(self):
        self.assertRaises(ValueError, markdown.with_part, "# Performance\n", "figures")
        self.assertRaises(ValueError, markdown.with_headlines, "# Whitewater\n", "etcd", [])
