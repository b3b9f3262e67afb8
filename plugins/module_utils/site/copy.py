# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a node of a standby cluster its data, by a clone, a rewind or a restore, and lets it follow the source."""

from __future__ import annotations

import os
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

from ..backup.config import is_configured
from ..common.errors import PghaError
from ..common.files import write_atomically
from ..common.system.users import acting_as, as_owner
from ..common.unknown import Unknown
from ..common.wait import wait_until
from ..postgres import gateway, pgdata
from ..postgres.config import auto_conf, inherited
from ..postgres.local.processes import Processes
from ..postgres.model import State
from ..postgres.rebuild import standby
from ..postgres.rebuild.rewind import RewindRefusedError
from ..runtime.progress import ProgressFile
from ..runtime.site_state import Phase, SiteState
from . import compatibility, divergence, received, text_indexes, traits, writable_copy
from .config import CLUSTER, REPOSITORY, SiteConfig
from .protocol import Answer, incomplete, primary_of
from .repository import Repository
from .standby import LONG_SECONDS, Standby
from .survey import Survey

STALLED_SECONDS = 120.0
NOT_COPIED = "correct this, and run the playbook again. Nothing was copied."


def source_of(config: SiteConfig) -> Answer:
    """Return the source's primary, if following it cannot harm it."""
    peer, survey = config.peer, Survey(config.peer)
    answers = survey.answers()
    survey.close()
    primary = primary_of(answers)
    if primary is None:
        states = [one.summary for one in answers]
        allow = (
            f"deploy {peer.name} with pgha_standby_cluster" if peer.kind == CLUSTER else "check its pg_hba.conf"
        ) + f", and see docs/guides/standby-cluster.md; {NOT_COPIED}"
        raise PghaError("Not exactly one host of the source is a primary.", said="\n".join(states), next_step=allow)
    if not primary.bounded:
        raise PghaError(
            f"max_slot_wal_keep_size is unlimited on {primary.host}, so an absent standby would fill its disk.",
            next_step=f"there: ALTER SYSTEM SET max_slot_wal_keep_size = '8GB'; SELECT pg_reload_conf(); {NOT_COPIED}",
        )
    if primary.would_wait_for(config.slot):
        raise PghaError(
            f"synchronous_standby_names on {primary.host} is {primary.synchronous_names}, so this node would count "
            "as a synchronous standby.",
            next_step=f"list the source's own standbys there by name; {NOT_COPIED}",
        )
    if peer.kind == CLUSTER and not any(one.error for one in answers) and (why := incomplete(answers, peer.name)):
        raise PghaError(f"The source is not the cluster that the inventory describes: {why}.", next_step=NOT_COPIED)
    return primary


def _inherit(config: SiteConfig, source: compatibility.Traits, text: str) -> compatibility.Traits:
    """Take over the source's settings if PostgreSQL starts with them here, and return what this node then offers."""
    path, before = Path(config.instance.config_directory, inherited.FILE), inherited.read(config.instance.config)
    write_atomically(path, text, 0o644)
    try:
        return traits.of_node(config, source)
    except PghaError as error:
        write_atomically(path, before, 0o644)
        raise PghaError(
            f"This node cannot use a setting of {config.peer.name} that changes the results of queries.",
            said=error.said or error.message,
            next_step=f"install that locale or time zone, or set another in pgha_postgresql_settings; {NOT_COPIED}",
        ) from error


def compare(config: SiteConfig, login: dict[str, Any], accept: bool, copied: bool) -> tuple[list[str], bool]:
    """Return the warnings about a server's data, and whether all of its databases were read."""
    source = traits.of_data(login)
    if copied:
        # Its settings are this node's, and text_indexes judges the collations of the databases that can be read.
        source = replace(
            source, size_bytes=0, configured=(), masked=(), uses=tuple(use for use in source.uses if use.closed)
        )
    own = traits.of_node(config, source)
    found = list(compatibility.problems(source, own, accept_collations=accept))
    found += [
        f"the database {name} cannot be read on the copy: see {config.instance.log_file}"
        for name in source.unread
        if copied
    ]
    if is_configured(config.cluster) and source.stanza == config.cluster:
        found.append(f"it archives into the stanza {source.stanza}, as this cluster would: change pgha_cluster_name")
    if found:
        raise PghaError(
            f"This node cannot run the data of {config.peer.name}:\n" + "\n".join(f"  - {one}" for one in found),
            next_step="correct this, and run the playbook again" if copied else NOT_COPIED,
        )
    if text := inherited.text_of({name: source.settings[name] for name in source.configured}, config.instance.config):
        own = _inherit(config, source, text)
    return list(compatibility.warnings(source, own)), not source.unread


