# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the schemas of a database on both sides.

Two versions print an expression differently, and so does one version after a dump. So the two sides are compared in
everything else, and each side's expressions with what it had when the schema was copied.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..common.text.sql import plain
from ..model.move import ROLE
from . import shared_objects
from .gate import OF_APPLICATION
from .schema import INTERNAL_TRIGGERS
from .side import Side


def _grants(acl: str, wanted: str = "true") -> str:
    """PostgreSQL 17 adds MAINTAIN to ALL."""
    grant = "concat(pg_get_userbyid(grantee), ' ', privilege_type, is_grantable)"
    return f"""(SELECT string_agg(DISTINCT {grant} COLLATE "C", ',') FROM aclexplode({acl})
        WHERE {wanted} AND privilege_type <> 'MAINTAIN')"""


def _acl(column: str, kind: str, owner: str) -> str:
    return _grants(f"coalesce({column}, acldefault({kind}, {owner}))", f"grantee <> {owner}")


def _own(catalog: str, oid: str, kinds: str = "'e'") -> str:
    depends = f"classid = '{catalog}'::regclass AND objid = {oid} AND deptype IN ({kinds})"
    return f"NOT EXISTS (SELECT FROM pg_depend WHERE {depends})"


def _sorted(values: str) -> str:
    return f"""ARRAY(SELECT one::text COLLATE "C" FROM unnest({values}) AS one ORDER BY 1)"""


def _bytes(text: str) -> str:
    """SQL_ASCII may have any."""
    return f"convert_to({text}, CASE getdatabaseencoding() WHEN 'SQL_ASCII' THEN 'SQL_ASCII' ELSE 'UTF8' END::name)"


def _exact(text: str) -> str:
    """The user's own text, whose quotes count."""
    return f"sha256({_bytes(f'({text})::text')})"


FIRST_OID = 16384
OTHER_OBJECTS = {
    "pg_am": "amhandler, amtype",
    "pg_cast": "castfunc::regprocedure, castcontext, castmethod",
    "pg_collation": "collowner::regrole, collprovider, collisdeterministic",
    "pg_conversion": "conowner::regrole, conproc, condefault",
    "pg_default_acl": _grants("defaclacl"),
    "pg_extension": "extowner::regrole",
    "pg_foreign_data_wrapper": f"fdwowner::regrole, {_sorted('fdwoptions')}, {_acl('fdwacl', repr('F'), 'fdwowner')}",
    "pg_foreign_server": f"srvowner::regrole, {_sorted('srvoptions')}, {_acl('srvacl', repr('S'), 'srvowner')}",
    "pg_language": "lanowner::regrole, lanpltrusted",
    "pg_opclass": "opcowner::regrole, opcdefault",
    "pg_operator": "oprowner::regrole, oprcode::regprocedure",
    "pg_proc": f"proisstrict, proleakproof, proparallel, prokind, proretset, proargnames, {_exact('prosrc')}",
    "pg_publication": "pubowner::regrole, puballtables, pubinsert, pubupdate, pubdelete, pubtruncate, pubviaroot",
    "pg_publication_namespace": "",
    "pg_publication_rel": """prqual IS NULL,
        ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = prrelid AND attnum = ANY (prattrs) ORDER BY attnum)""",
    "pg_statistic_ext": "stxowner::regrole",
    "pg_transform": "trffromsql, trftosql",
    "pg_ts_config": """cfgowner::regrole, ARRAY(SELECT row(maptokentype, mapdict::regdictionary) FROM pg_ts_config_map
        WHERE mapcfg = o.oid ORDER BY maptokentype, mapseqno)""",
    "pg_ts_dict": "dictowner::regrole",
    "pg_user_mapping": _exact(_sorted("umoptions")),
}
"""What to compare in the catalogs whose objects are named by ``pg_identify_object``."""
_OTHERS = " UNION ALL ".join(
    f"SELECT tableoid, oid, 0, 'definition', row({columns})::text FROM {catalog} AS o"
    for catalog, columns in OTHER_OBJECTS.items()
)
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
    ARRAY(SELECT pg_get_userbyid(one) COLLATE "C" FROM unnest(polroles) AS one ORDER BY 1))::text,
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
UNION ALL SELECT 'order or definition of the columns of ' || name, ARRAY(SELECT row(attname, atttypid::regtype,
    {_acl("attacl", "'c'", "relowner")}, {_sorted("attfdwoptions")}) FROM pg_attribute
    WHERE attrelid = rel.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum)::text, ''
FROM rel WHERE relkind <> 'S'
UNION ALL SELECT 'option list of ' || name, row({_sorted("reloptions")},
    (SELECT row(srvname, {_sorted("ftoptions")}) FROM pg_foreign_table
     JOIN pg_foreign_server AS s ON s.oid = ftserver WHERE ftrelid = rel.oid))::text, '' FROM rel
