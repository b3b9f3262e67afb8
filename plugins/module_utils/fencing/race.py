# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fence delay that settles a fence race, and whether the devices are fast enough for it. Pure.

Two nodes without a witness that lose contact each fence the other. The standby waits for the fence delay first. If the
primary's fence device needs longer than that, both requests are under way and both nodes are powered off.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from typing import Any

from ..common.verdict import Reason, unsafe
from .device import FAST_OFF_SECONDS, MAX_OFF_SECONDS

# A power-off is a status request, the switch itself, and the device's work.
OFF_FACTOR = 2


def fence_delay(primitives: Sequence[Mapping[str, Any]]) -> int:
    """Return the seconds that the slowest node's first fence level needs; its devices run one after the other."""
    seconds = [FAST_OFF_SECONDS]
    for server in {one["server"] for one in primitives}:
        own = [one for one in primitives if one["server"] == server]
        first = min(int(one["level"]) for one in own)
        seconds.append(sum(int(one["off_seconds"]) for one in own if int(one["level"]) == first))
    return max(seconds)


def race(status_seconds: Mapping[str, float], delay: float) -> list[Reason]:
    """Check that the level which would fence a node is fast enough.

    :param status_seconds: how long each of its devices took to report the power state.
    :param delay: the fence delay in effect; 0 where no race is possible.
    """
    needed = OFF_FACTOR * sum(status_seconds.values())
    if not delay or needed <= delay:
        return []
    settings = ", ".join(
        f"off_seconds: {min(math.ceil(1.5 * OFF_FACTOR * seconds), MAX_OFF_SECONDS)} on {name}"
        for name, seconds in status_seconds.items()
    )
    return [
        unsafe(
            "fence_race",
            f"a status request took {sum(status_seconds.values()):.1f} s, so a power-off may outlast the fence delay "
            f"of {delay:g} s and a network partition could power off both nodes. Set {settings} in pgha_fence_devices "
            "and run deploy.yml, or add a witness",
        )
    ]
