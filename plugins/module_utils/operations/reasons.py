# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reasons that several operations share."""

from __future__ import annotations

from collections.abc import Iterator

from ..common.calls import Function
from ..common.errors import UNCHANGED, PghaError
from ..common.verdict import Reason, unknown, unsafe
from ..model.cluster import ClusterState

SEE_STATUS = "run the status playbook, which reports the problems and how to fix them"
NAME_TARGET = f"{SEE_STATUS}; then name the node with -e pgha_target=<node>"
NO_QUORUM = unknown("no_quorum", "The reachable nodes have no quorum.")


def no_such_node(cluster: ClusterState, name: str, variable: str = "pgha_target") -> Reason:
    """Return the reason for a name that is not a database node of the inventory."""
    names = ", ".join(node.name for node in cluster.nodes)
    return unsafe("no_such_server", f"{variable} names {name or 'nothing'}; the database nodes are {names}.")


def last_standby(cluster: ClusterState, name: str) -> Iterator[Reason]:
    """Yield the reason against stopping the only standby that streams, where a primary never commits alone."""
    working = [node.name for node in cluster.nodes if cluster.replica(node.name).streaming]
    if cluster.capabilities.election and working == [name]:
        message = f"{name} is the only standby that streams, so writes would stop without it: bring another back first."
        yield unsafe("last_standby", message)


def no_postgresql(cluster: ClusterState) -> Reason:
    """Return the reason why a PostgreSQL operation does not apply to a cluster that runs a systemd unit."""
    return unsafe("no_postgresql", f"This cluster runs {', '.join(cluster.units)} and not PostgreSQL.")


def knows_standby_clusters(function: Function) -> Function:
    """Let ``_check`` give a function the ``servers`` of a standby cluster. It refuses that for every other one."""
    vars(function)["knows_standby_clusters"] = True
    return function


def refuse_operation(cluster: ClusterState, target: str = "") -> None:
    """Refuse an operation that needs the cluster manager, or would make it start a second primary."""
    if cluster.follows:
        raise PghaError(
            "This is a standby cluster, whose cluster manager is not in charge.",
            next_step=f"run this on its source, or see docs/guides/standby-cluster.md. {UNCHANGED}",
        )
    if any(node.name.lower() == target.lower() and node.site.phase.forbids_start for node in cluster.nodes):
        raise PghaError(f"{target} has been retired by the cluster manager.", next_step=f"{SEE_STATUS}. {UNCHANGED}")
