# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a standby start with the limits that its WAL was written with, whatever is configured.

With lower ones it would not start, or would pause its replay (PostgreSQL manual, "Hot Standby Parameter Reference").
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping

from ...common.errors import PghaError
from ...common.runner import Runner, as_user
from ...common.system.users import acting_as
from ...model.settings import HOT_STANDBY_LIMITS, default_limits
from .. import pgdata
from ..config import conf_lines
from ..config.setting_rules import integer
from ..instance import Instance


def lacking(instance: Instance, runner: Runner) -> dict[str, str]:
    """Return the limits that the WAL needs higher than they are configured."""
    # A broken configuration or control file fails the start, with its own message.
    with contextlib.suppress(OSError, PghaError):
        with acting_as(instance.owner):
            lines = conf_lines.in_effect(conf_lines.read(instance.postgresql_conf, instance.data))
        control = pgdata.control(instance.data, instance.binaries, as_user(runner, instance.owner))
        wanted = default_limits(pgdata.data_version(instance.data) or 0) | {
            name: integer(line.value) or 0 for name, line in lines.items() if name in HOT_STANDBY_LIMITS
        }
        return above(control.settings, wanted) if control else {}
    return {}


def above(in_wal: Mapping[str, int], own: Mapping[str, int]) -> dict[str, str]:
    """Return those of the first that exceed the second."""
    return {name: str(needed) for name, needed in in_wal.items() if needed > own.get(name, needed)}
