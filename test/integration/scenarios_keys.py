"""The commands for daily work with keys: ls, export, import, edit, and del on a terminal."""
import collections
import json
import os
import pty
import random
import re
import select
import subprocess
from base64 import b64decode

from etcd_programs import ENVIRONMENT
from harness import check, slowdown
from undoing import Proxy, whitewater


def on_terminal(keys, *words, answer=""):
    """The exit code, and what the terminal shows."""
    ours, theirs = pty.openpty()
    shown = b""
    with subprocess.Popen(keys.command(*words), stdin=theirs, stdout=theirs, stderr=theirs, env=ENVIRONMENT) as process:
        try:
            os.write(ours, answer.encode())
            process.wait(30 * slowdown())
            for _ in range(100):
                shown += os.read(ours, 65536) if select.select([ours], [], [], 0.01)[0] else b""
        finally:
            process.kill()
            os.close(ours)
            os.close(theirs)
    return process.returncode, shown.decode().replace("\r", "")


def scenario_ls(context):
    """Counts and sizes are those of the keys at any depth. No value is read, and a large folder is counted without its names."""
    with whitewater(context) as keys, Proxy(keys.endpoints) as proxy:
        rng = random.Random(1)
        pairs = {b"/t/" + b"".join(rng.choices([b"a", b"ab", b"/", b"\xff"], k=rng.randint(1, 4))): bytes(rng.randrange(50)) for _ in range(120)}
        pairs.update({b"/t/big/%05d" % i: b"v" for i in range(3000)})
        keys.put_all({**pairs, b"/u": b""})
        for depth, flags in ((1, ("/t/",)), (1, ("/t",)), (2, ("/t/", "--depth", 2, "--tree"))):
            wanted = collections.defaultdict(lambda: [0, 0])
            for key, value in pairs.items():
                ends = [at + 1 for at in range(3, len(key)) if key[at] == ord("/")][:depth]
                for entry in [(key[:end], True) for end in ends] + [(key, False)] * (len(ends) < depth):
                    wanted[entry][0] += 1
                    wanted[entry][1] += len(key) + len(value)
            listed = keys.json("ls", *flags)
            found = {(b64decode(one["key_base64"]), one["is_prefix"]): one for one in listed}
            check(len(listed) == len(wanted) and found.keys() == wanted.keys(), f"{flags} lists {found.keys() ^ wanted.keys()}")
            for entry, one in found.items():
                size = one["bytes"] if one["is_prefix"] else one.get("bytes", wanted[entry][1])
                check([one["keys"], size] == wanted[entry], f"{one} is not {wanted[entry]}")
        check(re.search(r"3,000 +\d+ KiB  /t/big/\n", keys.run("ls", "/t/", endpoints=proxy.endpoint).stdout), "the folder is not listed")
        ranges = [json.loads(body) for (kind, _), body in proxy.bodies.items() if kind == "range"]
        check(all(one.get("keys_only") or one.get("count_only") for one in ranges), "a value was read")
        check(sum(int(one.get("limit", 0)) for one in ranges) < 1500, "the large folder was listed")
        keys.says("no key begins with", "ls", "/missing/", code=1)


def scenario_export_and_import(context):
    """Any bytes survive both forms. An import writes only what differs, leaves leased keys, and can be taken back."""
    with whitewater(context) as keys:
        rng = random.Random(1)
        pairs = {b"k/" + rng.randbytes(3): rng.randbytes(rng.randrange(40)) for _ in range(200)}
        pairs.update({b"k/text": "a: 1\n\tä\n".encode(), b"k/empty": b"", b"k/\\x41": b"1.10", b"k/large": rng.randbytes(1_000_000)})
        keys.put_all({**pairs, b"outside": b"old"})
        keys.put("k/lock", "held", lease=keys.call("lease/grant", TTL=3600)["ID"])
        point, before = keys.revision(), keys.state()
        keys.run("snapshot", "save", "saved.db")
        for form in ("yaml", "json"):
            exported = keys.run("export", "k/", "-o", form)
            check("Left out 1 key with a lease\n    k/lock" in exported.stderr, exported.stderr)
            (context.folder / "file").write_text(exported.stdout, encoding="utf-16", newline="\r\n")
            keys.says("Nothing to do", "import", "file")
            for key in rng.sample(sorted(pairs), 20):
                keys.run("del", "--escaped", "".join(f"\\x{byte:02x}" for byte in key))
            keys.put_all({"k/text": "changed", "k/added": "new"})
            for flags in (("--at", point), ("--from", "saved.db")):
                check(keys.run("export", "k/", "-o", form, *flags).stdout.partition("\n")[2] == exported.stdout.partition("\n")[2], flags)
            damaged = keys.state()
            keys.says("Nothing was changed", "import", "file", stdin="n\n", code=1)
            said = keys.says("Leave 1 key with a lease", "import", "file", "k/", "--delete-missing", stdin="y\n", code=1)
            check(keys.state() == before, f"the import gives other keys: {said}")
            keys.follow(said, "To take it back")
            check(keys.state() == damaged, "the import is not taken back")
            keys.run("import", "-", "--yes", stdin=exported.stdout)
            check(keys.state() == {**before, b"k/added": (b"new", None)}, "an import without --delete-missing gives other keys")
            keys.delete("k/added")

        keys.says("SELECTION is required", "import", "file", "--delete-missing", "--yes", code=2)
        keys.says("holds no selected key", "import", "file", "outside", "--delete-missing", "--yes", code=4)
        keys.says("add --yes or --dry-run", "import", "-", stdin="a: b", code=2)
        keys.says("it is there twice", "import", "-", "--yes", stdin="a: b\na: c", code=2)
        keys.says("no key matches", "export", "k", code=4)
        check(keys.state() == before, "a refused import has written")


