"""Network threads. Half of the scenarios of the other files run with them too (scenario.py)."""
import json
import pathlib
import subprocess
import time

from harness import DEFAULTS, RAFT_PORT, Cluster, check, wait_for

THREADS = 3
KEYS = ["--key-prefix", "pods/", "--keys", "2000"]


def start(context):
    return Cluster(context, environment={**DEFAULTS, "WHITEWATER_NETWORK_THREADS": str(THREADS)})


def begin_load(context, member, *arguments):
    return subprocess.Popen([context.program.parent.parent / "bench/whitewater-load", *arguments, "--endpoints", f"{member.address}:{RAFT_PORT}",
                             "--quiet", "--json", "-"], stdout=subprocess.PIPE)


def result_of(load):
    try:
        return json.loads(load.communicate(timeout=120)[0])
    finally:
        load.kill()


def nanoseconds_by_thread(member):
    tasks = pathlib.Path(f"/proc/{member.process.pid}/task").iterdir()
    return {name: int((task / "schedstat").read_text().split()[0]) for task in tasks
            if (name := (task / "comm").read_text().strip()).startswith("ww-net")}


def scenario_all_loads_at_once(context):
    """Transactions with watchers, long lists, reads and renewals meet on a follower: every answer is right, and every thread works."""
    with start(context) as cluster:
        cluster.start()
        leader = cluster.leader()
        member = next(one for one in cluster.members if one is not leader)
        leases = ["--leases", "500", "--ttl", "600"]
        for preparation in (["fill", *KEYS, "--value-bytes", "1000"], ["grant", *leases]):
            check(result_of(begin_load(context, member, *preparation))["failed"] == 0, f"{preparation[0]} succeeds")
        before = nanoseconds_by_thread(member)
        timed = ["--seconds", "2", "--warmup", "0", "--timeout-ms", "30000", "--connections", "3"]
        loads = {command[0]: begin_load(context, member, *command, *timed) for command in (
            ["update", *KEYS, "--value-bytes", "1000", "--streams", "8", "--watchers", "9", "--watch-connections", "3", "--prev-kv"],
            ["list", *KEYS], ["range", *KEYS, "--protocol", "grpc", "--streams", "8"], ["renew", *leases, "--streams", "8"])}
        results = {name: result_of(load) for name, load in loads.items()}
        for name, result in results.items():
            check(result["completed"] > 0 and result["failed"] + result["unknown"] == 0, f"{name}: {result['first_error']}")
            check(name == "update" or result["missed"] == 0, f"{name}: {result['missed']} wrong answers")
        check(results["list"]["answer_bytes"]["min"] > 2000 * 1000, f"each list is whole: {results['list']['answer_bytes']}")
        watch = results["update"]["watch"]
        check(watch["events"] > 0 and watch["missing"] + watch["wrong_watchers"] == 0, f"every watcher has every event: {watch}")
        after = nanoseconds_by_thread(member)
        check(len(after) == THREADS and all(after[name] - before[name] > 5e6 for name in after), f"CPU time: {before}, then {after}")

        def holds_nothing():
            lines = member.get("/metrics").body.decode().splitlines()
            return all(f'whitewater_memory_share_used_bytes{{share="{share}"}} 0' in lines for share in ("bodies", "answers", "events"))
        wait_for("the clients' shares are free again", holds_nothing, 10)


def scenario_stop_during_long_lists(context):
    """A member ends in order while its network threads read long lists from the store."""
    with start(context) as cluster:
        cluster.start()
        member = cluster.leader()
        check(result_of(begin_load(context, member, "fill", *KEYS, "--value-bytes", "8000"))["failed"] == 0, "the keys are written")
        lists = begin_load(context, member, "list", *KEYS, "--seconds", "3", "--warmup", "0", "--connections", "6")
        time.sleep(1)
        code = member.stop(30)
        result = result_of(lists)
        check(code == 0, f"exit code {code}: {member.last_lines()}")
        check(result["completed"] == 0 or result["answer_bytes"]["min"] > 2000 * 8000, f"no list is cut short: {result['answer_bytes']}")
