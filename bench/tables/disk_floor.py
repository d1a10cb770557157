"""The most large puts a second that the disk allows to three members which keep a log and a store.

Each value is written to three logs and to three stores. Six threads do only that, and in the cheapest way: a log is a file that is
overwritten in batches, and a store grows by whole tables that are never compacted. There is no network, and no value is copied."""
import contextlib
import mmap
import os
import pathlib
import time
from concurrent.futures import ThreadPoolExecutor

MEMBERS = 3
TABLE_BYTES = 8 << 20  # also the size of a log


def open_nameless(folder: pathlib.Path, stack: contextlib.ExitStack) -> int:
    file = os.open(folder, os.O_TMPFILE | os.O_WRONLY | os.O_DIRECT | os.O_DSYNC)
    stack.callback(os.close, file)
    return file


def write_as_member(log: int, store: int, table: memoryview, batch_bytes: int, end: float) -> int:
    """The bytes that have reached both. A table is written while the log takes the values of the next one."""
    written_bytes = 0
    with ThreadPoolExecutor(1) as flusher:
        while time.monotonic() < end:
            flush = flusher.submit(os.pwrite, store, table, written_bytes)
            for offset in range(0, TABLE_BYTES, batch_bytes):
                os.pwrite(log, table[offset:offset + batch_bytes], offset)
            written_bytes += flush.result()
    return written_bytes


def puts_per_second(folder: pathlib.Path, seconds: float, value_bytes: int, batch_puts: int, files_kept: contextlib.ExitStack) -> float:
    """The files stay until `files_kept` ends, as a store's tables do: a virtual disk takes blocks faster that were freed just before.

    Raises OSError when the folder takes no such writes."""
    table = memoryview(mmap.mmap(-1, TABLE_BYTES))  # aligned, as O_DIRECT needs it
    table[:] = os.urandom(TABLE_BYTES)
    files = [(open_nameless(folder, files_kept), open_nameless(folder, files_kept)) for _ in range(MEMBERS)]
    for log, _ in files:
        os.pwrite(log, table, 0)
    with ThreadPoolExecutor(MEMBERS) as threads:
        began = time.monotonic()
        members = [threads.submit(write_as_member, log, store, table, value_bytes * batch_puts, began + seconds) for log, store in files]
        written_bytes = sum(member.result() for member in members)
        took_seconds = time.monotonic() - began
    return written_bytes / MEMBERS / value_bytes / took_seconds
