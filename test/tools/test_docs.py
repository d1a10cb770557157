"""The reference pages name exactly what the sources have, and every link resolves. Needs no build; what only the executable can tell
is in test/integration/scenarios_docs.py."""
import json
import os
import pathlib
import re
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "integration"))
from manual import ROOT, code, differences, prose, rows  # noqa: E402

STRING = r'"(?:[^"\\\n]|\\.)*"'

# The files of libraries, and names that stand for any file: a.cpp, LIBRARY_client.py.
NOT_OURS = re.compile(r"^(?:boost|google)/|^\w\.|[A-Z]{2}")


def files(*patterns):
    """Those of the repository, also if they are not committed yet."""
    listed = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", *patterns],
                            cwd=ROOT, capture_output=True, text=True, check=True, timeout=60).stdout
    return [ROOT / name for name in listed.split("\0") if (ROOT / name).is_file()]


def without_comments(text):
    return re.sub(rf"""({STRING}|'\\?.')|//[^\n]*""", lambda found: found[1] or "", text)


def sources():
    return "\n".join(without_comments(path.read_text()) for path in files("src/*.cpp", "src/*.hpp"))


def commentary(path):
    """A page's text, or the comments and docstrings of a source file."""
    text = path.read_text(errors="replace")
    if path.suffix == ".md":
        return text
    if path.suffix in (".cpp", ".hpp", ".go", ".js", ".proto"):
        return "\n".join(re.findall(rf"""{STRING}|'\\?.'|(//[^\n]*)""", text))
    docstrings = re.findall(r'^ *"""(.*?)"""', text, re.MULTILINE | re.DOTALL)
    return "\n".join([*docstrings, *re.findall(r"(?:^| )# (.*)", text, re.MULTILINE)])


def options():
    """(flag, (environment name, default, whether it is reloaded))"""
    text = without_comments((ROOT / "src/options/table.cpp").read_text())
    row = rf'\{{"(\w+)",\s*"(\w+)",\s*{STRING},\s*&O::\w+,\s*({STRING}),(?:\s*{STRING})+([^}}]*)\}}'
    found = [("--" + name.replace("_", "-"), (variable, json.loads(default), "live" in rest))
             for name, variable, default, rest in re.findall(row, text)]
    if len(found) != text.count("&O::"):
        raise ValueError("src/options/table.cpp has a row in a form that this test cannot read")
    return found


def metric_families():
    """Names that are registered directly, and those in tables, which are known by their prefix."""
    text = sources()
    direct = re.findall(r'(?:registry_?(?:\(\))?\s*(?:\.|->)\s*(?:counter|gauge|histogram)|(?:counter|gauge)_callback)\(\s*"(\w+)"', text)
    return sorted({*direct, *re.findall(r'"((?:whitewater|etcd|grpc_server|process|os)_[a-z0-9_]+)"', text)})


def methods():
    """(package.Service/Method, (HTTP paths, kind of stream))"""
    found = []
    for path in files("src/api/proto/*.proto"):
        text = without_comments(path.read_text())
        package, count = re.search(r"^package ([\w.]+);", text, re.MULTILINE)[1], len(found)
        for service, body in re.findall(r"^service (\w+) \{(.*?)^\}", text, re.MULTILINE | re.DOTALL):
            for name, sends, gets, rest in re.findall(r"\brpc (\w+)\((stream )?[\w.]+\)\s*returns\s*\((stream )?[\w.]+\)\s*(;|\{[^}]*\})", body):
                paths = sorted(re.findall(r'\(whitewater\.http\)\s*=\s*"([^"]+)"', rest))
                found.append((f"{package}.{service}/{name}", (paths, "both" if sends else "server" if gets else "")))
        if len(found) - count != len(re.findall(r"\brpc\s", text)):
            raise ValueError(f"{path.name} has an rpc in a form that this test cannot read")
    return found


def anchors(page):
    """As GitHub makes them of the headings."""
    found = []
    for line in prose(page.read_text()):
        if re.match(r"#+ ", line):
            title = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", line.lstrip("# ").strip())
            anchor = re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")
            found.append(next(name for name in (anchor, *(f"{anchor}-{n}" for n in range(1, len(found) + 1))) if name not in found))
    return found


def fault_of(folder, link, page=None):
    """Why a link from this folder leads nowhere; None if it resolves. A bare anchor is one of `page`."""
    name, _, anchor = link.partition("#")
    target = pathlib.Path(os.path.normpath(folder / name)) if name else page
    if not target.is_relative_to(ROOT) or not target.exists():
        return "no such file"
    if anchor and (target.suffix != ".md" or anchor not in anchors(target)):
        return "no such heading"
    return None


