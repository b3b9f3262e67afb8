# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of the manual, as its pages have them."""

import re
import textwrap
from typing import Any

from .operations.playbooks import PROJECT

DOCS = PROJECT / "docs"


def blocks(page: str, language: str) -> list[str]:
    """Return the code blocks of a page, such as ``guides/backups.md``."""
    found = re.findall(rf"(?ms)^ *```{language}\n(.*?)^ *```", (DOCS / page).read_text(encoding="utf-8"))
    return [textwrap.dedent(block) for block in found]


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
