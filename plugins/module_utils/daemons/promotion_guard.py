# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pgha-guard service: prevents promotion based on a stale CIB. See docs/adr/promotion-guard.md.

The resource agent stores each node's data status in the CIB, of which every node has a copy. The copy of a node that
was offline is stale. This service answers two questions:

- Is this node's CIB current? Only then does it set ``pgha-current``, without which the node cannot be promoted.
- May the local primary run without its synchronous standby? pgha-pg-ctl asks before it drops the standby.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import logging
import re
import socket
import subprocess
import sys
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..common.sd_notify import keep_alive

LOG = logging.getLogger("pgha-guard")
CURRENT, RANK = "pgha-current", "pgha-rank"
POLL_SECONDS = 2.0
"""Shorter than wal_sender_timeout, after which a primary could drop its synchronous standby."""
COMMAND_SECONDS, ANSWER_SECONDS, CIB_WRITE_SECONDS = 10.0, 5.0, 2.0
# This node's copy of the CIB on disk; every configuration change increments its version.
CIB_FILE = Path("/var/lib/pacemaker/cib/cib.xml")
VERSION = re.compile(r'<cib(?=[^>]*\sadmin_epoch="(\d+)")(?=[^>]*\sepoch="(\d+)")')
JOINED = re.compile(r"S_(IDLE|NOT_DC|POLICY_ENGINE|TRANSITION_ENGINE)")
"""The states of a controller that is in no election and has the cluster's CIB."""
USAGE = "usage: pgha-guard serve SOCKET RESOURCE SERVER MODE_FILE, or pgha-guard ask SOCKET"


@dataclass(frozen=True)
class Node:
    """One database node, according to the local CIB.

    :ivar member: it has joined the cluster, so it has the same CIB as all other members.
    :ivar gone: it was fenced or shut down cleanly.
    :ivar latest: it was the last primary.
    :ivar primary: it is the primary now.
    :ivar current: it has the attribute ``pgha-current``.
    :ivar rank: the ``admin_epoch`` that it set last.
    """

    name: str
    member: bool
    gone: bool
    latest: bool
    primary: bool
    current: bool
    rank: str = ""


@dataclass(frozen=True)
class View:
    """The cluster as seen from this node.

    :ivar quorate: this partition has quorum.
    :ivar synchronous: ``rep_mode`` is ``sync``: a standby has every commit unless the primary was allowed to drop it.
    :ivar needs_fencing: quorum is not enough for that permission. Two nodes without a witness both keep quorum in a
        partition, and one of them is fenced. (Without fence devices, the operator has accepted that risk.)
    :ivar rank: ``admin_epoch``. The CIB with the highest value wins, regardless of which has more changes.
    :ivar watchdog: a lost node is only assumed to have reset itself, so this node may have outlived its fencing.
    """

    quorate: bool
    servers: tuple[Node, ...]
    synchronous: bool
    needs_fencing: bool
    rank: int = 0
    watchdog: bool = False

    def named(self, name: str) -> Node | None:
        """Return the node with this name."""
        return next((one for one in self.servers if one.name == name), None)


def _find(element: ET.Element, path: str) -> ET.Element:
    """Return the matching element, or an empty one."""
    found = element.find(path)
    return ET.Element("none") if found is None else found


def _is_set(state: ET.Element, name: str) -> bool:
    # A keyword before Pacemaker 2.1.7, a timestamp since.
    return state.get(name, "0") not in ("0", "false", "offline")


def _pairs(element: ET.Element, path: str) -> dict[str, str]:
    return {pair.get("name", ""): pair.get("value", "") for pair in element.iterfind(path)}


