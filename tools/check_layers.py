#!/usr/bin/env python3
"""Checks that every #include of src/ respects the layers: each folder may include only what lies below it, and pure code
includes neither Asio nor a clock, a thread or a file descriptor. A gateway reaches nothing that lives on the replica's thread.

usage: tools/check_layers.py [--root DIR]     exit code 1 and one line per violation

Run by `./dev test`; its own test is tools/check_layers_test.py."""
import argparse
import pathlib
import re
import sys

# What each folder may include: exactly the arrows that exist. A new one is a decision, and this table is where it is taken.
MAY_INCLUDE = {
    "base": set(),
    "core": {"base"},
    "log": {"base", "core"},
    "kv": {"base"},
    "kv/rocksdb": {"base", "kv"},
    "backup": {"base", "kv"},
    "replica": {"base", "core", "kv", "log"},
    "repair": {"base", "core", "kv", "log", "replica"},
    "net": {"base"},
    "net/backend": {"net"},
    "net/http": {"base", "net"},
    "net/http2": {"base", "net", "net/http"},
    "net/peer": {"base", "core", "net"},
    "rpc": {"base", "core", "net", "net/peer"},
    "discovery": {"base", "core", "discovery/dns", "net"},
    "discovery/dns": {"base", "discovery", "net"},
    "discovery/kubernetes": {"base", "discovery", "discovery/dns", "net", "net/http"},
    "founding": {"base", "core", "discovery", "discovery/dns", "net", "rpc"},
    "api": {"api/json", "base", "kv"},
    "api/json": {"api", "base"},
    "ui": {"api"},
    "status": {"api", "api/json", "base", "kv", "repair", "ui"},
    "auth": {"api/json", "base", "net"},
    "options": {"base", "core", "discovery", "discovery/dns", "discovery/kubernetes", "log", "net"},
    "watch": {"api", "base", "kv"},
    "service": {"api", "api/json", "auth", "backup", "base", "core", "kv", "net", "repair", "replica", "service/call", "service/kv",
                "status", "watch"},
    "service/call": {"api", "base", "kv", "net", "replica", "service", "status"},
    "service/kv": {"api", "base", "kv", "net", "service", "service/call", "status"},
    "service/remote": {"base", "net", "service/call"},
    "gateway": {"api", "net/http", "service/call"},
    "gateway/grpc": {"api", "base", "gateway", "net", "net/http2", "service/call"},
    "gateway/http": {"api/json", "gateway", "net", "net/http", "service/call", "status"},
    "runtime": {"backup", "base", "core", "discovery", "founding", "kv", "kv/rocksdb", "log", "net", "net/peer", "options", "replica", "service"},
    "cluster": {"base", "core", "discovery", "discovery/dns", "founding", "kv", "net", "net/peer", "options", "replica", "rpc", "runtime",
                "status"},
    "standby": {"api", "backup", "base", "kv", "rpc", "standby/census", "status"},
    "standby/census": {"base", "kv", "standby", "status"},
    "standby/source": {"api", "base", "kv", "net", "net/http", "net/http2", "options", "standby", "standby/census"},
    "standby/loop": {"api", "backup", "base", "cluster", "kv", "net", "rpc", "runtime", "service", "standby", "standby/source", "status"},
    "client": {"api", "api/json", "base", "net", "net/http", "options", "status"},
    "undo": {"api", "api/json", "backup", "base", "client", "kv", "options", "status"},
    "cli/undo": {"api/json", "backup", "base", "cli", "options", "undo"},
    "cli/keys": {"backup", "base", "cli", "cli/undo", "options", "status", "undo"},
    "cli": {"api", "api/json", "backup", "base", "client", "core", "discovery", "discovery/kubernetes", "kv", "log", "net", "options", "repair",
            "runtime", "status"},
    "etcd": {"api", "backup", "base", "log", "net", "options"},
    "server": {"api", "auth", "backup", "base", "cli", "cluster", "discovery", "kv", "kv/rocksdb", "log", "net", "net/http2", "options", "repair",
               "replica", "runtime", "server/frontend", "server/peering", "server/status", "service", "standby/loop", "status"},
    "server/frontend": {"base", "discovery/dns", "gateway/grpc", "gateway/http", "net", "net/http", "net/http2", "net/peer", "options", "server",
                        "service", "service/remote", "status"},
    "server/peering": {"api", "backup", "base", "cluster", "core", "discovery", "discovery/kubernetes", "kv", "net", "net/http", "net/peer",
                       "options", "replica", "rpc", "runtime", "server", "server/repair", "status"},
    "server/repair": {"base", "kv", "kv/rocksdb", "log", "net", "repair", "rpc", "runtime", "server"},
    "server/status": {"base", "cluster", "founding", "kv", "log", "net", "net/http", "net/peer", "repair", "replica", "rpc", "runtime", "server",
                      "server/peering", "service", "status"},
}

