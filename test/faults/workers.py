"""Runs cases in several processes at once. Each process imports the harness anew, and so has a range of addresses of its own."""
import collections
import multiprocessing
import queue
import signal
import sys

POLL_SECONDS = 0.5


def serve(tasks, results, work, arguments):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that members are ended
    while (name := tasks.get()) is not None:
        results.put(work(name, *arguments))


def run_all(names, jobs, work, *arguments):
    """Yields work(name, *arguments) of each name, in the order in which they end. At most `jobs` run at once."""
    context = multiprocessing.get_context("spawn")
    tasks, results = context.SimpleQueue(), context.Queue()
    workers = [context.Process(target=serve, args=(tasks, results, work, arguments), daemon=True) for _ in range(jobs)]
    waiting, running = collections.deque(names), 0
    try:
        for worker in workers:
            worker.start()
        while waiting or running:
            while waiting and running < jobs:
                tasks.put(waiting.popleft())
                running += 1
            try:
                result = results.get(timeout=POLL_SECONDS)
            except queue.Empty:
                if any(worker.exitcode is not None for worker in workers):
                    sys.exit("a process that runs cases has ended; what it printed is above")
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
