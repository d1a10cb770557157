"""A start from the image of the index."""
import json

import damage
from backups import run
from etcd_programs import endpoints
from harness import FAST, Cluster, b64, check, wait_for
from mending import Ledger, alarms, answer, mended

KEYS = 20_000  # a smaller store gets no image
SINGLE = {**FAST, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}


def image_of(member):
    return damage.store_folders(member.data_dir)[0] / "INDEX"


def fill_until_images(cluster):
    cluster.start()
    ledger = Ledger()
    values = ledger.write(cluster.leader(), "key", KEYS, size_bytes=24, per_entry=125)
    for member in cluster.members:
        wait_for(f"the image of {member.name}", image_of(member).exists, 30)
    return ledger, values


def restart(cluster, member):
    """What its log says of the index."""
    member.kill()
    member.start()
    cluster.wait_ready([member])
    return json.loads([line for line in member.process.lines() if "built the index" in line][-1])


def scenario_start_and_doubts(context):
    """A killed member starts from its image. It reads all records instead if the image is damaged, or if a compaction has overtaken it."""
    with Cluster(context, count=1, environment=SINGLE) as cluster:
        member = cluster.members[0]
        ledger, _ = fill_until_images(cluster)
        ledger.write(member, "later", 10, size_bytes=24)
        said = restart(cluster, member)
        check("from its image" in said["msg"] and int(said["records_read"]) < KEYS / 2, f"after a kill: {said}")
        ledger.check(member)
        run(context, "check", "--endpoints", endpoints([member]))
        check(not alarms(member), "a false alarm")

        stale = image_of(member).read_bytes()
        damage.flip(damage.Place(image_of(member), len(stale) // 2))
        check("it is damaged" in restart(cluster, member)["msg"], "a damaged image is not named")
        ledger.check(member)
        wait_for("a new image", image_of(member).exists, 30)

        answer(member, "kv/deleterange", key=b64("key/00007"))
        answer(member, "kv/compaction", revision=cluster.put("other", "1"), physical=True)
        member.stop()
        image_of(member).write_bytes(stale)
        check("a compaction has overtaken it" in restart(cluster, member)["msg"], "a stale image is not named")
        check(cluster.get("key/00007") is None, "a deleted key is back")


def scenario_scrub_finds_what_the_start_has_not_read(context):
    """A record is damaged while its member is down. The member starts from its image, and the scrub has the store mended."""
    with Cluster(context, environment={**FAST, "WHITEWATER_SCRUB_RATE_BYTES": "0"}) as cluster:
        ledger, values = fill_until_images(cluster)
        member = next(member for member in cluster.members if member is not cluster.leader())
        member.stop()
        damage.flip(damage.in_table(member.data_dir, values[KEYS // 3 + 50]))
        member.environment = {"WHITEWATER_SCRUB_RATE_BYTES": "16MiB", "WHITEWATER_SCRUB_INTERVAL_MS": "1000"}
        with mended(member):
            member.start()
        ledger.check(member)
        wait_for("an image of the new store", lambda: any(member.data_dir.glob("store-*/INDEX")), 30)
        check("from its image" in restart(cluster, member)["msg"], "the new store's image is not used")
        ledger.check(member)
