"""The cluster page, /ui, in a real browser; and who gets its data."""
import concurrent.futures
import functools
import json
import os
import pathlib
import re
import signal
import subprocess
import time

from browser import DOWN, ENTER, TAB, Browser
from certificates import Authority
from harness import DEFAULTS, RAFT_PORT, Client, Cluster, Failure, b64, check, metric, wait_for
from kubernetes_api import KubernetesCluster
from scenarios_auth import PASSWORD, ROOT, log_in, put_with, with_root
from scenarios_majority import damage_store
from scenarios_members_tls import command, make_secret, wait_closed
from scenarios_repair import NOT_SCRUBBING, fill_tables
from standbys import Source, Standby

MARKUP = "<script>document.title='ran'</script><img src=x>"
PAGE_BYTES_MAX = 80_000
POLL_SECONDS, PAGE_TIMEOUT_SECONDS = 2, 5  # as in src/ui/page.js


def page_at(member, scheme="http"):
    return f"{scheme}://{member.address}:{RAFT_PORT}/ui"


def with_secret(context):
    return {"WHITEWATER_PEER_SECRET_FILE": str(make_secret(context))}


def overview(member, token=""):
    return member.client().request("GET", "/whitewater/overview", headers={"Authorization": token} if token else {})


def count_stats(reply):
    return sum("stats" in member for member in reply.json["members"])


def log_in_viewer(member, name="root", password=PASSWORD):
    return member.call("/whitewater/login", {"name": name, "password": password})


def check_no_errors(browser):
    errors = browser.errors()
    check(not errors, f"the browser reports: {errors}")


def check_shows_nothing(browser, cluster):
    browser.wait_text("#login", "Log in")
    markup = browser.value("document.documentElement.outerHTML")
    told = [member.name for member in cluster.members if member.name in markup]
    check(not told and browser.text("main") == "", f"without a login the document holds {told}")


def check_agrees_with_doctor(browser, member, state, headline):
    """The page has every finding of doctor, and is headed by the most urgent. WHITEWATER_SCREENSHOTS names a folder for its pictures."""
    def steady(text):
        return re.sub(r"\([^\s()]+:\d+\)|[\d\s`]", "", text)

    def agrees():
        nonlocal seen
        findings = [one for one in member.get("/whitewater/doctor").json["findings"] if one["severity"] != "ok"]
        urgent = [one for one in findings if not one.get("can_wait")]
        summary, listed = (steady(browser.text(part)) for part in ("#summary", "#findings"))
        texts = [steady(one["text"]) for one in findings]
        seen = (summary, texts)
        is_headed = texts[0] in summary and "Noproblem" not in summary if urgent else "Noproblem" in summary or "callsfail" in summary
        return is_headed and headline in browser.text("#summary") and all(text in listed for text in texts)
    seen = None
    try:
        wait_for(f"the page and doctor agree: {state}", agrees, 40, 0.3)
    except Failure as failure:
        raise Failure(f"{failure}: {seen}") from None
    check(("Standby" in browser.text("#summary")) == ("standby" in state), f"{state}: {browser.text('#summary')}")
    if folder := os.environ.get("WHITEWATER_SCREENSHOTS"):
        browser.save_screenshot(pathlib.Path(folder) / f"{state}.png")


def scenario_page_agrees_with_doctor(context):
    """In one state after the other, the page is headed by what doctor finds most urgent."""
    options = context.folder / "options.json"
    options.write_text("{}")
    environment = {**DEFAULTS, "WHITEWATER_CONFIG": str(options), "WHITEWATER_QUOTA_BACKEND_BYTES": "4MiB"}
    with Cluster(context, environment=environment) as cluster, Browser(context) as browser:
        viewed, second, third = cluster.members
        for member in cluster.members:
            member.environment = {"WHITEWATER_NODE_NAME": member.name}
        agrees = functools.partial(check_agrees_with_doctor, browser, viewed)
        viewed.start()
        wait_for("the member answers", lambda: viewed.get("/livez"), 20)
        browser.open(page_at(viewed))
        agrees("no cluster", "No cluster yet")
        cluster.start([second, third])
        agrees("well", "No problem")

        command(context, viewed, "quota", "set", "/jobs/", "--keys", "1")
        cluster.put("/jobs/a", "")
        agrees("a full prefix", "where writes are refused")
        command(context, viewed, "quota", "set", "/jobs/", "--keys", "100", "--bytes", "1k")

        def fails_at_another_member():
            for _ in range(20):
                second.call("/v3/kv/put", {"key": b64("/jobs/b"), "value": b64(bytes(2000))})
            return f"at {second.name}" in browser.text("#summary")
        wait_for("the page tells of the refused writes", fails_at_another_member, 30, 0.2)
        agrees("refused writes", "Many calls fail")

        for i in range(5):
            viewed.call("/v3/kv/put", {"key": b64("large"), "value": b64(bytes([i]) * 2**20)})
        agrees("a full store", "used up its quota")
        command(context, viewed, "compaction", "current")
        options.write_text("{")
        agrees("a wrong options file", "the next start fails")
        options.write_text("{}")
        command(context, third, "drain")
        agrees("another member is not ready", f"{third.name} is not ready")
        third.kill()
        agrees("a dead member", third.name)
        second.kill()
        agrees("no majority", "a majority is needed")


