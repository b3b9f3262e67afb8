# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Guards a cluster against the memory of one server: see docs/adr/promotion-guard.md.

What the resource agent knows of each server's data stands in the cluster's configuration, of which each server has a
copy. The copy of a server that was away is from before. Two questions are answered here, and nothing is done otherwise:

- is this server's copy current? Only then it carries the attribute without which the cluster promotes nobody on it;
- may the primary here go on without its standby? Asked by the agent's ``pg_ctl`` before it stops waiting for it.

The role stack_pacemaker places this file on the servers as it is: it needs nothing but Python's standard library.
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

LOG = logging.getLogger("pgha-guard")
CURRENT, RANK = "pgha-current", "pgha-rank"
LOOK_SECONDS = 2.0
"""Less than the time after which a primary misses its standby (wal_sender_timeout): then it could go on alone."""
COMMAND_SECONDS, ANSWER_SECONDS, KEPT_SECONDS = 10.0, 5.0, 2.0
# Pacemaker's configuration on this server; every change counts its version up.
COPY = Path("/var/lib/pacemaker/cib/cib.xml")
VERSION = re.compile(r'<cib(?=[^>]*\sadmin_epoch="(\d+)")(?=[^>]*\sepoch="(\d+)")')
USAGE = "usage: pgha-guard serve SOCKET RESOURCE SERVER MODE_FILE, or pgha-guard ask SOCKET"


@dataclass(frozen=True)
class Server:
    """One database server, as the copy of the cluster's configuration on this one has it.

    :ivar member: it takes part in the cluster, and so all members have the same copy.
    :ivar gone: it is proven to be off, or left in order.
    :ivar latest: it was the last primary.
    :ivar primary: it is primary now.
    :ivar current: it carries the attribute.
    :ivar rank: with which number it made its copy win last.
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
    """What this server sees.

    :ivar quorate: its side of the cluster may decide.
    :ivar waits: a standby has every commit unless its primary goes on alone, which needs leave (``sync``).
    :ivar proof: quorum is not enough for that leave. Two servers without a vote host both have it when they lose each
        other, and one of them is fenced. (Where nobody can be, that was accepted.)
    :ivar rank: of copies that differ that with the highest wins, whichever has more changes (C(admin_epoch)).
    """

    quorate: bool
    servers: tuple[Server, ...]
    waits: bool
    proof: bool
    rank: int = 0

    def named(self, name: str) -> Server | None:
        """Return the server of a name."""
        return next((one for one in self.servers if one.name == name), None)


def _find(element: ET.Element, path: str) -> ET.Element:
    """Return what is there, or an element that says nothing."""
    found = element.find(path)
    return ET.Element("none") if found is None else found


def _said(state: ET.Element, name: str) -> bool:
    # Before pacemaker 2.1.7 a word, then the time since when.
    return state.get(name, "0") not in ("0", "false", "offline")


def _pairs(element: ET.Element, path: str) -> dict[str, str]:
    return {pair.get("name", ""): pair.get("value", "") for pair in element.iterfind(path)}


def view_of(text: str, resource: str, quorum: str) -> View:
    """Read the database servers from ``cibadmin --query``.

    :param quorum: what ``corosync-quorumtool -s`` says.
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
        member = _said(state, "in_ccm") and _said(state, "crmd")
        found.append(
            Server(
                name=name,
                # A server that is joining has not taken part in the choice of whose copy counts.
                member=member and state.get("join") == "member",
                gone=not member and state.get("expected") == "down",
                latest=record.get(f"{resource}-data-status") == "LATEST",
                primary=transient.get(f"{resource}-status") == "PRI",
                current=CURRENT in transient,
                rank=record.get(RANK, ""),
            )
        )
    # Asked of corosync each time: a deploy takes the vote host away long before it comes to this program.
    each_has_quorum = re.search(r"^Flags:.*\b2Node\b", quorum, re.MULTILINE) is not None
    proof = each_has_quorum and resources.find(".//primitive[@class='stonith']") is not None
    waits = parameters.get("rep_mode") == "sync"
    return View(is_quorate(quorum), tuple(found), waits, proof, int(root.get("admin_epoch", "0")))


def is_quorate(text: str) -> bool:
    """Read ``corosync-quorumtool -s``."""
    return re.search(r"^Quorate:\s+Yes\s*$", text, re.MULTILINE) is not None


def waits_for_nobody(mode: Path) -> bool:
    """Tell whether a file of the resource agent lets commits wait for no standby."""
    text = mode.read_text(encoding="utf-8") if mode.exists() else ""
    return re.search(r"^\s*synchronous_standby_names\s*=\s*''\s*$", text, re.MULTILINE) is not None


def is_current(view: View, me: str, *, alone: bool) -> bool:
    """Tell whether what this server remembers is what was true last.

    :param alone: the last that this server did as primary was to go on without a standby, so that no other one has all
        commits since.
    """
    mine = view.named(me)
    if mine is None or not mine.member or not view.quorate:
        return False
    # Two majorities of the database servers have one in common, and nobody became primary without a majority or an
    # arbiter's word: it was there, or it was told. The arbiter itself remembers nothing, and does not count.
    if 2 * sum(one.member for one in view.servers) > len(view.servers):
        return True
    # Where commits wait for nobody anyway, a standby may have gone on after this one, and asked nobody.
    return mine.latest and alone and view.waits


