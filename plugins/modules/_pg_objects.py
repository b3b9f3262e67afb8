#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the cluster's own roles and objects in PostgreSQL."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _pg_objects
short_description: Create the cluster's own roles and objects in PostgreSQL
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
description:
  - Runs as C(postgres) on a writable primary. The server logs none of its statements.
options:
  socket_directory: {description: The directory of the Unix socket., type: path, default: /var/run/postgresql}
  port: {description: The port of PostgreSQL., type: int, default: 5432}
  roles:
    description: The roles.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Its name., type: str, required: true}
      password: {description: Its password. An empty one removes it., type: str}
      attributes:
        description: Such as V(NOSUPERUSER). An expiry date, a connection limit and V(NOINHERIT) are always removed.
        type: list
        elements: str
        default: [LOGIN]
      job: {description: It gets the privileges for this., type: str, choices: [replication, rewind, monitor, agent]}
  steps:
    description: What to run after that, in order.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: What it sets up., type: str, required: true}
      databases: {description: Where., type: list, elements: str, default: [postgres]}
      sql: {description: The statements. They run in one transaction., type: str, required: true}
      unless: {description: A query whose first value is true if they are not needed., type: str, required: true}
      parameters: {description: The values of the named placeholders in both., type: dict, default: {}}
"""

EXAMPLES = r"""
- name: Create the replication role
  pgha.cluster._pg_objects:
    roles: [{name: replicator, attributes: [LOGIN, REPLICATION]}]
"""

RETURN = r"""
found:
  description: The C(database) and the C(row) of each O(steps[].unless) that was run.
  returned: success
  type: list
  elements: dict
"""

import base64
import contextlib
import functools
import hashlib
import hmac
import re
import unicodedata
from collections.abc import Iterator
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.text.sql import quoted
from ..module_utils.postgres.contents.own_roles import GRANTS, Ask
from ..module_utils.postgres.gateway import SUPERUSER, Session
from ..module_utils.postgres.session import PASSWORD, options

SECONDS = 3600.0
"""A commit may wait for a synchronous standby that is still catching up."""
ATTRIBUTES = ("LOGIN", "REPLICATION", "SUPERUSER", "CREATEDB", "CREATEROLE")
UNRESTRICTED = ("VALID UNTIL 'infinity'", "CONNECTION LIMIT -1", "INHERIT")
ROLE = """SELECT quote_ident(name), oid IS NOT NULL, rolpassword, rolcanlogin, rolreplication, rolsuper, rolcreatedb,
rolcreaterole, ARRAY[rolvaliduntil < 'infinity', rolconnlimit >= 0, NOT rolinherit]
FROM CAST(%s AS text) AS name LEFT JOIN pg_authid ON rolname = name::name"""
WITHOUT_STANDBY = """SELECT set_config('synchronous_commit', 'local', false)
WHERE NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum'))"""
"""The standby may be unable to connect until this very commit is visible."""


def has_password(stored: str, password: str) -> bool:
    """Return whether ``rolpassword`` is this password, or its SCRAM verifier (RFC 5802)."""
    if stored == password or not (scram := re.fullmatch(r"SCRAM-SHA-256\$(\d+):(.+)\$.+:(.+)", stored)):
        return stored == password
    # PostgreSQL normalises a password unless SASLprep prohibits one of its characters.
    forms = {password, unicodedata.normalize("NFKC", password)}
    salted = (hashlib.pbkdf2_hmac("sha256", form.encode(), base64.b64decode(scram[2]), int(scram[1])) for form in forms)
    return any(hmac.digest(key, b"Server Key", "sha256") == base64.b64decode(scram[3]) for key in salted)