def scenario_page_agrees_about_damage(context):
    """The page is headed by a member's damage, at that member and at another."""
    with Cluster(context, environment={**NOT_SCRUBBING, "WHITEWATER_AUTO_REPAIR": "false"}) as cluster, Browser(context) as browser:
        damaged, whole, _ = cluster.members
        _, values = fill_tables(cluster)
        cluster.start()
        damage_store(damaged, values[50])
        for member, state, headline in ((damaged, "damage of its own", "CORRUPT"), (whole, "damage at another member", damaged.name)):
            browser.open(page_at(member))
            check_agrees_with_doctor(browser, member, state, headline)


def scenario_leader_is_killed(context):
    """The page shows a killed leader, then the lost majority with its next step, and says so when its own member is gone."""
    with Cluster(context, environment=DEFAULTS) as cluster, Browser(context) as browser:
        cluster.start()
        leader = cluster.leader()
        viewed, other = (member for member in cluster.members if member is not leader)
        browser.open(page_at(viewed))
        browser.wait_text("#summary", f"{leader.name} leads")
        browser.wait_text("#summary", "1 member may fail")
        browser.wait_text("#history", "founded")
        for text in ("need no login", "plain text", "none has reported"):
            browser.wait_text("#facts", text)
        check(browser.text("#loading") == "", "the page says that it is loading")
        cluster.put("a", "1")
        cluster.put("a", "2")
        wait_for("revision and keys", lambda: browser.text("#facts").split()[:4] == ["Revision", "3", "Keys", "1"], 30)

        leader.kill()
        killed_at = time.monotonic()
        browser.wait_text(f"#members tr:nth-child({leader.ordinal + 1})", "unreachable")
        context.figure("a killed leader is shown after", f"{time.monotonic() - killed_at:.1f} s")
        browser.wait_text("#summary", f"{cluster.other_leader(leader).name} leads")
        browser.wait_text("#summary", "No member may fail")
        browser.wait_text("#findings", leader.name)

        other.kill()
        browser.wait_text("#summary", "No leader")
        browser.open(page_at(viewed))
        browser.wait_text("#summary", "No majority")
        browser.wait_text("#findings", "Next: start the others again")
        check(browser.text("#stale") == "", "a page that is current says that it is not")

        viewed.kill()
        browser.wait_text("#stale", "Out of date")
        check("No majority" in browser.text("#summary"), "the last state is not kept")
        cluster.start()
        browser.wait_text("#summary", "3 of 3 ready")
        check(browser.text("#stale") == "", "the page stays out of date")
        check_no_errors(browser)


