# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of ``upgrade.yml`` on a node, in their order.

:func:`begin` writes the journal, from which the later steps take the paths and the role. Each step holds a lock: that
of an interrupted run may still be in progress, and ends first.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ..backup.config import is_configured
from ..common.calls import Result, acts, reads
from ..common.errors import PghaError
from ..common.files import file_lock
from ..common.system.users import as_owner
from ..postgres.instance import Instance
from ..upgrade import catalogs, preflight, stale, steps
from ..upgrade.places import JOURNAL
from . import config
from .managers.base import manager_of
from .state import snapshot

LOCK = Path("/run/pgha-upgrade.lock")


def _is_paused() -> bool:
    return manager_of(config.load()).is_paused()


@contextlib.contextmanager
def _begun() -> Iterator[steps.Node | None]:
    with file_lock(LOCK):
        journal = steps.read_journal()
        yield steps.Node.of(journal) if journal else None


def _to_stop(node: steps.Node | None) -> steps.Node:
    if node is None:
        raise PghaError("No upgrade has begun on this node.")
    if not _is_paused():
        raise PghaError("Failover is not paused, so PostgreSQL is not stopped.")
    return node


def _refuse_switched(node: steps.Node) -> None:
    if node.phase == steps.SWITCHED:
        raise PghaError("The new version has been started, which cannot be undone.", next_step="run upgrade.yml again")


@reads
def inspect(new: Instance) -> Result:
    """Return the facts of this node, for an upgrade to that instance."""
    with file_lock(LOCK):
        node, state = config.load(), snapshot.read(time.monotonic())
        if not node.instance.data_directory:
            raise PghaError(f"This cluster runs {node.unit}, and not PostgreSQL.")
        if not node.instance.version:
            raise PghaError(
                "The settings of this node are those of an earlier release.", next_step="run the deploy playbook"
            )
        facts = {
            **preflight.running(node.instance, new),
            "new": asdict(new),
            "journal": steps.read_journal(),
            "agent": node.agent,
            "paused": _is_paused(),
            "redundant": state is not None and state.redundant,
            "backups": is_configured(node.cluster),
        }
    return {"node": facts}


@acts
def check(order: dict[str, Any], extensions: Sequence[str] = (), *, accept_collations: bool = False) -> Result:
    """Run ``pg_upgrade --check``, and check the collations and the extensions that the new version must have."""
    with file_lock(LOCK):
        node = steps.Node.of(order)
        return {
            "warnings": list(preflight.check(node.upgrade, node.role, extensions, accept_collations=accept_collations))
        }


@acts
def begin(order: dict[str, Any]) -> Result:
    """Write the journal, and copy the configuration."""
    with file_lock(LOCK):
        node = steps.Node.of(order)
        node.begin()
    return {"changed": True, "bundle": str(node.bundle)}


@acts
def link() -> Result:
    """Stop and upgrade the primary."""
    with _begun() as node:
        return {"changed": True, **_to_stop(node).link()}


@acts
def receive(checkpoint: str) -> Result:
    """Stop and upgrade a standby, which must have reached the checkpoint that :func:`link` has returned."""
    with _begun() as node:
        _to_stop(node).receive(checkpoint)
    return {"changed": True}


@acts
def roll_back() -> Result:
    """Start the old version again."""
    with _begun() as node:
        if node:
            _refuse_switched(node)
            node.roll_back(paused=_is_paused())
    return {"changed": node is not None}


@acts
def abandon() -> Result:
    """Remove the journal after a rollback."""
    with _begun() as node:
        if node:
            _refuse_switched(node)
            JOURNAL.unlink()
    return {"changed": node is not None}


@acts
def switch() -> Result:
    """Start the new version. This cannot be undone."""
    with _begun() as node:
        return {"changed": True, "warnings": node.switch(paused=_is_paused())} if node else {}


@acts
def sample() -> Result:
    """Collect rough statistics on the primary."""
    with _begun() as node:
        if node and node.role == steps.PRIMARY:
            return {"changed": True, "lines": as_owner(catalogs.analyze, node.upgrade.new, True)}
    return {}


@acts
def finish() -> Result:
    """Rebuild the indexes that :func:`link` has taken out of use, complete the statistics, and remove the journal."""
    with _begun() as node:
        if node is None:
            return {"lines": [], "role": ""}
        lines = []
        if node.role == steps.PRIMARY:
            lines += as_owner(stale.beside_clients, node.upgrade, node.upgrade.new.login())
            lines += as_owner(catalogs.analyze, node.upgrade.new, False)
        lines += node.finish()
        JOURNAL.unlink()
    return {"changed": True, "lines": lines, "role": node.role}
