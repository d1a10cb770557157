"""Replaces bytes in the records of a closed store, through RocksDB's C interface, so that all checksums are right. It is a program of
its own because RocksDB's threads do not belong in a process that forks.

usage: edit_record.py STORE_FOLDER OLD_HEX NEW_HEX"""
import ctypes
import ctypes.util
import sys

POINTER, SIZE, TEXT = ctypes.c_void_p, ctypes.c_size_t, ctypes.c_char_p
SIGNATURES = {
    "options_create": (POINTER,), "readoptions_create": (POINTER,), "writeoptions_create": (POINTER,), "flushoptions_create": (POINTER,),
    "open": (POINTER, POINTER, TEXT, POINTER), "close": (None, POINTER), "flush": (None, POINTER, POINTER, POINTER),
    "put": (None, POINTER, POINTER, TEXT, SIZE, TEXT, SIZE, POINTER),
    "create_iterator": (POINTER, POINTER, POINTER), "iter_destroy": (None, POINTER), "iter_valid": (ctypes.c_bool, POINTER),
    "iter_seek_to_first": (None, POINTER), "iter_next": (None, POINTER),
    "iter_key": (POINTER, POINTER, POINTER), "iter_value": (POINTER, POINTER, POINTER)}


class Store:
    def __init__(self, folder: str) -> None:
        self.library = ctypes.CDLL(ctypes.util.find_library("rocksdb") or sys.exit("librocksdb is missing; ./dev install brings it"))
        self.handle = self.checked("open", self.call("options_create"), folder.encode())

    def call(self, name: str, *arguments: object) -> int:
        result, *parameters = SIGNATURES[name]
        return ctypes.CFUNCTYPE(result, *parameters)((f"rocksdb_{name}", self.library))(*arguments)

    def checked(self, name: str, *arguments: object) -> int:
        error = TEXT()
        result = self.call(name, *arguments, ctypes.byref(error))
        if error.value:
            sys.exit(f"rocksdb_{name}: {error.value.decode()}")
        return result

    def records_with(self, part: bytes) -> dict[bytes, bytes]:
        found, size = {}, SIZE()
        cursor = self.call("create_iterator", self.handle, self.call("readoptions_create"))
        self.call("iter_seek_to_first", cursor)
        while self.call("iter_valid", cursor):
            key, value = (ctypes.string_at(self.call(name, cursor, ctypes.byref(size)), size.value) for name in ("iter_key", "iter_value"))
            if part in value:
                found[key] = value
            self.call("iter_next", cursor)
        self.call("iter_destroy", cursor)
        return found


def main(folder: str, old: bytes, new: bytes) -> None:
    store = Store(folder)
    records = store.records_with(old)
    for key, value in records.items():
        edited = value.replace(old, new)
        store.checked("put", store.handle, store.call("writeoptions_create"), key, len(key), edited, len(edited))
    store.checked("flush", store.handle, store.call("flushoptions_create"))
    store.call("close", store.handle)
    if not records:
        sys.exit("no record holds these bytes")


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(sys.argv[1], bytes.fromhex(sys.argv[2]), bytes.fromhex(sys.argv[3]))
