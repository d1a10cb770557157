"""tools/lint_exempt.txt only shrinks. A file that moves keeps its place on it; one that is rewritten under a new name does not."""
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
LIST = "tools/lint_exempt.txt"
SINCE = "34bed3cf"  # the history before this commit does not keep the rule
MOVED = "--find-renames=75%"  # a move also changes the file's includes


def git(root, *arguments):
    return subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test", *arguments], cwd=root, check=True,
                          capture_output=True, text=True).stdout


def names_in(text):
    return {line for line in text.splitlines() if line and not line.startswith("#")}


def added_names(root, since):
    """The names that a commit after `since`, or the work tree, has put on the list for another reason than a move."""
    steps = [(f"{commit}^", commit) for commit in git(root, "log", "--format=%H", f"{since}..HEAD", "--", LIST).split()]
    added = set()
    for before, after in [*steps, ("HEAD", None)]:
        old = names_in(git(root, "show", f"{before}:{LIST}"))
        new = names_in(git(root, "show", f"{after}:{LIST}") if after else (root / LIST).read_text())
        moves = git(root, "diff", "--name-status", "--diff-filter=R", MOVED, before, *([after] if after else []))
        added |= new - old - {to for _, source, to in (line.split("\t") for line in moves.splitlines()) if source in old}
    return added & names_in((root / LIST).read_text())


class ExemptList(unittest.TestCase):
    def test_every_name_is_a_file(self):
        self.assertEqual([name for name in names_in((ROOT / LIST).read_text()) if not (ROOT / name).is_file()], [])

    def test_the_list_only_shrinks(self):
        is_shallow = git(ROOT, "rev-parse", "--is-shallow-repository").strip() == "true"
        self.assertEqual(added_names(ROOT, git(ROOT, "rev-list", "--max-parents=0", "HEAD").strip() if is_shallow else SINCE), set())

    def test_only_a_moved_file_may_join_the_list(self):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (root / "tools").mkdir()

        def commit(exempt, **files):
            for name, word in files.items():
                (root / name).write_text("".join(f"{word} {line}\n" for line in range(20))) if word else (root / name).unlink()
            (root / LIST).write_text("\n".join(exempt))
            git(root, "add", "--all")
            git(root, "commit", "--message=step")
        git(root, "init")
        commit(["a", "b"], a="alpha", b="beta", linted="gamma")
        commit(["moved", "rewritten", "new", "linted"], a=None, moved="alpha", b=None, rewritten="delta", new="epsilon")
        self.assertEqual(added_names(root, "HEAD^"), {"rewritten", "new", "linted"})


if __name__ == "__main__":
    unittest.main()
