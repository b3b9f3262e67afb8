# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a primary changes the standbys that its commits wait for.

A change has three steps. The primary announces the new quorum beside the old one, so that an election needs both. It
enforces the new one when no election by the old one alone is possible any more. It withdraws the old one when the new
one has every earlier commit. Pure.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ..common.unknown import Unknown
from .election import adopted, is_admitted
from .model import ALONE, Data, Observation, Postgres, Quorum, Record, Sender

STALL_MARGIN = 0.5
"""Seconds beyond the tolerance: a stall begins at some time between two polls."""
LEASE_MARGIN = 1.0
"""Seconds beyond the standby's lease: its Corosync may notice a partition later than the primary's."""
RECOVERED_STEP = 1000
"""A primary that has lost its record raises the serial by this much, to stay above what it has announced before."""


def _sender(o: Observation, name: str) -> Sender:
    return o.senders.get(name, Sender())


def _keeps_up(o: Observation, name: str) -> bool:
    """Return whether a standby is no worse than briefly stalled (S7)."""
    report = o.others.get(name)
    if name in o.membership.gone or (report is not None and report.postgres is not Postgres.STANDBY):
        return False
    return _sender(o, name).stalled_for <= o.policy.tolerance + STALL_MARGIN


def _follows(o: Observation, name: str) -> bool:
    report = o.others.get(name)
    return report is not None and report.record.follows == o.config.term and name in o.membership.members


def wanted(o: Observation) -> Quorum:
    """Return the quorum of the standbys that keep up: those in other zones, if there are any.

    In strict mode it never becomes empty, unless no other node is left.
    """
    nodes = [name for name in sorted(o.policy.nodes) if name != o.name]
    present = [name for name in nodes if name in o.record.enforced.voters]
    joining = [name for name in nodes if _follows(o, name) and _sender(o, name).close]
    voters = [name for name in nodes if name in (*present, *joining) and _keeps_up(o, name)]
    voters = [name for name in voters if not o.policy.share_zone(o.name, name)] or voters
    if voters:
        # With one name, PostgreSQL would go on waiting for that sender. With ANY, the first reply is enough.
        voters = [name for name in nodes if name in voters or _sender(o, name).keeps_place]
    if not voters and nodes and o.policy.mode == "strict":
        voters = present or list(o.record.enforced.voters if o.policy.etcd else ())
    return Quorum(tuple(voters), waits=bool(voters) and o.policy.mode != "async")


def _cannot_take_over(o: Observation, name: str) -> bool:
    """Return whether the only standby has lost its admission without having been told."""
    cluster = o.membership
    if o.name not in cluster.members or name in cluster.members:
        return False
    # With two nodes and a witness, the admission of a standby without quorum expires. Waiting for its fencing would
    # stop writes when its BMC has lost power with it.
    expired = o.policy.uses_lease and cluster.alone_for > o.policy.lease_seconds + LEASE_MARGIN
    return name in cluster.gone or (expired and not cluster.needs_fencing)


def _has_stored(o: Observation, name: str) -> bool:
    """Return whether a voter would bring this configuration to any election that it takes part in."""
    theirs = o.others[name].record if name in o.others else Record()
    forgetful = o.policy.etcd and theirs.data is Data.NEW
    return theirs.config.version == o.config.version and theirs.promised <= o.config.term and not forgetful


def voters_have_stored(o: Observation) -> bool:
    """Return whether enough voters of the first quorum still support this primary, and have its configuration."""
    old = o.config.quorums[0]
    return sum(_has_stored(o, name) for name in old.voters) >= old.size


def old_quorum_is_retired(o: Observation) -> bool:
    """Return whether every election by the first quorum would learn of the current configuration."""
    old = o.config.quorums[0]
    dropped = len(old.voters) == 1 and _cannot_take_over(o, old.voters[0])
    return o.registered or dropped or voters_have_stored(o)


def blocking(o: Observation) -> list[str]:
    """Return the only standby, if commits wait for it although it does not stream, until it consents or is fenced."""
    waited_for = o.record.enforced
    if not waited_for.waits or len(waited_for.voters) != 1 or o.config.quorums[-1] == waited_for:
        return []
    return [name for name in waited_for.voters if not (_keeps_up(o, name) or _has_stored(o, name))]


def _has_earlier_commits(o: Observation, name: str) -> bool:
    flushed = _sender(o, name).flushed
    return o.proof is not None and flushed is not None and flushed >= o.proof


def new_quorum_is_complete(o: Observation) -> bool:
    """Return whether the enforced quorum has every commit, including those from before it was enforced."""
    quorum = o.record.enforced
    return o.proof is not None and sum(_has_earlier_commits(o, name) for name in quorum.voters) >= quorum.size


def _admitted(o: Observation) -> dict[str, str]:
    admitted = {}
    standbys = sorted(set(o.policy.nodes) - {o.name}) if o.policy.etcd else o.record.enforced.voters
    for name in (name for name in standbys if _keeps_up(o, name)):
        report = o.others.get(name)
        if report is None:
            admitted[name] = o.config.admitted.get(name, "")
        elif is_admitted(o.config, report) or (
            _follows(o, name) and _sender(o, name).caught_up and _has_earlier_commits(o, name)
        ):
            admitted[name] = report.token
    return {name: token for name, token in admitted.items() if token}


def is_overridden(o: Observation) -> bool:
    """Return whether something else, such as ALTER SYSTEM, has set ``synchronous_standby_names``."""
    return ALONE not in o.config.quorums and o.setting not in [quorum.setting for quorum in o.config.quorums]


def _announce(o: Observation, **changes: Any) -> Record:
    config = replace(o.config, serial=o.config.serial + 1, **changes)
    voters = config.quorums[0].voters
    single = voters[0] if len(config.quorums) == len(voters) == 1 else None
    return replace(o.record, config=config, last_standby=single if config.synchronous else "")


def _change_quorum(o: Observation) -> Record:
    goal, quorums = wanted(o), o.config.quorums
    if is_overridden(o):
        return _announce(o, quorums=(*quorums, ALONE), admitted={})
    if goal != quorums[-1]:
        return _announce(o, quorums=(quorums[0], *(one for one in quorums[1:] if one != goal), goal))
    if goal != o.record.enforced:
        return replace(o.record, enforced=goal) if old_quorum_is_retired(o) else o.record
    if len(quorums) > 1 and new_quorum_is_complete(o):
        return _announce(o, quorums=(goal,), admitted=_admitted(o))
    return o.record


def recover(o: Observation) -> Record:
    """Return the record of a running primary that has lost its own, from a standby's report and from PostgreSQL."""
    in_effect = Quorum.of(o.setting, o.policy.nodes)
    # The report may be of an earlier term of this node.
    if isinstance(in_effect, Unknown) or not o.start or o.start != o.config.start:
        return o.record
    return adopted(o.record, replace(o.config, serial=o.config.serial + RECOVERED_STEP), in_effect)


def lead(o: Observation) -> Record:
    """Return the record of a running primary after its next step."""
    if not o.config.start:
        return _announce(o, start=o.start) if o.start else o.record
    if o.setting is None:
        # A dying server ends its WAL senders first, which says nothing about the standbys.
        return o.record
    record = _change_quorum(o)
    if record == o.record and (admitted := _admitted(o)) != o.config.admitted:
        return _announce(o, admitted=admitted)
    return record
