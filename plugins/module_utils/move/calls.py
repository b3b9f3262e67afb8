# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a logical move, for the playbooks.

They run as ``postgres`` on the primary of either side, and reach the other side only through SQL.
"""

from __future__ import annotations

import contextlib
import json
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Literal

from ..common.calls import Result, acts, hiding, reads
from ..common.errors import UNCHANGED, PghaError
from ..model.move import ROLE
from ..postgres.gateway import KEEPALIVE, SUPERUSER
from ..postgres.instance import Instance
from ..runtime import detached
from ..runtime.progress import ProgressFile, last_line
from .follow import Job
from .run import Move
from .side import Side

WAIT_SECONDS = 10.0


@dataclass(frozen=True)
class Own:
    """This cluster.

    :ivar roles: its own database roles, which are not copied.
    """

    name: str
    hosts: list[str]
    instance: Instance
    tablespaces: list[str]
    roles: list[str]

    @property
    def job(self) -> Path:
        """The base name of the files of the detached job."""
        return Path(self.instance.socket_directory, "pgha-move")


@dataclass(frozen=True)
class Peer:
    """The other side.

    :ivar ca: the certificates that ``ca_file`` has after a deploy.
    """

    name: str
    role: str
    hosts: list[str]
    port: int
    sslmode: str
    ca: str = ""
    ca_file: str = ""


def _address(hosts: list[str], port: int, password: str, **tls: str) -> dict[str, Any]:
    place = {"host": ",".join(hosts), "port": port, "target_session_attrs": "primary"}
    return {**KEEPALIVE, **place, "user": ROLE, "password": password, **tls}


def _move(own: Own, peer: Peer, password: str, accept: Sequence[str], *, check_mode: bool) -> Move:
    instance, authority = own.instance, {"sslrootcert": peer.ca_file} if peer.ca else {}
    there = _address(peer.hosts, peer.port, password, sslmode=peer.sslmode, **authority)
    # The peer may not have our authority. SCRAM with channel binding authenticates the server instead.
    here = _address(own.hosts, instance.port, password, sslmode="require", channel_binding="require")
    local = Side(own.name, {"host": instance.socket_directory, "port": instance.port, "user": SUPERUSER}, here)
    progress = ProgressFile(own.job.with_suffix(".progress"))
    job = Job(local, instance.binaries, instance.data, list(accept), own.roles, own.tablespaces, progress)
    return Move(job, Side(peer.name, there, there), peer.role == "source", check_mode)


@reads
@hiding("password")
def describe(own: Own, peer: Peer, password: str) -> Result:
    """Return whether this side is read-only, and the databases that it has copied."""
    move = _move(own, peer, password, (), check_mode=True)
    with contextlib.closing(move.job.own) as side:
        return {"read_only": move.is_copy(), "copied": side.record.copied}


@acts
@hiding("password")
def advance(
    state: Literal["following", "compared", "promoted", "absent"],
    own: Own,
    peer: Peer,
    password: str,
    *,
    accept: Sequence[str] = (),
    target: str = "",
    status: dict[str, Any] | None = None,
    proof: str = "",
    token: str,
    check_mode: bool,
) -> Result:
    """Start or follow the job that brings the move into a state. Check mode only checks.

    :param state: ``following`` checks and copies, the next two are the halves of a promotion, and the last ends it.
    :param password: that of the role ``pgha_move`` on both sides.
    :param target: a host of the other side, to promote that side.
    :param status: the status JSON of this cluster.
    :param proof: what ``compared`` has returned.
    """
    if target not in ("", *peer.hosts):
        back = "pgha_target can only name one of its peer's hosts, to lead back"
        raise PghaError(f"A logical move promotes the whole cluster, and {back}. {UNCHANGED}")

    def step(other: Peer = peer) -> Result:
        move = _move(own, other, password, accept, check_mode=check_mode)
        side = move.peer if target else move.job.own
        if state == "compared":
            return move.compare(side, status or {})
        if state == "promoted":
            return move.promote(side, proof)
        return move.follow() if state == "following" else move.end()

    if check_mode:
        with tempfile.NamedTemporaryFile("w", encoding="utf-8", buffering=1) as authority:
            authority.write(f"{peer.ca}\n")
            return step(replace(peer, ca_file=authority.name))
    key, progress = json.dumps([state, accept, target, proof]), own.job.with_suffix(".progress")
    if (found := detached.follow(own.job, key, step, WAIT_SECONDS, token)) is None:
        return {"changed": True, "finished": False, "progress": last_line(progress)}
    progress.unlink(missing_ok=True)
    return found
