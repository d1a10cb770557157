#!/usr/bin/env python3
"""The chart without a cluster: lint, renders for several versions of Kubernetes against the recorded ones, refusals, lookups, alerts.
--record writes the recorded renders anew; look at their difference before committing it."""
import argparse
import difflib
import io
import pathlib
import re
import sys
import unittest

import yaml

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))
import helm  # noqa: E402

GOLDEN = HERE / "golden"
OLDER = ("1.20.15", "1.22.0", "1.24.0", "1.26.0")  # of each gate in the templates one version on either side
MODULES = ("lookup_test", "first_installation_test", "scaling_test", "options_test", "input_test", "sources_test", "refusals_test", "package_test",
           "alerts_test", "credentials_test", "ports_test", "backup_test", "pods_test")
CASES = sorted(helm.CHART.glob("ci/*-values.yaml"))
ABOUT = yaml.safe_load((helm.CHART / "Chart.yaml").read_text())


def render(case, kube):
    text = helm.template("--values", str(case), kube=kube)
    documents = list(yaml.safe_load_all(text))
    for document in documents:
        if document and "whitewater.json" in (document.get("data") or {}):
            document["data"]["whitewater.json"] = "files/dashboard.json"
    text = yaml.safe_dump_all([one for one in documents if one], sort_keys=True, width=160)
    # A new version changes no recording.
    for label, key in (("app.kubernetes.io/version: ", "appVersion"), ("helm.sh/chart: whitewater-", "version")):
        text = text.replace(f"{label}{ABOUT[key]}\n", f"{label}${key}\n")
    return text


def places(text):
    """For each line of a render, its object and the keys above it. Unlike a line number, that stays when other lines change."""
    found = []
    for document in re.split(r"(?m)^(?=---$)", text):
        name, keys = "/".join(re.search(r"(?ms)^kind: (\S+).*?^metadata:.*?^  name: (\S+)", document).groups()), []
        for line in document.splitlines():
            depth = len(line) - len(line.lstrip(" -"))
            keys = [(above, key) for above, key in keys if above < depth]
            found.append(f"{name} {'.'.join(key for _, key in keys)}".strip())
            keys.append((depth, line[depth:].partition(":")[0]))
    return found


def difference(old, new):
    """A unified diff whose hunks are headed by their place in the new render."""
    old_lines, new_lines, where, lines = old.splitlines(), new.splitlines(), places(new), []
    for hunk in difflib.SequenceMatcher(None, old_lines, new_lines, autojunk=False).get_grouped_opcodes(2):
        lines.append(f"@@ {where[hunk[0][3]]}")
        for tag, old_begin, old_end, new_begin, new_end in hunk:
            lines += [(" " if tag == "equal" else "-") + line for line in old_lines[old_begin:old_end]]
            lines += ["+" + line for line in new_lines[new_begin:new_end] if tag != "equal"]
    return "".join(line + "\n" for line in lines)


def recordings():
    """File name and text of each recording. Only default.yaml is a whole render. CASE.diff is how a case differs from it, and
    CASE-VERSION.diff how an older Kubernetes changes that case. The latter is left out where it equals default-VERSION.diff."""
    cases = {case.name.removesuffix("-values.yaml"): case for case in CASES}
    wanted = [(name, kube) for name in cases for kube in (helm.NEWEST, *OLDER)]
    renders = dict(zip(wanted, helm.in_parallel(lambda one: render(cases[one[0]], one[1]), wanted)))
    default = renders["default", helm.NEWEST]
    yield "default.yaml", default
    for name in cases:
        if name != "default":
            yield f"{name}.diff", difference(default, renders[name, helm.NEWEST])
    for kube in OLDER:
        changes = {name: difference(renders[name, helm.NEWEST], renders[name, kube]) for name in cases}
        yield from ((f"{name}-{kube}.diff", text) for name, text in changes.items() if name == "default" or text != changes["default"])


class Renders(unittest.TestCase):
    def test_lint(self):
        helm.in_parallel(lambda case: helm.helm("lint", "--strict", str(helm.CHART), "--values", str(case)), CASES)

    def test_renders_are_the_recorded_ones(self):
        names = set()
        for name, text in recordings():
            names.add(name)
            with self.subTest(name):
                path = GOLDEN / name
                old = path.read_text() if path.exists() else ""
                changes = "\n".join(list(difflib.unified_diff(old.splitlines(), text.splitlines(), "recorded", "rendered", lineterm=""))[:60])
                self.assertEqual("", changes, "\nIf this is meant: python3 test/chart/run.py --record, and look at git diff")
        self.assertEqual(names, {path.name for path in GOLDEN.iterdir()}, "recordings that are missing or no longer needed")


def run_class(tests):
    """The tests of one class, and what unittest writes about them."""
    report = io.StringIO()
    result = unittest.TextTestRunner(stream=report).run(tests)
    return result, report.getvalue()


def run_side_by_side(suites):
    """Most of the time goes to one process of helm after the other, so several classes take their turns at once."""
    results = helm.in_parallel(run_class, suites)
    for result, report in results:
        if not result.wasSuccessful():
            print(report)
    print(f"{sum(result.testsRun for result, _ in results)} tests, {sum(not result.wasSuccessful() for result, _ in results)} classes failed")
    return all(result.wasSuccessful() for result, _ in results)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--record", action="store_true", help="write the recorded renders anew")
    arguments, rest = parser.parse_known_args()
    if arguments.record:
        GOLDEN.mkdir(exist_ok=True)
        for path in GOLDEN.iterdir():
            path.unlink()
        for name, text in recordings():
            (GOLDEN / name).write_text(text)
        print(f"recorded {len(list(GOLDEN.iterdir()))} renders in {GOLDEN.relative_to(helm.ROOT)}")
        return 0
    loader = unittest.TestLoader()
    if rest:
        return 0 if unittest.TextTestRunner().run(loader.loadTestsFromNames(rest)).wasSuccessful() else 1
    classes = [loader.loadTestsFromTestCase(Renders)]
    for module in MODULES:
        classes += loader.loadTestsFromName(module)
    return 0 if run_side_by_side(classes) else 1


if __name__ == "__main__":
    sys.exit(main())
