"""Figures as rows of Markdown tables, for the terminal and for the page of results. The page is also their store: a recording replaces
the rows of what it ran, and keeps the others."""
import os
import platform
import re
import statistics
import time

import docker_images
from kube import say

PAGE = docker_images.ROOT / "docs/internals/kubernetes-results.md"
RUNS = "Runs"


def spread(values, unit="", digits=0):
    """The median of several rounds, with the least and the greatest value."""
    text = f"{statistics.median(values):.{digits}f} {unit}".rstrip()
    return text if min(values) == max(values) else f"{text} ({min(values):.{digits}f} to {max(values):.{digits}f})"


def as_table(rows, columns=()):
    """Each row is a dict from column to text."""
    columns = list(dict.fromkeys([*columns, *(column for row in rows for column in row)]))
    lines = [columns, ["---"] * len(columns), *([str(row.get(column, "")) for column in columns] for row in rows)]
    return "".join(f"| {' | '.join(cells)} |\n" for cells in lines)


def change_table(page, heading, change):
    """Gives `change` the rows of the first table below the heading, and writes back the rows that it returns."""
    table = re.compile(r"(?:^\|.*\n)+", re.MULTILINE).search(page, page.index(f"## {heading}\n"))
    columns, _, *lines = ([cell.strip() for cell in line[1:-1].split("|")] for line in table[0].splitlines())
    return page[:table.start()] + as_table(change([dict(zip(columns, cells)) for cells in lines]), columns) + page[table.end():]


def with_rows(old, column, key, new):
    """Puts the new rows where the old rows of this key were, or at the end."""
    at = next((index for index, row in enumerate(old) if row[column] == key), len(old))
    return old[:at] + new + [row for row in old[at:] if row[column] != key]


def recorded(page, column, key, tables, run):
    """The page with `tables`, rows by heading, in the place of the rows whose `column` is `key`. `run` is a row of the table of runs."""
    for heading, rows in tables.items():
        new = [{column: key, **row, "Commit": run["Commit"]} for row in rows]
        page = change_table(page, heading, lambda old: with_rows(old, column, key, new))
    figures = page[:page.index(f"## {RUNS}\n")]
    return change_table(page, RUNS, lambda old: [row for row in [*(one for one in old if one != run), run] if f"| {row['Commit']} |" in figures])


class Report:
    def __init__(self, kube, command, column, is_recorded):
        self.column, self.is_recorded, self.tables = column, is_recorded, {}
        nodes = kube.nodes()
        versions, memory_gib = nodes[0]["status"]["nodeInfo"], os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
        self.run = {"Commit": docker_images.label(docker_images.PRODUCT, "org.opencontainers.image.revision"),
                    "Date": time.strftime("%Y-%m-%d", time.gmtime()), "Command": f"`{command} --record`",
                    "Machine": f"{len(nodes)} nodes{' of kind' if kube.kind_name else ''}; {os.cpu_count()} cores, {memory_gib:.0f} GiB, "
                               f"Linux {platform.release().partition('-')[0]}; Kubernetes {versions['kubeletVersion']}, "
                               f"{versions['containerRuntimeVersion'].replace('://', ' ')}"}

    def add(self, name, tables):
        """The rows of one scenario or option, by heading. They are recorded at once, so a run that is ended early leaves what it saw."""
        for heading, rows in tables.items():
            self.tables.setdefault(heading, []).extend({self.column: f"`{name}`", **row} for row in rows)
        if self.is_recorded:
            PAGE.write_text(recorded(PAGE.read_text(), self.column, f"`{name}`", tables, self.run))
            say(f"recorded in {PAGE.relative_to(docker_images.ROOT)}")

    def __str__(self):
        return "".join(f"\n{heading}\n{as_table(rows)}" for heading, rows in self.tables.items() if rows)
