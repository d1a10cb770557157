"""What a scenario is: a function named scenario_* in a file named scenarios_*.py, which gets a Context. Its name is FILE.FUNCTION without
those prefixes. This module needs no pytest, because other programs run scenarios too."""
import dataclasses
import importlib
import pathlib
import subprocess
import tempfile
import zlib

import harness
import sanitizers
import under_profile

HERE = pathlib.Path(__file__).resolve().parent
LIMIT_SECONDS = 300  # at least, against what hangs: a slow machine needs a multiple of the usual time
# These begin first, so that none of them runs alone at the end.
LONGEST = ("takeover.faults", "snapshot.installed_under_load", "storms.bootstrap_storms", "ui.login", "ui.leader_is_killed",
           "two_clusters.the_one_without_data_gives_way")
# A new member fills three log segments with zeros, which is most of what a short scenario costs. So only these use the default size.
DEFAULT_SEGMENTS = ("crash.", "docs.", "large_values.", "restart.", "upgrade.")


@dataclasses.dataclass
class Context:
    program: pathlib.Path  # the executable itself
    build_dir: pathlib.Path  # whose executables the scenarios run, perhaps under a seccomp profile
    folder: pathlib.Path
    figures: list = dataclasses.field(default_factory=list)
    network_threads: int = 0
    commit: int = 0  # see commit_number

    @property
    def binary(self):
        return self.build_dir / "bin/whitewater"

    def under(self, profile):
        """The same with members under this seccomp profile and no other."""
        folder = pathlib.Path(tempfile.mkdtemp(prefix="under-", dir=self.folder))
        return dataclasses.replace(self, build_dir=under_profile.wrapped_build(folder, profile, self.program.parent.parent))

    def figure(self, what, value):
        """A measured value for the table at the end. Figures are printed, never judged."""
        self.figures.append((what, value))


def name_of(module, function):
    return f"{module.removeprefix('scenarios_')}.{function.removeprefix('scenario_')}"


def all_scenarios():
    """By name."""
    modules = [importlib.import_module(path.stem) for path in sorted(HERE.glob("scenarios_*.py"))]
    return {name_of(module.__name__, name): function for module in modules
            for name, function in vars(module).items() if name.startswith("scenario_") and callable(function)}


def first_tier():
    return [line for line in (HERE / "first_tier.txt").read_text().splitlines() if line and not line.startswith("#")]


def limit_seconds(function, build_dir):
    return max(getattr(function, "limit_seconds", 0), LIMIT_SECONDS) * (harness.SANITIZER_SLOWDOWN if sanitizers.of_build(build_dir) else 1)


def commit_number():
    """Grows by one with each commit. A shallow clone has no history to count, so there the commit's hash stands in."""
    def git(*arguments):
        return subprocess.run(["git", *arguments], cwd=HERE, capture_output=True, text=True).stdout.strip()
    if git("rev-parse", "--is-shallow-repository") == "true":
        return int(git("rev-parse", "HEAD"), 16)
    return int(git("rev-list", "--count", "HEAD") or 0)


def threads_for(name, commit):
    """Half of the scenarios run with network threads, and at the next commit the other half."""
    return 2 * ((zlib.crc32(name.encode()) + commit) % 2)


def run(name, function, context):
    """Raises harness.Skip if the machine does not allow the scenario, and harness.Failure also if a sanitizer has reported."""
    harness.NETWORK_THREADS = context.network_threads
    harness.IS_FIRST_TIER = name in first_tier()
    harness.SEGMENT_BYTES = None if name.startswith(DEFAULT_SEGMENTS) else "4MiB"
    with sanitizers.watching(name, context.program.parent.parent):
        function(context)
