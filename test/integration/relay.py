"""Relays in front of members, on loopback. They delay what passes, as a network between zones does. Like a service mesh they accept
connections for a member that has ended, and can reset those of one that lives."""
import collections
import contextlib
import select
import socket
import struct
import threading
import time
from collections.abc import Mapping

Address = tuple[str, int]
RESET_ON_CLOSE = struct.pack("ii", 1, 0)


class Relays(threading.Thread):
    """`routes` names the target of each address at which it listens. It runs while its `with` block lasts."""

    def __init__(self, routes: Mapping[Address, Address], round_trip_seconds: float = 0) -> None:
        super().__init__(daemon=True)
        self.delay = round_trip_seconds / 2
        self.targets = {socket.create_server(address): target for address, target in routes.items()}
        self.partners: dict[socket.socket, socket.socket] = {}
        self.reading: set[socket.socket] = set()
        self.due: collections.deque[tuple[float, socket.socket, bytes]] = collections.deque()  # no bytes: the end
        self.is_reset_wanted = self.is_stopping = False

    def __enter__(self) -> "Relays":
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.is_stopping = True
        self.join()
        for one in (*self.targets, *self.partners):
            one.close()

    def reset(self) -> None:
        """Resets every connection, and drops what is on its way."""
        self.is_reset_wanted = True

    def run(self) -> None:
        while not self.is_stopping:
            wait = max(0, self.due[0][0] - time.monotonic()) if self.due else 0.02
            for one in select.select([*self.targets, *self.reading], [], [], wait)[0]:
                self._accept(one) if one in self.targets else self._read(one)
            if self.is_reset_wanted:
                self.is_reset_wanted = False
                for one in list(self.partners):
                    self._close(one, is_reset=True)
            while self.due and self.due[0][0] <= time.monotonic():
                self._deliver(*self.due.popleft()[1:])

    def _accept(self, listener: socket.socket) -> None:
        near = listener.accept()[0]
        try:
            far = socket.create_connection(self.targets[listener], timeout=5)
        except OSError:
            return near.close()
        for one, other in ((near, far), (far, near)):
            one.settimeout(5)
            one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.partners[one] = other
            self.reading.add(one)

    def _read(self, source: socket.socket) -> None:
        data = b""
        with contextlib.suppress(OSError):
            data = source.recv(1 << 16)
        if not data:
            self.reading.remove(source)
        self.due.append((time.monotonic() + self.delay, self.partners[source], data))

    def _deliver(self, target: socket.socket, data: bytes) -> None:
        with contextlib.suppress(OSError):
            if data:
                return target.sendall(data)
        self._close(target)

    def _close(self, end: socket.socket, is_reset: bool = False) -> None:
        for one in (end, self.partners[end]) if end in self.partners else ():
            del self.partners[one]
            self.reading.discard(one)
            if is_reset:
                one.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
            one.close()
