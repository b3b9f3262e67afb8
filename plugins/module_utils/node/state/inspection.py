# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's vitals for a playbook, read now and without the observer, which may be what is wrong.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import time
from dataclasses import replace
from pathlib import Path

from ...common.errors import PghaError
from ...common.runner import run
from ...model.vitals import Vitals
from ...postgres.config import packages
from ...postgres.disk_space import data_places
from ...postgres.gateway import SUPERUSER, Session
from ...postgres.rebuild import file_access
from ..config import NodeConfig
from . import snapshot, vitals


def _of_server(config: NodeConfig, *, running: bool) -> Vitals:
    if running:
        with contextlib.suppress(PghaError), Session(owner=SUPERUSER, **config.login(SUPERUSER)) as session:
            return vitals.of_server(config, session.ask)
    return vitals.of_server(config, None)


def observed() -> Vitals:
    """Return what only pgha-observer can know, without touching a disk."""
    state = snapshot.read(time.monotonic())
    known = state.vitals if state else Vitals()
    return Vitals(ailments=known.ailments, commit_seconds=known.commit_seconds, site=known.site)


def _kept_bytes(data: Path) -> dict[str, int]:
    kept = [path for kind in ("old", "diverged") for path in data.parent.glob(f"{data.name}.pgha-{kind}-*")]
    kept += [path for place in data_places(data)[1:] for path in place.resolve().glob("pgha-old-*")]
    with contextlib.suppress(PghaError):
        lines = run(["du", "-sB1", *map(str, kept)], timeout=5).stdout.splitlines() if kept else []
        return {path: int(size) for size, path in (line.split("\t", 1) for line in lines)}
    return {}


def inspect(config: NodeConfig, role: str, *, thorough: bool) -> Vitals:
    """Return them.

    :param role: that of the service.
    :param thorough: also what only the status needs, and what takes time.
    """
    found = _of_server(config, running=bool(config.data_directory) and role in (snapshot.PRIMARY, snapshot.STANDBY))
    found = replace(found, ailments=(known := observed()).ailments, commit_seconds=known.commit_seconds)
    if not thorough:
        return found
    files = file_access.inaccessible(Path(config.data_directory), SUPERUSER) if config.data_directory else []
    # The data directory of a passive node with a disk that moves is not mounted.
    version = Path(config.config_directory).parent.name
    return replace(
        found,
        **vitals.of_host(config, primary=role == snapshot.PRIMARY),
        kept_bytes=_kept_bytes(Path(config.data_directory).resolve()) if config.data_directory else {},
        inaccessible=[str(path) for path in files],
        packages=packages.installed(run, version, config.packages) if version else {},
        observer_stale=snapshot.read(time.monotonic()) is None,
    )
