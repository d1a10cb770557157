"""The Python clients of ./dev clients-test: those on the library etcd3, and those that speak JSON over HTTP/1.1. The file table.py
describes the plan that this program reads and the report that it prints."""
import base64
import http.client
import json
import os
import select
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import etcd3

TIMEOUT_SECONDS = 5  # of the requests of a client that has no deadline of its own
LIFE_SECONDS_MAX = 900
RETRY_SECONDS = 0.5  # after a renewal that has failed


def spawn(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def sleep_until(seconds):
    time.sleep(max(0, seconds - time.time()))


def b64(text):
    return base64.b64encode(text.encode()).decode()


def describe(error):
    return f"{type(error).__name__}: {' '.join(str(error).split())[:200]}"


class Library:
    """A client on etcd3. The library repeats no call and resumes no watch."""

    def __init__(self, name, host, port):
        # Channels with equal options share one connection in a process, so each client gets a user agent of its own.
        self.etcd = etcd3.client(host, port, timeout=TIMEOUT_SECONDS, grpc_options=[("grpc.primary_user_agent", name)])

    def set_timeout(self, seconds):
        self.etcd.timeout = seconds

    def put(self, key, value, lease=None):
        self.etcd.put(key, value, lease)

    def get(self, key):
        self.etcd.get(key)

    def grant(self, ttl):
        return self.etcd.lease(ttl).id

    def renew(self, lease):
        return list(self.etcd.refresh_lease(lease))[0].TTL > 0

    def watch(self, key, tell):
        def hear(response):
            if isinstance(response, Exception):
                tell(f"ended: {describe(response)}")
                # The library's thread would now open empty streams without a pause, and take a core from the other rows.
                threading.Event().wait()
            elif response.events:
                tell("ok")
        self.etcd.add_watch_callback(key, hear)


class Json:
    """A client with a pool of persistent connections, as HTTP libraries have. It repeats no call and resumes no watch."""

    def __init__(self, _, host, port):
        self.host, self.port, self.timeout, self.idle = host, port, TIMEOUT_SECONDS, []

    def set_timeout(self, seconds):
        self.timeout = seconds

    def _connection(self):
        try:
            # An idle connection is readable only if the server has closed it.
            while select.select([(connection := self.idle.pop()).sock], [], [], 0)[0]:
                connection.close()
        except IndexError:
            return http.client.HTTPConnection(self.host, self.port, timeout=self.timeout)
        connection.sock.settimeout(self.timeout)
        return connection

    def _call(self, path, **message):
        connection = self._connection()
        try:
            connection.request("POST", path, json.dumps(message).encode())
            answer = connection.getresponse()
            body = answer.read()
        except Exception:
            connection.close()
            raise
        if not answer.will_close:
            self.idle.append(connection)
        if answer.status != 200:
            raise http.client.HTTPException(f"{answer.status} {body.decode()}")
        return json.loads(body.splitlines()[0])

    def put(self, key, value, lease=0):
        self._call("/v3/kv/put", key=b64(key), value=b64(value), lease=lease)

    def get(self, key):
        self._call("/v3/kv/range", key=b64(key))

    def grant(self, ttl):
        return self._call("/v3/lease/grant", TTL=ttl)["ID"]

    def renew(self, lease):
        return int(self._call("/v3/lease/keepalive", ID=lease)["result"].get("TTL", 0)) > 0

    def watch(self, key, tell):
        connection = http.client.HTTPConnection(self.host, self.port)
        connection.request("POST", "/v3/watch", json.dumps({"create_request": {"key": b64(key)}}).encode())
        answer = connection.getresponse()
        assert json.loads(answer.readline())["result"]["created"]

        def listen():
            try:
                tell("ok" if any(b'"events"' in line for line in answer) else "ended")
            except (OSError, http.client.HTTPException) as error:
                tell(f"ended: {describe(error)}")
        spawn(listen)


def renew(etcd, lease, ttl, outcome):
    """Renews after a third of the TTL, as the libraries for Go and Node do by themselves."""
    pause, end = ttl / 3, time.time() + LIFE_SECONDS_MAX
    while time.time() < end:
        time.sleep(pause)
        try:
            if not etcd.renew(lease):
                outcome["lock"] = "the lease has expired"
                return
            pause = ttl / 3
        except Exception:
            pause = RETRY_SECONDS


def make_calls(etcd, plan, client, results):
    def perform(second, call):
        began = time.monotonic()
        try:
            if call["kind"] == "put":
                etcd.put(f"data/{client['name']}", "v" * call["bytes"])
            else:
                etcd.get("constant")
            # A socket's time-out holds for each of its operations, and not for their sum.
            results[second] = "ok" if time.monotonic() - began <= client["deadline"] else "answered after the deadline"
        except Exception as error:
            results[second] = describe(error)
    for second, call in enumerate(plan["calls"]):
        sleep_until(plan["begin"] + client["offset"] + second)
        spawn(perform, second, call)


def start(plan, client):
    host, port = client["endpoints"][0].split(":")
    etcd = (Json if client["column"] == "json" else Library)(client["name"], host, int(port))
    outcome = {"calls": [], "watch": "", "lock": ""}

    def tell(text):
        if outcome["watch"] != "ok":
            outcome["watch"] = text
    if client["ttl"]:
        lease = etcd.grant(client["ttl"])
        etcd.put(f"lock/{client['name']}", "held", lease)
        outcome["lock"] = "ok"
        spawn(renew, etcd, lease, client["ttl"], outcome)
    if client["watches"]:
        tell("silent")
        etcd.watch(plan["watch_key"], tell)
    return etcd, outcome


def main():
    print("loaded", flush=True)
    plan = json.loads(sys.stdin.readline())
    with ThreadPoolExecutor(len(plan["clients"])) as threads:
        started = list(threads.map(lambda client: start(plan, client), plan["clients"]))
    print("ready", flush=True)
    plan.update(json.loads(sys.stdin.readline()))
    for client, (etcd, outcome) in zip(plan["clients"], started):
        if client["deadline"]:
            etcd.set_timeout(client["deadline"])
            outcome["calls"] = ["no answer"] * len(plan["calls"])
            spawn(make_calls, etcd, plan, client, outcome["calls"])
    sleep_until(plan["end"])
    print(json.dumps({client["name"]: outcome for client, (_, outcome) in zip(plan["clients"], started)}), flush=True)
    os._exit(0)  # An orderly exit would wait for gRPC's threads.


if __name__ == "__main__":
    main()
