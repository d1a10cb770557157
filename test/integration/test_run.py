"""How run.py chooses the scenarios' network threads and their order."""
import unittest

import run


class Choices(unittest.TestCase):
    names = [name for name, _ in run.scenarios()]

    def test_two_commits_run_each_scenario_with_network_threads_and_without(self):
        commit = run.commit_number()
        self.assertGreater(commit, 0)
        for name in self.names:
            self.assertEqual({run.threads_for(name, commit), run.threads_for(name, commit + 1)}, {0, 2})
        self.assertAlmostEqual(sum(run.threads_for(name, commit) > 0 for name in self.names) / len(self.names), 0.5, delta=0.15)

    def test_the_longest_scenarios_exist(self):
        self.assertLessEqual(set(run.LONGEST), set(self.names))
