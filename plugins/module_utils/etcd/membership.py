# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts hold the data of an etcd cluster, and how another one joins it. Pure.

A member that has lost its data has forgotten its votes. It must be removed and added again, under a new member ID.
"""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..common.errors import PghaError
from ..common.text.endpoint import endpoint

PORT, PEER_PORT = 2479, 2480
"""Not etcd's usual ports, which another etcd on the host may have."""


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
    """Keep the cluster whose data a majority has. Any other can never have a quorum again, so a new one is formed.

    :param found: for each host, the ``token`` of its data, which is empty without any, and a random ``nonce``.
    :param replace: a host whose data counts as lost.
    """
    if replace:
        if replace not in found:
            raise PghaError(f"{replace} is not a member of etcd.", next_step=f"name one of: {', '.join(found)}")
        found = {**found, replace: {**found[replace], "token": ""}}
    tokens = Counter(one["token"] for one in found.values() if one["token"])
    for token, count in tokens.items():
        if 2 * count > len(found):
            return Plan(token, tuple(name for name, one in found.items() if one["token"] == token))
    nonces = " ".join(sorted(one["nonce"] for one in found.values()))
    return Plan(hashlib.sha256(nonces.encode()).hexdigest()[:24], ())


def stale(listed: Sequence[Mapping[str, Any]], others: Collection[str]) -> list[str]:
    """Return the IDs of the members that must go before a host joins: all without the peer URL of another host."""
    return [str(one["ID"]) for one in listed if not set(one["peerURLs"]) & set(others)]
