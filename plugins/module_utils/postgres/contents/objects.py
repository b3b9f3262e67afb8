# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the cluster's own roles and objects, and has what ``application`` shares with that.

Runs as root on a writable primary. The server logs none of the statements.
"""

from __future__ import annotations

import base64
import hashlib
import hmac
import re
import stringprep
import unicodedata
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

from ...common.calls import Result, acts
from ...common.errors import PghaError
from ...common.text.sql import quoted
from ..gateway import SUPERUSER, Session
from ..instance import Instance
from ..session import PASSWORD, options
from .own_roles import GRANTS

SECONDS = 3600.0
"""A commit may wait for a synchronous standby that is still catching up."""
ATTRIBUTES = ("LOGIN", "REPLICATION", "SUPERUSER", "CREATEDB", "CREATEROLE", "INHERIT", "BYPASSRLS")
ROLE = """SELECT rolpassword, rolconnlimit, rolvaliduntil < 'infinity',
rolcanlogin, rolreplication, rolsuper, rolcreatedb, rolcreaterole, rolinherit, rolbypassrls
FROM pg_authid WHERE rolname = %s::name"""
WITHOUT_STANDBY = """SELECT set_config('synchronous_commit', 'local', false)
WHERE NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum'))"""
"""The standby may be unable to connect until this very commit is visible."""


class Server:
    """Runs the statements that are needed, and lists them. It has one connection, however many databases there are."""

    def __init__(self, instance: Instance, settings: Mapping[str, str], *, check_mode: bool) -> None:
        self.check_mode = check_mode
        self._login = {**instance.owner_login(), "user": SUPERUSER, "options": options({**PASSWORD, **settings})}
        self._sessions: dict[str, Session] = {}
        self._changes: list[str] = []

    def __enter__(self) -> Server:
        return self

    def __exit__(self, *_error: object) -> None:
        self.disconnect()

    def disconnect(self) -> None:
        """Close the connection. The next query opens another."""
        while self._sessions:
            self._sessions.popitem()[1].close()

    def ask(self, statement: str, values: Any = None, *, database: str = "postgres") -> list[Any]:
        """Return the rows of a query. Without values, a percent sign stands for itself."""
        if database not in self._sessions:
            self.disconnect()
            self._sessions[database] = Session(patience=60, dbname=database, **self._login)
        session = self._sessions[database]
        return session.ask(statement, values, seconds=SECONDS) if values else session.run(statement, seconds=SECONDS)

    def change(self, what: str, statement: str, values: Any = None, *, database: str = "postgres") -> None:
        """List a change, and make it unless this is check mode."""
        self._changes.append(what)
        if not self.check_mode:
            try:
                self._execute(statement, values, database)
            except PghaError as failed:
                raise PghaError(f"Could not apply: {what}.", said=failed.said or failed.message) from failed

    def _execute(self, statement: str, values: Any, database: str) -> None:
        self.ask(statement, values, database=database)

    def result(self) -> Result:
        """Return the changes as the result of a task."""
        after = "".join(f"{what}\n" for what in self._changes)
        return {"changed": bool(after), "diff": {"before": "", "after": after}}


def has_password(stored: str, password: str) -> bool:
    """Return whether ``rolpassword`` is this password, or its SCRAM verifier (RFC 5802)."""
    if stored == password or not (scram := re.fullmatch(r"SCRAM-SHA-256\$(\d+):(.+)\$.+:(.+)", stored)):
        return stored == password
    # PostgreSQL applies SASLprep (RFC 4013) to a password, unless that prohibits one of its characters.
    spaced = (" " if stringprep.in_table_c12(character) else character for character in password)
    mapped = "".join(character for character in spaced if not stringprep.in_table_b1(character))
    forms = {password, unicodedata.normalize("NFKC", mapped)}
    salted = (hashlib.pbkdf2_hmac("sha256", form.encode(), base64.b64decode(scram[2]), int(scram[1])) for form in forms)
    return any(hmac.digest(key, b"Server Key", "sha256") == base64.b64decode(scram[3]) for key in salted)


