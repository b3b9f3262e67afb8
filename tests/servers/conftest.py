# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures and markers of the server tests. See docs/testing.md."""

import os
import signal
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import create_ledgers
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.operations import releases
from ansible_collections.pgha.cluster.tests.support.servers.lab import PATIENCE
from ansible_collections.pgha.cluster.tests.support.servers.provision import on_a_lab
from ansible_collections.pgha.cluster.tests.support.servers.setups import SETUPS
from ansible_collections.pgha.cluster.tests.support.servers.snapshot import can_save

MARKERS = (
    "on(*setups, long=()): the set-ups that a test runs on; `make test` leaves it out on those in `long`",
    "before_deploy(order): runs on servers without a cluster, in ascending order",
    "setup(name): added to each test, for selection with -m",
    "long: added likewise",
)
FAULT_LOGS = []


def pytest_configure(config):
    for marker in MARKERS:
        config.addinivalue_line("markers", marker)
    # So that the labs are removed.
    signal.signal(signal.SIGTERM, signal.default_int_handler)


def pytest_generate_tests(metafunc):
    """Run a test once on each of its set-ups. A marker on the function overrides that of its module."""
    on = metafunc.definition.get_closest_marker("on")
    long = on.kwargs.get("long", ())
    assert {*on.args, *long} <= SETUPS.keys(), f"{metafunc.definition.nodeid} names an unknown set-up"
    parameters = [
        pytest.param(name, marks=[pytest.mark.setup(name=name), *([pytest.mark.long] if name in long else [])])
        for name in (*on.args, *long)
    ]
    metafunc.parametrize("setup", parameters, indirect=True, scope="session")


@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems(items):
    """Finish one set-up before the next, and otherwise keep the order of the files."""
    written = {item: number for number, item in enumerate(items)}
    yield

    def position(item):
        name, early = item.get_closest_marker("setup"), item.get_closest_marker("before_deploy")
        return name.kwargs["name"] if name else "", not early, early.kwargs.get("order", 0) if early else 0

    items.sort(key=lambda item: (*position(item), written[item]))


@pytest.fixture(scope="session", autouse=True)
def setup(request):
    """The set-up. PGHA_RELEASE gives it another Debian release."""
    chosen = SETUPS[request.param]
    example = replace(chosen.example, release=os.environ.get("PGHA_RELEASE") or chosen.example.release)
    with pytest.MonkeyPatch.context() as patch:
        # A timeout only ends a wait that is in vain. It is no measurement, so a busy machine may pass.
        patch.setenv(PATIENCE, os.environ.get(PATIENCE, "3" if example.has_machines else "2"))
        yield replace(chosen, example=example)


@pytest.fixture(scope="session")
def example(setup, tmp_path_factory):
    """Its example, which may be that of a release: an upgrade must need no edit."""
    if not setup.commit:
        return setup.example
    return replace(setup.example, tree=releases.export(setup.commit, tmp_path_factory.mktemp("release")))


@pytest.fixture(scope="session")
def cluster(example):
    """Empty servers, and the example inventory with their addresses."""
    with on_a_lab(example) as cluster:
        yield cluster


@pytest.fixture(scope="session")
def deployed(cluster, setup):
    """The cluster, for tests that leave it as they found it, if need be with the playbooks that status advises."""
    cluster.has_operator, cluster.commit_seconds = True, 0.01
    # Some tests put another inventory directory first.
    cluster.playbooks.variables["pgha_secrets_file"] = str(cluster.secrets_file)
    for server in cluster.servers() if setup.prepare else ():
        server.must(setup.prepare, timeout=300)
    cluster.playbooks.must("deploy")
    return cluster


@pytest.fixture(scope="session")
def clients(deployed):
    """That cluster, with a database for the writer and the observers. The lab is saved in this state."""
    deployed.wait_healthy()
    create_ledgers(deployed)
    if can_save(deployed.lab):
        deployed.save()
    return deployed


@pytest.fixture(scope="session")
def fault_log(cluster):
    """The log of all faults on this set-up."""
    log = FaultLog(cluster.work / "faults.json")
    FAULT_LOGS.append(log)
    cluster.after_restore.append(log.forget_rows)
    return log


@pytest.fixture
def healed(deployed, request):
    """Undo all faults in the lab after the test, even if it failed in the middle of one.

    A failed test may leave anything behind, which would fail every later test. So the saved lab is restored, or
    else the cluster is recovered.
    """
    failures = request.session.testsfailed
    yield
    failed = request.session.testsfailed > failures
    if failed and deployed.can_restore():
        deployed.restore()
        return
    deployed.lab.heal()
    for server in deployed.servers() if deployed.stack.reset_command else ():
        server.ssh(deployed.stack.reset_command.format(server.name))
    if failed:
        deployed.recover()


def pytest_terminal_summary(terminalreporter):
    for log in FAULT_LOGS:
        terminalreporter.section("longest write outage, longest read outage, time until redundant")
        for line in (*log.table(), f"The inventory and the logs are in {log.path.parent}"):
            terminalreporter.write_line(line)
