"""`whitewater doctor`: the cause and the next step, from members that are well, that wait, that lost the others, and that are not there."""
import base64
import json
import pathlib
import random
import re
import shutil
import subprocess
import tempfile

from harness import RAFT_PORT, ROOT, Cluster, Skip, b64, check, metric, wait_for
from scenarios_clock import libfaketime

SHARED_MEMORY = pathlib.Path("/dev/shm")


def filesystem_of(path):
    return subprocess.run(["stat", "-f", "-c", "%T", str(path)], capture_output=True, text=True, check=True).stdout.strip()


def doctor(cluster, *members, expect, output="json", environment=None, flags=()):
    """What it printed; exit codes are its contract, so each call states one, or None while that is still changing."""
    endpoints = ",".join(f"{member.address}:{RAFT_PORT}" for member in members)
    command = [str(cluster.binary), "doctor", "--endpoints", endpoints, "--output", output, *flags]
    done = subprocess.run(command, env=members[0].full_environment() if environment is None else environment, capture_output=True, text=True,
                          timeout=60)
    check(expect in (None, done.returncode), f"doctor: exit {done.returncode}, not {expect}\n{done.stdout}{done.stderr}")
    return json.loads(done.stdout) if output == "json" else done.stdout


def findings(report, severity, about):
    return [one for one in report["findings"] if one["severity"] == severity and one["about"] == about]


def check_found(report, severity, about, part):
    texts = [one["text"] for one in findings(report, severity, about)]
    check(any(part in text for text in texts), f"no {severity} about {about} says {part!r}: {json.dumps(report, indent=1)}")


def scenario_doctor_of_a_healthy_member(context):
    """No problem, exit code 0; then a member that is away, records that are missing and a lost majority."""
    with Cluster(context) as cluster:
        cluster.start()
        wait_for("nothing is missing any more", lambda: not findings(doctor(cluster, cluster.members[0], expect=0)[0], "warning", "discovery"), 30)
        for member, report in zip(cluster.members, doctor(cluster, *cluster.members, expect=0)):
            check(report["name"] == member.name and report["ready"], report)
            check_found(report, "ok", "members", "a cluster of 3")
            check_found(report, "ok", "discovery", "names 3 members: dns (SERVICE_NAME is set), the SRV record _raft._tcp.")
            is_volatile = filesystem_of(member.data_dir) in ("tmpfs", "overlayfs")
            check(bool([one for one in findings(report, "warning", "disk") if "no volume" in one["text"]]) == is_volatile, report)
            check(metric(member, "whitewater_data_volatile") == is_volatile, "the metric and the finding differ")
            check(metric(member, "whitewater_bootstrap_expect_inferred") == 0, "the count was stated")
            check(metric(member, "whitewater_discovery_stale_seconds") < 120, "the records are old although DNS answers")
            check(metric(member, "whitewater_io_backend") == 1, "no word of the reactor")
        for report in doctor(cluster, *cluster.members, expect=0, flags=["--members", "3"]):
            check_found(report, "ok", "members", "3 members as asked for, whitewater-")
        for count in ("2", "4"):
            report, = doctor(cluster, cluster.members[1], expect=1, flags=["--members", count])
            check_found(report, "problem", "members", f"3 members instead of {count}: whitewater-1, whitewater-")
        text = doctor(cluster, cluster.members[0], expect=0, output="simple")
        check(text.startswith("whitewater-0 (") and "): ready\n" in text, text)

        cluster.members[2].kill()
        report = wait_for("the member that is away", lambda: next(
            (one for one in doctor(cluster, cluster.members[0], expect=0) if findings(one, "warning", "members")), None), 30)
        check_found(report, "warning", "members", "whitewater-2 (")
        cluster.members[1].kill()
        wait_for("no leader any more", lambda: not cluster.members[0].is_ready(), 30)
        report, = doctor(cluster, cluster.members[0], expect=1)
        check(not report["ready"] and report["findings"][0]["severity"] == "problem", report)
        check_found(report, "problem", "members", "no leader")
        # Nobody answers at one endpoint: that counts more than the problem at the other.
        report = doctor(cluster, cluster.members[0], cluster.members[1], expect=3)[1]
        check_found(report, "problem", "process", "no member answers")
        check_found(report, "ok", "discovery", "would use dns (SERVICE_NAME is set)")


