# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings about etcd, for the stacks that can use it. Pure.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from .node_facts import Facts


def in_quorum(seen: Sequence[Mapping[str, bool]]) -> dict[str, bool]:
    """Return for each member of etcd or ZooKeeper whether any node has seen it in a quorum."""
    return {name: any(one.get(name) for one in seen) for name in sorted(set().union(*seen))}


def members_of(report: Facts) -> Mapping[str, bool]:
    """Return one node's view of the members; empty without etcd."""
    return dict((report.get("etcd") or {}).get("members") or {})