def view_of(text: str, resource: str, quorum: str) -> View:
    """Parse the output of ``cibadmin --query``.

    :param quorum: the output of ``corosync-quorumtool -s``.
    :raises ET.ParseError: it is not XML.
    """
    root, found = ET.fromstring(text), []
    resources = _find(root, "configuration/resources")
    parameters = _pairs(_find(resources, f".//primitive[@id='{resource}']"), "instance_attributes/nvpair")
    for name in parameters.get("node_list", "").split():
        node = _find(root, f"configuration/nodes/node[@uname='{name}']")
        state = _find(root, f"status/node_state[@id='{node.get('id')}']")
        record = _pairs(node, "instance_attributes/nvpair")
        transient = _pairs(state, "transient_attributes/instance_attributes/nvpair")
        member = _is_set(state, "in_ccm") and _is_set(state, "crmd")
        found.append(
            Node(
                name=name,
                # A node that is still joining has not taken part in choosing the newest CIB.
                member=member and state.get("join") == "member",
                gone=not member and state.get("expected") == "down",
                latest=record.get(f"{resource}-data-status") == "LATEST",
                primary=transient.get(f"{resource}-status") == "PRI",
                current=CURRENT in transient,
                rank=record.get(RANK, ""),
            )
        )
    # Queried from Corosync each time: a deploy removes the witness long before it reconfigures this service.
    each_has_quorum = re.search(r"^Flags:.*\b2Node\b", quorum, re.MULTILINE) is not None
    needs_fencing = each_has_quorum and resources.find(".//primitive[@class='stonith']") is not None
    synchronous = parameters.get("rep_mode") == "sync"
    watchdog = resources.find(".//primitive[@type='fence_watchdog']") is not None
    rank = int(root.get("admin_epoch", "0"))
    return View(is_quorate(quorum), tuple(found), synchronous, needs_fencing, rank, watchdog)


def is_quorate(text: str) -> bool:
    """Read ``corosync-quorumtool -s``."""
    return re.search(r"^Quorate:\s+Yes\s*$", text, re.MULTILINE) is not None


def has_no_synchronous_standby(mode: Path) -> bool:
    """Return whether the replication mode file sets an empty ``synchronous_standby_names``."""
    text = mode.read_text(encoding="utf-8") if mode.exists() else ""
    return re.search(r"^\s*synchronous_standby_names\s*=\s*''\s*$", text, re.MULTILINE) is not None


def is_current(view: View, me: str, *, alone: bool) -> bool:
    """Return whether this node's CIB is known to be up to date.

    :param alone: this node last ran as primary without a synchronous standby, so no other node has all commits.
    """
    mine = view.named(me)
    if mine is None or not mine.member or not view.quorate:
        return False
    # Any two majorities of the database nodes overlap, and no node is promoted without a majority or the witness's
    # vote, so some member has seen the last promotion. The witness stores no CIB and does not count.
    if 2 * sum(one.member for one in view.servers) > len(view.servers):
        return True
    # With asynchronous replication, a standby may have been promoted later without asking for permission.
    return mine.latest and alone and view.synchronous


def must_clear_current(view: View, me: str) -> bool:
    """Return whether this node must clear ``pgha-current``, because the quorate partition could go on without it."""
    mine = view.named(me)
    # A primary keeps it: no node is promoted before the primary is proven to be off.
    return mine is not None and mine.current and not view.quorate and not mine.primary


def denial_reason(view: View, me: str) -> str:
    """Return why the primary must not drop its synchronous standby; empty if it may.

    If only one partition has quorum, the nodes of the other have cleared ``pgha-current`` by then.
    """
    if view.named(me) is None:
        return "this node is not in the resource's node_list"
    if not view.quorate:
        return "this partition has no quorum: the other one may promote a standby"
    lost = [one.name for one in view.servers if view.needs_fencing and not one.member and not one.gone]
    return f"{' and '.join(lost)} has not been fenced or shut down cleanly" if lost else ""


def run(argv: Sequence[str]) -> str:
    """Return a command's output; empty if it fails."""
    with contextlib.suppress(subprocess.TimeoutExpired, OSError):
        done = subprocess.run(argv, check=False, capture_output=True, text=True, timeout=COMMAND_SECONDS)
        # Without quorum, corosync-quorumtool prints its status and exits with 2.
        if done.returncode in (0, 2):
            return done.stdout
    return ""


