# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Could the cluster's roles log in, and do their jobs? A session that is already open says nothing about that."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ...agent.monitor import sessions
from ...common.errors import PghaError
from ...common.text.redaction import redacted
from ...model.advice import RECHECK
from ...model.rehearsal import PROMOTION, REJOIN, RESTART, Obstacle
from ...postgres import gateway
from ...postgres.config.locales import COMPILED
from ...postgres.contents import own_roles
from ...postgres.contents.own_roles import Ask
from ...postgres.gateway import SUPERUSER
from ...postgres.local.link import is_timeout, open_session
from ...postgres.local.ping import Answer, ping_tcp
from ..config import NodeConfig

APPLICATION = "pgha+rehearsal"
"""It is no host name, so no commit waits for it."""
AGENT_USER = "pgha-agent"
RULES = "SELECT line_number, type, database, user_name, address, netmask, auth_method, error FROM pg_hba_file_rules"
MAPPED = "SELECT 1 FROM pg_ident_file_mappings WHERE (map_name, sys_name, pg_username) = ('pgha', %s, %s)"
_PASSING = re.compile(
    "starting up|shutting down|in recovery mode|not yet accepting|too many clients|"
    "connection slots|administrator command"
)
"""A server that starts, stops or is full says nothing about a login."""


class Login(NamedTuple):
    """One that an operation makes.

    :ivar address: of the other node; empty for the socket.
    """

    operation: str
    role: str
    database: str
    method: str
    address: str = ""
    node: str = ""


def _roles(config: NodeConfig) -> dict[str, str]:
    keys = {"replication": "user", "rewind": "catalog_user"} if config.standby else {}
    return {job: str(config.standby[key]) for job, key in keys.items()} | (
        {"agent": sessions.ROLE} if config.agent else {}
    )


def needed(config: NodeConfig) -> list[Login]:
    """Return the logins on this node, and those between it and each other node."""
    roles, found = _roles(config), [Login(PROMOTION, SUPERUSER, "postgres", "peer")]
    found += [Login(PROMOTION, sessions.ROLE, name, "peer") for name in ("postgres", sessions.DATABASE) if config.agent]
    for node, address in config.peers.items() if config.standby else ():
        if node == config.name:
            continue
        for job, database in (("replication", "replication"), ("rewind", "postgres")):
            found.append(Login(REJOIN, roles[job], database, "scram-sha-256", address, node))
    return found


def _matches(rule: Sequence[Any], login: Login) -> bool:
    """A host name, a group or a regular expression does not match: none of the cluster's own entries has one."""
    _number, kind, databases, roles, address, mask, *_rest = rule
    if kind not in (("host", "hostssl", "hostnogssenc") if login.address else ("local",)):
        return False
    every = login.database != "replication" and "all" in databases
    if not (every or login.database in databases) or not {login.role, "all"} & set(roles):
        return False
    if not mask:
        return not login.address or address == "all"
    own, network, bits = map(ipaddress.ip_address, (login.address, address, mask))
    return own.version == network.version and not (int(own) ^ int(network)) & int(bits)


def _rules(config: NodeConfig, rules: Sequence[Sequence[Any]]) -> Iterator[Obstacle]:
    if broken := [rule for rule in rules if rule[-1] or not rule[1]]:
        yield Obstacle(RESTART, f"line {broken[0][0]} of pg_hba.conf is invalid")
        return
    for login in needed(config):
        method = next((rule[-2] for rule in rules if _matches(rule, login)), "reject")
        if method not in (login.method, "trust") and not (login.address and method == "md5"):
            where = f"from {login.node}" if login.node else "over the socket"
            yield Obstacle(login.operation, f"its pg_hba.conf does not admit {login.role} {where} with {login.method}")


