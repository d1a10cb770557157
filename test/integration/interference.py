"""Checks the manual's tables of what can interfere with a task against the scenarios."""
import manual
from harness import check


def check_covered(page, first_column, covered):
    """Fails unless the page has a table whose first column has this title, and `covered` contains the first cell of each of its rows."""
    rows = [cells[first_column] for _, cells in manual.rows(page, first_column)]
    check(rows, f"docs/{page} has no table with the column {first_column!r}")
    missing = [row for row in rows if row not in covered]
    check(not missing, f"no scenario covers these rows of docs/{page}: {missing}")
