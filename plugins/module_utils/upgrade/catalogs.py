# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an upgrade depends on in the databases: extensions, collations, slots and statistics. Runs as postgres."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from typing import Any

from ..common.errors import PghaError
from ..common.runner import run
from ..model.versions import COLUMN_VERSION_OPTION, Since
from ..postgres import gateway
from ..postgres.config import private_instance
from ..postgres.contents import subscriptions
from ..postgres.instance import Instance
from ..postgres.local.slots import SLOT

ANALYZE_SECONDS = 7 * 86400
COLLATIONS = """
SELECT 'the default collation', datlocprovider::text, datcollversion FROM pg_database
WHERE datname = current_database() AND datcollversion IS NOT NULL
UNION ALL
SELECT 'the collation ' || collname, collprovider::text, collversion FROM pg_collation
WHERE collversion IS NOT NULL
  AND oid IN (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass
              UNION SELECT attcollation FROM pg_attribute)
"""
TABLES = "SELECT count(*) FROM pg_class WHERE relkind IN ('r', 'p')"
OBJECTS = """
SELECT (SELECT count(*) FROM pg_class WHERE oid >= 16384), (SELECT count(*) FROM pg_largeobject_metadata)
"""
VERSIONED_COLUMN = f"""
SELECT attname FROM pg_attribute, unnest(attoptions) AS option
WHERE attrelid >= 16384 AND starts_with(option, '{COLUMN_VERSION_OPTION}=') LIMIT 1
"""
PARTITIONED = "SELECT oid::regclass::text FROM pg_class WHERE relkind = 'p' AND NOT relispartition"
OUTDATED = "SELECT name FROM pg_available_extensions WHERE installed_version <> default_version ORDER BY name"


def ask(instance: Instance, statement: str, values: tuple[Any, ...] = (), database: str = "postgres") -> list[Any]:
    """Run one statement."""
    return gateway.ask({**instance.login(), "dbname": database}, statement, values, seconds=gateway.COPY_QUERY_SECONDS)


def everywhere(instance: Instance, statement: str) -> Iterator[tuple[Any, ...]]:
    """Yield the rows of a statement in every database, each after the name of its database."""
    for (database,) in ask(instance, "SELECT datname FROM pg_database WHERE datallowconn ORDER BY datname"):
        yield from ((database, *row) for row in ask(instance, statement, database=database))


def survey(instance: Instance) -> dict[str, Any]:
    """Return the extensions, slots, subscriptions and authentication methods of a primary."""
    extensions = {name for _database, name in everywhere(instance, "SELECT extname FROM pg_extension")}
    slots = ask(instance, "SELECT slot_name, slot_type FROM pg_replication_slots WHERE NOT temporary")
    streaming = ask(instance, "SELECT application_name FROM pg_stat_replication WHERE state = 'streaming'")
    counts = list(everywhere(instance, OBJECTS))
    return {
        "relations": sum(row[1] for row in counts),
        "large_objects": sum(row[2] for row in counts),
        "extensions": sorted(extensions),
        "hba_methods": [name for (name,) in ask(instance, "SELECT DISTINCT auth_method FROM pg_hba_file_rules")],
        "slots": dict(slots),
        "streaming": [name for (name,) in streaming],
        "subscriptions": [name for (name,) in ask(instance, subscriptions.LISTED)],
    }


def changed_collations(used: list[tuple[Any, ...]], libc: str, icu: str) -> list[str]:
    """Return the collations whose rules the new version takes from another library version.

    :param used: the rows of :data:`COLLATIONS` in all databases.
    :param icu: the version of ICU's root collation, with which that of every other begins.
    """
    current = {"c": libc, "i": icu}
    return [
        f"{what} of the database {database} ({recorded}, now {current[provider]})"
        for database, what, provider, recorded in used
        if provider in current and not f"{recorded}.".startswith(f"{current[provider]}.")
    ]


def make_slots(instance: Instance, names: list[str]) -> None:
    """Create the slots of the standbys, which pg_upgrade does not keep."""
    for name in names:
        ask(instance, SLOT, (name, name))


def _analyze_partitioned(instance: Instance, environment: dict[str, str]) -> str:
    """vacuumdb and autovacuum leave out the parents of partitions. Return the errors."""
    said = ""
    for database, tables in itertools.groupby(everywhere(instance, PARTITIONED), key=lambda row: row[0]):
        script = "".join(f"ANALYZE {table};\n" for _database, table in tables)
        argv = [instance.program("psql"), "-Xq", "-v", "ON_ERROR_STOP=1"]
        done = run(argv, timeout=ANALYZE_SECONDS, stdin=script, env={**environment, "PGDATABASE": database})
        said += done.stderr if done.rc != 0 else ""
    return said


def analyze(instance: Instance, rough: bool) -> list[str]:
    """Collect the statistics that pg_upgrade has not kept.

    :param rough: with the smallest sample, which takes seconds and prevents the worst plans.
    :return: what is left for the operator.
    """
    argv = [instance.program("vacuumdb"), "--all", "--analyze-only", "--jobs=2", "--quiet"]
    environment = private_instance.environment(instance.socket_directory, instance.port, instance.version)
    if instance.version >= Since.UPGRADE_KEEPS_STATISTICS:
        if rough:
            return []
        argv.append("--missing-stats-only")
    if rough:
        environment["PGOPTIONS"] += " -c default_statistics_target=1"
    done = run(argv, timeout=ANALYZE_SECONDS, env=environment)
    said = done.stderr if done.rc != 0 else _analyze_partitioned(instance, environment)
    if done.rc != 0 or said:
        failed = PghaError("The statistics could not be collected.", ran=argv, said=said)
        # The cluster manager must be resumed in any case.
        return [] if rough else failed.as_result()["msg"].splitlines()
    outdated = [] if rough else everywhere(instance, OUTDATED)
    return [f'In the database {database}, run: ALTER EXTENSION "{name}" UPDATE' for database, name in outdated]
