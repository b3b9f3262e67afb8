# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens a page in headless Chromium, and reports what it shows."""

import html
import json
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import pytest

# Appended to a copy of the page. It runs after the layout, and leaves its result in the DOM.
PROBE = """
<script>
const boxes = svg => [...svg.querySelectorAll("text")].map(one => [one.textContent, one.getBoundingClientRect()]);
const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom - 2 && b.top < a.bottom - 2;
const plots = [...document.querySelectorAll("svg")];
const result = {
  text: document.body.innerText,
  title: document.title,
  plots: plots.length,
  scripts: document.scripts.length - 1,
  external: document.querySelectorAll("[src], [href]").length + performance.getEntriesByType("resource").length,
  wider: document.documentElement.scrollWidth > document.documentElement.clientWidth,
  overlaps: plots.flatMap(svg => boxes(svg).flatMap(([name, box], index, all) =>
    all.slice(index + 1).filter(([, other]) => meet(box, other)).map(([other]) => name + " / " + other))),
  clipped: plots.flatMap(svg => boxes(svg).filter(([, box]) =>
    box.right > svg.getBoundingClientRect().right + 1 || box.left < svg.getBoundingClientRect().left - 1)),
};
document.body.textContent = "RESULT" + JSON.stringify(result) + "RESULT";
</script>
"""
QUIET = ("--disable-quic", "--disable-background-networking", "--disable-component-update", "--disable-sync")


def shown(page: Path, width: int = 1100) -> dict[str, Any]:
    """Return the visible text of a page and the facts about its layout; fail if the layout is broken."""
    program = shutil.which("chromium")
    if program is None:
        pytest.skip("NOT RUN: needs the package chromium (tools/prerequisites)")
    with tempfile.TemporaryDirectory() as directory:
        copy = Path(directory) / "page.html"
        copy.write_text(page.read_text(encoding="utf-8") + PROBE, encoding="utf-8")
        argv = [
            program,
            "--headless",
            "--disable-gpu",
            "--no-first-run",
            *QUIET,
            f"--user-data-dir={directory}/profile",
        ]
        argv += ["--no-sandbox"] * (os.geteuid() == 0) + [f"--window-size={width},900", "--dump-dom", copy.as_uri()]
        output = subprocess.run(argv, capture_output=True, text=True, timeout=300, check=True).stdout
    found = re.search(r"RESULT(.*)RESULT", output, re.DOTALL)
    assert found, output[-2000:]
    result = json.loads(html.unescape(found[1]))
    assert not any(result[key] for key in ("scripts", "external", "wider", "overlaps", "clipped")), result
    return result
