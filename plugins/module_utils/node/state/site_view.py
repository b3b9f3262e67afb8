# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what pgha-site has published on this node."""

from __future__ import annotations

import json
import time
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ...model.site import SiteView
from ...runtime import site_state
from ...runtime.site_state import Phase

PATH = Path("/run/pgha-site/view.json")
STALE_SECONDS = 30.0


def read(path: Path = PATH, directory: Path | None = None) -> dict[str, Any]:
    """Return a :class:`SiteView` as plain data; empty without a peer. The phase is the stored one, so never stale."""
    phase = site_state.read(directory).phase
    try:
        data = json.loads(path.read_text(encoding="utf-8"))
        view, fresh = SiteView.of(data), 0 <= time.monotonic() - data["at"] <= STALE_SECONDS
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        view, fresh = SiteView(source="the source"), False
    if fresh and view.phase is phase:
        return asdict(view)
    if phase is Phase.MANAGED:
        return {}
    problem = "" if fresh else "pgha-site publishes no state"
    return asdict(SiteView(phase, view.source, problem=problem))
