"""What `doctor` finds, and what the random operator does about each next step that it prints."""
import dataclasses
import json
import re
from collections.abc import Callable

from harness import Failure, check
from operator_machines import EXIT_REMOVED, Machine
from operator_site import Site

# Warnings about the machine that runs the test, by subject and a part of the text.
ABOUT_THE_TEST_MACHINE = (
    ("disk", "slow: one durable write"),
    ("disk", "it goes through the page cache"),
    ("disk", "no volume: "),
    ("reactor", "io_uring is not used"),
)


@dataclasses.dataclass(frozen=True)
class Finding:
    machine: Machine  # that reports it
    severity: str
    about: str
    text: str
    next_step: str

    def __str__(self) -> str:
        return f"{self.machine.name}: {self.severity}, {self.about}: {self.text}; next: {self.next_step}"

    def says(self, pattern: str) -> re.Match[str] | None:
        """Searches the next step, and then the text, which may contain steps too."""
        return re.search(pattern, self.next_step) or re.search(pattern, self.text)


def ask_doctor(site: Site) -> list[Finding]:
    """The problems and warnings at all endpoints."""
    result = site.command(site.machines, "doctor", "--output=json")
    try:
        reports = {report["endpoint"]: report["findings"] for report in json.loads(result.stdout)}
    except ValueError:
        raise Failure(f"doctor prints no report, and ends with exit code {result.returncode}: {result.stderr}") from None
    findings = [Finding(machine, one["severity"], one["about"], one["text"], one["next_step"])
                for machine in site.machines for one in reports[machine.endpoint] if one["severity"] != "ok"]
    return [one for one in findings
            if not any(one.severity == "warning" and one.about == about and part in one.text for about, part in ABOUT_THE_TEST_MACHINE)]


# Each action returns whether it found something to do. If not, the finding has to end by itself or by the advice of another one.

def wait(site: Site, finding: Finding) -> bool:
    return False


def start_silent_member(site: Site, finding: Finding) -> bool:
    machine = finding.machine
    if machine.is_running():
        return False
    if machine.exit_code() == EXIT_REMOVED and "--rejoin-removed" in machine.last_lines():
        site.start(machine, "--rejoin-removed")
    else:
        site.start(machine)
    return True


def start_absent_members(site: Site, finding: Finding) -> bool:
    """This includes a machine that was meant to leave and is still a member."""
    returning, site.unremoved = site.unremoved, []
    for machine in returning:
        site.enlist(machine)
    absent = [machine for machine in site.machines if machine.process is None]
    for machine in absent:
        site.start(machine)
    return bool(absent)


def restart(site: Site, finding: Finding) -> bool:
    site.restart(finding.machine)
    return True


def rejoin(site: Site, finding: Finding) -> bool:
    site.restart(finding.machine, "--rejoin-removed")
    return True


def correct_peers(site: Site, finding: Finding) -> bool:
    for machine in site.machines:
        site.write_peers(machine)
    stale = [machine for machine in site.machines if machine.is_running() and machine.started_with != machine.options()]
    for machine in stale:
        site.restart(machine)
    return bool(stale)


def state_founders(site: Site, finding: Finding) -> bool:
    named = finding.says(r"--bootstrap-expect (\d+)")
    assert named
    lower = [machine for machine in site.machines if machine.bootstrap_expect < int(named[1])]
    for machine in lower:
        site.step(f"state {named[0]} at {machine.name}")
        machine.bootstrap_expect = int(named[1])
        site.restart(machine)
    return bool(lower)


def start_more_members(site: Site, finding: Finding) -> bool:
    if start_absent_members(site, finding):
        return True
    old = site.machines
    for _ in range(3 - len(old)):
        site.enlist(site.new_machine(site.free_name()))
    for machine in site.others(*old):
        site.write_peers(machine)
        site.start(machine)
    return len(old) < 3


def share_secret(site: Site, finding: Finding) -> bool:
    lacking = [machine for machine in site.machines if site.secret not in machine.secrets]
    for machine in lacking:
        site.step(f"add the new secret at {machine.name}")
        machine.write_secrets([*machine.secrets, site.secret])
    return bool(lacking)


def stop_double(site: Site, finding: Finding) -> bool:
    """Stops the machine that should have been switched off, and removes its member by id."""
    wrong = [machine for machine in site.all_machines if machine.is_running() and machine not in site.machines and machine.endpoint in finding.text]
    for machine in wrong:
        member_id = machine.member_id()
        site.stop(machine)
        if member_id:
            site.remove_member(f"{member_id:016x}")
    return bool(wrong)


