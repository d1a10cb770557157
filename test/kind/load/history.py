"""The process of a load pod: three clients that write, read and swap, and a writer that measures gaps. It answers POST /window and
POST /verify on port 7000.

usage: history.py HEADLESS_SERVICE SEED"""
import contextlib
import http.server
import json
import socket
import sys
import threading
import time
import types

import harness
import load


class Pod(harness.Member):
    """A member of the integration tests that is known by its address alone."""

    def __init__(self, address):
        self.name = self.address = address


class Addresses:
    """A sequence of the addresses that DNS gives for a name. It may change between two accesses."""

    def __init__(self, name):
        self.name, self.found = name, []
        threading.Thread(target=self.follow, daemon=True).start()
        harness.wait_for(f"{name} has addresses", lambda: self.found, 40)

    def follow(self):
        while True:
            with contextlib.suppress(socket.gaierror):
                self.found = sorted(socket.gethostbyname_ex(self.name + ".")[2])
            time.sleep(0.25)

    def __len__(self):
        return len(self.found)

    def __getitem__(self, index):
        found = self.found
        return found[index % len(found)]


class History:
    def __init__(self, service, seed):
        self.cluster, self.since = types.SimpleNamespace(members=[]), time.monotonic()
        self.load, self.writer = load.Load(self.cluster, clients=3, keys=4, seed=seed, pause_seconds=0.03), load.GapWriter([])
        self.writer.PAUSE_SECONDS = 0.01  # several pods share few cores
        addresses = Addresses(service)
        for client in (*self.load.clients, self.writer):
            client.addresses = addresses
        self.running = contextlib.ExitStack()
        self.running.enter_context(self.load)
        self.running.enter_context(self.writer)

    def counts(self, since):
        outcomes = [op.outcome for client in self.load.clients for op in list(client.history) if op.start >= since]
        return {"operations": len(outcomes), "not_served": len(outcomes) - outcomes.count("ok")}

    def window(self):
        """What the clients have seen since the last call."""
        self.writer.wait_for_more("writes go on", count=1)  # a gap counts only when it has ended
        since, self.since = self.since, time.monotonic()
        return {**self.counts(since), "gap_ms": 1000 * self.writer.gap(since)}

    def verify(self, addresses):
        self.running.close()
        self.cluster.members = [Pod(address) for address in addresses]
        self.load.verify()
        return self.counts(0)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            order = {"/window": history.window, "/verify": history.verify}[self.path]
            status, text = 200, json.dumps(order(**json.loads(self.rfile.read(int(self.headers["Content-Length"])))))
        except Exception as error:  # whatever went wrong is the answer
            status, text = 500, f"{type(error).__name__}: {error}"
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())


if __name__ == "__main__":
    history = History(sys.argv[1], int(sys.argv[2]))
    http.server.HTTPServer(("", 7000), Handler).serve_forever()
