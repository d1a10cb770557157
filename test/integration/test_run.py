"""The scenarios' network threads, their order, their tiers, and how many run at once."""
import unittest

import admission
import scenario


class Choices(unittest.TestCase):
    names = list(scenario.all_scenarios())

    def test_two_commits_run_each_scenario_with_network_threads_and_without(self):
        commit = scenario.commit_number()
        self.assertGreater(commit, 0)
        for name in self.names:
            self.assertEqual({scenario.threads_for(name, commit), scenario.threads_for(name, commit + 1)}, {0, 2})
        self.assertAlmostEqual(sum(scenario.threads_for(name, commit) > 0 for name in self.names) / len(self.names), 0.5, delta=0.15)

    def test_the_longest_scenarios_exist(self):
        self.assertLessEqual(set(scenario.LONGEST), set(self.names))

    def test_the_first_tier_names_scenarios_that_exist_and_no_subject_twice(self):
        self.assertLessEqual(set(scenario.first_tier()), set(self.names))
        self.assertEqual(len({name.partition(".")[0] for name in scenario.first_tier()}), len(scenario.first_tier()))


class Admissions(unittest.TestCase):
    def setUp(self):
        self.seconds, self.spare, self.all = 0, 0, 0
        self.gate = admission.Admission(admission.ALWAYS_AT_ONCE + 2, lambda: (self.spare, self.all), lambda: self.seconds)

    def pass_a_second(self, spare):
        self.seconds, self.spare, self.all = self.seconds + 1, self.spare + spare, self.all + 100

    def test_a_busy_machine_runs_few_scenarios_but_never_none(self):
        self.pass_a_second(spare=10)
        self.assertTrue(self.gate.allows(admission.ALWAYS_AT_ONCE - 1))
        self.assertFalse(self.gate.allows(admission.ALWAYS_AT_ONCE))

    def test_spare_processors_admit_one_scenario_for_each_sample_up_to_the_jobs(self):
        for running, is_allowed in enumerate((True, True, False), admission.ALWAYS_AT_ONCE):
            self.pass_a_second(spare=90)
            self.assertEqual(self.gate.allows(running), is_allowed)
            self.assertFalse(self.gate.allows(running))

    def test_an_idle_past_does_not_count(self):
        self.pass_a_second(spare=100)
        self.assertFalse(self.gate.allows(admission.ALWAYS_AT_ONCE + 2))
        self.pass_a_second(spare=0)
        self.assertFalse(self.gate.allows(admission.ALWAYS_AT_ONCE))

    def test_one_job_is_one_job(self):
        self.assertFalse(admission.Admission(1).allows(1))
