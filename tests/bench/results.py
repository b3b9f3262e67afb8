# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of a benchmark's last run, and the tables of the manual that are generated from them.

``results/<name>.jsonl`` has the run in its first line, and then one line for each measurement. A page gets the table
between ``<!-- results: <name> [<table>] -->`` and ``<!-- end -->``. ``python -m tests.bench.results`` writes the pages
and the plot again.
"""

import os
import re
import statistics
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import records, to_line
from ansible_collections.pgha.cluster.tests.bench.bars import drawn
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

DIRECTORY = PROJECT / "tests" / "bench" / "results"
README, PLOT = PROJECT / "README.md", PROJECT / "docs" / "images" / "outages.svg"
PAGES = (PROJECT / "docs" / "benchmarks.md", README)
BLOCK = re.compile(r"(<!-- results: (\w+) ?(\w*) -->\n).*?(<!-- end -->)", re.S)


@dataclass(frozen=True)
class Run:
    """What was measured, and where."""

    commit: str
    machine: str


@dataclass(frozen=True)
class Figure:
    """One measurement, and its cell."""

    row: str
    column: str
    value: float
    table: str = ""


def this_run() -> Run:
    """Describe the checkout and the machine."""
    commit = subprocess.check_output(["git", "describe", "--always", "--dirty", "--exclude=*"], cwd=PROJECT, text=True)
    processor = re.findall(r"(?m)^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(encoding="utf-8"))[:1]
    machine = ", ".join([f"{os.cpu_count()} cores", *processor])
    return Run(commit.strip(), machine)


def load(path: Path) -> tuple[Run, list[Figure]]:
    """Read a file of results."""
    first, *others = records(path.read_text(encoding="utf-8"))
    return Run(**first), [Figure(**one) for one in others]


def store(path: Path, run: Run, figures: Sequence[Figure]) -> None:
    """Write one."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("".join(map(to_line, (run, *figures))), encoding="utf-8")


def _cells(figures: Sequence[Figure], name: str) -> dict[tuple[str, str], list[float]]:
    cells: dict[tuple[str, str], list[float]] = {}
    for figure in (figure for figure in figures if figure.table == name):
        cells.setdefault((figure.row, figure.column), []).append(figure.value)
    return cells


def shown(values: Sequence[float]) -> str:
    """Return median and range."""
    if not values:
        return "-"
    median, least, most = (f"{one:.1f}" for one in (statistics.median(values), min(values), max(values)))
    return f"{median} ({least} to {most})"


def table(figures: Sequence[Figure], name: str = "", *, ranges: bool = True) -> str:
    """Return the median of each cell in Markdown, with rows and columns in the order of their measurement."""
    texts = {
        cell: shown(values) if ranges and len(values) > 1 else f"{statistics.median(values):.1f}"
        for cell, values in _cells(figures, name).items()
    }
    rows, columns = (list(dict.fromkeys(names)) for names in zip(*texts, strict=True))
    lines = [["", *columns], ["---"] * (len(columns) + 1)]
    lines += [[row, *(texts.get((row, column), "-") for column in columns)] for row in rows]
    return "\n".join(f"| {' | '.join(cells)} |" for cells in lines)


def generated(page: Path) -> str:
    """Return a page with the stored results. The README gets only the medians."""

    def block(found: re.Match[str]) -> str:
        run, figures = load(DIRECTORY / f"{found[2]}.jsonl")
        origin = f"Commit {run.commit}, on {run.machine}.\n\n" * (page != README)
        return f"{found[1]}\n{table(figures, found[3], ranges=page != README)}\n\n{origin}{found[4]}"

    return BLOCK.sub(block, page.read_text(encoding="utf-8"))


def plot() -> str:
    """Return the plot of the stored write outages."""
    cells = _cells(load(DIRECTORY / "busy.jsonl")[1], "outage")
    return drawn({cell: statistics.median(values) for cell, values in cells.items()})


def write_pages() -> None:
    """Put the stored results into the manual."""
    for page in PAGES:
        page.write_text(generated(page), encoding="utf-8")
    PLOT.write_text(plot(), encoding="utf-8")


def publish(name: str, run: Run, figures: Sequence[Figure]) -> None:
    """Replace the results of a benchmark."""
    store(DIRECTORY / f"{name}.jsonl", run, figures)
    write_pages()
    print(f"The results are in {PAGES[0]}.")


if __name__ == "__main__":
    write_pages()