def scenario_edit(context):
    """An edit keeps the lease and the end of the value. After somebody else's write it writes nothing, and keeps the text."""
    with whitewater(context) as keys:
        def edit(key, editor, **more):
            return keys.run("edit", key, EDITOR=editor, TMPDIR=str(context.folder), **more)
        lease = keys.call("lease/grant", TTL=3600)["ID"]
        keys.put("leased", "old\n", lease=lease)
        keys.put_all({"word": "old", "binary": b"\0"})
        edit("leased", "sed -i s/old/new/")
        said = edit("word", "echo new >").stderr
        edit("made", "echo new >")
        edit("binary", "echo new >", code=4)
        wanted = {b"leased": (b"new\n", lease), b"word": (b"new", None), b"made": (b"new", None), b"binary": (b"\0", None)}
        revision = keys.revision()
        for editor in ("true", ": >"):
            check("Nothing was changed" in edit("word", editor).stderr, editor)
        check(keys.state() == wanted and keys.revision() == revision and not list(context.folder.glob("whitewater-edit-*")), keys.state())
        keys.follow(said, "To undo it")
        check(keys.values()[b"word"] == b"old", "the edit is not undone")

        theirs = " ".join(keys.command("put", "word", "theirs"))
        for editor, code in ((f"{theirs}; echo mine >", 1), ('echo mine >"$1"; false', 6)):
            kept = re.search(r"Your text is in (\S+)", edit("word", editor, code=code).stderr)[1]
            check((context.folder / kept).read_text() == "mine\n" and keys.values()[b"word"] == b"theirs", editor)


def scenario_del_on_a_terminal(context):
    """Only a terminal is asked, and only about several keys. The printed command brings them back."""
    with whitewater(context) as keys:
        values = {b"k*/a": b"1", b"k*/b": b"2", b"kk/c": b"\x1b[2J\xc2\x9b", b"one/": b"4"}
        keys.put_all(values)
        check(keys.run("del", "--prefix", "k", "--dry-run").stdout == "3\n", "--dry-run counts other keys")
        code, shown = on_terminal(keys, "del", "--prefix", "", answer="n\n")
        check(code == 1 and "Delete 4 keys?" in shown and keys.values() == values, shown)
        for words, answer in ((("--prefix", "k*"), "y\n"), (("--prefix", "", "--yes"), ""), (("--prefix", "one"), ""), (("one/",), ""),
                              (("--range", "k", "l"), "y\n")):
            code, shown = on_terminal(keys, "del", *words, answer=answer)
            check(code == 0 and ("[y/N]" in shown) == bool(answer) and keys.values() != values, shown)
            keys.follow(shown, "To undo it")
            check(keys.values() == values, f"{shown} gives {keys.values()}")
        for shown in (on_terminal(keys, "get", "kk/c")[1], keys.run("get", "kk/c", "-o", "table").stdout,
                      keys.run("diff", "kk/", "--since", 1, "-o", "json").stdout):
            check("[2J" in shown and not re.search("[\x1b\x9b]", shown), shown)
        script = keys.run("del", "--prefix", "k")
        check((script.stdout, script.stderr) == ("3\n", ""), script)


def scenario_spellings_of_etcdctl(context):
    """Habits from etcdctl and kubectl work, or the message names this program's spelling."""
    with whitewater(context) as keys:
        check(keys.run("member", "list").stdout.split()[:3] == keys.run("members").stdout.split()[:3], "member list prints something else")
        check(json.loads(keys.run("endpoint", "status", "-o", "json").stdout)[0]["Endpoint"] == keys.endpoints, "endpoint status names no endpoint")
        keys.says("this command has --output", "history", "k", "-w", "json", code=2)
        keys.says("did you mean undo --revision", "revert", code=2)
