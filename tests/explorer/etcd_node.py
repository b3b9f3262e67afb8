# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A poll of pgha-agent with more than two nodes, and its requests to etcd, which call the real decisions."""

import functools
import itertools
from dataclasses import replace

from ansible_collections.pgha.cluster.plugins.module_utils.quorum import decide, election, ledger
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Ledger, Observation, Policy

from .ocf_node import PRIMARY, STANDBY, STOPPED, Guards, Inputs, Node

MISSING = 0
"""The index of a key that does not exist."""


class Agents(Guards):
    """The nodes that have one policy.

    :param beside: those with another, with which these share the numbers of records and ledgers.
    """

    def __init__(self, policy: Policy, beside: Agents | None = None) -> None:
        super().__init__(policy)
        self._ledger_numbers = {repr(None): MISSING}
        if beside:
            self.records, self._numbers = beside.records, beside._numbers
            self.ledgers, self._ledger_numbers = beside.ledgers, beside._ledger_numbers
        for name in ("may_run", "request", "claim", "ledger_with_serial", "takes_over"):
            setattr(self, name, functools.cache(getattr(self, name)))

    def ledger_number(self, value: Ledger | None) -> int:
        """Return the index of a value of the key."""
        if (number := self._ledger_numbers.setdefault(repr(value), len(self.ledgers))) == len(self.ledgers):
            self.ledgers.append(value)
        return number

    def ledger_with_serial(self, number: int, serial: int) -> int:
        """Return a value of the key with another serial."""
        value = self.ledgers[number]
        return self.ledger_number(replace(value, config=replace(value.config, serial=serial)))

    def may_run(self, node: Node, inputs: Inputs) -> bool:
        """Return whether it may be started as a standby."""
        return decide.may_run(self._observe(node, inputs))

    def request(self, node: Node, inputs: Inputs) -> int:
        """Return the value that it wants to write over the one that it has read; MISSING if none."""
        o = self._observe(node, inputs)
        return self.ledger_number(ledger.registration(o) if o.ledger else ledger.enrolment(o))

    def claim(self, node: Node, inputs: Inputs) -> int:
        """Return the value with which it would start an election; MISSING if none."""
        return self.ledger_number(ledger.claim(self._observe(node, inputs)))

    def _apply(self, node: Node, o: Observation) -> Node:
        if node.postgres is PRIMARY and ledger.term_has_ended(o):
            return node.stopped()._replace(restarts=True)
        forced = election.has_won(o) and not ledger.term_has_ended(o)
        claimed = o.ledger and (o.ledger.term, o.ledger.candidate) == (o.record.term, o.name)
        if node.candidate and not (forced or claimed or o.ledger is None):
            return node._replace(candidate=False)
        after = super()._apply(node, o)
        return after._replace(restarts=True) if after.postgres is STOPPED else after

    def takes_over(self, candidate: Node, voters: tuple[Node, ...], key: int) -> bool:
        """Return whether a candidate is promoted with the WAL that it has, if only these nodes and etcd are left."""
        nodes = [candidate, *voters]
        while nodes[0].postgres is STANDBY:
            before = (*nodes, key)
            for place, node in enumerate(nodes):
                inputs = Inputs(tuple(other.report for other in nodes if other is not node and other.report))
                nodes[place] = self.poll(node._replace(loaded=node.files), inputs)
                if not place:
                    key = (nodes[0].ledger == key and self.request(nodes[0], inputs)) or key
            if (*nodes, key) == before:
                if nodes[0].ledger == key:
                    break
                nodes[0] = nodes[0]._replace(ledger=key)
        return nodes[0].postgres is PRIMARY

    def electors_with(self, key: int, node: Node, others: tuple[Node, ...]) -> list[str] | None:
        """Return other nodes with whose votes this one could be promoted after a claim; None if there are none."""
        if key == MISSING:
            return None
        own, *stopped = (Node(n.name, n.record, "x" * len(n.wal)) for n in (node, *others))
        # With its lock it would be stopped before it hears a voter.
        candidate = Node(*own[:3], False, STANDBY, "new", candidate=True, ledger=key)
        reports = tuple(self.poll(other, Inputs(())).report for other in stopped)
        key = self.claim(candidate, Inputs(reports))
        candidate = candidate._replace(ledger=key)
        groups = (group for size in range(len(others) + 1) for group in itertools.combinations(stopped, size))
        return next(
            ([voter.name for voter in group] for group in groups if self.takes_over(candidate, group, key)), None
        )
