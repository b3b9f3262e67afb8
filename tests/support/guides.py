# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of the manual, as its pages have them.

Give ``blocks`` and ``example`` literal arguments: tests/meta reads those to find the examples that no test uses.
"""

import re
import textwrap
from collections.abc import Mapping
from typing import Any

from .operations.playbooks import PROJECT

DOCS = PROJECT / "docs"
PAGES = sorted(str(path.relative_to(DOCS)) for path in DOCS.glob("guides/*.md"))


def blocks(page: str, language: str = r"\w*") -> list[str]:
    """Return the code blocks of a page, such as ``guides/backups.md``."""
    found = re.findall(r"(?ms)^ *```(\w*)\n(.*?)^ *```", (DOCS / page).read_text(encoding="utf-8"))
    return [textwrap.dedent(block) for its, block in found if re.fullmatch(language, its)]


def example(page: str, mark: str, replacements: Mapping[str, object] | None = None) -> str:
    """Return the one block of a page that contains ``mark``, with the names that its reader would replace."""
    found = [block for block in blocks(page) if mark in block]
    assert len(found) == 1, f"{page} has {len(found)} examples with {mark!r}"
    text = found[0]
    for old, new in (replacements or {}).items():
        assert old in text, f"the example of {page} has no {old!r}"
        text = text.replace(old, str(new))
    return text


def merged(present: Any, added: Any) -> Any:
    """Add an example to an inventory as its reader does: lists grow, and entries with one name become one."""
    if isinstance(present, dict) and isinstance(added, dict):
        return present | {key: merged(present.get(key), value) for key, value in added.items()}
    if isinstance(present, list) and isinstance(added, list):
        by_name: dict[str, Any] = {}
        for entry in present + added:
            name = str(entry.get("name", entry) if isinstance(entry, dict) else entry)
            by_name[name] = merged(by_name.get(name), entry)
        return list(by_name.values())
    return added
