# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a node of a standby cluster writable for a drill, and undoes that (docs/adr/site-drill.md).

The phase ``drill`` is stored throughout, with the timeline on which the node has stopped following.
"""

from __future__ import annotations

import shlex
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

from ..backup.isolation import isolate
from ..common.errors import PghaError
from ..common.files import sync
from ..common.runner import run
from ..common.system.users import acting_as
from ..common.wait import wait_until
from ..node.managers.base import STOP_SECONDS, shut_down
from ..postgres import gateway, pgdata
from ..postgres.config import private_instance
from ..postgres.rebuild import tablespace_isolation
from ..postgres.rebuild.clone import locked, utc_stamp
from ..postgres.rebuild.pgdata_swap import mark_standby
from ..postgres.rebuild.rewind import ALL_WAL, Rewinder, RewindRefusedError, WalGoneError
from ..postgres.wal import wal_supply
from ..runtime.site_state import SiteState
from . import received
from .config import SiteConfig
from .standby import LONG_SECONDS, Standby

SKIPPED_TIMELINES = 100
"""pg_rewind takes equal numbers for one timeline, and the source may fail over during the drill."""
SETTINGS = {
    **private_instance.SETTINGS,
    "archive_cleanup_command": "",
    "recovery_end_command": "",
    # What pg_rewind needs.
    "wal_keep_size": str(ALL_WAL),
    "wal_log_hints": "on",
    "full_page_writes": "on",
}
UNATTENDED = {"shared_preload_libraries": "", "unix_socket_permissions": "0700", "autovacuum": "off"}
"""Until the copy is isolated, no scheduler runs and no client connects."""
FUNCTIONS = (
    "pg_ls_dir(text,boolean,boolean)",
    "pg_stat_file(text,boolean)",
    "pg_read_binary_file(text)",
    "pg_read_binary_file(text,bigint,bigint,boolean)",
)
PERMITTED = """
SELECT bool_and(has_function_privilege(name, 'EXECUTE')) AND pg_has_role('pg_checkpoint', 'USAGE'),
       current_setting('full_page_writes')::bool, quote_ident(current_user) FROM unnest(%s::text[]) AS name
"""


def login(config: SiteConfig) -> dict[str, Any]:
    """Return libpq's parameters for the test copy."""
    return {**config.instance.login(), "port": private_instance.PORT}


def _rewinder(config: SiteConfig, host: str) -> Rewinder:
    """It drops none of the diverged WAL that earlier rewinds have kept."""
    peer, conf = config.peer, str(config.file("postgresql.conf"))
    reader = {**peer.login(host), "user": peer.catalog_user or peer.user}
    return Rewinder(config.data, config.instance.binaries, reader, conf, LONG_SECONDS, keep=0)


def no_way_back(config: SiteConfig, host: str) -> str:
    """Return why the source's primary could not serve the rewind; empty if it could."""
    rewinder = _rewinder(config, host)
    ((permitted, full_pages, role),) = gateway.ask(rewinder.login, PERMITTED, (list(FUNCTIONS),))
    if not permitted:
        grants = f"GRANT EXECUTE ON FUNCTION {', '.join(FUNCTIONS)} TO {role}; GRANT pg_checkpoint TO {role};"
        return f"pg_rewind needs this in the database postgres on {host}: {grants}"
    return rewinder.check_files() if full_pages else f"pg_rewind needs full_page_writes on {host}"


def _was_promoted(config: SiteConfig, state: SiteState) -> bool:
    """Whether the data may differ from the source's."""
    control = pgdata.control(config.data, config.instance.binaries)
    skipped = state.timeline + SKIPPED_TIMELINES
    return control is None or pgdata.half_rewound(config.data) or control.reached_timeline > skipped


