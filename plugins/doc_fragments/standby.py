# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options shared by pg_basebackup and pg_standby."""

from __future__ import annotations


class ModuleDocFragment:
    """The shared options."""

    DOCUMENTATION = r"""
options:
  data_directory:
    description: The data directory. It is never replaced while PostgreSQL runs in it. It must not be a mount point.
    type: path
    required: true
  bin_directory:
    description: The directory of the PostgreSQL binaries.
    type: path
    required: true
  host:
    description: Address of the primary, or the directory of its socket.
    type: str
    required: true
  port:
    description: Port of the primary.
    type: int
    default: 5432
  user:
    description: A role with the C(REPLICATION) attribute.
    type: str
    required: true
  password:
    description:
      - The password of O(user) and O(catalog_user), if there is no password file.
      - It is passed to PostgreSQL's tools in the environment, never on a command line.
    type: str
  catalog_user:
    description:
      - A role that can connect to the primary's database C(postgres), such as the role for C(pg_rewind).
      - It is used to read the primary's size and tablespaces before the copy. Check mode then reports the size, a clone
        that would not fit is refused, and old tablespace directories are moved aside.
      - Without it only the tablespaces of the old data and of O(tablespace_mapping) are moved aside; any other needs an
        empty directory.
    type: str
    default: ""
  expected_system_identifier:
    description: Refuse a primary with another system identifier.
    type: str
    default: ""
  slot:
    description:
      - A physical replication slot that retains WAL from the start of the copy. It is created if missing, and recreated
        if it has been invalidated. Empty for none.
      - A slot that was created for a clone is dropped again if the clone fails.
    type: str
    default: ""
  sslmode:
    description: How the primary's certificate is verified.
    type: str
    default: verify-ca
    choices: [require, verify-ca, verify-full]
  sslrootcert:
    description: The certificate authority of the cluster.
    type: path
  checkpoint:
    description: Whether the primary runs its checkpoint immediately or spreads it to reduce I/O load.
    type: str
    default: fast
    choices: [fast, spread]
  max_rate:
    description: The maximum transfer rate in kB/s, from 32 to 1048576; 0 for no limit.
    type: int
    default: 0
  tablespace_mapping:
    description:
      - Maps tablespace directories on the primary to directories on this node. Others keep their path.
      - With O(catalog_user), a directory that is not a tablespace of the primary is refused.
    type: dict
    default: {}
  wal_directory:
    description:
      - A directory for the WAL of a clone, to which C(pg_wal) then links. PostgreSQL's user must own it.
      - Without it, a C(pg_wal) that is a symbolic link or a mount point stays one.
    type: path
    version_added: 0.2.0
  timeout:
    description: The timeout for the copy, in seconds.
    type: int
    default: 604800
  connection_elsewhere:
    description:
      - Whether the standby's connection is configured outside C(postgresql.auto.conf), for example by a resource agent.
        Replication settings in that file, such as those from a manual base backup, would override it and are removed.
    type: bool
    default: false
  force:
    description: Clone even if the existing data could stream from the primary.
    type: bool
    default: false
  replace_foreign:
    description: Replace data that belongs to another cluster.
    type: bool
    default: false
  keep:
    description:
      - How many moved-aside directories, and how many with diverged WAL, to keep. Older ones are removed after a
        verified clone or a rewind.
      - V(0) keeps all of them.
    type: int
    default: 0
"""
