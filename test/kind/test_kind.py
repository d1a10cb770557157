#!/usr/bin/env python3
"""What the suites on Kubernetes decide without a cluster."""
import contextlib
import dataclasses
import io
import json
import math
import pathlib
import sys
import time
import unittest
from unittest import mock

sys.dont_write_bytecode = True
sys.path.insert(1, str(pathlib.Path(__file__).resolve().parent / "suites"))
import apiserver_load  # noqa: E402
import bench  # noqa: E402
import discovery  # noqa: E402
import examples  # noqa: E402
import loads  # noqa: E402
import members  # noqa: E402
import readme  # noqa: E402
import report  # noqa: E402
import steps  # noqa: E402
from bars import Bar, Scenario  # noqa: E402
from bench_faults import refusal  # noqa: E402
from bench_setups import first_notice, reason_in  # noqa: E402
from bench_speed import ratios  # noqa: E402
from kube import Failure, Kube, Skip  # noqa: E402
from release import CHART  # noqa: E402
from writer import Writer  # noqa: E402

PUT = {"seconds": 10.0, "completed": 997, "failed": 1, "unknown": 1, "dropped": 1, "per_second": 99.7, "latency_us": {"p50": 400.0, "p99": 900.0},
       "gaps": [{"start_s": 4.0, "ms": 180.0}, {"start_s": 1.0, "ms": 90.0}, {"start_s": 7.0, "ms": 12.0}],
       "started_unix_ms": 1_000_000, "first_error": "refused"}
# For every bar, a value that meets it and the nearest one that misses it.
SIDES = {
    "install": {"first_write_s": (10, 10.1), "clusters": (1, 2), "warnings": (0, 1), "leftovers": (0, 1)},
    "latency": {"ratio": (0.99, 1)}, "throughput": {"ratio": (1.01, 1)}, "openloop": {"ratio": (0.99, 1)}, "profile": {},
    "graceful": {"gap_ms": (100, 100.1), "lost": (0, 1)}, "hard": {"gap_ms": (300, 300.1), "lost": (0, 1)},
    "rolling": {"failed_percent": (0.03, 0.0301), "lost": (0, 1)},
    "volume": {"follower_s": (60, 60.1), "leader_s": (60, 60.1), "lost": (0, 1)},
    "scale": {"leftovers": (0, 1), "without_quorum": (0, 1), "lost": (0, 1)},
    "everyone": {"gap_s": (10, 10.1), "same_cluster": (1, 0), "lost": (0, 1)},
    "apiserver": {"not_served": (0, 1), "lost": (0, 1)},
    "diskfull": {"refused": (1, 0), "reads": (3, 2), "ready": (3, 2), "recovered_s": (30, 30.1), "restarts": (0, 1)},
    "reactor": {"on_io_uring": (3, 2), "on_epoll": (3, 2), "ratio": (0.7, 0.69)},
    "discovery": {"kubernetes_noticed_s": (1, 1.1), "dns_noticed_s": (35, 35.1), "kubernetes_joined_s": (60, 60.1), "dns_joined_s": (60, 60.1),
                  "file_joined_s": (60, 60.1)}}


class Examples(unittest.TestCase):
    @mock.patch("examples.is_stand_in", lambda image: False)
    def test_the_guide_is_applied_as_it_is(self):
        for name in ("dns", "kubernetes", "file", "file-kubectl"):
            self.assertEqual(examples.OPTIONS[name].manifest(), ((examples.MANIFESTS / f"{name}.yaml").read_text(), ""))

    @mock.patch("examples.is_stand_in", lambda image: True)
    def test_every_change_is_named(self):
        for name, added, named in (("file-kubectl", "imagePullPolicy: IfNotPresent", "imagePull"), ("volumes", "volumeClaimTemplates", "volume")):
            text, change = examples.OPTIONS[name].manifest()
            self.assertIn(added, text)
            self.assertIn(named, change)
        self.assertEqual(examples.OPTIONS["file"].manifest()[1], "")  # its tag is not "latest"
        self.assertRaises(Failure, examples.with_volumes, "kind: Other\n")

    def test_a_step_brings_what_it_needs(self):
        for option, only, wanted in (("dns", [], discovery.STEPS), ("volumes", [], discovery.SHORT), ("file", ["dns/pod"], []),
                                     ("dns", ["dns/pod"], ["form", "load", "pod", "verify"]), ("dns", ["dns/all"], ["form", "all"]),
                                     ("volumes", ["volumes/all"], ["form", "load", "verify", "all"])):
            self.assertEqual(discovery.plan(option, only), list(wanted))
        self.assertRaises(Failure, discovery.plan, "dns", ["dns/nothing"])


