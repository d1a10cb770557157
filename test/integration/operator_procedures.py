"""The procedures of the manual, as the random operator performs them: with a step forgotten or repeated now and then.
Each begins with a cluster in which `doctor` finds nothing. A slip never destroys more than the procedure itself does."""
import dataclasses
import time
from collections.abc import Callable

from harness import check, wait_for
from operator_machines import PATIENCE_SECONDS, Machine
from operator_site import Site

MEMBERS_MAX = 5
SECRET_RELOAD_SECONDS = 6  # docs/tls.md: a revoked secret ends open connections about four seconds after the file has changed
COMMIT_NOTE_SECONDS = 2  # decision 0011: a member writes down once a second what is committed


def try_alone(site: Site, machine: Machine) -> None:
    """README.md: a cluster of one. It listens at an address of its own, which stands for 127.0.0.1 of that machine."""
    has_key = site.chance(0.5)
    address, machine.address = machine.address, site.new_address()
    site.step(f"try {machine.name} alone at {machine.address}, {'with' if has_key else 'without'} a key")
    machine.start()
    site.require_service([machine])
    if has_key:
        machine.trial_keys.add(wait_for("the trial takes a write", lambda: site.writer.put(machine.address), PATIENCE_SECONDS, 0.2).key)
    machine.stop()
    machine.address = address


def obtain_machine(site: Site, name: str, address: str | None = None) -> Machine:
    """A machine for the cluster, which may have run alone before."""
    if spare := site.spares.pop(name, None):
        site.step(f"take the machine {name} that ran alone before the cluster was founded")
        spare.address, spare.binary = address or spare.address, site.installed
        return spare
    machine = site.new_machine(name, address)
    if site.chance(0.4):
        try_alone(site, machine)
    return machine


def spread_peers(site: Site, machines: list[Machine]) -> None:
    """Brings the lists of peers up to date. The manual allows to leave the restarts for later."""
    restarts = site.chance(0.5)
    for machine in machines:
        if machine.peers == site.peers() or site.forgets(f"update the peers of {machine.name}"):
            continue
        site.write_peers(machine)
        if restarts and machine.is_running() and not site.forgets(f"restart {machine.name}"):
            site.restart(machine)


def found(site: Site) -> None:
    """docs/install.md, "Three machines". The first machine may have run a cluster of one, whose data then stays."""
    if site.chance(0.3):
        spare = site.new_machine(f"ww-{site.dice.randrange(4)}")
        try_alone(site, spare)
        site.spares[spare.name] = spare
    machines = [site.new_machine(f"ww-{number}") for number in range(3)]
    if site.chance(0.5):
        try_alone(site, machines[0])
    for machine in machines:
        site.enlist(machine)
    for machine in site.dice.sample(machines, 3):
        site.write_peers(machine)
        if site.installed != site.binary or not site.forgets(f"start {machine.name}"):
            site.start(machine)
    if site.installed != site.binary:  # `doctor` is not asked before the upgrade
        site.require_service(machines)
        site.require_writes(10)
        wait_for("three members vote", lambda: site.command(machines, "doctor", "--members=3").returncode == 0, PATIENCE_SECONDS, 1)


def upgrade(site: Site) -> None:
    """docs/upgrades.md, "Without Helm"."""
    site.installed = site.binary
    for machine in site.dice.sample(site.machines, len(site.machines)):
        if machine.binary == site.binary or site.forgets(f"upgrade {machine.name}"):
            continue
        site.step(f"install the new version on {machine.name}")
        machine.binary = site.binary
        site.restart(machine)
        if site.repeats(f"restart {machine.name}"):
            site.restart(machine)


def grow(site: Site) -> None:
    """docs/clustering.md, "Add members"."""
    old = site.machines
    for _ in range(min(site.dice.choice((1, 2, 2)), MEMBERS_MAX - len(old))):
        machine = obtain_machine(site, site.free_name())
        machine.is_join_only = site.chance(0.5)
        site.enlist(machine)
    for machine in site.others(*old):
        site.write_peers(machine)
        if not site.forgets(f"start {machine.name}"):
            site.start(machine)
    # The manual checks the new members before it restarts the old ones. That matters if the restart takes the whole cluster down, because
    # a machine that ran alone would then find no other cluster, and would serve its own (docs/guarantees.md, "Where they end").
    if len(old) == 1:
        site.await_contact(site.others(*old))
    spread_peers(site, old)


def shrink(site: Site) -> None:
    """docs/clustering.md, "Remove members"."""
    leaving = site.dice.sample(site.machines, site.dice.choice((1, 2)))
    for machine in leaving:
        if machine is leaving[-1] and site.forgets(f"run member remove {machine.name}"):
            site.unremoved.append(machine)
        else:
            site.remove_member(machine.name)
            if site.repeats(f"member remove {machine.name}"):
                site.command(site.machines, "member", "remove", machine.name)
        site.machines = site.others(machine)
        if machine in site.unremoved or not site.forgets(f"stop {machine.name}"):
            site.stop(machine)
    spread_peers(site, site.machines)


def replace_machine(site: Site) -> None:
    """docs/clustering.md, "Replace a disk": a new machine gets the old name, and the old address or a new one."""
    old, keeps_address = site.dice.choice(site.machines), site.chance(0.5)
    if keeps_address or not site.forgets(f"switch off the old {old.name}"):
        site.kill(old)
    new = obtain_machine(site, old.name, old.address if keeps_address else None)
    site.machines = site.others(old)
    site.enlist(new)
    site.write_peers(new)
    site.start(new)
    spread_peers(site, site.others(new))


