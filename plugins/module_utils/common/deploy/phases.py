# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The phases of a deploy, and which of them a changed variable, file or service needs. Pure.

Whatever is not listed here needs all of them.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase

PROXIES = ("haproxy", "pgbouncer", "pgpool")
PHASES = ("hosts", "locales", "nodes", "services", "backups", "monitoring", "settings", "access", *PROXIES)
_NODES = ("hosts", "nodes", "services", "backups", "monitoring")
"""The stack's role builds on the phase ``hosts``, and the services on the nodes on the stack."""

SETTINGS = ("pgha_postgresql_settings", "postgresql_settings")
SHARED_SETTINGS = (
    "ident_file", "max_connections", "unix_socket_directories", "wal_level", "wal_receiver_status_interval",
    "wal_receiver_timeout", "wal_sender_timeout",
)  # fmt: skip
"""Other files are derived from these, so each is also an input of its own: ``<variable>.<setting>``."""

VARIABLES: Mapping[str, tuple[str, ...]] = {
    # Every deploy applies the roles and databases themselves.
    "pgha_users": ("pgpool",),
    "pgha_databases": ("locales", "pgbouncer"),
    "pgha_accept_hba_bypass": (),
    "postgresql_hba": ("access",),
    **dict.fromkeys(SETTINGS, ("settings",)),
    **{f"{name}.*": _NODES for name in SETTINGS},
    "postgresql_ident": _NODES,
    "postgresql_limits": _NODES,
    "pgha_sizing": _NODES,
    "pgha_memory": _NODES,
    "pgha_hooks": _NODES,
    "pgha_rejoin": _NODES,
    "pgha_clone_max_rate": _NODES,
    "pgha_packages": _NODES,
    "postgresql_extra_packages": _NODES,
    "host_sysctl": ("hosts",),
    "pgbackrest_*": ("backups",),
    "monitoring_*": ("monitoring",),
    **{f"{proxy}_*": (proxy,) for proxy in PROXIES},
}
STATE: Mapping[str, tuple[str, ...]] = {
    "/etc/postgresql/*/pg_hba.conf": ("access",),
    "/etc/postgresql/*/conf.d/50-pgha.conf": ("settings",),
    "/etc/hosts": ("hosts",),
    "/etc/pgha-rules*": ("hosts",),
    "/proc/sys/*": ("hosts",),
    "/etc/pgha/control.json": ("services",),
    "/etc/pgha/node.json": ("services",),
    "pgha-observer.service": ("services",),
    "pgha-health.service": ("services",),
    "/etc/pgbackrest/*": ("backups",),
    "/etc/pgha/backup/*": ("backups",),
    "pgha-backup-*": ("backups",),
    "pgha-pgbouncer-expiry.service": ("pgbouncer",),
    "prometheus-*-exporter.service": ("monitoring",),
    **{pattern: (proxy,) for proxy in PROXIES for pattern in (f"/etc/pgha-{proxy}/*", f"pgha-{proxy}.service")},
}


def ordered(phases: Iterable[str]) -> list[str]:
    """Return each phase once, in the order of a deploy."""
    wanted = set(phases)
    return [phase for phase in PHASES if phase in wanted]


def needed(changed: Iterable[str], table: Mapping[str, tuple[str, ...]]) -> list[str]:
    """Return the phases that apply these changes."""
    return ordered(
        phase
        for name in changed
        for phase in next((phases for pattern, phases in table.items() if fnmatchcase(name, pattern)), PHASES)
    )


def needs_facts(phases: Iterable[str]) -> bool:
    """Return whether a phase reads the installed packages and running services, which ``hosts`` would collect."""
    due = set(phases)
    return "hosts" not in due and bool(due - {"settings", "access"})
