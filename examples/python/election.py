"""Stands for an election, and leads until it is interrupted. Run several: one leads at a time.

usage: election.py NAME HOST:PORT"""
import contextlib
import sys
import time

import etcd3  # type: ignore

KEY = "elections/python-worker"


def lead(client: etcd3.Etcd3Client, name: str, lease: etcd3.Lease) -> None:
    """The library has no election. The leader is whoever creates the key, which ends with its lease."""
    print(name, "stands", flush=True)
    is_leader = False
    while lease.refresh()[0].TTL > 0:
        if not is_leader:
            is_leader, _ = client.transaction(compare=[client.transactions.create(KEY) == 0],
                                              success=[client.transactions.put(KEY, name, lease)], failure=[])
            if is_leader:
                print(name, "leads", flush=True)
        time.sleep(1)
    sys.exit("the lease has ended, so another one may lead")


def main(name: str, endpoint: str) -> None:
    # A call that hangs must fail before the lease ends.
    client = etcd3.client(*endpoint.rsplit(":", 1), timeout=2)
    lease = client.lease(5)
    with contextlib.suppress(KeyboardInterrupt):
        lead(client, name, lease)
    lease.revoke()  # hands over at once


if len(sys.argv) != 3:
    sys.exit(__doc__)
main(*sys.argv[1:])
