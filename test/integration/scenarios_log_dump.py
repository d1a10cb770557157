"""`whitewater log dump` on what real members have written."""
import json
import subprocess

from harness import Cluster, b64, check
from scenarios_snapshot import SMALL_LOG


def dump(member, *flags, stdout=subprocess.PIPE):
    return subprocess.run([member.cluster.binary, "log", "dump", *flags], env={"WHITEWATER_DATA_DIR": str(member.data_dir)}, stdout=stdout,
                          stderr=subprocess.PIPE, text=True, timeout=60)


def entries(done):
    check(done.returncode == 0, f"exit code {done.returncode}: {done.stderr}")
    return [json.loads(line) for line in done.stdout.splitlines()]


def scenario_of_a_killed_member(context):
    """The dump has the acknowledged requests in order, says when old entries are gone, and refuses a running member."""
    with Cluster(context, count=1, environment={**SMALL_LOG, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        cluster.start()
        member = cluster.members[0]
        cluster.put("greeting", "hello")
        done = dump(member)
        check(done.returncode == 3 and "running member" in done.stderr, f"a running member is refused: {done}")
        member.kill()
        found = entries(dump(member, "--output", "json"))
        check(len(found[0]["configuration"]["voters"]) == 1, f"the log begins with its members: {found}")
        put = next(entry for entry in found if "put" in entry)
        check(put["put"] == {"key": b64("greeting"), "value": b64("hello")}, f"the put: {put}")
        done = dump(member, "--from", "2", "--to", "2")
        check([line.split()[0] for line in done.stdout.splitlines()] == ["index=2"] and not done.stderr, f"one entry: {done}")
        with open("/dev/full", "w") as full:
            done = dump(member, stdout=full)
        check(done.returncode == 1 and "No space left" in done.stderr, f"an output that fails: {done}")

        cluster.start()
        keys = [f"large/{number}" for number in range(40)]
        for key in keys:
            cluster.put(key, "v" * 500_000)
        member.kill()
        done = dump(member, "--output", "json")
        found = entries(done)
        kept = [entry["put"]["key"] for entry in found if "put" in entry]
        check(kept == [b64(key) for key in keys[-len(kept):]], f"the last puts, from segments that were used again: {kept}")
        check(f"only the entries {found[0]['index']} to {found[-1]['index']}" in done.stderr, f"what is gone is named: {done.stderr}")
