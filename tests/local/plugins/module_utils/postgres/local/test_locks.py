# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S11: a service that starts during a catalog lock gets no session, and must not take that for a hang."""

import contextlib
import math
import os
import signal
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.postgres_monitor import PostgresMonitor
from ansible_collections.pgha.cluster.plugins.module_utils.node import observer
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring.endpoints import respond
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.plan import Situation
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import service, snapshot
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local import locks, upstream_probe
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.sync_proof import SyncProofHolder
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY, STANDBY
from ansible_collections.pgha.cluster.tests.support.local.locks import catalogs_locked
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres

from tests.support.fakes.server import FakeRunner, Settings

PATIENCE = 0.3


@pytest.fixture(name="locked", scope="module")
def _locked():
    """A primary and a standby with a lock on pg_authid, and an earlier session on the standby."""
    with local_postgres() as primary:
        standby = primary.standby()
        with Session(**standby.login) as session, catalogs_locked(primary, "pg_authid", replayed_on=standby):
            yield SimpleNamespace(primary=primary, standby=standby, session=session)


def first_poll_of_agent(server):
    meanwhile = []

    def connect(**_options):
        meanwhile.append((monitor.local.late, monitor.polled))
        return Session(**server.login, patience=PATIENCE)

    node = (Settings(instance=server.instance), ("n1", "n2"), Processes(server.data), SyncProofHolder())
    monitor = PostgresMonitor(*node, runner=FakeRunner(), connect=connect, wake=lambda: None)
    monitor.run_once()
    assert (meanwhile, monitor.local.late, monitor.polled) == ([(True, False)], True, True)
    return monitor.local


def test_the_agent_counts_no_stall_unless_the_postmaster_hangs_too(locked, monkeypatch):
    assert [first_poll_of_agent(server).stalled_for for server in (locked.primary, locked.standby)] == [0, 0]
    monkeypatch.setattr(locks, "QUERY_SECONDS", PATIENCE)
    with contextlib.ExitStack() as undo:
        undo.callback(os.kill, pid := Processes(locked.primary.data).postmaster(), signal.SIGCONT)
        os.kill(pid, signal.SIGSTOP)
        assert first_poll_of_agent(locked.primary).stalled_for is None


@pytest.mark.parametrize(
    ("titles", "waits"),
    [
        (["postgres: n1: shop shop 10.0.0.5(41234) authentication waiting\0\0", "postgres: a b [local] startup"], True),
        (["postgres: n1: shop shop [local] startup", "postgres: n1: shop shop [local] UPDATE waiting"], False),
        pytest.param(["postgres: n1: shop shop [local] ", "postgres: n1: startup "], True, id="titles are off"),
    ],
)
def test_a_login_that_waits_for_no_lock_hangs(locked, titles, waits):
    processes = SimpleNamespace(all=lambda: range(len(titles)), title=titles.__getitem__)
    assert locks.logins_wait(processes, locked.primary.instance.socket) is waits


def test_a_standby_that_has_the_lock_too_does_not_count_the_wait_of_its_probe(locked, monkeypatch):
    monkeypatch.setattr(upstream_probe, "GAP_SECONDS", math.inf)
    now, hangs_for = [0.0], []

    def probe():
        now[0] += 60
        hangs_for.append(watch.observe(1))
        watch.look_for_lock(locked.session)
        hangs_for.append(watch.observe(1))

    watch = upstream_probe.UpstreamWatch(probe, 15, lambda: now[0])
    for now[0] in (0, 10):
        watch.observe(1)
    watch.worker.step()
    assert hangs_for == [70, 0]


@pytest.mark.parametrize(("role", "route"), [("primary", "/primary"), ("standby", "/replica?lag=1GB")])
def test_the_observer_closes_no_route(locked, tmp_path, monkeypatch, role, route):
    monkeypatch.setattr(service, "QUERY_SECONDS", PATIENCE)
    before, now = {"primary": PRIMARY, "standby": STANDBY}[role], [0.0]
    (tmp_path / "state.json").write_text(replace(before, valid_until=1).as_json())
    config = NodeConfig("demo", "n1", "pacemaker", instance=getattr(locked, role).instance)
    manager = SimpleNamespace(
        idle_seconds=5, directories=(), hint=int, is_quiet=bool, read=lambda **_how: (before.manager, Situation())
    )
    places = {"run_directory": tmp_path, "state_directory": tmp_path, "clock": lambda: now[0]}
    restarted = observer.Observer(config, manager, service.PostgresProbe(config, owner=""), None, **places)
    for now[0] in (0, 100):
        restarted.step()
        for name in ("manager", "service"):
            restarted.workers[name].step()
        restarted.step()
        assert respond("GET", route, snapshot.read(now[0], tmp_path / "state.json")).status == 200
