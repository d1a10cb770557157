"""A few short seeds of the random operator (run_operator.py). ./dev operator-test runs fresh ones."""
import pathlib
import tempfile

from harness import check
from run_operator import operate
from scenario import Context


def run_seed(context: Context, seed: int, procedures: int, *expected_steps: str) -> None:
    """The expected steps make sure that the seed still does what its scenario says."""
    steps: list[str] = []

    def show(line: str) -> None:
        steps.append(line)
        print(line)
    operate(seed, procedures, context.binary, None, pathlib.Path(tempfile.mkdtemp(prefix="operator-", dir=context.folder)), show)
    for expected in expected_steps:
        check(any(expected in step for step in steps), f'seed {seed} no longer has the step "{expected}"; choose another seed')


def scenario_a_trial_replaces_a_member(context: Context) -> None:
    """A machine that ran alone replaces a member, and takes no write that the cluster lacks."""
    run_seed(context, 28, 1, "replace machine", "try ww-1 alone")


def scenario_the_founder_gets_a_new_volume(context: Context) -> None:
    """The founder, which ran alone at another address, gets its vote back after its volume is replaced."""
    run_seed(context, 63, 1, "try ww-0 alone", "move the data directory of ww-0 aside")


def scenario_two_disks_go_back(context: Context) -> None:
    """Two disks are restored while the third machine is off. Both histories stay until the operator chooses one."""
    run_seed(context, 7, 1, "restore two disks", "keep the history of")