def scenario_load_text_and_screens(context):
    """Another member's load and clients are shown. A zone or a prefix named <script> stays text. Keyboard, phone and dark work."""
    with Cluster(context, environment={**DEFAULTS, **with_secret(context)}) as cluster, Browser(context) as browser:
        viewed, loaded = cluster.members[:2]
        loaded.environment = {"WHITEWATER_ZONE": MARKUP, "WHITEWATER_NODE_NAME": "n" * 200}
        viewed.environment = {"WHITEWATER_MEMORY_BYTES": "256MiB"}
        cluster.start()
        wait_closed(cluster.members)
        browser.open(page_at(viewed) + "/")
        browser.wait_text("#members", MARKUP)
        check(browser.value("[document.scripts.length, document.images.length]") == [1, 1], "a zone has become markup")
        refused = browser.value("(() => { try { document.body.innerHTML = '<b>'; } catch { return true; } })()")
        check(refused and browser.errors(), "the security policy lets a script make markup of a string")

        def is_load_shown():
            cluster.put("private-key", "private-value", via=loaded)
            return loaded.name in browser.text("#clients") and not any(f"{line} –" in browser.text("#latency") for line in ("total", "commit"))
        wait_for("the writes at another member are shown", is_load_shown, 30)
        check("writes 0\n" not in browser.text("#throughput"), browser.text("#throughput"))
        cluster.put(f"{MARKUP}/key", "private-value" * 1000, via=loaded)
        browser.wait_text("#prefixes", MARKUP)
        check(browser.value("[document.scripts.length, document.images.length]") == [1, 1], "a prefix has become markup")
        check(browser.text("#resources").count("log segments") == 3, browser.text("#resources"))
        check("No limit" not in browser.text("#resources > div:first-child"), "a member with a memory limit is said to have none")
        browser.wait_text("#facts", "TLS only")
        browser.wait_text("#resources", "TLS by their shared secret")
        backup = subprocess.Popen([context.binary, "backup", "--to", context.folder / "backup", "--endpoints", loaded.address],
                                  stderr=subprocess.DEVNULL)
        try:
            browser.wait_text("#facts", "verified")
        finally:
            backup.kill()
            backup.wait()
        said = overview(viewed).body.decode()
        check("private-" not in said and b64("private-key") not in said, "the overview holds a key or a value")

        files = dict(browser.value("performance.getEntries().filter(one => one.decodedBodySize).map(one => [one.name, one.decodedBodySize])"))
        check(all(name.startswith(page_at(viewed).removesuffix("ui")) for name in files), f"loaded from elsewhere: {files}")
        check(len(files) >= 5 and sum(files.values()) < PAGE_BYTES_MAX, f"the page has {files}")
        context.figure("bytes of the page with one overview", sum(files.values()))

        browser.press(TAB + ENTER)
        browser.wait_text("#stale", "paused")
        browser.press(ENTER + TAB + ENTER)
        browser.wait_text("#fine", "ready")
        browser.press(TAB + DOWN)
        browser.wait_text("#throughput", "writes 0\n")  # of the first member alone

        colours = set()
        for scheme in ("light", "dark"):
            browser.set_screen(360, 740, scheme)
            wait_for("the page fits a phone", lambda: browser.value("document.documentElement.scrollWidth") == 360, 10)
            colours.add(browser.value("getComputedStyle(document.body).backgroundColor"))
        check(len(colours) == 2, "the page has no dark colours")
        check_no_errors(browser)


def scenario_damage_is_shown(context):
    """A report of damage is shown as text, with the progress of its copy. The page gets it in the place of the member's own."""
    report = {"condition": "mending", "damage": MARKUP, "remedy": "copying from ww-1", "copied_bytes": 2**20, "store_bytes": 2**22,
              "scrub": {"ever_ended": True, "age_seconds": 600}}
    with Cluster(context, environment=DEFAULTS) as cluster, Browser(context) as browser:
        cluster.start()
        browser.open(page_at(cluster.members[0]))
        browser.wait_text("#members", "whole")
        browser.value("(() => { const json = Response.prototype.json; Response.prototype.json = async function () {"
                      "const body = await json.call(this); if (body.damage) "
                      f"body.damage[0].report = {json.dumps(report)}; return body; }}; return true; }})()")
        for text in ("being mended", MARKUP, "copying from ww-1", "1 MiB of 4 MiB copied", "scrubbed 10 min ago"):
            browser.wait_text("#members", text)
        check(browser.value("[document.scripts.length, document.images.length]") == [1, 1], "a report has become markup")
        check_no_errors(browser)


def scenario_standby_is_shown(context):
    """The page shows a standby's lag, its lost source, and its promotion."""
    with Source(context, "whitewater") as source, Standby(context, source.urls(), count=1) as standby, Browser(context) as browser:
        standby.start()
        browser.open(page_at(standby.members[0]))
        browser.wait_text("#summary > .ok:last-child", "ms behind")
        check_agrees_with_doctor(browser, standby.members[0], "a standby", "ms behind")
        source.kill()
        browser.wait_text("#summary > .problem:last-child", "see the findings")
        check_agrees_with_doctor(browser, standby.members[0], "a standby without its source", "problem")
        wait_for("the promotion", lambda: standby.attempt("promote", "--force").returncode == 0, 30)
        browser.wait_text("#summary > .warning:last-child", "Promoted")
        check_agrees_with_doctor(browser, standby.members[0], "promoted", "Promoted")
        check_no_errors(browser)


