#!/usr/bin/python3
"""What users of the Python library etcd3 (gRPC) do, in one pass. usage: etcd3_client.py HOST PORT"""
import sys
import threading

import etcd3


def equal(seen, expected, what):
    if seen != expected:
        sys.exit(f"etcd3: {what}: expected {expected!r}, got {seen!r}")


def keys(client):
    client.put("python/a", "1")
    value, metadata = client.get("python/a")
    equal((value, metadata.key, metadata.version), (b"1", b"python/a", 1), "a put and a get")
    equal(client.get("python/none"), (None, None), "a key that is not there")
    client.put("python/b", "2")
    found = [(metadata.key, value) for value, metadata in client.get_prefix("python/", sort_order="descend")]
    equal(found, [(b"python/b", b"2"), (b"python/a", b"1")], "a prefix in descending order")
    equal(client.replace("python/a", "1", "3"), True, "a replacement of the present value")
    equal(client.replace("python/a", "1", "4"), False, "a replacement of another value")
    equal(client.put_if_not_exists("python/a", "5"), False, "a write to a key that is there")
    does = client.transactions
    succeeded, answers = client.transaction(
        compare=[does.value("python/a") == "3", does.version("python/b") > 0],
        success=[does.put("python/c", "6"), does.get("python/a")], failure=[does.delete("python/a")])
    equal((succeeded, answers[1][0][0]), (True, b"3"), "a transaction")
    equal(client.delete("python/b"), True, "the deletion of a key")
    equal(client.delete_prefix("python/").deleted, 2, "the deletion of a prefix")


def members(client):
    equal(all(member.name for member in client.members), True, "a name for each member")
    equal(client.status().version.count("."), 2, "the dots of the version")


def watches(client):
    events, cancel = client.watch_prefix("watched/")
    client.put("watched/a", "1")
    client.delete("watched/a")
    put, deletion = next(events), next(events)
    equal((type(put).__name__, put.key, put.value), ("PutEvent", b"watched/a", b"1"), "the event of a put")
    equal((type(deletion).__name__, deletion.key), ("DeleteEvent", b"watched/a"), "the event of a deletion")
    cancel()


def leases(client):
    lease = client.lease(100)
    client.put("leased", "1", lease=lease)
    equal((lease.granted_ttl, list(lease.keys)), (100, [b"leased"]), "a lease and its keys")
    equal([answer.TTL for answer in lease.refresh()], [100], "a renewal")
    lease.revoke()
    equal(client.get("leased"), (None, None), "a key whose lease was revoked")
    with client.lock("job", ttl=30) as lock:
        equal(lock.is_acquired(), True, "a lock")


def on_thread_error(failure):
    """The library never ends its watch thread. That thread dies when it opens its next stream on the closed channel."""
    if not (failure.exc_type is ValueError and "closed" in str(failure.exc_value)):
        threading.__excepthook__(failure)


def join_library_threads():
    """Python aborts when it exits while a daemon thread writes to stderr."""
    for thread in threading.enumerate():
        if thread is not threading.main_thread():
            thread.join(10)


threading.excepthook = on_thread_error
with etcd3.client(host=sys.argv[1], port=int(sys.argv[2]), timeout=20) as connection:
    keys(connection)
    members(connection)
    watches(connection)
    leases(connection)
join_library_threads()
