# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a server's attributes back to the cluster's configuration when that has lost them, and takes out who has left.

A server that is silent for a moment, and back before anybody has fenced it, is the danger: the others erase what the
configuration says of it until its next boot, promotion scores among that, and it erases theirs. Pacemaker's attribute
manager still knows all of it, and writes down what changes, which nothing does. Without a score nobody is promoted, and
a primary is demoted.

An attribute of its own tells: where that is gone from the configuration, the others are, too, and the manager is asked
to write all that it knows. It decides nothing.

The other way round, a server that was removed stays in the memory of pacemaker's controllers, whatever they are told.
The next one that leads writes it into the configuration again. After a power loss of all, the cluster would wait for a
proof that it is off, which nobody can give, and start nothing. Such an entry says nothing of its server but the name.

The role pacemaker places this file on the servers as it is: it needs nothing but Python's standard library.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import logging
import os
import re
import select
import subprocess
import sys
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable, Sequence

LOG = logging.getLogger("pgha-recall")
"""The standard error of a service is the journal."""
MARK = "pgha-recall"
LOOK_SECONDS = 0.5
"""The cluster acts on a loss two or three seconds later, when the server that was silent has joined again."""
CARE_SECONDS = 15.0
"""After a server has gone or come: that is when something is lost."""
IDLE_SECONDS = 10.0
"""Each look costs a hundredth of a second of processor."""
RETRY_SECONDS = 1.0
"""While corosync does not run."""
COMMAND_SECONDS = 10.0
NAMES = re.compile(r"^nodelist\.node\.\d+\.name \(str\) = (\S+)$", re.MULTILINE)
MEMBERS = ("corosync-cmapctl", "-T", "runtime.members")
"""Says something whenever a server has gone or come, until its input ends."""


def run(argv: Sequence[str]) -> str:
    """Return what a command says; empty when it fails."""
    with contextlib.suppress(subprocess.TimeoutExpired, OSError):
        done = subprocess.run(argv, check=False, capture_output=True, text=True, timeout=COMMAND_SECONDS)
        return done.stdout if done.returncode == 0 else ""
    return ""


def is_lost(state: str) -> bool:
    """Tell whether the configuration has lost the mark of a member.

    :param state: the server's ``node_state``; empty where the cluster does not run, and then nothing is lost.
    :raises ET.ParseError: it is not XML.
    """
    if not state:
        return False
    marks = ET.fromstring(state).iterfind("transient_attributes/instance_attributes/nvpair")
    return MARK not in {pair.get("name") for pair in marks}


def step(server: str, command: Callable[[Sequence[str]], str] = run) -> bool:
    """Look, and let the attribute manager write where something is lost; return whether that was so."""
    if not is_lost(command(["cibadmin", "--query", "--xpath", f"//node_state[@uname='{server}']"])):
        return False
    # The first time nobody knows the mark yet. Later this changes nothing, which is why nothing was written.
    command(["attrd_updater", "--name", MARK, "--update", "yes"])
    command(["attrd_updater", "--refresh"])
    return True


def forget(server: str, command: Callable[[Sequence[str]], str] = run) -> list[str]:
    """Take out of the configuration whom only the memory of a controller names; return their names."""
    nodes = command(["cibadmin", "--query", "--xpath", "//configuration/nodes"]) or "<nodes/>"
    bare = [node.get("uname", "") for node in ET.fromstring(nodes).iterfind("node") if not len(node)]
    # Hardly ever one: corosync is not asked at every look.
    listed = NAMES.findall(command(["corosync-cmapctl", "nodelist."])) if bare else []
    # A list that does not name this server is no answer.
    left = [name for name in bare if name not in listed] if server in listed else []
    for name in left:
        command(["crm_node", "--force", f"--remove={name}"])
    return left


class Members:
    """The servers of the cluster, followed without asking."""

    def __init__(self, argv: Sequence[str] = MEMBERS) -> None:
        self._argv = argv
        self._follow()

    def _follow(self) -> None:
        self._said, told = os.pipe()
        self._tracker = subprocess.Popen(self._argv, stdin=subprocess.PIPE, stdout=told, stderr=subprocess.DEVNULL)
        os.close(told)

    def changed(self, seconds: float) -> bool:
        """Wait for so long at the most; return whether a server has gone or come, or corosync itself."""
        if not select.select([self._said], [], [], seconds)[0]:
            return False
        if not os.read(self._said, 65536):
            os.close(self._said)
            self._tracker.communicate()
            time.sleep(RETRY_SECONDS)
            self._follow()
        return True


def main(arguments: Sequence[str]) -> int:
    """Run until somebody ends this process; the exit status is 2 for arguments that are not understood."""
    logging.basicConfig(format="%(message)s")
    if len(arguments) != 1:
        LOG.error("usage: pgha-recall SERVER")
        return 2
    members, careful = Members(), time.monotonic() + CARE_SECONDS
    while True:
        if step(arguments[0]):
            LOG.warning("the cluster had nothing on record of %s: its attributes are written again", arguments[0])
        for name in forget(arguments[0]):
            LOG.warning("%s has left the cluster, which remembered it: it is forgotten again", name)
        if members.changed(LOOK_SECONDS if time.monotonic() < careful else IDLE_SECONDS):
            careful = time.monotonic() + CARE_SECONDS


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))
