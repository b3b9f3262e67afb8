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
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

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
T = TypeVar("T")


def _hosts_of(listed: Sequence[Mapping[str, Any]], urls: Mapping[str, str]) -> list[str]:
    return [name for name, own in urls.items() if any(own in one["peerURLs"] for one in listed)]


def _votes(listed: Iterable[Mapping[str, Any]]) -> dict[str, bool]:
    return {one["ID"]: not one.get("isLearner") for one in listed}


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

    def stored(self) -> tuple[str, int]:
        """Return the token of the local data, and the size of its cluster.

        The token is empty if there is no data, or it belongs to another name or address.
        """
        try:
            stored = json.loads((self.directory / "member.json").read_text(encoding="utf-8"))
        except (FileNotFoundError, ValueError):
            return "", 0
        same = (stored["name"], stored["url"]) == (self.name, self._urls()[self.name])
        usable = same and (self.directory / "data/member/wal").is_dir()
        return (str(stored["token"]), int(stored.get("size", membership.FORMER_SIZE))) if usable else ("", 0)

    def store(self, token: str, size: int) -> None:
        """Record which cluster the data belongs to."""
        identity = {"name": self.name, "url": self._urls()[self.name], "token": token, "size": size}
        write_atomically(self.directory / "member.json", json.dumps(identity) + "\n", 0o644)

    def _until(self, condition: Callable[[], T], what: str) -> T:
        last, results = "", []

        def holds() -> bool:
            nonlocal last
            try:
                results.append(condition())
                return bool(results[-1])
            except PghaError as error:
                last = f"{error.message} {error.said}"
                return False

        def late() -> PghaError:
            step = f"see `journalctl -u {self.unit}` on each member, and docs/guides/etcd.md"
            return PghaError(f"Timed out waiting until {what}.", said=last, next_step=step)

        poll_until(holds, time.monotonic() + WAIT_SECONDS, late, POLL_SECONDS, clock=time.monotonic, pause=time.sleep)
        return results[-1]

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

    def _ask(self, asked: Iterable[str], path: str, body: dict[str, Any]) -> dict[str, Any]:
        for member in filter(self.gateway.serves, asked):
            return self.gateway.post(member, f"cluster/member/{path}", body)
        raise PghaError("No member has a quorum.")

    def listed(self) -> list[str]:
        """Return the hosts that are members; none unless this one has a quorum."""
        try:
            members = self._ask([self.name], "list", {})["members"]
        except PghaError:
            return []
        return _hosts_of(members, self._urls())

    def _tidy(self, holders: Sequence[str], joining: str = "") -> list[dict[str, Any]]:
        """Remove the members that no host runs any more, and promote a learner. Return the list if it needed neither.

        etcd makes one change at a time, and refuses one that would cost its quorum.

        :param joining: a host whose member has to go even if it works.
        """
        listed, urls = self._ask(holders, "list", {})["members"], self._urls()
        # A host that serves without being a holder has joined earlier in this run.
        staying = [urls[name] for name in urls if name in holders or (name != joining and self.gateway.serves(name))]
        changes = [("remove", number) for number in stale(listed, staying)]
        changes = changes or [("promote", one["ID"]) for one in listed if one.get("isLearner")]
        refusals = []
        for verb, number in changes:
            try:
                self._ask(holders, verb, {"ID": number})
            except PghaError as error:
                refusals.append(error)
        if refusals:
            raise refusals[0]
        return [] if changes else list(listed)

    def keep(self, plan: Plan) -> list[str]:
        """Bring the member list up to date on a host that has data, and return what was done."""
        asked = sorted(plan.holders, key=lambda name: name != self.name)
        before = self._until(lambda: self._ask(asked, "list", {})["members"], "etcd has a quorum")
        after = self._until(lambda: self._tidy(asked), "etcd has removed its former members")
        if self.name not in _hosts_of(after, self._urls()):
            # It was replaced or removed for a while.
            return self.join(plan)
        return [] if _votes(before) == _votes(after) else ["update the member list"]

    def _enter(self, plan: Plan) -> list[dict[str, Any]]:
        """Add this host as a learner, which has no vote, so that the quorum does not depend on its start."""
        others = [name for name in plan.holders if name != self.name]
        if not self._tidy(others, self.name):
            return []
        # etcd refuses this until the other members have been connected for five seconds.
        return list(self._ask(others, "add", {"peerURLs": [self._urls()[self.name]], "isLearner": True})["members"])

    def join(self, plan: Plan) -> list[str]:
        """Start as a new member, of a new cluster or of the holders'. The previous data is moved aside."""
        data, previous = self.directory / "data", self.directory / "data.previous"
        self.bootstrap.unlink(missing_ok=True)
        systemd.apply_steps(self.runner, self.unit, ["daemon-reload", "stop"])
        if data.exists():
            if previous.exists():
                previous.rename(f"{previous}-{previous.stat().st_ctime_ns}")
            data.rename(previous)
        urls = self._urls()
        if plan.holders:
            listed = self._until(lambda: self._enter(plan), f"etcd has accepted {self.name} as a member")
            # It starts only with exactly the present members, and further hosts may be waiting for their turn.
            urls = {name: urls[name] for name in _hosts_of(listed, urls)}
        self.store(plan.token, len(urls))
        variables = {
            "ETCD_INITIAL_CLUSTER": ",".join(f"{name}={one}" for name, one in urls.items()),
            "ETCD_INITIAL_CLUSTER_STATE": "existing" if plan.holders else "new",
            "ETCD_INITIAL_CLUSTER_TOKEN": plan.token,
        }
        write_atomically(self.bootstrap, "".join(f"{name}={value}\n" for name, value in variables.items()), 0o644)
        systemd.apply_steps(self.runner, self.unit, ["enable", "start"])
        if not plan.holders:
            return ["form a new cluster"]
        self._until(lambda: self._tidy([*plan.holders, self.name]), f"etcd on {self.name} has caught up")
        self.wait()
        return ["join the cluster"]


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
    """Return what :func:`.membership.plan` needs to know of this host."""
    local = member.local()
    token, size = local.stored()
    return {"token": token, "size": size, "listed": local.listed() if token else [], "nonce": secrets.token_hex(8)}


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
    """Form a new cluster, or add and remove members. It must run on one host at a time."""
    plan, local = membership.plan(found, replace), member.local()
    if member.name in plan.holders:
        done = [] if check_mode else local.keep(plan)
    elif check_mode:
        done = ["join the cluster" if plan.holders else "form a new cluster"]
    else:
        done = local.join(plan)
    return {"changed": bool(done), "done": done}


@acts
def wait(*, member: Settings) -> Result:
    """Wait until the member has a quorum, and record the size that the cluster has now."""
    local = member.local()
    local.wait()
    token, size = local.stored()
    if size != len(member.members):
        local.store(token, len(member.members))
    return {}
