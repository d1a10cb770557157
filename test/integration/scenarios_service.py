"""A member as a service manager treats it. test/package has the same under a real systemd."""
import configparser
import json
import os
import pathlib
import signal

from harness import FAST, Cluster, b64, check, wait_for

UNIT = pathlib.Path(__file__).resolve().parents[2] / "packaging/whitewater.service"


def is_restarted(exit_code):
    unit = configparser.ConfigParser(strict=False, interpolation=None)
    unit.read(UNIT)
    return exit_code != 0 and str(exit_code) not in unit["Service"]["RestartPreventExitStatus"].split()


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