def from_server(config: SiteConfig, host: str, force: bool, clone: bool, replace_foreign: bool = False) -> str:
    """Keep, rewind or clone the stopped data, as its owner; return what was done."""
    peer = config.peer
    os.environ["PGPASSFILE"] = peer.passfile
    given = {name: option.get("default") for name, option in standby.ARGUMENTS.items()} | peer.login(host)
    given |= {
        "data_directory": config.instance.data_directory,
        "bin_directory": config.instance.bin_directory,
        "wal_directory": config.wal_directory or None,
        "config_file": str(config.file("postgresql.conf")),
        "catalog_user": peer.catalog_user or peer.user,
        "slot": config.slot,
        "max_rate": config.max_rate,
        "connection_elsewhere": True,
        "rewind": bool(peer.catalog_user),
        "force": force,
        "clone": clone,
        "replace_foreign": replace_foreign,
    }
    done = standby.work(given, check_mode=False, log=lambda _line: None)
    kept = done.get("diverged_wal") or done.get("moved_aside")
    line = f"{done['decision']}: {done['reason']}"
    return f"{line}; what it had is kept in {kept}" if kept else line


def shut_down_cleanly(config: SiteConfig, server: Standby) -> None:
    """pg_rewind does not take a standby that has lost its power, and only a start as a standby repairs that."""
    control = pgdata.control(config.data, config.instance.binaries)
    usable = not (config.data / "backup_label").exists() and not pgdata.half_rewound(config.data)
    if control and control.state is State.STANDBY and usable:
        server.start()
        wait_until(
            lambda: not server.runs() or server.local() is not None,
            time.monotonic() + STALLED_SECONDS * 30,
            "the standby is consistent",
            0.2,
        )
        server.stop()


def _wait_until_it_follows(config: SiteConfig, server: Standby) -> None:
    """Wait for as long as PostgreSQL replays. pgha-site starts it, and gives it its upstream."""
    seen, since = "", time.monotonic()

    def follows() -> bool:
        nonlocal seen, since
        local = server.local()
        if local and (local.streaming or config.peer.kind == REPOSITORY or config.apply_delay_seconds):
            return True
        now = str(local.replayed) if local else replaying(config.data) or seen
        if now != seen:
            seen, since = now, time.monotonic()
        if time.monotonic() - since > STALLED_SECONDS:
            raise PghaError(
                "This node has its data, but gets no WAL from the source.",
                said=server.log(),
                next_step="run the status playbook; see also `journalctl -u pgha-site`",
            )
        return False

    wait_until(follows, time.monotonic() + 7 * LONG_SECONDS, "this node follows the source", 0.5)


def replaying(data: Path) -> str:
    """Return the title of the startup process, which shows its progress before connections are accepted."""
    processes = Processes(data)
    return next((title for title in map(processes.title, processes.all()) if "startup recovering" in title), "")


def _end_drill(config: SiteConfig, host: str, *, force: bool) -> tuple[str, bool]:
    """Discard the writes of a drill; return what was done, and whether a full copy is still needed."""
    writable_copy.stop(config, state := config.state())
    if force:
        return "", True
    try:
        done = as_owner(writable_copy.undo, config, state, host) if host else as_owner(Repository(config).overwrite)
    except RewindRefusedError as refused:
        return f"not rewound: {refused.message}", True
    return done, False


def must_move_aside(config: SiteConfig, state: SiteState, host: str, *, accept_loss: bool) -> bool:
    """Return whether a rewind could undo commits that exist nowhere else (S4), or would mix two histories."""
    if state.superseded and not accept_loss:
        return pgdata.backup(config.data) is None
    if isinstance(wal := received.measure(config), Unknown):
        return not accept_loss and not (config.data / "backup_label").exists()
    source = gateway.source(config.peer.login(host))
    if (point := divergence.point_of(wal, state, source)) is None:
        return False
    return wal.history == source.history or not (accept_loss or divergence.examine(config, wal, point).harmless)


