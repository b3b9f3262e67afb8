# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes connection strings, and changes the timeouts in the ``primary_conninfo`` of a running standby.

The resource agent and pgha-agent write that setting only when they start PostgreSQL. A reload applies a new value: the
WAL receiver reconnects.
"""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.files import edit, write_atomically
from ..common.system.users import acting_as
from ..runtime import site_state
from . import pgdata
from .config import auto_conf
from .gateway import Session
from .instance import Instance

IN_EFFECT = "SELECT setting, sourcefile FROM pg_settings WHERE name = 'primary_conninfo' AND pg_is_in_recovery()"
_PAIR = re.compile(r"(\w+)\s*=\s*('(?:[^'\\]|\\.)*'|(?:[^\s\\]|\\.)*)")


def _as_written(conninfo: str) -> dict[str, str]:
    return dict(_PAIR.findall(conninfo))


def _unquoted(value: str) -> str:
    if value.startswith("'"):
        value = value[1:-1]
    return re.sub(r"\\(.)", r"\1", value)


def _quoted(value: object) -> str:
    escaped = str(value).replace("\\", "\\\\").replace("'", "\\'")
    return f"'{escaped}'"


def parameters(conninfo: str) -> dict[str, str]:
    """Parse a connection string of keywords and values, as libpq does."""
    return {key: _unquoted(value) for key, value in _as_written(conninfo).items()}


def connection_string(login: Mapping[str, Any]) -> str:
    """Return libpq's parameters as a connection string."""
    return " ".join(f"{key}={_quoted(value)}" for key, value in sorted(login.items()))


def merged(conninfo: str, options: str) -> str:
    """Return the connection string with these options set. The rest keeps its spelling, which the managers compare."""
    current = _as_written(conninfo)
    wanted = current | _as_written(options)
    return conninfo if wanted == current else " ".join(f"{key}={value}" for key, value in wanted.items())


def sender_timeout(conninfo: str) -> float:
    """Return the ``wal_sender_timeout`` of a connection string in milliseconds, or -1 if it sets none."""
    found = re.search(r"wal_sender_timeout=(\d+)", parameters(conninfo).get("options", ""))
    return -1 if found is None else int(found[1]) or math.inf


def store(path: Path, options: str, *, only_longer: bool, check: bool) -> bool:
    """Store the options for the standby's next start; return whether they changed."""
    before = path.read_text(encoding="utf-8").strip() if path.exists() else ""
    if before == options or (only_longer and sender_timeout(options) < sender_timeout(before)):
        return False
    if not check:
        if not path.parent.exists():
            path.parent.mkdir()
            path.parent.chmod(0o755)
        write_atomically(path, f"{options}\n", 0o644)
    return True


def apply(instance: Instance, options: str, *, only_longer: bool, check: bool) -> bool:
    """Apply the options to a running standby; return whether its connection changed."""
    data = instance.data
    if not data.exists() or pgdata.postmaster_pid(data) is None or pgdata.replays(data):
        return False
    if not Path(instance.socket).exists():
        # The operator has started it, and the deploy is about to restart it.
        return False
    if site_state.read().phase.unmanaged:
        # Its stream from the other site has timeouts of its own.
        return False
    with Session(**instance.owner_login()) as session:
        before, source = next(iter(session.ask(IN_EFFECT)), ("", None))
        after = merged(before, options)
        if not before or after == before or (only_longer and sender_timeout(after) < sender_timeout(before)):
            return False
        if not source:
            raise PghaError("primary_conninfo is not set in a configuration file.", next_step="rebuild this standby")
        if not check:
            # PostgreSQL's user owns the directory and could plant a symbolic link, so do not write as root.
            with acting_as(instance.owner):
                edit(Path(source), lambda text: auto_conf.assigned(text, {"primary_conninfo": after}))
            session.ask("SELECT pg_reload_conf()")
    return True