def scenario_login(context):
    """Over TLS: once auth is on the page shows nothing without a login. A user logs in at a restarted member that has no leader."""
    authority = Authority(context.folder, "authority")
    with Cluster(context, environment={**DEFAULTS, **with_secret(context), "WHITEWATER_BCRYPT_COST": "4"}) as cluster, Browser(context) as browser:
        viewed = cluster.members[0]
        certificate, key = authority.sign("member", "serverAuth", [viewed.address], days=10)
        viewed.environment = {"WHITEWATER_CERT_FILE": str(certificate), "WHITEWATER_KEY_FILE": str(key)}
        cluster.start()
        browser.open(page_at(viewed, "https"))
        browser.wait_text("#resources", "Certificate for clients: 9 days left")
        for line in (("user", "add", f"root:{PASSWORD}"), ("user", "add", "viewer:looks"), ("auth", "enable")):
            command(context, viewed, *line)
        check_shows_nothing(browser, cluster)

        for member in cluster.members:
            member.stop()
        viewed.start()
        wait_for("the member has opened its store", lambda: viewed.get("/startupz") and overview(viewed).status == 401, 30)
        browser.open(page_at(viewed, "https"))
        check_shows_nothing(browser, cluster)
        browser.press(f"viewer{TAB}wrong{ENTER}")
        browser.wait_text("#refusal", "authentication failed")
        check_shows_nothing(browser, cluster)
        browser.value("document.forms.login.reset(), document.forms.login.elements.user.focus()")
        browser.press(f"viewer{TAB}looks{ENTER}")
        browser.wait_text("#summary", "No majority")
        browser.open(page_at(viewed, "https"))
        browser.wait_text("#summary", "No majority")

        cluster.start(cluster.members[1:])
        browser.wait_text("#summary", "3 of 3 ready")
        browser.wait_text("#facts", "must log in")
        command(context, viewed, "user", "delete", "viewer", *ROOT)
        check_shows_nothing(browser, cluster)
        check_no_errors(browser)


def scenario_who_is_refused(context):
    """The overview needs what doctor needs. A viewer's token opens nothing else, and ends with its password."""
    with Cluster(context, environment=with_root(context, **DEFAULTS)) as cluster:
        cluster.start()
        first, second, _ = cluster.members
        wait_for("auth is on", lambda: all(overview(member).status == 401 for member in cluster.members), 30)
        check(overview(first, "made-up").status == 401, "a token that is made up opens the overview")
        check(overview(first, log_in(first)).status == 200, "a token of the API does not open the overview")
        for body in (b"", b"[]", b"{", b'{"name":1}', json.dumps({"name": "root", "password": "wrong"}), json.dumps({"name": "x" * 5000})):
            reply = first.client().request("POST", "/whitewater/login", body)
            check(reply.status == 400 and "token" not in reply.json, f"the login {body[:40]!r}: {reply}")

        token = log_in_viewer(first).json["token"]
        check(overview(second, token).status == 200, "another member does not take a viewer's token")
        command(context, first, "user", "add", "viewer:looks", *ROOT)
        for name, password in (("root", PASSWORD), ("viewer", "looks")):
            top = first.client().request("GET", "/whitewater/top", headers={"Authorization": log_in_viewer(first, name, password).json["token"]})
            check("clients" in top.json and ("prefixes" in top.json) == (name == "root"), f"the page of {name} gets {top}")
        check(put_with(first, token).status == 401, "a viewer's token writes")
        for method, path in (("POST", "/v3/kv/range"), ("POST", "/whitewater/changes"), ("POST", "/whitewater/drain")):
            reply = first.client().request(method, path, json.dumps({"key": b64("a")}), {"Authorization": token})
            check(reply.status in (400, 401), f"a viewer's token at {path}: {reply}")
        # These members have no secret, so they ask each other without proof.
        stats = first.client().request("GET", "/whitewater/members?self=1", headers={"Whitewater-Stats": "1"}).json[0]["stats"]
        check("samples" in stats and "client_calls_per_minute" not in stats, f"a stranger is told the clients: {stats}")

        command(context, first, "user", "passwd", "root", "--interactive=false", *ROOT, stdin="new\n")
        wait_for("the old password's token has ended", lambda: overview(second, token).status == 401, 10)