def catalog(config: NodeConfig, ask: Ask) -> Iterator[Obstacle]:
    """Check the roles, and the rules that are on disk. Unlike a refused login, this is not logged."""
    if not ask("SELECT rolcanlogin FROM pg_roles WHERE rolname = %s", (SUPERUSER,))[0][0]:
        yield Obstacle(
            PROMOTION, f"the role {SUPERUSER} may not log in", f"as another superuser: ALTER ROLE {SUPERUSER} LOGIN"
        )
    for job, role in _roles(config).items():
        if defects := own_roles.defects(ask, job, role):
            yield Obstacle(PROMOTION if job == "agent" else REJOIN, f"the role {role} {' and '.join(defects[:2])}")
    yield from _rules(config, ask(RULES))
    if config.agent and not ask(MAPPED, (AGENT_USER, sessions.ROLE)):
        yield Obstacle(PROMOTION, f"its pg_ident.conf does not map {AGENT_USER} to {sessions.ROLE}")


def local_parameters(config: NodeConfig, role: str = SUPERUSER, database: str = "postgres") -> dict[str, Any]:
    """Return those of a session over the socket, as the role's operating system user."""
    owner = SUPERUSER if role == SUPERUSER else AGENT_USER
    return {**config.instance.login(role), "dbname": database, "owner": owner, "application_name": APPLICATION}


def _connect(config: NodeConfig, login: Login) -> None:
    if not login.address:
        open_session(local_parameters(config, login.role, login.database)).close()
        return
    tls = {
        "sslmode": "verify-ca",
        "sslrootcert": config.standby["sslrootcert"],
        "passfile": config.instance.password_file,
    }
    # libpq would look for it in the home of root.
    tls["sslcert"] = str(Path(f"~{SUPERUSER}/.postgresql/postgresql.crt").expanduser())
    parameters: dict[str, Any] = {
        "host": login.address,
        "port": config.standby["port"],
        "user": login.role,
        "owner": SUPERUSER,
        **tls,
    }
    if login.database == "replication":
        gateway.identify({**parameters, "application_name": APPLICATION})
    else:
        gateway.Session(**parameters, application_name=APPLICATION).close()


def refusal(error: PghaError) -> str:
    """Return the reason of a failed login; empty if it is one that passes."""
    said = " ".join(str(error.said or error.message).split())
    return "" if _PASSING.search(said) else redacted(said.rpartition(" failed: ")[2], ())[:200]


def locale_fix(node: str, said: str) -> str:
    """Return what to do about a login that has failed for its locale; empty for another reason."""
    missing = "declare the locale in pgha_databases, and run the deploy playbook with -e pgha_thorough=true"
    return f"on {node}: chmod -R a+rX {COMPILED}; or, if it is missing, {missing}" if "setlocale" in said else ""


def explain(config: NodeConfig, login: Login, error: PghaError) -> Obstacle | None:
    """Return what a failed login means."""
    if not (said := refusal(error)):
        return None
    where, port = f"on {login.node or config.name}", config.standby.get("port")
    if (
        login.address
        and (is_timeout(error) or "FATAL" not in str(error.said))
        and ping_tcp(login.address, int(str(port)), 2) in (Answer.NONE, Answer.REFUSED)
    ):
        fix = f"if {login.node} is up, let the firewall pass TCP from {config.name} to {login.address}, port {port}"
        return Obstacle(login.operation, f"no new connection reaches PostgreSQL {where}", fix)
    cause = f"{login.role} cannot log in {where}: {said}"
    return Obstacle(
        login.operation, cause, RECHECK if is_timeout(error) else locale_fix(login.node or config.name, said)
    )


def attempts(config: NodeConfig, wanted: Sequence[Login]) -> Iterator[Obstacle]:
    """Log in, until the first failure on each node."""
    failed = set()
    for login in wanted:
        if login.node not in failed:
            try:
                _connect(config, login)
            except PghaError as error:
                failed.add(login.node)
                yield from filter(None, [explain(config, login, error)])


def outdated_passwords(config: NodeConfig) -> Iterator[Obstacle]:
    """Report that another node refuses the password. Any other failure may only mean that it is down."""
    for login in (login for login in needed(config) if login.database == "replication"):
        try:
            _connect(config, login)
        except PghaError as error:
            if "password authentication failed" in refusal(error):
                yield from filter(None, [explain(config, login, error)])
