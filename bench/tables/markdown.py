"""The results as tables in Markdown."""
import statistics
from collections.abc import Sequence

from tables.results import OURS, Result

VERDICTS = {"aim": "aim met", "must": "must met", "missed": "**missed**", "ERRORS": "**ERRORS**"}
CPU_COLUMNS = {"members_us": "3 members", "main_us": "leader's main thread", "network_us": "its network threads",
               "other_us": "its other threads", "followers_us": "2 followers", "generator_us": "load generator"}


def number(value: float | None) -> str:
    """With about three digits that count."""
    if value is None:
        return ""
    return f"{value:,.0f}" if value >= 100 else f"{value:.1f}" if value >= 10 else f"{value:.2f}"


def table(head: Sequence[str], lines: Sequence[Sequence[str]]) -> str:
    if not lines:
        return ""
    return "".join(f"| {' | '.join(cells)} |\n" for cells in (head, ["---"] * len(head), *lines))


def judged_line(result: Result) -> list[str]:
    values, sign = result.judged_values(), "≤" if result.is_upper_bound else "≥"
    judged = f"{number(statistics.median(values))} ({number(min(values))} .. {number(max(values))})" if values else ""
    return [result.row.name if result.subject == OURS else f"the same, {result.subject}",
            number(result.median(result.subject, result.figure)), number(result.median(result.peer, result.figure)), judged,
            f"{sign} {result.row.must:g}", f"{sign} {result.row.aim:g}", VERDICTS[result.verdict()]]


def cpu_line(result: Result) -> list[str]:
    return [result.row.name, *(number(result.median(OURS, figure)) for figure in CPU_COLUMNS),
            *(number(result.median(result.peer, figure)) for figure in ("members_us", "generator_us"))]


def render(results: Sequence[Result], peer: str) -> str:
    targets = ["must", "aim", "verdict"]
    own = [result for result in results if result.subject == OURS]
    parts = [
        table(["per second", OURS, peer, "ratio: median (range)", *targets], [judged_line(r) for r in results if not r.is_upper_bound]),
        table(["", OURS, "beside it", "ratio or figure: median (range)", *targets], [judged_line(r) for r in results if r.is_upper_bound]),
        table(["µs of CPU for a request or an event", *CPU_COLUMNS.values(), "peer: 3 members", "peer: load generator"],
              [cpu_line(r) for r in own if r.values(OURS, "members_us")]),
        "".join(f"- **ERRORS** in {result.row.name}, {trouble}\n" for result in own for trouble in result.troubles()),
    ]
    return "\n".join(part for part in parts if part)
