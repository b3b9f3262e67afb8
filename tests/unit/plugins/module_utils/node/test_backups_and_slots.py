# SPDX-License-Identifier: GPL-3.0-or-later
"""The observer's part in backups and failover slots, and the choice of the node that verifies."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.backups import BackupState
from ansible_collections.pgha.cluster.plugins.module_utils.node import backup_cli
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring import backup_watch, metrics
from ansible_collections.pgha.cluster.plugins.module_utils.node.slots import maintain_failover_slots
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import (
    ManagerView,
    ServiceView,
    Snapshot,
    parse,
)

HEALTHY = BackupState(checked=True, label="A", backup_age=10, queue_bytes=2**32, max_age=100)


@pytest.mark.parametrize(
    ("change", "kind"),
    [
        ({"error": "refused"}, "repository_unavailable"),
        ({"lag_seconds": 301}, "archive_lagging"),
        ({"lag_bytes": 2**30 + 1}, "archive_lagging"),
        ({"gap": "missing"}, "archive_gap"),
        ({"backup_age": 101}, "backup_overdue"),
        ({"backup_age": None}, "backup_overdue"),
        ({"verify_error": "damage"}, "backup_verify_failed"),
    ],
)
def test_each_problem_is_reported_once_by_one_node_and_so_is_its_end(change, kind):
    reported, broken = [], replace(HEALTHY, **change)

    def kinds(state, memory, primary=True):
        return [one.kind.code for one in backup_watch.events(state, memory, "n1", primary=primary)]

    assert [kinds(one, reported) for one in (HEALTHY, broken, broken, HEALTHY)] == [[], [kind], [], ["backups_healthy"]]
    assert kinds(broken, [], primary=False) == [kind] * ("verify_error" in change)


def test_the_state_reaches_the_metrics():
    state = parse(Snapshot("main", "n1", "vote", backup=replace(HEALTHY, lag_bytes=2**31)).as_json())
    assert {"pgha_backup_age_seconds 10", "pgha_archive_lagging 1"} <= set(metrics.render(state).splitlines())
    assert "pgha_backup" not in metrics.render(Snapshot("main", "n1", "vote"))


@pytest.mark.parametrize(
    ("candidates", "standbys", "chosen"), [("n3 n2", True, "n2"), ("", True, "n1"), ("n2", False, "n1")]
)
def test_one_node_runs_the_scheduled_verification(candidates, standbys, chosen):
    view = ManagerView(primary="n1", candidates=candidates.split())
    states = [Snapshot("main", name, "vote", view) for name in ("n1", "n2", "n3")]
    assert [one.name for one in states if backup_cli.verifies(one, standbys=standbys)] == [chosen]


@pytest.mark.parametrize(
    ("names", "streaming", "slots"),
    [
        ('"n2"', ["n3", "n2"], "pgha_n2, pgha_n3"),
        ("", ["n2"], "pgha_n2"),
        ("", [], ""),
        # The synchronous standby may be taking over.
        ('"n2"', [], None),
        ("FIRST 1 (n2)", ["n3"], "pgha_n2, pgha_n3"),
        # A new primary, whose predecessor has no slot yet.
        ("ANY 1 (n3, n4)", ["n3"], "pgha_n2, pgha_n3"),
        # The lost one has left the quorum.
        ('"n3"', ["n3"], "pgha_n3"),
    ],
)
def test_logical_clients_wait_for_every_standby_that_could_take_over(tmp_path, names, streaming, slots):
    asked = []

    def ask(statement):
        asked.append(statement)
        return [(names, "pgha_n2", ["pgha_n2", "pgha_n3"])]

    service = ServiceView("primary", replicas=[{"name": one, "state": "streaming"} for one in streaming])
    maintain_failover_slots(ask, service, ["n1", "n2", "n3", "n4"], tmp_path)
    assert [one.read_text() for one in tmp_path.iterdir()] == [f"synchronized_standby_slots = '{slots}'\n"] * (
        slots is not None
    )
    assert ("SELECT pg_reload_conf()" in asked) == (slots not in (None, "pgha_n2"))


def test_with_patroni_logical_clients_wait_for_its_slots(tmp_path):
    service = ServiceView("primary", replicas=[{"name": "DB-2", "state": "streaming"}])
    maintain_failover_slots(lambda _sql: [('"DB-2"', "", ["db_2"])], service, ["db1", "DB-2"], tmp_path, patroni=True)
    assert [one.read_text() for one in tmp_path.iterdir()] == ["synchronized_standby_slots = 'db_2'\n"]
