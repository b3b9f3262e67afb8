# SPDX-License-Identifier: GPL-3.0-or-later
"""A node comes back to a primary whose clients have taken what it needs, or that crashes during the rewind."""

import contextlib
import logging
import math
from types import SimpleNamespace

import psycopg2.extras
import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin import data, plan, run
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.ledger import LedgerFile
from ansible_collections.pgha.cluster.plugins.module_utils.node.senders import SenderRoom
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.service import PostgresProbe
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway, pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.contents.own_roles import GRANTS
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.disk_space import kept_data
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import standby
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

# The real pg_rewind. The primary crashes once that has begun to change the data.
CRASHING = """#!/bin/sh
{bin}/pg_rewind --debug "$@" 2>&1 | while read -r line; do
    case $line in *"debug:"*|*"received chunk"*) ;; *) echo "$line" ;; esac
    case $line in *"need to copy"*) {bin}/pg_ctl stop -D {data} -m immediate ;; esac
done
exit 1
"""


@pytest.fixture(name="pair")
def _pair():
    """A crashed primary and its successor, with roles as a deploy creates them."""
    with busy.small_segments("max_connections = 8", "superuser_reserved_connections = 3") as old:
        old.sql("CREATE ROLE copier LOGIN REPLICATION", "CREATE ROLE rewinder LOGIN", "CREATE ROLE app LOGIN")
        old.sql(*(f"GRANT {grant} TO rewinder" for grant in GRANTS["rewind"]))
        new = old.standby()
        old.kill()
        busy.promote(new, "pgha_primary")
        yield old, new


def rejoin(old, new, directory, **more):
    """Make an attempt with the default pgha_rejoin, without the delay before it; return the ledger."""
    given = busy.arguments(old, new, user="copier", catalog_user="rewinder", **more)
    view = SimpleNamespace(primary="n2")
    manager = SimpleNamespace(read=lambda **_: (view, plan.Situation(True)), leave=lambda **_: None, join=lambda: None)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(plan, "_has_passed", lambda *_: True)
        patch.setattr(data, "archive_of", lambda _cluster: None)
        run.attempt(NodeConfig("x", "n1", "vote", rejoin="rewind", standby=given), manager, LedgerFile(directory))
    return LedgerFile(directory).read()


def test_it_rejoins_while_clients_hold_every_connection_slot(pair, tmp_path, monkeypatch):
    old, new = pair
    with contextlib.ExitStack() as clients:
        with pytest.raises(PghaError):
            for _slot in range(8):
                clients.enter_context(gateway.Session(**new.login | {"user": "app"}))
        assert standby.NO_SLOT in rejoin(old, new, tmp_path).message
        with monkeypatch.context() as large:
            large.setattr(standby, "CLONE_BYTES_PER_SECOND", 1000)
            waiting = rejoin(old, new, tmp_path)
        assert (waiting.outcome, waiting.attempts) == (plan.FAILED, 0), "a long clone is worth a longer wait"
        monkeypatch.setattr(standby, "CLONE_BYTES_PER_SECOND", math.inf)
        done = rejoin(old, new, tmp_path)
        assert done.message.startswith("it was cloned, and its old data is in"), done
        busy.stream(old, new)
        busy.assert_equal(new, old)


def test_it_heals_after_the_primary_has_crashed_during_pg_rewind(pair, tmp_path, monkeypatch):
    old, new = pair
    programs = old.directory / "bin"
    programs.mkdir()
    for program in old.bin.iterdir():
        (programs / program.name).symlink_to(program)
    (programs / "pg_rewind").unlink()
    (programs / "pg_rewind").write_text(CRASHING.format(bin=old.bin, data=new.data))
    (programs / "pg_rewind").chmod(0o755)
    monkeypatch.setattr(data.LOG, "handlers", [handler := logging.FileHandler(log := tmp_path / "log")])
    with contextlib.closing(handler):
        assert rejoin(old, new, tmp_path, bin_directory=str(programs)).outcome == plan.FAILED
    assert pgdata.half_rewound(old.data)
    assert "the data directory is inconsistent" in log.read_text()
    assert "cloning" not in log.read_text() and "nothing was replaced" not in log.read_text()
    new.start()
    with monkeypatch.context() as small:
        small.setattr(data, "spare_bytes", lambda _directory: busy.SEGMENT)
        assert "more free space for a clone, because pg_rewind was interrupted" in rejoin(old, new, tmp_path).message
    assert rejoin(old, new, tmp_path).outcome == plan.DONE
    assert [path for path in kept_data(old.data) if (path / "base").is_dir()], "S4"
    busy.stream(old, new)
    busy.assert_equal(new, old)


def consumer(server, slot):
    """Return a logical replication client that streams."""
    psycopg2.extensions.set_wait_callback(None)
    opened = psycopg2.connect(**server.login, connection_factory=psycopg2.extras.LogicalReplicationConnection)
    opened.cursor().start_replication(slot, options={"proto_version": "1", "publication_names": "none"})
    return contextlib.closing(opened)


def test_the_newest_logical_clients_give_their_wal_senders_to_a_standby_that_is_up():
    with busy.small_segments("wal_level = logical", "max_wal_senders = 3") as primary, contextlib.ExitStack() as stack:
        node, slots = primary.standby(), ("first", "second", "third")
        node.stop()
        for slot in slots:
            primary.sql(f"SELECT pg_create_logical_replication_slot('{slot}', 'pgoutput')")
            stack.enter_context(consumer(primary, slot))
        node.start()
        wait_until(
            lambda: "standby connections exceeds" in (node.directory / "n2.log").read_text(), 30, "it is refused"
        )
        config = NodeConfig("x", "n1", "vote", instance=primary.instance)
        probe, room = stack.enter_context(contextlib.closing(PostgresProbe(config))), SenderRoom(config)

        def ended(presence):
            return list(room.make(probe.link, probe.link.poll(), {"n1": "online", "n2": presence}))

        assert ended("lost") == []
        assert [text.split()[6] for text in ended("online")] == ["third", "second"]
        wait_until(lambda: probe.link.poll().confirmed("n2"), 30, "the standby streams")
        assert ended("online") == []
        states = "SELECT string_agg(slot_name || ' ' || active, ', ' ORDER BY slot_name) FROM pg_replication_slots"
        assert primary.sql(states) == "first true, second false, third false"
