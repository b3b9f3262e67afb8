# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the role etcd. Each has to run on all members before the next one."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..common.calls import Result, acts, reads
from ..common.runner import run
from . import membership
from .gateway import Gateway
from .member import Member


@dataclass(frozen=True)
class Settings:
    """Describes the member on this host.

    :ivar tls: the directory of its certificates.
    """

    name: str
    members: dict[str, str]
    port: int
    peer_port: int
    unit: str
    directory: Path
    bootstrap: Path
    tls: str

    def local(self) -> Member:
        """Return that member."""
        files = (f"{self.tls}/{name}" for name in ("ca.crt", "member.crt", "member.key"))
        gateway = Gateway(self.members, self.port, *files)
        return Member(self.name, gateway, self.peer_port, self.unit, self.directory, self.bootstrap, run)


@reads
def inspect(*, member: Settings) -> Result:
    """Return the ``token`` of the local data, if any, and a ``nonce`` for the token of a new cluster."""
    return {"token": member.local().token(), "nonce": secrets.token_hex(8)}


@acts
def start(
    *, member: Settings, found: dict[str, Any], replace: str = "", files: Sequence[str] = (), check_mode: bool
) -> Result:
    """Start a member that has data, or restart it if one of the files has changed.

    :param found: the result of :func:`inspect` on each member.
    :param replace: a member whose data counts as lost.
    """
    holds = member.name in membership.plan(found, replace).holders
    done = member.local().run(list(files), check_mode=check_mode) if holds else []
    return {"changed": bool(done), "done": done}


@acts
def join(*, member: Settings, found: dict[str, Any], replace: str = "", check_mode: bool) -> Result:
    """Form a new cluster, or replace a lost member."""
    plan, local = membership.plan(found, replace), member.local()
    if member.name in plan.holders and (check_mode or local.is_listed(plan)):
        return {"done": []}
    if not check_mode:
        local.join(plan)
    return {"changed": True, "done": ["replace the member" if plan.holders else "form a new cluster"]}


@acts
def wait(*, member: Settings) -> Result:
    """Wait until the member has a quorum."""
    member.local().wait()
    return {}
