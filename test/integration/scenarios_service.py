"""A member as a service manager treats it. test/package has the same under a real systemd."""
import configparser
import contextlib
import json
import os
import pathlib
import re
import secrets
import shlex
import signal
import socket
import subprocess
import threading

from backups import Store, run
from etcd_programs import ENVIRONMENT, endpoints
from harness import FAST, Cluster, Process, b64, check, wait_for

UNIT = pathlib.Path(__file__).resolve().parents[2] / "packaging/whitewater.service"


def is_restarted(exit_code):
    unit = configparser.ConfigParser(strict=False, interpolation=None)
    unit.read(UNIT)
    return exit_code != 0 and str(exit_code) not in unit["Service"]["RestartPreventExitStatus"].split()


@contextlib.contextmanager
def service_manager(name):
    """Yields the value for NOTIFY_SOCKET, and the list of the messages that have arrived."""
    address, heard, ends = f"whitewater-{name}-{os.getpid()}", [], threading.Event()
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind("\0" + address)
        manager.settimeout(0.1)

        def listen():
            while not ends.is_set():
                with contextlib.suppress(TimeoutError):
                    heard.append(manager.recv(4096).decode())
        listener = threading.Thread(target=listen)
        listener.start()
        try:
            yield "@" + address, heard
        finally:
            ends.set()
            listener.join()


def as_journal(path):
    """The variable by which systemd says that this file is the journal."""
    path.touch()
    return {"JOURNAL_STREAM": f"{path.stat().st_dev}:{path.stat().st_ino}"}


def start_backup_unit(context, folder, variables):
    """Runs the command of the backup's unit, with these variables as its backup.env."""
    command = UNIT.with_name("whitewater-backup.service").read_text().split("\nExecStart=")[1].splitlines()[0]
    words = shlex.split(command.replace("/var/lib/whitewater-backup", str(folder)).replace("$BACKUP_FLAGS", variables["BACKUP_FLAGS"]))
    log = folder.with_suffix(".log")
    return Process([str(context.binary), *words[1:]], log, {**ENVIRONMENT, **variables, **as_journal(log)})


def scenario_status_and_watchdog(context):
    """The manager learns why a member waits, and its role. The watchdog is off whenever the disk is opened or closed."""
    off, on = "WATCHDOG_USEC=0", "WATCHDOG_USEC=400000"
    with service_manager("status") as (address, heard), Cluster(context, count=2) as cluster:
        member, other = cluster.members
        member.environment.update({"NOTIFY_SOCKET": address, "WATCHDOG_USEC": "400000"})
        cluster.dns.serve(range(2))
        member.start()
        wait_for("it is alive while it waits for its peer", lambda: heard.count("WATCHDOG=1") >= 3, 30)
        check(heard[:2] == [off, "STATUS=opening the disk"] and heard[2].startswith("STATUS=not ready: ") and "READY=1" not in heard, heard)
        other.start()
        wait_for("it tells its role", lambda: {"STATUS=ready, leader", "STATUS=ready, follower"} & set(heard), 40)
        other.kill()
        wait_for("it tells that it has no leader", lambda: "no leader" in [one for one in heard if one.startswith("STATUS=")][-1], 30)
        run(context, "force-new-cluster", "--data-dir", member.data_dir)
        wait_for("it is watched again after it has reopened its disk", lambda: heard.count(on) >= 2 and heard[-1] == "WATCHDOG=1", 30)
        check(member.stop() == 0, member.last_lines())
        wait_for("the status is cleared", lambda: heard[-1] == "STATUS=", 10)
        is_watched = False
        for message in heard:
            is_watched = {on: True, off: False}.get(message, is_watched)
            check(is_watched or message != "WATCHDOG=1", f"a ping while the watchdog is off: {heard}")
            check(not is_watched or not message.endswith("ing the disk"), f"the watchdog is on during long work: {heard}")
        texts = [one for one in heard if one.startswith("STATUS=")]
        check(not is_watched and all(one != following for one, following in zip(texts, texts[1:])), heard)


