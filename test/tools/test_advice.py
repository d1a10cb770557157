"""No message and no page says to empty a disk, unless the same message or paragraph first names the check that makes it safe."""
import json
import re
import unittest

from test_docs import ROOT, STRING, files, without_comments

DISK = r"(?:data director(?:y|ies)|director(?:y|ies)|disks?|volumes?|volume claims?|data\b|`?/var/lib/whitewater)"
ORDER = re.compile(
    rf"(?:\b(?:[Ee]mpty|[Ww]ipe|[Dd]elete)\s+(?:the|this|that|its|their)\b[\w'` /-]{{0,30}}?{DISK}|\b[Ee]mpty it\b"
    rf"|\b(?:[Gg]ive|[Ss]tart|join again)\b[^.:;]{{0,50}}\ban empty {DISK}|delete pvc|rm -rf? )")
CHECK = re.compile(r"ready majority|majority (?:of [\w ]+ )?is ready|This destroys|To destroy")


def unchecked(text):
    found = ORDER.search(text)
    return found and not CHECK.search(text[:found.start()]) and text[max(0, found.start() - 40):found.end() + 40]


def messages(path):
    """The strings of each statement, joined."""
    code = without_comments(path.read_text())
    joined = ""
    for token in re.findall(rf"{STRING}|'\\?.'|[;}}]", code):
        if token[0] == '"':
            joined += token[1:-1]
        elif token[0] != "'":
            yield joined
            joined = ""


def paragraphs(path):
    """A block of commands belongs to the paragraph before it."""
    for paragraph in re.split(r"\n\n(?! {4})", path.read_text()):
        yield " ".join(re.sub(r"Do not delete", "", paragraph).split())


class Advice(unittest.TestCase):
    def test_the_pattern(self):
        for text in ("Give this member an empty disk: it rejoins", "Empty the data directories of cluster 9", "kubectl delete pvc data-0",
                     "copy it, then empty it", "empty the data directory once a majority is ready"):
            self.assertTrue(unchecked(text), text)
        self.assertFalse(unchecked("Check that a majority is ready. Then empty the data directory"))

    def test_messages(self):
        found = [(str(path.relative_to(ROOT)), unchecked(text)) for path in files("src/*.cpp", "src/*.hpp") for text in messages(path)]
        self.assertEqual([], [one for one in found if one[1]])

    def test_pages(self):
        pages = files("README.md", "docs/*.md", ":!docs/decisions", ":!docs/internals", "helm/*/README.md", "helm/*/templates/*")
        found = [(str(path.relative_to(ROOT)), unchecked(text)) for path in pages for text in paragraphs(path)]
        self.assertEqual([], [one for one in found if one[1]], json.dumps([one for one in found if one[1]], indent=1))
