# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One host's member of an etcd cluster: its data, its service, and its place in the member list.

The calls are the steps of the role etcd. Each has to run on all members before the next one.
"""

from __future__ import annotations

import json
import secrets
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..common.calls import Result, acts, reads
from ..common.errors import PghaError
from ..common.files import write_atomically
from ..common.runner import Runner, run
from ..common.system import systemd
from ..common.wait import poll_until
from . import membership
from .gateway import Gateway
from .membership import Plan, stale, url

WAIT_SECONDS, POLL_SECONDS = 90.0, 0.25


@dataclass(frozen=True)
class Member:
    """The member on this host. Every method can be interrupted and run again.

    :ivar directory: holds etcd's ``data`` and our ``member.json``.
    :ivar bootstrap: the environment file without which the unit does not start an empty member.
    """

    name: str
    gateway: Gateway
    peer_port: int
    unit: str
    directory: Path
    bootstrap: Path
    runner: Runner

    def _urls(self) -> dict[str, str]:
        return {name: url(address, self.peer_port) for name, address in self.gateway.members.items()}

    def token(self) -> str:
        """Return the token of the local data; empty if there is none, or it belongs to another name or address."""
        try:
            stored = json.loads((self.directory / "member.json").read_text(encoding="utf-8"))
        except (FileNotFoundError, ValueError):
            return ""
        same = (stored["name"], stored["url"]) == (self.name, self._urls()[self.name])
        return str(stored["token"]) if same and (self.directory / "data/member/wal").is_dir() else ""

    def _until(self, condition: Callable[[], object], what: str) -> None:
        last = ""

        def holds() -> bool:
            nonlocal last
            try:
                return bool(condition())
            except PghaError as error:
                last = f"{error.message} {error.said}"
                return False

        def late() -> PghaError:
            step = f"see `journalctl -u {self.unit}` on each member, and docs/guides/etcd.md"
            return PghaError(f"Timed out waiting until {what}.", said=last, next_step=step)

        poll_until(holds, time.monotonic() + WAIT_SECONDS, late, POLL_SECONDS, clock=time.monotonic, pause=time.sleep)

    def wait(self) -> None:
        """Wait until this member is part of a quorum. From then on it needs its data to start."""
        self._until(lambda: self.gateway.read(self.name, "health", 1.0), f"etcd on {self.name} has a quorum")
        self.bootstrap.unlink(missing_ok=True)

    def run(self, files: list[str], *, check_mode: bool) -> list[str]:
        """Start a member that has data, or restart it for changed files and wait until it is back in its quorum."""
        unit = systemd.read_unit(self.runner, self.unit)
        steps = systemd.steps_of(
            unit, systemd.newer_than(unit.started, files) if unit.active else [], systemd.RESTARTED
        )
        if steps and not check_mode:
            served = unit.active and self.gateway.serves(self.name)
            systemd.apply_steps(self.runner, self.unit, steps)
            if served:
                self.wait()
        return steps

    def _ask_others(self, plan: Plan, path: str, body: dict[str, Any]) -> dict[str, Any]:
        for other in (one for one in plan.holders if one != self.name and self.gateway.serves(one)):
            return self.gateway.post(other, f"cluster/member/{path}", body)
        raise PghaError("No other member has a quorum.")

    def is_listed(self, plan: Plan) -> bool:
        """Return whether a host that has data is still a member. It may have been replaced for a while."""
        listed: list[dict[str, Any]] = []

        def known() -> bool:
            if self.gateway.serves(self.name):
                listed.append({"peerURLs": [self._urls()[self.name]]})
            else:
                listed.extend(self._ask_others(plan, "list", {})["members"])
            return True

        self._until(known, "etcd has a quorum")
        return any(self._urls()[self.name] in one["peerURLs"] for one in listed)

    def _enter(self, plan: Plan) -> bool:
        urls = self._urls()
        own = urls.pop(self.name)
        for number in stale(self._ask_others(plan, "list", {})["members"], urls.values()):
            self._ask_others(plan, "remove", {"ID": number})
        # etcd refuses this until the other members have been connected for five seconds.
        return bool(self._ask_others(plan, "add", {"peerURLs": [own]}))

    def join(self, plan: Plan) -> None:
        """Start as a new member: of a new cluster, or in place of a lost one. The previous data is moved aside."""
        data, previous = self.directory / "data", self.directory / "data.previous"
        self.bootstrap.unlink(missing_ok=True)
        systemd.apply_steps(self.runner, self.unit, ["daemon-reload", "stop"])
        if data.exists():
            if previous.exists():
                previous.rename(f"{previous}-{previous.stat().st_ctime_ns}")
            data.rename(previous)
        if plan.holders:
            self._until(lambda: self._enter(plan), f"etcd has accepted {self.name} as a member")
        identity = {"name": self.name, "url": self._urls()[self.name], "token": plan.token}
        write_atomically(self.directory / "member.json", json.dumps(identity) + "\n", 0o644)
        variables = {
            "ETCD_INITIAL_CLUSTER": ",".join(f"{name}={one}" for name, one in self._urls().items()),
            "ETCD_INITIAL_CLUSTER_STATE": "existing" if plan.holders else "new",
            "ETCD_INITIAL_CLUSTER_TOKEN": plan.token,
        }
        write_atomically(self.bootstrap, "".join(f"{name}={value}\n" for name, value in variables.items()), 0o644)
        systemd.apply_steps(self.runner, self.unit, ["enable", "start"])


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
