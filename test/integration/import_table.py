"""Every way in which a person or the machine interferes with an import. Each function tests one situation and its remedy.
docs/moving.md lists some of them. etcd holds k=before, and Whitewater writes k=after."""
import itertools
import os
import pathlib
import shutil
import signal
import subprocess
import zlib

from backups import Store
from certificates import Authority
from etcd_programs import ENVIRONMENT, fetch
from harness import NET, ROOT, Client, Failure, Process, Skip, b64, check, skip_under_sanitizer, wait_for
from interference import check_covered

ROWS = {}  # situation, worded as in the manual if it is listed there: (group, function)
TAKE_BACK = "mv -bT member.imported member"
RENAMES = "?rename,?renameat"
STEPS_MAX = 40


def row(group, text):
    def add(function):
        ROWS[text] = group, function
        return function
    return add


def check_manual():
    check(TAKE_BACK in (ROOT / "docs/moving.md").read_text(), "the page has another way back")
    check_covered("moving.md", "Situation", ROWS)


def run_rows(group, site):
    for text, (its_group, function) in ROWS.items():
        if its_group != group:
            continue
        try:
            function(site)
        except Failure as failure:
            raise Failure(f"{text}: {failure}").with_traceback(failure.__traceback__) from None
        finally:
            site.kill()


def digests_of(folder):
    """A CRC shows an accidental change as well as a hash does, and is faster on etcd's preallocated log files."""
    return {path.relative_to(folder): (path.stat().st_size, zlib.crc32(path.read_bytes())) for path in folder.rglob("*") if path.is_file()}


def overwrite(path, offset, count):
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(b"\x55" * count)


class Site:
    """One data directory, on which etcd and Whitewater run in turn. `release` is a folder with an etcd."""

    def __init__(self, context, release):
        self.real, self.ours, self.folder = release / "etcd", context.build_dir / "compat/etcd", context.folder / "site"
        self.data, self.host = self.folder / "data", f"{NET}.9"
        self.member, self.kept = self.data / "member", self.data / "member.imported"
        self.store, self.processes, self.numbers = Store(self.host, 2379), [], itertools.count()
        self.folder.mkdir()

    def launch(self, program, *flags, prefix=(), host=None):
        peer, client = f"http://{host or self.host}:2380", f"http://{host or self.host}:2379"
        self.processes.append(Process(
            [*prefix, program, "--name=one", f"--data-dir={self.data}", f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
             f"--initial-cluster=one={peer}", f"--listen-client-urls={client}", f"--advertise-client-urls={client}", "--election-timeout=500",
             "--heartbeat-interval=50", *flags], self.folder / f"{next(self.numbers)}.log", ENVIRONMENT))
        return self.processes[-1]

    def said(self):
        return "\n".join(self.processes[-1].lines())

    def comes_up(self, process):
        """False if it ends instead."""
        def is_ready():
            return any("ready to serve client requests" in line for line in process.lines())
        wait_for("it serves or ends", lambda: is_ready() or not process.is_running(), 60, 0.05)
        return is_ready()

    def start(self, program, *flags):
        check(self.comes_up(self.launch(program, *flags)), f"{program} does not start: {self.said()[-1500:]}")

    def stop(self):
        self.processes[-1].stop(60)

    def kill(self):
        for process in self.processes:
            process.kill()

    def check_value(self, value):
        found = self.store.call("kv/range", key=b64("k")).get("kvs", [{}])[0].get("value")
        check(found == b64(value), f"k is {found} in base 64, and not {value}")

    def check_serves(self, program, value, *flags):
        self.start(program, *flags)
        self.check_value(value)
        self.stop()

    def check_refused(self, why, *flags, code=3, **more):
        before = digests_of(self.data)
        process = self.launch(self.ours, *flags, **more)
        check(not self.comes_up(process) and process.child.returncode == code and why in self.said(), f"not refused with {why!r}: {self.said()}")
        check(digests_of(self.data) == before, f"the refusal with {why!r} has changed the directory")

    def check_etcd_is_kept_out(self):
        before = digests_of(self.data)
        check(not self.comes_up(self.launch(self.real)) and "not a directory" in self.said(), f"etcd is not kept out: {self.said()[-1500:]}")
        check(digests_of(self.data) == before, "etcd has changed the directory")

    def begin_etcd(self, *flags):
        shutil.rmtree(self.data, ignore_errors=True)
        self.start(self.real, *flags)
        self.store.put("k", "before")

    def _begin_with(self, name, make):
        """The directory is made once, and copied for each row."""
        if not (self.folder / name).exists():
            make()
            self.stop()
            self.data.rename(self.folder / name)
        shutil.rmtree(self.data, ignore_errors=True)
        subprocess.run(["cp", "-a", self.folder / name, self.data], check=True)

    def begin_stopped(self):
        self._begin_with("stopped", self.begin_etcd)

    def begin_imported(self):
        def make():
            self.begin_stopped()
            self.start(self.ours)
            self.store.put("k", "after")
        self._begin_with("imported", make)

    def begin_imported_by_earlier_version(self):
        self.begin_imported()
        for name in ("member", "without_etcd"):
            (self.data / name).unlink()
        self.kept.rename(self.member)

    def check_bytes_stay(self, folder):
        check(digests_of(folder) == digests_of(self.folder / "stopped/member"), f"{folder} does not hold etcd's files as they were")

    def move_away(self, *paths):
        away = self.folder / f"away-{next(self.numbers)}"
        away.mkdir()
        for path in paths:
            path.rename(away / path.name)
        return away

    def all_but(self, *kept):
        return [path for path in self.data.iterdir() if path not in kept]

    def take_back(self):
        return subprocess.run(TAKE_BACK.split(), cwd=self.data, capture_output=True).returncode == 0

    def with_fault(self, calls, fault, number=1):
        """A prefix: the `number`th of these system calls of the main thread meets the fault."""
        skip_under_sanitizer("the sanitizer's runtime traces the process itself")
        if not shutil.which("strace"):
            raise Skip("strace is missing; ./dev install brings it")
        return "strace", "-D", "-o", self.folder / "trace", "-e", f"trace={calls}", "-e", f"inject={calls}:{fault}:when={number}"


