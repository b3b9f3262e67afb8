# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders a status as one HTML page."""

from __future__ import annotations

from ..common.text.html import page, section, table, tag
from ..model.findings import actions, problems, warnings
from . import text
from .report import Health, Status

_CLASSES = {Health.OK: "good", Health.DEGRADED: "warn"}


def as_html(status: Status, when: str) -> str:
    """Return the page.

    :param when: the time of the status, for display.
    """
    cluster = status.cluster
    pending = [f"{name}: {', '.join(settings)}" for name, settings in cluster.restart_pending.items()]
    return page(
        f"Status of {cluster.config.name}",
        tag("p", f"As of {when}. This page does not update itself.", class_="soft"),
        tag("p", text.headline(status), class_=f"verdict {_CLASSES.get(status.health, 'bad')}"),
        table(text.COLUMNS, (text.row(cluster, node) for node in cluster.nodes)),
        tag("ul", *(tag("li", line) for line in text.details(status))),
        *section("Problems", problems(status.findings)),
        *section("What to do", [tag("code", action) for action in actions(status.findings)]),
        *section("Warnings", warnings(status.findings)),
        *section("Pending restart", pending),
        *section("Failed resource actions", cluster.manager.failures),
    )
