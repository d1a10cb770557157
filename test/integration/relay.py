"""Relays in front of members, on loopback. They delay what passes, as a network between zones does. Like a service mesh they accept
connections for a member that has ended, and can reset those of one that lives. They can also slow down or cut the links of one member."""
import contextlib
import ctypes
import heapq
import itertools
import os
import pathlib
import select
import socket
import struct
import threading
import time
from collections.abc import Iterator, Mapping

Address = tuple[str, int]
RESET_ON_CLOSE = struct.pack("ii", 1, 0)
LIBC, PIDFD_GETFD = ctypes.CDLL(None), 438


def is_dialled_by(pid: int, accepted: socket.socket) -> bool:
    """All members dial from 127.0.0.1, so this looks at copies of that process's sockets. Reading /proc/net/tcp would stall the other links."""
    with contextlib.suppress(OSError), open(os.pidfd_open(pid)) as process:
        for link in pathlib.Path(f"/proc/{pid}/fd").iterdir():
            with contextlib.suppress(OSError):
                if os.readlink(link).startswith("socket:") and (copy := LIBC.syscall(PIDFD_GETFD, process.fileno(), int(link.name), 0)) >= 0:
                    with socket.socket(fileno=copy) as one:
                        if (one.getsockname(), one.getpeername()) == (accepted.getpeername(), accepted.getsockname()):
                            return True
    return False


class Relays(threading.Thread):
    """`routes` names the target of each address at which it listens. It runs while its `with` block lasts."""

    def __init__(self, routes: Mapping[Address, Address], round_trip_seconds: float = 0) -> None:
        super().__init__(daemon=True)
        self.delay = round_trip_seconds / 2
        self.targets = {socket.create_server(address): target for address, target in routes.items()}
        self.addresses = set(routes)
        self.partners: dict[socket.socket, socket.socket] = {}
        self.reading: set[socket.socket] = set()
        self.due: list[tuple[float, int, socket.socket, bytes]] = []  # a heap; no bytes: the end
        self.numbers = itertools.count()
        self.last_due: dict[socket.socket, float] = {}  # a connection keeps its order when a delay ends
        self.harm: tuple[str, int, float | None] | None = None
        self.is_harmed: dict[socket.socket, bool] = {}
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

    @contextlib.contextmanager
    def harmed(self, host: str, pid: int, seconds: float | None) -> Iterator[None]:
        """What the member at this host sends and receives takes so much longer. None: it waits until the block ends."""
        self.is_harmed = {}
        self.harm = host, pid, seconds
        try:
            yield
        finally:
            self.harm = None

    def _further_delay(self, end: socket.socket) -> float | None:
        if not (harm := self.harm):
            return 0
        if (is_harmed := self.is_harmed.get(end)) is None:
            accepted = end if end.getsockname() in self.addresses else self.partners[end]
            is_harmed = self.is_harmed[end] = accepted.getsockname()[0] == harm[0] or is_dialled_by(harm[1], accepted)
        return harm[2] if is_harmed else 0

    def run(self) -> None:
        while not self.is_stopping:
            wait = max(0, self.due[0][0] - time.monotonic()) if self.due else 0.02
            passing = [one for one in self.reading if self._further_delay(one) is not None]
            for one in select.select([*self.targets, *passing], [], [], wait)[0]:
                self._accept(one) if one in self.targets else self._read(one)
            if self.is_reset_wanted:
                self.is_reset_wanted = False
                for one in list(self.partners):
                    self._close(one, is_reset=True)
            while self.due and self.due[0][0] <= time.monotonic():
                self._deliver(*heapq.heappop(self.due)[2:])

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
        due = self.last_due[source] = max(self.last_due.get(source, 0), time.monotonic() + self.delay + (self._further_delay(source) or 0))
        heapq.heappush(self.due, (due, next(self.numbers), self.partners[source], data))

    def _deliver(self, target: socket.socket, data: bytes) -> None:
        with contextlib.suppress(OSError):
            if data:
                return target.sendall(data)
        self._close(target)

    def _close(self, end: socket.socket, is_reset: bool = False) -> None:
        for one in (end, self.partners[end]) if end in self.partners else ():
            del self.partners[one]
            self.reading.discard(one)
            self.last_due.pop(one, None)
            if is_reset:
                one.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
            one.close()