@row("before", "etcd still runs")
def etcd_runs(site):
    site.begin_etcd()
    check(site.launch(site.ours).child.wait(30) == 3 and "that etcd is running" in site.said(), site.said())
    site.processes[-2].stop(60)
    site.check_serves(site.ours, "before")


@row("before", "a certificate has an RSA key of less than 2048 bits")
def weak_key(site):
    def flags(bits):
        certificate, key = authority.sign(f"rsa-{bits}", "serverAuth", [site.host], rsa_bits=bits)
        return f"--listen-client-urls=http://{site.host}:2379,https://{site.host}:2378", f"--cert-file={certificate}", f"--key-file={key}"
    authority = Authority(site.folder, "authority")
    site.begin_stopped()
    site.check_refused("RSA key of 1024 bits", *flags(1024), code=2)
    site.check_serves(site.ours, "before", *flags(2048))


@row("before", "etcd was killed, and its WAL is ahead of its database")
def etcd_was_killed(site):
    site.begin_etcd("--backend-batch-interval=1h")
    site.kill()
    site.check_refused("was not stopped cleanly")
    site.check_serves(site.real, "before")
    site.check_serves(site.ours, "before")


@row("before", "etcd is one member of several")
def one_of_several(site):
    site.begin_etcd()
    site.store.call("cluster/member/add", peerURLs=[f"http://{site.host}:2390"], isLearner=True)
    site.stop()
    site.check_refused("it is one of 2 members")


@row("before", "a standby has taken over from this etcd")
def fenced(site):
    site.begin_etcd()
    site.store.call("maintenance/alarm", action="ACTIVATE", memberID=0x57A1D0000001, alarm="CORRUPT")
    site.stop()
    check(not site.comes_up(site.launch(site.ours)) and "fence of a standby" in site.said() and "disarm" not in site.said(), site.said())


@row("before", "etcd has raised the alarm CORRUPT")
def corrupt_alarm(site):
    site.begin_etcd()
    own_id = site.store.call("maintenance/status")["header"]["member_id"]
    site.store.call("maintenance/alarm", action="ACTIVATE", memberID=own_id, alarm="CORRUPT")
    site.stop()
    check(not site.comes_up(site.launch(site.ours)) and "CORRUPT" in site.said(), site.said())
    check(site.all_but(site.member) == [], "the refusal has changed the directory")


@row("before", "etcd has a `--wal-dir`")
def wal_dir(site):
    flag = f"--wal-dir={site.folder}/second-disk"
    site.begin_etcd(flag)
    check(site.launch(site.ours, flag).child.wait(30) == 3 and not (site.member / "wal").is_symlink(), "a refusal leaves a link")
    site.processes[-2].stop(60)
    site.check_refused("--wal-dir")
    shutil.copytree(site.folder / "second-disk", site.member / "wal")
    site.check_refused("Move the other one away", flag)
    site.move_away(site.member / "wal")
    site.check_serves(site.ours, "before", flag)
    check(not site.comes_up(site.launch(site.real, flag)), "etcd is not kept out")
    check(site.take_back(), "the import is not taken back")
    site.check_serves(site.real, "before", flag)


