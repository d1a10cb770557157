"""The manual's Markdown as data, for the tests that hold it to the code: test/tools/test_docs.py and scenarios_docs.py."""
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]


def prose(text):
    """The lines outside of code blocks."""
    text = re.sub(r"^```.*?^```$", "", text, flags=re.MULTILINE | re.DOTALL)
    return [line for line in text.splitlines() if not line.startswith("    ")]


def rows(page, first_column):
    """(heading, cells by column) for each row of those tables of the page whose first column has this title."""
    heading, titles = "", None
    for line in prose((ROOT / "docs" / page).read_text()):
        if line.startswith("#"):
            heading = line.lstrip("# ")
        if not line.startswith("|"):
            titles = None
            continue
        cells = [cell.strip() for cell in re.split(r"(?<!\\)\|", line)[1:-1]]
        if titles is None:
            titles = cells
        elif titles[0] == first_column and not cells[0].startswith("---"):
            if len(cells) != len(titles):
                raise ValueError(f"docs/{page}: a row with {len(cells)} cells in a table of {len(titles)} columns: {line}")
            yield heading, dict(zip(titles, cells))


def code(cell):
    """What stands in backticks."""
    return re.findall(r"`([^`]+)`", cell)


def differences(page, documented, real):
    """One line for each name that only one side has, that the two describe differently, or that the page has twice. Both are lists
    of (name, facts)."""
    names = [name for name, _ in documented]
    documented, real = dict(documented), dict(real)
    return ([f"{page} has {name} twice" for name in documented if names.count(name) > 1] +
            [f"{page} lacks {name}" for name in real if name not in documented] +
            [f"{page} has {name}, which the code has not" for name in documented if name not in real] +
            [f"{page} says {documented[name]} of {name}, and the code {facts}" for name, facts in real.items()
             if documented.get(name, facts) != facts])
