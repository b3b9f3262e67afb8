# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes Pacemaker fence a node that is lost while this one is joining the cluster.

A new DC fences the nodes that it has never seen, and those that were running resources. A node that it saw in
Corosync's membership, and lost before it had received the cluster's status, is neither: it counts as cleanly stopped,
although it may still be the primary. A restarted controller has never seen that node.

The restart must come before the election of a DC, which follows 20 s after the controller's start.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

Command = Callable[[Sequence[str]], str]
"""Returns a command's output; empty if it fails."""
POLL_SECONDS = 0.5
"""The controller learns of a loss some time after Corosync, which waits for the quorum device."""


def is_joining(command: Command) -> bool:
    """Return whether Pacemaker runs here, but its CIB has no resource history of any node yet."""
    # The status need not be empty: pacemaker-attrd creates a node_state for this node's attributes.
    return bool(command(["cibadmin", "--query", "--xpath", "/cib/status[not(node_state/lrm)]"]))


def restart_if_lost(server: str, command: Command) -> list[str]:
    """Restart the controller of a joining node if it has lost other nodes; return their names."""
    nodes = (line.split() for line in command(["crm_node", "--list"]).splitlines())
    lost = [words[1] for words in nodes if words[2:] == ["lost"]]
    # A node whose controller dies after it has joined is fenced. So is_joining is checked again, just before the kill.
    if not (lost and "S_PENDING" in command(["crmadmin", f"--status={server}"]) and is_joining(command)):
        return []
    # pacemakerd starts it again. A clean stop would first wait for the election.
    command(["pkill", "--signal=KILL", "--exact", "pacemaker-contr"])
    return lost
