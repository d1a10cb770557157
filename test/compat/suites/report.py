"""What the tests of test/compat/suites/run.py say of themselves, as results and as the tables of docs/compatibility.md."""
import collections
import itertools
import re

NO_END = "no end within"
MARKER = "<!-- ./dev compat writes what follows -->"
# The heading of each part of the page, and how a row of it names its suite.
SECTIONS = [("| Tests of | Version | Passed | Failed | Skipped | Whitewater's commit |\n|---|---|---|---|---|---|", r"\| (\w+) \| v"),
            ("## Failed\n\n| Test | Reason |\n|---|---|", r"\| (\w+): `"),
            ("## Skipped\n\n| Reason | Tests |\n|---|---|", r"\|.* \| (\w+): `"),
            ("## Passed only when run alone\n\n| Test | Failure beside other tests |\n|---|---|", r"\| (\w+): `")]

LOG_LINES = re.compile(r"\s+(logger|testing|leak|feature_gate)\.go:\d+: |\s+\S+\.go:\d+: [IWE]\d{4} ")
# Why a test is skipped or fails, where its own words do not say it: "suite/test". A failure that is explained here fails no run.
EXPLAINED = {
    "skipped": [(r"etcd/Test(Downgrade|MoveLeader|Snapshot)With\w+Auth", "etcd skips it itself"),
                (r"apiserver/(apidefinitions|apply)\.Test\w+/", "the test goes over all resources, and leaves out those that it does not apply to"),
                (r"apiserver/(openapi\.TestOpenAPIV3ProtoRoundtrip|httpproxy\.TestEgressToWebhookWithProxy)$", "Kubernetes skips it itself")],
    "failed": [(r"kubernetes/TestListContinuation$", "counts a read of Kubernetes' compactor, which runs beside the test, when that comes early")],
}

MESSAGE = re.compile(r"\s+[\w./]+\.go:\d+: (?:---> Test failed: )?(.*\S)")


def reason_of(lines):
    """The first thing that a failed or skipped test complains about."""
    for index, line in enumerate(lines):
        assertion = re.match(r"\s+Error:\s+(.*\S)", line)
        if assertion:
            block = itertools.takewhile(lambda text: not re.match(r"\s+Test:", text), lines[index + 1:])
            details = [text.strip() for text in block]
            # A client's own words end what is quoted of its output.
            telling = [text for text in details if text.startswith(("expected", "actual", "Error:"))] or details[:1]
            return " ".join([assertion.group(1), *telling])
    for line in lines:
        message = MESSAGE.match(line)
        if message and not LOG_LINES.match(line):
            return message.group(1)
    for line in lines:
        if line.startswith(("panic:", NO_END)):
            return line.strip()
    return ""


def outcomes(function, events):
    """By the name of the test: outcome, and the reason unless it passed. A test with subtests is left out, unless it failed alone."""
    lines, ended = collections.defaultdict(list), {}
    for event in events:
        test = event.get("Test", function)
        if event["Action"] == "output":
            lines[test].append(event["Output"].rstrip("\n"))
        elif event["Action"] in ("pass", "fail", "skip") and "Test" in event:
            ended[test] = event["Action"]
    for test in lines:
        ended.setdefault(test, "fail")
    found = {}
    for test, action in ended.items():
        inner = [other for other in ended if other.startswith(test + "/")]
        if inner and (action != "fail" or any(ended[other] == "fail" for other in inner)):
            continue
        found[test] = {"outcome": {"pass": "passed", "fail": "failed", "skip": "skipped"}[action]}
        if action == "pass":
            continue
        # What a test does before its subtests, it does for them.
        own = [line for name, part in lines.items() if (test + "/").startswith(name + "/") for line in part]
        # The last message of a skipped test says why.
        found[test]["reason"] = reason_of(own[::-1] if action == "skip" else own)[:300]
    return found


def failures_of(function):
    return {name: test for name, test in function["tests"].items() if test["outcome"] == "failed"}


def passed_only_alone(part):
    """Rows (test, reason)."""
    return [(name, test["reason"]) for function in part["functions"].values()
            for name, test in function.get("failed_in_crowd", {}).items() if not failures_of(function)]


def count(results, suite, outcome):
    return sum(test["outcome"] == outcome for function in results[suite]["functions"].values() for test in function["tests"].values())


def tests_with(results, outcome):
    """Rows (suite, test, reason)."""
    return [(suite, name, explain(f"{suite}/{name}", test)) for suite, part in results.items() for function in part["functions"].values()
            for name, test in function["tests"].items() if test["outcome"] == outcome]


def functions_of(tests):
    """`TestA` or, where several subtests are meant, `TestA` (3)."""
    numbers = collections.Counter(name.split("/")[0] for _, name, _ in tests)
    return ", ".join(f"`{function}`" + (f" ({number})" if number > 1 else "") for function, number in sorted(numbers.items()))


def cell(text):
    return re.sub(r"\s+", " ", text).replace("|", "\\|")


def explain(name, test):
    return next((text for pattern, text in EXPLAINED[test["outcome"]] if re.match(pattern, name)), test.get("reason", ""))


def unexplained_failures(results):
    known = dict(EXPLAINED["failed"]).values()
    return [f"{suite}/{name}: {reason}" for suite, name, reason in tests_with(results, "failed") if reason not in known]


def is_complete(part):
    return bool(part["functions"]) and set(part.get("listed", ())) <= set(part["functions"])


def rows(suite, part):
    """The lines of one suite in each of SECTIONS."""
    results = {suite: part}
    numbers = " | ".join(str(count(results, suite, outcome)) for outcome in ("passed", "failed", "skipped"))
    skipped = tests_with(results, "skipped")
    failed = [(name, reason) for _, name, reason in tests_with(results, "failed")]
    # --only and --resume keep results of other commits.
    commits = ", ".join(sorted({function.get("commit", "unknown") for function in part["functions"].values()}))
    return ([f"| {suite} | {part['version']} | {numbers} | {commits} |"],
            [f"| {suite}: `{name}` | {cell(reason)} |" for name, reason in failed],
            [f"| {cell(reason)} | {suite}: {functions_of([test for test in skipped if test[2] == reason])} |"
             for reason in sorted({reason for _, _, reason in skipped})],
            [f"| {suite}: `{name}` | {cell(reason)} |" for name, reason in passed_only_alone(part)])


def recorded_rows(text):
    """The same by suite, as the page has them."""
    found = collections.defaultdict(lambda: [[] for _ in SECTIONS])
    for number, ((_, row), section) in enumerate(zip(SECTIONS, text.split("\n## "))):
        for line in re.finditer(f"^{row}.*", section, re.MULTILINE):
            found[line[1]][number].append(line[0])
    return found


def write(results, page):
    """Puts the tables behind the page's marker. What stands before it is written by hand. A suite that lacks results keeps its rows."""
    head, recorded = page.read_text().split(MARKER)
    suites = {**recorded_rows(recorded), **{suite: rows(suite, part) for suite, part in results.items() if is_complete(part)}}
    sections = ["\n".join([heading, *(line for lines in suites.values() for line in lines[number])]) for number, (heading, _) in enumerate(SECTIONS)]
    sections = [re.sub(r"\n\|.*\n\|[-|]*$", "\nNone.", section) for section in sections]  # a table without rows
    page.write_text("\n\n".join([head + MARKER, *sections]) + "\n")
