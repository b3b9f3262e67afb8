# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plot of the write outages: a panel of bars for each fault, all on one scale."""

from collections.abc import Mapping
from xml.etree import ElementTree

LABEL_WIDTH, PANEL_WIDTH, BAR_WIDTH, ROW_HEIGHT, TOP = 150, 170, 125, 24, 60
OURS, PEER = "#2e86c1", "#e67e22"


def add(parent: ElementTree.Element, tag: str, text: str = "", **attributes: object) -> None:
    """Append an element; underscores in the names of attributes become hyphens."""
    named_as = {key.replace("_", "-"): str(value) for key, value in attributes.items()}
    ElementTree.SubElement(parent, tag, named_as).text = text or None


def canvas(title: str, width: int, height: int) -> ElementTree.Element:
    """Return an empty image."""
    root = ElementTree.Element(
        "svg",
        {
            "xmlns": "http://www.w3.org/2000/svg",
            "viewBox": f"0 0 {width} {height}",
            "font-family": "sans-serif",
            "font-size": "13",
            "fill": "#333333",
        },
    )
    add(root, "title", title)
    add(root, "rect", width=width, height=height, fill="white")
    return root


def serialised(root: ElementTree.Element) -> str:
    """Return the text of an image."""
    ElementTree.indent(root)
    return ElementTree.tostring(root, encoding="unicode", xml_declaration=False) + "\n"


def _bar(root: ElementTree.Element, left: int, top: int, share: float, text: str, *, peer: bool) -> None:
    width = round(max(1.0, share * BAR_WIDTH), 1)
    add(root, "rect", x=left, y=top, width=width, height=ROW_HEIGHT - 8, fill=PEER if peer else OURS)
    add(root, "text", text, x=left + width + 4, y=top + 13)


def drawn(medians: Mapping[tuple[str, str], float]) -> str:
    """Return the seconds by stack and fault as SVG."""
    stacks, faults = (list(dict.fromkeys(names)) for names in zip(*medians, strict=True))
    title, longest = "Write outage in seconds", max(1.0, *medians.values())
    root = canvas(title, LABEL_WIDTH + PANEL_WIDTH * len(faults), TOP + ROW_HEIGHT * len(stacks) + 10)
    add(root, "text", title, x=8, y=20, font_weight="bold")
    for column, fault in enumerate(faults):
        add(root, "text", fault, x=LABEL_WIDTH + column * PANEL_WIDTH, y=TOP - 12, font_weight="bold")
    for row, stack in enumerate(stacks):
        add(root, "text", stack.replace("`", ""), x=8, y=TOP + row * ROW_HEIGHT + 13)
    for (stack, fault), value in medians.items():
        left, top = LABEL_WIDTH + faults.index(fault) * PANEL_WIDTH, TOP + stacks.index(stack) * ROW_HEIGHT
        _bar(root, left, top, value / longest, f"{value:.1f}", peer="patroni" in stack)
    return serialised(root)