def _tidy(config: SiteConfig, state: SiteState) -> None:
    """Remove the empty history files, and the drill's timeline unless the data is on it: a standby would follow it."""
    wal, promoted = config.data / "pg_wal", _was_promoted(config, state)
    for file in wal.glob("[0-9A-F]" * 8 + "*"):
        if not file.stat().st_size or (int(file.name[:8], 16) > state.timeline + SKIPPED_TIMELINES and not promoted):
            file.unlink()
    if not promoted:
        sync(wal)
        mark_standby(config.data)
        (config.data / "recovery.signal").unlink(missing_ok=True)


def promote(config: SiteConfig, standby: Standby, state: SiteState) -> None:
    """End recovery as a forced promotion does, but without a term, so that this data could supersede nothing."""
    with acting_as(config.instance.owner):
        # PostgreSQL takes the first number that has no history file.
        for timeline in range(state.timeline + 1, state.timeline + SKIPPED_TIMELINES + 1):
            (config.data / "pg_wal" / f"{timeline:08X}.history").touch(0o600)
    standby.end_recovery(replace(state, term=0), **SETTINGS)
    stop(config, state)
    # The namespace does not hide the node's Unix sockets, such as PgBouncer's.
    start(config, standby, state, **UNATTENDED)
    try:
        isolate({**login(config), "owner": config.instance.owner})
    finally:
        stop(config, state)


def start(config: SiteConfig, standby: Standby, state: SiteState, **further: str) -> None:
    """Start it in an empty network namespace, so that no client or connection crosses over."""
    if standby.runs():
        return
    if pgdata.half_rewound(config.data) or not _was_promoted(config, state):
        raise PghaError("The test copy is incomplete, or partly undone.")
    settings = {**SETTINGS, **further, "config_file": standby.conf}
    options = shlex.join(word for name, value in settings.items() for word in ("-c", f"{name}={value}"))
    log = pgdata.beside(config.data, "drill.log")
    argv = standby.as_owner("pg_ctl", "start", f"--timeout={LONG_SECONDS:.0f}", f"--log={log}", "-o", options)
    if (done := run(["unshare", "--net", *argv], timeout=LONG_SECONDS)).rc != 0:
        said = private_instance.errors(log) if log.exists() else ""
        raise PghaError("The test copy did not start.", said=done.stderr + said)


def stop(config: SiteConfig, state: SiteState) -> None:
    """Shut it down, in whatever step the drill was interrupted."""
    shut_down(config.data)
    wait_until(
        lambda: not pgdata.in_use(config.data), time.monotonic() + STOP_SECONDS, "the test copy has stopped", 0.05
    )
    with acting_as(config.instance.owner):
        _tidy(config, state)


def undo(config: SiteConfig, state: SiteState, host: str) -> str:
    """Rewind the stopped copy, as its owner; return what was done.

    :raises RewindRefusedError: only a clone helps.
    """
    if not _was_promoted(config, state):
        return "nothing had to be undone"
    control, replication = received.control(config), config.peer.login(host)
    own, source = pgdata.history(config.data, control.reached_timeline), gateway.source(replication)
    point = own.switch_point(state.timeline) if own else None
    if point is None or pgdata.half_rewound(config.data):
        raise RewindRefusedError("an earlier rewind was interrupted")
    if not source.history.contains(point) or source.position < point.lsn:
        raise RewindRefusedError(f"the source no longer has {point} in its history")
    if gone := wal_supply.removed(replication, source, point.lsn, control.segment_bytes):
        raise RewindRefusedError(f"the source no longer has the WAL from {point} on: {gone}")
    with locked(config.data) as progress:
        tablespace_isolation.undo(config.data)
        try:
            done = _rewinder(config, host).rewind(control, source.history, utc_stamp(), progress, point)
        except WalGoneError as error:
            raise RewindRefusedError(error.message) from error
    _tidy(config, state)
    kept = Path(done["diverged_wal"])
    for segment in kept.glob("[0-9A-F]" * 24):
        segment.unlink()
    if not any(kept.iterdir()):
        kept.rmdir()
    return f"rewind: {round(done['copied_bytes'] / 2**20)} MB copied"
