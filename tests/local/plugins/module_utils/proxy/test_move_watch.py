# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients of both clusters' PgBouncers follow the writes of a logical move."""

import contextlib
import threading
from pathlib import Path

import psycopg
import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.move import rehearsal
from ansible_collections.pgha.cluster.plugins.module_utils.proxy.move_watch import Watch
from ansible_collections.pgha.cluster.tests.support.local.moves import pair_with
from ansible_collections.pgha.cluster.tests.support.local.proxies import PORTS, PROGRAMS
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

PORT = PORTS["pgbouncer"]
CONFIGURATION = """[databases]
shop = host={place} port=5432
[pgbouncer]
unix_socket_dir = {place}
logfile = {place}/pgbouncer.log
auth_type = trust
auth_file = {place}/users
admin_users = pgha_proxy
server_login_retry = 0.2
pool_mode = {mode}
"""


@contextlib.contextmanager
def watched_pgbouncer(server, mode):
    place, ended = server.directory, threading.Event()
    server.sql("CREATE ROLE pgha_proxy LOGIN")
    (place / "users").write_text('"app" ""\n"pgha_proxy" ""\n')
    (place / "pgbouncer.ini").write_text(CONFIGURATION.format(place=place, mode=mode))
    watch = Watch(lambda: {"host": str(place), "port": PORT, "user": "pgha_proxy", "dbname": "pgbouncer"}, Path())
    thread = threading.Thread(target=watch.run, args=[ended])
    with server.spawn(str(PROGRAMS / "pgbouncer"), "--quiet", place / "pgbouncer.ini") as process:
        thread.start()
        try:
            wait_until(lambda: watch.known, 60, "it has read the state")
            yield lambda: watch.known["shop"][0]
        finally:
            ended.set()
            thread.join()
            process.kill()


def connect(*servers, **options):
    hosts = ",".join(str(server.directory) for server in servers)
    return psycopg.connect(host=hosts, port=PORT, user="app", dbname="shop", autocommit=True, **options)


def writes(*servers, **options):
    with contextlib.suppress(psycopg.Error), connect(*servers, **options) as client:
        return client.execute("UPDATE balance SET amount = amount + 1").rowcount == 1
    return False


def is_disconnected(client):
    with contextlib.suppress(psycopg.Error):
        client.execute("SELECT")
    return client.closed


def test_there_and_back(monkeypatch):
    if not (PROGRAMS / "pgbouncer").exists():
        pytest.skip("NOT RUN: needs the package pgbouncer (tools/prerequisites)")
    monkeypatch.setattr(rehearsal, "rehearse", lambda *_arguments, **_options: [])
    with pair_with() as pair:
        pair.follow()
        with watched_pgbouncer(pair.old, "transaction") as old, watched_pgbouncer(pair.new, "session") as new:
            for source, copy in ((pair.old, pair.new), (pair.new, pair.old)):
                with connect(source) as writer, connect(copy) as reader:
                    assert writer.execute("TABLE balance").rowcount == reader.execute("TABLE balance").rowcount
                    pair.promote(back=copy is pair.old)
                    closed = (source is pair.old, source is pair.new)
                    wait_until(lambda closed=closed: (old(), new()) == closed, 30, "both have seen the promotion")
                    wait_until(
                        lambda both=(source, copy): writes(*both, target_session_attrs="read-write"),
                        30,
                        "a client that lists both writes",
                    )
                    wait_until(lambda copy=copy: writes(copy), 30, "a client of the promoted side writes")
                    wait_until(lambda: is_disconnected(writer) and is_disconnected(reader), 30, "the clients reconnect")