class Guard:
    """Polls the cluster and answers requests. ``mode`` is the replication mode file that pgha-pg-ctl applied last."""

    def __init__(self, resource: str, me: str, mode: Path, *, command: Callable[[Sequence[str]], str] = run) -> None:
        self._resource, self._me, self._mode, self._command, self.copy = resource, me, mode, command, CIB_FILE
        # The current members, and whether admin_epoch must be raised because one has left.
        self._members, self._due = set[str](), False

    def view(self) -> View | None:
        """Query the cluster; None if it does not answer, which is neither a loss of quorum nor a permission."""
        with contextlib.suppress(ET.ParseError):
            if quorum := self._command(["corosync-quorumtool", "-s"]):
                return view_of(self._command(["cibadmin", "--query"]), self._resource, quorum)
        return None

    def _cib_is_on_disk(self) -> bool:
        """Return whether Pacemaker still writes the CIB to disk: after one failed write it never tries again."""
        ends = time.monotonic() + CIB_WRITE_SECONDS
        while time.monotonic() < ends:
            with contextlib.suppress(OSError):
                live = VERSION.findall(self._command(["cibadmin", "--query"]))[:1]
                if live and live == VERSION.findall(self.copy.read_text(encoding="utf-8"))[:1]:
                    return True
            time.sleep(0.05)
        return False

    def step(self) -> None:
        """Poll once, and update ``pgha-current`` and ``admin_epoch``."""
        if (view := self.view()) is None or (mine := view.named(self._me)) is None:
            return
        if must_clear_current(view, self._me):
            LOG.warning("no quorum: %s cannot be promoted until it rejoins its peers (%s cleared)", self._me, CURRENT)
            self._command(["attrd_updater", "--name", CURRENT, "--delete"])
        elif not mine.current and is_current(view, self._me, alone=has_no_synchronous_standby(self._mode)):
            LOG.warning("the CIB on %s is current (%s set)", self._me, CURRENT)
            self._command(["attrd_updater", "--name", CURRENT, "--update", "yes"])
        members = {one.name for one in view.servers if one.member}
        self._due, self._members = self._due or not self._members <= members, members
        if mine.primary and (self._due or mine.rank != str(view.rank)) and not self._denial(view):
            self._raise_admin_epoch(view)

    def _denial(self, view: View) -> str:
        """As :func:`denial_reason`. After a freeze the quorum is stale until Corosync notices that members are gone."""
        peers = [one.name for one in view.servers if view.watchdog and one.member and one.name != self._me]
        silent = [name for name in peers if not JOINED.search(self._command(["crmadmin", f"-S{name}", "--timeout=2s"]))]
        return denial_reason(view, self._me) or (f"{silent[0]} is a member but does not answer" if silent else "")

    def _raise_admin_epoch(self, view: View) -> None:
        """Raise ``admin_epoch`` so that this CIB wins. Pacemaker writes it to disk with the next change."""
        rank, self._due = str(view.rank + 1), False
        self._command(["cibadmin", "--modify", "--xml-text", f'<cib admin_epoch="{rank}"/>'])
        self._command(["crm_attribute", "--type", "nodes", "--node", self._me, "--name", RANK, "--update", rank])

    def answer(self) -> str:
        """Return ``yes`` if the local primary may drop its synchronous standby, or else the reason."""
        if (view := self.view()) is None:
            why = "Pacemaker or Corosync is not responding"
        elif not (why := self._denial(view)):
            self._raise_admin_epoch(view)
            if not self._cib_is_on_disk():
                why = f"Pacemaker no longer writes {self.copy}: free disk space, then run 'pkill -PIPE pacemaker-based'"
        LOG.warning("running without a synchronous standby: %s", f"denied, {why}" if why else "permitted")
        return why or "yes"

    def serve(self, listener: socket.socket) -> None:
        """Poll periodically and answer requests in between, until killed."""
        while True:
            keep_alive()
            self.step()
            ends = time.monotonic() + POLL_SECONDS
            while (left := ends - time.monotonic()) > 0:
                listener.settimeout(left)
                with contextlib.suppress(OSError):
                    client, _address = listener.accept()
                    with client:
                        client.sendall(self.answer().encode())


def listen(place: Path) -> socket.socket:
    """Open the socket for root and this process's group only: requests are served one at a time."""
    place.unlink(missing_ok=True)
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(str(place))
    place.chmod(0o660)
    listener.listen()
    return listener


def ask(place: Path) -> str:
    """Ask the service; return ``yes`` or the reason for a denial. No answer is a denial."""
    try:
        with socket.socket(socket.AF_UNIX) as client:
            client.settimeout(ANSWER_SECONDS)
            client.connect(str(place))
            return client.recv(1000).decode() or "pgha-guard gave no answer"
    except OSError as error:
        return f"pgha-guard gave no answer ({error})"


def main(arguments: Sequence[str]) -> int:
    """Run; the exit status is 1 for a denial and 2 for invalid arguments."""
    logging.basicConfig(format="%(message)s")
    match list(arguments):
        case ["serve", place, resource, me, mode]:
            Guard(resource, me, Path(mode)).serve(listen(Path(place)))
            return 0
        case ["ask", place]:
            if (answer := ask(Path(place))) != "yes":
                LOG.warning("%s", answer)
            return int(answer != "yes")
    LOG.error(USAGE)
    return 2


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))
