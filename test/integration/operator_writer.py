"""The application of the random operator's cluster. It writes new keys to all endpoints in turn, and records who acknowledged them."""
import contextlib
import dataclasses
import itertools
import re
import threading
from collections.abc import Callable, Iterator

from harness import b64
from operator_machines import KEY_PREFIX, call

KEY_PATTERN = re.compile(re.escape(KEY_PREFIX).encode() + rb"\d{7}")
PAUSE_SECONDS = 0.05


@dataclasses.dataclass(frozen=True)
class Write:
    key: str
    address: str
    cluster_id: int


class Writer:
    def __init__(self, addresses: Callable[[], list[str]]) -> None:
        self.addresses = addresses
        self.count = 0  # of acknowledged writes
        self.cluster_id = 0  # of the cluster that the application uses; 0 until that has acknowledged a write
        self.foreign: list[Write] = []  # acknowledged by another cluster
        self._owed: set[str] = set()
        self._given_up: set[str] = set()
        self._numbers = itertools.count()
        self._turn = threading.Lock()  # held during a write
        self._records = threading.Lock()
        self._may_write, self._ended = threading.Event(), threading.Event()
        self._thread = threading.Thread(target=self._write_until_ended, daemon=True)

    def start(self) -> None:
        self._may_write.set()
        self._thread.start()

    def end(self) -> None:
        self._ended.set()
        if self._thread.is_alive():
            self._thread.join()

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        """No write is under way within the block."""
        self._may_write.clear()
        try:
            with self._turn:
                yield
        finally:
            self._may_write.set()

    def put(self, address: str) -> Write | None:
        """Tries once to write a new key, and records nothing."""
        key = f"{KEY_PREFIX}{next(self._numbers):07}"
        answer = call(address, "/v3/kv/put", {"key": b64(key), "value": b64("yes")}, timeout=2)
        return Write(key, address, int(answer["header"]["cluster_id"])) if answer else None

    def owed(self) -> set[str]:
        """The acknowledged keys that the operator has not given up."""
        with self._records:
            return set(self._owed)

    def owe(self, keys: set[str]) -> None:
        """A key that was given up stays given up, also when the machine whose trial wrote it is enlisted again."""
        with self._records:
            self._owed |= keys - self._given_up

    def give_up(self, keys: set[str]) -> None:
        with self._records:
            self._given_up |= keys
            self._owed -= keys

    def _write_until_ended(self) -> None:
        turns = itertools.count()
        while not self._ended.wait(PAUSE_SECONDS):
            if not self._may_write.is_set():
                continue
            with self._turn:
                addresses = self.addresses()
                if addresses and (write := self.put(addresses[next(turns) % len(addresses)])):
                    self._record(write)

    def _record(self, write: Write) -> None:
        self.owe({write.key})
        self.cluster_id = self.cluster_id or write.cluster_id
        if write.cluster_id != self.cluster_id:
            self.foreign.append(write)
        self.count += 1
