# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts of a cluster whose agents elect the primary."""

from collections.abc import Mapping
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.model.cluster import ClusterState
from ansible_collections.pgha.cluster.plugins.module_utils.model.config import ClusterConfig
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import (
    Admission,
    Commits,
    Member,
    Membership,
    Votes,
)
from ansible_collections.pgha.cluster.plugins.module_utils.model.report import AgentState, ManagerReport
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Quorum
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import collect, read_cluster

_COMMITS = {"P": Commits.ALL, "s": Commits.ALL, "q": Commits.QUORUM, "c": Commits.CANDIDATE}
_SYNC_STATES = {"s": "sync", "q": "quorum", "u": "quorum", "c": "async"}


def _member(name: str, kind: str, priority: int) -> Member:
    if kind in "-x":
        return Member(name, Membership.LOST)
    return Member(
        name, Membership.ONLINE, connected=True, promoted=kind == "P", has_record=True, admission=Admission.VERIFIED,
        commits=_COMMITS.get(kind, Commits.BEHIND), streaming=kind != "P", priority=priority,
    )  # fmt: skip


def servers(layout: str, *, etcd: Mapping[str, bool] | None = None, **priorities: int) -> list[dict[str, Any]]:
    """Return the facts of the nodes n1, n2 and so on.

    :param layout: a letter for each. ``P`` is the primary, and ``-`` is lost, as is ``x``, which commits still wait
        for. They also wait for ``s`` alone, or for a quorum of ``q`` and the unadmitted ``u``. ``c`` is a candidate.
    :param etcd: the members that differ from their node, and the witness.
    """
    kinds = {f"n{number}": kind for number, kind in enumerate(layout, 1)}
    members = {name: _member(name, kind, priorities.get(name, 1)) for name, kind in kinds.items()}
    serving = {name: member.connected for name, member in members.items()} | dict(etcd or {})
    votes = Votes(len(serving), sum(serving.values()))
    voters = tuple(name for name, kind in kinds.items() if kind in "squx")
    of_primary = {
        "role": "primary",
        "synchronous_standby_names": Quorum(voters, waits=bool(voters)).setting,
        "replicas": [
            {"name": name, "state": "streaming", "sync_state": _SYNC_STATES[kind], "lag_bytes": 0}
            for name, kind in kinds.items()
            if kind in _SYNC_STATES
        ],
    }

    def facts(own: Member) -> dict[str, Any]:
        agent, quorum = AgentState(etcd={"members": serving}), 2 * votes.present > votes.expected
        report = ManagerReport(own, True, quorum, votes, tuple(members.values()), agent=agent)
        postgres = of_primary if own.promoted else {"role": "standby", "streaming": "P" in layout}
        return {"postgres": {**postgres, "timeline": 1, "lsn": "0/5000148"}, "crm": {"report": report.as_data()}}

    return collect("vote", {name: facts(member) if member.connected else {} for name, member in members.items()})


def cluster(layout: str, zones: str = "", **more: Any) -> ClusterState:
    """Return the state of that cluster.

    :param zones: a letter for each node, and a further one for the witness ``w``.
    """
    names = [*(f"n{number + 1}" for number in range(len(layout))), "w"]
    config = ClusterConfig("shop", etcd=True, zones=dict(zip(names, zones, strict=False)))
    return read_cluster(servers(layout, **more), config)
