"""Adds one to the key `counter` under a lock. Run several at once: no number is printed twice.

usage: lock.py HOST:PORT"""
import sys
import time

import etcd3  # type: ignore

LOCK = "locks/python-counter"


def acquire(client: etcd3.Etcd3Client, lease: etcd3.Lease) -> None:
    """The holder is whoever creates the key. The library's own Lock fails on Debian as soon as it has to wait."""
    for _ in range(300):
        is_held, _ = client.transaction(compare=[client.transactions.create(LOCK) == 0],
                                        success=[client.transactions.put(LOCK, str(lease.id), lease)], failure=[])
        if is_held:
            return
        lease.refresh()
        time.sleep(0.2)
    sys.exit("the lock was not free within a minute")


def count(client: etcd3.Etcd3Client) -> None:
    # If this process dies, its lease ends after ten seconds, and frees the lock.
    lease = client.lease(10)
    acquire(client, lease)
    number = int(client.get("counter")[0] or 0) + 1
    # A process that was paused may have lost its lock without knowing. So the write depends on the lock.
    is_written, _ = client.transaction(compare=[client.transactions.value(LOCK) == str(lease.id)],
                                       success=[client.transactions.put("counter", str(number))], failure=[])
    if not is_written:
        sys.exit("the lock was lost, and nothing is written")
    lease.revoke()
    print(number)


if len(sys.argv) != 2:
    sys.exit(__doc__)
count(etcd3.client(*sys.argv[1].rsplit(":", 1)))
