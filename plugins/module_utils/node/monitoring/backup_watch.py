# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backups in the observer: their state for the metrics, and an event for each new problem."""

from __future__ import annotations

from collections.abc import Iterator

from ...backup import health
from ...model.backups import OF_SECOND, BackupState
from ...model.findings import Finding
from .. import config
from .events import Event, Kind


def local_state() -> BackupState | None:
    """Return the state for the cluster of this node, which may not be deployed yet."""
    return health.state_of(config.load().cluster) if config.PATH.exists() else None


def _key(finding: Finding) -> str:
    return f"{finding.code.code} second" if finding.message.startswith(OF_SECOND) else finding.code.code


def events(state: BackupState, reported: list[str], name: str, *, primary: bool) -> Iterator[Event]:
    """Yield the new problems, and the end of the last. The primary reports all but another node's verification.

    :param reported: the codes that this node has reported; it is updated.
    """
    found = [*(state.problems() if primary else ()), *state.verification_problems()]
    yield from (Event(Kind[one.code.name], name, one.message) for one in found if _key(one) not in reported)
    if reported and not found and primary:
        yield Event(Kind.BACKUPS_HEALTHY, name, "backups and WAL archiving work again")
    reported[:] = [_key(one) for one in found]