@row("before", "the WAL is missing, damaged, or older than the database")
def bad_wal(site):
    site.begin_stopped()
    old = site.move_away(site.member / "wal") / "wal"
    site.check_refused("cannot list")
    shutil.copytree(old, site.member / "wal")
    overwrite(next(site.member.glob("wal/*.wal")), 100, 4)
    site.check_refused("is torn or damaged")
    site.begin_stopped()
    site.start(site.real)
    site.store.put("k", "later")
    site.stop()
    site.move_away(site.member / "wal")
    old.rename(site.member / "wal")
    site.check_refused("that WAL is old or another etcd's")


@row("before", "the database is missing, cut short, or of another program")
def bad_database(site):
    for harm in (os.unlink, lambda path: os.truncate(path, 8192), lambda path: overwrite(path, 0, 16384)):
        site.begin_stopped()
        harm(site.member / "snap/db")
        site.check_refused("member/snap/db")


@row("before", "`member.imported` is there already")
def name_is_taken(site):
    site.begin_stopped()
    shutil.copytree(site.member, site.kept)
    site.check_refused("is left from an earlier import")
    site.move_away(site.kept)
    site.check_serves(site.ours, "before")


@row("v2", "etcd holds keys of the v2 API")
def v2_keys(site):
    def import_names_v2():
        site.stop()
        site.check_serves(site.ours, "before")
        return "v2 API" in site.said()
    site.begin_etcd("--enable-v2", "--snapshot-count=1")
    check(not import_names_v2(), "etcd's own entries in the v2 store count as keys")
    site.begin_etcd("--enable-v2")
    client = Client(site.host, 2379)
    check(client.request("POST", "/v2/keys/queue?value=1", "").status == 201, "no v2 API")
    client.close()
    check(import_names_v2(), "the keys are left behind without a word")
    check(site.take_back(), "the import is not taken back")
    site.start(site.real, "--enable-v2")
    client = Client(site.host, 2379)
    check(client.get("/v2/keys/queue").status == 200, "the keys are gone")
    client.close()


@row("during", "`member` is a mount point")
def mount_point(site):
    if subprocess.run(["unshare", "-rm", "true"], capture_output=True).returncode != 0:
        raise Skip("this machine allows no mount namespace")
    mounted = ("unshare", "-rm", "sh", "-c", 'mount --bind "$0" "$0" && exec "$@"', site.member)
    site.begin_stopped()
    site.check_refused("is a mount point", prefix=mounted)
    site.begin_imported_by_earlier_version()
    check(site.comes_up(site.launch(site.ours, prefix=mounted)) and "member is stale" in site.said(), site.said())


def at_every_step(site, fault):
    """Each step of an import ends with a rename, or begins after one. The fault comes in its place, until the import gets through."""
    for calls in (RENAMES, "renameat2"):
        for number in range(1, STEPS_MAX):
            site.begin_stopped()
            site.comes_up(site.launch(site.ours, prefix=site.with_fault(calls, fault, number)))
            site.kill()
            site.check_bytes_stay(site.member if site.member.is_dir() else site.kept)
            is_through = (site.data / "identity").exists()
            site.check_serves(site.ours, "before")
            site.check_bytes_stay(site.kept)
            check(site.member.is_file(), f"etcd is not kept out after the fault at step {number} of {calls}")
            if is_through:
                break
        check(is_through, "the import never gets through")


@row("during", "the import is killed")
def killed(site):
    at_every_step(site, "error=EIO:signal=KILL")
    # etcd's files are still current then, and what etcd adds is not lost.
    site.begin_stopped()
    check(not site.comes_up(site.launch(site.ours, prefix=site.with_fault(RENAMES, "error=EIO:signal=KILL", 3))), "not killed")
    site.start(site.real)
    site.store.put("k", "later")
    site.stop()
    site.check_serves(site.ours, "later")


@row("during", "the volume is full")
def full(site):
    at_every_step(site, "error=ENOSPC")
    site.begin_imported_by_earlier_version()
    check(site.comes_up(site.launch(site.ours, prefix=site.with_fault(RENAMES, "error=ENOSPC"))), site.said())
    check("member is stale" in site.said(), site.said())


