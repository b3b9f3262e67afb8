# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's vitals for a playbook, read now and without the observer, which may be what is wrong."""

from __future__ import annotations

import contextlib
import math
import time
from dataclasses import replace
from pathlib import Path

from ...common.errors import PghaError
from ...common.runner import run
from ...common.system.users import acting_as
from ...model.codes import Code
from ...model.vitals import Vitals
from ...postgres import server_log
from ...postgres.config import packages
from ...postgres.disk_space import kept_data
from ...postgres.gateway import SUPERUSER, Session
from ...postgres.rebuild import file_access
from ..config import NodeConfig
from ..rehearsal.run import Rehearsal
from . import ports, snapshot, vitals

BRIEF_SECONDS = 1.0


def _of_server(config: NodeConfig, *, running: bool) -> Vitals:
    if running:
        with contextlib.suppress(PghaError), Session(owner=SUPERUSER, **config.instance.login()) as session:
            return vitals.of_server(config, session.ask)
    return vitals.of_server(config, None)


def _check_ports(config: NodeConfig) -> ports.Checked:
    databases = None
    if config.proxies or config.vips:
        with contextlib.suppress(PghaError), Session(owner=SUPERUSER, **config.instance.login()) as session:
            databases = ports.databases(config, session.ask)
    return ports.check(config, databases)


def observed() -> Vitals:
    """Return what only pgha-observer can know, without touching a disk."""
    state = snapshot.read(time.monotonic())
    known = state.vitals if state else Vitals()
    return Vitals(
        ailments=known.ailments,
        commit_seconds=known.commit_seconds,
        site=known.site,
        promotion_seconds=known.promotion_seconds,
    )


def _kept_bytes(data: Path) -> dict[str, int]:
    kept = kept_data(data)
    with contextlib.suppress(PghaError):
        lines = run(["du", "-sB1", *map(str, kept)], timeout=5).stdout.splitlines() if kept else []
        return {path: int(size) for size, path in (line.split("\t", 1) for line in lines)}
    return {}


def _logged(config: NodeConfig) -> dict[str, str]:
    text = ""
    with contextlib.suppress(PghaError):
        text = run(["journalctl", "-qn300", "-ocat", "-u", "patroni"], timeout=5).stdout if config.patroni else ""
    # As its user, who could plant a symbolic link.
    with acting_as(SUPERUSER):
        early = server_log.causes(text or server_log.tail(Path(config.instance.log_file)))
        collected = server_log.collected(config.instance.data)
    return server_log.causes(collected) or early if collected else early


def inspect(config: NodeConfig, role: str, *, thorough: bool) -> Vitals:
    """Return them.

    :param role: that of the service.
    :param thorough: also what only the status needs, and what takes time.
    """
    found = _of_server(
        config, running=bool(config.instance.data_directory) and role in (snapshot.PRIMARY, snapshot.STANDBY)
    )
    known = observed()
    found = replace(
        found, ailments=known.ailments, commit_seconds=known.commit_seconds, promotion_seconds=known.promotion_seconds
    )
    # A read of that disk might never return.
    if (
        config.instance.data_directory
        and config.instance.config_directory
        and Code.DISK_HUNG.code not in known.ailments
    ):
        with contextlib.closing(Rehearsal(config)) as rehearsal:
            found = replace(found, obstacles=rehearsal.run(), logged=_logged(config))
    if not thorough:
        # What an operation must not break. A slow proxy is left out, so that it delays nothing and is no finding.
        answers = ports.greet_proxies(config, BRIEF_SECONDS) if role == snapshot.PRIMARY else {}
        return replace(found, proxies={name: True for name, pem in answers.items() if pem is not None})
    files = file_access.inaccessible(config.instance.data, SUPERUSER) if config.instance.data_directory else []
    # The data directory of a passive node with a disk that moves is not mounted.
    version = config.instance.version
    return replace(
        found,
        **vitals.of_host(config, _check_ports(config) if role == snapshot.PRIMARY else None),
        move=vitals.of_move(config, found),
        kept_bytes=_kept_bytes(config.instance.data.resolve()) if config.instance.data_directory else {},
        inaccessible=[str(path) for path in files],
        packages=packages.installed(run, str(version), config.packages) if version else {},
        observer_stale=snapshot.read(time.monotonic()) is None,
        deploy_unfinished=vitals.is_deploying(config, seconds=math.inf),
    )