def scenario_silent_dns_and_frozen_member(context):
    """With a DNS server and a member that stand still, the overview comes before the page gives up, and tells who answers."""
    with Cluster(context, environment=DEFAULTS) as cluster:
        cluster.start()
        viewed = cluster.leader()
        frozen = cluster.members[viewed.ordinal - 1]
        wait_for("all members are connected", lambda: overview(viewed).json["failure_tolerance"] == 1, 20)
        for process in (cluster.dns.process, frozen.process):
            os.kill(process.pid, signal.SIGSTOP)

        def tells_who_answers():
            reply = viewed.get("/whitewater/overview", timeout=PAGE_TIMEOUT_SECONDS)
            silent = reply and [member["address"] for member in reply.json["members"] if member["role"] == "unreachable"]
            return silent and len(silent) == 1 and frozen.name in silent[0] and count_stats(reply) == 2
        wait_for("an overview with the two members that answer", tells_who_answers, 30, interval=POLL_SECONDS + 0.5)


def scenario_kubernetes_api_is_spared(context):
    """A page that stays open does not ask the API server for each overview."""
    with KubernetesCluster(context, count=1, environment={**DEFAULTS, "WHITEWATER_BOOTSTRAP_SINGLE": "true"}) as cluster:
        cluster.api.tell("replicas", count=1)
        cluster.start()
        before, answers = cluster.api.status()["gets_asked"], set()
        wait_for("four overviews", lambda: answers.add(overview(cluster.members[0]).body) or len(answers) == 4, 20, interval=0.2)
        asked = cluster.api.status()["gets_asked"] - before
        check(1 <= asked < 4, f"the StatefulSet was asked for {asked} times")


def cpu_seconds(member):
    return sum(int(path.read_text().split()[0]) for path in pathlib.Path(f"/proc/{member.process.pid}/task").glob("*/schedstat")) / 1e9


def scenario_ten_viewers(context):
    """Ten viewers share one overview in each interval, and one connection to each other member. The figure is what they cost."""
    rounds, polls = (5, 10) if os.environ.get("WHITEWATER_MEASURE_VIEWERS") else (1, 2)
    seconds = polls * POLL_SECONDS

    def view(number):
        client = Client(viewed.address)
        time.sleep(number * POLL_SECONDS / 10)
        for poll in range(polls):
            time.sleep(POLL_SECONDS if poll else 0)
            reply = client.get("/whitewater/overview")
            check(count_stats(reply) == 3, "a member's stats are missing")
            answers.add(reply.body)

    def share_of_core(work):
        started, used = time.monotonic(), cpu_seconds(viewed)
        work()
        return 100 * (cpu_seconds(viewed) - used) / (time.monotonic() - started)

    # Without peer_admin, as in the program etcd, a member's connection gets the fewest rights.
    environment = {**DEFAULTS, **with_secret(context), "WHITEWATER_PEER_ADMIN": "false"}
    with Cluster(context, environment=environment) as cluster, concurrent.futures.ThreadPoolExecutor(10) as viewers:
        cluster.start()
        wait_closed(cluster.members)
        viewed, other, _ = cluster.members
        before, answers, costs, viewed_seconds = metric(other, "whitewater_connections_opened_total"), set(), [], 0
        for _ in range(rounds):
            idle, started = share_of_core(lambda: time.sleep(seconds)), time.monotonic()
            costs.append(share_of_core(lambda: list(viewers.map(view, range(10)))) - idle)
            viewed_seconds += time.monotonic() - started
        check(len(answers) <= viewed_seconds / POLL_SECONDS + rounds, f"{len(answers)} overviews were made in {viewed_seconds:.0f} s")
        opened = metric(other, "whitewater_connections_opened_total") - before - 1
        check(opened == 1, f"{opened} connections were opened to another member")
        context.figure("ten viewers, in % of a core beyond the idle member", " ".join(f"{cost:.2f}" for cost in sorted(costs)))