def is_void(view: View, me: str) -> bool:
    """Tell whether this server has to forget that it was current: those who may decide could go on without it."""
    mine = view.named(me)
    # Not a primary: nobody takes over from it before it is proven to be off.
    return mine is not None and mine.current and not view.quorate and not mine.primary


def why_not_alone(view: View, me: str) -> str:
    """Return why the primary must not stop waiting for its standby; empty when it may.

    Where one side alone has quorum, the other one has forgotten then that it was current.
    """
    if view.named(me) is None:
        return "the cluster does not know this server"
    if not view.quorate:
        return "this side of the cluster has no quorum: the other one may have a primary soon"
    lost = [one.name for one in view.servers if view.proof and not one.member and not one.gone]
    return f"nobody has proven that {' and '.join(lost)} is off" if lost else ""


def run(argv: Sequence[str]) -> str:
    """Return what a command says; empty when it fails."""
    with contextlib.suppress(subprocess.TimeoutExpired, OSError):
        done = subprocess.run(argv, check=False, capture_output=True, text=True, timeout=COMMAND_SECONDS)
        # corosync-quorumtool ends with 2 where there is no quorum, and says so.
        if done.returncode in (0, 2):
            return done.stdout
    return ""


class Guard:
    """Looks and answers. The mode is what the agent's ``pg_ctl`` has put in force last, a copy of the agent's file."""

    def __init__(self, resource: str, me: str, mode: Path, *, command: Callable[[Sequence[str]], str] = run) -> None:
        self._resource, self._me, self._mode, self._command, self.copy = resource, me, mode, command, COPY
        # Who is there, and whether this copy has to win over that of a server that is not.
        self._there, self._due = set[str](), False

    def view(self) -> View | None:
        """Look; None when the cluster does not answer: silence is no loss of quorum, and no leave."""
        with contextlib.suppress(ET.ParseError):
            if quorum := self._command(["corosync-quorumtool", "-s"]):
                return view_of(self._command(["cibadmin", "--query"]), self._resource, quorum)
        return None

    def _kept(self) -> bool:
        """Tell whether pacemaker still writes its configuration to disk: once that has failed, it never does again."""
        ends = time.monotonic() + KEPT_SECONDS
        while time.monotonic() < ends:
            with contextlib.suppress(OSError):
                live = VERSION.findall(self._command(["cibadmin", "--query"]))[:1]
                if live and live == VERSION.findall(self.copy.read_text(encoding="utf-8"))[:1]:
                    return True
            time.sleep(0.05)
        return False

    def step(self) -> None:
        """Look, and let the cluster know whether this server is current."""
        if (view := self.view()) is None or (mine := view.named(self._me)) is None:
            return
        if is_void(view, self._me):
            LOG.warning("no quorum here: %s is not promoted before it has met the others again", self._me)
            self._command(["attrd_updater", "--name", CURRENT, "--delete"])
        elif not mine.current and is_current(view, self._me, alone=waits_for_nobody(self._mode)):
            LOG.warning("what is recorded of %s is current", self._me)
            self._command(["attrd_updater", "--name", CURRENT, "--update", "yes"])
        there = {one.name for one in view.servers if one.member}
        self._due, self._there = self._due or not self._there <= there, there
        if mine.primary and (self._due or mine.rank != str(view.rank)) and not why_not_alone(view, self._me):
            self._outrank(view)

    def _outrank(self, view: View) -> None:
        """Let this copy win: pacemaker takes that with the higher number, and writes it down with the next change."""
        rank, self._due = str(view.rank + 1), False
        self._command(["cibadmin", "--modify", "--xml-text", f'<cib admin_epoch="{rank}"/>'])
        self._command(["crm_attribute", "--type", "nodes", "--node", self._me, "--name", RANK, "--update", rank])

    def answer(self) -> str:
        """Say whether the primary here may go on alone: ``yes``, or why not."""
        if (view := self.view()) is None:
            why = "the cluster does not answer"
        elif not (why := why_not_alone(view, self._me)):
            self._outrank(view)
            if not self._kept():
                why = f"pacemaker does not write {self.copy} any more: make room, then 'pkill -PIPE pacemaker-based'"
        LOG.warning("the primary goes on %s", f"not alone: {why}" if why else "alone")
        return why or "yes"

    def serve(self, listener: socket.socket) -> None:
        """Look every other moment and answer in between, until somebody ends this process."""
        while True:
            self.step()
            ends = time.monotonic() + LOOK_SECONDS
            while (left := ends - time.monotonic()) > 0:
                listener.settimeout(left)
                with contextlib.suppress(OSError):
                    asker, _address = listener.accept()
                    with asker:
                        asker.sendall(self.answer().encode())


def listen(place: Path) -> socket.socket:
    """Open the socket for questions of root and of this process's group: each keeps the next one waiting."""
    place.unlink(missing_ok=True)
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(str(place))
    place.chmod(0o660)
    listener.listen()
    return listener


def ask(place: Path) -> str:
    """Ask a guard: ``yes``, or why not. No answer is a no."""
    try:
        with socket.socket(socket.AF_UNIX) as asker:
            asker.settimeout(ANSWER_SECONDS)
            asker.connect(str(place))
            return asker.recv(1000).decode() or "pgha-guard gave no answer"
    except OSError as silent:
        return f"pgha-guard gave no answer ({silent})"


def main(arguments: Sequence[str]) -> int:
    """Run; the exit status is 1 for a no, and 2 for arguments that are not understood."""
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