def give_up_cluster(site: Site, finding: Finding, cluster_id: int, saves: bool) -> bool:
    """Replaces the volumes of that cluster's members. Only the keys of a trial are given up, and only if the saved snapshot holds them."""
    def is_member(machine: Machine) -> bool:
        if machine is finding.machine and finding.says(f"^belongs to cluster {cluster_id:016x}"):
            return True
        return machine.is_running() and machine.cluster_id() == cluster_id
    members = [machine for machine in site.all_machines if is_member(machine)]
    if not members or not any(machine.serving_cluster() for machine in site.others(*members)):
        return False
    for machine in members:
        if saves:
            site.writer.give_up(machine.trial_keys & site.save_snapshot(machine, may_restart=True))
        site.replace_volume(machine)
    return True


def empty_named_cluster(site: Site, finding: Finding) -> bool:
    named = finding.says(r"Only then empty the data directories of cluster ([0-9a-f]+)")
    assert named
    check(int(named[1], 16) != site.writer.cluster_id, f"doctor advises to empty the cluster that the application uses: {finding}")
    return give_up_cluster(site, finding, int(named[1], 16), saves=bool(finding.says("save a snapshot")))


def empty_wrong_cluster(site: Site, finding: Finding) -> bool:
    """docs/runbooks/WhitewaterSeveralLeaders.md. The operator keeps the cluster that the application uses."""
    named = {int(digits, 16) for digits in re.findall(r"cluster,? ([0-9a-f]{16})", finding.text)}
    return any(give_up_cluster(site, finding, cluster_id, saves=True) for cluster_id in sorted(named - {site.writer.cluster_id}))


def choose_history(site: Site, finding: Finding) -> bool:
    """docs/runbooks/two-histories.md. Every acknowledged write must be in one of the two snapshots."""
    majority = [machine for machine in site.machines if machine.serving_cluster()]
    others = site.others(*majority)
    if len(others) != 1:
        return False
    other = others[0]
    with site.writer.paused():
        site.require_service(majority[:1])  # so its snapshot has the last write
        of_majority, of_other = site.save_snapshot(majority[0]), site.save_snapshot(other)
        gone = site.writer.owed() - of_majority - of_other
        check(not gone, f"{len(gone)} acknowledged writes are in neither history, such as {min(gone, default='')}")
        if site.chance(0.5):
            site.step("keep the history of the majority")
            site.writer.give_up(of_other - of_majority)
            site.replace_volume(other)
            return True
        site.step(f"keep the history of {other.name}")
        for machine in majority:
            site.stop(machine)
        site.force(other, of_other)
    for machine in majority:
        site.move_data_aside(machine)
        site.start(machine)
        site.await_service([machine])
    return True


Action = Callable[[Site, Finding], bool]
# The first row whose pattern a finding says applies to it. Of several findings, the operator takes that of the earliest row first.
ADVICE: tuple[tuple[str, Action], ...] = (
    (r"^does it run, and listen there\?", start_silent_member),
    (r"^both need a secret in common", share_secret),
    (r"two-histories\.md", choose_history),
    (r"Only then empty the data directories of cluster", empty_named_cluster),
    (r"stop those of the wrong one\. The runbook WhitewaterSeveralLeaders", empty_wrong_cluster),
    (r"start it once with --rejoin-removed", rejoin),
    (r"stop the wrong one, then `whitewater member remove` takes it out by id", stop_double),
    (r"^start (them|the others) again|^start every other member|^start a member that has its data", start_absent_members),
    (r"^look at its process and its log", start_absent_members),
    (r"^start more members", start_more_members),
    (r"^list every member in --peers", correct_peers),
    # The list is all that `discover` shows, and the addresses that do not answer are those of the list.
    (r"^`whitewater discover` asks now|^run `whitewater doctor` at the members that it waits for", correct_peers),
    (r"^state --bootstrap-expect \d+ on all members", state_founders),  # with a list, only versions before 1.13 say so
    (r"A restart ends this warning", restart),
    (r"^`whitewater doctor --endpoints \S+` has the next step", wait),  # that member is asked too
    (r"^wait\b|^an election takes seconds|^it gets its vote once it keeps up|^the leader adds a member that asks", wait),
    (r"^the cluster closes to plain text once every member has shown", wait),
)


def row_of(finding: Finding) -> int | None:
    """The index in ADVICE."""
    return next((index for index, (pattern, _) in enumerate(ADVICE) if finding.says(pattern)), None)
