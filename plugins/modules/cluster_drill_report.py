#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges a drill and writes its reports."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_drill_report
short_description: Judge a failover drill, and write its JSON and HTML reports
version_added: 0.2.0
description:
  - Runs on the controller. Writes C(drill-<cluster>-<UTC time>.json) and the same name with C(.html).
  - A drill that has not passed is a result, and not a failure of this module.
extends_documentation_fragment:
  - pgha.cluster.attributes.drill
  - pgha.cluster.attributes.internal
options:
  expected:
    description: As for M(pgha.cluster.cluster_status).
    type: dict
    required: true
  faults:
    description: The faults that were planned.
    type: list
    elements: str
    required: true
  figures:
    description: The last result of M(pgha.cluster.drill_traffic); empty if the traffic never ran.
    type: dict
    default: {}
  events:
    description: The events of all nodes, from M(pgha.cluster.drill_wait).
    type: list
    elements: dict
    default: []
  error:
    description: Why the drill was aborted; empty if it was not.
    type: str
    default: ""
  takeover:
    description: On a standby cluster, what its node has recorded. The report is then of that alone.
    type: dict
    version_added: 0.4.0
  directory:
    description: An existing directory that receives the files.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Write the reports
  pgha.cluster.cluster_drill_report:
    expected: "{{ pgha_config.expected }}"
    faults: [kill]
    figures: "{{ traffic.figures }}"
    directory: /tmp
"""

RETURN = r"""
report:
  description: The content of the JSON file.
  returned: success
  type: dict
  contains:
    cluster: {description: The name of the cluster., type: str}
    stack: {description: Its stack., type: str}
    mode: {description: Its replication mode., type: str}
    finished: {description: The end of the drill in ISO 8601., type: str}
    passed: {description: Every fault ran and the guarantees held., type: bool}
    problems: {description: Why it did not pass., type: list, elements: str}
    acknowledged: {description: The number of acknowledged commits., type: int}
    lost: {description: How many of them were lost; null if that could not be checked., type: int}
    takeover:
      description: On a standby cluster, the C(node), its C(lag_bytes) and C(lag_seconds), the C(takeover_seconds) until
        it had committed in all C(databases), and the C(return_seconds) until it followed again.
      type: dict
      version_added: 0.4.0
    faults:
      description: The faults that ran.
      type: list
      elements: dict
      contains:
        fault: {description: Its name in C(pgha_drill_faults)., type: str}
        node: {description: The node that it hit., type: str}
        started: {description: The Unix time just before it., type: float}
        seconds: {description: The time from then until the next fault or the end., type: float}
        primary_before: {description: The primary before it., type: str}
        primary_after: {description: The primary after it., type: str}
        rto_seconds: {description: The longest time between two acknowledged commits., type: float}
        rpo_commits: {description: The acknowledged commits that were lost., type: int}
        rpo_seconds: {description: The time that those commits span., type: float}
        marks:
          description: The seconds to C(detection), C(fencing), C(promotion) and C(rejoin), where they occurred.
          type: dict
        commits_per_second: {description: The rate in each half second., type: list, elements: float}
files:
  description: The paths of the JSON file and the HTML file.
  returned: success
  type: list
  elements: str
lines:
  description: The result as text.
  returned: success
  type: list
  elements: str
"""

import json
import time
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.drill import verdict
from ..module_utils.drill.html import as_html
from ..module_utils.site.takeover import Takeover
from ..module_utils.status.text import table


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Write the files and return the result."""
    now, about = time.gmtime(), {key: params["expected"][key] for key in ("cluster", "stack", "mode")}
    about["finished"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", now)
    if params.get("takeover"):
        takeover = Takeover(**params["takeover"])
        report, html, lines = takeover.report(about), takeover.as_html(about), takeover.lines()
    else:
        report = verdict.report(about, params["faults"], params["figures"], params["events"], params["error"])
        html, lines = as_html(report), [verdict.headline(report), *report["problems"][1:], ""]
        lines += table([verdict.COLUMNS, *map(verdict.row, report["faults"])])
    stem = Path(params["directory"]) / f"drill-{about['cluster']}-{time.strftime('%Y%m%dT%H%M%SZ', now)}"
    files = {f"{stem}.json": json.dumps(report, indent=2) + "\n", f"{stem}.html": html}
    for path, text in files.items():
        Path(path).write_text(text, encoding="utf-8")
    return {"changed": True, "report": report, "files": list(files), "lines": [*lines, "", *files]}


ARGUMENTS: dict[str, Any] = {
    "expected": {"type": "dict", "required": True},
    "faults": {"type": "list", "elements": "str", "required": True},
    "figures": {"type": "dict", "default": {}},
    "events": {"type": "list", "elements": "dict", "default": []},
    "error": {"type": "str", "default": ""},
    "takeover": {"type": "dict"},
    "directory": {"type": "path", "required": True},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params), supports_check_mode=False)


if __name__ == "__main__":
    main()
