# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures that all server tests share. tests/runner/plugin.py selects the tests; catalog.py lists the markers."""

from __future__ import annotations

import time
from collections.abc import Iterator
from pathlib import Path

import pytest
import testinfra
from ansible_collections.pgha.cluster.tests.runner import plugin
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server
from ansible_collections.pgha.cluster.tests.support.servers.snapshot import can_save
from testinfra.host import Host

FAULT_LOGS: list[FaultLog] = []


def pytest_configure(config: pytest.Config) -> None:
    """Register the markers and the selection of tests."""
    config.pluginmanager.register(plugin)


@pytest.fixture(scope="session")
def work() -> Path:
    """A directory for the observers' output. It is kept, for investigating failures."""
    path = PROJECT / "build" / "labs" / f"{Cluster.chosen(PROJECT).name}-{time.time_ns()}"
    path.mkdir(parents=True)
    return path


@pytest.fixture(scope="session")
def cluster(work: Path) -> Cluster:
    """The cluster under test."""
    return Cluster.chosen(work)


@pytest.fixture(scope="session")
def clients(cluster: Cluster) -> Cluster:
    """The cluster, with a database that clients can use. The lab is saved in this state."""
    cluster.wait_healthy()
    cluster.prepare_clients()
    if can_save(cluster.lab):
        cluster.save()
    return cluster


@pytest.fixture(scope="session")
def fault_log(cluster: Cluster, work: Path) -> FaultLog:
    """The log of all faults injected in this session."""
    log = FaultLog(work / "faults.json")
    FAULT_LOGS.append(log)
    cluster.after_restore.append(log.forget_rows)
    return log


@pytest.fixture
def healed(cluster: Cluster, request: pytest.FixtureRequest) -> Iterator[None]:
    """Undo all faults in the lab after the test, even if it failed in the middle of one.

    A failed test may leave anything behind, which would fail every later test. So the saved lab is restored, or
    else the cluster is recovered.
    """
    failures = request.session.testsfailed
    yield
    failed = request.session.testsfailed > failures
    if failed and cluster.can_restore():
        cluster.restore()
        return
    cluster.lab.heal()
    for server in cluster.servers() if cluster.stack.reset_command else ():
        server.ssh(cluster.stack.reset_command.format(server.name))
    if failed:
        cluster.recover()


def host_of(server: Server) -> Host:
    """Return testinfra's view of a node."""
    options = f"-o UserKnownHostsFile={server.directory / 'known_hosts'} -o IdentitiesOnly=yes"
    return testinfra.get_host(
        f"ssh://root@{server.addresses['management']}",
        ssh_identity_file=str(server.directory / "ssh" / "id_ed25519"),
        ssh_extra_args=options,
    )


@pytest.fixture
def hosts(cluster: Cluster) -> dict[str, Host]:
    """The database nodes as testinfra hosts."""
    return {server.name: host_of(server) for server in cluster.servers()}


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Print the outages that the faults caused."""
    for log in FAULT_LOGS:
        terminalreporter.section("faults: longest write outage, longest read outage, time until healthy")
        for line in log.table():
            terminalreporter.write_line(line)
