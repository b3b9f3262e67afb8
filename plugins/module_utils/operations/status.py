# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of ``status.yml``, with which every operation ends."""

from __future__ import annotations

import json
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ..common.calls import Result, reads
from ..common.text import status_query
from ..model.findings import actions, problems, warnings
from ..model.replica import ReplicaView
from ..stacks.registry import collect, config_of, read_cluster
from ..status.harm import harm
from ..status.html import as_html
from ..status.json_report import as_json
from ..status.report import Health, Status, assess, with_replicas
from ..status.text import lines


def _levels(status: Status) -> list[str]:
    """Return the values of ``pgha_status_fail_on`` at which this status fails."""
    if status.health is Health.OK:
        return ["warning"] if warnings(status.findings) else []
    return ["warning", "degraded"] if status.health is Health.DEGRADED else ["warning", "degraded", "down"]


@reads
def report(
    observed: list[dict[str, Any]],
    expected: dict[str, Any],
    *,
    replicas: dict[str, Any] | None = None,
    found: dict[str, Any] | None = None,
    hba_bypasses: Sequence[str] = (),
    accept_hba_bypass: bool = False,
    path: str = "",
    html: str = "",
    query: str = "",
) -> Result:
    """Return the status as data and as text, and as ``harm`` what is worse than the playbook has ``found`` it.

    :param expected: ``pgha_config.expected``.
    :param path: a file that receives the JSON, also in check mode.
    :param html: one that receives the page.
    :param query: a JMESPath expression, whose result is the ``answer``.
    """
    config = config_of({**expected, "hba_bypasses": hba_bypasses, "accept_hba_bypass": accept_hba_bypass})
    views = [
        ReplicaView.of(view) if view else ReplicaView(name, problem="it is unreachable over SSH")
        for name, view in (replicas or {}).items()
    ]
    status = with_replicas(assess(read_cluster(observed, config)), views)
    document = as_json(status)
    if path:
        Path(path).expanduser().write_text(json.dumps(document, indent=2) + "\n", encoding="utf-8")
    if html:
        page = as_html(status, time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime()))
        Path(html).expanduser().write_text(page, encoding="utf-8")
    worse = []
    if found and any(found.values()):
        before = collect(expected["stack"], found)
        worse = harm(assess(read_cluster(before, config)), status)
    return {
        "report": document,
        "lines": lines(status),
        "levels": _levels(status),
        "harm": [*problems(worse), *(f"Next: {action}" for action in actions(worse))],
        "answer": status_query.query(document, query) if query else "",
    }
