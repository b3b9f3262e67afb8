#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits while a standby works off its backlog of WAL."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pg_standby_wait
short_description: Wait while a standby catches up with the primary
version_added: 0.3.0
description:
  - Waits until the local standby streams and has received all but 16 MB of the primary's WAL. There is no time limit
    while it advances, because the backlog after the clone of a large, busy database can take hours.
  - A standby that is stopped or does not advance is a result, not a failure.
  - Run it as PostgreSQL's operating system user, so that no password is needed.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
  - pgha.cluster.instance
options:
  patience:
    description: The seconds without progress after which it returns.
    type: float
    default: 120
"""

EXAMPLES = r"""
- name: Wait while the standby catches up
  pgha.cluster.pg_standby_wait:
    data_directory: /var/lib/postgresql/15/main
    bin_directory: /usr/lib/postgresql/15/bin
  become: true
  become_user: postgres
"""

RETURN = r"""
caught_up:
  description: V(false) if the standby has not advanced for O(patience) seconds.
  returned: success
  type: bool
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.postgres.gateway import SUPERUSER
from ..module_utils.postgres.rebuild.standby_progress import follow, poll


def work(given: Mapping[str, Any]) -> dict[str, Any]:
    """Follow the standby."""
    data, binaries = Path(given["data_directory"]), Path(given["bin_directory"])
    login = {"host": given["socket_directory"], "port": given["port"], "user": SUPERUSER}
    return {"changed": False, "caught_up": follow(lambda: poll(data, binaries, login), given["patience"])}


def main() -> None:
    """Entry point."""
    spec = {
        "data_directory": {"type": "path", "required": True},
        "bin_directory": {"type": "path", "required": True},
        "socket_directory": {"type": "path", "default": "/var/run/postgresql"},
        "port": {"type": "int", "default": 5432},
        "patience": {"type": "float", "default": 120},
    }
    run_module(spec, lambda module: work(module.params))


if __name__ == "__main__":
    main()
