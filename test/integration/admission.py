"""When a worker of pytest may begin its next scenario."""
import contextlib
import fcntl
import os
import pathlib
import time

SAMPLE_SECONDS = 0.5
SPARE_MIN = 0.25  # of all processors
ALWAYS_AT_ONCE = 2 * len(os.sched_getaffinity(0))


def processor_ticks():
    """Since the boot: the spare ones, and all. Work at a lower priority gives way, so its ticks are spare."""
    user, nice, system, idle, iowait, *others = map(int, pathlib.Path("/proc/stat").read_text().split()[1:9])
    return nice + idle + iowait, user + nice + system + idle + iowait + sum(others)


class Admission:
    """Whether one more scenario may begin. On saturated processors it would only make all of them slower, and a slower
    scenario costs more CPU, because its members and clients go on polling."""

    def __init__(self, jobs, ticks=processor_ticks, clock=time.monotonic):
        self.jobs, self.ticks, self.clock = jobs, ticks, clock
        self.sampled_at, self.sample = clock(), ticks()

    def allows(self, running):
        if running < min(self.jobs, ALWAYS_AT_ONCE):
            return True
        if self.clock() - self.sampled_at < SAMPLE_SECONDS:
            return False
        (spare_before, all_before), self.sampled_at, self.sample = self.sample, self.clock(), self.ticks()
        return running < self.jobs and self.sample[0] - spare_before >= SPARE_MIN * (self.sample[1] - all_before)


@contextlib.contextmanager
def turn(folder, jobs):
    """Waits until this worker may begin. Each running scenario has a file in the folder of the run, and one worker at a time decides.
    The wait ends, because every scenario has a time limit."""
    own = folder / f"running-{os.getpid()}"
    with open(folder / "admission", "w") as gate:
        fcntl.flock(gate, fcntl.LOCK_EX)
        admission = Admission(jobs)
        while not admission.allows(sum(pathlib.Path("/proc", path.name.partition("-")[2]).exists() for path in folder.glob("running-*"))):
            time.sleep(0.05)
        own.touch()
    try:
        yield
    finally:
        own.unlink()