def copy(
    config: SiteConfig,
    server: Standby,
    *,
    force: bool = False,
    clone: bool = True,
    accept_collations: bool = False,
    accept_loss: bool = False,
) -> dict[str, Any]:
    """Check the source, get its data by the cheapest way, and wait until the node follows.

    :param force: copy everything.
    :param clone: that is allowed.
    :param accept_loss: commits that only this node has may be rewound, which keeps only their WAL.
    """
    peer, fresh = config.peer, not pgdata.has_data(config.data)
    if not fresh and config.state().term and not config.state().phase.forbids_start:
        raise PghaError(
            "This node's cluster was promoted, and its data is not replaced.", next_step="run the status playbook"
        )
    host, warnings, complete = "", list[str](), not (fresh or config.state().unchecked)
    if peer.kind != REPOSITORY:
        host = source_of(config).host
        if fresh:
            warnings, complete = as_owner(compare, config, peer.login(host), accept_collations, False)
    drilled, aside = config.state().phase is Phase.DRILL, False
    undone, force = _end_drill(config, host, force=force) if drilled else ("", force)
    with config.locked() as before:
        if before.phase in (Phase.RELEASING, Phase.PROMOTING, Phase.FINISHING, Phase.PROMOTED):
            raise PghaError(f"A promotion is in progress ({before.phase}).", next_step="run promote_cluster.yml again")
        server.stop()
        if pgdata.in_use(config.data):
            raise PghaError(f"Another PostgreSQL runs in {config.data}.", next_step=f"stop it; {NOT_COPIED}")
        if host and not (force or fresh or drilled):
            force = aside = must_move_aside(config, before, host, accept_loss=accept_loss)
        config.store(state := SiteState(Phase.COPYING, before.term, superseded=aside, unchecked=not complete))
        server.configure(state, "")
    try:
        if peer.kind == CLUSTER and not force:
            shut_down_cleanly(config, server)
        done = as_owner(from_server, config, host, force, clone) if host else ""
        if not host and (force or not drilled):
            done = as_owner(Repository(config).copy_backup)
    except standby.CloneNotAllowedError:
        with config.locked():
            config.store(state if pgdata.half_rewound(config.data) else before)
        raise
    with config.locked():
        if peer.kind != CLUSTER:
            # It may set the source's archive_command, or whatever else only works there.
            with acting_as(config.instance.owner):
                auto_conf.replace(config.data, "")
        config.store(replace(state, phase=Phase.FOLLOWING, superseded=False))
    if undone:
        done = f"{undone}; {done}" if force or done.startswith("clone") else undone
    warnings += check_copy(config, server, accept_collations=accept_collations)
    return {"changed": True, "lines": [done], "warnings": list(dict.fromkeys(warnings))}


def check_copy(config: SiteConfig, server: Standby, *, accept_collations: bool, new: bool = True) -> list[str]:
    """Wait until the node follows, and check what could not be before the copy; return the warnings.

    :param new: false for a running copy of an earlier deploy, which is checked even while its source is down.
    """
    warnings: list[str] = []
    if new:
        _wait_until_it_follows(config, server)
    if config.state().unchecked:
        warnings = as_owner(compare, config, config.instance.login(), accept_collations, True)[0]
        if config.peer.kind == REPOSITORY:
            warnings.append("The source's settings were not compared with pgha_postgresql_settings. Do that yourself.")
        with config.locked() as state:
            config.store(replace(state, unchecked=False))
    shown = config.file(text_indexes.PROGRESS)
    try:
        return warnings + text_indexes.check(config, ProgressFile(shown), accept=accept_collations, new=new)
    finally:
        shown.unlink(missing_ok=True)


def manage(config: SiteConfig, server: Standby) -> bool:
    """Stop the plain standby, so that it can be rebuilt as one of this cluster's primary; return whether it was one."""
    with config.locked() as state:
        if state.phase is Phase.FINISHING:
            raise PghaError("This node is being promoted.", next_step="run promote_cluster.yml again")
        if state.phase is Phase.MANAGED:
            return False
        if state.phase is Phase.DRILL:
            writable_copy.stop(config, state)
        server.stop()
        config.store(SiteState(Phase.MANAGED, state.term))
    return True