UNION ALL SELECT 'state of the trigger ' || name, tgenabled::text, '' FROM ({INTERNAL_TRIGGERS}) AS t
WHERE tgenabled <> 'O'
UNION ALL SELECT format('%s of the %s %s', aspect, type,
    -- Whether a built-in type has its schema depends on the version.
    regexp_replace(identity, '(?<=[(, ])"?pg_catalog"?[.]', '', 'g')), detail, '' FROM (
    {_OTHERS}
    UNION ALL SELECT tableoid, oid, 0, 'access list', {_acl("typacl", "'T'", "typowner")} FROM pg_type
    WHERE typtype IN ('d', 'e', 'r')
    UNION ALL SELECT classoid, objoid, objsubid, 'comment', {_exact("description")}::text FROM pg_description
    WHERE classoid <> 'pg_extension'::regclass
    -- A restore looks some up again without a search path: those of NULLIF, IS DISTINCT FROM, CASE and USING.
    UNION ALL SELECT classid, objid, objsubid, 'choice of operators',
        string_agg(DISTINCT replace(refobjid::regoperator::text, '"', '') COLLATE "C", ',')
    FROM pg_depend WHERE refclassid = 'pg_operator'::regclass AND classid <> 'pg_amop'::regclass
    AND NOT (classid = 'pg_constraint'::regclass AND objid IN (SELECT oid FROM pg_constraint WHERE contype <> 'c'))
    GROUP BY 1, 2, 3
    ) AS one (catalog, id, part, aspect, detail), pg_identify_object(catalog, id, part)
WHERE id >= {FIRST_OID} AND coalesce(schema, '') !~ '^(pg_temp|pg_toast|information_schema$|{ROLE}$)'
    AND (type, schema) IS DISTINCT FROM ('collation', 'pg_catalog')
    AND identity !~ '(^| )"?(pg_temp|{ROLE})'
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = catalog AND objid = id AND (deptype = 'e'
        OR deptype = 'i' AND aspect = 'definition'))
UNION ALL SELECT 'extension ' || quote_ident(extname), coalesce((
    -- Its schema matters only to the objects that are in it.
    SELECT nspname FROM pg_namespace AS n, pg_depend, pg_identify_object(classid, objid, 0)
    WHERE n.oid = extnamespace AND refclassid = e.tableoid AND refobjid = e.oid AND deptype = 'e'
    AND schema = quote_ident(nspname) LIMIT 1), ''), extversion FROM pg_extension AS e
UNION ALL SELECT 'event trigger ' || quote_ident(evtname), row(evtevent, evtfoid::regprocedure, evtenabled)::text, ''
FROM pg_event_trigger WHERE evtname !~ '^{ROLE}_')
SELECT name, encode(sha256({_bytes("translate(common, chr(34) || chr(92), '')")}), 'hex') AS common,
    encode(sha256({_bytes("coalesce(own, '')")}), 'hex') AS own
FROM found"""
"""Each version quotes other names, so quotes do not count in ``common``."""
CHANGED = f"""SELECT name, common, own <> coalesce(digest, own)
FROM ({DEFINITIONS}) AS now LEFT JOIN {ROLE}.definitions USING (name)"""


def remember(side: Side, database: str) -> None:
    """Store the expressions as they are now. A publication of all tables would reject a DELETE."""
    fill = f"INSERT INTO {ROLE}.definitions SELECT name, own FROM ({DEFINITIONS}) AS now"
    side.ask(f"TRUNCATE {ROLE}.definitions; {fill}", database=database)


def _read(side: Side, database: str, query: str) -> dict[str, tuple[str, bool]]:
    return {plain(name): (common, changed) for name, common, changed in side.ask(query, database=database)}


def differences(source: Side, copy: Side, database: str, *, remembered: bool = True) -> Iterator[str]:
    """Yield each object that differs.

    :param remembered: both sides have stored their expressions.
    """
    query = CHANGED if remembered else f"SELECT name, common, false FROM ({DEFINITIONS}) AS now"
    there = _read(source, database, query)
    # A role that was renamed on the source is no difference: it is carried over.
    copy.ask(f"BEGIN; {shared_objects.renames(source, copy)}", database=database)
    here = _read(copy, database, query)
    copy.ask("ROLLBACK", database=database)
    for name in sorted(there.keys() | here.keys()):
        if name not in here or name not in there:
            yield f"the {name} in {database} exists only on {source.name if name in there else copy.name}"
        elif there[name][0] != here[name][0] or there[name][1] or here[name][1]:
            yield f"the {name} in {database} differs"
