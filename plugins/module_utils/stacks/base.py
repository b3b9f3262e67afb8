# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface of a stack adapter.

This module util is private to the collection.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..model.advice import ADVICE, Advice
from ..model.capabilities import CAPABILITIES, Capabilities
from ..model.cluster import ClusterState, NodeState
from ..model.config import ClusterConfig
from ..model.manager import ManagerState
from .inventory_rules.base import InventoryRules


class Stack(ABC):
    """Everything that is specific to one stack. A new stack subclasses this and is listed in :mod:`registry`.

    Facts travel in two steps, because Ansible passes plain data between a filter and a module. A filter collects the
    nodes' answers with :meth:`observed` or :meth:`discovered`, and a module parses the result with the matching
    ``read_`` method. Only the adapter knows that format; :mod:`node_facts` parses the part that all stacks share.
    """

    name: str
    inventory_rules: InventoryRules

    @property
    def capabilities(self) -> Capabilities:
        """What it can do."""
        return CAPABILITIES[self.name]

    @property
    def advice(self) -> Advice:
        """The commands that it advises."""
        return ADVICE[self.name]

    @abstractmethod
    def observed(self, answers: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
        """Collect the facts for status. An unreachable node has an empty answer."""

    @abstractmethod
    def discovered(self, answers: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
        """Collect the facts for an operation. Each entry names the stack under the key ``stack``."""

    @abstractmethod
    def read_observed(self, servers: Sequence[Mapping[str, Any]], config: ClusterConfig) -> ClusterState:
        """Parse the result of :meth:`observed`, and add the findings that are specific to this stack."""

    @abstractmethod
    def read_discovered(self, servers: Sequence[Mapping[str, Any]], config: ClusterConfig) -> ClusterState:
        """Parse the result of :meth:`discovered`."""

    def check_deploy(self, cluster: ClusterState) -> None:  # noqa: B027 - most stacks have no further precondition
        """Raise a PghaError if a precondition of this stack forbids a deploy."""

    def service_ids(self, cluster: ClusterState, first: str) -> dict[str, int]:
        """Return the ``uid`` and ``gid`` that the service's user needs on every node; empty if any will do."""
        return {}

    def cluster(self, config: ClusterConfig, manager: ManagerState, nodes: Iterable[NodeState]) -> ClusterState:
        """Assemble the state of a cluster of this stack."""
        return ClusterState(self.name, self.capabilities, self.advice, config, manager, tuple(nodes))
