"""What changes while members run: options in their file, and who leads from where."""
import json

from harness import FAST, Client, Cluster, Process, b64, check, member_address, metric, wait_for
from scenarios_doctor import doctor, findings


def mount(folder, number, options):
    """The file as in a mounted ConfigMap: behind a link that is swapped as a whole."""
    version = folder / f"..{number}"
    version.mkdir(parents=True)
    (version / "config.json").write_text(options if isinstance(options, str) else json.dumps(options))
    (folder / "..next").symlink_to(version.name)
    (folder / "..next").rename(folder / "..data")
    if number == 0:
        (folder / "config.json").symlink_to("..data/config.json")
    return folder / "config.json"


def warnings(cluster, member, about):
    return [one["text"] for one in findings(doctor(cluster, member, expect=0)[0], "warning", about)]


def scenario_options_change_while_running(context):
    """A new version of a mounted options file: limits and the log level hold at once, other options and a broken file are told."""
    with Cluster(context, count=1, environment={**FAST, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        member, folder = cluster.members[0], cluster.folder / "options"
        member.environment["WHITEWATER_CONFIG"] = str(mount(folder, 0, {"max_txn_ops": 1}))
        cluster.start()
        puts = {"success": [{"requestPut": {"key": b64(key), "value": b64("1")}} for key in "ab"]}

        def is_accepted():
            return member.call("/v3/kv/txn", puts).status == 200
        check(not is_accepted(), "a transaction over the limit")
        mount(folder, 1, {"max_txn_ops": 2, "log_level": "debug", "max_voters": 5})
        wait_for("the new limit holds", is_accepted, 10)
        warning = wait_for("doctor names the option that waits", lambda: warnings(cluster, member, "options"), 5)
        check("not in force yet: max_voters" in warning[0], f"{warning}")
        check(metric(member, "whitewater_config_invalid") == 0, "the file is fine")
        mount(folder, 2, '{"max_txn_ops": "many"}')
        wait_for("a broken file is told", lambda: metric(member, "whitewater_config_invalid") == 1, 10)
        report, = doctor(cluster, member, expect=1)
        check("the next start fails" in findings(report, "problem", "options")[0]["text"], f"doctor says nothing of the broken file: {report}")
        check(member.is_ready() and is_accepted(), "a broken file changed something")
        member.stop()
        member.start()
        check(member.wait_exit(10) == 2 and "max_txn_ops" in member.last_lines(), member.last_lines())


def scenario_dev_member(context):
    """`serve --dev` serves at both ports of its loopback address, names the next step, and keeps its data in the home folder."""
    address = member_address(0)  # in the place of 127.0.0.1, which is not this run's alone
    for request in ("put", "range"):
        member = Process([context.binary, "serve", "--dev", "--pod-ip", address], context.folder / f"{request}.log", {"HOME": str(context.folder)})
        try:
            wait_for("the member names its page", lambda: any(f"http://{address}:8090/ui" in line for line in member.lines()), 30)
            reply = Client(address, 2379).call(f"/v3/kv/{request}", {"key": b64("a")})
        finally:
            code = member.stop()
        check(reply.status == 200 and code == 0, f"{reply}, exit code {code}")
    check(reply.json["count"] == "1" and (context.folder / ".local/state/whitewater/dev/log").is_dir(), f"after a restart: {reply}")


def scenario_preferred_zone(context):
    """Leadership stays where it is while no member is in the preferred zone, and follows a preference that changes while members run."""
    with Cluster(context, environment=FAST) as cluster:
        folder = cluster.folder / "options"
        path = mount(folder, 0, {"preferred_leader_zone": "c"})
        for member, zone in zip(cluster.members, "abb"):
            member.environment |= {"WHITEWATER_CONFIG": str(path), "WHITEWATER_ZONE": zone}
        cluster.start()
        leader = cluster.leader()
        shared = wait_for("two of three in a zone are a warning", lambda: warnings(cluster, cluster.members[0], "placement"), 10)
        check("2 of 3 voters are in the zone b" in shared[0], f"{shared}")
        check([row["zone"] for row in cluster.members[2].table()] == list("abb"), "the table lacks the zones")
        wait_for("the leader has looked where the voters are", lambda: "2 of 3 voters" in leader.log.read_text(), 20)
        check(cluster.leader() is leader, "leadership moved though nobody is in the zone")
        other = "a" if leader.environment["WHITEWATER_ZONE"] == "b" else "b"
        mount(folder, 1, {"preferred_leader_zone": other})
        wait_for(f"a member in zone {other} leads",
                 lambda: (now := cluster.leader_now()) and now.environment["WHITEWATER_ZONE"] == other, 40)
