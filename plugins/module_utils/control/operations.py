# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operations, as one node runs them: the same for every stack, for the playbooks and for ``pgha``.

The caller has checked the preconditions. Each operation can be repeated after an interruption.
See docs/adr/node-commands.md.
"""

from __future__ import annotations

import contextlib
import functools
import os
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TextIO

from ..backup import config as backup_config
from ..backup.health import source_stanza
from ..backup.standby_copy import from_repository
from ..common.errors import UNCHANGED, PghaError
from ..common.files import file_lock
from ..common.system.users import as_owner
from ..common.wait import wait_until
from ..node import config
from ..node.catch_up import archive_of
from ..node.config import NodeConfig
from ..node.managers.base import (
    PROMOTE_SECONDS,
    Manager,
    Report,
    Switchover,
    wait_until_redundant,
    wait_while_replaying,
)
from ..node.managers.disk import DiskManager
from ..node.rejoin.ledger import LedgerFile
from ..node.rejoin.run import replace_data
from ..node.state.service import PostgresProbe
from ..node.state.snapshot import PRIMARY, STANDBY
from ..operations.rebuild_standby import How
from ..postgres import gateway, pgdata
from ..postgres.contents import subscriptions
from ..postgres.pooler import checkpoints
from ..postgres.rebuild import standby

LOCK = Path("/run/pgha-control.lock")
CATCH_UP_SECONDS = 120.0
"""A standby that has not advanced for this long is stuck."""


def busy(name: str) -> PghaError:
    """Return the error for a node whose lock is taken."""
    return PghaError(f"Another operation is in progress on {name}. {UNCHANGED}", next_step="pgha why")


@contextlib.contextmanager
def exclusive(node: NodeConfig) -> Iterator[None]:
    """Hold the one lock of this node's operations."""
    with contextlib.ExitStack() as stack:
        try:
            stack.enter_context(file_lock(LOCK, wait=False))
        except BlockingIOError:
            raise busy(node.name) from None
        yield


@contextlib.contextmanager
def announced() -> Iterator[None]:
    """Tell pgha-observer that a change of the primary is planned."""
    config.SWITCHOVER.parent.mkdir(exist_ok=True)
    config.SWITCHOVER.touch()
    try:
        yield
    finally:
        config.SWITCHOVER.unlink(missing_ok=True)


def hand_over(node: NodeConfig, manager: Manager, switchover: Switchover) -> None:
    """Run the primary's side of a switchover, while the target runs :func:`take_over`. The caller holds the lock."""
    with announced():
        manager.hand_over(switchover)
        wait_until_redundant(manager, switchover.target, STANDBY if node.streaming else "")
        manager.wait_until_admitted(node.name)


@contextlib.contextmanager
def take_over(manager: Manager, switchover: Switchover) -> Iterator[PghaError | None]:
    """Run the target's side, and yield its failure, if any. The caller holds the lock, and waits for the other side.

    PgBouncer is resumed after that in any case, because the primary may have died with the pools paused.
    """
    try:
        with announced():
            try:
                manager.take_over(switchover)
            except PghaError as error:
                yield error
            else:
                yield None
    finally:
        switchover.poolers.resume()


@dataclass(frozen=True)
class Rebuild:
    """How a node gets the primary's data.

    :ivar how: ``cheapest`` keeps or rewinds the data where that is provably safe.
    :ivar max_rate: the limit of a clone in kB/s; None for that of the last deploy.
    :ivar after_restore: the old data is replaced although it may look valid, or belong to another cluster.
    :ivar data_loss: it may be rewound although only it may have some commits. That keeps their WAL, but not their rows.
    """

    how: How = "cheapest"
    max_rate: int | None = None
    after_restore: bool = False
    data_loss: bool = False


def _doubt(node: NodeConfig, manager: Manager) -> str:
    """Return why only this node may have some acknowledged commits. Patroni rewinds by its own rules."""
    if node.patroni or not pgdata.has_data(node.instance.data):
        return ""
    try:
        return LedgerFile().held_doubt() or manager.read(resuming=True)[1].doubt
    except PghaError:
        return "the cluster manager has not said whether only this node has some commits"


def _copy_options(node: NodeConfig, manager: Manager, request: Rebuild, doubt: str) -> dict[str, Any]:
    options = {name: option.get("default") for name, option in standby.ARGUMENTS.items()}
    options |= node.standby_of(manager.wait_for_primary() if node.follows_by_name else "")
    options |= {"rewind": request.data_loss or not doubt, "replace_foreign": request.after_restore}
    options["force"] = request.how != "cheapest" or request.after_restore
    if request.max_rate is not None:
        options["max_rate"] = request.max_rate
    return options


def _copy(node: NodeConfig, options: dict[str, Any], request: Rebuild, report: Report, check_mode: bool) -> Any:
    """Run as the owner of the data."""
    os.environ["PGPASSFILE"] = node.instance.password_file

    def restore(origin: Mapping[str, str], progress: TextIO) -> str:
        return from_repository(backup_config.load(source_stanza(node.cluster)), origin, progress)

    restorer = restore if request.how == "backup" and not request.after_restore else None
    return standby.work(options, check_mode=check_mode, log=report, restorer=restorer, archive=archive_of(node.cluster))


