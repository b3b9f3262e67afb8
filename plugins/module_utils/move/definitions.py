# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the schemas of a database on both sides.

Two versions print an expression differently, and so does one version after a dump. So the two sides are compared in
everything else, and each side's expressions with what it had when the schema was copied.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..model.move import ROLE
from .gate import OF_APPLICATION
from .side import Side


def _acl(column: str, kind: str, owner: str) -> str:
    """PostgreSQL 17 adds MAINTAIN to ALL."""
    return f"""(SELECT string_agg(DISTINCT concat(grantee::regrole, ' ', privilege_type, is_grantable) COLLATE "C", ',')
        FROM aclexplode(coalesce({column}, acldefault({kind}, {owner})))
        WHERE grantee <> {owner} AND privilege_type <> 'MAINTAIN')"""


def _own(catalog: str, oid: str, kinds: str = "'e'") -> str:
    depends = f"classid = '{catalog}'::regclass AND objid = {oid} AND deptype IN ({kinds})"
    return f"NOT EXISTS (SELECT FROM pg_depend WHERE {depends})"


DEFINITIONS = f"""
WITH space AS (SELECT * FROM pg_namespace WHERE {OF_APPLICATION}),
rel AS (SELECT oid::regclass::text AS name, * FROM pg_class
        WHERE relnamespace IN (SELECT oid FROM space) AND relkind NOT IN ('i', 'I') AND {_own("pg_class", "oid")}),
found (name, common, own) AS (
SELECT 'schema ' || oid::regnamespace, row(nspowner::regrole, {_acl("nspacl", "'n'", "nspowner")})::text, ''
FROM space WHERE {_own("pg_namespace", "oid")}
UNION ALL SELECT 'relation ' || name, row(relkind, relowner::regrole, relrowsecurity, relforcerowsecurity,
    CASE WHEN relkind = 'r' THEN row(relpersistence, relreplident = 'f') END,
    ARRAY(SELECT inhparent::regclass FROM pg_inherits WHERE inhrelid = rel.oid ORDER BY inhseqno),
    {_acl("relacl", "'r'", "relowner")},
    (SELECT row(seqtypid::regtype, seqstart, seqincrement, seqmax, seqmin, seqcache, seqcycle) FROM pg_sequence
     WHERE seqrelid = rel.oid))::text, relpartbound::text FROM rel
UNION ALL SELECT format('column %s.%I', name, attname), row(format_type(atttypid, atttypmod), attnotnull, attgenerated,
    attcollation::regcollation, adbin IS NULL, CASE WHEN NOT relispartition THEN attidentity END,
    {_acl("attacl", "'c'", "relowner")})::text, adbin::text
FROM rel JOIN pg_attribute ON attrelid = rel.oid LEFT JOIN pg_attrdef ON adrelid = rel.oid AND adnum = attnum
WHERE relkind NOT IN ('v', 'm', 'S') AND attnum > 0 AND NOT attisdropped
UNION ALL SELECT format('constraint %I on %s', conname, name), row(contype, convalidated, condeferrable, condeferred,
    CASE WHEN contype IN ('p', 'u', 'f') THEN pg_get_constraintdef(c.oid) END)::text, conbin::text
FROM rel JOIN pg_constraint AS c ON conrelid = rel.oid WHERE contype <> 'n' AND conparentid = 0 AND conislocal
UNION ALL SELECT 'index ' || indexrelid::regclass, row(name, indisunique, indnatts)::text,
    concat(indkey, indclass, indexprs, indpred) FROM rel JOIN pg_index ON indrelid = rel.oid WHERE indisvalid
UNION ALL SELECT format('trigger %I on %s', tgname, name), row(tgfoid::regprocedure, tgtype, tgenabled, tgargs)::text,
    tgqual::text FROM rel JOIN pg_trigger ON tgrelid = rel.oid WHERE NOT tgisinternal
UNION ALL SELECT format('rule %I on %s', rulename, name), ev_enabled::text, concat(ev_qual, ev_action)
FROM rel JOIN pg_rewrite ON ev_class = rel.oid
UNION ALL SELECT format('policy %I on %s', polname, name), row(polcmd, polpermissive,
    ARRAY(SELECT one::regrole::text COLLATE "C" FROM unnest(polroles) AS one ORDER BY 1))::text,
        concat(polqual, polwithcheck)
FROM rel JOIN pg_policy ON polrelid = rel.oid
UNION ALL SELECT 'function ' || oid::regprocedure, row(proowner::regrole, prorettype::regtype, prosecdef, provolatile,
    prosrc, {_acl("proacl", "'f'", "proowner")})::text, concat(proconfig, proargdefaults, prosqlbody)
FROM pg_proc WHERE pronamespace IN (SELECT oid FROM space) AND {_own("pg_proc", "oid", "'e', 'i'")}
UNION ALL SELECT 'type ' || t.oid::regtype, row(typtype, typowner::regrole, format_type(typbasetype,
    typtypmod), typnotnull,
    ARRAY(SELECT enumlabel FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder))::text,
    concat(typdefaultbin, ARRAY(SELECT conbin::text FROM pg_constraint WHERE contypid = t.oid ORDER BY oid))
FROM pg_type AS t WHERE typnamespace IN (SELECT oid FROM space) AND typtype IN ('d', 'e', 'r')
    AND {_own("pg_type", "t.oid")}
UNION ALL SELECT 'extension ' || quote_ident(extname), extnamespace::regnamespace::text, extversion FROM pg_extension
UNION ALL SELECT 'event trigger ' || quote_ident(evtname), row(evtevent, evtfoid::regprocedure, evtenabled)::text, ''
FROM pg_event_trigger)
SELECT name, encode(sha256(textsend(common)), 'hex') AS common, encode(sha256(textsend(coalesce(own, ''))),
    'hex') AS own
FROM found"""
CHANGED = f"""SELECT name, common, own <> coalesce(digest, own)
FROM ({DEFINITIONS}) AS now LEFT JOIN {ROLE}.definitions USING (name)"""


def remember(side: Side, database: str) -> None:
    """Store the expressions as they are now."""
    fill = f"INSERT INTO {ROLE}.definitions SELECT name, own FROM ({DEFINITIONS}) AS now"
    side.ask(f"DELETE FROM {ROLE}.definitions; {fill}", database=database)


def differences(source: Side, copy: Side, database: str) -> Iterator[str]:
    """Yield each object that differs."""
    there, here = ({name: rest for name, *rest in side.ask(CHANGED, database=database)} for side in (source, copy))
    for name in sorted(there.keys() | here.keys()):
        if name not in here or name not in there:
            yield f"the {name} in {database} exists only on {source.name if name in there else copy.name}"
        elif there[name][0] != here[name][0] or there[name][1] or here[name][1]:
            yield f"the {name} in {database} differs"