def runbook_commands(heading, **addresses):
    """The commands below a heading of the runbooks, as they stand there, but for the port forwarding and what it leads to."""
    text = (ROOT / "docs/runbooks/README.md").read_text()
    section = re.search(rf"^## {heading}\n(.*?)^## ", text, re.M | re.S).group(1)
    lines = [line[4:] for line in section.splitlines() if line.startswith("    ") and "kubectl port-forward" not in line]
    for name, address in addresses.items():
        lines = [re.sub(rf"^{name}=\S+", f"{name}=http://{address}:{RAFT_PORT}", line) for line in lines]
        check(any(line.startswith(f"{name}=http://{address}") for line in lines), f"no {name}= in {lines}")
    return "\n".join(lines)


def all_keys(member):
    """Every key and value in base64, page by page."""
    found, ask = {}, {"key": "AA==", "range_end": "AA==", "limit": 30, "serializable": True}
    while ask:
        answer = member.ask("/v3/kv/range", ask).json
        found |= {one["key"]: one.get("value", "") for one in answer.get("kvs", [])}
        ask = {**ask, "key": b64(base64.b64decode(answer["kvs"][-1]["key"]) + b"\0")} if answer.get("more") else None
    return found


def scenario_doctor_leads_out_of_a_lost_majority(context):
    """Two of three volumes are gone for good: doctor names the runbook, and its commands save every key that the third member holds."""
    if not shutil.which("jq") or not shutil.which("curl"):
        raise Skip("the runbook's commands need curl and jq")
    rng = random.Random(16)
    keys = {b"size/%d" % size: rng.randbytes(size) for size in (0, 1, 90_000, 200_000, 1_400_000)}
    keys |= {bytes(key): rng.randbytes(9) for key in (b"\0", b"\0\0", b"a", b"a\0", b"a\0\0", b"\xff", b"\xff\xfe\xfd", b"'$(x) \\\n")}
    keys |= {rng.randbytes(rng.randint(1, 40)): b"small" for _ in range(400)}
    keys |= {b"long/" + rng.randbytes(150_000): b""}
    with Cluster(context) as cluster:
        cluster.start()
        for key, value in keys.items():
            cluster.members[0].ask("/v3/kv/put", {"key": b64(key), "value": b64(value)})
        survivor, lost, new = cluster.members
        wait_for("all keys are here", lambda: len(all_keys(survivor)) == len(keys), 20)
        for member in (lost, new):
            member.kill()
            shutil.rmtree(member.data_dir)
        report = wait_for("the majority is missed", lambda: next(
            (one for one in doctor(cluster, survivor, expect=None) if "1 of 3 voters answer" in one["findings"][0]["text"]), None), 30)
        check("WhitewaterInsufficientMembers" in report["findings"][0]["next_step"], report)

        new.environment |= {"SERVICE_NAME": None, "WHITEWATER_BOOTSTRAP_EXPECT": None, "WHITEWATER_BOOTSTRAP_SINGLE": "true", "POD_NAME": "new-0"}
        new.start()
        cluster.wait_ready([new])
        check(survivor.stop() == 0, "the survivor does not stop")
        survivor.start("--serve-before-catch-up")
        survivor.ask("/v3/maintenance/status", {})
        commands = runbook_commands("Copy all keys", OLD=survivor.address, NEW=new.address)
        done = subprocess.run(["bash", "-c", commands], cwd=cluster.folder, capture_output=True, text=True, timeout=120)
        check(done.returncode == 0 and not done.stdout + done.stderr, f"exit {done.returncode}: {(done.stdout + done.stderr)[:2000]}")
        check(all_keys(new) == {b64(key): b64(value) for key, value in keys.items()}, "the new cluster does not hold the same")
        # What the server says is shown, and the loop ends.
        done = subprocess.run(["bash", "-c", commands.replace("limit\": 40", "limit\": \"many\"")], cwd=cluster.folder, capture_output=True, text=True, timeout=60)
        check("many" in done.stdout or "error" in done.stdout, f"an error without a word: {done}")


