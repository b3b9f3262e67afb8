# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads which collations the data of a running server uses, and what depends on each. It locks no table."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..common.errors import PghaError
from ..common.unknown import Unknown
from ..model.versions import Since
from ..postgres.gateway import Session, ask
from .compatibility import Dependent, Rules, Use

SECONDS = 120.0
PROVIDERS = {"c": "libc", "i": "icu", "b": "builtin"}
DEFAULT = 100
"""The OID of the collation that stands for the database's."""
NO_VERSION = Unknown("no version is recorded")
SAMPLE = ["a", "A", "b", "B", "a b", "ab", "a-c", "_z", "1-1", "11", "2", "ch", "d", "z", *"\xe9\xc4\xdf\u0436\u4e2d"]
"""Tells byte order, which musl uses for every locale, from that of glibc, and glibc 2.27 from 2.28."""
# The columns with the locale were renamed in PostgreSQL 17. An interrupted DROP DATABASE leaves the limit -2.
DATABASES = """
SELECT datname, datallowconn, coalesce(row ->> 'datlocprovider', 'c'),
       coalesce(row ->> 'datlocale', row ->> 'daticulocale', datcollate), row ->> 'datcollversion'
FROM pg_database, to_jsonb(pg_database) AS row
WHERE datconnlimit <> -2 AND (datallowconn OR datname <> 'template0') ORDER BY datname
"""
COLLATIONS = """
SELECT oid, collprovider, coalesce(row ->> 'colllocale', row ->> 'colliculocale', collcollate), collversion
FROM pg_collation, to_jsonb(pg_collation) AS row WHERE oid = ANY (%s::oid[]) AND collprovider <> 'd' ORDER BY oid
"""
DEPENDENTS = r"""
WITH RECURSIVE objects AS (
    SELECT indexrelid AS oid, indcollation::oid[] AS collations, indclass::oid[] AS classes, false AS listed,
           indexprs::text AS expressions, indpred::text AS predicate, indrelid AS relid, indkey::int2[] AS keys
    FROM pg_index WHERE indisvalid
    UNION ALL
    SELECT partrelid, partcollation::oid[], partclass::oid[], partstrat = 'l', partexprs::text, NULL,
           partrelid, partattrs::int2[]
    FROM pg_partitioned_table
), calls AS (
    SELECT objects.oid, tree.filters, found[2]::oid AS collid, pg_proc.oid >= 16384 AND prolang > 13 AS untrusted,
           pg_proc.oid >= 16384 OR proname ~ '(lt|le|gt|ge|cmp)$|^(lower|upper|initcap|casefold)$|icn?like|regex'
               AS collates
    FROM objects, LATERAL (VALUES (expressions, false), (predicate, true)) AS tree (nodes, filters),
         regexp_matches(nodes, ':(?:op)?funcid (\d+) [^{}]*:inputcollid (\d+)', 'g') AS found
         JOIN pg_proc ON pg_proc.oid = found[1]::oid
), parts AS (
    -- A range or a row compares its parts by their own collations. Those of the key itself are named in the index.
    SELECT oid, atttypid AS type, 0::oid AS collid
    FROM objects JOIN pg_attribute ON attrelid = relid AND attnum = ANY (keys) WHERE oid >= 16384
    UNION
    SELECT oid, atttypid, 0 FROM objects JOIN pg_attribute ON attrelid = oid WHERE oid >= 16384 AND oid <> relid
    UNION
    SELECT parts.oid, part.type, part.collid FROM parts JOIN pg_type ON pg_type.oid = parts.type, LATERAL (
        SELECT unnest(ARRAY[typbasetype, typelem]), 0::oid
        UNION ALL SELECT atttypid, attcollation FROM pg_attribute WHERE attrelid = typrelid AND NOT attisdropped
        UNION ALL SELECT rngsubtype, rngcollation FROM pg_range WHERE pg_type.oid IN (rngtypid, rngmultitypid)
    ) AS part (type, collid)
), needs AS (
    SELECT oid, collid FROM calls WHERE collates
    UNION SELECT oid, collid FROM parts
    UNION
    -- jsonb, citext and rows compare text without naming the collation.
    SELECT objects.oid, unnest(ARRAY[collid, CASE WHEN opcname = 'citext_ops'
               OR amname = 'btree' AND opcname IN ('jsonb_ops', 'record_ops') THEN 100::oid END])
    FROM objects, unnest(collations, classes) AS key (collid, class) JOIN pg_opclass ON pg_opclass.oid = class
         JOIN pg_am ON pg_am.oid = opcmethod LEFT JOIN pg_collation ON pg_collation.oid = collid
    WHERE NOT collisdeterministic OR NOT (listed OR amname IN ('hash', 'spgist') OR opcname ~ '_(pattern|trgm)_ops$')
)
SELECT collid, oid, oid::regclass::text AS name, relkind = 'i',
       relkind = 'i' AND relam = (SELECT oid FROM pg_am WHERE amname = 'btree')
           AND oid NOT IN (SELECT oid FROM calls WHERE untrusted OR filters AND collates AND collid <> 0)
           AND oid NOT IN (SELECT oid FROM objects WHERE concat(expressions, predicate) ~ 'COERCETODOMAIN')
FROM needs JOIN pg_class USING (oid)
WHERE collid <> 0 AND oid >= 16384 AND relkind IN ('i', 'p') AND relpersistence = 'p' ORDER BY relpages, oid
"""
"""Smallest first. An index is not scanned if that would run a user's function as the superuser."""


