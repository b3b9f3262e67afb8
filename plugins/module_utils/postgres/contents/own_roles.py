# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the cluster's own roles need. A deploy grants it, and the rehearsal checks it (S12).

All of it is granted by name, because hardening guides revoke what PUBLIC has.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

Ask = Callable[..., list[Any]]
_ROLE = "to_regrole(quote_ident(%(role)s))"
_ACLS = {
    "DATABASE": "pg_database, aclexplode(datacl) WHERE datname = %(name)s",
    "FUNCTION": "pg_proc, aclexplode(proacl) WHERE oid = to_regprocedure(%(name)s)",
    "TABLE": "pg_class, aclexplode(relacl) WHERE oid = to_regclass(%(name)s)",
    "PARAMETER": "pg_parameter_acl, aclexplode(paracl) WHERE parname = %(name)s",
}


class Grant(NamedTuple):
    """A privilege on an object, or without a kind the membership in a role."""

    name: str
    privilege: str = ""
    kind: str = ""

    def __str__(self) -> str:
        return f"{self.privilege} ON {self.kind} {self.name}" if self.kind else self.name

    @property
    def by_name(self) -> str:
        """A query for whether the role has it regardless of PUBLIC."""
        if not self.kind:
            return f"SELECT pg_has_role({_ROLE}, %(name)s, 'USAGE')"
        granted = f"grantee = {_ROLE} AND privilege_type = '{self.privilege}'"
        return f"SELECT EXISTS (SELECT FROM {_ACLS[self.kind]} AND {granted})"

    @property
    def effective(self) -> str:
        """An expression for whether the role ``pg_roles.oid`` has it in any way."""
        if not self.kind:
            return f"pg_has_role(oid, '{self.name}', 'USAGE')"
        return f"has_{self.kind.lower()}_privilege(oid, '{self.name}', '{self.privilege}')"


_CONNECT, _CHECKPOINT = Grant("postgres", "CONNECT", "DATABASE"), Grant("pg_checkpoint")
_VIEWS = "database locks replication_slots settings stat_activity stat_replication stat_wal_receiver tablespace"
_READ = (_CONNECT, *(Grant(f"pg_catalog.pg_{view}", "SELECT", "TABLE") for view in _VIEWS.split()))


def _execute(*functions: str) -> Iterator[Grant]:
    return (Grant(f"pg_catalog.{function}", "EXECUTE", "FUNCTION") for function in functions)


GRANTS: Mapping[str, tuple[Grant, ...]] = {
    "replication": (_CONNECT,),
    # A promoted server reports its old timeline to pg_rewind until its first checkpoint. The functions let pg_rewind
    # run without a superuser (PostgreSQL documentation, pg_rewind, Notes).
    "rewind": (
        *_READ,
        _CHECKPOINT,
        *_execute("pg_ls_dir(text,boolean,boolean)", "pg_stat_file(text,boolean)", "pg_read_binary_file(text)"),
        *_execute("pg_read_binary_file(text,bigint,bigint,boolean)"),
    ),
    "monitor": (*_READ, Grant("pg_monitor")),
    "agent": (
        *_READ,
        _CHECKPOINT,
        Grant("pg_monitor"),
        *_execute("pg_promote(boolean,integer)", "pg_reload_conf()"),
        Grant("synchronous_standby_names", "ALTER SYSTEM", "PARAMETER"),
    ),
}
"""By the job of the role."""
REPLICATING = ("replication", "agent")
USABLE = (
    ("rolcanlogin", "may not log in"),
    ("coalesce(rolvaliduntil > now(), true)", "has expired"),
    ("rolconnlimit <> 0", "has a connection limit of 0"),
)


def defects(ask: Ask, job: str, role: str) -> list[str]:
    """Return what keeps a role from doing its job."""
    checks = [*USABLE]
    if job in REPLICATING:
        checks.append(("rolreplication", "lacks the attribute REPLICATION"))
    checks += [(grant.effective, f"lacks {grant}") for grant in GRANTS[job]]
    rows = ask(f"SELECT {', '.join(holds for holds, _text in checks)} FROM pg_roles WHERE rolname = %s", (role,))
    if not rows:
        return ["does not exist"]
    return [text for (_holds, text), holds in zip(checks, rows[0], strict=True) if not holds]
