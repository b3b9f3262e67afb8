# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-rejoin: one attempt to make this former primary a standby.

This module util is private to the collection.
"""

from __future__ import annotations

import logging
import multiprocessing
import os
import pwd
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import BrokenExecutor, ProcessPoolExecutor
from typing import Any

from ...common.errors import PghaError
from ..config import NodeConfig, load
from ..manager import Manager, manager_of
from . import data, plan
from .ledger import LedgerFile

LOG = data.LOG
OWNER = "postgres"
Step = Callable[[Mapping[str, Any]], str]


def _become(user: str) -> None:
    entry = pwd.getpwnam(user)
    os.initgroups(user, entry.pw_gid)
    os.setgid(entry.pw_gid)
    os.setuid(entry.pw_uid)
    os.umask(0o077)
    os.environ.update(HOME=entry.pw_dir, USER=user, LOGNAME=user)


def as_owner(step: Step, given: Mapping[str, Any]) -> str:
    """Run a step in a child process as the owner of the data directory."""
    with ProcessPoolExecutor(1, multiprocessing.get_context("fork"), _become, (OWNER,)) as child:
        return child.submit(step, given).result()


def attempt(
    config: NodeConfig,
    manager: Manager,
    ledger: LedgerFile,
    execute: Callable[[Step, Mapping[str, Any]], str] = as_owner,
) -> bool:
    """Rejoin, if that is still due once this process has the lock; return False after a failure."""
    with ledger.locked():
        before = ledger.read()
        _view, situation = manager.read(resuming=before.unfinished)
        if not plan.decide(situation, config.rejoin, before, time.time())[1]:
            return True
        given, attempts = {**config.standby, "clone": config.rejoin == "clone"}, before.attempts
        try:
            needed = execute(data.check, given)
            LOG.warning("%s", needed)
            # Counted first, so that a node that crashes during each attempt reaches the limit too.
            attempts += 1
            ledger.write(attempts, plan.RUNNING, needed)
            manager.leave()
            done = execute(data.converge, given)
            manager.join()
        except data.NeedsOperatorError as error:
            ledger.write(attempts, plan.WAITING, error.message)
        except (PghaError, OSError, BrokenExecutor) as error:
            message = " ".join(f"{error} {getattr(error, 'said', None) or ''}".split())
            LOG.error("%s", message)
            ledger.write(attempts, plan.FAILED, message)
            return False
        else:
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
