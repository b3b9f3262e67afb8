# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drivers that applications use, each at its defaults.

Two connections take turns, and each repeats a statement of its own until the driver has prepared it on the server.
"""

import asyncio
import os
import subprocess
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

import asyncpg
import psycopg
from ansible_collections.pgha.cluster.plugins.module_utils.drill.client import Login

from ..servers.lab import patient

ROUNDS = 8
"""psycopg and JDBC prepare a statement after five uses."""
SECONDS = 60
JDBC = "/usr/share/java/postgresql.jar"
READS = (
    "SELECT 'account ' || (aid - 1) FROM pgbench_accounts WHERE aid = ? + 1",
    "SELECT 'document ' || (id - 1) FROM documents WHERE id = ? + 1",
)
WRITES = (
    "UPDATE pgbench_accounts SET abalance = abalance WHERE aid = ? + 1 RETURNING 'account ' || (aid - 1)",
    "UPDATE documents SET revision = nextval('revisions') WHERE id = ? + 1 RETURNING 'document ' || (id - 1)",
)
EXPECTED = [f"{kind} {value}" for value in range(ROUNDS) for kind in ("account", "document")]
"""The answers to either pair of statements."""


def with_psycopg(host: str, login: Login, statements: Sequence[str]) -> list[str]:
    """Return the answers that psycopg 3 gets."""
    place = {"host": host, "port": login.port, "dbname": login.database, "user": login.user, "password": login.password}
    answers = []
    with psycopg.connect(**place) as first, psycopg.connect(**place) as second:
        for value in range(ROUNDS):
            for connection, statement in zip((first, second), statements, strict=True):
                answers.append(connection.execute(statement.replace("?", "%s"), [value]).fetchall()[0][0])
                connection.commit()
    return answers


def with_asyncpg(host: str, login: Login, statements: Sequence[str]) -> list[str]:
    """Return the answers that asyncpg gets."""

    async def ask() -> list[str]:
        connections = [
            await asyncpg.connect(
                host=host, port=login.port, database=login.database, user=login.user, password=login.password
            )
            for _statement in statements
        ]
        try:
            return [
                await connection.fetchval(statement.replace("?", "$1"), value)
                for value in range(ROUNDS)
                for connection, statement in zip(connections, statements, strict=True)
            ]
        finally:
            for connection in connections:
                await connection.close()

    return asyncio.run(asyncio.wait_for(ask(), patient(SECONDS)))


def with_jdbc(host: str, login: Login, statements: Sequence[str]) -> list[str]:
    """Return the answers that Debian's JDBC driver gets."""
    url = f"jdbc:postgresql://{host}:{login.port}/{login.database}"
    return with_jdbc_url(url, {"PGUSER": login.user, "PGPASSWORD": login.password}, statements)


def with_jdbc_url(url: str, login: Mapping[str, str], statements: Sequence[str]) -> list[str]:
    """The same for a URL, with PGUSER and PGPASSWORD."""
    source = Path(__file__).with_name("shop") / "Client.java"
    done = subprocess.run(
        ["java", "-XX:TieredStopAtLevel=1", "-cp", JDBC, str(source), url, str(ROUNDS), *statements],
        env={**os.environ, **login},
        capture_output=True,
        text=True,
        timeout=patient(SECONDS),
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines()


DRIVERS: Mapping[str, Callable[[str, Login, Sequence[str]], list[str]]] = {
    "psycopg": with_psycopg,
    "asyncpg": with_asyncpg,
    "jdbc": with_jdbc,
}
