# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which changes of a pooler's settings a reload does not apply. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass

PGBOUNCER_AT_START = re.compile(
    r"disable_pqexec|job_name|listen_backlog|peer_id|pkt_buf|resolv_conf|so_reuseport|track_extra_parameters"
)
PGPOOL_RELOADS = re.compile(
    r"\w+_(redirect_preference|function|pattern|table|relationship)_list|reset_query_list|allow_sql_comments"
    r"|check_(temp|unlogged)_table|client_(idle_limit|min_messages)|connect_timeout|delay_threshold\w*"
    r"|disable_load_balance_on_write|ignore_leading_white_space|memqcache_auto_cache_invalidation"
    r"|log_(\w+_messages|(dis)?connections|destination|error_verbosity|hostname|line_prefix|\w*statement)"
    r"|prefer_lower_delay_standby|relcache_query_target|statement_level_load_balance|syslog_\w+"
)
"""Pgpool-II silently ignores the others in a reload."""
PORTS = re.compile(r"(listen_|backend_)?port\d*")


@dataclass(frozen=True)
class Restarts:
    """The names of the changed settings that need a restart.

    :ivar now: without it, clients would not be served, or would get the sessions of others.
    :ivar later: the pooler keeps working with the previous values.
    """

    now: list[str]
    later: list[str]


def settings_in(text: str) -> dict[str, str]:
    """Read a pgpool.conf, or the main section of a pgbouncer.ini, that this collection has written."""
    return dict(re.findall(r"(?m)^(\w+) *= *(.*)$", text.rpartition("\n[pgbouncer]\n")[2]))


def needed(program: str, before: Mapping[str, str], after: Mapping[str, str]) -> Restarts:
    """Compare the settings.

    :param before: empty if the pooler is new.
    """
    changed = sorted(name for name in {*before, *after} if before and before.get(name) != after.get(name))
    now = [name for name in changed if PORTS.fullmatch(name)]
    if program == "pgpool":
        # A reload keeps the value of a setting that was removed.
        return Restarts(now, [name for name in changed if name not in after or not PGPOOL_RELOADS.fullmatch(name)])
    # After a reload, a client in session mode would get a server connection with what others have SET.
    if "pool_mode" in changed and after.get("pool_mode") == "session":
        now.append("pool_mode")
    return Restarts(now, [name for name in changed if PGBOUNCER_AT_START.fullmatch(name)])
