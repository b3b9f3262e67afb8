# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inputs that are absent, outdated, unreadable or foreign, through the code that reads them."""

import contextlib
import json
import shutil
import socket
from pathlib import Path

import psycopg2
import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions import privileged_helper
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Action, PeerState, Postgres, Role
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.protocol import PeerSession, sign
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.postgres_monitor import of_control
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers.agent import AgentManager
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.ping import Answer, ping_tcp
from ansible_collections.pgha.cluster.tests.support.fakes.agents import (
    agents,
    await_status,
    form_cluster,
    pair_settings,
    start_agent,
    wait_until,
)
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


@pytest.fixture
def running(tmp_path):
    with agents(tmp_path) as started:
        form_cluster(*started)
        yield started


def restart(running, side, change, *, reboot=False):
    """Start an agent with a changed state file, while its peer's agent is stopped and replication is down."""
    for agent in running:
        agent.service.stop()
    for agent in running:
        agent.stop()
    server, run = running[side].server, Path(running[side].run_directory)
    path = run.with_name("state") / "record.json"
    if change is None:
        path.unlink()
    else:
        path.write_text(change if isinstance(change, str) else json.dumps(json.loads(path.read_text()) | change))
    if reboot:
        shutil.rmtree(run)
        server.postgres = Postgres.STOPPED
    server.other.postgres, server.done = Postgres.UNKNOWN, []
    running[side] = start_agent(pair_settings(run.parents[1])[side], server)
    await_status(running[side])
    return running[side].status()


@pytest.mark.parametrize("change", [{"waits": False}, {"waits": None}, "", {"owner": "other/n1", "waits": False}])
def test_a_changed_state_file_does_not_turn_synchronous_replication_off(running, change):
    status = restart(running, 0, change)
    assert (running[0].server.done, status["waits"], status["write"]) == ([], True, True)


def test_a_standby_is_not_promoted_by_a_primarys_state_file(running):
    status = restart(running, 1, {"role": "primary"})
    assert (running[1].server.done, status["role"]) == ([], "standby")


@pytest.mark.parametrize("change", ["", {"waits": None}, {"owner": "other/n1"}])
def test_after_a_reboot_a_damaged_or_foreign_state_file_is_no_term(running, change):
    status = restart(running, 0, change, reboot=True)
    assert (status["role"], status["reign"]) == ("out", 0)
    assert "this node has no term" in "".join(running[0].lines)


def test_a_removed_state_file_ends_the_term(running):
    assert restart(running, 0, None)["reign"] == 0
    await_status(running[0], postgres="stopped")


def test_what_an_earlier_release_wrote_since_counts(running):
    assert restart(running, 1, {"owner": "", "reign": 5})["reign"] == 5


def test_a_running_primary_forgets_its_term_only_on_request_and_without_a_standby(running):
    forget = AgentManager(NodeConfig("demo", "n1", "vote"), running[0].run_directory).forget_term
    with pytest.raises(PghaError, match="are replicating"):
        forget(stop=True)
    restart(running, 0, {})
    with pytest.raises(PghaError, match="forget --stop"):
        forget(stop=False)
    forget(stop=True)
    wait_until(lambda: Action.STOP in running[0].server.done, "PostgreSQL is stopped")
    assert restart(running, 0, {})["reign"] == 0


def test_a_heartbeat_that_omits_the_admission_does_not_give_it_up():
    session = PeerSession("n1", "n2", b"secret", 1, 1.0)
    session.encode(PeerState(1, Role.PRIMARY, Postgres.PRIMARY), 0)
    payload = {"from": "n2", "at": [1, 1], "answers": [1, 1], "reign": 1, "role": "standby", "postgres": "standby"}
    with pytest.raises(KeyError):
        session.decode(sign(payload, b"secret"), 0)


def test_the_data_directory_shows_a_promotion_that_the_state_file_may_lack():
    def ran_as_primary(server):
        found = privileged_helper.control({"instance": vars(server.instance)})
        return of_control(json.dumps(found)).ran_as_primary

    with local_postgres() as primary:
        standby = primary.beside("n2")
        primary.must("pg_basebackup", "-D", standby.data, "-R", "-c", "fast", "--no-sync")
        assert not ran_as_primary(standby)
        standby.start()
        standby.kill()
        assert not ran_as_primary(standby)
        standby.start()
        standby.sql("SELECT pg_promote()")
        standby.kill()
        assert ran_as_primary(standby)


def test_a_server_without_a_free_connection_slot_is_alive():
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    settings = "listen_addresses = '127.0.0.1'", f"port = {port}", "max_connections = 1"
    with local_postgres(*settings, "superuser_reserved_connections = 0") as server:
        login = server.login | {"port": port}
        with contextlib.closing(psycopg2.connect(**login)):
            with pytest.raises(psycopg2.OperationalError, match="too many clients"):
                psycopg2.connect(**login)
            assert ping_tcp("127.0.0.1", port, 10) is Answer.POSTGRES
