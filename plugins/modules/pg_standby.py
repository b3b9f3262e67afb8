#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns a data directory into a standby of the primary, by the cheapest safe method."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pg_standby
short_description: Turn a data directory into a standby, with pg_rewind or a clone
version_added: 0.1.0
description:
  - Leaves the directory unchanged if control data, WAL and timeline history prove that it can stream from the primary.
  - Otherwise runs C(pg_rewind), whose cost depends on the changes since the divergence point, not on the database size.
    First it verifies that both servers have identical WAL before that point and that the WAL after it is still
    available. It runs crash recovery without recycling WAL that C(pg_rewind) needs, and saves the diverged WAL in
    C(<data_directory>.pgha-diverged-<UTC time>).
  - Clones like M(pgha.cluster.pg_basebackup) if a rewind is impossible, not provably safe, or fails. A directory in
    which C(pg_rewind) was interrupted is never used again; the next run clones.
  - A rewind requires data checksums or C(wal_log_hints), and a O(catalog_user) that is a member of C(pg_checkpoint) and
    has the privileges listed in the documentation of C(pg_rewind).
  - The cluster manager, not this module, starts PostgreSQL and sets its upstream server.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.standby
options:
  wait:
    description:
      - With a number of seconds, the work runs detached and survives a lost connection. Each call waits about that
        long, so repeat it until RV(finished) is true. A later run with the same options takes the work over.
    type: float
    default: 0
    version_added: 0.3.0
  token:
    description: A value of this run alone. The failure of a job that only an earlier run has followed is not reported.
    type: str
    default: ""
    version_added: 0.3.0
  config_file:
    description: The path of C(postgresql.conf), if it is outside the data directory.
    type: path
  backups_of:
    description:
      - The name of a cluster. A clone is then restored from its backup repository instead of copied from the primary.
      - Only the files that differ from the old data are fetched.
    type: str
    default: ""
    version_added: 0.2.0
  wal_of:
    description:
      - The name of a cluster. WAL that the primary has removed then comes from its backup repository, and does not
        force a clone. Once the standby runs, the node's service C(pgha-catch-up) fetches it.
      - It has no effect on a node without the backups of that cluster, or without that service.
    type: str
    default: ""
    version_added: 0.3.0
"""

EXAMPLES = r"""
- name: Turn the old primary into a standby
  pgha.cluster.pg_standby:
    data_directory: /var/lib/postgresql/15/main
    bin_directory: /usr/lib/postgresql/15/bin
    config_file: /etc/postgresql/15/main/postgresql.conf
    host: 10.0.1.100
    user: pgha_replication
    catalog_user: pgha_rewind
    slot: pgha_n2
    sslrootcert: /etc/postgresql/15/main/pgha-ca.crt
  become: true
  become_user: postgres
"""

RETURN = r"""
finished:
  description: Whether the work has ended. Until then only this and RV(progress) are returned.
  returned: with O(wait)
  type: bool
  version_added: 0.3.0
progress:
  description: The last line of the copy's output.
  returned: while detached work runs
  type: str
  version_added: 0.3.0
decision:
  description:
    - V(keep) if the data can stream as it is, V(prepare) if it only lacked C(standby.signal) or its slot.
    - V(rewind) if its changes after the divergence point were undone.
    - V(finish) if the swap of an interrupted run was completed.
    - V(clone) for a new clone, including one after a failed rewind.
  returned: success
  type: str
reason:
  description:
    - The reason for the decision. In check mode it includes the size of a rewind, after a clean shutdown.
    - Before PostgreSQL 16 the size is known only once the new primary has completed a checkpoint.
  returned: success
  type: str
  sample: "it diverged: 0/5000148 on timeline 3 is not in the primary's history; the divergence point is 0/50000A0 on
    timeline 3; 42 MB to copy"
rewind_failed:
  description: The error that made the module clone instead of rewind.
  returned: when a rewind failed
  type: str
size_bytes:
  description: The size of the primary; V(null) without O(catalog_user).
  returned: success
  type: int
copied_bytes:
  description: The number of bytes copied. A rewind counts whole megabytes.
  returned: when something was copied
  type: int
seconds:
  description: The total duration.
  returned: when something changed
  type: float
backup:
  description: The label of the backup.
  returned: when a backup was restored
  type: str
  version_added: 0.2.0
diverged_wal:
  description: The directory with the WAL of the undone changes.
  returned: when something was rewound
  type: str
moved_aside:
  description: The new path of the old data directory; empty if there was none.
  returned: when something was cloned
  type: str
dropped:
  description: The moved-aside directories of earlier runs that were removed.
  returned: when something was cloned
  type: list
  elements: str
progress_file:
  description: The file with the output of C(pg_rewind) or C(pg_basebackup).
  returned: when something was copied
  type: str
"""

from collections.abc import Mapping
from typing import TextIO

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup.config import load
from ..module_utils.backup.health import source_stanza
from ..module_utils.backup.standby_copy import from_repository
from ..module_utils.common.boundary import finish
from ..module_utils.node.catch_up import archive_of
from ..module_utils.postgres.rebuild.standby import ARGUMENTS, work


def main() -> None:
    """Entry point."""
    cluster = {"type": "str", "default": ""}
    spec = {**ARGUMENTS, "config_file": {"type": "path"}, "backups_of": cluster, "wal_of": cluster}
    spec |= {"wait": {"type": "float", "default": 0}, "token": {"type": "str", "default": "", "no_log": False}}
    module = AnsibleModule(argument_spec=spec, supports_check_mode=True)
    given = {**module.params, "rewind": True}

    def restore(origin: Mapping[str, str], progress: TextIO) -> str:
        return from_repository(load(source_stanza(given["backups_of"])), origin, progress)

    restorer = restore if given["backups_of"] else None
    archive = archive_of(given["wal_of"])
    finish(
        module, lambda: work(given, check_mode=module.check_mode, log=module.log, restorer=restorer, archive=archive)
    )


if __name__ == "__main__":
    main()
