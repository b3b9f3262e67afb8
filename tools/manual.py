# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make docs`: build the manual into build/docs/html, offline, and fail on any broken link or anchor.

The pages are plain Markdown, so that they also read well on a git forge. They are copied into a staging directory with
their relative paths, and only the copies get Sphinx's tables of contents.
"""

import re
import shutil
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
BUILD = ROOT / "build" / "docs"
CONFIGURATION = ROOT / "docs" / "site"
PAGES = ("*.md", "*.rst", "docs/**/*.md", "roles/*/README.md", "tests/lab/roles/*/README.md")

NAVIGATION = {
    "From set-up to night shift": [
        "docs/choosing-a-stack",
        "docs/limits",
        "docs/tutorial",
        "docs/guides/databases",
        "docs/guides/drivers",
        "docs/guides/backups",
        "docs/guides/monitoring",
        "docs/guides/alerts",
        "docs/guides/drill",
        "docs/guides/settings",
        "docs/guides/rolling-restart",
        "docs/runbooks/on_call",
    ],
    "Other tasks": ["docs/guides/README", "docs/runbooks/README"],
    "Background": ["docs/architecture", "docs/benchmarks", "docs/fault-matrix"],
    "Look-up": ["docs/reference/README", "Plugins <collection/index>", "docs/glossary", "Changelog <CHANGELOG>"],
    "For contributors": [
        "CONTRIBUTING",
        "docs/testing",
        "tests/lab/roles/lab/README",
        "docs/stack-operations",
        "docs/adr/README",
    ],
}
"""The top level of the site. A directory's README adds the pages that its tables link to."""

_LINK = re.compile(r"\]\((?![a-z]+:)([^)#]+)[^)]*\)")


def links(text: str) -> list[str]:
    """Return the relative link targets in Markdown text, without anchors or duplicates."""
    return list(dict.fromkeys(_LINK.findall(text)))


def toctree(entries: Iterable[str], caption: str = "") -> str:
    """Return a table of contents that appears only in the sidebar."""
    options = [":hidden:", *([f":caption: {caption}"] if caption else [])]
    return "\n".join(["", "```{toctree}", *options, "", *entries, "```", ""])


def children(index: str) -> list[str]:
    """Return the pages of a section: those linked from the first two columns of its index tables."""
    cells = [cell for row in index.splitlines() if row.startswith("|") for cell in row.split("|")[1:3]]
    return links("\n".join(cell for cell in cells if re.fullmatch(r" \[[^]]+\]\([^)]+\) ", cell)))


def stage(root: Path, source: Path) -> None:
    """Copy the pages, and the other files that they link to, and add the navigation."""
    pages = [page for pattern in PAGES for page in root.glob(pattern)]
    for page in pages:
        name, text = page.relative_to(root), page.read_text(encoding="utf-8")
        for target in links(text):
            linked = (page.parent / target).resolve()
            if linked.is_file() and linked not in pages:
                copy = source / linked.relative_to(root)
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(linked, copy)
        if name == Path("README.md"):
            name = Path("index.md")
            text += "".join(toctree(entries, caption) for caption, entries in NAVIGATION.items())
        elif name.match("docs/*/README.md"):
            text += toctree(children(text))
        elif name == Path("docs/adr/template.md"):
            text = "---\norphan: true\n---\n" + text
        (source / name).parent.mkdir(parents=True, exist_ok=True)
        (source / name).write_text(text, encoding="utf-8")


def render_plugins(destination: Path) -> int:
    """Write the documentation of the modules, filters, callbacks and roles as reStructuredText."""
    # antsibull-docs refuses a directory that other users can write to.
    destination.mkdir(mode=0o755)
    options = ["--use-current", "--squash-hierarchy", "--fail-on-error", "--no-indexes"]
    command = ["antsibull-docs", "collection", *options, "--dest-dir", str(destination), "pgha.cluster"]
    return subprocess.run(command, check=False).returncode


def render_site(source: Path, output: Path) -> int:
    """Run Sphinx. Warnings are errors."""
    options = ["--quiet", "--fail-on-warning", "--conf-dir", str(CONFIGURATION)]
    command = [sys.executable, "-m", "sphinx", *options, "--doctree-dir", str(output.parent / "doctrees")]
    return subprocess.run([*command, str(source), str(output)], check=False).returncode


def main() -> int:
    """Build the site from scratch, because Sphinx repeats no warning for an unchanged page."""
    if BUILD.exists():
        shutil.rmtree(BUILD)
    source, output = BUILD / "source", BUILD / "html"
    stage(ROOT, source)
    status = render_plugins(source / "collection") or render_site(source, output)
    if status == 0:
        print(f"The manual is at {(output / 'index.html').relative_to(ROOT)}")
    return status


if __name__ == "__main__":
    sys.exit(main())