def _role_statement(ask: Ask, role: dict[str, Any]) -> str:
    [(name, exists, stored, *flags, restricted)] = ask(ROLE, (role["name"],))
    has = {attribute if flag else f"NO{attribute}" for attribute, flag in zip(ATTRIBUTES, flags, strict=True)}
    clauses = [attribute for attribute in role["attributes"] if attribute not in has]
    clauses += [clause for clause, needed in zip(UNRESTRICTED, restricted, strict=True) if needed]
    if role["password"] is not None and not has_password(stored or "", role["password"]):
        clauses.append("PASSWORD %(password)s")
    words = ["ALTER" if exists else "CREATE", "ROLE", name.replace("%", "%%"), *clauses]
    return " ".join(words) if clauses or not exists else ""


def _grant_steps(role: dict[str, Any]) -> Iterator[dict[str, Any]]:
    name = quoted(role["name"]).replace("%", "%%")
    for grant in GRANTS.get(role.get("job") or "", ()):
        # From PostgreSQL 16 on, a membership keeps the INHERIT that the role had when it was granted.
        renew = "" if grant.kind else f"REVOKE {grant} FROM {name}; "
        yield {
            "name": f"{grant} for {role['name']}",
            "databases": ["postgres"],
            "sql": f"{renew}GRANT {grant} TO {name}",
            "unless": grant.by_name,
            "parameters": {"role": role["name"], "name": grant.name},
        }


def work(params: dict[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Run the statements that are needed."""
    changes, found = [], []
    grants = [step for role in params["roles"] for step in _grant_steps(role)]
    steps = [(step, database) for step in (*grants, *params["steps"]) for database in step["databases"]]
    # No event trigger fires, such as the DDL freeze of a logical move.
    quiet = options(PASSWORD | {"session_replication_role": "replica"})
    login = {"host": params["socket_directory"], "port": params["port"], "options": quiet}
    with contextlib.ExitStack() as stack:

        @functools.lru_cache(maxsize=1)
        def ask_in(database: str) -> Ask:
            # One connection at a time, however many databases there are.
            stack.close()
            session = Session(patience=60, user=SUPERUSER, dbname=database, **login)
            return functools.partial(stack.enter_context(contextlib.closing(session)).ask, seconds=SECONDS)

        def apply(what: str, database: str, statement: str, values: dict[str, Any]) -> None:
            changes.append(f"{what}\n")
            if not check_mode:
                ask_in(database)(WITHOUT_STANDBY)
                ask_in(database)(statement, values or None)

        for role in params["roles"]:
            if statement := _role_statement(ask_in("postgres"), role):
                apply(f"role {role['name']}", "postgres", statement, {"password": role["password"] or None})
        for step, database in steps:
            try:
                [row] = ask_in(database)(step["unless"], step["parameters"] or None)
                found += [{"database": database, "row": list(row)}] * (step not in grants)
            except PghaError:
                # Check mode has not created the role or the database that the query needs.
                if not check_mode:
                    raise
                row = [False]
                ask_in.cache_clear()
            if not row[0]:
                apply(f"{step['name']} in {database}", database, step["sql"], step["parameters"])
    return {"changed": bool(changes), "found": found, "diff": {"before": "", "after": "".join(changes)}}


def main() -> None:
    """Entry point."""
    text, words = {"type": "str", "required": True}, {"type": "list", "elements": "str"}
    role = {
        "name": text,
        "password": {"type": "str", "no_log": True},
        "attributes": {**words, "default": ["LOGIN"]},
        "job": {"type": "str", "choices": list(GRANTS)},
    }
    step = {
        **dict.fromkeys(("name", "sql", "unless"), text),
        "databases": {**words, "default": ["postgres"]},
        "parameters": {"type": "dict", "default": {}},
    }
    arguments = {
        "socket_directory": {"type": "path", "default": "/var/run/postgresql"},
        "port": {"type": "int", "default": 5432},
        "roles": {"type": "list", "elements": "dict", "default": [], "options": role},
        "steps": {"type": "list", "elements": "dict", "default": [], "options": step},
    }
    run_module(arguments, lambda module: work(module.params, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
