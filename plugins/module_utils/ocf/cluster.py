# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What pgha-guard reads from Pacemaker and Corosync, and writes to them.

Reports travel as a private attribute of pacemaker-attrd, which reaches neither the CIB nor the scheduler.
"""

from __future__ import annotations

import contextlib
import re
import xml.etree.ElementTree as ET
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ..common.errors import PghaError
from ..common.runner import Runner
from ..common.unknown import Unknown
from ..quorum.model import Membership, Report
from ..quorum.serialization import read_report, report_text
from .attributes import DATA_STATUS

REPORT = "pgha-report"
COMMAND_SECONDS = 2.0
"""Corosync's tools block while a new membership forms."""


@dataclass(frozen=True)
class Votes:
    """Corosync's quorum.

    :ivar ring: changes with each membership.
    :ivar alone: no other node is a member.
    :ivar two_node: both halves of a partition keep quorum.
    """

    quorate: bool
    ring: str
    alone: bool
    two_node: bool


@dataclass(frozen=True)
class View:
    """The local copy of the CIB, and Corosync's quorum.

    :ivar attributes: the permanent and transient attributes of each node.
    """

    votes: Votes
    membership: Membership = field(default_factory=Membership)
    attributes: Mapping[str, Mapping[str, str]] = field(default_factory=dict)


def _is_set(state: ET.Element, name: str) -> bool:
    # A keyword before Pacemaker 2.1.7, a timestamp since.
    return state.get(name, "0") not in ("0", "false", "offline")


def votes_of(text: str) -> Votes | Unknown:
    """Parse the output of ``corosync-quorumtool -s``."""
    lines = dict(re.findall(r"^(Quorate|Ring ID|Nodes|Flags):[ \t]*(.*?)[ \t]*\n", text, re.MULTILINE))
    if len(lines) < 4 and lines.get("Quorate") != "No":
        return Unknown("corosync-quorumtool printed no complete status")
    two_node = "2Node" in lines.get("Flags", "").split()
    return Votes(lines["Quorate"] == "Yes", lines.get("Ring ID", ""), lines.get("Nodes") == "1", two_node)


def view_of(cib: str, votes: Votes) -> View | Unknown:
    """Parse the output of ``cibadmin --query``."""
    try:
        root = ET.fromstring(cib)
    except ET.ParseError:
        return Unknown("cibadmin printed no XML")
    members, gone, attributes = set(), set(), {}
    for node in root.iterfind("configuration/nodes/node"):
        name, state = node.get("uname", ""), root.find(f"status/node_state[@id='{node.get('id')}']")
        state = ET.Element("node_state") if state is None else state
        pairs = (*node.iterfind("instance_attributes/nvpair"), *state.iterfind("transient_attributes/*/nvpair"))
        attributes[name] = {pair.get("name", ""): pair.get("value", "") for pair in pairs}
        if _is_set(state, "in_ccm") and _is_set(state, "crmd"):
            members.add(name)
        elif state.get("expected") == "down":
            gone.add(name)
    # From Corosync, because a deploy that removes the witness may fail halfway.
    needs_fencing = votes.two_node and root.find("configuration/resources//primitive[@class='stonith']") is not None
    membership = Membership(frozenset(members), frozenset(gone), needs_fencing) if votes.quorate else Membership()
    return View(votes, membership, attributes)


class Cluster:
    """Runs the tools. One that fails or does not answer tells nothing."""

    def __init__(self, runner: Runner) -> None:
        self._run = runner

    def _output(self, argv: Sequence[str], success: Sequence[int] = (0,)) -> str | None:
        with contextlib.suppress(PghaError):
            done = self._run(argv, timeout=COMMAND_SECONDS)
            return done.stdout if done.rc in success else None
        return None

    def reports(self) -> dict[str, Report]:
        """Return the report of each member, including this node. No decision takes a missing one for consent."""
        text = self._output(["attrd_updater", f"--name={REPORT}", "--query", "--all"]) or ""
        reports = map(read_report, re.findall(r'value="([^"]+)"', text))
        return {report.name: report for report in reports if isinstance(report, Report)}

    def publish(self, report: Report) -> bool:
        """Send this node's report."""
        argv = ["attrd_updater", f"--name={REPORT}", f"--update={report_text(report)}", "--private"]
        return self._output(argv) is not None

    def votes(self) -> Votes | Unknown:
        """Return Corosync's quorum."""
        # Without quorum, corosync-quorumtool prints its status and exits with 2.
        text = self._output(["corosync-quorumtool", "-s"], (0, 2))
        return Unknown("corosync-quorumtool does not answer") if text is None else votes_of(text)

    def view(self) -> View | Unknown:
        """Return the cluster."""
        # The quorum is read last: a CIB that lacks a node must not be paired with the quorum from before its loss.
        if (cib := self._output(["cibadmin", "--query"])) is None:
            return Unknown("cibadmin does not answer")
        votes = self.votes()
        return votes if isinstance(votes, Unknown) else view_of(cib, votes)

    def set_attribute(self, node: str, name: str, value: str | None) -> bool:
        """Set or delete an attribute. Only the data status survives a reboot."""
        change = "--delete" if value is None else f"--update={value}"
        tool = ["crm_attribute", "--lifetime=forever"] if name == DATA_STATUS else ["attrd_updater"]
        return self._output([*tool, f"--node={node}", f"--name={name}", change]) is not None
