# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operations of this node as the playbooks call them. ``pgha`` follows its failover and its rebuild here too."""

from __future__ import annotations

import contextlib
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..common.calls import Result, acts, reads
from ..common.errors import PghaError
from ..common.runner import run
from ..common.system import os_updates
from ..node import config
from ..node.config import NodeConfig
from ..node.managers.agent import AgentManager
from ..node.managers.base import Limits, Manager, Report, Switchover, manager_of, wait_for
from ..node.managers.disk import DiskManager
from ..node.rejoin.ledger import LedgerFile
from ..postgres import gateway, pgdata
from ..postgres.contents import subscriptions
from ..postgres.instance import Instance
from ..postgres.pooler import Poolers
from ..postgres.rebuild.clone import utc_stamp
from ..runtime import detached
from ..stacks import managers
from . import jobs, operations
from .jobs import Job
from .operations import Rebuild, exclusive

SWITCHOVER_SECONDS, LOST_SECONDS = 900.0, 20.0
"""How long the target of a switchover waits for its end: at most, and once the primary has left the cluster."""
WATCH_SECONDS = 900.0
"""After a failover that has failed, a much later promotion is not this one."""
VOTE_SECONDS = 300.0
CHANGED = {"changed": True, "lines": []}


def _local(limits: Limits | None) -> tuple[NodeConfig, Manager]:
    node = config.load()
    return node, manager_of(node, limits=limits)


@dataclass(frozen=True)
class Order:
    """The nodes of a switchover, and the values of ``pgha_config`` that it needs."""

    primary: str
    target: str
    poolers: list[dict[str, Any]]
    vips: dict[str, dict[str, Any]]

    def switchover(self, report: Report) -> Switchover:
        """Return it as a cluster manager takes it."""
        vips = [
            {"resource": f"{kind}-address", "ip": vip["address"], "prefix": int(vip["prefix"])}
            for kind in ("write", "replication")
            if (vip := self.vips.get(kind))
        ]
        return Switchover(self.primary, self.target, Poolers.of(self.poolers), vips, report)


def _wait_for_the_other_side(manager: Manager, switchover: Switchover, ended: Path) -> None:
    """Wait for the playbook's report. If that is lost, a redundant cluster or the loss of the primary ends the wait."""
    began = seen = time.monotonic()
    promoted = False
    while not ended.exists() and time.monotonic() < min(began + SWITCHOVER_SECONDS, seen + LOST_SECONDS):
        with contextlib.suppress(PghaError):
            view = manager.read()[0]
            if view.primary == switchover.target and promoted and view.candidates:
                return
            if view.primary == switchover.target and not promoted:
                promoted = True
                switchover.poolers.resume()
            if view.members.get(switchover.primary) == "online":
                seen = time.monotonic()
        time.sleep(0.5)


@acts
def take_over(order: Order, token: str, ended: bool = False, limits: Limits | None = None) -> Result:
    """Start the target's side of a switchover, and return once it has the lock.

    :param ended: the primary's side has ended, so wait for this one instead.
    """
    node, manager = _local(limits)
    job, request = Job("take-over", token), (order.primary, order.target)
    started, other_side = jobs.DIRECTORY / "take-over.started", jobs.DIRECTORY / "hand-over.ended"

    def work(report: Report) -> None:
        with exclusive(node):
            started.write_text(token, encoding="utf-8")
            switchover = order.switchover(report)
            with operations.take_over(manager, switchover) as failure:
                _wait_for_the_other_side(manager, switchover, other_side)
        if failure:
            raise failure

    if ended:
        other_side.touch()
        return job.follow(request, work)
    if job.runs():
        raise operations.busy(node.name)
    started.unlink(missing_ok=True)
    other_side.unlink(missing_ok=True)
    job.follow(request, work, seconds=0)
    while not started.exists() and job.runs():
        time.sleep(0.02)
    return dict(CHANGED) if started.exists() else job.follow(request, work)


