# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the data directories: identity, WAL archiving and free space.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..common.text.sizes import rounded_size
from ..model.cluster import ClusterState
from ..model.codes import Code
from ..model.findings import Finding
from ..model.vitals import is_nearly_full

FREE_SPACE = 'docs/runbooks/status.md, "A disk is full", lists what can be deleted'


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report foreign data, a failing archive and file systems that are nearly full."""
    identifiers = {node.name: node.data.system_identifier for node in cluster.nodes if node.data.system_identifier}
    if len(set(identifiers.values())) > 1:
        listing = ", ".join(f"{name}: {value}" for name, value in identifiers.items())
        message = f"the nodes hold data of different clusters (system identifiers {listing})"
        yield Finding(Code.SYSTEM_IDENTIFIER_MISMATCH, message)
    for node in cluster.nodes:
        # With pgha_backup the queue is limited, and has its own findings.
        explained = node.backup and (node.backup.error or node.backup.has(Code.ARCHIVE_LAGGING))
        if (backlog := node.service.archive_backlog) and not explained:
            yield Finding(
                Code.ARCHIVING_FAILING,
                f"WAL archiving is failing on {node.name}: {backlog} files are waiting, and pg_wal will grow until "
                f"the disk is full{node.vitals.quote('archive')}",
                f"on {node.name}: check the archive (share not mounted, read-only or full, or the file already "
                "exists?); archiving resumes within a minute of the fix",
            )
    for node in cluster.nodes:
        for usage in node.data.file_systems:
            if is_nearly_full(usage.total_bytes, usage.free_bytes):
                free, total = rounded_size(usage.free_bytes), rounded_size(usage.total_bytes)
                yield Finding(
                    Code.DISK_NEARLY_FULL,
                    f"the file system of {usage.directory} on {node.name} is nearly full: {free} of {total} are left, "
                    "and PostgreSQL stops when it runs out of space",
                    FREE_SPACE,
                )
