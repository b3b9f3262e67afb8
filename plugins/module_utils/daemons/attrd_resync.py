# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrites lost node attributes and purges removed nodes, as the service pgha-recall or inside pgha-guard.

When a node drops out briefly and rejoins before it is fenced, each side erases the other's transient attributes from
the CIB, including the promotion scores. pacemaker-attrd still has them, but writes only values that change. Without a
score no node is promoted, and a running primary is demoted.

A marker attribute detects this: if it is missing from the CIB, so are the others, and pacemaker-attrd is told to write
all of its values again. The service makes no failover decisions.

Conversely, a removed node stays in the node cache of Pacemaker's controllers, and the next DC writes it back to the
CIB. After a power loss of all nodes, the cluster would wait to fence that node, which is impossible, and start nothing.
Such a CIB entry has a name and no attributes.

The service also runs the check of :mod:`startup_fencing`.
"""

from __future__ import annotations

import contextlib
import logging
import re
import time
import xml.etree.ElementTree as ET
from collections.abc import Sequence

from ..common import runner
from ..common.errors import PghaError
from ..runtime.loop import Worker, run_workers
from . import startup_fencing
from .corosync_group import Group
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
COMMAND_SECONDS = 10.0
NAMES = re.compile(r"^nodelist\.node\.\d+\.name \(str\) = (\S+)$", re.MULTILINE)


def run(argv: Sequence[str]) -> str:
    """Return a command's output; empty if it fails."""
    with contextlib.suppress(PghaError, OSError):
        done = runner.run(argv, timeout=COMMAND_SECONDS)
        return done.stdout if done.rc == 0 else ""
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


def poll(server: str, group: Group) -> float:
    """Run all checks once; return the seconds until the next."""
    state = run(["cibadmin", "--query", "--xpath", f"//node_state[@uname='{server}']"])
    if step(state):
        LOG.warning("the CIB had no transient attributes for %s: rewriting them", server)
    for name in purge_removed_nodes(server):
        LOG.warning("removed node %s reappeared in the CIB: removing it again", name)
    pause = IDLE_POLL_SECONDS
    # A node with a resource history has joined, which saves the query at nearly every poll.
    if "<lrm" not in state and startup_fencing.is_joining(run):
        pause = startup_fencing.POLL_SECONDS
        for name in startup_fencing.restart_if_lost(server, run):
            LOG.warning("%s was lost during the join: restarted pacemaker-controld to have it fenced", name)
    return POLL_SECONDS if time.monotonic() - group.joined_at < FAST_POLL_PERIOD else pause


def main(arguments: Sequence[str]) -> int:
    """Run until killed; the exit status is 2 for invalid arguments."""
    logging.basicConfig(format="%(message)s")
    if len(arguments) != 1:
        LOG.error("usage: pgha-recall SERVER")
        return 2
    worker: Worker = Worker("recall", lambda: poll(arguments[0], group))
    group = Group(MARK, worker.wake)
    return run_workers([worker, group.worker])
