# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what :mod:`.compatibility` compares. This node's side comes from an empty instance with the cluster's settings.

Runs as the owner of PostgreSQL.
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
from ..common.unknown import Unknown
from ..common.wait import wait_until
from ..postgres.config import private_instance
from ..postgres.disk_space import spare_bytes
from ..postgres.gateway import CATALOG, SUPERUSER, Session, connection
from ..postgres.local.processes import Processes
from ..postgres.session import pinned
from . import collations
from .compatibility import Collation, Rules, Traits
from .config import SiteConfig

SECONDS = 120.0
SERVER = """
SELECT version(), ARRAY[max_data_alignment, database_block_size, wal_block_size, blocks_per_segment,
                        max_identifier_length, max_index_columns, max_toast_chunk_size, large_object_chunk_size,
                        float8_pass_by_value::int],
       EXISTS (SELECT FROM pg_roles WHERE rolname = 'postgres' AND rolsuper AND rolcanlogin),
       (SELECT count(*) FROM pg_replication_origin) FROM pg_control_init()
"""
# A startup option would replace reset_val. SET, which the driver uses for DateStyle too, only replaces the source.
PREPARE = """
SET statement_timeout = 0; SET default_transaction_isolation = 'read committed'; SET search_path = pg_catalog, pg_temp
"""
SETTINGS = """
SELECT name, convert_to(coalesce(reset_val, ''), 'UTF8'),
       context IN ('user', 'superuser') AND (source IN ('configuration file', 'command line', 'environment variable')
                                             OR source = 'session' AND reset_val <> boot_val),
       lower(name) IN (SELECT lower(split_part(unnest(setconfig), '=', 1)) FROM pg_db_role_setting
                       WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
                         AND setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = session_user)))
FROM pg_settings
"""
LOCALES = "SELECT DISTINCT unnest(ARRAY[datcollate, datctype]::text[]) FROM pg_database WHERE datconnlimit <> -2"
PRELOADED = "SELECT setting FROM pg_file_settings WHERE name = 'shared_preload_libraries' ORDER BY seqno DESC"
# A version without an installation script still works if there is an update from it.
AVAILABLE = """
SELECT name, version FROM pg_available_extension_versions
UNION SELECT name, source FROM pg_available_extensions, pg_extension_update_paths(name)
"""
SMALL = {"shared_buffers": "16MB", "huge_pages": "off", "shared_preload_libraries": "", "fsync": "off"}


def _of_server(login: Mapping[str, Any]) -> Traits:
    with connection(SECONDS, dbname="postgres", unpinned=set(pinned(superuser=True)) - {"role"}, **login) as opened:
        cursor = opened.cursor()
        cursor.execute(PREPARE)
        cursor.execute(SERVER)
        version, layout, has_superuser, origins = cursor.fetchone()
        cursor.execute(SETTINGS)
        rows = cursor.fetchall()
    masked = tuple(name for name, _value, _is_set, hidden in rows if hidden)
    # The empty instance overrides some, so this node's values of those are not known.
    skipped = {*masked, *private_instance.SETTINGS}
    return Traits(
        version,
        tuple(layout),
        settings={name: bytes(value).decode() for name, value, _is_set, _hidden in rows},
        configured=tuple(name for name, _value, is_set, _hidden in rows if is_set and name not in skipped),
        has_superuser=has_superuser,
        masked=masked,
        origins=origins,
    )


def of_data(login: Mapping[str, Any]) -> Traits:
    """Return what the databases of a running server depend on."""
    extensions: dict[str, set[str]] = {}
    traits, uses = _of_server(login), tuple(collations.uses(login))
    with Session(**login) as session:
        needed = [*(("libc", locale) for (locale,) in session.ask(LOCALES)), *(use.collation for use in uses)]
        ((size, tablespaces),) = session.ask(CATALOG, seconds=SECONDS)
    unread = {use.database for use in uses if isinstance(use.dependents, Unknown) and not use.closed}
    for name in {use.database for use in uses if not isinstance(use.dependents, Unknown)}:
        try:
            with Session(**login, dbname=name) as session:
                for extension, installed in session.ask("SELECT extname, extversion FROM pg_extension"):
                    extensions.setdefault(extension, set()).add(installed)
        except PghaError:
            unread.add(name)
    found = {"size_bytes": size, "tablespaces": tuple(tablespaces), "unread": tuple(sorted(unread))}
    return replace(traits, collations=dict.fromkeys(needed, Rules()), uses=uses, extensions=extensions, **found)


@contextlib.contextmanager
def _empty_instance(config: SiteConfig) -> Iterator[dict[str, Any]]:
    with private_instance.directory(config.instance.config) as own, (own / "log").open("wb") as log:
        data, programs = own / "data", config.instance.binaries
        initdb = [str(programs / "initdb"), "--no-sync", "--no-locale", "--encoding=UTF8", f"--username={SUPERUSER}"]
        output_of([*initdb, str(data)], "initdb failed.", timeout=SECONDS)
        (own / "pg_hba.conf").write_text("local all all trust\n", encoding="utf-8")
        argv = ["setpriv", "--pdeathsig", "QUIT", str(programs / "postgres"), "-D", str(data)]
        argv += private_instance.options(own, SMALL, data)
        with subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/") as process:
            try:
                wait_until(
                    lambda: process.poll() is not None or Processes(data).status() == "ready",
                    time.monotonic() + SECONDS,
                    "an empty instance has started",
                    0.05,
                )
                if process.poll() is not None:
                    raise PghaError("An empty instance did not start.", said=private_instance.errors(own / "log"))
                yield {"host": str(own), "port": private_instance.PORT, "user": SUPERUSER}
            finally:
                private_instance.stop(process, data, signal.SIGQUIT)


def of_node(config: SiteConfig, source: Traits) -> Traits:
    """Return what this node offers of what a source needs."""
    offered: dict[Collation, Rules] = {}
    extensions: dict[str, set[str]] = {}
    with _empty_instance(config) as login, Session(**login) as session:
        traits = _of_server(login)
        preloaded = {"shared_preload_libraries": "".join(row[0] for row in session.ask(PRELOADED)[:1])}
        for name, version in session.ask(AVAILABLE, seconds=SECONDS):
            extensions.setdefault(name, set()).add(version)
        for number, (provider, locale) in enumerate(source.collations):
            with contextlib.suppress(PghaError):
                session.ask(f"CREATE COLLATION public.c{number} (provider = {provider}, locale = %s)", (locale,))
                ((oid,),) = session.ask(f"SELECT 'public.c{number}'::regcollation::oid")
                offered[provider, locale] = collations.rules(session, oid, provider)
    tablespaces = [directory for directory in source.tablespaces if Path(directory).is_dir()]
    places = [config.data.parent, *map(Path, tablespaces)]
    spare = {place.stat().st_dev: max(spare_bytes(place), 0) for place in places}
    return replace(
        traits,
        collations=offered,
        extensions=extensions,
        settings={**traits.settings, **preloaded},
        tablespaces=tuple(tablespaces),
        size_bytes=sum(spare.values()),
    )
