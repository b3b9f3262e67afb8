# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pgha-recall service: rewrites node attributes that the CIB has lost, and purges removed nodes.

When a node drops out briefly and rejoins before it is fenced, each side erases the other's transient attributes from
the CIB, including the promotion scores. pacemaker-attrd still has them, but writes only values that change. Without a
score no node is promoted, and a running primary is demoted.

A marker attribute detects this: if it is missing from the CIB, so are the others, and pacemaker-attrd is told to write
all of its values again. The service makes no failover decisions.

Conversely, a removed node stays in the node cache of Pacemaker's controllers, and the next DC writes it back to the
CIB. After a power loss of all nodes, the cluster would wait to fence that node, which is impossible, and start nothing.
Such a CIB entry has a name and no attributes.

The service also runs the check of :mod:`startup_fencing`.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import logging
import math
import os
import re
import select
import subprocess
import sys
import time
import xml.etree.ElementTree as ET
from collections.abc import Sequence

from ..runtime.sd_notify import keep_alive
from . import startup_fencing
from .startup_fencing import Command

LOG = logging.getLogger("pgha-recall")
"""Logs to standard error, which systemd sends to the journal."""
MARK = "pgha-recall"
POLL_SECONDS = 0.1
"""Pacemaker can act on lost attributes within half a second."""
FAST_POLL_PERIOD = 15.0
"""How long to poll fast after a node has joined, which is when attributes get lost."""
IDLE_POLL_SECONDS = 10.0
"""Each poll costs about 10 ms of CPU time."""
RETRY_SECONDS = 1.0
"""Retry interval while Corosync is not running."""
COMMAND_SECONDS = 10.0
NAMES = re.compile(r"^nodelist\.node\.\d+\.name \(str\) = (\S+)$", re.MULTILINE)
MEMBERS = ("corosync-cmapctl", "-T", "runtime.members")
"""Prints a line at each membership change. Its standard input must stay open."""


def run(argv: Sequence[str]) -> str:
    """Return a command's output; empty if it fails."""
    with contextlib.suppress(subprocess.TimeoutExpired, OSError):
        done = subprocess.run(argv, check=False, capture_output=True, text=True, timeout=COMMAND_SECONDS)
        return done.stdout if done.returncode == 0 else ""
    return ""


def is_lost(state: str) -> bool:
    """Return whether a member's marker attribute is missing from the CIB.

    :param state: the node's ``node_state``; empty if Pacemaker is not running, in which case nothing is lost.
    :raises ET.ParseError: it is not XML.
    """
    if not state:
        return False
    marks = ET.fromstring(state).iterfind("transient_attributes/instance_attributes/nvpair")
    return MARK not in {pair.get("name") for pair in marks}


def step(state: str, command: Command = run) -> bool:
    """Make pacemaker-attrd rewrite its attributes if this ``node_state`` lacks them; return whether it does."""
    if not is_lost(state):
        return False
    # Creates the marker on the first run. Later the value is unchanged, so only --refresh writes it.
    command(["attrd_updater", "--name", MARK, "--update", "yes"])
    command(["attrd_updater", "--refresh"])
    return True


def purge_removed_nodes(server: str, command: Command = run) -> list[str]:
    """Remove nodes from the CIB that only a controller's cache still lists; return their names."""
    nodes = command(["cibadmin", "--query", "--xpath", "//configuration/nodes"]) or "<nodes/>"
    bare = [node.get("uname", "") for node in ET.fromstring(nodes).iterfind("node") if not len(node)]
    # Such entries are rare, so Corosync is not queried at every poll.
    listed = NAMES.findall(command(["corosync-cmapctl", "nodelist."])) if bare else []
    # A node list without this node is not a valid answer.
    left = [name for name in bare if name not in listed] if server in listed else []
    for name in left:
        command(["crm_node", "--force", f"--remove={name}"])
    return left


class Members:
    """Tracks Corosync membership changes without polling."""

    def __init__(self, argv: Sequence[str] = MEMBERS) -> None:
        # A program buffers its output to a pipe, so a change would arrive only with much later ones.
        self._argv = ["stdbuf", "--output=L", *argv]
        self._joined_at = -math.inf
        self._start_tracker()

    def _start_tracker(self) -> None:
        self._output, write_end = os.pipe()
        self._tracker = subprocess.Popen(self._argv, stdin=subprocess.PIPE, stdout=write_end, stderr=subprocess.DEVNULL)
        os.close(write_end)

    def fileno(self) -> int:
        """Return the descriptor that becomes readable at a change."""
        return self._output

    def changed(self, seconds: float) -> bool:
        """Wait up to ``seconds``; return whether the membership changed, or Corosync stopped or started."""
        if not select.select([self._output], [], [], seconds)[0]:
            return False
        lines = os.read(self._output, 65536)
        if b"= joined" in lines:
            self._joined_at = time.monotonic()
        if not lines:
            os.close(self._output)
            self._tracker.communicate()
            time.sleep(RETRY_SECONDS)
            self._start_tracker()
        return True

    def has_joined_within(self, seconds: float) -> bool:
        """Return whether ``changed`` has seen a node join in the last ``seconds``."""
        return time.monotonic() - self._joined_at < seconds


def main(arguments: Sequence[str]) -> int:
    """Run until killed; the exit status is 2 for invalid arguments."""
    logging.basicConfig(format="%(message)s")
    if len(arguments) != 1:
        LOG.error("usage: pgha-recall SERVER")
        return 2
    members = Members()
    while True:
        keep_alive()
        state = run(["cibadmin", "--query", "--xpath", f"//node_state[@uname='{arguments[0]}']"])
        if step(state):
            LOG.warning("the CIB had no transient attributes for %s: rewriting them", arguments[0])
        for name in purge_removed_nodes(arguments[0]):
            LOG.warning("removed node %s reappeared in the CIB: removing it again", name)
        pause = IDLE_POLL_SECONDS
        # A node with a resource history has joined, which saves the query at nearly every poll.
        if "<lrm" not in state and startup_fencing.is_joining(run):
            pause = startup_fencing.POLL_SECONDS
            for name in startup_fencing.restart_if_lost(arguments[0], run):
                LOG.warning("%s was lost during the join: restarted pacemaker-controld to have it fenced", name)
        members.changed(POLL_SECONDS if members.has_joined_within(FAST_POLL_PERIOD) else pause)


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))
