# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What precedes each start of a standby, whichever manager then launches it."""

from __future__ import annotations

from pathlib import Path

from ...common.errors import PghaError
from .. import pgdata
from ..rebuild.pgdata_swap import mark_standby
from .upstream import remove_overrides


def prepare_standby(data: Path, *overrides: str) -> None:
    """Make a stopped data directory a standby's (S2). Run it as the directory's owner.

    :param overrides: further settings that ALTER SYSTEM must not keep.
    :raises PghaError: the directory is in use, or its data is incomplete.
    """
    if pgdata.in_use(data):
        raise PghaError("PostgreSQL is running, so it cannot be reconfigured as a standby.", said=str(data))
    if not pgdata.has_data(data):
        raise PghaError("The data directory holds no database.", said=str(data), next_step="run rebuild_standby.yml")
    if pgdata.half_rewound(data) or (pgdata.in_service(data) and not pgdata.record(data).get("in_place", True)):
        raise PghaError("A rebuild of this node was interrupted.", said=str(data), next_step="run rebuild_standby.yml")
    remove_overrides(data, *overrides)
    mark_standby(data)
    for name in ("recovery.signal", "postmaster.pid"):
        (data / name).unlink(missing_ok=True)