def links(page):
    text = re.sub(r"`[^`\n]*`", "", "\n".join(prose(page.read_text())))
    return [link for link in re.findall(r"\]\(([^)\s]+)\)", text) if not re.match(r"[a-z]+:", link)]


class Case(unittest.TestCase):
    def assert_none(self, faults):
        if faults:
            self.fail("".join(f"\n{fault}" for fault in faults))

    def assert_agree(self, page, documented, real):
        self.assertTrue(real, "the sources were not understood")
        self.assert_none(differences(f"docs/{page}", documented, real))


class Reference(Case):
    def test_configuration_has_every_option(self):
        documented = [(row["Flag"].strip("`"), (row["Environment"].strip("`"), row["Default"].strip("`"), row["Reloaded"] == "yes"))
                      for _, row in rows("configuration.md", "Flag")]
        self.assert_agree("configuration.md", documented, options())

    def test_monitoring_has_every_metric(self):
        documented = [(row["Metric"].strip("`"), None) for _, row in rows("monitoring.md", "Metric")]
        self.assert_agree("monitoring.md", documented, [(name, None) for name in metric_families()])

    def test_api_has_every_method(self):
        documented = [(f"{service.strip('`')}/{row['Method'].strip('`')}", (sorted(code(row["HTTP path"])), row["Stream"]))
                      for service, row in rows("api.md", "Method")]
        self.assert_agree("api.md", documented, methods())

    def test_api_has_every_path_of_the_commands(self):
        documented = [(row["Path"].strip("`"), None) for _, row in rows("api.md", "Path")]
        self.assert_agree("api.md", documented, [(path, None) for path in re.findall(r'"(/whitewater(?:/[a-z-]+)+)["?]', sources())])


class Links(Case):
    def test_every_link_resolves(self):
        found = [(page, link) for page in files("*.md") for link in links(page)]
        self.assertTrue(found)
        self.assert_none([f"{page.relative_to(ROOT)}: {link}: {fault}" for page, link in found if (fault := fault_of(page.parent, link, page))])

    def test_every_page_that_a_file_names_exists(self):
        """In messages, comments and scripts. A name that goes on a URL or another folder is not one of ours."""
        named = r"(?<![\w./-])(?:\.\./)*(docs/[\w/-]+(?:\.(?:md|png|svg))?(?:#[\w-]+)?)"
        found = [(path, name) for path in files() for name in re.findall(named, path.read_text(errors="replace"))]
        self.assertTrue(found)
        # A decision may be named by its number alone.
        self.assert_none([f"{path.relative_to(ROOT)}: {name}: {fault}" for path, name in found
                          if (fault := fault_of(ROOT, name)) and not (name[-4:].isdigit() and list(ROOT.glob(f"{name}-*.md")))])

    def test_every_file_that_a_comment_or_page_names_exists(self):
        """A source file may be named by the end of its path. Other files and folders count where their path begins at the root."""
        paths = [path.relative_to(ROOT).parts for path in files()]
        known = {"/".join(parts[start:end]) for parts in paths for end in range(1, len(parts) + 1) for start in range(end)}
        source = r"(?:[\w.-]+/)*[\w-]+\.(?:[ch]pp|py|go|sh|cmake|proto|tpl)"
        rooted = r"(?:bench|cmake|docker|helm|packaging|src|test|tools)(?:/[\w.-]*\w)+"
        named = rf"(?<![\w./*{{}}$<>-])({rooted}|{source})(?!/?[\w*{{<$-]|\.\w)"
        found = [(path, name) for path in files() for name in re.findall(named, commentary(path))]
        self.assertTrue(found)
        self.assert_none([f"{path.relative_to(ROOT)}: {name}: no such file" for path, name in found
                          if name not in known and not NOT_OURS.search(name)])

    def test_every_page_can_be_reached_from_the_readme(self):
        reached, waiting = set(), [ROOT / "README.md"]
        while waiting:
            page = waiting.pop()
            if page.is_dir():
                waiting += page.glob("*.md")
            elif page.suffix == ".md" and page.is_file() and page not in reached:
                reached.add(page)
                waiting += [pathlib.Path(os.path.normpath(page.parent / link.partition("#")[0])) for link in links(page) if link[0] != "#"]
        self.assert_none([f"no link leads to {page.relative_to(ROOT)}" for page in files("docs/*.md") if page not in reached])


if __name__ == "__main__":
    unittest.main()
