"""The results in Markdown: all tables for the terminal, and the recorded parts of docs/performance.md and README.md."""
import re
import statistics
import textwrap
from collections.abc import Mapping, Sequence

from tables.clusters import BEFORE, ETCD, OURS
from tables.results import CONFIDENCE, PER_SECOND, ROUNDS_MIN, Result, Topic, change_of, interval_of

VERDICTS = {"aim": "aim met", "must": "must met", "missed": "**missed**", "gain": "**gain**", "loss": "**loss**", "ERRORS": "**ERRORS**"}
CPU_COLUMNS = {"members_us": "3 members", "main_us": "leader's main thread", "network_us": "its network threads",
               "other_us": "its other threads", "followers_us": "2 followers", "generator_us": "load generator"}
# The lines of the README's table, by the rows that fill them.
HEADLINES = {"most nodes": "Kubernetes nodes, with a p99 within 100 ms", "3,000 nodes: p99, ms": "A write of 3,000 nodes, p99, ms",
             "3,000 nodes: a replaced member serves, s": "Replacing a member under that load, s",
             "put, 64 x 1": "Puts a second, on 64 connections", "linearizable read, 64 x 1": "Linearizable reads a second, on 64 connections",
             "put, p99, ms": "One client's put, p99, ms", "no write after kill -9 of the leader, ms": "No write after `kill -9` of the leader, ms",
             "start of all members to the first read, s": "Start with a million keys, s",
             "a member's resident memory, MiB": "A member's memory with a million keys, MiB"}
BEGIN, END = "<!-- ./dev bench --record writes from here -->", "<!-- to here -->"


def number(value: float | None) -> str:
    """With three significant digits."""
    if value is None:
        return ""
    value = float(f"{value:.3g}")
    return f"{value:,.0f}" if value >= 100 else f"{value:.1f}" if value >= 10 else f"{value:.2f}" if value >= 0.1 else f"{value:.2g}"


def spread(values: Sequence[float], bounds: tuple[float, float] | None = None) -> str:
    """The median, with these bounds or else the range."""
    if len(values) < 2:
        return number(values[0]) if values else ""
    low, high = bounds or (min(values), max(values))
    return f"{number(statistics.median(values))} ({number(low)} to {number(high)})"


def table(head: Sequence[str], lines: Sequence[Sequence[str]]) -> str:
    first, *others = (f"| {' | '.join(cells)} |\n" for cells in (head, *lines))
    return "".join([first, "|---" * len(head) + "|\n", *others]) if lines else ""


def comparison(results: Sequence[Result]) -> tuple[list[str], list[list[str]]]:
    """The head and the lines of a table of figures beside their peers'."""
    peers = {result.peer for result in results} - {""}
    lines = []
    for result in results:
        has_peer = bool(result.values(result.peer))
        own = number(result.median(OURS)) if has_peer else spread(result.values(OURS))
        other = number(result.median(result.peer)) + (f" ({result.peer})" if has_peer and len(peers) > 1 else "")
        lines.append([result.row.name, own, other, spread(result.ratios())])
    return ["", "Whitewater", peers.pop() if len(peers) == 1 else "beside it", "ratio (range)"], lines


def targets_table(topic: Topic, results: Sequence[Result]) -> str:
    head, lines = comparison(results)
    for line, result in zip(lines, results):
        row = result.row
        bound = ("figure " if row.is_absolute else "") + ("≥" if row.is_more_better else "≤")
        line += ["" if target is None else f"{bound} {target:g}" for target in (row.must, row.aim)] + [VERDICTS.get(result.verdict(), "")]
    return table([topic.name, *head[1:], "must", "aim", "verdict"], lines)


def changes_table(topic: Topic, results: Sequence[Result]) -> str:
    def judged(ratios: Sequence[float], verdict: str) -> list[str]:
        interval = interval_of(ratios)
        return [spread(ratios, interval) if interval else number(statistics.median(ratios) if ratios else None), VERDICTS.get(verdict, verdict)]

    lines = [[one.row.name, number(one.median(OURS)), number(one.median(BEFORE)), *judged(one.ratios(), one.verdict())] for one in results]
    # A small change of all rates shows in their mean long before it shows in any one of them.
    rates = [one.ratios() for one in results if one.row.figure == PER_SECOND and not one.troubles()]
    if len(rates) > 1:
        means = [statistics.geometric_mean(of_round) for of_round in zip(*rates)]
        lines.append(["geometric mean of the rates", "", "", *judged(means, change_of(means, is_more_better=True))])
    return table([topic.name, "today", BEFORE, f"ratio ({CONFIDENCE * 100:g} % interval)", "verdict"], lines)


