"""A plugin of pytest for the process that has the terminal: a line for each scenario when it ends, and the figures at the end."""
import collections
import shutil

import pytest


class Progress:
    def __init__(self, config, folder):
        self.config, self.folder = config, folder
        self.counts, self.figures, self.session = collections.Counter(), [], None

    def say(self, line):
        terminal = self.config.get_terminal_writer()
        terminal.line(line)
        terminal.flush()

    def pytest_sessionstart(self, session):
        self.session = session

    @pytest.hookimpl(hookwrapper=True)
    def pytest_report_teststatus(self):
        """Leaves out pytest's dot for each test."""
        outcome = yield
        category, _, word = outcome.get_result()
        outcome.force_result((category, "", word if self.config.option.verbose > 0 or category in ("failed", "error") else ""))

    def pytest_runtest_logreport(self, report):
        if report.when != "call" and report.passed:
            return
        facts = dict(report.user_properties)
        name, threads = facts.get("scenario"), facts.get("network_threads")
        self.counts[report.outcome if name else "of the tests"] += 1
        self.figures += [(name, *figure) for figure in facts.get("figures", [])]
        place = f"[{self.counts.total()}/{self.session.testscollected}]"
        if report.skipped:
            self.say(f"{'skipped':7} {name or report.nodeid:44} {report.longrepr[2].removeprefix('Skipped: ')}")
        elif report.failed or name:
            times = f"{report.duration:6.1f} s, {facts.get('cpu_seconds', 0):5.1f} s of CPU"
            self.say(f"{'ok' if report.passed else 'FAILED':7} {name or report.nodeid:44} {times}  {place}"
                     + (f"  {threads} network threads" if threads else ""))
        if report.failed and threads is not None:
            self.say(f"    again: test/integration/run.py --only {name} --network-threads {threads}")

    def pytest_terminal_summary(self):
        if self.figures:
            self.say("figures, which are not judged:")
        for name, what, value in self.figures:
            self.say(f"    {name:44} {what:56} {value}")
        if self.counts["failed"]:
            self.say(f"folders of the failed scenarios: {self.folder}")
        scenarios = self.counts.total() - self.counts["of the tests"]
        self.say(f"integration: {scenarios} scenarios, {self.counts['failed']} failed, {self.counts['skipped']} skipped")

    def pytest_unconfigure(self):
        if not self.counts["failed"]:
            shutil.rmtree(self.folder, ignore_errors=True)
