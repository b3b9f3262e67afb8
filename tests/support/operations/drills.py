# SPDX-License-Identifier: GPL-3.0-or-later
"""What ``drill.yml`` writes."""

import json
from pathlib import Path
from typing import Any


def report_in(directory: Path) -> dict[str, Any]:
    """Return the JSON report of the one drill that wrote to ``directory``."""
    [path] = directory.glob("drill-*.json")
    report: dict[str, Any] = json.loads(path.read_text(encoding="utf-8"))
    return report
