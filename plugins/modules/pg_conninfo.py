#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes the timeouts of a standby's connection to its primary."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pg_conninfo
short_description: Change options in the primary_conninfo of a running standby
version_added: 0.2.0
description:
  - Rewrites C(primary_conninfo) in the file that sets it and reloads PostgreSQL. The WAL receiver reconnects; nothing
    restarts.
  - Changes nothing in a PostgreSQL that is stopped, starting, or a primary.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  data_directory:
    description: The data directory.
    type: path
    required: true
  socket_directory:
    description: The directory of the server's socket.
    type: path
    default: /var/run/postgresql
  port:
    description: The server's port.
    type: int
    default: 5432
  owner:
    description: The user to connect as when the task runs as C(root). Empty for the current user.
    type: str
    default: ""
  options:
    description: libpq parameters, as in a connection string. All others stay as they are.
    type: str
    required: true
  file:
    description: A file in which to store O(options) for the standby's next start.
    type: path
  only_longer:
    description: Change nothing where that would shorten the connection's C(wal_sender_timeout).
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Set the replication timeout of this standby to 9 s
  pgha.cluster.pg_conninfo:
    data_directory: /var/lib/postgresql/15/main
    owner: postgres
    options: tcp_user_timeout=13000 options=-cwal_sender_timeout=9000
"""

RETURN = r"""
reconnected:
  description: Whether the WAL receiver was made to reconnect.
  returned: success
  type: bool
"""

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.postgres import conninfo


def _work(module: AnsibleModule) -> dict[str, Any]:
    given = module.params
    how = {"only_longer": given["only_longer"], "check": module.check_mode}
    stored = bool(given["file"]) and conninfo.store(Path(given["file"]), given["options"], **how)
    reconnected = conninfo.apply(given, given["options"], **how)
    return {"changed": stored or reconnected, "reconnected": reconnected}


def main() -> None:
    """Entry point."""
    arguments = {
        "data_directory": {"type": "path", "required": True},
        "socket_directory": {"type": "path", "default": "/var/run/postgresql"},
        "port": {"type": "int", "default": 5432},
        "owner": {"type": "str", "default": ""},
        "options": {"type": "str", "required": True},
        "file": {"type": "path"},
        "only_longer": {"type": "bool", "default": False},
    }
    run_module(arguments, _work)


if __name__ == "__main__":
    main()
