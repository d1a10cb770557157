"""What ./dev nemesis demands of a cluster. If it demanded too little, its runs would pass in silence."""
import pathlib
import sys
import unittest

TESTS = pathlib.Path(__file__).resolve().parent.parent
sys.path += [str(TESTS / "faults"), str(TESTS / "integration")]
from damage import Segment  # noqa: E402
from stage import Condition, may_need_snapshot  # noqa: E402

GROWING = [set("abc"), set("abcd"), set("abce"), set("abcde")]


def promise(voters=(set("abc"),), cuts=(), **members):
    serving, of_each = Condition(list(voters), cuts=set(map(frozenset, cuts)), **{name: set(some) for name, some in members.items()}).promise()
    return f"{'each' if of_each else 'one'} of {''.join(sorted(serving))}" if serving else "nothing"


class PromiseTest(unittest.TestCase):
    def test_a_majority_serves_whatever_the_minority_does(self):
        self.assertEqual(promise(), "each of abc")
        for state in ({"away": "c"}, {"cuts": ["ac", "bc"]}, {"bad_log": "c"}, {"bad_store": "c"}, {"full": "c"}):
            self.assertEqual(promise(**state), "each of ab", state)

    def test_a_damaged_store_and_a_full_volume_cost_no_vote(self):
        self.assertEqual(promise(away="c", bad_store="b"), "each of a")
        self.assertEqual(promise(full="bc"), "each of a")
        self.assertEqual(promise(full="abc"), "one of abc")

    def test_some_member_serves_where_one_link_is_cut(self):
        self.assertEqual(promise(cuts=["ab"]), "one of abc")

    def test_a_leader_that_only_receives_no_large_packets_may_stay_beside_a_follower_without_clients(self):
        fault = {"narrow": [frozenset("ab"), frozenset("ac")], "narrow_inward": "a"}
        self.assertEqual(promise(**fault), "each of bc")
        self.assertEqual(promise(**fault, bad_store="b"), "one of abc")
        self.assertEqual(promise(**fault, unreachable="b"), "one of abc")
        self.assertEqual(promise(narrow=fault["narrow"], bad_store="b"), "each of c")

    def test_a_leader_that_neither_sends_nor_receives_large_packets_may_stay_only_if_it_has_no_clients_either(self):
        fault = {"narrow": [frozenset("ab"), frozenset("ac")], "narrow_inward": "a", "narrow_outward": "a"}
        self.assertEqual(promise(**fault, unreachable="ab"), "one of abc")
        for unreachable in ("", "a", "b"):
            self.assertEqual(promise(**fault, unreachable=unreachable), "each of bc", unreachable)

    def test_a_member_may_need_a_snapshot_only_if_it_lacks_entries_of_an_older_segment(self):
        def log(*spans):
            return [Segment(pathlib.Path(), number, 1, first, [], last) for number, (first, last) in enumerate(spans, 1)]
        donor = log((1, 100), (101, 150))
        self.assertTrue(may_need_snapshot(log((1, 99)), donor))
        for spans in ([(1, 100)], [(1, 60), (61, 120)], [(1, 100), (101, 0)], []):
            self.assertFalse(may_need_snapshot(log(*spans), donor), spans)

    def test_a_majority_must_be_one_in_each_configuration(self):
        self.assertEqual(promise(GROWING, joining="de"), "each of abc")
        self.assertEqual(promise(GROWING, joining="de", away="a"), "nothing")

    def test_nothing_without_a_majority_or_a_source_of_snapshots(self):
        for state in ({"away": "bc"}, {"away": "c", "bad_log": "b"}, {"away": "c", "bad_store": "b", "behind": "a"}):
            self.assertEqual(promise(**state), "nothing", state)
