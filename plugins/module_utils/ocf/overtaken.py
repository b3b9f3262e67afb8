# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With watchdog fencing: resets a primary that the cluster has wrongly assumed to be reset.

Its watchdog was frozen with it. After it resumes, its Corosync and its CIB do not know yet that it was replaced, so
this asks the other nodes' PostgreSQL.
"""

from __future__ import annotations

import contextlib
import logging

from ..common.errors import PghaError
from ..common.runner import Runner
from ..postgres import conninfo, gateway
from ..postgres.instance import Instance
from ..postgres.rebuild.plan import Source
from .settings import Settings

ANSWER_SECONDS = 3.0


def login(settings: Settings, instance: Instance, name: str) -> dict[str, str]:
    """Return libpq's parameters for another node."""
    return {**conninfo.parameters(settings.conninfo), "host": settings.addresses[name], "port": str(instance.port)}


def source(settings: Settings, instance: Instance, name: str) -> Source | None:
    """Identify another node's PostgreSQL; None if it does not answer."""
    with contextlib.suppress(PghaError):
        return gateway.source(login(settings, instance, name), seconds=ANSWER_SECONDS)
    return None


def own_timeline(instance: Instance) -> int:
    """Return the timeline of the local primary."""
    return max((int(one.stem, 16) for one in (instance.data / "pg_wal").glob("[0-9A-F]" * 8 + ".history")), default=1)


def reset(runner: Runner) -> None:
    """Reset this node at once."""
    logging.getLogger("pgha-guard").critical("another node was promoted while this primary was frozen: resetting")
    runner(["reboot", "--force", "--force", "--no-sync"], timeout=30)


def reset_if_overtaken(settings: Settings, instance: Instance, runner: Runner) -> None:
    """Reset this node if another one is a primary on a later timeline."""
    for name in settings.peers:
        other = source(settings, instance, name)
        if other is not None and other.primary and other.history.timeline > own_timeline(instance):
            reset(runner)
