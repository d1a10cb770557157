"""A step of the chart's test: a damaged volume, which must heal without a command."""
import time

import docker_nodes
from copied_volumes import on_node, place_of
from kube import check, say, wait_for
from release import MEMBERS
from writer import writing

KEYS = {f"cold/{number}": f"value {number}" for number in range(20)}
# Into the first block of the largest table, which holds records.
DAMAGE = '''table=$(ls -S "$1"/store*/*.sst | head -n 1) && [ -f "$table" ] &&
printf damage | dd of="$table" bs=1 seek=40 conv=notrunc,fsync status=none && basename "$table"'''


def heal_a_damaged_table(chart):
    """The scrub finds it, and the member mends it: the pod and its container stay the same, and no write is lost."""
    docker_nodes.require(chart.kube)
    chart.install_anew("--set", "config.scrub_interval_ms=5000")
    for key, value in KEYS.items():
        chart.exec(0, "put", key, value)
    pod = f"{MEMBERS}-1"
    chart.kubectl("delete", "pod", pod, seconds=90)  # a member that stops writes its records into a table
    chart.wait_whole()
    wait_for("all are ready", lambda: len(chart.ready()) == 3, 60)
    node, folder = place_of(chart.kube, f"data-{pod}")
    before = chart.uids(), chart.restarts()

    def has_said(part):
        return any('"component":"repair"' in line and part in line for line in chart.kube.logs(pod))

    check(not has_said("damage"), f"{pod} finds damage on a whole volume")
    with writing(chart, MEMBERS) as writer:
        table, started = on_node(node, "sh", "-c", DAMAGE, "sh", folder).strip(), time.monotonic()
        wait_for(f"{pod} finds the damage in {table}", lambda: has_said("damage"), 90)
        wait_for(f"{pod} is whole again", lambda: has_said("whole again"), 90)
        wait_for("all are ready", lambda: len(chart.ready()) == 3, 60)
        say(f"  whole again {time.monotonic() - started:.1f} s after {table} was damaged")
        writer.check_goes_on()
    check((chart.uids(), chart.restarts()) == before, f"a pod or a container was started anew: {chart.restarts()}")
    for key, value in KEYS.items():
        check(chart.exec(1, "get", "--value-only", key).stdout.strip() == value, f"{pod} lacks {key}")
