"""What a member that is sick, but stays, costs the clients of etcd's Go library."""
import contextlib
import functools
import sys
import time
from typing import NamedTuple

from tables.clusters import ETCD, REPO, Cluster, Failed, Setup, few_rounds
from tables.results import Row, Run, Topic
from tables.rows.disturbances import add_disks
from tables.rows.zones import add_relays

CALM_SECONDS, FAULT_SECONDS = 4, 15
LINK_SECONDS = 0.1
SLOW_DISK = (0.09, 0.01)  # for how many seconds it stands still, and then writes


class Case(NamedTuple):
    name: str
    fault: str
    is_leader: bool
    has_all_endpoints: bool  # else the clients are at the other members


def strike(cluster: Cluster, member: int, fault: str) -> contextlib.AbstractContextManager[None]:
    from weather import PAUSES, THROTTLE, in_turns, stuttering  # type: ignore
    pid = cluster.processes[member].pid
    faults = {
        "cut off": lambda: cluster.parts["relays"].harmed(cluster.hosts[member], pid, None),
        "slow links": lambda: cluster.parts["relays"].harmed(cluster.hosts[member], pid, LINK_SECONDS),
        "throttle": lambda: stuttering(pid, *THROTTLE),
        "pauses": lambda: stuttering(pid, *PAUSES),
        "still disk": lambda: cluster.parts[f"disk-{member}"].frozen(),
        "slow disk": lambda: in_turns(cluster.parts[f"disk-{member}"].frozen, *SLOW_DISK),
    }
    struck: contextlib.AbstractContextManager[None] = faults[fault]()  # type: ignore[no-untyped-call]
    return struck


def measure(case: Case, cluster: Cluster) -> Run:
    """A failed call counts with the time that it took. etcd fails some; Whitewater must not, once it has noticed."""
    sys.path.append(str(REPO / "test/integration"))
    from harness import Failure, Skip  # type: ignore
    from weather import Clients, between, errors_of, percentile_ms
    cluster.leader()
    time.sleep(2)  # the members learn their usual round trips
    sick = cluster.leader() if case.is_leader else cluster.follower()
    members = [member for member in cluster.processes if case.has_all_endpoints or member != sick]
    try:
        with Clients(("," if case.has_all_endpoints else "+").join(map(cluster.address, members))) as clients:
            time.sleep(CALM_SECONDS)
            began = time.time()
            with strike(cluster, sick, case.fault):
                time.sleep(FAULT_SECONDS + 1)
    except (Failure, Skip) as reason:
        raise Failed(str(reason)) from None
    end = began + FAULT_SECONDS
    calm, early, late = (between(clients.calls, *span) for span in ((0, began - 0.2), (began + 3, end), (began + 10, end)))
    calm_ms, errors = percentile_ms(calm, 0.99), errors_of(late)
    figures = {"p99_ms": percentile_ms(late, 0.99), "late": percentile_ms(late, 0.99) / calm_ms, "early": percentile_ms(early, 0.99) / calm_ms}
    troubles = [f"{len(errors)} calls failed: {errors[0]}"] if errors and cluster.system.name != ETCD else []
    return Run(figures, troubles, {"calm_p99_ms": calm_ms, "failed": len(errors_of(clients.calls)), "failed_late": len(errors), "late": len(late)})


def rows_of(case: Case) -> list[Row]:
    def prepare(cluster: Cluster) -> None:
        add_disks(cluster) if "disk" in case.fault else add_relays(cluster, round_trip_ms=0)

    setup = Setup(prepare=prepare, is_fresh=True, rounds=few_rounds)
    row = functools.partial(Row, setup=setup, step=functools.partial(measure, case), is_absolute=True)
    must = row(f"{case.name}: p99 from 10 s on, ms", figure="p99_ms", must=100 if case.has_all_endpoints else None)
    of_others = [] if case.has_all_endpoints else [row(f"{case.name}: the same, × calm", figure="late", must=3)]
    return [must, *of_others, row(f"{case.name}: from 3 s on, × calm", figure="early", aim=3)]


DISK_ROWS = [*rows_of(Case("a follower's disk stands still, all endpoints", "still disk", False, True)),
             *rows_of(Case("the leader's disk is slow, clients at the others", "slow disk", True, False))]
TOPIC = Topic("Sick members", [row for case in (
    Case("the leader is cut off, all endpoints", "cut off", True, True),
    Case("a follower's links take 100 ms, all endpoints", "slow links", False, True),
    Case("the leader is throttled, all endpoints", "throttle", True, True),
    Case("the leader pauses, all endpoints", "pauses", True, True),
    Case("the leader is throttled, clients at the others", "throttle", True, False),
    Case("the leader pauses, clients at the others", "pauses", True, False),
    Case("the leader's links take 100 ms, clients at the others", "slow links", True, False),
) for row in rows_of(case)] + DISK_ROWS)
