# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A port on which a host of the cluster listens."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Port:
    """One port.

    :ivar address: where the nodes connect to it; empty if they do not, or if a probe cannot tell.
    """

    host: str
    service: str
    number: int
    protocol: str = "tcp"
    address: str = ""
