#!/usr/bin/python3
"""Python's etcd3 keeps a watch and a lease, and makes calls. Any failure ends it. usage: etcd3_at_sick_member.py HOST:PORT SECONDS"""
import queue
import sys
import time

import etcd3

host, port = sys.argv[1].split(":")
client = etcd3.client(host, int(port), timeout=10)
lease, responses = client.lease(8), queue.Queue()
client.add_watch_callback("sick", responses.put)
print("ready", flush=True)
end = time.monotonic() + float(sys.argv[2])
while time.monotonic() < end:
    revision = client.put("sick", "value").header.revision
    assert responses.get(timeout=10).events[0].mod_revision == revision
    assert lease.refresh()[0].TTL > 0
    time.sleep(0.02)