def scenario_the_watchdog_of_another_process(context):
    """A member that has only inherited the variables of a watchdog leaves it alone."""
    with service_manager("other") as (address, heard), Cluster(context, count=1, environment={**FAST, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as one:
        one.members[0].environment.update({"NOTIFY_SOCKET": address, "WATCHDOG_USEC": "400000", "WATCHDOG_PID": str(os.getpid())})
        one.start()
        wait_for("it tells its role", lambda: "STATUS=ready, leader" in heard, 30)
        check(not any(message.startswith("WATCHDOG") for message in heard), heard)


def scenario_priorities_in_the_journal(context):
    """Each line that goes to the journal begins with its priority, and no line that goes elsewhere."""
    with Cluster(context, count=1, environment={**FAST, "WHITEWATER_BOOTSTRAP_SINGLE": "true", "WHITEWATER_LOG_FORMAT": "json"}) as cluster:
        member, file = cluster.members[0], context.folder / "own.log"
        member.environment.update({**as_journal(member.log), "WHITEWATER_LOG_OUTPUTS": f"stderr,{file}"})
        cluster.start()
        check(member.stop() == 0, member.last_lines())
        priorities = {"info": "<6>", "warn": "<4>", "error": "<3>"}
        marked = [priorities[json.loads(line)["level"]] + line for line in file.read_text().splitlines()]
        check(sorted(member.process.lines()) == sorted(marked), member.last_lines())
        check({line[:3] for line in marked} >= {"<6>", "<4>"}, "the levels do not differ")
        for flags in (["--no-such-option"], ["--data-dir", str(file)]):
            member.log.write_text("")
            member.start(*flags)
            check(member.wait_exit(30) != 0 and member.process.lines()[-1].startswith("<3>"), member.last_lines())
            check(all(re.match("<[346]>", line) for line in member.process.lines()), member.last_lines())
            piped = subprocess.run(member.process.child.args, env=member.full_environment(), capture_output=True, text=True, timeout=60)
            check(piped.stderr and not re.search("^<", piped.stderr, re.MULTILINE), f"an inherited variable marks another output: {piped.stderr}")


def scenario_the_backup_outlasts_a_new_secret(context):
    """The steps of docs/runbooks/rotation.md, beside the backup's unit. A backup that was forgotten says so, and goes on with the new file."""
    old, new = (secrets.token_hex(32) + "\n" for _ in range(2))
    with Cluster(context) as cluster, contextlib.ExitStack() as stack:
        files = {name: context.folder / f"{name}.secret" for name in ("backup", "forgotten", *(member.name for member in cluster.members))}

        def write(name, text):
            files[name].with_suffix(".new").write_text(text)
            files[name].with_suffix(".new").replace(files[name])

        def attempt(*words):
            return subprocess.run([context.binary, *words], capture_output=True, text=True, timeout=60, env=ENVIRONMENT)

        def check_backed_up(name):
            revision = Store(cluster.members[0].address).put("key", "value")

            def has_it():
                status = attempt("snapshot", "status", context.folder / name, "--output", "json")
                return status.returncode == 0 and any(one["last_revision"] >= revision for one in json.loads(status.stdout))
            wait_for(f"{name} has revision {revision}", has_it, 40, interval=0.2)

        def takes(member, text):
            probe = context.folder / "probe"
            probe.write_text(text)
            return attempt("members", "--endpoints", member.address, "--peer-secret-file", probe, "--timeout", "2s").returncode == 0
        for name in files:
            write(name, old)
        for member in cluster.members:
            member.environment["WHITEWATER_PEER_SECRET_FILE"] = str(files[member.name])
        cluster.start()
        backups = {}
        for name in ("backup", "forgotten"):
            variables = {"WHITEWATER_ENDPOINTS": endpoints(cluster.members), "BACKUP_FLAGS": f"--peer-secret-file {files[name]}"}
            backups[name] = start_backup_unit(context, context.folder / name, variables)
            stack.callback(backups[name].kill)
            check_backed_up(name)
        for text in (old + new, new):
            write("backup", text)
            check_backed_up("backup")
            for member in cluster.members:
                write(member.name, text)
                wait_for(f"{member.name} reloads", lambda: takes(member, new) and takes(member, old) == (old in text), 30, interval=0.2)
                check_backed_up("backup")
        wait_for("the forgotten one says so", lambda: any(re.match("<3>.*stands still", line) for line in backups["forgotten"].lines()), 40)
        check(all(line.startswith("<6>") for line in backups["backup"].lines()), backups["backup"].lines())
        write("forgotten", new)
        check_backed_up("forgotten")


def scenario_sighup_reloads(context):
    """From the first log line on, SIGHUP ends no member. It is answered in the log, also when the file is wrong a second time."""
    with Cluster(context, count=1, environment={**FAST, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        member, options = cluster.members[0], cluster.folder / "options.json"
        options.write_text(json.dumps({"max_txn_ops": 1}))
        member.environment["WHITEWATER_CONFIG"] = str(options)
        member.start()

        def count_after_hangup(words):
            check(member.process.is_running(), f"SIGHUP has ended it: {member.last_lines()}")
            os.kill(member.process.pid, signal.SIGHUP)
            return sum(words in line for line in member.process.lines())
        wait_for("it logs", member.process.lines, 30, interval=0.001)
        wait_for("it starts under SIGHUP", lambda: count_after_hangup("ready to serve"), 30, interval=0.005)
        options.write_text(json.dumps({"max_txn_ops": 2}))
        puts = {"success": [{"requestPut": {"key": b64(key), "value": b64("1")}} for key in "ab"]}
        wait_for("the new limit holds", lambda: count_after_hangup("SIGHUP") and member.call("/v3/kv/txn", puts).status == 200, 10)
        options.write_text("{")
        wait_for("each reload names the fault", lambda: count_after_hangup("cannot be used") >= 2, 10)
        check(member.is_ready() and member.process.stop() == 0, member.last_lines())


def scenario_a_removed_member_is_restarted_to_rejoin(context):
    """The unit restarts a removed member if it has rejoin_removed, and only then."""
    environment = {**FAST, "NOTIFY_SOCKET": f"@whitewater-nobody-{os.getpid()}"}
    with Cluster(context, count=3, environment=environment) as cluster:
        stays, rejoins, leaves = cluster.members
        rejoins.environment["WHITEWATER_REJOIN_REMOVED"] = "true"
        cluster.start()

        def listed():
            return {one.get("name"): one["ID"] for one in stays.ask("/v3/cluster/member/list", {}).json["members"]}

        def remove(member):
            old = wait_for("it is listed", lambda: listed().get(member.name), 20)
            wait_for("it is removed", lambda: stays.call("/v3/cluster/member/remove", {"ID": old}).status in (200, 404), 30)
            return old, member.wait_exit(30)
        _, code = remove(leaves)
        check(code == 8 and not is_restarted(code), f"without rejoin_removed it ends with {code}")
        old, code = remove(rejoins)
        check(is_restarted(code), f"with rejoin_removed it ends with {code}, and stays down")
        rejoins.start()
        wait_for("it is back as a new member", lambda: rejoins.is_ready() and listed().get(rejoins.name, old) != old, 30)