@acts
def hand_over(order: Order, token: str, check_mode: bool, limits: Limits | None = None) -> Result:
    """Run the primary's side of a switchover."""
    if check_mode:
        Poolers.of(order.poolers).checked()
        return dict(CHANGED)
    node, manager = _local(limits)

    def work(report: Report) -> None:
        with exclusive(node):
            operations.hand_over(node, manager, order.switchover(report))

    return Job("hand-over", token).follow((order.primary, order.target), work)


@acts
def rebuild(token: str, check_mode: bool, request: Rebuild | None = None, limits: Limits | None = None) -> Result:
    """Make this node a standby."""
    (node, manager), wanted = _local(limits), request or Rebuild()
    if check_mode:
        return {"changed": True, "lines": operations.plan_rebuild(node, manager, wanted)}
    detail = pgdata.beside(node.instance.data.resolve(), "progress") if node.streaming else None
    return Job("rebuild", token).follow(
        wanted, lambda report: operations.rebuild(node, manager, wanted, report), detail=detail
    )


def watch_subscriptions(login: dict[str, Any], token: str) -> None:
    """Have them disabled at the promotion by a separate process, because that may follow a failed operation."""

    def watch() -> Result:
        return {"lines": subscriptions.disable_when_promoted(login, WATCH_SECONDS)}

    with contextlib.suppress(PghaError):
        detached.follow(jobs.DIRECTORY / "subscriptions", token, watch, 0, token)


@acts
def failover(
    token: str,
    check_mode: bool,
    lossy: bool,
    peer_is_off: bool = False,
    *,
    limits: Limits | None = None,
    described: dict[str, Any] | None = None,
) -> Result:
    """Promote this node.

    :param described: in place of node.json, which release 0.1.0 lacks. A failover cannot wait for a deploy.
    """
    if check_mode:
        return dict(CHANGED)
    if described and not config.PATH.exists():
        node = NodeConfig(**{**described, "instance": Instance.of(described["instance"])})
    else:
        node = config.load()
    manager, job = manager_of(node, limits=limits), Job("failover", token)
    if lossy and not node.unit:
        watch_subscriptions(node.instance.owner_login(), token)
    return job.follow(
        (lossy, peer_is_off),
        lambda report: operations.failover(node, manager, report, lossy=lossy, peer_is_off=peer_is_off),
    )


@acts
def stop_standby(whole_node: bool, check_mode: bool, limits: Limits | None = None) -> Result:
    """Take this standby out of service for a restart. After an interruption, the status says how to end that."""
    node, manager = _local(limits)
    if not check_mode:
        with exclusive(node):
            manager.stop_standby(whole_node=whole_node)
    return {"changed": True}


@acts
def start_standby(limits: Limits | None = None) -> Result:
    """Return it to service. That needs no lock, because it must also undo a restart that has failed."""
    _local(limits)[1].start_standby()
    return {"changed": True}


@acts
def restart_primary(token: str, check_mode: bool, limits: Limits | None = None) -> Result:
    """Restart PostgreSQL on this primary without a failover."""
    node, manager = _local(limits)
    if check_mode:
        operations.restart_primary(node, manager, check_mode=True)
        return dict(CHANGED)
    return Job("restart", token).follow((), lambda _report: operations.restart_primary(node, manager, check_mode=False))


@acts
def suspend(limits: Limits | None = None) -> Result:
    """Keep this node from rejoining and from being promoted. :func:`halt` follows once all nodes have done this."""
    node, manager = _local(limits)
    with exclusive(node):
        LedgerFile().hold()
        manager.suspend()
    return {"changed": True}


@acts
def halt(limits: Limits | None = None) -> Result:
    """Stop PostgreSQL for a restore, and keep it stopped. That of a standby cluster keeps running."""
    node, manager = _local(limits)
    with exclusive(node):
        manager.halt()
    return {"changed": True}


