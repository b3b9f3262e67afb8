# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evidence that a source which cannot be queried has stopped, or still runs (docs/adr/standby-cluster.md)."""

from __future__ import annotations

import enum
from collections.abc import Sequence

from ..common.errors import ParseError
from ..common.runner import run
from ..common.unknown import Unknown
from ..postgres import parse
from ..postgres.conninfo import connection_string
from ..postgres.local import ping as postgres_ping
from ..postgres.model import Lsn, Position, State
from ..postgres.wal.wal_extent import Extent
from . import protocol, received
from .config import SiteConfig
from .protocol import Answer
from .standby import TIMEOUT
from .survey import PATIENCE_SECONDS

UNWATCHED = Unknown("this promotion has not watched the source shut down, and it may have run again since")
PROVE_IT = (
    "start the source, and run this again; or save the output of `LC_ALL=C pg_controldata` on its stopped primary, "
    "and add -e pgha_source_control_data=<file>."
)


class Port(enum.Enum):
    """What PostgreSQL's port of a host says. A failed login alone says nothing."""

    OPEN = "replies"
    IN_TRANSITION = "is starting or shutting down"
    CLOSED = "refuses connections"
    SILENT = "is unreachable"


def port_of(config: SiteConfig, answer: Answer) -> Port:
    """Probe a host, unless it has answered the query."""
    if not answer.error:
        return Port.OPEN
    peer = config.peer
    place = connection_string({"host": answer.host, "port": peer.port, "user": peer.user, "dbname": "postgres"})
    argv = [config.instance.program("pg_isready"), f"--dbname={place}", f"--timeout={PATIENCE_SECONDS:.0f}"]
    if found := {0: Port.OPEN, 1: Port.IN_TRANSITION}.get(run(argv, timeout=60).rc):
        return found
    replies = {postgres_ping.Answer.POSTGRES: Port.OPEN, postgres_ping.Answer.REFUSED: Port.CLOSED}
    return replies.get(postgres_ping.ping_tcp(answer.host, peer.port, PATIENCE_SECONDS), Port.SILENT)


def sign_of_life(config: SiteConfig, answers: Sequence[Answer], sender: str) -> str:
    """Return what suggests that the source still has a primary; empty if nothing does.

    :param sender: the host that this node streams from, if any.
    """
    for answer in sorted(answers, key=lambda answer: not answer.primary):
        if answer.primary:
            return f"{answer.host} accepts writes"
        if answer.receives and not answer.released:
            return f"its standby {answer.host} still gets WAL"
        if answer.error and (port := port_of(config, answer)) in (Port.OPEN, Port.IN_TRANSITION):
            return f"PostgreSQL on {answer.host} {port.value}, and may be a primary ({answer.error})"
    if sender and not any(answer.host == sender and not answer.error for answer in answers):
        return f"{config.name} streams from {sender} (the stream of a lost host ends after {TIMEOUT})"
    return ""


def not_stopped(config: SiteConfig, answers: Sequence[Answer]) -> str:
    """Return which host does not refuse connections; empty if all do."""
    ports = ((answer.host, port_of(config, answer)) for answer in answers)
    return next((f"PostgreSQL on {host} {port.value}" for host, port in ports if port is not Port.CLOSED), "")


class Shutdown:
    """Proves that the shutdown checkpoint at the end of this node's WAL is the last that a foreign source wrote.

    :param control_data: the output of pg_controldata on the stopped source; empty to go by :meth:`watch`.
    """

    def __init__(self, config: SiteConfig, system_identifier: str, control_data: str = "") -> None:
        self._config, self._identifier, self._control_data = config, system_identifier, control_data
        self._primary: Answer | Unknown = UNWATCHED
        self._furthest, self._closed = 0, set[str]()

    def watch(self, sender: str, answers: Sequence[Answer]) -> bool:
        """Note one poll, and return whether every host refuses connections.

        :param sender: the host that this node streamed from just before.
        """
        ports = {answer.host: port_of(self._config, answer) for answer in answers}
        closed = {host for host, port in ports.items() if port is Port.CLOSED}
        self._furthest = max(self._furthest, protocol.furthest(answers, self._identifier)[0])
        primary = protocol.primary_of(answers, self._identifier)
        unseen = (one for one in answers if one.primary or (one.error and ports[one.host] in (Port.OPEN, Port.SILENT)))
        if primary and primary.host == sender:
            self._primary = primary
        elif host := next((one.host for one in unseen), min(self._closed - closed, default="")):
            self._primary = Unknown(f"{host} may have taken writes while this node did not stream from it")
        self._closed = closed
        return len(closed) == len(ports)

    def _contradicted(self, checkpoint: Position) -> str:
        try:
            control = parse.control(self._control_data.lstrip("\ufeff"))
        except ParseError as error:
            return f"pgha_source_control_data is not the output of `LC_ALL=C pg_controldata`: {error.message}"
        if control.system_identifier != self._identifier:
            return f"pgha_source_control_data is that of another database ({control.system_identifier})"
        if control.state is not State.PRIMARY_STOPPED:
            return f"pgha_source_control_data has the state `{control.state.value}`, and not `shut down`"
        theirs = Position(control.timeline, control.checkpoint_lsn)
        if theirs != checkpoint:
            return f"the source's last checkpoint is at {theirs}, and this node's at {checkpoint}"
        return ""

    def unproven(self, wal: Extent) -> str:
        """Return why this WAL may not be all that the source wrote; empty if it is."""
        checkpoint = received.shutdown_checkpoint(self._config, wal)
        if checkpoint is None:
            return f"the WAL ends at {wal} without the source's shutdown checkpoint"
        if wal.end.value < self._furthest:
            return f"the WAL ends at {wal}, and the source had reached {Lsn(self._furthest)}"
        if self._control_data:
            return self._contradicted(Position(wal.history.timeline, checkpoint))
        if isinstance(self._primary, Unknown):
            return self._primary.reason
        if checkpoint.value < self._primary.position:
            return f"the source has run after its shutdown at {checkpoint}"
        return ""
