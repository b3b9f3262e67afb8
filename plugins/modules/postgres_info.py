#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the state of a PostgreSQL server."""

from __future__ import annotations

DOCUMENTATION = r"""
module: postgres_info
short_description: Report the state of a PostgreSQL server, running or stopped
version_added: 0.1.0
description:
  - Queries a running server over its socket, and reads the control data of a stopped one.
  - A stopped, missing or unresponsive server is a result, not a failure.
  - Run it as PostgreSQL's operating system user, so that no password is needed.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.instance
options:
  owner:
    description:
      - The operating system user and role to connect as when the task runs as C(root). The user need not exist before
        PostgreSQL is installed. Empty for the current user.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Get the state of PostgreSQL
  pgha.cluster.postgres_info:
    data_directory: /var/lib/postgresql/15/main
    bin_directory: /usr/lib/postgresql/15/bin
  become: true
  become_user: postgres
  register: observed
"""

RETURN = r"""
postgres:
  description: The server's state. Values that cannot be determined are V(null).
  returned: always
  type: dict
  contains:
    running:
      description: Whether a postmaster runs in the data directory.
      type: bool
    role:
      description: V(primary), V(standby), V(stopped), V(not answering) or, without data, V(none).
      type: str
    accepts_writes:
      description: Whether it is a primary that is not read-only by default.
      type: bool
    in_recovery:
      description: Whether it is in recovery.
      type: bool
    system_identifier:
      description: The database system identifier.
      type: str
    version:
      description: PostgreSQL's major version.
      type: int
    timeline:
      description: The timeline that it writes or replays.
      type: int
    lsn:
      description: The end of its WAL. If RV(postgres.wal) is null, this is a lower bound.
      type: str
      sample: 16/B374D848
    wal:
      description:
        - The C(timeline), its C(history) and the C(end) of the WAL; null if the WAL cannot be read.
        - For a server that is neither primary nor streaming also C(last_commit), if there is one after
          C(searched_from).
      type: dict
    receive_lsn:
      description: On a standby, how far it has received.
      type: str
    replay_lsn:
      description: On a standby, how far it has replayed.
      type: str
    lag_bytes:
      description: On a standby, the WAL received but not yet replayed. For the total lag see the primary's replicas.
      type: int
    lag_seconds:
      description: On a streaming standby with WAL left to replay, the age of the last replayed commit.
      type: float
    age_seconds:
      description:
        - The age of its last known commit or checkpoint; zero on a primary. On an idle cluster it grows although no
          WAL is missing.
      type: float
    sync_state:
      description: Always V(null), because only the primary knows it. See the primary's replicas.
      type: str
    streaming:
      description: Whether it is streaming WAL from another server.
      type: bool
    upstream:
      description: The host that it streams from.
      type: str
    synchronous_standby_names:
      description: The setting of that name.
      type: str
    settings:
      description: The settings that replication depends on.
      type: dict
    configured:
      description:
        - The values from configuration files, roles and databases, each with C(name), C(value), C(sources),
          C(deployed) and an C(origin) of V(deploy), V(system), V(file) or V(catalog). Most strings are shown as V(...).
      type: list
      elements: dict
    stored:
      description: The replication C(slots) on disk, and the number of C(origins) and of C(prepared) transactions.
      type: dict
    unarchived:
      description: On a standby with C(archive_mode=on), the WAL files that it did not archive while it was primary.
      type: int
    replicas:
      description: The replication clients of this server. Lag is relative to this server's current WAL position.
      type: list
      elements: dict
      sample:
        - {"name": "n2", "address": "10.0.1.12", "sync_state": "sync", "lag_bytes": 0, "lag_seconds": 0.1}
    slots:
      description: The replication slots and the WAL that each retains.
      type: list
      elements: dict
      sample: [{"name": "pgha_n2", "active": true, "wal_status": "reserved", "retained_bytes": 0}]
    longest_transaction_seconds:
      description: The age of the oldest client transaction; V(null) if the server is not running.
      type: float
    backups:
      description: The number of base backups in progress; V(null) if the server is not running.
      type: int
    restart_pending:
      description:
        - The changes that need a restart. These are setting names, C(an update of its programs) and
          C(an update of libraries that it uses).
      type: list
      elements: str
    restart_lowers:
      description:
        - The pending settings that a restart would lower, and that must be at least as high on a standby as in the WAL
          that it replays.
      type: list
      elements: str
    reload_pending:
      description: Whether a configuration file has changed since the last reload.
      type: bool
    archive_waits:
      description:
        - The number of WAL files waiting while archiving fails or has stalled for five minutes; otherwise zero.
          They accumulate until the disk is full.
      type: int
    control:
      description:
        - The control data, also of a stopped server. Its C(settings) are the values that the WAL was written with; a
          standby with lower values does not start.
      type: dict
      sample:
        state: shut down
        timeline: 3
        checkpoint_lsn: 0/5000028
        redo_lsn: 0/5000028
        wal_level: replica
        settings: {"max_connections": 200, "max_wal_senders": 10}
    altered:
      description: The settings made with C(ALTER SYSTEM), which override every configuration file.
      type: list
      elements: str
    room:
      description: The file systems that hold its data, its WAL and its tablespaces, each once.
      type: list
      elements: dict
      sample: [{"directory": /var/lib/postgresql/15/main, "bytes": 107374182400, "free_bytes": 53687091200}]
    elsewhere:
      description: The data directory of another running PostgreSQL that uses the port; otherwise empty.
      type: str
    problem:
      description: Why the server cannot be queried or started; otherwise empty.
      type: str
"""


from ..module_utils.common.boundary import run_module
from ..module_utils.postgres.info import ARGUMENTS, observe_params


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: {"changed": False, "postgres": observe_params(module.params)})


if __name__ == "__main__":
    main()
