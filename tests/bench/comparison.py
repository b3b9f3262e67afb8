# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of `make bench-compare`: their file, tables and plot. None of this needs a lab."""

from __future__ import annotations

import json
import statistics
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from xml.etree import ElementTree

from ansible_collections.pgha.cluster.tests.bench.plot import add, canvas, serialised

FAULTS = ("switchover", "kill -9", "power cut", "freeze", "cable cut", "4 s stall")
LABEL_WIDTH, PANEL_WIDTH, BAR_WIDTH, ROW_HEIGHT, TOP = 170, 148, 105, 24, 60
OURS, PEER = "#2e86c1", "#e67e22"


@dataclass(frozen=True)
class Result:
    """One fault.

    :ivar outage: the longest time without an acknowledged commit, in seconds.
    :ivar redundant: the seconds from the end of the fault until a standby could take over again.
    :ivar lost: the number of acknowledged commits that are missing.
    """

    stack: str
    setting: str
    fault: str
    outage: float
    redundant: float
    lost: int


def load(path: Path) -> list[Result]:
    """Return the stored results."""
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    return [Result(**json.loads(line)) for line in lines]


def append(path: Path, result: Result) -> None:
    """Store one result."""
    with path.open("a", encoding="utf-8") as file:
        file.write(json.dumps(asdict(result)) + "\n")


def missing(results: Sequence[Result], stack: str, setting: str, runs: int) -> list[str]:
    """Return the faults that are still to be measured, one round after the other."""
    done = [one.fault for one in results if (one.stack, one.setting) == (stack, setting)]
    return [fault for run in range(runs) for fault in FAULTS if done.count(fault) <= run]


def _rows(results: Sequence[Result]) -> dict[tuple[str, str], list[Result]]:
    rows: dict[tuple[str, str], list[Result]] = {}
    for one in sorted(results, key=lambda one: (one.stack.startswith("patroni"), one.stack)):
        rows.setdefault((one.stack, one.setting), []).append(one)
    return rows


def _median(results: Sequence[Result], fault: str, quantity: str) -> float | None:
    values = [float(getattr(one, quantity)) for one in results if one.fault == fault]
    return statistics.median(values) if values else None


def table(results: Sequence[Result], quantity: str) -> str:
    """Return the medians of ``outage`` or ``redundant`` in Markdown, with the sum of the lost commits."""
    lines = [["", *FAULTS, "runs", "commits lost"], ["---"] * (len(FAULTS) + 3)]
    for (stack, setting), own in _rows(results).items():
        cells = ["-" if (value := _median(own, fault, quantity)) is None else f"{value:.1f}" for fault in FAULTS]
        runs = min(sum(one.fault == fault for one in own) for fault in FAULTS)
        lines.append([f"`{stack}`, {setting}", *cells, str(runs), str(sum(one.lost for one in own))])
    return "\n".join(f"| {' | '.join(cells)} |" for cells in lines)


def _bar(root: ElementTree.Element, left: int, top: int, share: float, text: str, *, peer: bool) -> None:
    width = round(max(1.0, share * BAR_WIDTH), 1)
    add(root, "rect", x=left, y=top, width=width, height=ROW_HEIGHT - 8, fill=PEER if peer else OURS)
    add(root, "text", text, x=left + width + 4, y=top + 13)


def drawn(results: Sequence[Result]) -> str:
    """Return the median outages as SVG: a panel of bars for each fault, all on one scale."""
    rows, title = _rows(results), "Write outage in seconds"
    root = canvas(title, LABEL_WIDTH + PANEL_WIDTH * len(FAULTS), TOP + ROW_HEIGHT * len(rows) + 10)
    medians = {(key, fault): _median(own, fault, "outage") for key, own in rows.items() for fault in FAULTS}
    longest = max([1.0, *filter(None, medians.values())])
    add(root, "text", title, x=8, y=20, font_weight="bold")
    for column, fault in enumerate(FAULTS):
        add(root, "text", fault, x=LABEL_WIDTH + column * PANEL_WIDTH, y=TOP - 12, font_weight="bold")
    for number, key in enumerate(rows):
        top = TOP + number * ROW_HEIGHT
        add(root, "text", ", ".join(key), x=8, y=top + 13)
        for column, fault in enumerate(FAULTS):
            if (value := medians[key, fault]) is not None:
                left = LABEL_WIDTH + column * PANEL_WIDTH
                _bar(root, left, top, value / longest, f"{value:.1f}", peer=key[0].startswith("patroni"))
    return serialised(root)
