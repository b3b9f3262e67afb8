# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The psql and pg_ctl of the stack drbd, rendered by Ansible, with a real PostgreSQL and a user's settings."""

import signal
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show_templates
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

SETTINGS = ("default_transaction_isolation = serializable", "wal_sender_timeout = 0")


@pytest.fixture(name="server")
def _server() -> Iterator[LocalPostgres]:
    with local_postgres(*SETTINGS, "wal_keep_size = 1GB") as server:
        yield server


def rendered(server: LocalPostgres, tmp_path: Path) -> tuple[str, str]:
    """Return the psql and pg_ctl; only the paths that are fixed on a node are replaced."""
    names = ("pgha-psql", "pgha-pg-ctl")
    role = PROJECT / "roles" / "stack_drbd"
    variables = {
        "postgresql_version": str(server.version),
        "postgresql_bin_directory": str(server.bin),
        "postgresql_data_directory": str(server.data),
        "postgresql_port": server.port,
        "pgha_topology": {"database": ["n1", "n2"]},
        "ansible_managed": "Managed",
    }
    play = {
        "vars": variables,
        "vars_files": [str(PROJECT / "roles/postgresql/vars/main.yml"), str(role / "vars/main.yml")],
        "tasks": [show_templates(role / "templates" / f"{name}.j2" for name in names)],
    }
    [texts] = evaluate(tmp_path, play)
    server.install_shutdown_program()
    for name, original in zip(names, texts, strict=True):
        text = original
        for fixed in ("/usr/local/lib/pgha", "/var/run/postgresql", "/var/lib/pgha"):
            text = text.replace(fixed, str(server.directory))
        (server.directory / name).write_text(text)
        (server.directory / name).chmod(0o755)
    return str(server.directory / names[0]), str(server.directory / names[1])


def test_the_monitor_pins_its_settings_and_a_frozen_client_does_not_block_the_stop(
    server: LocalPostgres, tmp_path: Path
) -> None:
    psql, pg_ctl = rendered(server, tmp_path)
    assert server.must(psql, "-Atc", "SHOW transaction_isolation") == "read committed"
    server.must("/bin/mkdir", "received")
    client = server.spawn("pg_receivewal", "-D", "received")
    streams = "SELECT state FROM pg_stat_replication"
    wait_until(lambda: server.sql(streams) == "streaming", 30, "the client is streaming")
    client.send_signal(signal.SIGSTOP)
    server.must(pg_ctl, "-W", "-D", server.data, "stop", "-m", "fast")
    wait_until(lambda: pgdata.postmaster_pid(server.data) is None, 10, "PostgreSQL has stopped")
