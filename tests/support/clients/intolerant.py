# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients that tolerate no error: on each port, one keeps its session and one logs in for every statement."""

import contextlib
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import psycopg

from ..operations.steps import ENTRIES, ports_of
from ..servers.cluster import Cluster
from ..servers.lab import patient
from .client import SHOP

TABLE = "CREATE TABLE visits (at timestamptz DEFAULT now())"
PAUSE_SECONDS = 0.2
ANSWER_SECONDS = 10


def connect(cluster: Cluster, entry: str, **login: Any) -> psycopg.Connection[Any]:
    """Log in through one of the ENTRIES, by default as the application."""
    return _connect(ports_of(cluster)[entry], {"password": cluster.password, **login})


def _connect(place: tuple[str, int], login: dict[str, Any]) -> psycopg.Connection[Any]:
    seconds = int(patient(ANSWER_SECONDS))
    limits = {"connect_timeout": seconds, "tcp_user_timeout": seconds * 1000}
    given = {"dbname": SHOP, "user": SHOP, "sslmode": "require", **limits, **login}
    return psycopg.connect(host=place[0], port=place[1], autocommit=True, **given)


@contextlib.contextmanager
def on_every_port(cluster: Cluster, *, may_fail: tuple[str, ...] = ()) -> Iterator[None]:
    """Run the clients meanwhile, and fail afterwards if any has had an error.

    :param may_fail: the ENTRIES that get no client.
    """
    places = {entry: place for entry, place in ports_of(cluster).items() if entry not in may_fail}
    login, ended = {"password": cluster.password}, threading.Event()

    def work(entry: str, session: psycopg.Connection[Any]) -> None:
        statement = "INSERT INTO visits DEFAULT VALUES" if ENTRIES[entry][1] else "SELECT count(*) FROM visits"
        last_round = False
        while not last_round:
            last_round = ended.wait(PAUSE_SECONDS)
            session.execute(statement)
            with _connect(places[entry], login) as new:
                new.execute(statement)

    with contextlib.ExitStack() as stack:
        sessions = {entry: stack.enter_context(_connect(place, login)) for entry, place in places.items()}
        pool = stack.enter_context(ThreadPoolExecutor(len(ENTRIES)))
        stack.callback(ended.set)
        clients = {entry: pool.submit(work, entry, session) for entry, session in sessions.items()}
        yield
    errors = {entry: error for entry, client in clients.items() if (error := client.exception())}
    assert not errors, errors
