# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the data directories: identity, WAL archiving and free space.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..model.cluster import ClusterState
from ..model.codes import Code
from ..model.findings import Finding
from .units import size

LOW_SHARE, LOW_BYTES = 0.05, 10 * 2**30
"""Free space is low when it is below both. On a large disk, 5 % can last for weeks."""


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report foreign data, a failing archive and file systems that are nearly full."""
    identifiers = {node.name: node.data.system_identifier for node in cluster.nodes if node.data.system_identifier}
    if len(set(identifiers.values())) > 1:
        listing = ", ".join(f"{name}: {value}" for name, value in identifiers.items())
        message = f"the servers hold data of different clusters (system identifiers {listing})"
        yield Finding(Code.SYSTEM_IDENTIFIER_MISMATCH, message)
    for node in cluster.nodes:
        if backlog := node.service.archive_backlog:
            yield Finding(
                Code.ARCHIVING_FAILING,
                f"the archive of {node.name} takes no WAL: {backlog} files wait, and more until the disk is full",
                f"on {node.name}: PostgreSQL's log says why (share not mounted, read-only or full?); mend that, and "
                "within a minute it goes on by itself",
            )
    for node in cluster.nodes:
        for usage in node.data.file_systems:
            if usage.free_bytes < min(usage.total_bytes * LOW_SHARE, LOW_BYTES):
                yield Finding(
                    Code.DISK_NEARLY_FULL,
                    f"the disk of {usage.directory} on {node.name} is nearly full: {size(usage.free_bytes)} of "
                    f"{size(usage.total_bytes)} are left, and PostgreSQL stops without room",
                    'docs/runbooks/status.md, "A disk is full", names what may go',
                )
