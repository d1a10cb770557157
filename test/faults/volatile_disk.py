"""A disk with a volatile cache, under a real ext4. A child process serves its image through FUSE, and a loop device makes a block
device of that file. So the disk sees every write and every flush of the kernel, and can lose what a real one loses.

The mounts live in a mount namespace of this process, and end with it. Needs root."""
import ctypes
import errno
import multiprocessing
import os
import pathlib
import random
import select
import shutil
import signal
import struct
import subprocess
import time
from multiprocessing.connection import Connection

from disk import CLONE_NEWNS, PATH
from harness import LIBC, PR_SET_PDEATHSIG, Skip, check, last_error, wait_for
from netns import enter

DISK_BYTES, BLOCK_BYTES, TRANSFER_BYTES_MAX = 1 << 30, 4096, 1 << 20
ZEROS = bytes(BLOCK_BYTES)
FLUSH_SECONDS = 0.001  # so that cuts also fall into flushes

# Of linux/fuse.h.
GETATTR, OPEN, READ, WRITE, STATFS, RELEASE, FSYNC, FLUSH, INIT = 3, 14, 15, 16, 17, 18, 20, 25, 26
UNANSWERED = (2, 36, 42)  # FORGET, INTERRUPT, BATCH_FORGET
REQUEST, ANSWER, TRANSFER = struct.Struct("<4xIQ24x"), struct.Struct("<IiQ"), struct.Struct("<8xQI20x")
BIG_WRITES, MAX_PAGES, DIRECT_IO = 1 << 5, 1 << 22, 1
FIXED_ANSWERS = {
    INIT: struct.pack("<II4xI4xI4xH34x", 7, 28, BIG_WRITES | MAX_PAGES, TRANSFER_BYTES_MAX, TRANSFER_BYTES_MAX // BLOCK_BYTES),
    GETATTR: struct.pack("<Q8xQQ44xII12xI4x", 3600, 1, DISK_BYTES, 0o100600, 1, BLOCK_BYTES),
    OPEN: struct.pack("<8xI4x", DIRECT_IO), STATFS: bytes(80), RELEASE: b"", FLUSH: b""}


class Medium:
    """What the disk holds, block by block. It does no I/O."""

    def __init__(self, seed: str) -> None:
        self.rng = random.Random(seed)
        self.durable: dict[int, bytes] = {}
        self.cached: dict[int, list[bytes]] = {}  # what was written to each block since the last flush
        self.unreadable: set[int] = set()
        self.is_dead = self.is_lying = False

    def block(self, number: int) -> bytes:
        return self.cached[number][-1] if number in self.cached else self.durable.get(number, ZEROS)

    def blocks_of(self, offset: int, size_bytes: int) -> range:
        if self.is_dead:
            raise OSError(errno.EIO, "the disk is dead")
        return range(offset // BLOCK_BYTES, -(-(offset + size_bytes) // BLOCK_BYTES))

    def read(self, offset: int, size_bytes: int) -> bytes:
        numbers = self.blocks_of(offset, size_bytes)
        if not self.unreadable.isdisjoint(numbers):
            raise OSError(errno.EIO, "an unreadable sector")
        return b"".join(map(self.block, numbers))[offset % BLOCK_BYTES:][:size_bytes]

    def write(self, offset: int, data: bytes) -> None:
        """As on a real disk, a write gives an unreadable sector another place."""
        numbers = self.blocks_of(offset, len(data))
        whole = self.block(numbers[0])[:offset % BLOCK_BYTES] + data
        whole += self.block(numbers[-1])[len(whole) % BLOCK_BYTES or BLOCK_BYTES:]
        for number, start in zip(numbers, range(0, len(whole), BLOCK_BYTES)):
            block = whole[start:start + BLOCK_BYTES]
            self.cached.setdefault(number, []).append(ZEROS if block == ZEROS else block)
        self.unreadable.difference_update(numbers)

    def flush(self) -> None:
        self.blocks_of(0, 0)
        if not self.is_lying:
            self.durable |= {number: versions[-1] for number, versions in self.cached.items()}
            self.cached = {}

    def fail(self) -> None:
        self.is_dead = True

    def lie(self) -> None:
        self.is_lying = True

    def spoil(self, number: int) -> None:
        self.unreadable.add(number)

    def power_on(self) -> tuple[int, int]:
        """Each write since the last flush is kept or not by itself. Returns how many were lost, and how many there were."""
        share = 0 if self.is_lying else self.rng.choice((0, 0.5, 0.9))
        writes = [(number, block) for number, versions in self.cached.items() for block in versions]
        kept = [write for write in writes if self.rng.random() < share]
        self.durable.update(kept)
        self.cached, self.is_dead, self.is_lying = {}, False, False
        return len(writes) - len(kept), len(writes)


def answer_to(medium: Medium, opcode: int, body: bytes) -> bytes:
    if opcode in FIXED_ANSWERS:
        return FIXED_ANSWERS[opcode]
    if opcode == READ:
        return medium.read(*TRANSFER.unpack_from(body))
    if opcode == WRITE:
        offset, size_bytes = TRANSFER.unpack_from(body)
        medium.write(offset, body[TRANSFER.size:][:size_bytes])
        return struct.pack("<I4x", size_bytes)
    if opcode == FSYNC:
        time.sleep(FLUSH_SECONDS)
        medium.flush()
        return b""
    raise OSError(errno.ENOSYS, "not needed for one file")


def serve(fuse: int, orders: Connection, outer_namespace: int, medium: Medium) -> None:
    """The child's life, until the image is unmounted. An order names a method of the medium."""
    os.setsid()  # after Ctrl-C the unmounting still needs it
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    enter(outer_namespace, CLONE_NEWNS)  # as the last process of the inner one, it would wait for its own answers when it ends
    while True:
        if orders in select.select([fuse, orders], [], [])[0]:
            name, arguments = orders.recv()
            orders.send(getattr(medium, name)(*arguments))
            continue
        try:
            request = os.read(fuse, TRANSFER_BYTES_MAX + BLOCK_BYTES)
            opcode, unique = REQUEST.unpack_from(request)
            if opcode in UNANSWERED:
                continue
            try:
                error, body = 0, answer_to(medium, opcode, request[REQUEST.size:])
            except OSError as failure:
                error, body = -failure.errno, b""
            os.write(fuse, ANSWER.pack(ANSWER.size + len(body), error, unique) + body)
        except (FileNotFoundError, BlockingIOError):  # the request was withdrawn
            continue
        except OSError:
            return


def command(*words: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(word) for word in words], capture_output=True, text=True, timeout=120, env={"PATH": PATH})


def must(*words: object) -> str:
    done = command(*words)
    check(done.returncode == 0, f"{words[0]}: {done.stderr.strip()}")
    return done.stdout


def enter_own_namespace() -> int:
    """Returns a descriptor of the mount namespace that this process has left."""
    if os.geteuid() != 0:
        raise Skip("a disk of one's own needs root")
    for program, package in (("mkfs.ext4", "e2fsprogs"), ("mount", "mount"), ("losetup", "mount")):
        if not shutil.which(program, path=PATH):
            raise Skip(f"{program} is missing; ./dev install brings it ({package})")
    for device in ("/dev/fuse", "/dev/loop-control"):
        if not os.access(device, os.R_OK | os.W_OK):
            raise Skip(f"a disk with a volatile cache needs {device}")
    outer = os.open("/proc/self/ns/mnt", os.O_RDONLY)
    if LIBC.unshare(CLONE_NEWNS) != 0:
        raise Skip(f"no mount namespace: {os.strerror(last_error())}")
    must("mount", "--make-rprivate", "/")
    return outer


class VolatileDisk:
    """A context manager, with an empty ext4 at `folder`. Leave it after the member has ended."""

    def __init__(self, folder: pathlib.Path, outer_namespace: int, seed: str) -> None:
        self.folder, self.image, self.is_mounted = folder, folder.with_suffix(".img"), False
        folder.mkdir()
        self.image.touch()
        fuse = os.open("/dev/fuse", os.O_RDWR | os.O_NONBLOCK)
        options = f"fd={fuse},rootmode=100600,user_id=0,group_id=0"
        if LIBC.mount(b"volatile-disk", bytes(self.image), b"fuse", ctypes.c_ulong(0), options.encode()) != 0:
            raise Skip(f"a disk with a volatile cache needs to mount /dev/fuse: {os.strerror(last_error())}")
        self.orders, theirs = multiprocessing.Pipe()
        self.server = multiprocessing.get_context("fork").Process(target=serve, args=(fuse, theirs, outer_namespace, Medium(seed)), daemon=True)
        self.server.start()
        theirs.close()
        os.close(fuse)

    def __enter__(self) -> "VolatileDisk":
        must("mkfs.ext4", "-q", "-F", "-b", BLOCK_BYTES, "-N", 2048, "-E", "nodiscard,lazy_journal_init=1", self.image)
        self.mount()
        return self

    def __exit__(self, *_: object) -> None:
        try:
            self.unmount()
            command("umount", "--lazy", self.image)
            self.server.join(5)
        finally:
            self.server.kill()

    def order(self, name: str, *arguments: object) -> object:
        self.orders.send((name, arguments))
        return self.orders.recv()

    def mount(self) -> None:
        must("mount", "-t", "ext4", "-o", "loop,errors=remount-ro", self.image, self.folder)
        self.is_mounted = True

    def unmount(self) -> None:
        """The kernel's cache goes with the loop device."""
        if self.is_mounted:
            # The files of a killed member's io_uring are closed a moment after its end.
            wait_for(f"{self.folder} is unmounted", lambda: command("umount", self.folder).returncode == 0, 30, interval=0.1)
            self.is_mounted = False
            wait_for("its loop device is free", lambda: not must("losetup", "--associated", self.image), 30, interval=0.1)

    def turn_read_only(self) -> None:
        """As ext4 does after an error."""
        must("mount", "-o", "remount,abort", self.folder)

    def power_on(self) -> tuple[int, int]:
        """After `fail`. See Medium.power_on."""
        self.unmount()
        counts = self.order("power_on")
        self.mount()
        return counts
