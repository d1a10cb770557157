"""The linters find planted faults. Each test runs the real script, with the real configuration, in a small repository of its own."""
import json
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
FAULT = "inline double half(int n) { return 1.0 + n / 2; }\n"
FINDING = "bugprone-integer-division"
COROUTINE = """#include <boost/asio/awaitable.hpp>
struct Text { Text(const Text&); int size() const; };
Task by_value(Text text) { (void)text.size(); co_return; }
"""
# In the place of Asio, which takes clang-tidy many seconds to read.
AWAITABLE = """#include <coroutine>
struct Task { struct promise_type {
  Task get_return_object();
  std::suspend_never initial_suspend();
  std::suspend_never final_suspend() noexcept;
  void return_void();
  void unhandled_exception();
}; };
"""


class Linters(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["git", "init", "-q", self.root], check=True)
        command = f"clang++ -std=c++20 -I{self.root}/src -isystem {self.root}/build/include -c any.cpp"
        self.write({".gitignore": "build\n", "tools/lint_exempt.txt": "src/old/old.hpp\nsrc/old/old.cpp\n",
                    "build/dev/compile_commands.json": json.dumps([{"command": command}]), "build/include/boost/asio/awaitable.hpp": AWAITABLE})
        for name in (".clang-tidy", "tools/check_tidy", "tools/source_cache.py", "tools/cpp_tokens.py", "tools/check_comments_only",
                     "tools/check_go"):
            shutil.copy(ROOT / name, self.root / name)

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def lint(self, script, code, *arguments):
        done = subprocess.run([self.root / "tools" / script, *arguments], cwd=self.root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def test_a_fault_is_found_in_every_folder(self):
        names = ["src/watch/a.cpp", "src/brand_new/deep/a.cpp", "src/kv/not_included.hpp", "test/fuzz/a_fuzz.cpp", "bench/a.cpp"]
        files = {**dict.fromkeys(names, FAULT), "test/kv/a_test.cpp": FAULT + "void CHECK(bool);\n"}
        self.write(files)
        printed = self.lint("check_tidy", 1)
        for name in files:
            self.assertRegex(printed, f"{name}:1:.*{FINDING}")

    def test_a_coroutine_may_copy_its_parameters_and_may_not_capture(self):
        self.write({"src/service/a.cpp": COROUTINE})
        self.lint("check_tidy", 0)
        self.write({"src/service/a.cpp": COROUTINE + "void f(int n) { [&n]() -> Task { ++n; co_return; }(); }\n"})
        self.assertIn("avoid-capturing-lambda-coroutines", self.lint("check_tidy", 1))

    def test_an_exempt_header_fails_no_new_file_until_it_leaves_the_list(self):
        self.write({"src/old/old.hpp": FAULT, "src/new/a.cpp": '#include "old/old.hpp"\n'})
        self.lint("check_tidy", 0)
        self.write({"tools/lint_exempt.txt": ""})
        self.assertRegex(self.lint("check_tidy", 1), f"old.hpp:1:.*{FINDING}")

    def commit(self):
        for arguments in (["add", "."], ["commit", "-qm", "a version"]):
            subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *arguments], cwd=self.root, check=True)

    def test_a_fresh_clone_analyses_only_changed_new_and_formerly_exempt_files(self):
        self.write({"src/kv/same.cpp": FAULT, "src/kv/edited.cpp": "", "src/old/old.cpp": FAULT})
        self.commit()
        self.assertIn(" 0 checked now", self.lint("check_tidy", 0, "--since", "HEAD"))
        self.write({"src/kv/edited.cpp": FAULT, "tools/lint_exempt.txt": ""})
        self.commit()
        self.write({"src/new/new.cpp": FAULT})
        for _ in range(2):  # a failure is not cached
            printed = self.lint("check_tidy", 1, "--since", "HEAD^")
            self.assertEqual(set(re.findall(r"(\w+)\.cpp:1:", printed)), {"edited", "new", "old"})
            self.assertIn(" 3 checked now", printed)

    def test_a_changed_header_is_analysed_in_the_unchanged_files_that_include_it(self):
        self.write({"src/kv/type.hpp": "using Number = double;\n", "src/kv/between.hpp": '#include "kv/type.hpp"\n',
                    "src/log/user.cpp": '#include "kv/between.hpp"\n' + FAULT.replace("int n", "Number n")})
        self.lint("check_tidy", 0)
        self.commit()
        self.write({"src/kv/type.hpp": "using Number = int;\n"})
        self.assertRegex(self.lint("check_tidy", 1, "--since", "HEAD"), f"user.cpp:2:.*{FINDING}")

    def test_a_changed_comment_needs_no_analysis_unless_the_linter_reads_it(self):
        silenced = FAULT.rstrip() + "  // NOLINT\n"
        self.write({"src/kv/a.cpp": "// Old.\n" + silenced})
        self.commit()
        self.write({"src/kv/a.cpp": "// New,\n// and longer.\n" + silenced})
        self.assertIn(" 0 checked now", self.lint("check_tidy", 0, "--since", "HEAD"))
        self.write({"src/kv/a.cpp": "// Old.\n" + FAULT})
        self.assertIn(FINDING, self.lint("check_tidy", 1, "--since", "HEAD"))

    def test_a_commit_with_more_than_comments_is_found(self):
        old = '#define A 1  // one\nauto s = "a // b"; auto r = R"(x // y)"; int n = 1\'000;  // it\'s n\n'
        for exit_code, new in ((0, old.replace("one", "two").replace("; int", ";\n/* Now. */ int").replace("it's n", "n")),
                               (1, old.replace("// b", "// c")), (1, old.replace("// y", "// z")), (1, old.replace("  // one\n", " ")),
                               (1, old.replace("// one", "// one \\")), (1, old.replace("000", "001"))):
            with self.subTest(new):
                for text in (old, new):
                    self.write({"src/kv/a.cpp": text})
                    self.commit()
                self.assertIn("1 changed files", self.lint("check_comments_only", exit_code, "HEAD"))

    def test_a_new_rule_or_a_missing_history_brings_in_every_file(self):
        rules = (self.root / ".clang-tidy").read_text()
        self.write({"src/kv/same.cpp": FAULT, ".clang-tidy": rules.replace(FINDING, f"-{FINDING}")})
        self.commit()
        self.write({".clang-tidy": rules})
        self.assertIn("same.cpp:1:", self.lint("check_tidy", 1, "--since", "HEAD"))
        self.commit()
        self.assertIn("same.cpp:1:", self.lint("check_tidy", 1, "--since", "0123456789ab"))

    def test_an_exempt_source_is_analysed_when_it_is_named(self):
        self.write({"src/old/old.cpp": FAULT})
        self.lint("check_tidy", 0)
        self.assertIn(FINDING, self.lint("check_tidy", 1, "src/old/old.cpp"))

    def test_a_new_header_of_an_exempt_source_is_analysed(self):
        self.write({"src/old/new.hpp": FAULT, "src/old/old.cpp": '#include "old/new.hpp"\n'})
        self.assertRegex(self.lint("check_tidy", 1), f"new.hpp:1:.*{FINDING}")

    def test_names_that_clash_between_files_hide_no_fault_and_are_none(self):
        self.write({f"src/kv/{name}.cpp": "static int same() { return 1; }\n" + (FAULT if name == "c" else "") for name in "abc"})
        self.assertRegex(self.lint("check_tidy", 1), f"(?s)c.cpp:2:.*{FINDING}.* 1 failed")

    def test_go_is_formatted_and_vetted(self):
        good = "package a\n\nfunc F(n int) int {\n\tn = n + 1\n\treturn n\n}\n"
        self.write({"test/a/go.mod": "module a\n\ngo 1.21\n", "test/a/a.go": good})
        self.lint("check_go", 0)
        self.write({"test/a/a.go": good.replace("\t", "  ")})
        self.assertIn("not formatted", self.lint("check_go", 1))
        self.write({"test/a/a.go": good.replace(" + 1", "")})
        self.assertIn("self-assignment", self.lint("check_go", 1))