# Of another layer, only these headers: the pure values that the architecture page names.
ONLY_HEADERS = {
    ("log", "core"): re.compile(r"core/types\.hpp$"),
    ("net/peer", "core"): re.compile(r"core/(acknowledged|lineage|types|messages)\.hpp$"),
    ("discovery", "core"): re.compile(r"core/types\.hpp$"),
    ("founding", "core"): re.compile(r"core/types\.hpp$"),
    ("options", "core"): re.compile(r"core/types\.hpp$"),
    ("auth", "net"): re.compile(r"net/keys\.hpp$"),
    ("etcd", "options"): re.compile(r"options/(as_etcd|value)\.hpp$"),
    ("etcd", "log"): re.compile(r"log/etcd_data\.hpp$"),
    ("etcd", "net"): re.compile(r"net/keys\.hpp$"),
    ("etcd", "backup"): re.compile(r"backup/etcd_directory\.hpp$"),
    ("cli", "runtime"): re.compile(r"runtime/(new_cluster_files|restored_data|version|whole_file)\.hpp$"),
    ("options", "log"): re.compile(r"log/strategy\.hpp$"),
    ("cli", "core"): re.compile(r"core/types\.hpp$"),
    ("cli", "kv"): re.compile(r"kv/(command_codec|prefix_use|standby_steps)\.hpp$"),
    ("service/call", "kv"): re.compile(r"kv/check\.hpp$"),
    ("status", "kv"): re.compile(r"kv/prefix_use\.hpp$"),
    ("service/kv", "status"): re.compile(r"status/read_samples\.hpp$"),
    ("cli", "log"): re.compile(r"log/log_reader\.hpp$"),
}

# Only values cross between the gateways and the services. Of the folders whose objects live on the replica's thread, a
# gateway reaches only these headers, however many others lie between.
BEHIND_BOUNDARY = re.compile(r"(core|kv|log|replica|service|watch)/|status/(server_)?metrics\.hpp$")
BOUNDARY = {"kv/auth_record.hpp", "kv/command_codec.hpp", "kv/record.hpp", "kv/types.hpp", "replica/stage_times.hpp",
            "service/call/boundary.hpp", "service/call/call.hpp", "service/call/stages.hpp", "service/call/stream.hpp"}

# What pure code must not see.
IMPURE = [
    (re.compile(r"boost/(asio|beast|process)\b"), "Asio"),
    (re.compile(r"(liburing|ares|nghttp2/.*|spdlog/.*)\.h(pp)?$|spdlog/"), "an I/O library"),
    (re.compile(r"^(thread|mutex|shared_mutex|condition_variable|future|semaphore|latch|barrier|stop_token)$"), "threads"),
    (re.compile(r"^(random|ctime|time\.h)$"), "a clock or a source of randomness"),
    (re.compile(r"^(fstream|filesystem|iostream)$"), "files"),
    # <arpa/inet.h> is not among them: turning addresses into text and back touches no socket.
    (re.compile(r"^(unistd|fcntl|poll|netdb|pthread|dirent|signal)\.h$|^(sys|netinet|linux)/"), "the kernel"),
]

# Pure, but any thread may free what they give out. A lock starts no thread and changes no result.
MAY_LOCK = {"watch/event_pool.hpp"}

# Asio's sockets, timers and signals differ between its backends. All other code is compiled once, so it would break the
# one-definition rule with them. It may include these headers of Asio alone, and name no such type from them.
BACKEND_FILES = re.compile(r"net/(backend/.*|http/client_connection\.cpp)$")
ASIO_FOR_ALL = {f"boost/asio/{name}.hpp" for name in """
    any_completion_handler as_tuple associated_cancellation_slot async_result awaitable buffer bind_cancellation_slot cancellation_signal
    co_spawn compose deferred executor_work_guard io_context ip/address ip/tcp local/stream_protocol post ssl/error ssl/impl/src this_coro
    thread_pool use_awaitable write""".split()}
BACKEND_TYPE = re.compile(r"\b([Tt]cp|stream_protocol)::(socket|acceptor|resolver|iostream)\b|\basio::(basic_|steady_timer)")

# The folders that are pure as a whole, and those that do I/O as a whole.
PURE_FOLDERS = {"core", "replica", "repair", "api", "status", "ui", "watch"}
IO_FOLDERS = re.compile(r"(gateway|kv/rocksdb|runtime|server|service|standby/loop|standby/source)/")

# The I/O half of a folder that has both halves: one line "folder/file  reason" each, patterns allowed. Everything else in
# such a folder is pure. Kept exact on purpose: a new I/O file is a decision, and that list is where it is taken.
EXCEPTIONS_FILE = "tools/layer_exceptions.txt"

INCLUDE = re.compile(r'^\s*#\s*include\s*[<"]([^>"]+)[>"]')


