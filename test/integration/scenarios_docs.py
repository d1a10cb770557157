"""The reference pages against the executable, and the manual as a site. test/tools/test_docs.py holds their names to the sources."""
import functools
import http.server
import pathlib
import re
import shutil
import subprocess
import threading
import urllib.parse

import harness
from browser import Browser
from harness import Cluster, check, wait_for
from manual import code, differences, rows


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


def help_of(context, *command):
    return subprocess.run([context.binary, *command, "--help"], capture_output=True, text=True, timeout=30, check=True).stdout


def check_agree(page, documented, real):
    faults = differences(f"docs/{page}", documented, real)
    check(not faults, "\n".join(faults))


def scenario_values_of_options(context):
    """configuration.md has the type, range or choices of each option as `serve --help` has them."""
    words = {"TEXT": "text", "TEXT,...": "list"}
    real = [(flag, words.get(values, values.replace("|", ", ").replace("..", " to ")))
            for flag, values in re.findall(r"^  (--[a-z-]+) (.+)$", help_of(context, "serve"), re.MULTILINE)]
    check_agree("configuration.md", [(row["Flag"].strip("`"), row["Values"]) for _, row in rows("configuration.md", "Flag")], real)


def scenario_commands(context):
    """cli.md has the commands of `whitewater --help`."""
    real = re.findall(r"^  ([a-z][a-z-]*)", help_of(context).partition("\nFlags of")[0], re.MULTILINE)
    # Of `lease grant`, `revoke` only the first is a command. Of `user`, `role` each is.
    cells = [code(row["Command"]) for _, row in rows("cli.md", "Command")]
    documented = {name.split()[0] for names in cells for name in names if " " in name or " " not in names[0]}
    check_agree("cli.md", [(name, None) for name in documented], [(name, None) for name in real])


def scenario_limits_of_sizing(context):
    """sizing.md has the limits that a member of each size has."""
    def number(cell):
        return int(re.match(r"[\d,]+", cell)[0].replace(",", ""))
    table = [row for _, row in rows("sizing.md", "Memory")]
    check(table, "sizing.md has no table of limits")
    with Cluster(context, count=3) as cluster:
        member = cluster.members[0]
        for row in table:
            member.start("--memory-bytes", row["Memory"].replace(" ", ""))
            line = wait_for("the shares are logged", lambda: next((one for one in member.process.lines() if "waiting writes" in one), None), 30)
            member.kill()
            member.log.write_text("")
            pattern = r"connections (\d+)MiB, .*a pool for these of (\d+)MiB to (\d+)MiB.* index (\d+)MiB"
            guaranteed, *pools, index = map(int, re.search(pattern, line).groups())
            check(number(row["Index"]) == index, f"{row}: {line}")
            for pool, column in zip(pools, ("Connections with TLS and a watch, beside a full index", "beside an empty one")):
                # By memory.md such a connection holds about 66 KiB, and one client gets 13/16 of the share.
                connections = (guaranteed + pool * 7 / 8) * 1024 * 13 / 16 / 66
                check(0.9 * connections <= number(row[column]) <= connections, f"{row}: there is room for {connections}")


def scenario_threads_of_the_architecture(context):
    """Each thread of a member has a name, and ARCHITECTURE.md has its row."""
    table = "".join(row["Thread, as `top -H` shows it"] for _, row in rows("../ARCHITECTURE.md", "Thread, as `top -H` shows it"))
    with Cluster(context, count=1, environment={"WHITEWATER_BOOTSTRAP_SINGLE": "true", "WHITEWATER_BCRYPT_COST": "4"}) as cluster:
        cluster.start()
        member = cluster.members[0]
        check(member.ask("/v3/auth/user/add", {"name": "app", "password": "open sesame"}).status == 200, "no user is added")
        tasks = pathlib.Path(f"/proc/{member.process.pid}/task")
        names = [(task / "comm").read_text().strip() for task in tasks.iterdir()]
        program = (tasks.parent / "comm").read_text().strip()
        unnamed_max = 3 if harness.SANITIZER else 2  # ThreadSanitizer has a thread of its own
        check(names.count(program) <= unnamed_max, f"a thread beside the replica's and RocksDB's timer has no name: {names}")
        # The kernel's workers for io_uring are listed too.
        own = {re.sub(r"-\d+$", "-N", name) for name in names if name != program and not name.startswith("iou-")}
        check("passwords" in own and all(f"`{name}`" in table for name in own), f"the threads are {sorted(own)}")


