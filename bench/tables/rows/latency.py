"""What one client waits for a put, a read or an event."""
import base64
import contextlib
import json
import selectors
import socket
import statistics
import time

from tables.clusters import PORT, Cluster, Failed, Setup, b64
from tables.load import ONE, PUT, READ, SMALL_DATA, Load
from tables.results import Row, Run, Topic

WATCHES, STREAMS = 10_000, 100
PUTS_PER_SECOND, WRITERS = 1000, 48
PATIENCE_SECONDS = 20
SMALL, EMPTY = Setup(SMALL_DATA), Setup()
ONE_PUT, ONE_READ = Load(f"{PUT} {ONE}"), Load(f"{READ} {ONE}", answer_bytes_min=256)


def post(connection: socket.socket, path: str, *messages: object) -> None:
    body = "".join(map(json.dumps, messages))
    connection.sendall(f"POST {path} HTTP/1.1\r\nHost: bench\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())


def deliver(cluster: Cluster) -> Run:
    """An open loop over HTTP/JSON. Each value holds the time at which its put was due. A refused put shows as a missing event."""
    puts = int(PUTS_PER_SECOND * 2 * cluster.options.seconds)
    address = cluster.hosts[cluster.leader()], PORT
    with contextlib.ExitStack() as stack:
        selector = stack.enter_context(selectors.DefaultSelector())
        connections = [stack.enter_context(socket.create_connection(address, PATIENCE_SECONDS)) for _ in range(STREAMS + WRITERS)]
        for connection in connections:
            selector.register(connection, selectors.EVENT_READ, [connection, b""])
        for i in range(STREAMS):
            post(connections[i], "/v3/watch", *({"create_request": {"key": b64(f"watched/{key}")}} for key in range(i, WATCHES, STREAMS)))
        created, sent, began, delays_ms = 0, 0, time.monotonic(), list[float]()
        while len(delays_ms) < puts:
            if time.monotonic() > began + puts / PUTS_PER_SECOND + PATIENCE_SECONDS:
                raise Failed(f"{created} of {WATCHES} watches were created, and {len(delays_ms)} of {puts} events came")
            while created == WATCHES and sent < puts and (due := began + sent / PUTS_PER_SECOND) <= time.monotonic():
                post(connections[STREAMS + sent % WRITERS], "/v3/kv/put", {"key": b64(f"watched/{sent * 7919 % WATCHES}"), "value": b64(str(due))})
                sent += 1
            for ready, _ in selector.select(1 / PUTS_PER_SECOND):
                connection, rest = ready.data
                if not (received := connection.recv(1 << 20)):
                    raise Failed("the leader has closed a connection")
                *lines, ready.data[1] = (rest + received).split(b"\n")
                # The other lines are heads, sizes of chunks and answers to puts.
                for result in (json.loads(line)["result"] for line in lines if line.startswith(b'{"result"')):
                    if result.get("created") and not result.get("canceled"):
                        created, began = created + 1, time.monotonic()
                    delays_ms += [(time.monotonic() - float(base64.b64decode(event["kv"]["value"]))) * 1000 for event in result.get("events", [])]
    return Run({"p50_ms": statistics.median(delays_ms), "p99_ms": statistics.quantiles(delays_ms, n=100, method="inclusive")[98]})


TOPIC = Topic("Latency", [
    Row("linearizable read, p50, µs", SMALL, ONE_READ, "p50_us"),
    Row("linearizable read, p99, ms", SMALL, ONE_READ, "p99_ms"),
    Row("put, p50, µs", SMALL, ONE_PUT, "p50_us"),
    Row("put, p99, ms", SMALL, ONE_PUT, "p99_ms"),
    # Not beside etcd: its gateway does not always create all the watches of one request.
    Row("from a put to its event, p50, ms", EMPTY, deliver, "p50_ms", peer=None),
    Row("from a put to its event, p99, ms", EMPTY, deliver, "p99_ms", 50, peer=None),
], """One client sends one request at a time. For the events, 1,000 puts a second go to 10,000 keys, each with a watch of its own, over
HTTP/JSON.""")
