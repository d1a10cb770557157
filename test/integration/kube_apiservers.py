"""A real kube-apiserver on loopback, and a client that creates and watches objects through several of them."""
import contextlib
import http.client
import json
import os
import ssl
import subprocess
import threading

from etcd_programs import ENVIRONMENT
from harness import Process, Skip, check, wait_for

PORT = 6443
OBJECTS = "/api/v1/namespaces/default/configmaps"


class ApiServer:
    def __init__(self, folder, host):
        self.program = os.environ.get("WHITEWATER_KUBE_APISERVER")
        if not self.program:
            raise Skip("WHITEWATER_KUBE_APISERVER names no kube-apiserver; ./dev standby-test and sickness-test fetch one")
        self.folder, self.host, self.process = folder, host, None
        (folder / "tokens").write_text("token,admin,1,system:masters\n")
        if not (folder / "accounts.key").exists():
            subprocess.run(["openssl", "genrsa", "-out", folder / "accounts.key", "2048"], check=True, capture_output=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self.process:
            self.process.kill()

    def start(self, etcd_urls, *flags):
        key = self.folder / "accounts.key"
        self.process = Process([self.program, f"--etcd-servers={etcd_urls}", f"--cert-dir={self.folder / self.host}", f"--bind-address={self.host}",
                                f"--secure-port={PORT}", "--advertise-address=192.0.2.1", "--endpoint-reconciler-type=none",
                                f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}", "--service-account-issuer=test",
                                f"--token-auth-file={self.folder / 'tokens'}", "--service-cluster-ip-range=10.0.0.0/24",
                                "--shutdown-watch-termination-grace-period=2s", *flags], self.folder / f"{self.host}.log", ENVIRONMENT)

        def is_ready():
            with contextlib.suppress(OSError):
                return self.ask("GET", "/readyz")[0] == 200 and self.ask("GET", "/api/v1/namespaces/default")[0] == 200
        wait_for("kube-apiserver is ready", is_ready, 90, interval=0.2)

    def open(self, method, path, body=None):
        connection = http.client.HTTPSConnection(self.host, PORT, context=ssl._create_unverified_context(), timeout=30)
        connection.request(method, path, body and json.dumps(body), {"Authorization": "Bearer token", "Content-Type": "application/json"})
        return contextlib.closing(connection)

    def ask(self, method, path, body=None):
        with self.open(method, path, body) as connection:
            response = connection.getresponse()
            return response.status, response.read()


class Controller:
    """It creates objects at each of `servers` in turn. Like an informer it lists once, and then watches from its last version."""

    def __init__(self, servers):
        self.servers, self.turn = servers, threading.Lock()
        self.created, self.seen, self.failures = [], [], []
        self.version = json.loads(servers[0].ask("GET", OBJECTS)[1])["metadata"]["resourceVersion"]
        self.ended, self.has_created = threading.Event(), threading.Event()
        self.threads = [threading.Thread(target=work, daemon=True) for work in (self.create, self.watch)]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.has_created.set()
        self.ended.set()
        for thread in self.threads:
            thread.join()

    def use(self, servers):
        """As a load balancer would. Returns when no create is under way at another server."""
        with self.turn:
            self.servers = servers

    def create(self):
        for number in range(100_000):
            if self.has_created.wait(0.01):
                return
            with self.turn:
                try:
                    status, body = self.servers[number % len(self.servers)].ask("POST", OBJECTS, {"metadata": {"name": f"o{number}"}})
                except OSError as error:
                    status, body = 0, error
                self.created.append(f"o{number}") if status == 201 else self.failures.append(body)

    def watch(self):
        for number in range(10_000):
            if self.ended.wait(0.01):
                return
            servers = self.servers
            path = f"{OBJECTS}?watch=true&timeoutSeconds=2&resourceVersion={self.version}"
            with contextlib.suppress(OSError, http.client.HTTPException), servers[number % len(servers)].open("GET", path) as connection:
                for event in map(json.loads, connection.getresponse()):
                    if event.get("type") != "ADDED":
                        self.failures.append(event)
                        break
                    self.seen.append(event["object"]["metadata"]["name"])
                    self.version = event["object"]["metadata"]["resourceVersion"]

    def check(self):
        self.has_created.set()
        self.threads[0].join()
        check(not self.failures, f"{len(self.failures)} failures, such as {self.failures[:2]}")
        wait_for("the watch has each object once, in order", lambda: self.seen == self.created, 30)
