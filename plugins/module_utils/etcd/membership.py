# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts hold the data of an etcd cluster, and which members must go. Pure.

A member that has lost its data has forgotten its votes. It must be removed and added again, under a new member ID.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..common.errors import PghaError
from ..common.text.endpoint import endpoint

PORT, PEER_PORT = 2479, 2480
"""Not etcd's usual ports, which another etcd on the host may have."""
FORMER_SIZE = 3
"""The number of members under the releases that did not record it."""


@dataclass(frozen=True)
class Plan:
    """The cluster that the hosts are to form.

    :ivar token: identifies it, and determines its cluster ID.
    :ivar holders: the hosts that have its data; none if it is new.
    """

    token: str
    holders: tuple[str, ...]


def url(address: str, port: int) -> str:
    """Return the URL of a member."""
    return f"https://{endpoint(address, port)}"


def plan(found: Mapping[str, Mapping[str, Any]], replace: str = "") -> Plan:
    """Keep the cluster that has a quorum, or can have one again. Without one, a new cluster is formed.

    The number of hosts is no measure of that, because they may be about to join.

    :param found: for each host, the ``token`` of its data, which is empty without any; the hosts that its
        member has ``listed``, if that has a quorum; the ``size`` of the cluster at the last deploy; a random ``nonce``.
    :param replace: a host whose data counts as lost.
    """
    if replace and replace not in found:
        raise PghaError(f"{replace} is not a member of etcd.", next_step=f"name one of: {', '.join(found)}")
    holders: dict[str, list[str]] = {}
    for name, one in found.items():
        if one["token"] and name != replace:
            holders.setdefault(one["token"], []).append(name)
    alive = []
    for token, names in holders.items():
        if listed := {member for name in names for member in found[name]["listed"]}:
            alive.append(Plan(token, tuple(name for name in names if name in listed)))
        elif any(2 * len(names) > found[name]["size"] for name in names):
            alive.append(Plan(token, tuple(names)))
    if len(alive) > 1:
        raise PghaError(
            f"These hosts run different clusters of etcd: {' versus '.join(', '.join(one.holders) for one in alive)}.",
            next_step="deploy with -e etcd_replace_member=<the host that is new to this cluster>",
        )
    nonces = " ".join(sorted(one["nonce"] for one in found.values()))
    return alive[0] if alive else Plan(hashlib.sha256(nonces.encode()).hexdigest()[:24], ())


def stale(listed: Sequence[Mapping[str, Any]], staying: Collection[str]) -> list[str]:
    """Return the IDs of the members that have none of these peer URLs."""
    return [str(one["ID"]) for one in listed if not set(one["peerURLs"]) & set(staying)]