def set_up_role(
    server: Server, name: str, attributes: Sequence[str], password: str | None, limit: int | None, *, expires: bool
) -> None:
    """Create or correct a role. A new one can log in. What is None or not among the attributes stays as it is.

    :param password: an empty one removes it.
    :param expires: keep an expiry date.
    """
    if unknown := [word for word in attributes if word.removeprefix("NO") not in ATTRIBUTES]:
        raise PghaError(f"The role {name} has the unknown attribute {unknown[0]}.")
    rows = server.ask(ROLE, (name,))
    stored, stored_limit, has_expiry, *flags = rows[0] if rows else (None, -1, False)
    has = {word if flag else f"NO{word}" for word, flag in zip(ATTRIBUTES, flags, strict=False)}
    clauses = [word for word in dict.fromkeys(attributes) if word not in has]
    if limit not in (None, stored_limit):
        clauses.append(f"CONNECTION LIMIT {limit}")
    if has_expiry and not expires:
        clauses.append("VALID UNTIL 'infinity'")
    if password is not None and not has_password(stored or "", password):
        # On a line of its own, because an error quotes the line of the mistake.
        clauses.append("\nPASSWORD %(password)s")
    if clauses or not rows:
        words = ["ALTER" if rows else "CREATE", "USER", quoted(name).replace("%", "%%"), *clauses]
        server.change(f"role {name}", " ".join(words), {"password": password or None})


@dataclass(frozen=True)
class Role:
    """One of the cluster's own roles. An expiry date, a connection limit and NOINHERIT are always removed.

    :ivar password: an empty one removes it.
    :ivar job: it gets the privileges for this.
    """

    name: str
    password: str | None = field(default=None, repr=False)
    attributes: Sequence[str] = ("LOGIN",)
    job: Literal["replication", "rewind", "monitor", "agent"] | None = None


@dataclass(frozen=True)
class Step:
    """Statements that run in one transaction in each of the databases.

    :ivar unless: a query whose first value is true if they are not needed.
    :ivar parameters: the values of the named placeholders in both.
    """

    name: str
    sql: str
    unless: str
    databases: Sequence[str] = ("postgres",)
    parameters: dict[str, Any] = field(default_factory=dict)


class _OwnServer(Server):
    def _execute(self, statement: str, values: Any, database: str) -> None:
        self.ask(WITHOUT_STANDBY, database=database)
        self.ask(statement, values, database=database)


def _grants(role: Role) -> Iterator[Step]:
    name = quoted(role.name).replace("%", "%%")
    for grant in GRANTS[role.job] if role.job else ():
        # From PostgreSQL 16 on, a membership keeps the INHERIT that the role had when it was granted.
        renew = "" if grant.kind else f"REVOKE {grant} FROM {name}; "
        sql, parameters = f"{renew}GRANT {grant} TO {name}", {"role": role.name, "name": grant.name}
        yield Step(f"{grant} for {role.name}", sql, grant.by_name, parameters=parameters)


def _run(server: Server, step: Step) -> list[dict[str, Any]]:
    found = []
    for database in step.databases:
        try:
            [row] = server.ask(step.unless, step.parameters, database=database)
            found.append({"database": database, "row": list(row)})
        except PghaError:
            # Check mode has not created the role or the database that the query needs.
            if not server.check_mode:
                raise
            row = [False]
            server.disconnect()
        if not row[0]:
            server.change(f"{step.name} in {database}", step.sql, step.parameters, database=database)
    return found


@acts
def create(*, instance: Instance, roles: Sequence[Role] = (), steps: Sequence[Step] = (), check_mode: bool) -> Result:
    """Set up the roles, then run the steps. ``found`` has the ``database`` and the ``row`` of each ``unless``."""
    # No event trigger fires, such as the DDL freeze of a logical move.
    with _OwnServer(instance, {"session_replication_role": "replica"}, check_mode=check_mode) as server:
        for role in roles:
            set_up_role(server, role.name, (*role.attributes, "INHERIT"), role.password, -1, expires=False)
        for role in roles:
            for grant in _grants(role):
                _run(server, grant)
        found = [row for step in steps for row in _run(server, step)]
    return {**server.result(), "found": found}
