"""What the scenarios of history, diff and undo share: a store to make mistakes in, and a proxy that interferes at a chosen request."""
import contextlib
import http.client
import http.server
import json
import re
import shlex
import signal
import subprocess
import threading
from base64 import b64decode

from backups import Store, run
from etcd_programs import ENVIRONMENT, ETCD_ADDRESS, Etcd
from harness import FAST, NET, RAFT_PORT, Client, Cluster, b64, check, slowdown, wait_for

SINGLE = {**FAST, "WHITEWATER_BOOTSTRAP_SINGLE": "true", "WHITEWATER_BCRYPT_COST": "4"}
DROP = "drop"
FULLY = ("--revert-changed", "--delete-added")


def heed_hang_ups():
    """Under nohup, a command would inherit that SIGHUP is ignored."""
    signal.signal(signal.SIGHUP, signal.SIG_DFL)


class Keys(Store):
    """A store, and the three commands at it. They run in the scenario's folder."""

    def __init__(self, context, address, port=RAFT_PORT):
        super().__init__(address, port)
        self.context, self.endpoints = context, f"{address}:{port}"

    def client(self):
        return Client(self.address, self.port, 30)

    def command(self, *words, endpoints=None):
        return [str(self.context.binary), *map(str, words), "--endpoints", endpoints or self.endpoints]

    def run(self, *words, code=0, stdin="", endpoints=None, **environment):
        """`code` may be several."""
        done = subprocess.run(self.command(*words, endpoints=endpoints), input=stdin, capture_output=True, text=True, timeout=120 * slowdown(),
                              env={**ENVIRONMENT, **environment}, cwd=self.context.folder)
        check(done.returncode in (code if isinstance(code, tuple) else (code,)),
              f"whitewater {words}: exit code {done.returncode}: {done.stdout[-2000:]}{done.stderr[-2000:]}")
        return done

    def says(self, wanted, *words, **more):
        done = self.run(*words, **more)
        check(wanted in done.stdout + done.stderr, f"whitewater {words} does not say {wanted!r}: {done.stdout[-2000:]}{done.stderr[-2000:]}")
        return done.stdout + done.stderr

    def json(self, *words, **more):
        return json.loads(self.run(*words, "--output", "json", **more).stdout)

    def follow(self, output, line, code=0):
        """Runs the command that an undo has printed behind these words, as it stands."""
        words = shlex.split(re.search(rf"{line}:?\s+whitewater (.*)", output)[1])
        with contextlib.chdir(self.context.folder):
            return run(self.context, *words, code=code, stdin=b"yes\n")

    @contextlib.contextmanager
    def started(self, *words, endpoints=None):
        """Yields the process, and a function that returns its output so far."""
        log = self.context.folder / "started.log"
        with log.open("w") as output, subprocess.Popen(self.command(*words, endpoints=endpoints), stdin=subprocess.PIPE, stdout=output, stderr=output,
                                                       env=ENVIRONMENT, cwd=self.context.folder, preexec_fn=heed_hang_ups) as process:
            try:
                yield process, log.read_text
            finally:
                process.kill()

    def with_pause(self, meanwhile, *words, code=0, endpoints=None):
        """An undo whose question is answered only after `meanwhile`."""
        with self.started("undo", *words, endpoints=endpoints) as (process, output):
            wait_for("the question", lambda: "[y/N]" in output() or process.poll() is not None, 60)
            meanwhile(process)
            process.communicate(b"y\n", timeout=60 * slowdown())
            check(process.returncode == code, f"exit code {process.returncode}: {output()}")
            return output()

    def values(self, revision=0, leased=False):
        return {b64decode(pair["key"]): b64decode(pair.get("value", "")) for pair in self.keys(revision) if ("lease" in pair) == leased}

    def state(self):
        """The value and the lease of each key."""
        return {b64decode(pair["key"]): (b64decode(pair.get("value", "")), pair.get("lease")) for pair in self.keys()}

    def put_all(self, pairs):
        pairs = list(pairs.items())
        for at in range(0, len(pairs), 8):
            self.call("kv/txn", success=[{"request_put": {"key": b64(key), "value": b64(value)}} for key, value in pairs[at:at + 8]])

    def delete(self, prefix):
        self.call("kv/deleterange", key=b64(prefix), range_end=b64(prefix + "~"))

    def compact(self):
        self.ask("kv/compaction", {"revision": self.revision(), "physical": True})

    def mistake(self, count=40, value="v"):
        """Writes keys below k/ and deletes them. Returns the point before that, and all values then."""
        self.put_all({f"k/{i:04}": f"{value}{i}" for i in range(count)})
        point, values = self.revision(), self.values()
        self.delete("k/")
        return point, values

    def back_up(self, folder="backup"):
        self.run("backup", "--to", folder, "--once")
        return self.context.folder / folder

    def end_of(self, folder):
        return self.json("history", "k", "--from", folder, "--since", "end")["since"]

    def plans(self):
        return sorted(path.name for path in self.context.folder.glob("undo*"))


@contextlib.contextmanager
def whitewater(context, **environment):
    with Cluster(context, count=1, environment={**SINGLE, **environment}) as cluster:
        cluster.start()
        yield Keys(context, cluster.members[0].address)


@contextlib.contextmanager
def etcd(context, *flags, program=None):
    with Etcd(context.folder, "--bcrypt-cost=4", *flags, program=program):
        yield Keys(context, ETCD_ADDRESS, 2379)


class Proxy(http.server.ThreadingHTTPServer):
    """Passes requests on to `upstream`. `before` and `after` get the kind of each and its number among those of the kind.
    If `before` returns DROP, the request is lost, and if `after` returns True, the answer. It speaks no gRPC.
    A watch is cut off after `watch_lines` lines."""

    def __init__(self, upstream):
        super().__init__((f"{NET}.250", 0), Forwarder)
        self.upstream, self.endpoint = upstream, "{}:{}".format(*self.server_address)
        self.before = self.after = lambda kind, number: None
        self.counts, self.bodies, self.watch_lines = {}, {}, 1000

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def at(self, kind, number, action, is_answered=False):
        """Once, before that request is passed on or after it was answered."""
        self.counts, self.before, self.after = {}, lambda *_: None, lambda *_: None
        setattr(self, "after" if is_answered else "before", lambda *request: request == (kind, number) and action())


class Forwarder(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        proxy, body = self.server, self.rfile.read(int(self.headers.get("Content-Length", 0)))
        kind = "write" if b'"compare"' in body else "values" if b"request_range" in body else self.path.rpartition("/")[2]
        number = proxy.counts[kind] = proxy.counts.get(kind, 0) + 1
        proxy.bodies[kind, number] = body
        if proxy.before(kind, number) == DROP:
            return
        with contextlib.suppress(OSError, http.client.HTTPException), \
                contextlib.closing(http.client.HTTPConnection(proxy.upstream, timeout=20)) as upstream:
            upstream.request(self.command, self.path, body, dict(self.headers))
            answer = upstream.getresponse()
            if proxy.after(kind, number) is True:
                return
            self.send_response(answer.status)
            self.end_headers()
            for _, line in zip(range(proxy.watch_lines + number if kind == "watch" else 100_000), answer):
                self.wfile.write(line)

    do_GET = do_POST

    def log_message(self, *_):
        pass
