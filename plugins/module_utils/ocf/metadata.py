# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The resource agent's answer to ``meta-data``."""

from __future__ import annotations

from .settings import REQUIRED

PARAMETERS = {
    "pgdata": "The data directory",
    "config": "The path of postgresql.conf",
    "logfile": "The server log",
    "pgport": "The port",
    "socketdir": "The directory of the Unix socket",
    "tmpdir": "The directory of PGSQL.lock and of the replication settings",
    "settings": "The file with the nodes, their priorities and the replication mode",
}
INFORMATIONAL = (
    "rep_mode node_list master_ip repuser primary_conninfo_opt replication_slot_name restart_on_promote pgdb pgctl psql"
)
"""The CIB of a running cluster has these. The values in effect are those of the settings file."""
ACTIONS = (
    'name="start" timeout="120s"',
    'name="stop" timeout="120s"',
    'name="promote" timeout="14400s"',
    'name="demote" timeout="120s"',
    'name="notify" timeout="90s"',
    'name="monitor" timeout="30s" interval="11s" depth="0"',
    'name="monitor" timeout="30s" interval="10s" depth="0" role="Promoted"',
    'name="validate-all" timeout="20s"',
    'name="meta-data" timeout="20s"',
)


def _described(text: str) -> str:
    return f'<longdesc lang="en">{text}.</longdesc><shortdesc lang="en">{text}</shortdesc>'


def text() -> str:
    """Return the XML."""
    described = PARAMETERS | dict.fromkeys(INFORMATIONAL.split(), "Accepted, and not used")
    parameters = (
        f'<parameter name="{name}" required="{int(name in REQUIRED)}">{_described(what)}'
        '<content type="string"/></parameter>'
        for name, what in described.items()
    )
    lines = (
        '<?xml version="1.0"?>',
        '<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">',
        '<resource-agent name="pgsql" version="1.0">',
        "<version>1.1</version>",
        _described("PostgreSQL with streaming replication, as deployed by pgha.cluster"),
        "<parameters>",
        *parameters,
        "</parameters>",
        "<actions>",
        *(f"<action {action}/>" for action in ACTIONS),
        "</actions>",
        "</resource-agent>",
    )
    return "\n".join(lines) + "\n"
