# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The site build accepts correct pages and fails on broken ones. These tests run Sphinx on a small tree."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tools import manual

INDEX = "# Guides\n\n| Guide | Contents |\n|---|---|\n| [One](one.md) | see [the example](../../example.yml) |\n"


def build(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, pages: dict[str, str]) -> int:
    monkeypatch.setattr(manual, "NAVIGATION", {"Operation": ["docs/guides/README"]})
    tree = {
        "README.md": "# Title\n\n[Rules](docs/guides/one.md#pg_hbaconf-rules)\n",
        "example.yml": "---\n",
        "docs/guides/README.md": INDEX,
        "docs/guides/one.md": "# One\n\n## pg_hba.conf rules\n",
    }
    for name, text in (tree | pages).items():
        path = tmp_path / "root" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    manual.stage(tmp_path / "root", tmp_path / "source")
    return manual.render_site(tmp_path / "source", tmp_path / "html")


@pytest.mark.slow
def test_correct_pages_build(tmp_path, monkeypatch):
    assert build(tmp_path, monkeypatch, {}) == 0
    assert 'href="docs/guides/one.html#pg-hba-conf-rules"' in (tmp_path / "html/index.html").read_text(encoding="utf-8")


@pytest.mark.slow
def test_broken_links_and_unlisted_pages_fail_the_build(tmp_path, monkeypatch, capfd):
    pages = {
        "README.md": "# Title\n\n[a](docs/guides/one.md#no-such-anchor) [b](docs/no-such-page.md)\n",
        "docs/guides/unlisted.md": "# Unlisted\n",
    }
    assert build(tmp_path, monkeypatch, pages) != 0
    errors = capfd.readouterr().err
    assert "no-such-anchor" in errors
    assert "no-such-page" in errors
    assert "unlisted.md" in errors
