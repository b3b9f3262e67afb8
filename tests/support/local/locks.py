# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Locks on the catalogs of a local PostgreSQL."""

import contextlib
from collections.abc import Iterator

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.locks import CATALOG_LOCKS

from ..servers.lab import wait_until
from .postgres import LocalPostgres


@contextlib.contextmanager
def catalogs_locked(primary: LocalPostgres, *names: str, replayed_on: LocalPostgres) -> Iterator[None]:
    """Hold the locks that VACUUM FULL would."""
    with Session(**primary.login) as holder, Session(**replayed_on.login) as standby:
        standby.ask(CATALOG_LOCKS)
        holder.ask(f"BEGIN; LOCK {', '.join(names)}; SELECT pg_switch_wal()")
        wait_until(lambda: len(standby.ask(CATALOG_LOCKS)) == len(names), 30, "the standby has the locks too")
        yield
