#!/usr/bin/python3
"""What users of the Python library etcd3gw (JSON) do, in one pass. usage: etcd3gw_client.py HOST PORT"""
import base64
import queue
import sys

import etcd3gw
import etcd3gw.watch


def equal(seen, expected, what):
    if seen != expected:
        sys.exit(f"etcd3gw: {what}: expected {expected!r}, got {seen!r}")


def keys(client):
    equal(client.create("python/a", "1"), True, "a new key")
    equal(client.create("python/a", "2"), False, "a key that is there")
    client.put("python/b", "2")
    equal(client.get("python/a"), [b"1"], "a get")
    equal(client.get("python/none"), [], "a key that is not there")
    found = [(metadata["key"], value) for value, metadata in client.get_prefix("python/", "descend", "key")]
    equal(found, [(b"python/b", b"2"), (b"python/a", b"1")], "a prefix in descending order")
    equal(client.replace("python/a", "1", "3"), True, "a replacement of the present value")
    equal(client.replace("python/a", "1", "4"), False, "a replacement of another value")
    equal(client.delete("python/b"), True, "the deletion of a key")
    equal(client.delete_prefix("python/"), True, "the deletion of a prefix")
    equal(client.delete("python/a"), False, "the deletion of a key that is not there")


def members(client):
    equal(all(member["name"] for member in client.members()), True, "a name for each member")
    equal(client.status()["version"].count("."), 2, "the dots of the version")


def watches(client):
    events, cancel = client.watch_prefix("watched/")
    client.put("watched/a", "1")
    event = next(events)
    equal((event["kv"]["key"], event["kv"]["value"]), (b"watched/a", b"1"), "the event of a put")
    client.delete("watched/a")
    equal(next(events)["type"], "DELETE", "the event of a deletion")
    cancel()


def put_many(client, count, value):
    for first in range(0, count, 100):
        puts = [{"key": base64.b64encode(b"large/%d" % number).decode(), "value": base64.b64encode(value).decode()}
                for number in range(first, first + 100)]
        client.transaction({"success": [{"request_put": put} for put in puts]})


def large_responses(client):
    """The library takes each HTTP chunk for a message, and its thread ends without a word at one that is not."""
    put_many(client, 1100, b"old" * 700)
    for options in ({"prev_kv": True}, {}):
        events = queue.Queue()
        watcher = etcd3gw.watch.Watcher(client, "large/", events.put, range_end="large0", **options)
        try:
            put_many(client, 100, b"new" * 3000)
            equal({events.get(timeout=20)["kv"]["value"] for _ in range(100)}, {b"new" * 3000}, f"a large transaction with {options}")
            client.delete_prefix("large/")
            equal(len({events.get(timeout=20)["kv"]["key"] for _ in range(1100)}), 1100, f"a large deletion with {options}")
        except queue.Empty:
            sys.exit(f"etcd3gw: a watch with {options} has fallen silent")
        finally:
            watcher.stop()
        put_many(client, 1100, b"old")
    client.delete_prefix("large/")


def leases(client):
    lease = client.lease(100)
    client.put("leased", "1", lease=lease)
    equal(lease.keys(), [b"leased"], "the keys of a lease")
    equal((lease.refresh(), lease.ttl() > 90), (100, True), "a renewal")
    lease.revoke()
    equal(client.get("leased"), [], "a key whose lease was revoked")
    with client.lock("job", ttl=30) as lock:
        equal(lock.is_acquired(), True, "a lock")
        equal(client.lock("job", ttl=30).acquire(), False, "a lock that another one has")


connection = etcd3gw.Etcd3Client(host=sys.argv[1], port=int(sys.argv[2]), timeout=20, api_path="/v3/")
keys(connection)
members(connection)
watches(connection)
large_responses(connection)
leases(connection)
