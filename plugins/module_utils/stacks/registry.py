# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stack adapters by name.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..common.text.ip import comparable
from ..model.cluster import ClusterState
from ..model.config import ClusterConfig, Mode
from .agent import KeepalivedStack, VoteStack
from .base import Stack
from .drbd import DrbdStack
from .pacemaker import PacemakerStack
from .patroni import PatroniStack

DEFAULT: Stack = PacemakerStack()
STACKS: Mapping[str, Stack] = {
    one.name: one for one in (DEFAULT, KeepalivedStack(), VoteStack(), DrbdStack(), PatroniStack())
}


def stack_named(name: object) -> Stack:
    """Return a stack's adapter, or the default one for an unknown name, which inventory validation reports."""
    return STACKS.get(name, DEFAULT) if isinstance(name, str) else DEFAULT


def read_observed(servers: Sequence[Mapping[str, Any]], expected: Mapping[str, Any]) -> ClusterState:
    """Parse the result of the filter ``observed``.

    :param expected: the option of that name of the module cluster_status.
    """
    config = ClusterConfig(
        name=expected["cluster"],
        mode=Mode(expected["mode"]),
        vips={kind: comparable(address) for kind, address in expected["virtual"].items()},
        witness=expected["vote"] or "",
        fenced=frozenset(expected["fenced"]),
        accept_split_brain=bool(expected["accept_split_brain"]),
        command=expected["command"],
        hba_bypasses=tuple(expected.get("hba_bypasses", ())),
        accept_hba_bypass=bool(expected.get("accept_hba_bypass")),
        etcd=bool(expected.get("etcd")),
    )
    return stack_named(expected["stack"]).read_observed(servers, config)


def read_discovered(servers: Sequence[Mapping[str, Any]], config: ClusterConfig | None = None) -> ClusterState:
    """Parse the result of the filter ``discovered`` with the adapter that it names."""
    stack = stack_named(next((one["stack"] for one in servers if one.get("stack")), None))
    return stack.read_discovered(servers, config or ClusterConfig())
