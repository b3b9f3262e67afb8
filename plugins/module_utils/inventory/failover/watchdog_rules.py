# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates ``pgha_watchdog``. The reasons are in docs/adr/S1-promotion-needs-proof.md.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ...model.inventory import Inventory, Problem, is_number_in
from ...stacks.base import Stack
from ..schema import VARIABLES

WHERE = "pgha_watchdog"
KEYS = tuple(VARIABLES["watchdog"].keys)
TIMEOUTS = range(5, 601)
FREEZES = "a watchdog that freezes with its virtual machine lets the old primary resume after the failover"


def _values(watchdog: Mapping[str, Any]) -> Iterator[Problem]:
    for key in sorted(map(str, watchdog.keys() - KEYS)):
        yield Problem(f"{WHERE}.{key}", f"is unknown; valid keys are {', '.join(KEYS)}")
    if not re.fullmatch(r"/dev/watchdog[0-9]*", str(watchdog["device"])):
        yield Problem(f"{WHERE}.device", f"{watchdog['device']!r} is not a watchdog device such as /dev/watchdog0")
    if not isinstance(module := watchdog["module"], str) or not re.fullmatch(r"(\w[\w-]*)?", module, re.ASCII):
        yield Problem(f"{WHERE}.module", f"{module!r} is not a kernel module such as iTCO_wdt or softdog")
    seconds = watchdog.get("timeout_seconds", TIMEOUTS[0])
    if not is_number_in(seconds, TIMEOUTS):
        yield Problem(f"{WHERE}.timeout_seconds", f"{seconds!r} is not a number from {TIMEOUTS[0]} to {TIMEOUTS[-1]}")


def watchdog_problems(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    """Check that watchdog fencing, if it is on, can keep the guarantees."""
    watchdog = inventory.values["watchdog"]
    if not isinstance(watchdog, Mapping):
        yield Problem(WHERE, f"{watchdog!r} is neither true, false, nor a mapping with {', '.join(KEYS)}")
        return
    if not watchdog:
        return
    yield from _values(watchdog)
    if not stack.capabilities.corosync:
        advice = "add a second fence level, such as a switched PDU, or set pgha_replication_mode: strict"
        if stack.capabilities.lease:
            advice = "the primary's lease replaces fencing"
        yield Problem(WHERE, f"needs Pacemaker; on the stack {stack.name}, {advice}")
        return
    if len(inventory.nodes) < 3 and not inventory.witnesses:
        yield Problem(WHERE, "needs a witness: without one, both nodes keep quorum in a partition, and neither resets")
    if inventory.values["replication_mode"] == "async":
        yield Problem(WHERE, f"is refused in async mode: {FREEZES}, and it would acknowledge commits that are lost")
    if stack.inventory_rules.has_shared_disk(inventory):
        yield Problem(WHERE, f"is refused on a shared disk: {FREEZES}, and it would corrupt the file system")
