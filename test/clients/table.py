"""The rows, the columns and the judge of ./dev clients-test (docs/internals/clients-table.md). Nothing here starts a process.

Each program of clients prints "loaded", and reads a plan as one line of JSON. It opens its watches, takes its locks and prints "ready".
A second line of JSON then gives it `begin` and `end`, in seconds since 1970. It makes its first call at `begin`. At `end` it prints a
report as one line of JSON, and exits.

A plan has these fields.
  calls        one entry for each second: its `kind` (put, get or txn), and for a put its `bytes`. Only Go tells txn from get
  watch_key    the key of all watches
  clients      for each its `name`, `column` and `endpoints`; the `deadline` of its calls, or 0 if it makes none; their `offset` within
               the second; whether it `watches`; and the `ttl` of its lock, or 0 if it holds none
A report maps each name to `calls` (a text for each), `watch` and `lock`. A text is "ok", or says what went wrong. It is empty where the
client has no watch or no lock."""
import dataclasses
from typing import NamedTuple

WHITEWATER, ETCD = "whitewater", "etcd"
COLUMNS = ("go-one", "go-all", "go-balancer", "python", "node", "json")
DEADLINES = (1, 2, 5)  # in seconds; each column has one caller for each
CALLER_TTL = 10
HOLDER_TTLS = (10, 60)
QUIET_WATCHERS = 10
LARGE_BYTES = 5000
# Whitewater may fail so many calls more than etcd, and this share of etcd's failed calls on top.
SPARE_CALLS, SPARE_SHARE = len(DEADLINES), 0.1
# After three failures Node's library fails all calls for five seconds, so each caller's count moves in steps of five.
NODE_SPARE_CALLS = 5 * len(DEADLINES)


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    fault: str
    seconds: int  # for which the fault lasts
    amount: float = 0  # the percentage of lost packets, the delay in seconds, or the largest packet in bytes
    links: str = ""  # "members": the victim's to its peers; "clients": the clients' to all members; "both": all of the victim's
    victim: str = "follower"
    members: int = 3
    recovery_seconds: int = 20  # for which the calls go on after the fault
    deadlines: tuple = DEADLINES

    @property
    def delays_packets(self):
        """The test itself carries the delayed packets, at real-time priority, so these rows take CPU from all others."""
        return self.fault in ("delay", "slow-then-stop")


def network_rows(name, fault, seconds, amount, *places, **more):
    """A place is "clients", or the links and the victim, as in "both-leader"."""
    return [Row(f"{name}-{place}", fault, seconds, amount, *place.split("-"), **more) for place in places]


ROWS = (
    Row("no-fault", "none", 20),
    *network_rows("loss-1", "loss", 120, 1, "clients"),
    *network_rows("loss-1", "loss", 60, 1, "both-leader"),
    *network_rows("loss-10", "loss", 30, 10, "clients", "members-leader", "both-follower"),
    *network_rows("outage-15s", "outage", 15, 0, "clients", "members-leader", "members-follower", "both-leader", "both-follower"),
    *network_rows("outage-45s", "outage", 45, 0, "clients", "members-follower", "both-leader", recovery_seconds=30),
    # After five minutes etcd has lost its quiet watches too, so a shorter outage has to show that they last as long as there.
    *network_rows("outage-2min", "outage", 120, 0, "clients", recovery_seconds=30),
    *network_rows("outage-5min", "outage", 300, 0, "clients", "both-follower", recovery_seconds=60),
    *network_rows("delay-100ms", "delay", 30, 0.1, "members-follower", "both-leader", "both-follower"),
    # A call takes two or three round trips here, so chance would decide whether it meets a deadline of one second.
    *network_rows("delay-200ms", "delay", 30, 0.2, "clients", "members-leader", "both-follower", deadlines=(2, 3, 5)),
    *network_rows("mtu", "mtu", 40, 1400, "clients", "members-leader", "members-follower", "both-leader"),
    *(Row(f"disk-{victim}", "disk", 18, victim=victim) for victim in ("leader", "follower")),
    *(Row(f"throttle-{victim}", "throttle", 30, victim=victim) for victim in ("leader", "follower")),
    *(Row(f"slow-then-stop-of-{count}", "slow-then-stop", 35, 0.1, "members", members=count) for count in (3, 5)),
)


def calls_of(seconds):
    """Writes and reads take turns, and every fifth write is large."""
    return [{"kind": ("put", "get", "put", "txn")[second % 4], "bytes": LARGE_BYTES if second % 10 == 4 else 16} for second in range(seconds)]


