# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What pgha-guard reads from Pacemaker and Corosync, and writes to them.

Reports travel as a private attribute of pacemaker-attrd, which reaches neither the CIB nor the scheduler.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import re
import xml.etree.ElementTree as ET
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ..common.errors import PghaError
from ..common.runner import Runner
from .core.attributes import DATA_STATUS
from .core.model import Membership, Report
from .core.serialization import read_report, report_text

REPORT = "pgha-report"
COMMAND_SECONDS = 2.0
"""Corosync's tools block while a new membership forms."""


@dataclass(frozen=True)
class View:
    """The local copy of the CIB, and Corosync's quorum.

    :ivar attributes: the permanent and transient attributes of each node.
    """

    quorate: bool
    membership: Membership = field(default_factory=Membership)
    attributes: Mapping[str, Mapping[str, str]] = field(default_factory=dict)


def _is_set(state: ET.Element, name: str) -> bool:
    # A keyword before Pacemaker 2.1.7, a timestamp since.
    return state.get(name, "0") not in ("0", "false", "offline")


def view_of(cib: str, quorum: str) -> View:
    """Parse the output of ``cibadmin --query`` and ``corosync-quorumtool -s``.

    :raises ET.ParseError: the former is not XML.
    """
    root, members, gone, attributes = ET.fromstring(cib), set(), set(), {}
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
    each_has_quorum = re.search(r"^Flags:.*\b2Node\b", quorum, re.MULTILINE) is not None
    needs_fencing = each_has_quorum and root.find("configuration/resources//primitive[@class='stonith']") is not None
    quorate = re.search(r"^Quorate:\s+Yes\s*$", quorum, re.MULTILINE) is not None
    membership = Membership(frozenset(members), frozenset(gone), needs_fencing) if quorate else Membership()
    return View(quorate, membership, attributes)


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
        """Return the report of each member, including this node."""
        text = self._output(["attrd_updater", f"--name={REPORT}", "--query", "--all"]) or ""
        return {one.name: one for one in map(read_report, re.findall(r'value="([^"]+)"', text)) if one}

    def publish(self, report: Report) -> bool:
        """Send this node's report."""
        argv = ["attrd_updater", f"--name={REPORT}", f"--update={report_text(report)}", "--private"]
        return self._output(argv) is not None

    def view(self) -> View | None:
        """Return the cluster; None if Pacemaker or Corosync does not answer."""
        # The quorum is read last: a CIB that lacks a node must not be paired with the quorum from before its loss.
        cib = self._output(["cibadmin", "--query"])
        # Without quorum, corosync-quorumtool prints its status and exits with 2.
        quorum = cib and self._output(["corosync-quorumtool", "-s"], (0, 2))
        with contextlib.suppress(ET.ParseError):
            return view_of(cib, quorum) if cib and quorum else None
        return None

    def set_attribute(self, node: str, name: str, value: str | None) -> bool:
        """Set or delete an attribute. Only the data status survives a reboot."""
        change = "--delete" if value is None else f"--update={value}"
        tool = ["crm_attribute", "--lifetime=forever"] if name == DATA_STATUS else ["attrd_updater"]
        return self._output([*tool, f"--node={node}", f"--name={name}", change]) is not None
