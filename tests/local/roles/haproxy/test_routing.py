# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""HAProxy with the role's configuration: which faults close sessions, and which must not."""

import psycopg
import pytest
from ansible_collections.pgha.cluster.tests.support.local.proxies import NODES, PORTS, READ_PORT, local_proxies
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

WRITE_PORT = PORTS["haproxy"]


@pytest.fixture(scope="module")
def rendered():
    with local_proxies() as proxies:
        proxies.render()
        yield proxies


@pytest.fixture
def proxies(rendered):
    rendered.health["n1"].report("primary")
    rendered.health["n2"].report("standby")
    rendered.start("haproxy")
    wait_until(lambda: rendered.state("standbys", "n1") != "UP", 30, "reads avoid the primary")
    return rendered


def node_of(session):
    """Return the node that a session has reached; None once it is closed."""
    try:
        (address,) = session.execute("SELECT host(inet_server_addr())").fetchone()
    except psycopg.OperationalError:
        return None
    return next(name for name in NODES if NODES[name] == address)


def new_session_reaches(proxies, port):
    try:
        with proxies.connect(port) as session:
            return node_of(session)
    except psycopg.OperationalError:
        return None


def session_on_the_standby(proxies):
    """Open a read session on n2. After a single slow check, HAProxy rightly sends one to the primary."""

    def opened():
        session = proxies.connect(READ_PORT)
        if node_of(session) == "n2":
            session.rollback()
            return session
        session.close()
        return None

    return wait_until(opened, 30, "a read session reaches the standby")


def wait_past_patience(proxies):
    """Wait until HAProxy has asked for twice as many verdicts as it takes to close sessions."""

    def asked():
        row = next(line for line in proxies.haproxy("show stat").splitlines() if line.startswith("verdicts,"))
        return int(row.split(",")[7])

    before = asked()
    wait_until(lambda: asked() > before + 6 * 6, 60, "six rounds of checks have passed")


@pytest.mark.slow_variants
@pytest.mark.parametrize("fault", ["silent", "stale", "stopped", "unmanaged"])
def test_a_monitoring_fault_affects_no_client_until_another_node_is_primary(proxies, fault):
    with proxies.connect(WRITE_PORT) as writer, session_on_the_standby(proxies) as reader:
        reader.autocommit = True
        wait_until(lambda: "value=<n1>" in proxies.haproxy("get var proc.primary"), 30, "n1 is known as primary")
        for health in proxies.health.values():
            health.stop() if fault == "stopped" else health.report("", **{fault: True})
        wait_past_patience(proxies)
        assert (node_of(writer), node_of(reader)) == ("n1", "n2")
        assert new_session_reaches(proxies, WRITE_PORT) == new_session_reaches(proxies, READ_PORT) == "n1"

        proxies.health["n2"].report("primary")
        wait_until(lambda: proxies.state("role", "n2") == "UP", 30, "n2 claims the role")
        assert new_session_reaches(proxies, WRITE_PORT) == "n2"
        wait_until(lambda: node_of(writer) is None, 30, "the session on the stale primary is closed")

        proxies.health["n2"].report("")
        wait_until(lambda: proxies.state("primary", "n2") == "DOWN", 30, "n2 has lost the role")
        wait_past_patience(proxies)
        assert new_session_reaches(proxies, WRITE_PORT) is None


def test_after_a_start_without_any_report_no_node_gets_writes(proxies):
    for health in proxies.health.values():
        health.stop()
    proxies.start("haproxy")
    wait_until(lambda: proxies.state("primary", "n1") == "DOWN", 30, "n1 is down too")
    assert new_session_reaches(proxies, WRITE_PORT) is None


def test_lag_only_diverts_new_sessions(proxies):
    proxies.start("pgpool")
    with proxies.connect(PORTS["pgpool"]) as writer, session_on_the_standby(proxies) as reader:
        writer.execute("CREATE TABLE lagged ()")
        proxies.health["n2"].report("standby", lag=17 * 2**20)
        wait_past_patience(proxies)
        assert (new_session_reaches(proxies, READ_PORT), node_of(reader)) == ("n1", "n2")
        writer.commit()
    proxies.health["n2"].report("standby")
    wait_until(lambda: new_session_reaches(proxies, READ_PORT) == "n2", 30, "reads return to the standby")


def test_sessions_from_before_a_reload_are_closed_with_their_node(proxies):
    with proxies.connect(WRITE_PORT) as writer, session_on_the_standby(proxies) as reader:
        worker = proxies.haproxy("show info").split("\nPid: ")[1].split()[0]
        proxies.reload("haproxy")
        wait_until(
            lambda: f"Pid: {worker}\n" not in (proxies.haproxy("show info") or f"Pid: {worker}\n"), 30, "reloaded"
        )
        wait_past_patience(proxies)
        assert (node_of(writer), node_of(reader)) == ("n1", "n2")
        proxies.health["n1"].report("")
        wait_until(lambda: node_of(writer) is None, 30, "the session on n1 is closed")
        assert node_of(reader) == "n2"