def pod(ready="True", **metadata):
    return {"metadata": metadata, "status": {"conditions": [{"type": "Ready", "status": ready}],
                                             "containerStatuses": [{"state": {"running": {"startedAt": "1970-01-01T00:00:05Z"}}}]}}


class Membership(unittest.TestCase):
    statuses = {f"ww-{i}": {"header": {"cluster_id": "7", "member_id": f"1{i}"}, "leader": "11"} for i in range(3)}
    whole = members.sample_of(dict.fromkeys(statuses, pod()), statuses, [{"ID": f"1{i}"} for i in range(3)])

    def test_every_flaw_is_seen_and_shown(self):
        self.assertTrue(self.whole.is_whole(3) and not self.whole.is_whole(4))
        self.assertEqual(str(self.whole), "pods 0 1 2, voters 0 1 2, leader 1")
        two = ["ww-0", "ww-1"]
        for flaw, shown in (({"ready": two}, "not ready 2"), ({"following": two}, "without a leader 2"), ({"voters": two}, "voters 0 1,"),
                            ({"clusters": ["7", "8"]}, "CLUSTERS 7 8"), ({"leader": None}, "")):
            sample = dataclasses.replace(self.whole, **flaw)
            self.assertFalse(sample.is_whole(3), flaw)
            self.assertIn(shown, str(sample))

    def test_a_voter_that_a_new_member_has_replaced_does_not_count(self):
        listed = [{"ID": "10"}, {"ID": "11"}, {"ID": "old", "name": "ww-2"}, {"ID": "12", "name": "ww-2", "isLearner": True}]
        sample = members.sample_of(dict.fromkeys(self.statuses, pod()), self.statuses, listed)
        self.assertFalse(sample.is_whole(3))
        self.assertFalse(dataclasses.replace(sample, following=["ww-0", "ww-2"]).has_quorum())

    def test_a_quorum_needs_a_majority_of_the_listed_voters(self):
        self.assertTrue(dataclasses.replace(self.whole, following=["ww-0", "ww-2"]).has_quorum())
        self.assertFalse(dataclasses.replace(self.whole, following=["ww-0", "ww-3"], learners=["ww-3"]).has_quorum())
        self.assertFalse(members.sample_of({}, {}, []).has_quorum())

    def test_pods(self):
        self.assertEqual([members.is_ready(one) for one in (pod(), pod(ready="False"), pod(deletionTimestamp="now"))], [True, False, False])
        self.assertEqual([members.started_at(one) for one in (pod(), {"status": {}})], [5, None])


def log_of(*results):
    return "a line of stderr\n" + "".join(f"== result\n{json.dumps(result)}\n" for result in results)


