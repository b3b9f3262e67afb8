# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the cluster's addresses are, and whether clients find anybody there.

Pure.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..model.cluster import Expected, Report, Seen
from ..stacks.advice import advice_of


def judge_addresses(report: Report, servers: Sequence[Seen], expected: Expected) -> dict[str, dict[str, Any]]:
    """Return who holds each address, and add what is wrong with it."""
    holders: dict[str, dict[str, Any]] = {
        kind: {"address": one, "holders": [server.name for server in servers if one in server.addresses]}
        for kind, one in expected.virtual.items()
    }
    nobody = "no server" if all(server.reached for server in servers) else "no server that answers"
    for kind, held in holders.items():
        if len(held["holders"]) != 1:
            primary = next((server.name for server in servers if server.role == "primary"), "")
            step = advice_of(expected.stack).address.format(name=primary, kind=kind) if primary else ""
            report.add(
                f"the {kind} address {held['address']} is on {' and '.join(held['holders']) or nobody}",
                "" if held["holders"] else step,
            )
        for server in servers:
            if held["address"] in server.unheard:
                report.add(
                    f"PostgreSQL on {server.name} does not listen on the {kind} address {held['address']}: clients are "
                    "refused there",
                    f"SHOW listen_addresses on {server.name}; take it out of pgha_postgresql_settings and run "
                    f"{expected.command}deploy.yml, or ALTER SYSTEM RESET it; then "
                    f"{expected.command}rolling_restart.yml",
                )
    return holders


def reachable(servers: Sequence[Seen], expected: Expected) -> bool:
    """Return whether clients may find the primary; a server that is silent may hold the address."""
    write = expected.virtual.get("write")
    if any(write in server.unheard for server in servers):
        return False
    return not write or any(write in server.addresses or not server.reached for server in servers)