def clients_of(column, endpoints, deadlines):
    """A watch beside calls is never quiet, and calls can reveal a dead connection. So some clients only watch, or only hold a lock."""
    def client(name, deadline=0, offset=0, watches=False, ttl=0):
        return {"name": f"{column}/{name}", "column": column, "endpoints": endpoints, "deadline": deadline, "offset": offset, "watches": watches,
                "ttl": ttl}
    phase = (COLUMNS.index(column) + 0.5) / len(COLUMNS)
    return [*(client(f"caller-{deadline}s", deadline, (i + phase) / len(deadlines), True, CALLER_TTL) for i, deadline in enumerate(deadlines)),
            *(client(f"holder-{ttl}s", ttl=ttl) for ttl in HOLDER_TTLS),
            *(client(f"watcher-{i}", watches=True) for i in range(QUIET_WATCHERS))]


class Losses(NamedTuple):
    calls: int
    watches: int
    locks: int

    def __str__(self):
        return "/".join(map(str, self))


def losses_of(report, column):
    outcomes = [outcome for name, outcome in report.items() if name.startswith(f"{column}/")]
    return Losses(sum(text != "ok" for outcome in outcomes for text in outcome["calls"]),
                  *(sum(outcome[what] not in ("", "ok") for outcome in outcomes) for what in ("watch", "lock")))


def worse(column, ours, etcds):
    """The measures in which Whitewater has lost more than etcd in one run. Only calls have an allowance."""
    spare = NODE_SPARE_CALLS if column == "node" and etcds.calls >= NODE_SPARE_CALLS else SPARE_CALLS
    allowed = etcds._replace(calls=etcds.calls + spare + SPARE_SHARE * etcds.calls)
    return {measure for measure, lost, limit in zip(Losses._fields, ours, allowed) if lost > limit}


@dataclasses.dataclass
class Run:
    """One run of a row on both systems. It has either a pair of losses for each column, Whitewater's first, or an error."""
    cells: dict = dataclasses.field(default_factory=dict)
    error: str = ""
    is_crash: bool = False  # A member of Whitewater has ended by itself.

    def excess(self):
        return {(column, measure) for column, pair in self.cells.items() for measure in worse(column, *pair)}


def is_decided(runs):
    """A row that is worse in its first run gets a second one. A run without a result is made up for, once."""
    results = [run for run in runs if not run.error]
    if any(run.is_crash for run in runs) or len(runs) - len(results) >= 2:
        return True
    return len(results) >= 2 or (len(results) == 1 and not results[0].excess())


def next_row(waiting, running, results, jobs):
    """The waiting row that may begin now, or None. `results` maps the name of a row to its runs so far.

    A busy machine is the usual cause of a run without a result, so such a row is repeated alone, after all others. Only one job in five
    may delay packets. These rows begin first, and then the longest ones, so that neither kind runs by itself at the end."""
    def needs_the_machine(row):
        return any(run.error for run in results[row.name])
    if len(running) >= jobs or any(map(needs_the_machine, running)):
        return None
    may_delay = sum(row.delays_packets for row in running) < max(1, jobs // 5)
    rows = [row for row in waiting if not needs_the_machine(row) and (may_delay or not row.delays_packets)]
    return max(rows if rows or running else waiting, key=lambda row: (row.delays_packets, row.seconds), default=None)


def failed_cells(runs):
    """The pairs of a column and a measure in which Whitewater was worse in every run that has a result."""
    excesses = [run.excess() for run in runs if not run.error]
    return set.intersection(*excesses) if excesses else set()


def failure_of(runs):
    """Why a decided row has failed, or an empty text if it has passed."""
    return runs[-1].error or ", ".join(f"{column} {measure}" for column, measure in sorted(failed_cells(runs)))


def render(results):
    """The table as text, with a line for each run. `results` maps the name of a row to its runs."""
    lines = [["row", *COLUMNS]]
    for name, runs in results.items():
        failed = {column for column, _ in failed_cells(runs) if not runs[-1].error}
        for number, run in enumerate(runs):
            marks = {column: " FAIL" if column in failed else " ?" for column, _ in run.excess()}
            cells = [f"{ours} : {etcds}{marks.get(column, '')}" for column, (ours, etcds) in run.cells.items()]
            lines.append(["  again" if number else name, *(cells or ["no result"] * len(COLUMNS))])
    widths = [max(map(len, texts)) for texts in zip(*lines)]
    return "\n".join(["Lost calls/watches/locks, Whitewater : etcd. FAIL is worse in both runs, and ? in only one.",
                      *("  ".join(map(str.ljust, line, widths)).rstrip() for line in lines)])
