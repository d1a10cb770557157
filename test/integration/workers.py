"""Runs scenarios in several processes at once. Each process imports the harness anew, and so has a range of addresses of its own."""
import collections
import multiprocessing
import os
import pathlib
import queue
import signal
import sys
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


def serve(tasks, results, work, arguments):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that members are ended
    while (name := tasks.get()) is not None:
        results.put(work(name, *arguments))


def run_all(names, jobs, work, *arguments):
    """Yields work(name, *arguments) of each name, in the order in which they end. At most `jobs` run at once."""
    context = multiprocessing.get_context("spawn")
    tasks, results = context.SimpleQueue(), context.Queue()
    workers = [context.Process(target=serve, args=(tasks, results, work, arguments), daemon=True) for _ in range(jobs)]
    waiting, running, admission = collections.deque(names), 0, Admission(jobs)
    try:
        for worker in workers:
            worker.start()
        while waiting or running:
            while waiting and admission.allows(running):
                tasks.put(waiting.popleft())
                running += 1
            try:
                result = results.get(timeout=SAMPLE_SECONDS)
            except queue.Empty:
                if any(worker.exitcode is not None for worker in workers):
                    sys.exit("a process that runs scenarios has ended; what it printed is above")
                continue
            running -= 1
            yield result
        for _ in workers:
            tasks.put(None)
        for worker in workers:
            worker.join(60)
    finally:
        for worker in workers:
            if worker.is_alive():
                worker.terminate()
                worker.join(60)
