# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The constraints that the safety rules depend on. The deploy loads them into the CIB, and status checks the same ones.

Pure.
"""

from __future__ import annotations

import xml.etree.ElementTree as ET
from collections.abc import Collection
from dataclasses import dataclass
from typing import TypeAlias

PRIMARY_VIPS = ("write", "replication")
"""The kinds of VIP that move with the primary."""


@dataclass(frozen=True)
class Ban:
    """A location rule with the score -INFINITY.

    :ivar expressions: each an attribute, an operation and a value, which is empty for a unary operation.
    :ivar promoted: it bans only the promoted role.
    """

    name: str
    resource: str
    expressions: tuple[tuple[str, str, str], ...]
    promoted: bool = True

    def __str__(self) -> str:
        terms = (
            f'{attribute} {operation} "{value}"' if value else f"{operation} {attribute}"
            for attribute, operation, value in self.expressions
        )
        role = " $role=Promoted" if self.promoted else ""
        return f"location {self.name} {self.resource} rule{role} -inf: {' or '.join(terms)}"

    def is_intact(self, element: ET.Element) -> bool:
        """Return whether the constraint in the CIB still bans what this one does."""
        found = {
            (term.get("attribute"), term.get("operation"), term.get("value", "")) for term in element.iter("expression")
        }
        scores = [rule.get("score") for rule in element.iterfind("rule")]
        return found == set(self.expressions) and scores == ["-INFINITY"]


@dataclass(frozen=True)
class Colocation:
    """A resource runs only where a clone is promoted."""

    name: str
    resource: str
    clone: str

    def __str__(self) -> str:
        return f"colocation {self.name} inf: {self.resource} {self.clone}:Promoted"

    def is_intact(self, element: ET.Element) -> bool:
        """Return whether the constraint in the CIB is still mandatory."""
        return element.get("score") in ("INFINITY", "+INFINITY")


@dataclass(frozen=True)
class Order:
    """A resource starts only after a clone has been promoted.

    :ivar symmetrical: it also stops before the demotion.
    """

    name: str
    resource: str
    clone: str
    symmetrical: bool

    def __str__(self) -> str:
        option = "" if self.symmetrical else " symmetrical=false"
        return f"order {self.name} Mandatory: {self.clone}:promote {self.resource}:start{option}"

    def is_intact(self, element: ET.Element) -> bool:
        """Return whether the constraint in the CIB is still mandatory."""
        return element.get("kind", "Mandatory") == "Mandatory"


Constraint: TypeAlias = Ban | Colocation | Order
"""As a string, each is in crmsh syntax. Its name is its id in the CIB."""


def for_streaming(vips: Collection[str]) -> list[Constraint]:
    """Return the constraints of a cluster with streaming replication. The resource agent decides who may be promoted.

    :param vips: the kinds of VIP in the inventory.
    """
    clone, unverified = "postgresql-clone", (("pgha-data", "not_defined", ""), ("pgha-data", "ne", "ready"))
    # S2: a node with unverified data does not start PostgreSQL at all.
    constraints: list[Constraint] = [Ban("data-must-be-proven", clone, unverified, promoted=False)]
    for kind in (kind for kind in PRIMARY_VIPS if kind in vips):
        constraints.append(Colocation(f"{kind}-with-primary", f"{kind}-address", clone))
        constraints.append(Order(f"promote-before-{kind}", f"{kind}-address", clone, symmetrical=False))
    return constraints


def for_drbd() -> list[Constraint]:
    """Return the constraints of a service on a DRBD device. A shared disk needs none."""
    return [
        # A location preference, such as that of a move, outweighs a missing score. Asked to move to a disk that is
        # still resynchronizing, Pacemaker would stop the service first. DRBD itself promotes such a disk as long as it
        # can read from the peer.
        Ban("only-a-complete-disk", "disk-clone", (("master-disk", "not_defined", ""), ("master-disk", "lt", "10"))),
        Colocation("service-with-disk", "service", "disk-clone"),
        # Never the reverse: a VIP that starts before the promotion may be on a node that never gets the disk.
        Order("promote-before-service", "service", "disk-clone", symmetrical=True),
    ]