def _drop_clone_slot(node: NodeConfig, options: dict[str, Any]) -> None:
    os.environ["PGPASSFILE"] = node.instance.password_file
    try:
        gateway.drop_slot({name: options[name] for name in standby.CONNECTION}, options["slot"])
    except PghaError as error:
        if "does not exist" not in (error.said or ""):
            raise


def _explained(copied: Mapping[str, Any], options: Mapping[str, Any], doubt: str) -> list[str]:
    lines = [f"{copied['decision']}: {copied['reason']}"]
    if copied["decision"] == "clone" and not (options["force"] or options["rewind"]):
        lines.append(f"It is not rewound, because {doubt}. Accept data_loss if you do not need their rows.")
    return lines


def plan_rebuild(node: NodeConfig, manager: Manager, request: Rebuild) -> list[str]:
    """Return what :func:`rebuild` would do with the data, and why."""
    if not node.streaming:
        return []
    doubt = _doubt(node, manager)
    options = _copy_options(node, manager, request, doubt)
    if pgdata.postmaster_pid(node.instance.data):
        then = "clone: a new clone was requested" if options["force"] else "Its data then decides the method."
        return ["PostgreSQL is stopped first.", then]
    return _explained(as_owner(_copy, node, options, request, print, True), options, doubt)


def _has_rejoined(node: NodeConfig, manager: Manager) -> bool:
    """Return whether it streams as a verified member. The automatic rejoin may have overtaken the caller's plan."""
    with contextlib.suppress(PghaError), contextlib.closing(PostgresProbe(node)) as probe:
        # Patroni's report does not say whether the data is verified, and it has no such rejoin.
        if probe.read([]).streaming and not node.patroni:
            view = manager.read()[0]
            return view.role == STANDBY and view.report is not None and view.report.member(node.name).verified
    return False


def rebuild(node: NodeConfig, manager: Manager, request: Rebuild, report: Report) -> None:
    """Make this node a standby of the primary. Data that only it has is moved aside (S4)."""
    if isinstance(manager, DiskManager):
        with exclusive(node):
            manager.resynchronize(everything=request.how == "clone")
        wait_for_standby(node, manager)
        return
    with exclusive(node):
        doubt = _doubt(node, manager)
        LedgerFile().hold(doubt)
        options = _copy_options(node, manager, request, doubt)
        if not options["force"] and _has_rejoined(node, manager):
            copied = {"decision": "keep", "reason": "it has rejoined by itself meanwhile"}
        else:
            copy = functools.partial(as_owner, _copy, node, options, request, report, False)
            copied = replace_data(manager, copy, automatic=False)
    for line in (*_explained(copied, options, doubt), *copied.get("warnings", ())):
        report(line)
    wait_for_standby(node, manager)
    if node.patroni:
        # It has retained the WAL until Patroni created its own slot for the new member.
        as_owner(_drop_clone_slot, node, options)


def wait_for_standby(node: NodeConfig, manager: Manager) -> None:
    """Wait until this node has caught up and can take over. That takes no lock, so it delays no failover."""
    if node.streaming:
        wait_while_replaying(node, CATCH_UP_SECONDS)
    manager.wait_until_admitted(node.name)


def failover(node: NodeConfig, manager: Manager, report: Report, *, lossy: bool, peer_is_off: bool) -> None:
    """Make this node the primary, without any help from the others.

    :param lossy: it may lack commits, so its logical subscriptions may lack changes that the publisher has discarded.
    """
    with exclusive(node):
        manager.force_promote(report, peer_is_off=peer_is_off)
    if lossy and not node.unit:
        for line in subscriptions.disable_when_promoted(node.instance.owner_login(), subscriptions.SECONDS):
            report(line)


def restart_primary(node: NodeConfig, manager: Manager, *, check_mode: bool) -> None:
    """Restart it in place, unless it has lost its role or its standby since the preconditions were checked."""
    view, single = manager.read()[0], len(node.peers) == 1
    if view.role != PRIMARY or view.paused or not (view.candidates or single):
        raise PghaError(
            f"{node.name} is no longer the primary of a redundant cluster.", next_step="run the status playbook"
        )
    if check_mode:
        return
    checkpoints(node.instance.login())
    with exclusive(node), contextlib.closing(PostgresProbe(node)) as probe:
        postmaster = probe.processes.identify()
        manager.restart_primary()
        wait_until(
            lambda: probe.read([]).state == PRIMARY,
            time.monotonic() + PROMOTE_SECONDS,
            f"{node.name} is the primary again",
            0.1,
        )
        if probe.processes.identify() == postmaster:
            raise PghaError(f"PostgreSQL on {node.name} was not restarted.", next_step="run the status playbook")
        if single:
            return
        wait_until_redundant(manager, node.name)
        position, standbys = probe.link.poll().position, [name.lower() for name in node.peers if name != node.name]

        def replayed() -> bool:
            senders = probe.link.poll().senders
            return all(name in senders and (senders[name].replayed or 0) >= position for name in standbys)

        wait_until(replayed, time.monotonic() + PROMOTE_SECONDS, "the standbys have replayed the new limits", 0.2)
