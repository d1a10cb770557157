"""Clients that create ConfigMaps through API servers all the time, and the check that each acknowledged one is stored as it was sent."""
import base64
import hashlib
import http.client
import json
import os
import random
import ssl
import tempfile
import threading
import urllib.parse

from kube import Failure, check, wait_for

PATH = "/api/v1/namespaces/default/configmaps"
USUAL_BYTES = (100, 1_000, 10_000, 100_000)
BURST_BYTES = (100_000, 900_000)
PAUSE_SECONDS = 0.2


def administrator(node):
    """The TLS context of kubeadm's admin.conf."""
    config = json.loads(node.run("kubectl", "config", "view", "--raw", "--output=json").stdout)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=base64.b64decode(config["clusters"][0]["cluster"]["certificate-authority-data"]).decode())
    with tempfile.NamedTemporaryFile(buffering=0) as file:
        for part in ("certificate", "key"):
            file.write(base64.b64decode(config["users"][0]["user"][f"client-{part}-data"]))
        context.load_cert_chain(file.name)
    return context


def call(connection, method, path, body=None):
    try:
        connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"})
        answer = connection.getresponse()
        text = answer.read()
    except (OSError, http.client.HTTPException) as error:
        connection.close()
        raise Failure(f"{connection.host}: {error!r}") from error
    check(answer.status in (200, 201), f"{connection.host}: {answer.status} {text[:300]}")
    return json.loads(text)


def fingerprint(metadata, value):
    return int(metadata["resourceVersion"]), hashlib.sha256(value.encode()).digest()


def listed(connection):
    token = ""
    while token is not None:
        page = call(connection, "GET", f"{PATH}?limit=200&continue={urllib.parse.quote(token)}")
        yield from page["items"]
        token = page["metadata"].get("continue")


def check_stored(acknowledged, objects):
    """`acknowledged`: fingerprints by name. A write without an answer may be stored too."""
    stored = {one["metadata"]["name"]: fingerprint(one["metadata"], one["data"].get("value", "")) for one in objects}
    lost = [name for name, written in acknowledged.items() if stored.get(name) != written]
    check(not lost, f"{len(lost)} of {len(acknowledged)} acknowledged writes are lost or changed: {lost[:5]}")
    check(len({revision for revision, _ in stored.values()}) == len(stored), "two writes have the same revision")


class Load:
    def __init__(self, context):
        self.context = context
        self.lock = threading.Lock()
        self.acknowledged, self.bytes_by_node, self.burst_until, self.writers, self.errors = {}, {}, {}, {}, []

    def connect(self, node):
        return http.client.HTTPSConnection(node.address, 6443, timeout=70, context=self.context)

    def start(self, node):
        self.bytes_by_node[node] = self.burst_until[node] = 0
        stopped = threading.Event()
        thread = threading.Thread(target=self.write, args=(node, stopped), daemon=True)
        self.writers[node] = thread, stopped
        thread.start()

    def stop(self, node):
        thread, stopped = self.writers.pop(node)
        stopped.set()
        thread.join()

    def size_bytes(self):
        return sum(self.bytes_by_node.values())

    def take_errors(self):
        with self.lock:
            errors, self.errors = self.errors, []
        return errors

    def write(self, node, stopped):
        connection = self.connect(node)
        while not stopped.wait(PAUSE_SECONDS):
            size = random.choice(BURST_BYTES if self.bytes_by_node[node] < self.burst_until[node] else USUAL_BYTES)
            name, value = f"load-{os.urandom(8).hex()}", base64.b64encode(os.urandom(size * 3 // 4)).decode()
            try:
                answer = call(connection, "POST", PATH, {"metadata": {"name": name}, "data": {"value": value}})
            except Failure as failure:
                with self.lock:
                    self.errors.append((node, str(failure)))
                continue
            with self.lock:
                self.acknowledged[name] = fingerprint(answer["metadata"], value)
                self.bytes_by_node[node] += size

    def burst(self, nodes, size_bytes):
        """Returns when each of these API servers has acknowledged its share."""
        for node in nodes:
            self.burst_until[node] = self.bytes_by_node[node] + size_bytes // len(nodes)
        wait_for("the API servers take the writes", lambda: all(self.bytes_by_node[node] >= self.burst_until[node] for node in nodes), 300)

    def verify(self, node):
        """A get goes to the store of this node. A list may come from the API server's cache, and so shows what its watch has missed."""
        with self.lock:
            acknowledged = dict(self.acknowledged)
        connection = self.connect(node)
        check_stored(acknowledged, listed(connection))
        check_stored(acknowledged, (call(connection, "GET", f"{PATH}/{name}") for name in acknowledged))
        return len(acknowledged)