def exported(member):
    """By family: its type and its labels."""
    text, families = member.get("/metrics").body.decode(), {}
    for name, kind in re.findall(r"^# TYPE (\w+) (\w+)$", text, re.MULTILINE):
        sample = re.search(rf"^{name}{'_count' if kind == 'histogram' else ''}(\{{.*\}})? ", text, re.MULTILINE)
        families[name] = (kind, re.findall(r'(\w+)="(?:[^"\\]|\\.)*"', sample[1] or ""))
    return families


def scenario_types_and_labels_of_metrics(context):
    """monitoring.md has exactly the families that members export once they have served a write and added a member."""
    documented = [(row["Metric"].strip("`"), (row["Type"], code(row["Labels"]))) for _, row in rows("monitoring.md", "Metric")]
    with Cluster(context, count=4, expect=3) as cluster:
        founders, real = cluster.members[:3], {}
        cluster.start(founders)
        cluster.put("key", "value")
        cluster.start(cluster.members[3:])

        def has_late_families():
            for member in founders:
                real.update(exported(member))
            return {"whitewater_autopilot_changes_total", "etcd_network_peer_round_trip_time_seconds"} <= set(real)
        wait_for("a change of the members and a round trip are counted", has_late_families, 20, interval=0.2)
    check_agree("monitoring.md", documented, real.items())


def scenario_site(context):
    """The manual as a site: each link and anchor resolves, each table is one, nothing is loaded from elsewhere, and the search finds a page."""
    if not shutil.which("mkdocs"):
        raise harness.Skip("mkdocs is missing; ./dev install brings it")
    site = context.folder / "site"
    built = subprocess.run([harness.ROOT / "tools/build_site", "--into", site], capture_output=True, text=True, timeout=300)
    check(built.returncode == 0, built.stderr)
    pages = {page: page.read_text() for page in site.rglob("*.html") if page.name != "404.html"}
    missing = [page for page in (harness.ROOT / "docs").rglob("*.md")
               if (site / page.relative_to(harness.ROOT)).with_name("index.html" if page.stem == "README" else f"{page.stem}.html") not in pages]
    check(not missing, f"the site lacks {missing}")
    for page, text in pages.items():
        check(not re.search(r"^(<p>)?\|? ?-{3} ?\|", text, re.MULTILINE), f"{page} shows a table as text")
        check(not re.search(r'<(script|link|img)[^>]+(src|href)="(https?:)?//', text), f"{page} loads from elsewhere")
        for name, anchor in set(re.findall(r'(?:href|src)="(?![a-z]+:)([^"#]*)#?([^"]*)"', text)):
            target = (page.parent / name).resolve() if name else page
            check(target.exists() and (not anchor or f'id="{urllib.parse.unquote(anchor)}"' in pages[target]), f"{page}: {name}#{anchor}")
    serve = functools.partial(QuietHandler, directory=context.folder)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), serve) as server, Browser(context) as browser:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            browser.open(f"http://127.0.0.1:{server.server_port}/site/index.html")
            browser.wait_text("article table", "Puts a second")
            browser.value("document.querySelector('.md-search__input').focus()")
            browser.wait_text(".md-search-result__meta", "Type to start searching", 60)
            browser.press("scrub")
            browser.wait_text(".md-search-result", "Damage and repair", 60)
            errors = browser.errors()
            check(not errors, f"the browser reports: {errors}")
        finally:
            server.shutdown()
