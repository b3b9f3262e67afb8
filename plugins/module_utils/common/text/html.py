# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds self-contained HTML pages as element trees, so that text is always escaped.

Pure.
"""

from __future__ import annotations

import xml.etree.ElementTree as ET
from collections.abc import Iterable, Sequence

STYLE = """
:root { color-scheme: light; --ink: #1c2430; --soft: #5a6675; --rule: #d9dee5; --good: #17703a; --warn: #8f5a00;
        --bad: #b3261e; }
body { font: 15px/1.5 system-ui, sans-serif; color: var(--ink); background: #fff; max-width: 62rem; margin: 2rem auto;
       padding: 0 1rem; overflow-wrap: break-word; }
h1 { font-size: 1.5rem; margin: 0; } h2 { font-size: 1.1rem; margin: 1.6rem 0 .3rem; }
p { margin: .3rem 0; } .soft { color: var(--soft); }
.verdict { font-size: 1.1rem; font-weight: 600; margin: 1rem 0; padding: .7rem 1rem; border-left: 6px solid; }
.good { color: var(--good); background: #eaf6ee; } .warn { color: var(--warn); background: #fdf4e1; }
.bad { color: var(--bad); background: #fcebea; }
.scroll { overflow-x: auto; } table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th, td { text-align: left; padding: .35rem .8rem .35rem 0; border-bottom: 1px solid var(--rule); vertical-align: top; }
th { color: var(--soft); font-weight: 600; } code { font-size: .9em; overflow-wrap: anywhere; }
svg { width: 100%; height: auto; font-size: 12px; }
"""


def tag(name: str, *content: ET.Element | str, **attributes: object) -> ET.Element:
    """Return an element. In the name of an attribute, ``_`` stands for ``-``, and a trailing one is dropped."""
    element = ET.Element(name, {key.rstrip("_").replace("_", "-"): str(value) for key, value in attributes.items()})
    for part in content:
        if not isinstance(part, str):
            element.append(part)
        elif len(element):
            element[-1].tail = (element[-1].tail or "") + part
        else:
            element.text = (element.text or "") + part
    return element


def table(header: Sequence[str], rows: Iterable[Sequence[ET.Element | str]]) -> ET.Element:
    """Return a table that scrolls sideways on a narrow screen."""
    head = tag("thead", tag("tr", *(tag("th", name, scope="col") for name in header)))
    body = tag("tbody", *(tag("tr", *(tag("td", cell) for cell in row)) for row in rows))
    return tag("div", tag("table", head, body), class_="scroll")


def section(title: str, items: Sequence[ET.Element | str]) -> list[ET.Element]:
    """Return a heading and a list; nothing if there are no items."""
    return [tag("h2", title), tag("ul", *(tag("li", item) for item in items))] if items else []


def page(title: str, *body: ET.Element) -> str:
    """Return a complete page that loads nothing and runs no script."""
    head = tag(
        "head",
        tag("meta", charset="utf-8"),
        ET.Element("meta", name="viewport", content="width=device-width, initial-scale=1"),
        tag("title", title),
        tag("style", STYLE),
    )
    root = tag("html", head, tag("body", tag("h1", title), *body), lang="en")
    return f"<!DOCTYPE html>\n{ET.tostring(root, encoding='unicode', method='html')}\n"
