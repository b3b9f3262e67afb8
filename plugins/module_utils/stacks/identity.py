# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads which cluster a host belongs to, and its secrets."""

from __future__ import annotations

import json
from dataclasses import asdict

from ..common.calls import Result, reads
from ..common.unknown import Unknown
from ..postgres.instance import PASSWORD_FILE
from .installed import Host


def result_of(host: Host) -> Result:
    """Return an error as a value, because ``no_log`` would hide a failure's message."""
    found = host.read()
    return {"unknown": found.reason} if isinstance(found, Unknown) else {"installed": json.dumps(asdict(found))}


@reads
def read(cluster: str, *, node: bool, password_file: str = PASSWORD_FILE) -> Result:
    """Return what a host has of the cluster. That includes its secrets, so call it with no_log."""
    return result_of(Host(cluster, node, password_file))
