# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the data of a replica fit for the current primary, by the cheapest way. See docs/adr/replicas.md."""

from __future__ import annotations

import re
import shutil
from collections.abc import Sequence
from pathlib import Path

from ..common.errors import PghaError
from ..common.files import sync
from ..common.system.users import as_owner
from ..common.unknown import Unknown
from ..postgres import gateway, pgdata
from ..postgres.config.start_guard import PROGRAM, StartGuard
from ..postgres.model import Lsn, Position, State
from ..postgres.rebuild.clone import utc_stamp
from ..postgres.wal.wal_files import is_written, position_in
from ..site import copy, divergence, received
from ..site.protocol import Answer, primary_of
from ..site.survey import Survey
from .config import ReplicaConfig
from .server import FOLLOWING, Server


def is_outdated(config: ReplicaConfig) -> bool:
    """Return whether the data is from before a major upgrade."""
    return 0 < (pgdata.data_version(config.data) or 0) < config.instance.version


def unusable(config: ReplicaConfig) -> str:
    """Return why the data must not be started; empty if it may be."""
    data = config.data
    if not pgdata.has_data(data):
        return "it has no data yet"
    if is_outdated(config):
        return "its data is of an earlier major version"
    if pgdata.half_rewound(data) or (pgdata.in_service(data) and not pgdata.record(data).get("in_place", True)):
        return "a rebuild was interrupted"
    # Started as a standby again, it would no longer show that it has written WAL of its own.
    return "" if (data / "standby.signal").exists() else "it has lost standby.signal, as in an attempt to promote it"


def source_for(config: ReplicaConfig, answers: Sequence[Answer]) -> Answer:
    """Return the primary, if it may replace what this replica has.

    :raises PghaError: there is none, or it may be a former one that has not learned of its successor.
    """
    control = None if is_outdated(config) else pgdata.control(config.data, config.instance.binaries)
    if (primary := primary_of(answers)) is None:
        raise PghaError(f"Not exactly one node is the primary ({'; '.join(one.summary for one in answers)}).")
    if control and control.system_identifier != primary.system_identifier:
        raise PghaError(
            f"{config.data} holds another database than {primary.host}, and is not replaced. After a major upgrade, "
            "run deploy.yml; otherwise first run `systemctl stop pgha-replica pgha-standby`, and move it aside."
        )
    # Without standby.signal, its last timeline may be one that it has begun itself.
    if control and (config.data / "standby.signal").exists() and any(one.error for one in answers):
        wal = received.measure(config)
        own = control.reached_timeline if isinstance(wal, Unknown) else wal.history.timeline
        if gateway.source(config.peer.login(primary.host), seconds=gateway.QUERY_SECONDS).history.timeline < own:
            raise PghaError(f"{primary.host} is on an earlier timeline than this replica, and a node does not answer.")
    return primary


def _cut_wal(data: Path, point: Lsn, abandoned: Sequence[int], segment_bytes: int) -> Path:
    """Move the WAL from a position on out of pg_wal (S4). The end goes first, so an interruption leaves no gap."""
    wal, kept = data / "pg_wal", pgdata.beside(data, f"diverged-{utc_stamp()}")
    kept.mkdir(mode=0o700)
    for segment in sorted(wal.glob("[0-9A-F]" * 24), reverse=True):
        start = position_in(segment.name, segment_bytes)
        common = 0 if start.timeline in abandoned else max(point.value - start.lsn.value, 0)
        if common >= segment_bytes or not is_written(segment, segment_bytes):
            continue
        sync(shutil.copyfile(segment, kept / segment.name))
        sync(kept)
        if common:
            with segment.open("r+b") as opened:
                opened.seek(common)
                opened.write(bytes(segment_bytes - common))
            sync(segment)
        else:
            segment.unlink()
    for timeline in abandoned:
        shutil.move(wal / f"{timeline:08X}.history", kept)
    sync(wal)
    return kept


def _drop_unreplayed(config: ReplicaConfig, host: str) -> str:
    """Remove diverged WAL that was never replayed; empty if that is not enough.

    pg_rewind would bring the data up to the present, and so end an apply delay.
    """
    control, wal = pgdata.control(config.data, config.instance.binaries), received.measure(config)
    if not control or control.state is not State.STANDBY_STOPPED or isinstance(wal, Unknown):
        return ""
    source = gateway.source(config.peer.login(host))
    point = divergence.point_of(wal, FOLLOWING, source)
    if point is None or wal.history == source.history or (config.data / "backup_label").exists():
        return ""
    replayed = Position(control.reached_timeline, control.min_recovery_end)
    if not (control.checkpoint_lsn < point and replayed.lsn <= point and source.history.contains(replayed)):
        return ""
    abandoned = [wal.history.after(switch.timeline) for switch in wal.history.switches if switch.lsn >= point]
    kept = _cut_wal(config.data, point, abandoned, control.segment_bytes)
    return f"dropped the WAL from {point} on, which the primary lacks and was not replayed; it is kept in {kept}"


def _check_host(config: ReplicaConfig, host: str) -> None:
    """Refuse a host that would give wrong results, and take over the primary's time zone and similar settings."""
    try:
        as_owner(copy.compare, config, config.peer.login(host), False, False)
    except PghaError as error:
        # A standby cluster may accept other collations, because it can rebuild its indexes after its promotion.
        message = re.sub(r"; or add -e .*", "", error.message)
        raise PghaError(message, said=error.said, next_step=error.next_step) from error


def rebuild(config: ReplicaConfig, server: Server) -> str:
    """Leave the server stopped, with data that can stream from the primary; return what was done."""
    survey = Survey(config.peer)
    answers = survey.answers()
    survey.close()
    host, fresh = source_for(config, answers).host, not pgdata.has_data(config.data) or is_outdated(config)
    if fresh:
        _check_host(config, host)
    server.stop()
    if pgdata.in_use(config.data):
        raise PghaError(f"Another PostgreSQL runs in {config.data}.", next_step="stop it")
    server.configure(FOLLOWING, "")
    done = ""
    if not unusable(config):
        copy.shut_down_cleanly(config, server)
        done = as_owner(_drop_unreplayed, config, host)
    if not done:
        force = fresh or copy.must_move_aside(config, FOLLOWING, host, accept_loss=True)
        done = as_owner(copy.from_server, config, host, force, True, fresh)
    # The copy has the primary's postgresql.conf.
    for gap in StartGuard(config.instance.config, config.data, bound=False).gaps() if PROGRAM.exists() else ():
        gap.close()
    return done