class Loads(unittest.TestCase):
    def test_whatever_was_not_acknowledged_was_not_served(self):
        seen = loads.read_puts(log_of(PUT, {"lost_count": 2}), is_checked=True)
        self.assertEqual([seen[key] for key in ("operations", "not_served", "lost", "p50")], [1000, 3, 2, 400])
        self.assertIsNone(loads.read_puts(log_of(PUT), is_checked=False)["lost"])

    def test_what_is_no_result_is_refused(self):
        incomplete = [log_of({**PUT, key: None}, {"lost_count": 0}) for key in ("failed", "latency_us", "gaps", "started_unix_ms")]
        for log in ("sh: not found\n", "== result\nnot JSON\n", log_of([1]), log_of(PUT), log_of(PUT, {}), log_of(PUT)[:-20], *incomplete):
            with self.subTest(log[:60]), self.assertRaises(Failure):
                loads.read_puts(log, is_checked=True)
        self.assertIn('echo "== result"', (loads.FILES / "puts.sh").read_text())

    def test_a_gap_counts_when_it_had_not_ended_before(self):
        self.assertEqual([loads.longest_gap_ms(PUT, since) for since in (0, 1_004_100, 1_004_181, 1_009_000)], [180, 180, 12, 12])
        self.assertEqual(loads.longest_gap_ms({**PUT, "completed": 0, "gaps": []}, 0), 10_000)

    def test_a_load_may_run_in_a_restricted_namespace(self):
        kube = mock.Mock()
        Kube.start_pod(kube, "load", "image", ["sh"])
        spec = kube.apply.call_args.args[0]["spec"]
        self.assertLessEqual({"runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}}.items(), spec["securityContext"].items())
        self.assertEqual(spec["containers"][0]["securityContext"], {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}})


class Benchmark(unittest.TestCase):
    def test_each_bar_is_met_and_missed_where_it_should_be(self):
        self.assertEqual({name: set(one.bars) for name, one in bench.SCENARIOS.items()}, {name: set(keys) for name, keys in SIDES.items()})
        for name, scenario in bench.SCENARIOS.items():
            for key, bar in scenario.bars.items():
                self.assertEqual([bar.is_met(value) for value in SIDES[name][key]], [True, False], f"{name}: {key}")

    def test_what_was_not_measured_is_missed(self):
        self.assertFalse(any(map(Bar("x", "at most", 1).is_met, (None, math.nan, "0", True))))

    @mock.patch.dict("os.environ", CI="")
    def test_a_scenario_ends_alone_and_what_it_measured_stays(self):
        """Each case: the value that the scenario sets, how it ends, what the report calls missed, and what is printed."""
        ended = "the scenario runs to its end"
        for value, end, missed, printed in ((1, None, [], "ok "), (2, None, ["a: at most 1"], "MISSED"), (2, Skip("not here"), [], "not here"),
                                            (1, Failure("the cause"), [ended], "the cause"), (1, KeyError(), [ended], "KeyError"),
                                            (1, lambda: time.sleep(30), [ended], "not finished within 1 s")):
            def run(subject):
                subject.values["a"] = value
                mock.Mock(side_effect=end)()
            subject, figures = mock.Mock(), mock.Mock()
            with self.subTest(printed), contextlib.redirect_stdout(io.StringIO()) as output:
                self.assertEqual(bench.run_scenario(subject, figures, "x", Scenario("X", run, 1, {"a": Bar("a", "at most", 1)})), bool(missed))
                self.assertEqual([row["Figure"] for call in figures.add.call_args_list for row in call.args[1]["Speed and set-up"]], missed)
                self.assertEqual(subject.recover.called, ended in missed)
                self.assertIn(printed, output.getvalue())

    def test_other_suites_end_at_a_failure_and_in_ci_at_a_skip(self):
        functions = {"a": mock.Mock(side_effect=Skip()), "b": mock.Mock(side_effect=Failure()), "c": mock.Mock()}
        for ci, last in (("", "b"), ("true", "a")):
            with mock.patch.dict("os.environ", CI=ci), contextlib.redirect_stdout(io.StringIO()):
                self.assertEqual(steps.run_in_order("x", {name: (one, 5) for name, one in functions.items()}, None, str), last)
        functions["c"].assert_not_called()

    def test_scenarios_are_chosen_by_name(self):
        self.assertEqual(bench.chosen([]), bench.SCENARIOS)
        self.assertEqual(list(bench.chosen(["hard", "latency"])), ["latency", "hard"])
        self.assertRaises(Failure, bench.chosen, ["nothing"])

    def test_ratios_are_taken_within_a_round(self):
        self.assertEqual(ratios([{"x": 1}, {"x": 30}, {"x": 1}], [{"x": 2}, {"x": 10}, {"x": 0}], "x"), [0.5, 3])
        self.assertEqual([report.spread([1, 3, 2], "ms"), report.spread([2.5], "s", 1)], ["2 ms (1 to 3)", "2.5 s"])

    def test_etcd_is_what_every_node_holds(self):
        def node(*names):
            return {"status": {"images": [{"names": list(names)}, {"names": None}]}}
        held = ("a.example/etcd:3.6.5-0", "a.example/etcd@sha256:00", "a.example/etcd-backup:1")
        self.assertEqual(bench.find_etcd_image([node(*held), node(held[0], "a.example/etcd:3.6.6-0")]), held[0])
        for nodes in ([node(*held), node()], [node(held[2])], []):
            self.assertRaises(Failure, bench.find_etcd_image, nodes)

    def test_etcd_has_the_shape_of_the_chart(self):
        etcd, values = bench.ETCD_MANIFEST.read_text(), (CHART / "values.yaml").read_text()
        for line in ("requests: {cpu: 100m, memory: 256Mi}", "terminationGracePeriodSeconds: 60", "minReadySeconds: 10",
                     "fsGroupChangePolicy: OnRootMismatch"):
            self.assertTrue(line in etcd and line in values, line)
        self.assertEqual(etcd.count('"IMAGE"'), 1)
        self.assertIn("podManagementPolicy: Parallel", etcd)

    def test_what_logs_say(self):
        line = '{{"ts":"1970-01-01T00:00:0{}.250Z","level":"info","component":"discovery","msg":"dns: 3 candidates: a-0, a-1{}"}}'
        lines = ["no JSON", line.format(1, ""), line.format(2, "; found under names guessed from the own one: a-3"), line.format(3, ", a-3")]
        self.assertEqual([first_notice(lines, "a-3"), first_notice(lines[:3], "a-3")], [3.25, None])
        self.assertEqual([reason_in(lines), reason_in([*lines, '{"reactor_reason":"seccomp"}'])], ["no reason in its log", "seccomp"])

    def test_a_refusal_is_an_answer(self):
        for answers, wanted in (([(200, "")] * 2, None), ([(503, "no endpoints"), (None, "")], None), ([(200, ""), (429, "full")], "429 full")):
            self.assertEqual(refusal(mock.Mock(put=mock.Mock(side_effect=answers)), ["a", "b"]), wanted)


class Recording(unittest.TestCase):
    def test_rows_are_replaced_in_place_and_a_run_stays_while_a_row_names_it(self):
        def page(figures, runs):
            return f"## T\n\nMethod.\n\n| Key | Seen | Commit |\n| --- | --- | --- |\n{figures}\n## Runs\n\n| Commit |\n| --- |\n{runs}"
        old = page("| a | 1 | c1 |\n| a | 2 | c1 |\n| b | 3 | c1 |\n", "| c1 |\n")
        new = report.recorded(old, "Key", "a", {"T": [{"Seen": 4}]}, {"Commit": "c2"})
        self.assertEqual(new, page("| a | 4 | c2 |\n| b | 3 | c1 |\n", "| c1 |\n| c2 |\n"))
        self.assertEqual(report.recorded(new, "Key", "b", {"T": []}, {"Commit": "c2"}), page("| a | 4 | c2 |\n", "| c2 |\n"))

    def test_the_page_has_the_tables_that_suites_write(self):
        page = report.PAGE.read_text()
        for heading in ("Speed and set-up", "Faults", "Example manifests", report.RUNS):
            self.assertEqual(report.change_table(page, heading, list), page)


class AcknowledgedWrites(unittest.TestCase):
    def test_a_lost_or_changed_write_fails_and_an_unanswered_one_does_not(self):
        def stored(name, revision, value):
            return {"metadata": {"name": name, "resourceVersion": revision}, "data": {"value": value}}
        written = stored("a", "7", "x")
        acknowledged = {"a": apiserver_load.fingerprint(written["metadata"], "x")}
        apiserver_load.check_stored(acknowledged, [written, stored("b", "8", "y")])
        for objects in ([], [stored("a", "7", "y")], [stored("a", "8", "x")], [written, stored("b", "7", "y")]):
            with self.subTest(objects), self.assertRaises(Failure):
                apiserver_load.check_stored(acknowledged, objects)

    def test_a_failed_write_that_is_there_makes_up_for_no_lost_one(self):
        chart = mock.Mock()
        writer = Writer(chart)
        chart.kubectl().stdout = "written 1\nfailed 2: no answer\nwritten 3\n"
        chart.exec().stdout = f"{writer.prefix}1\n{writer.prefix}3\n"
        writer.check_nothing_lost()
        chart.exec().stdout = f"{writer.prefix}1\n{writer.prefix}2\n"
        self.assertRaises(Failure, writer.check_nothing_lost)


class Readme(unittest.TestCase):
    EXPORT = "export KUBECONFIG=$PWD/.run/kind/kubeconfig"

    def test_the_first_commands_change_only_for_a_build_and_for_another_cluster(self):
        self.assertEqual(readme.preparation(None, False), ["./dev image", self.EXPORT, "./dev kind up"])
        self.assertEqual(readme.preparation("a b", True), ["./dev image --from-build 'a b'", "./dev kind up"])

    def test_the_sections_have_the_commands_that_the_steps_take(self):
        self.assertRegex(readme.blocks_of("Install")[0][-1], "^helm install ww ")
        self.assertRegex(readme.blocks_of("Use")[0][-1], r"^kubectl port-forward \S+ \d+:\d+$")
        self.assertRegex(readme.blocks_of("Change the number of members")[0][0], "^helm upgrade .* values.yaml$")
        self.assertEqual(readme.blocks_of("Uninstall")[0], ["helm uninstall ww"])


if __name__ == "__main__":
    unittest.main()
