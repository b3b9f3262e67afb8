# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The memory of a host, and its hardware UUID, which its BMC reports too."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from pathlib import Path

MEMORY_LIMITS = (Path("/sys/fs/cgroup/memory.max"), Path("/sys/fs/cgroup/memory/memory.limit_in_bytes"))
"""Of cgroups v2 and v1, as a container sees its own."""


def hardware(place: Path = Path("/sys/class/dmi/id/product_uuid")) -> str:
    """Return the hardware UUID in lower case; empty if it cannot be read."""
    try:
        return place.read_text(encoding="ascii").strip().lower()
    except OSError:
        return ""


def memory_bytes(limits: Iterable[Path] = MEMORY_LIMITS) -> int:
    """Return the memory of this node."""
    texts = (path.read_text(encoding="utf-8").strip() for path in limits if path.is_file())
    return min([os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE"), *map(int, filter(str.isdecimal, texts))])


def huge_page_bytes() -> int:
    """Return the memory that is reserved as huge pages."""
    found = re.search(r"Hugetlb: +(\d+)", Path("/proc/meminfo").read_text(encoding="utf-8"))
    return int(found[1]) * 1024 if found else 0