def render(topics: Sequence[Topic], results: Sequence[Result], is_beside_before: bool) -> str:
    parts = [(changes_table if is_beside_before else targets_table)(topic, [one for one in results if one.row in topic.rows]) for topic in topics]
    cpu_lines = [[one.row.name, *(number(one.median(OURS, figure)) for figure in CPU_COLUMNS),
                  *(number(one.median(one.peer, figure)) for figure in ("members_us", "generator_us"))]
                 for one in results if one.values(OURS, "members_us") and one.row.figure != "p99_ms"]
    parts.append(table(["µs of CPU for a request or an event", *CPU_COLUMNS.values(), "peer: 3 members", "peer: load generator"], cpu_lines))
    if is_beside_before:
        parts.append("A gain or a loss is beyond the noise: its interval, by Wilcoxon's signed-rank test over the rounds, excludes 1.\n"
                     f"That takes {ROUNDS_MIN} rounds, and more rounds narrow it. Of {1 / (1 - CONFIDENCE):.0f} unchanged rows one is marked by "
                     "chance, so repeat a marked row with --only.\n")
    parts.append("".join(f"- **ERRORS** in {result.row.name}, {trouble}\n" for result in results for trouble in result.troubles()))
    return "\n".join(part for part in parts if part)


def paragraph(text: str) -> str:
    return textwrap.fill(" ".join(text.split()), 132, break_on_hyphens=False) + "\n"


def ratio_of_medians(result: Result) -> str:
    """The quotient of the two figures that the page shows, with the range of the rounds' ratios. The median of those ratios, which
    decides a verdict, can be far from that quotient in a noisy row."""
    ratios, own, other = result.ratios(), result.median(OURS), result.median(result.peer)
    if not ratios or not own or not other:
        return ""
    return number(own / other) + (f" ({number(min(ratios))} to {number(max(ratios))})" if len(ratios) > 1 else "")


def page_table(results: Sequence[Result]) -> str:
    head, lines = comparison(results)
    lines = [[*line[:-1], ratio_of_medians(result)] for line, result in zip(lines, results)]
    if all(one.row.figure == PER_SECOND and one.peer == ETCD for one in results):
        head = ["Per second", *head[1:], "CPU, µs", "etcd's"]
        lines = [[*line, *(number(one.median(name, "members_us")) for name in (OURS, ETCD))] for line, one in zip(lines, results)]
    return table(head, lines).replace(" x ", " × ")


def page_part(heading: str, topics: Sequence[Topic], results: Sequence[Result], options: Mapping[str, object]) -> str:
    """For users: no targets, and no row that had errors."""
    parts = [paragraph(heading)]
    for topic in topics:
        if topic.method and (own := [one for one in results if one.row in topic.rows and one.verdict() != "ERRORS"]):
            # A column holds the figures of one peer. A row without a peer goes into the first table.
            peers = list(dict.fromkeys(one.peer for one in own if one.peer)) or [""]
            tables = [page_table([one for one in own if (one.peer or peers[0]) == peer]) for peer in peers]
            parts += [f"## {topic.name}\n", paragraph(topic.method.format_map(options)), *tables]
    return "\n" + "\n".join(parts) + "\n"


def with_headlines(readme: str, etcd: str, results: Sequence[Result]) -> str:
    """Fills the README's table. A row that had errors leaves its cells empty, so that no figure of another run stays."""
    cells = {HEADLINES[one.row.name]: f"{number(one.median(OURS))} | {number(one.median(ETCD))}"
             for one in results if one.row.name in HEADLINES and one.verdict() != "ERRORS"}
    for line in HEADLINES.values():
        readme, count = re.subn(rf"(?m)^\| {re.escape(line)} \|.*", f"| {line} | {cells.get(line, '|')} |", readme)
        if not count:
            raise ValueError(f'its table lacks the line "{line}"')
    return re.sub(r"\| Whitewater \| etcd[^|]*\|", f"| Whitewater | {etcd} |", readme, count=1)


def with_part(text: str, part: str) -> str:
    """Replaces what stands between the two marks."""
    text, count = re.subn(f"(?s){re.escape(BEGIN)}\n.*{re.escape(END)}", lambda _: f"{BEGIN}\n{part}{END}", text)
    if not count:
        raise ValueError(f'the lines "{BEGIN}" and "{END}" are missing; put them around the figures')
    return text