def rules(session: Session, oid: int, provider: str) -> Rules:
    """Return how the server sorts by a collation now."""
    ((name, utf8, major),) = session.ask(
        "SELECT %s::oid::regcollation::text, getdatabaseencoding() = 'UTF8', "
        "current_setting('server_version_num')::int / 10000",
        (oid,),
    )
    query = f"SELECT pg_collation_actual_version({oid})"
    if oid == DEFAULT and major >= Since.DATABASE_COLLATION_VERSION:
        query = "SELECT pg_database_collation_actual_version(oid) FROM pg_database WHERE datname = current_database()"
    found = Rules(session.ask(query)[0][0] or NO_VERSION)
    # ICU always has a version, and its order also depends on options of the collation.
    if provider != "libc" or not utf8:
        return found
    rows = session.ask(
        f"SELECT word FROM unnest(%s) AS word ORDER BY word COLLATE {name.replace('%', '%%')}", (SAMPLE,)
    )
    return replace(found, order=tuple(word for (word,) in rows))


def _of_database(session: Session, default: Use) -> Iterator[Use]:
    dependents: dict[int, list[Dependent]] = {DEFAULT: []}
    for oid, *row in session.ask(DEPENDENTS, seconds=SECONDS):
        dependents.setdefault(oid, []).append(Dependent(*row))
    found = {DEFAULT: default}
    for oid, provider, locale, version in session.ask(COLLATIONS, (list(dependents),)):
        found[oid] = Use(default.database, (PROVIDERS[provider], locale), version or NO_VERSION)
    for oid, use in found.items():
        yield replace(use, rules=rules(session, oid, use.collation[0]), dependents=tuple(dependents[oid]))


def uses(login: Mapping[str, Any]) -> list[Use]:
    """Return the collations in use. Of a database that cannot be read, only the default one is known."""
    found: list[Use] = []
    for name, connectable, provider, locale, version in ask(login, DATABASES):
        default = Use(name, (PROVIDERS[provider], locale), version or NO_VERSION)
        if not connectable:
            found.append(replace(default, dependents=Unknown("it allows no connections"), closed=True))
            continue
        try:
            with Session(**login, dbname=name) as session:
                found += list(_of_database(session, default))
        except PghaError as error:
            found.append(replace(default, dependents=Unknown(" ".join((error.said or error.message).split()))))
    return found
