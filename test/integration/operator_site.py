"""All that the random operator looks after, and the single steps of which procedures and advice consist. Each step is logged."""
import itertools
import pathlib
import random
import subprocess
import time
from collections.abc import Callable

import harness
from harness import check, wait_for
from operator_machines import PATIENCE_SECONDS, Machine, run_command
from operator_writer import KEY_PATTERN, Writer

SLIP_CHANCE = 0.12  # of each step that can be forgotten or repeated


class Site:
    def __init__(self, folder: pathlib.Path, binary: pathlib.Path, show: Callable[[str], None]) -> None:
        self.folder, self.binary, self.show = folder, binary, show
        self.installed = binary  # what a new machine gets
        self.dice = random.Random(0)  # seeded anew for each procedure
        self.machines: list[Machine] = []  # those that should be members; their addresses are the list of endpoints
        self.all_machines: list[Machine] = []
        self.spares: dict[str, Machine] = {}  # by name: machines that ran alone before the cluster was founded
        self.unremoved: list[Machine] = []  # switched off for good, without `member remove`
        self.writer = Writer(lambda: [machine.address for machine in self.machines])
        self._hosts, self._files = iter(range(1, 251)), itertools.count()
        self.secret = self.new_secret()

    def end(self) -> None:
        self.writer.end()
        for machine in self.all_machines:
            machine.kill()

    def step(self, text: str) -> None:
        self.show(f"  {text}")

    def chance(self, probability: float) -> bool:
        return self.dice.random() < probability

    def forgets(self, what: str) -> bool:
        if slips := self.chance(SLIP_CHANCE):
            self.step(f"FORGET to {what}")
        return slips

    def repeats(self, what: str) -> bool:
        if slips := self.chance(SLIP_CHANCE):
            self.step(f"REPEAT: {what}")
        return slips

    def new_address(self) -> str:
        return f"{harness.NET}.{next(self._hosts)}"

    def new_secret(self) -> str:
        return self.dice.randbytes(32).hex()

    def new_machine(self, name: str, address: str | None = None) -> Machine:
        machine = Machine(self.folder / f"{len(self.all_machines):02}-{name}", name, address or self.new_address(), self.installed)
        self.all_machines.append(machine)
        return machine

    def free_name(self) -> str:
        taken = {machine.name for machine in self.machines}
        return next(name for name in (f"ww-{number}" for number in itertools.count()) if name not in taken)

    def others(self, *machines: Machine) -> list[Machine]:
        return [machine for machine in self.machines if machine not in machines]

    def enlist(self, machine: Machine) -> None:
        """Adds the machine to the list of endpoints, and gives it the secret."""
        machine.write_secrets([self.secret])
        self.machines = sorted([*self.machines, machine], key=lambda one: one.name)
        self.writer.owe(machine.trial_keys)

    def peers(self) -> dict[str, str]:
        return {machine.name: machine.address for machine in self.machines} if len(self.machines) > 1 else {}

    def write_peers(self, machine: Machine) -> None:
        if machine.peers != self.peers():
            machine.peers = self.peers()
            self.step(f"write the peers of {machine.name}: {', '.join(machine.peers) or 'none'}")

    def start(self, machine: Machine, *once: str) -> None:
        self.step(" ".join(["start", machine.name, "at", machine.address, *once]))
        machine.start(*once)

    def stop(self, machine: Machine) -> None:
        self.step(f"stop {machine.name} at {machine.address}")
        machine.stop()

    def kill(self, machine: Machine) -> None:
        self.step(f"kill {machine.name} at {machine.address}")
        machine.kill()

    def restart(self, machine: Machine, *once: str) -> None:
        """As `systemctl restart`, this waits until the member serves. If it does not, `doctor` has to tell why."""
        self.step(" ".join(["restart", machine.name, *once]))
        machine.stop()
        machine.start(*once)
        self.await_service([machine])

    def move_data_aside(self, machine: Machine) -> None:
        """docs/runbooks/README.md, "Replace a member's volume", with its check that the options name other members."""
        if not machine.peers:
            self.write_peers(machine)
        self.step(f"move the data directory of {machine.name} aside")
        machine.move_data_aside()

    def replace_volume(self, machine: Machine) -> None:
        self.stop(machine)
        self.move_data_aside(machine)
        self.start(machine)

    @staticmethod
    def _await_each(machines: list[Machine], is_done: Callable[[Machine], object], seconds: float) -> None:
        """Waits until `is_done` holds for each machine that runs, and goes on without a failure when the time is up."""
        deadline = time.monotonic() + seconds * harness.slowdown()
        while time.monotonic() < deadline and any(machine.is_running() and not is_done(machine) for machine in machines):
            time.sleep(0.2)

    def await_service(self, machines: list[Machine], seconds: float = 10) -> None:
        """Gives the members time to serve."""
        self._await_each(machines, Machine.serving_cluster, seconds)

    def await_contact(self, machines: list[Machine], seconds: float = 10) -> None:
        """Gives the members time to find the application's cluster. A member logs that cluster's id when it has found it."""
        cluster_id = f"{self.writer.cluster_id:016x}"
        self._await_each(machines, lambda machine: cluster_id in machine.log.read_text(errors="replace"), seconds)

    def require_service(self, machines: list[Machine]) -> None:
        for machine in machines:
            wait_for(f"{machine.name} serves", machine.serving_cluster, PATIENCE_SECONDS, 0.2)

    def require_writes(self, count: int, what: str = "the cluster takes writes") -> None:
        goal = self.writer.count + count
        wait_for(what, lambda: self.writer.count >= goal, PATIENCE_SECONDS, 0.1)

    def command(self, machines: list[Machine], *arguments: str) -> subprocess.CompletedProcess[str]:
        return run_command(self.binary, *arguments, "--endpoints=" + ",".join(machine.endpoint for machine in machines))

    def insist(self, what: str, command: Callable[[], subprocess.CompletedProcess[str]], done_if_it_says: str | None = None) -> None:
        """Runs a command until it succeeds, because an election may make it fail."""
        self.step(what)
        deadline = time.monotonic() + PATIENCE_SECONDS / 3 * harness.slowdown()
        while (result := command()).returncode != 0 and not (done_if_it_says and done_if_it_says in result.stderr):
            check(time.monotonic() < deadline, f"{what}: exit code {result.returncode}: {result.stderr.strip()}")
            time.sleep(1)

    def remove_member(self, member: str) -> None:
        self.insist(f"member remove {member}", lambda: self.command(self.machines, "member", "remove", member), "no member")

    def save_snapshot(self, machine: Machine, may_restart: bool = False) -> set[str]:
        """The keys of the test that the saved file holds. With `may_restart` the member gets the option that its refusal names."""
        file = self.folder / f"snapshot-{next(self._files)}.db"

        def save() -> subprocess.CompletedProcess[str]:
            return self.command([machine], "snapshot", "save", str(file))
        self.step(f"snapshot save at {machine.name}")
        if (result := save()).returncode != 0:
            if may_restart and "--serve-before-catch-up" in result.stderr:
                self.stop(machine)
                self.start(machine, "--serve-before-catch-up")
            self.insist("snapshot save again", save, done_if_it_says="has never received any data")
            if not file.exists():
                self.step(f"({machine.name} has nothing to save)")
                return set()
        return {key.decode() for key in KEY_PATTERN.findall(file.read_bytes())}

    def force(self, machine: Machine, held: set[str]) -> None:
        """The command says that writes which this member lacks are lost, so only the keys in `held` remain owed.
        The caller pauses the writer."""
        self.insist(f"force-new-cluster at {machine.name}", lambda: self.run_force(machine))
        self.writer.give_up(self.writer.owed() - held)
        self.writer.cluster_id = wait_for(f"{machine.name} serves after force-new-cluster", machine.serving_cluster, PATIENCE_SECONDS, 0.2)

    def run_force(self, machine: Machine) -> subprocess.CompletedProcess[str]:
        return run_command(machine.binary, "force-new-cluster", f"--data-dir={machine.data_dir}")