def scenario_doctor_of_a_member_that_finds_nobody(context):
    """No record, too few records, a peer with another count: the cause is told, each with a next step; then it is well."""
    with Cluster(context) as cluster:
        first, second = cluster.members[:2]
        cluster.dns.serve([])
        first.start()
        wait_for("an answer", lambda: first.get("/livez"), 20)
        report = wait_for("discovery's own word", lambda: next(
            (one for one in doctor(cluster, first, expect=1) if findings(one, "problem", "discovery")), None), 20)
        check_found(report, "problem", "bootstrap", "waiting for peers")
        check_found(report, "problem", "discovery", "no answer for")
        for one in report["findings"]:
            check(one["severity"] == "ok" or one["next_step"], f"no next step: {one}")
        text = doctor(cluster, first, expect=1, output="simple")
        check("): not ready\n" in text and "next: `whitewater discover`" in text, text)
        check(wait_for("an age of discovery", lambda: metric(first, "whitewater_discovery_stale_seconds") > 0.5, 20), "")

        second.environment["WHITEWATER_BOOTSTRAP_EXPECT"] = "5"
        cluster.dns.serve([0, 1])
        second.start()
        wait_for("the other count", lambda: any("--bootstrap-token" in one["next_step"] for one in findings(
            doctor(cluster, first, expect=1)[0], "problem", "bootstrap")), 30)
        second.kill()
        del second.environment["WHITEWATER_BOOTSTRAP_EXPECT"]
        cluster.dns.serve([0, 1, 2])
        for member in cluster.members[1:]:
            member.start()
        cluster.wait_ready()
        doctor(cluster, *cluster.members, expect=0)


def scenario_doctor_without_a_member(context):
    """Nobody answers: exit code 3, and what the environment says, also where that is wrong."""
    with Cluster(context) as cluster:
        member = cluster.members[0]
        report, = doctor(cluster, member, expect=3)
        check_found(report, "problem", "process", "no member answers")
        check_found(report, "ok", "discovery", "would use dns (SERVICE_NAME is set), the SRV record")
        wrong = {**member.full_environment(), "WHITEWATER_HEARTBEAT_INTERVAL_MS": "often"}
        report, = doctor(cluster, member, expect=3, environment=wrong)
        check_found(report, "problem", "options", "often")
        check(not findings(report, "ok", "discovery"), "options that cannot be used are explained as if they could")
        done = subprocess.run([str(cluster.binary), "doctor", "--endpoints", "nowhere:port"], capture_output=True, timeout=20)
        check(done.returncode == 2, f"a wrong endpoint: exit {done.returncode}")


def scenario_doctor_without_a_volume(context):
    """A data directory that is gone with the machine's memory: told, and in the metric."""
    if not SHARED_MEMORY.is_dir() or filesystem_of(SHARED_MEMORY) != "tmpfs" or shutil.disk_usage(SHARED_MEMORY).free < 512 << 20:
        raise Skip("no tmpfs with 512 MiB at /dev/shm")
    with Cluster(context) as cluster, tempfile.TemporaryDirectory(prefix="whitewater-doctor-", dir=SHARED_MEMORY) as folder:
        cluster.dns.serve([0])
        member = cluster.members[0]
        member.environment["WHITEWATER_DATA_DIR"] = folder + "/data"
        member.start()
        try:
            wait_for("an answer", lambda: member.get("/livez"), 20)
            report, = doctor(cluster, member, expect=1)
            check_found(report, "warning", "disk", "no volume: ")
            check(metric(member, "whitewater_data_volatile") == 1, "not in the metric")
        finally:
            member.kill()


def scenario_doctor_sees_another_clock(context):
    """A member whose wall clock is a day ahead: the others say so, and nobody is less ready for it."""
    library = libfaketime()
    with Cluster(context) as cluster:
        cluster.members[1].environment.update({"LD_PRELOAD": str(library), "FAKETIME": "+1d", "FAKETIME_DONT_FAKE_MONOTONIC": "1"})
        cluster.start()
        reports = doctor(cluster, *cluster.members, expect=0)
        check_found(reports[0], "warning", "clock", "the clock of whitewater-1 is 86")
        check_found(reports[1], "warning", "clock", "behind")
        check(not any("whitewater-2" in one["text"] for one in findings(reports[0], "warning", "clock")), reports[0])
