# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster as the inventory describes it."""

from __future__ import annotations

import enum
from collections.abc import Mapping
from dataclasses import dataclass, field


class Mode(enum.StrEnum):
    """The values of ``pgha_replication_mode``."""

    SYNC = "sync"
    STRICT = "strict"
    ASYNC = "async"


@dataclass(frozen=True)
class ClusterConfig:
    """What the inventory asks for. Each operation fills in the fields that it needs.

    :ivar vips: the address of each kind of VIP.
    :ivar witness: the witness host; empty if there is none.
    :ivar fenced: the nodes that have a fence device.
    :ivar command: the operator's ``ansible-playbook`` command, up to the name of the playbook.
    :ivar hba_bypasses: the rules of ``postgresql_hba`` that a proxy cannot enforce.
    :ivar etcd: ``pgha_etcd`` is on.
    :ivar zones: the zone of each node and of the witness; empty without ``pgha_zone``.
    """

    name: str = ""
    mode: Mode = Mode.SYNC
    vips: Mapping[str, str] = field(default_factory=dict)
    witness: str = ""
    fenced: frozenset[str] = frozenset()
    accept_split_brain: bool = False
    command: str = ""
    hba_bypasses: tuple[str, ...] = ()
    accept_hba_bypass: bool = False
    etcd: bool = False
    zones: Mapping[str, str] = field(default_factory=dict)

    def play(self, playbook: str, target: str = "") -> str:
        """Return the command that runs a playbook. Every advised playbook command is built here."""
        # The playbooks of an installed collection are run by their fully qualified name, not by a path.
        suffix = "" if self.command.endswith("pgha.cluster.") else ".yml"
        return f"{self.command}{playbook}{suffix}" + (f" -e pgha_target={target}" if target else "")

    def last_resort(self, name: str) -> str:
        """Return the advice for a node that is the only candidate for promotion, but may lack commits."""
        return f"bring another node back; or, to see which commits may be lost: {self.play('failover', name)}"
