#!/usr/bin/env python3
"""The headers of Asio that all code may include must read the same with either backend. Otherwise one program holds two versions of
an inline function. That goes unseen until the optimiser inlines one of them.

usage: same_asio.py BACKEND_FLAGS OTHER_BACKEND_FLAGS COMPILER FLAG..."""
import difflib
import pathlib
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tools"))
from check_layers import ASIO_FOR_ALL  # noqa: E402

# These also declare sockets, which do differ. tools/check_layers.py refuses their names.
WITH_SOCKETS = {"boost/asio/ip/tcp.hpp", "boost/asio/local/stream_protocol.hpp"}

names = ASIO_FOR_ALL - WITH_SOCKETS
source = "".join(f"#include <{name}>\n" for name in sorted(names))
one, other = (subprocess.run([*sys.argv[3:], *backend.split(), "-E", "-P", "-x", "c++", "-"], input=source, stdout=subprocess.PIPE, text=True,
                             check=True).stdout.splitlines() for backend in sys.argv[1:3])
assert any("class io_context" in line for line in one), "Asio was not read"
difference = list(difflib.unified_diff(one, other, lineterm=""))
print("\n".join(difference[:60]) or f"{len(names)} headers read the same")
sys.exit(1 if difference else 0)
