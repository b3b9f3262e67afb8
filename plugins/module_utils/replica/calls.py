# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbooks do on a replica, and for it on the nodes."""

from __future__ import annotations

import contextlib
import time
from dataclasses import asdict
from pathlib import Path

from ..common.calls import Result, acts, reads
from ..common.errors import PghaError
from ..common.runner import run
from ..common.wait import wait_until
from ..node import config as node_config
from ..node.removal import Removal
from ..postgres import pgdata
from ..postgres.gateway import Session
from ..postgres.instance import Instance
from ..postgres.local import slots
from ..postgres.model import UPDATE, State
from ..runtime import records
from ..site.copy import STALLED_SECONDS
from .config import PATH, SILENT, load, published
from .daemon import REBUILD_UNIT, RESULT
from .server import FOLLOWING, Server

WAIT_SECONDS = 5.0
UNITS = ("pgha-replica", REBUILD_UNIT, "pgha-replica-health", "pgha-standby")
"""In the order in which they are stopped."""
DISCONNECT = """
SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity
WHERE (application_name = 'pgha-survey' AND client_addr IS NOT NULL)
   OR pid IN (SELECT active_pid FROM pg_replication_slots WHERE slot_name = ANY (%s::text[]))
"""
"""The session in which a replica asks for the node's role would create its slot again. The others reconnect."""


@reads
def inspect(cluster: str, name: str, instance: Instance) -> Result:
    """Refuse a host that is in use for something else; return whether it is ``new``."""
    problem = ""
    if node_config.PATH.exists():
        problem = f"is a node of the cluster {node_config.load().cluster}: run remove_standby.yml first"
    elif PATH.exists():
        if ((found := load()).cluster, found.name) != (cluster, name):
            problem = f"was deployed as the replica {found.name} of {found.cluster}: run remove_replica.yml first"
    elif holder := pgdata.holder([Path(instance.socket_directory)], instance.port):
        problem = f"runs another PostgreSQL on port {instance.port}, in {holder}: stop it for good"
    elif pgdata.has_data(instance.data):
        control = pgdata.control(instance.data, instance.binaries)
        if not control or control.state is not State.STANDBY_STOPPED:
            problem = f"has a database of its own in {instance.data}: stop it, and move that directory aside"
    if problem:
        raise PghaError(f"{name} {problem}. That host was not changed.")
    return {"new": not PATH.exists()}


@reads
def observe(name: str) -> Result:
    """Return what the replica publishes."""
    return {"view": asdict(published(name))}


@acts
def restart_if_needed(*, check_mode: bool) -> Result:
    """Restart PostgreSQL if a setting or an update needs that."""
    if not PATH.exists():
        return {}
    server = Server(config := load())
    with contextlib.closing(server.link):
        if server.local() is None:
            return {}
        if not check_mode:
            server.configure(FOLLOWING)
        updated = UPDATE in pgdata.outdated(
            pgdata.postmaster_pid(config.data) or 0, config.instance.binaries / "postgres"
        )
        reasons = server.pending_settings() + ([UPDATE] if updated else [])
        if reasons and not check_mode:
            with config.exclusive():
                server.stop()
                server.start()
            deadline = time.monotonic() + STALLED_SECONDS * 30
            wait_until(lambda: not server.runs() or server.local() is not None, deadline, "PostgreSQL has restarted")
    return {"changed": bool(reasons), "reasons": reasons}


@acts
def follow(*, token: str) -> Result:
    """Wait until the replica streams, for as long as it is cloned or replays."""
    config = load()
    asked, result = config.file("deploy"), config.file(RESULT)
    if not asked.exists() or asked.read_text(encoding="utf-8") != token:
        asked.write_text(token, encoding="utf-8")
        result.unlink(missing_ok=True)
    deadline = time.monotonic() + WAIT_SECONDS
    while not (view := published(config.name)).streaming and time.monotonic() < deadline:
        time.sleep(0.2)
    outcome = records.stored(result)
    if view.streaming:
        return {"changed": "done" in outcome}
    if error := outcome.get("error"):
        raise PghaError(f"The replica {config.name} could not be rebuilt. {error}", next_step=str(outcome["next"]))
    silent = view.problem == SILENT
    if time.time() - asked.stat().st_mtime > STALLED_SECONDS and (silent or view.stalled_seconds > STALLED_SECONDS):
        raise PghaError(
            f"The replica {config.name} gets no WAL from the primary.",
            said=view.problem,
            next_step="see `journalctl -u 'pgha-replica*'` and its server log, and deploy again",
        )
    return {"finished": False, "progress": view.problem}


@acts
def remove(cluster: str) -> Result:
    """Stop the replica for good, and delete its secrets. Its data and its start guard stay."""
    if not PATH.exists():
        return {}
    if (config := load()).cluster != cluster:
        raise PghaError(f"{config.name} is a replica of {config.cluster}, and not of {cluster}. It was not changed.")
    removal = Removal(cluster, run)
    removal.remove_replica(UNITS, config.instance, PATH)
    return {"changed": True, "done": removal.done, "data": config.instance.data_directory}


@acts
def drop_slots(instance: Instance, names: list[str], *, check_mode: bool) -> Result:
    """On a node whose pg_hba.conf no longer admits them, disconnect former replicas and drop their slots."""
    if not check_mode:
        with Session(**instance.owner_login()) as session:
            session.ask(DISCONNECT, (names,), seconds=60)
            session.ask(slots.DROP, (names, None))
    return {"changed": True}