@acts
def resume(restored: bool, limits: Limits | None = None) -> Result:
    """End :func:`halt`. The node with the ``restored`` data becomes the primary."""
    node, manager = _local(limits)
    with exclusive(node):
        manager.resume(restored=restored)
    return {"changed": True}


@acts
def begin_first_term() -> Result:
    """Make this node the first primary under pgha-agent, which refuses if it already has a term."""
    AgentManager(config.load()).begin_first_term()
    return {"changed": True}


@acts
def forget(name: str, slot: str, limits: Limits | None = None) -> Result:
    """Drop the slot of a removed node, and then delete the node, so that an interrupted removal can be repeated."""
    node, manager = _local(limits)
    with exclusive(node):
        if pgdata.postmaster_pid(node.instance.data):
            with gateway.connection(gateway.QUERY_SECONDS, dbname="postgres", **node.instance.owner_login()) as opened:
                drop = "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = %s"
                opened.cursor().execute(drop, [slot])
        manager.forget(name)
    return {"changed": True}


def _disk(limits: Limits | None) -> tuple[NodeConfig, DiskManager]:
    node, manager = _local(limits)
    if not isinstance(manager, DiskManager):
        raise PghaError(f"{node.name} has no DRBD disk.")
    return node, manager


@acts
def discard_disk(copies: str, check_mode: bool, limits: Limits | None = None) -> Result:
    """Give up this node's side of a split brain, after an image of it in the directory ``copies``, if one is named."""
    node, manager = _disk(limits)
    if copies and not check_mode:
        Path(copies).mkdir(parents=True, exist_ok=True)
        Path(copies).chmod(0o700)
    image = f"{copies}/split-brain-{utc_stamp()}.img" if copies else ""
    with exclusive(node):
        return manager.reach("discarding", image=image, check_mode=check_mode)


@acts
def connect_disk(check_mode: bool, limits: Limits | None = None) -> Result:
    """Let the surviving side of a split brain accept its peer again."""
    node, manager = _disk(limits)
    with exclusive(node):
        return manager.reach("connected", check_mode=check_mode)


@reads
def wait_for_standby(check_mode: bool, limits: Limits | None = None) -> Result:
    """Wait until this node can take over."""
    if not check_mode:
        operations.wait_for_standby(*_local(limits))
    return {}


@reads
def wait_for_primary(check_mode: bool, limits: Limits | None = None) -> Result:
    """Wait until the cluster manager reports a ``primary``."""
    return {} if check_mode else {"primary": _local(limits)[1].wait_for_primary()}


@reads
def wait_for_writes(check_mode: bool, limits: Limits | None = None) -> Result:
    """Wait until the local PostgreSQL is a primary. pgha-agent cannot tell before its database role exists."""
    node, manager = _local(limits)

    def writable() -> bool:
        rows = gateway.query(node.instance.owner_login(), ["SELECT pg_is_in_recovery()"], gateway.QUERY_SECONDS)[0]
        return not rows[0]["pg_is_in_recovery"]

    if not check_mode:
        step = "pgha why on that node. Then run this playbook again"
        wait_for(writable, manager.wait_seconds, f"{node.name} is not promoted", step)
    return {}


@reads
def wait_for_votes(name: str, manager: str, limits: Limits | None = None) -> Result:
    """Wait until the cluster would keep its quorum without any one host."""
    failure, step = "a node or the witness does not vote", "run the status playbook, which names it"
    seconds = (limits and limits.wait_seconds) or VOTE_SECONDS
    wait_for(lambda: managers.has_all_votes(manager, name, run), seconds, failure, step)
    return {}


@reads
def read_host(updates: bool = False, proxy_vip: str = "") -> Result:
    """Read what a rolling reboot needs to know about a host."""
    host = {
        "updates": len(os_updates.upgradable(run)) if updates else 0,
        "changed": os_updates.changed_since_boot(),
        "busy": os_updates.backup_is_running(run),
        "holds_vip": bool(proxy_vip and run(["ip", "-oneline", "address", "show", "to", proxy_vip], timeout=10).stdout),
    }
    return {"host": host}
