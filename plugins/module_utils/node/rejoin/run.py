# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-rejoin: one attempt to make this former primary, or a diverged standby, follow the primary."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import BrokenExecutor
from typing import Any, TypeVar

from ...common.errors import PghaError, one_line
from ...common.system.users import as_owner
from ...common.unknown import Unknown
from ..config import NodeConfig, load
from ..managers.base import Manager, manager_of
from . import data, plan
from .ledger import LedgerFile

LOG = data.LOG
Outcome = TypeVar("Outcome")
Step = Callable[[Mapping[str, Any]], str]


def replace_data(manager: Manager, copy: Callable[[], Outcome], *, automatic: bool) -> Outcome:
    """Leave, copy, join. After an interruption PostgreSQL is not started, and the next run repeats each step (S2)."""
    manager.leave(automatic=automatic)
    outcome = copy()
    manager.join()
    return outcome


def attempt(
    config: NodeConfig,
    manager: Manager,
    ledger: LedgerFile,
    execute: Callable[[Step, Mapping[str, Any]], str] = as_owner,
) -> bool:
    """Rejoin, if that is still due once this process has the lock; return False after a failure."""
    with ledger.locked():
        before = ledger.read()
        if isinstance(before, Unknown):
            LOG.error("%s; %s", before.reason, plan.REBUILD)
            return False
        view, situation = manager.read(resuming=before.unfinished)
        if not plan.decide(situation, config.rejoin, before, time.time())[1]:
            return True
        attempts = before.attempts
        try:
            given = {**config.standby_of(view.primary), "clone": config.rejoin == "clone", "wal_of": config.cluster}
            given["waited"] = plan.waited(before, time.time())
            needed = execute(data.check, given)
            LOG.warning("%s", needed)
            # Counted first, so that a node that crashes during each attempt reaches the limit too.
            attempts += 1
            ledger.write(attempts, plan.RUNNING, needed)
            done = replace_data(manager, lambda: execute(data.converge, given), automatic=True)
        except data.NeedsOperatorError as error:
            ledger.write(attempts, plan.WAITING, error.message)
        except (PghaError, OSError, BrokenExecutor) as error:
            message = one_line(error)
            LOG.error("%s", message)
            ledger.write(attempts, plan.FAILED, message)
            return False
        else:
            LOG.warning("%s", done)
            ledger.write(attempts, plan.DONE, done)
    return True


def main(_arguments: Sequence[str]) -> int:
    """Make one attempt."""
    logging.basicConfig(format="%(message)s")
    try:
        config = load()
        return 0 if attempt(config, manager_of(config), LedgerFile()) else 1
    except PghaError as error:
        LOG.error("%s", error.as_result()["msg"])
        return 1