def replace_volume(site: Site) -> None:
    """docs/runbooks/README.md, "Replace a member's volume"."""
    machine = site.dice.choice(site.machines)
    site.stop(machine)
    if not site.forgets(f"empty the data directory of {machine.name}"):
        site.move_data_aside(machine)
    if not site.forgets(f"start {machine.name}"):
        site.start(machine)
    if site.repeats(f"replace the volume of {machine.name}"):
        site.await_service([machine])
        site.replace_volume(machine)


def change_address(site: Site) -> None:
    """A machine keeps its name and its data, and gets another address."""
    machine = site.dice.choice(site.machines)
    site.stop(machine)
    machine.address = site.new_address()
    site.write_peers(machine)
    site.start(machine)
    spread_peers(site, site.others(machine))


def restore_one_disk(site: Site) -> None:
    """Decision 0011: one machine goes back to a copy of its disk, which an earlier procedure may have made."""
    machine = site.dice.choice([machine for machine in site.machines if machine.disk_copy] or site.machines)
    if site.chance(0.3) or not machine.disk_copy:
        site.stop(machine)
        site.step(f"copy the disk of {machine.name}")
        machine.copy_disk()
        site.start(machine)
        site.require_service([machine])
        site.require_writes(20)
    for _ in range(2):
        site.kill(machine)
        site.step(f"restore the disk of {machine.name}")
        machine.restore_disk()
        site.start(machine)
        if not site.repeats(f"restore the disk of {machine.name}"):
            break
        site.await_service([machine])


def restore_two_disks(site: Site) -> None:
    """Two of three machines go back to copies of their disks while the third is off. It returns with the only copy of some writes."""
    first, second, third = site.dice.sample(site.machines, 3)
    third_is_late = site.chance(0.75)
    with site.writer.paused():
        for machine in site.machines:
            site.kill(machine)
    for machine in (first, second):
        site.step(f"copy the disk of {machine.name}")
        machine.copy_disk()
        site.start(machine)
    site.require_service([first, second])
    site.start(third)
    site.require_writes(site.dice.choice((10, 40)))
    with site.writer.paused():
        site.require_service([third])  # so it holds every acknowledged write
        time.sleep(COMMIT_NOTE_SECONDS)
        for machine in site.machines:
            site.kill(machine)
    for machine in (first, second):
        site.step(f"restore the disk of {machine.name}")
        machine.restore_disk()
        site.start(machine)
    if third_is_late:
        site.require_writes(site.dice.choice((10, 10, 60)))
    site.start(third)


def force_new_cluster(site: Site) -> None:
    """docs/runbooks/WhitewaterInsufficientMembers.md: all machines but one fail, and the one that is left goes on alone."""
    survivor = site.dice.choice(site.machines)
    lost = site.others(survivor)
    for machine in lost:
        site.kill(machine)
    # One old member is no majority. Two could be the old cluster again, which the runbook rules out.
    keeps_data = lost[0] if site.forgets(f"empty the data directory of {lost[0].name}") else None
    for machine in lost:
        if machine is not keeps_data:
            site.move_data_aside(machine)
            if site.chance(0.3):
                site.start(machine)
    with site.writer.paused():
        held = survivor.keys(serializable=True)
        check(held is not None, f"{survivor.name} refuses a serializable read after the loss of the majority")
        site.force(survivor, held or set())
    if site.repeats("force-new-cluster"):
        site.run_force(survivor)
    for machine in lost:
        if not machine.is_running() and not site.forgets(f"start {machine.name}"):
            site.start(machine)


def rotate_secret(site: Site) -> None:
    """docs/runbooks/rotation.md, "Under systemd"."""
    site.secret = site.new_secret()
    for machine in site.machines:
        if not site.forgets(f"add the new secret at {machine.name}"):
            site.step(f"add the new secret at {machine.name}")
            machine.write_secrets(machine.secrets + [site.secret] * (2 if site.repeats("add the new secret") else 1))
    time.sleep(SECRET_RELOAD_SECONDS)
    for machine in site.machines:
        if site.secret in machine.secrets and not site.forgets(f"remove the old secret at {machine.name}"):
            site.step(f"remove the old secret at {machine.name}")
            machine.write_secrets([site.secret])
    time.sleep(SECRET_RELOAD_SECONDS)


@dataclasses.dataclass(frozen=True)
class Procedure:
    perform: Callable[[Site], None]
    weight: int
    sizes: range  # the numbers of machines to which it applies


REDUNDANT = range(3, MEMBERS_MAX + 1)
PROCEDURES = (
    Procedure(grow, 3, range(1, MEMBERS_MAX)),
    Procedure(shrink, 3, REDUNDANT),
    Procedure(replace_machine, 4, REDUNDANT),
    Procedure(replace_volume, 3, REDUNDANT),
    Procedure(change_address, 2, range(1, MEMBERS_MAX + 1)),
    Procedure(restore_one_disk, 2, REDUNDANT),
    Procedure(restore_two_disks, 3, range(3, 4)),
    Procedure(force_new_cluster, 2, REDUNDANT),
    Procedure(rotate_secret, 1, range(1, MEMBERS_MAX + 1)),
)


def choose(site: Site) -> Callable[[Site], None]:
    """An upgrade is finished first, because the faults of the earlier version are not the subject of the test."""
    if not site.machines:
        return found
    if any(machine.binary != site.binary for machine in site.machines):
        return upgrade
    possible = [procedure for procedure in PROCEDURES if len(site.machines) in procedure.sizes]
    return site.dice.choices(possible, [procedure.weight for procedure in possible])[0].perform
