"""GCC 14 to 16 run a co_await after &&, || or ? even where the operator skips it. They are right only if that operator makes up the
condition of an `if`, or the initialiser of a variable. So the sources have a conditional co_await nowhere else."""
import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
NO_CODE = re.compile(r'''R"(\w*)\(.*?\)\1"|"(?:[^"\\\n]|\\.)*"|(?<!\w)'\\?.'|//[^\n]*''', re.DOTALL)
OPERATOR = re.compile(r"\s(&&|\|\||\?)\s")
DECLARATION = re.compile(r"\s*(?!co_return|else)(const )?[\w:]+(<.*>)?&* (\w+|\[[\w, ]+\]) =\s")


def levels_before(text, at):
    """The statement's text before `at`, cut at each parenthesis that is still open there, without what is in closed brackets."""
    levels, depth = [""], 0
    for index in range(at - 1, -1, -1):
        char = text[index]
        is_block_end = char == "}" and text[index + 1] == "\n"
        if depth == 0 and (char in ";{" or is_block_end):
            break
        if char == "(" and depth == 0:
            levels.insert(0, "")
        elif depth == 0 and char not in ")}":
            levels[0] = char + levels[0]
        else:
            depth += (char in ")}") - (char in "({")
    return levels


def is_miscompiled(levels):
    deepest = max((number for number, level in enumerate(levels) if OPERATOR.search(level.rpartition(",")[2])), default=None)
    if deepest is None:
        return False
    is_if = deepest > 0 and re.search(r"\bif $", levels[0])
    is_argument = any(re.search(r"[\w>]$", level) for level in levels[:deepest])
    return is_argument or not (is_if or DECLARATION.match(levels[0]))


def miscompiled_lines(source):
    text = NO_CODE.sub(lambda found: "\n" * found[0].count("\n"), source)
    return [text.count("\n", 0, found.start()) + 1 for found in re.finditer(r"\bco_await\b", text)
            if is_miscompiled(levels_before(text, found.start()))]


class ConditionalAwaits(unittest.TestCase):
    def test_the_forms_are_told_apart(self):
        for wrong in ("co_return a ? co_await f() : b", "co_return a ||\n co_await f()", "v = a ? b({1}) : co_await f()", "g(a && co_await f())",
                      "while (a && co_await f())", "do {\n} while (a && !co_await f())", "for (; a && co_await f();)",
                      "if (g(a && co_await f()))", "const auto v = g(a ? co_await f() : b)", "if (a) v = b ? co_await f() : c"):
            self.assertTrue(miscompiled_lines(f"x(); {wrong};"), wrong)
        for right in ("if (a && (b || !co_await f()))", "} else if (a || co_await f())", "const auto v = a ? co_await f() : b",
                      "Answer<void> v =\n a ? b() : co_await f()", "if (a && b) co_await f()", "auto&& v = co_await f(a ? b : c)",
                      "g(a && b, co_await f())", "while (co_await f() && a)", "// a && b\n co_await f()"):
            self.assertFalse(miscompiled_lines(f"x(); {right};"), right)

    def test_the_sources_have_no_form_that_gcc_miscompiles(self):
        files = [path for folder in ("src", "test", "bench") for path in sorted((ROOT / folder).rglob("*.[ch]pp"))]
        self.assertTrue(files)
        self.assertEqual([f"{path.relative_to(ROOT)}:{line}" for path in files for line in miscompiled_lines(path.read_text())], [],
                         "give each of these a statement of its own")


if __name__ == "__main__":
    unittest.main()