@row("during", "a second Whitewater or an etcd is started meanwhile")
def started_meanwhile(site):
    def has_database_open(process):
        return any(os.path.realpath(one).endswith("member/snap/db") for one in pathlib.Path(f"/proc/{process.pid}/fd").iterdir())
    site.begin_stopped()
    first = site.launch(site.ours, prefix=site.with_fault(RENAMES, "signal=STOP"))
    wait_for("the import stands still", lambda: (site.data / "restoring").exists() and "stopped by" in (site.folder / "trace").read_text(), 30)
    site.check_refused("in use by another process")
    etcd = site.launch(site.real, host=f"{NET}.10")
    wait_for("etcd waits for its database", lambda: has_database_open(etcd), 30)
    os.kill(first.pid, signal.SIGCONT)
    check(site.comes_up(first) and not site.comes_up(etcd), "both serve, or Whitewater does not")
    site.check_value("before")


@row("after", "etcd is started on the directory")
def etcd_is_started(site):
    site.begin_imported()
    site.check_etcd_is_kept_out()
    check(TAKE_BACK in site.member.read_text(), "the file does not name the way back")
    site.check_serves(site.ours, "after")


@row("after", "a job copies `member/snap/db`")
def database_is_copied(site):
    site.begin_imported()
    check(subprocess.run(["cp", site.member / "snap/db", site.folder / "copy.db"], capture_output=True).returncode != 0, "it is copied")


@row("after", "Whitewater is started after the import was reverted")
def taken_back(site):
    site.begin_imported()
    check(site.take_back() and not site.take_back(), "the step fails, or does something the second time")
    site.check_bytes_stay(site.member)
    site.check_refused("Only one can be served")
    site.check_serves(site.real, "before")
    site.check_refused("Only one can be served")
    site.move_away(site.member)
    site.check_serves(site.ours, "after")


@row("after", "`member` is replaced by a restored folder")
def restored_folder(site):
    """Also in a directory that was never imported, and whatever the clock said during the restore."""
    shutil.rmtree(site.data, ignore_errors=True)
    site.start(site.ours)
    site.store.put("k", "restored")
    for line in ([fetch() / "etcdctl", "--endpoints", f"{site.host}:2379", "snapshot", "save", "s.db"],
                 [fetch() / "etcdutl", "snapshot", "restore", "s.db", "--data-dir=spare"]):
        subprocess.run(line, cwd=site.folder, check=True, capture_output=True, env=ENVIRONMENT)
    site.store.put("k", "spoilt")
    site.stop()
    site.check_etcd_is_kept_out()
    for seconds in (1, 4_000_000_000):
        site.move_away(site.member)
        shutil.copytree(site.folder / "spare/member", site.member)
        for path in site.member.rglob("*"):
            os.utime(path, (seconds, seconds))
        site.check_refused("Only one can be served")
        site.move_away(*site.all_but(site.member))
        site.check_serves(site.ours, "restored")


@row("after", "`member` is deleted")
def guard_is_deleted(site):
    site.begin_imported()
    site.member.unlink()
    site.check_serves(site.ours, "after", "--initial-cluster-state=existing")
    check("is still there" in site.said(), site.said())
    site.check_etcd_is_kept_out()
    site.check_serves(site.ours, "after")
    check("is still there" not in site.said() and not (site.data / "without_etcd").read_text(), "the deletion is never forgotten")


@row("after", "`member.imported`, `imported` or `without_etcd` is deleted")
def leftovers_are_deleted(site):
    site.begin_imported()
    site.move_away(site.kept, site.data / "imported", site.data / "without_etcd")
    check(not site.take_back(), "an import without etcd's files is taken back")
    site.check_etcd_is_kept_out()
    site.check_serves(site.ours, "after")


@row("after", "Whitewater's files are deleted, and etcd's are not")
def own_files_are_deleted(site):
    site.begin_imported()
    site.move_away(*site.all_but(site.kept))
    site.check_refused("all later writes is missing")
    site.begin_imported_by_earlier_version()
    site.move_away(*site.all_but(site.member, site.data / "imported"))
    site.check_refused("all later writes is missing")


@row("after", "the directory is copied, or the clock moves")
def times_change(site):
    for begin, seconds in itertools.product((site.begin_imported, site.begin_imported_by_earlier_version), (1, 4_000_000_000)):
        begin()
        for path in site.data.glob("member*/*/*"):
            os.utime(path, (seconds, seconds))
        site.check_serves(site.ours, "after")


@row("after", "an earlier version has imported it, and left `member/` in place")
def earlier_import(site):
    site.begin_imported_by_earlier_version()
    site.check_serves(site.ours, "after")
    site.check_bytes_stay(site.kept)
    site.check_etcd_is_kept_out()
    site.begin_imported_by_earlier_version()
    site.check_serves(site.real, "before")
    site.check_refused("have changed since they were imported")
    site.move_away(site.member)
    site.check_serves(site.ours, "after")
    site.check_etcd_is_kept_out()
