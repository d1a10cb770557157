"""The files of a data directory, and the ways in which a disk damages them. The log is read as docs/internals/log-format.md
describes it, without the product's code. A member may run meanwhile."""
import contextlib
import dataclasses
import hashlib
import os
import pathlib
import shutil
import struct
import subprocess
import sys
from collections.abc import Iterable
from typing import NamedTuple

from harness import Failure, check

BLOCK_BYTES = 4096
SEGMENT_HEADER = struct.Struct("<40xQ8xQ8xQ")  # sequence, first_live, base_index
BATCH_HEADER = struct.Struct("<4s4xIIQ24xQ8xQI20x")  # magic, length_bytes, payload_bytes, segment_sequence, first_live, first_index, entry_count


class Place(NamedTuple):
    path: pathlib.Path
    offset: int = 0


class Batch(NamedTuple):
    offset: int
    used_bytes: int  # without the zeros that fill its last block
    entry_count: int


@dataclasses.dataclass
class Segment:
    path: pathlib.Path
    sequence: int
    first_live: int  # the highest that it announces
    base_index: int  # the index of its first entry
    batches: list[Batch]
    last_index: int = 0  # the index of its last entry, or 0 if it has none
    is_needed: bool = False


def read_segment(path: pathlib.Path) -> Segment:
    with open(path, "rb", buffering=0) as file:
        segment = Segment(path, *SEGMENT_HEADER.unpack(file.read(SEGMENT_HEADER.size)), batches=[])
        offset = BLOCK_BYTES
        while len(header := os.pread(file.fileno(), BATCH_HEADER.size, offset)) == BATCH_HEADER.size:
            magic, length_bytes, payload_bytes, sequence, first_live, first_index, entry_count = BATCH_HEADER.unpack(header)
            if (magic, sequence) != (b"WWB1", segment.sequence) or not length_bytes:
                break
            segment.batches.append(Batch(offset, BATCH_HEADER.size + payload_bytes, entry_count))
            segment.first_live = max(segment.first_live, first_live)
            if entry_count:
                segment.last_index = first_index + entry_count - 1
            offset += length_bytes
    return segment


def segments(data_dir: pathlib.Path) -> list[Segment]:
    """Oldest first. A file that was never used has the sequence 0."""
    found = sorted(map(read_segment, sorted(data_dir.glob("log/*.wwlog"))), key=lambda segment: segment.sequence)
    first_live = max([1, *(segment.first_live for segment in found)])
    return [dataclasses.replace(segment, is_needed=segment.sequence >= first_live) for segment in found]


def needed_segments(data_dir: pathlib.Path) -> list[Segment]:
    """Those with batches that a start would read."""
    return [segment for segment in segments(data_dir) if segment.is_needed and segment.batches]


def store_folders(data_dir: pathlib.Path) -> list[pathlib.Path]:
    """One, unless a store is being replaced. Folders that were set aside do not count."""
    return sorted(path for path in data_dir.glob("store*") if path.is_dir() and "." not in path.name)


def tables(data_dir: pathlib.Path) -> list[pathlib.Path]:
    return [path for folder in store_folders(data_dir) for path in sorted(folder.glob("*.sst"))]


def find(value: bytes, paths: Iterable[pathlib.Path]) -> Place | None:
    """Where the middle of the value lies. It must be random, or a table holds it compressed."""
    middle = value[len(value) // 2:][:32]
    for path in paths:
        with contextlib.suppress(FileNotFoundError):
            if (offset := path.read_bytes().find(middle)) >= 0:
                return Place(path, offset)
    return None


def in_table(data_dir: pathlib.Path, value: bytes) -> Place:
    if place := find(value, tables(data_dir)):
        return place
    raise Failure(f"no table of {data_dir} holds the value")


def in_log(data_dir: pathlib.Path, value: bytes) -> Place:
    if place := find(value, [segment.path for segment in needed_segments(data_dir)]):
        return place
    raise Failure(f"no needed segment of {data_dir} holds the value")


def _overwrite(path: pathlib.Path, offset: int, data: bytes) -> None:
    with open(path, "r+b", buffering=0) as file:
        os.pwrite(file.fileno(), data, offset)
        os.fsync(file.fileno())


def byte_at(place: Place) -> bytes:
    with open(place.path, "rb", buffering=0) as file:
        return os.pread(file.fileno(), 1, place.offset)


def flip(place: Place, bit: int = 0) -> None:
    """A second call undoes the first."""
    _overwrite(*place, bytes(byte ^ 1 << bit for byte in byte_at(place)))


def zero(place: Place) -> None:
    """The whole block. The file keeps its size."""
    start = place.offset // BLOCK_BYTES * BLOCK_BYTES
    _overwrite(place.path, start, bytes(min(BLOCK_BYTES, place.path.stat().st_size - start)))


def cut(place: Place) -> None:
    """The file ends before the block; within the first block, before the byte."""
    os.truncate(place.path, place.offset if place.offset < BLOCK_BYTES else place.offset // BLOCK_BYTES * BLOCK_BYTES)


def delete(place: Place) -> None:
    if place.path.is_dir():
        shutil.rmtree(place.path)
    else:
        place.path.unlink()


def edit_value(data_dir: pathlib.Path, old: bytes, new: bytes) -> None:
    """Changes a value in the store of a stopped member, with checksums that are right: as bad memory or a bug would."""
    folder, = store_folders(data_dir)
    done = subprocess.run([sys.executable, "-B", pathlib.Path(__file__).with_name("edit_record.py"), folder, old.hex(), new.hex()],
                          capture_output=True, text=True, timeout=60)
    check(done.returncode == 0, f"the value was not edited: {done.stderr}")


def digests(data_dir: pathlib.Path) -> dict[str, str]:
    """Of all tables and log files, by their paths below the directory."""
    paths = {str(path.relative_to(data_dir)): path for path in data_dir.rglob("*") if path.is_file()}
    return {name: hashlib.sha256(path.read_bytes()).hexdigest() for name, path in paths.items() if path.suffix in (".sst", ".wwlog")}