def read_exceptions(root):
    """The I/O files as paths below src/, and what is wrong with the list itself."""
    path = root / EXCEPTIONS_FILE
    problems, exceptions = [], set()
    if not path.exists():
        return exceptions, problems
    for number, line in enumerate(path.read_text().splitlines(), 1):
        if not line.strip() or line.startswith("#"):
            continue
        name, _, reason = line.partition(" ")
        if not reason.strip():
            problems.append(f"{EXCEPTIONS_FILE}:{number}: {name} has no reason")
        if name.split("/")[0] in PURE_FOLDERS:
            problems.append(f"{EXCEPTIONS_FILE}:{number}: {name}: this folder is pure as a whole")
        matches = list((root / "src").glob(name))
        if not matches:
            problems.append(f"{EXCEPTIONS_FILE}:{number}: no file matches src/{name}")
        exceptions.update(match.relative_to(root / "src").as_posix() for match in matches)
    return exceptions, problems


def included(path):
    for number, line in enumerate(path.read_text(errors="replace").splitlines(), 1):
        match = INCLUDE.match(line)
        if match:
            yield number, match.group(1)


def layer_of(path):
    """The folder of a file or header below src/: "net/peer" for "net/peer/frame.hpp"."""
    return path.rpartition("/")[0]


def is_io_file(relative, exceptions):
    return bool(IO_FOLDERS.match(relative)) or relative in exceptions


def problems_of_file(root, path, exceptions, arrows):
    relative = path.relative_to(root / "src").as_posix()
    folder = layer_of(relative)
    if folder not in MAY_INCLUDE:
        yield f"src/{relative}: folder \"{folder}\" is no layer; add it to tools/check_layers.py"
        return
    io_file = is_io_file(relative, exceptions)
    if not BACKEND_FILES.match(relative) and (named := BACKEND_TYPE.search(path.read_text(errors="replace"))):
        yield f"src/{relative}: {named[0]} depends on Asio's backend; use net/socket.hpp or net/timer.hpp"
    for number, header in included(path):
        place = f"src/{relative}:{number}"
        target = layer_of(header)
        if header.startswith("."):
            yield f"{place}: includes \"{header}\": includes are rooted at src/"
        if target in MAY_INCLUDE and target != folder:
            arrows.add((folder, target))
            if target not in MAY_INCLUDE[folder]:
                yield f"{place}: {folder} must not include {header}"
            elif (folder, target) in ONLY_HEADERS and not ONLY_HEADERS[(folder, target)].search(header) and not io_file:
                yield f"{place}: of {target}, {folder} may include only {ONLY_HEADERS[(folder, target)].pattern}"
        if io_file and header.startswith("boost/asio") and header not in ASIO_FOR_ALL and not BACKEND_FILES.match(relative):
            yield f"{place}: <{header}> may depend on Asio's backend; use net/socket.hpp, net/timer.hpp or net/descriptor.hpp"
        if io_file or (header == "mutex" and relative in MAY_LOCK):
            continue
        if header in exceptions:
            yield f"{place}: pure code includes {header}, which is I/O"
        for pattern, what in IMPURE:
            if pattern.search(header):
                yield f"{place}: pure code includes <{header}> ({what}); I/O files are listed in {EXCEPTIONS_FILE}"


def crossings(root, path):
    """The headers behind the boundary that a file of a gateway reaches, each with the way to it."""
    ways, seen = [[path.relative_to(root / "src").as_posix()]], set()
    for way in ways:
        file = root / "src" / way[-1]
        for _, header in included(file) if file.exists() else ():
            if header in seen:
                continue
            seen.add(header)
            if BEHIND_BOUNDARY.match(header) and header not in BOUNDARY:
                yield f"src/{' -> '.join([*way, header])}: a gateway sees only service/call/boundary.hpp and the values that cross it"
            else:
                ways.append([*way, header])


def unused_arrows(arrows):
    for folder, allowed in MAY_INCLUDE.items():
        for target in sorted(allowed):
            if (folder, target) not in arrows:
                yield f"tools/check_layers.py: {folder} may include {target}, and no file does: take it out of MAY_INCLUDE"


def check(root):
    exceptions, problems = read_exceptions(root)
    files = sorted(p for p in (root / "src").rglob("*") if p.suffix in (".hpp", ".cpp"))
    arrows = set()
    for path in files:
        problems.extend(problems_of_file(root, path, exceptions, arrows))
        if path.is_relative_to(root / "src/gateway"):
            problems.extend(crossings(root, path))
    present = {layer_of(path.relative_to(root / "src").as_posix()) for path in files}
    if present >= MAY_INCLUDE.keys():
        problems.extend(unused_arrows(arrows))
    return files, problems


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--root", type=pathlib.Path, default=pathlib.Path(__file__).resolve().parent.parent)
    arguments = parser.parse_args()
    files, problems = check(arguments.root)
    for problem in problems:
        print(problem)
    print(f"check_layers: {len(files)} files, {len(problems)} problems")
    return 1 if problems or not files else 0


if __name__ == "__main__":
    sys.exit(main())
