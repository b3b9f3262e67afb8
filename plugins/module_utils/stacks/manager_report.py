# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the key ``crm`` of a node's facts into a ``ManagerReport``, and combines those of all nodes.

pgha-agent and Patroni send the typed report. Pacemaker's is parsed from the result of the module ``crm_info``. Pure.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from ..model.manager import Member, Membership, Votes
from ..model.report import FenceAction, ManagerReport
from ..node.managers.pacemaker_view import with_attributes
from .node_facts import Facts
from .pacemaker_cib import Cib, with_lockout

SERVICE_RESOURCES = ("postgresql", "application", "filesystem")
"""The service and what it cannot run without. A node on which one of them has failed is no switchover target."""


def listed_nodes(report: Facts) -> dict[str, Facts]:
    """Return the nodes of a result of ``crm_info`` by name."""
    return {str(node["name"]): node for node in report.get("nodes") or ()}


def membership(node: Facts | None) -> Membership:
    """Reduce the flags of a listed node to one state."""
    if node is None:
        return Membership.UNKNOWN
    for flag in ("unclean", "pending", "maintenance", "standby"):
        if node.get(flag):
            return Membership(flag)
    return Membership.ONLINE if node.get("online") else Membership.OFFLINE


def _service_failures(crm: Facts, name: str) -> tuple[str, ...]:
    return tuple(
        f"{one.get('task')}: {one.get('reason') or one.get('status')}"
        for one in crm.get("failures") or ()
        if one.get("node") == name and str(one.get("resource", "")).startswith(SERVICE_RESOURCES)
    )


def _pacemaker_member(crm: Facts, name: str, *, guarded: bool) -> Member:
    node, promoted = listed_nodes(crm).get(name), name in (crm.get("promoted") or ())
    connected = bool(node and node.get("online"))
    member = Member(name, membership(node), connected, promoted, failures=_service_failures(crm, name))
    attributes = (crm.get("node_attributes") or {}).get(name, {})
    return with_lockout(with_attributes(member, attributes, streaming=guarded), Cib.of(crm))


def _of_pacemaker(crm: Facts, *, guarded: bool) -> ManagerReport:
    properties, votes = crm.get("properties") or {}, crm.get("votes")
    return ManagerReport(
        # Its nodes store nothing themselves.
        own=Member(""),
        running=bool(crm.get("cluster_running")),
        quorum=bool(crm.get("with_quorum")),
        votes=Votes(votes["expected"], votes["total"]) if votes else None,
        members=tuple(_pacemaker_member(crm, name, guarded=guarded) for name in listed_nodes(crm)),
        maintenance=properties.get("maintenance-mode") == "true",
        fencing_enabled=properties.get("stonith-enabled") != "false",
        fence_actions=tuple(FenceAction(one["target"], one["status"]) for one in crm.get("fencing") or ()),
        maintenance_until=crm.get("window") or "",
        failures=tuple(
            f"{one.get('resource', '?')}: {one.get('task', '?')} on {one.get('node', '?')} at "
            f"{one.get('when') or '?'}: {one.get('reason') or one.get('status') or 'no reason given'}"
            for one in crm.get("failures") or ()
        ),
    )


def read_report(crm: Facts, *, guarded: bool = False) -> ManagerReport:
    """Return one node's report. A peer of release 0.4.0 sends Pacemaker's keys on every stack.

    :param guarded: the nodes run ``ocf:pgha:pgsql`` and pgha-guard.
    """
    if "report" not in crm:
        return _of_pacemaker(crm, guarded=guarded)
    report = ManagerReport.of(crm["report"])

    def labelled(member: Member) -> Member:
        noted = report.agent is not None and bool(report.agent.notes.get(member.name))
        return replace(member, data_status=member.commits_label, has_record=member.verified or noted)

    own = labelled(report.own) if report.own.has_record else Member("")
    return replace(report, own=own, members=tuple(map(labelled, report.members)))


def best_report(crms: Iterable[Facts]) -> Facts:
    """Return the report of a node with quorum, else that of any running cluster manager, else an empty one."""
    running = [crm for crm in crms if read_report(crm).running]
    return next((crm for crm in running if read_report(crm).quorum), running[0] if running else {})


def combined(crms: Mapping[str, Facts], *, guarded: bool) -> tuple[ManagerReport, dict[str, Member]]:
    """Return the best of the nodes' reports, and the record of each node, whether or not it is a member.

    What a node stores about its own data overrides what its peer has heard, even if no cluster manager runs.
    """
    best = best_report(crms.values())
    report = read_report(best, guarded=guarded)
    records = {name: _pacemaker_member(best, name, guarded=guarded) for name in crms}
    records |= {member.name: member for member in report.members}
    for own in (read_report(crm).own for crm in crms.values()):
        if own.name:
            heard = report.member(own.name)
            records[own.name] = replace(
                own, membership=heard.membership, connected=heard.connected, promoted=heard.promoted
            )
    return replace(report, members=tuple(records[member.name] for member in report.members)), records


def in_quorum(seen: Sequence[Mapping[str, bool]]) -> dict[str, bool]:
    """Return for each member of etcd or ZooKeeper whether any node has seen it in a quorum."""
    return {name: any(one.get(name) for one in seen) for name in sorted(set().union(*seen))}


def etcd_of(crm: Facts) -> Facts:
    """Return the ``members`` of etcd as a node sees them, and the ``problem`` of its key."""
    agent = read_report(crm).agent
    return {"members": {}, "problem": "", **(agent.etcd if agent else crm.get("etcd") or {})}


def ensemble_of(crms: Iterable[Facts]) -> dict[str, bool]:
    """Return for each server of ZooKeeper, or else of etcd, whether any node has seen it in a quorum."""
    return in_quorum([one.get("zookeeper") or etcd_of(one)["members"] for one in crms])


def corosync_node_ids(answers: Mapping[str, Facts]) -> dict[str, int]:
    """Return the node IDs that Corosync has already assigned to these nodes.

    The file of a running node takes precedence, because that of a stopped one may date from before its removal. A file
    that lists a single node is the package's default.
    """
    known: dict[str, int] = {}
    reports = [one.get("crm") or {} for one in answers.values()]
    for report in sorted(reports, key=lambda one: not one.get("cluster_running")):
        configured = report.get("configured_nodes") or {}
        for name, number in configured.items() if len(configured) > 1 else ():
            if name in answers and name not in known and int(number) not in known.values():
                known[name] = int(number)
    return known
