# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what :mod:`.compatibility` compares. This node's side comes from an empty instance with the cluster's settings.

Runs as the owner of PostgreSQL.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import signal
import subprocess
import time
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.runner import output_of
from ..common.wait import wait_until
from ..postgres import pgdata, private_instance
from ..postgres.disk_space import spare_bytes
from ..postgres.gateway import CATALOG, SUPERUSER, Session
from .compatibility import Collation, Traits
from .config import SiteConfig

SECONDS = 120.0
PROVIDERS = {"c": "libc", "i": "icu", "b": "builtin"}
SERVER = """
SELECT version(), ARRAY[max_data_alignment, database_block_size, wal_block_size],
       EXISTS (SELECT FROM pg_roles WHERE rolname = 'postgres' AND rolsuper AND rolcanlogin) FROM pg_control_init()
"""
SETTINGS = "SELECT name, reset_val, context = 'user' AND source = 'configuration file' FROM pg_settings"
# The columns with the locale were renamed in PostgreSQL 17.
DATABASES = """
SELECT datname, datallowconn, datcollate, datctype, coalesce(row ->> 'datlocprovider', 'c'),
       coalesce(row ->> 'datlocale', row ->> 'daticulocale', datcollate), coalesce(row ->> 'datcollversion', '')
FROM pg_database, to_jsonb(pg_database) AS row ORDER BY datname
"""
INDEXED = """
SELECT collprovider, coalesce(row ->> 'colllocale', row ->> 'colliculocale', collcollate), collversion
FROM pg_collation, to_jsonb(pg_collation) AS row
WHERE collversion IS NOT NULL AND oid IN (SELECT unnest(indcollation::oid[]) FROM pg_index)
"""
PRELOADED = "SELECT setting FROM pg_file_settings WHERE name = 'shared_preload_libraries' ORDER BY seqno DESC"
# A version without an installation script still works if there is an update from it.
AVAILABLE = """
SELECT name, version FROM pg_available_extension_versions
UNION SELECT name, source FROM pg_available_extensions, pg_extension_update_paths(name)
"""
SMALL = {"shared_buffers": "16MB", "huge_pages": "off", "shared_preload_libraries": "", "fsync": "off"}


def _of_server(session: Session) -> Traits:
    ((version, layout, has_superuser),) = session.ask(SERVER)
    rows = session.ask(SETTINGS)
    configured = tuple(name for name, _value, in_file in rows if in_file)
    settings = {name: value for name, value, _in_file in rows}
    return Traits(version, tuple(layout), settings=settings, configured=configured, has_superuser=has_superuser)


def of_data(login: Mapping[str, Any]) -> Traits:
    """Return what the databases of a running server depend on."""
    collations: dict[Collation, str] = {}
    extensions: dict[str, set[str]] = {}
    unread = []
    with contextlib.closing(Session(**login)) as session:
        traits, databases = _of_server(session), session.ask(DATABASES)
        ((size, tablespaces),) = session.ask(CATALOG, seconds=SECONDS)
    for name, connectable, collate, ctype, provider, locale, version in databases:
        collations = {("libc", collate): "", ("libc", ctype): "", **collations}
        collations[PROVIDERS[provider], locale] = version or collations.get((PROVIDERS[provider], locale), "")
        if not connectable:
            continue
        try:
            with contextlib.closing(Session(**login, dbname=name)) as session:
                collations |= {(PROVIDERS[row[0]], row[1]): row[2] for row in session.ask(INDEXED, seconds=SECONDS)}
                for extension, installed in session.ask("SELECT extname, extversion FROM pg_extension"):
                    extensions.setdefault(extension, set()).add(installed)
        except PghaError:
            unread.append(name)
    found = {"size_bytes": size, "tablespaces": tuple(tablespaces), "unread": tuple(unread)}
    return replace(traits, collations=collations, extensions=extensions, **found)


@contextlib.contextmanager
def _empty_instance(config: SiteConfig) -> Iterator[Session]:
    with private_instance.directory(Path(config.config_directory)) as own, (own / "log").open("wb") as log:
        data, programs = own / "data", config.binaries
        initdb = [str(programs / "initdb"), "--no-sync", "--no-locale", "--encoding=UTF8", f"--username={SUPERUSER}"]
        output_of([*initdb, str(data)], "initdb failed.", timeout=SECONDS)
        (own / "pg_hba.conf").write_text("local all all trust\n", encoding="utf-8")
        argv = ["setpriv", "--pdeathsig", "QUIT", str(programs / "postgres"), "-D", str(data)]
        argv += private_instance.options(own, SMALL, data)
        with subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/") as process:
            try:
                wait_until(
                    lambda: process.poll() is not None or pgdata.postmaster_status(data) == "ready",
                    time.monotonic() + SECONDS,
                    "an empty instance has started",
                    0.05,
                )
                if process.poll() is not None:
                    raise PghaError("An empty instance did not start.", said=private_instance.errors(own / "log"))
                with contextlib.closing(Session(host=str(own), port=private_instance.PORT, user=SUPERUSER)) as session:
                    yield session
            finally:
                private_instance.stop(process, data, signal.SIGQUIT)


def of_node(config: SiteConfig, source: Traits) -> Traits:
    """Return what this node offers of what a source needs."""
    collations: dict[Collation, str] = {}
    extensions: dict[str, set[str]] = {}
    with _empty_instance(config) as session:
        traits = _of_server(session)
        preloaded = {"shared_preload_libraries": "".join(row[0] for row in session.ask(PRELOADED)[:1])}
        for name, version in session.ask(AVAILABLE, seconds=SECONDS):
            extensions.setdefault(name, set()).add(version)
        for number, (provider, locale) in enumerate(source.collations):
            with contextlib.suppress(PghaError):
                session.ask(f"CREATE COLLATION public.c{number} (provider = {provider}, locale = %s)", (locale,))
                query = "SELECT coalesce(collversion, '') FROM pg_collation WHERE collname = %s"
                collations[provider, locale] = session.ask(query, (f"c{number}",))[0][0]
    tablespaces = [directory for directory in source.tablespaces if Path(directory).is_dir()]
    places = [config.data.parent, *map(Path, tablespaces)]
    spare = {place.stat().st_dev: max(spare_bytes(place), 0) for place in places}
    return replace(
        traits,
        collations=collations,
        extensions=extensions,
        settings={**traits.settings, **preloaded},
        tablespaces=tuple(tablespaces),
        size_bytes=sum(spare.values()),
    )
