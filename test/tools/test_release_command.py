"""./dev release: what it refuses, and the checksums and the signature as the manual verifies them."""
import contextlib
import io
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest
import unittest.mock

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))
from tools.release import command  # noqa: E402


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="with a blank ")))

    def shell(self, line, folder=None):
        return subprocess.run(["bash", "-ec", line], cwd=folder or self.folder, capture_output=True, text=True, timeout=60)


class Refusals(InFolder):
    def setUp(self):
        super().setUp()
        self.shell("git init && mkdir test && echo one >source")
        self.record(self.commit(), "passed")

    def commit(self):
        return self.shell("git add -A && git -c user.name=t -c user.email=t@localhost commit -qm change && git rev-parse HEAD").stdout.strip()

    def record(self, commit, result):
        (self.folder / "test/nightly.txt").write_text(f"release {commit} 14 {result} 2026-01-01T00:00:00\n")
        self.commit()

    def refusal(self, *arguments):
        """None if it goes on to the build."""
        said = io.StringIO()
        with unittest.mock.patch.multiple(command, release=lambda *_: self.folder / "test", is_met=lambda *_: True), \
                unittest.mock.patch("sys.argv", ["release", *arguments]), contextlib.redirect_stderr(said), contextlib.redirect_stdout(io.StringIO()):
            try:
                command.main(self.folder)
            except SystemExit as end:
                self.assertEqual(2, end.code)
                return said.getvalue()
        return None

    def test_a_clean_commit_whose_row_has_passed_is_released(self):
        self.assertIsNone(self.refusal())

    def test_a_changed_or_a_new_file(self):
        for name in ("source", "new", "test/nightly.txt"):
            self.shell(f"echo '# more' >>{name}")
            self.assertRegex(self.refusal(), rf"the work tree has changes(?s:.*){name}")
            self.shell("git checkout . && git clean -f")

    def test_a_commit_after_the_row(self):
        self.shell("echo two >source")
        self.commit()
        self.assertRegex(self.refusal(), r"is stale .* 1 commits ago.*nightly --only release")

    def test_a_row_that_has_failed_or_never_ran(self):
        self.record("HEAD", "failed")
        self.assertIn("has failed in its last run", self.refusal())
        self.shell("rm test/nightly.txt")
        self.commit()
        self.assertIn("never", self.refusal())

    def test_a_file_that_is_no_key(self):
        self.assertIn("cannot sign", self.refusal("--key", str(self.folder / "source")))


class Verification(InFolder):
    def setUp(self):
        super().setUp()
        self.files = self.folder / "files"
        self.shell("mkdir files && echo a >files/a.deb && echo b >files/b.tgz && for key in own other; do ssh-keygen -qt ed25519 -N '' -f $key; done")
        command.seal(self.files, self.folder / "own")
        self.trust("own")
        section = (ROOT / "docs/install.md").read_text().partition("## Verify a release")[2]
        self.commands = re.search(r"(?:^    .*\n)+", section, re.MULTILINE)[0]

    def trust(self, key):
        self.shell(f'echo "whitewater $(cat {key}.pub)" >files/release-signers')

    def is_verified(self):
        return self.shell(self.commands, self.files).returncode == 0

    def test_all_files_or_some(self):
        self.assertTrue(self.is_verified())
        (self.files / "b.tgz").unlink()
        self.assertTrue(self.is_verified())

    def test_a_changed_file_also_with_its_new_checksum(self):
        (self.files / "a.deb").write_text("changed")
        self.assertFalse(self.is_verified())
        self.shell("sha256sum a.deb b.tgz >SHA256SUMS", self.files)
        self.assertFalse(self.is_verified())

    def test_another_key(self):
        self.trust("other")
        self.assertFalse(self.is_verified())
