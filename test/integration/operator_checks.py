"""The four properties that must hold after each procedure of the random operator."""
import time

import harness
from harness import Failure, check, wait_for
from operator_advice import ADVICE, Finding, ask_doctor, row_of
from operator_machines import EXIT_REMOVED, PATIENCE_SECONDS, Machine
from operator_site import Site

POLL_SECONDS = 0.7
LASTING_SECONDS = 3  # the operator acts only on a finding that lasts, so not on what a member says while it starts
UNKNOWN_SECONDS = 30  # advice that the table lacks may belong to a passing state for so long
ACTIONS_MAX = 20


def check_one_cluster(site: Site) -> None:
    """No two clusters answer at the list of endpoints."""
    check_no_foreign_writes(site)
    clusters = {machine.name: f"{cluster_id:016x}" for machine in site.machines if (cluster_id := machine.serving_cluster())}
    check(len(set(clusters.values())) <= 1, f"two clusters answer at the list of endpoints: {clusters}")


def check_no_foreign_writes(site: Site) -> None:
    if foreign := site.writer.foreign:
        raise Failure(f"two clusters answer at the list of endpoints: beside {site.writer.cluster_id:016x}, cluster "
                      f"{foreign[0].cluster_id:016x} at {foreign[0].address} has acknowledged {len(foreign)} writes, the first {foreign[0].key}")


def check_writes_at(site: Site, machine: Machine) -> bool:
    """No acknowledged write is gone. Returns whether the member has answered."""
    owed = site.writer.owed()
    keys = machine.keys()
    if keys is not None and (gone := owed - keys):
        raise Failure(f"{len(gone)} of {len(owed)} acknowledged writes are gone at {machine.name}, from {min(gone)} to {max(gone)}")
    return keys is not None


def check_no_crash(site: Site) -> None:
    for machine in site.all_machines:
        if machine.exit_code() not in (None, EXIT_REMOVED):
            raise Failure(f"{machine.name} has ended by itself with exit code {machine.exit_code()}:\n{machine.last_lines()}")


def listed(findings: list[Finding]) -> str:
    return "".join(f"\n    {finding}" for finding in findings)


def act_on_one(site: Site, findings: list[Finding]) -> bool:
    """Follows the advice of the first finding that leaves something to do."""
    known = [(row, finding) for finding in findings if (row := row_of(finding)) is not None]
    for row, finding in sorted(known, key=lambda pair: pair[0]):
        if ADVICE[row][1](site, finding):
            site.step(f"(that was the advice of {finding})")
            return True
    return False


def follow_advice(site: Site) -> None:
    """The advice of `doctor`, followed as printed, ends every finding. Returns once `doctor` has found nothing twice in a row."""
    since: dict[tuple[Machine, str, int | None], float] = {}
    acted_at, actions, was_clean = time.monotonic(), 0, False
    while actions <= ACTIONS_MAX:
        check_no_foreign_writes(site)
        check_no_crash(site)
        findings, now = ask_doctor(site), time.monotonic()
        if was_clean and not findings:
            return
        was_clean = not findings
        kinds = {finding: (finding.machine, finding.about, row_of(finding)) for finding in findings}
        since = {kind: since.get(kind, now) for kind in kinds.values()}
        ages = {finding: now - since[kind] for finding, kind in kinds.items()}
        if act_on_one(site, [finding for finding in findings if ages[finding] >= LASTING_SECONDS]):
            acted_at, actions, since = time.monotonic(), actions + 1, {}
            continue
        unknown = [finding for finding in findings if row_of(finding) is None and ages[finding] >= UNKNOWN_SECONDS * harness.slowdown()]
        check(not unknown, f"the operator does not know this advice:{listed(unknown)}\n  all findings:{listed(findings)}")
        check(not findings or now - acted_at < PATIENCE_SECONDS * harness.slowdown(),
              f"the advice was followed, and these findings do not end:{listed(findings)}")
        time.sleep(POLL_SECONDS)
    raise Failure(f"the advice was followed {actions} times, and doctor still finds:{listed(ask_doctor(site))}")


def check_loss_of_one(site: Site) -> None:
    """`doctor` has found nothing, so the cluster survives the loss of any member. Only a cluster of one without peers is exempt."""
    victim = site.dice.choice(site.machines)
    if len(site.machines) == 1 and "--bootstrap-single" in victim.started_with:
        return
    site.kill(victim)
    # The first of these writes may have been under way before the kill.
    site.require_writes(3, f"doctor found nothing, so writes go on without {victim.name}")
    site.start(victim)


def check_all(site: Site) -> None:
    try:
        check_one_cluster(site)
        follow_advice(site)
    except Failure as failure:
        # Lost writes are the graver fault, and may be the cause.
        try:
            for machine in site.machines:
                check_writes_at(site, machine)
        except Failure as loss:
            raise Failure(f"{loss}\n  and {failure}") from None
        raise
    check_writes(site)
    check_loss_of_one(site)
    follow_advice(site)
    check_one_cluster(site)
    check_writes(site)


def check_writes(site: Site) -> None:
    for machine in site.machines:
        wait_for(f"doctor found nothing, so {machine.name} answers a read", lambda: check_writes_at(site, machine), PATIENCE_SECONDS, 0.2)
