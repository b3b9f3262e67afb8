# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the report of a drill as one HTML page, with a plot for each fault.

Pure.
"""

from __future__ import annotations

import math
import xml.etree.ElementTree as ET
from collections.abc import Iterator

from ..common.text.html import page, section, table, tag
from .faults import BY_CODE
from .measure import BIN_SECONDS
from .verdict import COLUMNS, Data, headline, row

WIDTH, LEFT, RIGHT = 960, 44, 16
TOP, BOTTOM, HEIGHT = 38, 108, 130
LINE, AREA, AXIS, SOFT = "#2462b0", "#dce9f8", "#d9dee5", "#5a6675"
COLOURS = {"detection": "#8f5a00", "fencing": "#b3261e", "promotion": "#6b3fa0", "rejoin": "#17703a"}
LABEL_WIDTH = 104
METHOD = (
    "One client committed a row at a time through the write VIP, or without one on the node that took writes,"
    " and every node was asked five times a second whether "
    "it accepts writes. RTO is the longest time between two acknowledged commits. Each plot starts a moment before its "
    "fault. The marks come from the nodes' event logs, and so depend on their clocks."
)


def _tick_seconds(seconds: float) -> int:
    return next((step for step in (1, 2, 5, 10, 20, 30, 60, 120, 300) if seconds / step <= 12), 60 * int(seconds / 600))


def _marks(fault: Data, scale: float) -> Iterator[ET.Element]:
    """Draw each mark, with its label in the first of two rows that has room."""
    free = [0.0, 0.0]
    for name, at in sorted(fault["marks"].items(), key=lambda pair: pair[1]):
        x = LEFT + at * scale
        start = min(x + 4, WIDTH - LABEL_WIDTH)
        line = next((number for number, edge in enumerate(free) if edge <= start), free.index(min(free)))
        start = max(start, free[line])
        free[line], y = start + LABEL_WIDTH, 13 + 15 * line
        yield tag(
            "line", x1=f"{x:.1f}", x2=f"{x:.1f}", y1=y - 9, y2=BOTTOM, stroke=COLOURS[name], stroke_dasharray="3 2"
        )
        halo = {"stroke": "#fff", "stroke_width": 4, "paint_order": "stroke"}
        yield tag("text", f"{name} {at:.1f} s", x=f"{start:.1f}", y=y, fill=COLOURS[name], **halo)


def plot(fault: Data, highest: int) -> ET.Element:
    """Return the commits per second during one fault.

    :param highest: the top of the axis, the same for all plots.
    """
    seconds, rates = max(fault["seconds"], 1.0), fault["commits_per_second"]
    scale = (WIDTH - LEFT - RIGHT) / seconds
    steps = " ".join(
        f"V{BOTTOM - rate / highest * (BOTTOM - TOP):.1f} H{LEFT + (number + 1) * BIN_SECONDS * scale:.1f}"
        for number, rate in enumerate(rates)
    )
    parts = [tag("path", d=f"M{LEFT} {BOTTOM} {steps} V{BOTTOM}", fill=AREA, stroke=LINE)]
    for value, y in ((0, BOTTOM), (highest, TOP)):
        parts.insert(0, tag("line", x1=LEFT, x2=WIDTH - RIGHT, y1=y, y2=y, stroke=AXIS))
        parts.append(tag("text", f"{value}/s", x=LEFT - 6, y=y + 4, text_anchor="end", fill=SOFT))
    for tick in range(0, int(seconds) + 1, _tick_seconds(seconds)):
        parts.append(
            tag("text", f"{tick} s", x=f"{LEFT + tick * scale:.1f}", y=BOTTOM + 19, text_anchor="middle", fill=SOFT)
        )
    label = f"Commits per second; the longest write outage was {fault['rto_seconds']} s"
    return tag("svg", *parts, *_marks(fault, scale), viewBox=f"0 0 {WIDTH} {HEIGHT}", role="img", aria_label=label)


def as_html(data: Data) -> str:
    """Return the page."""
    faults = data["faults"]
    highest = 10 * math.ceil(max((rate for one in faults for rate in one["commits_per_second"]), default=0) / 10) or 10
    plots = [
        part
        for one in faults
        for part in (
            tag("h2", f"{BY_CODE[one['fault']].title} ({one['node']}): commits per second"),
            plot(one, highest),
        )
    ]
    return page(
        f"Failover drill of {data['cluster']}",
        tag("p", f"Stack {data['stack']}, mode {data['mode']}. Finished {data['finished']}.", class_="soft"),
        tag("p", headline(data), class_=f"verdict {'good' if data['passed'] else 'bad'}"),
        *section("Further problems", data["problems"][1:]),
        table(COLUMNS, map(row, faults)),
        *plots,
        tag("h2", "Method"),
        tag("p", METHOD, class_="soft"),
    )
