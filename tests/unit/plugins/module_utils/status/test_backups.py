# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and failover slots in the status and in the preconditions."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.backups import BackupState
from ansible_collections.pgha.cluster.plugins.module_utils.model.replication import ReplicationState, Slot
from ansible_collections.pgha.cluster.plugins.module_utils.operations import backup
from ansible_collections.pgha.cluster.plugins.module_utils.status import backups, settings, vitals
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import cluster_of, node_state

HEALTHY = BackupState(True, label="A", backup_age=10, oldest_age=10, queue_bytes=1, max_age=100, max_verified_age=500)


def pair(standby=None, primary=None, role="primary"):
    changes = {"n1": ("standby", standby), "n2": (role, primary)}
    return cluster_of(
        [
            replace(node_state(name, role, verified=True), backup=replace(HEALTHY, **change or {}))
            for name, (role, change) in changes.items()
        ]
    )


def codes(cluster):
    return [one.code.code for one in backups.findings(cluster)]


@pytest.mark.parametrize(
    ("target", "options"),
    [
        (Target(), "-e pgha_restore_to=latest"),
        (
            Target("time", "2026-01-31T11:59+01:00", 2),
            "-e pgha_restore_to=2026-01-31T11:59+01:00 -e pgha_restore_timeline=2",
        ),
        (Target("name", "before lunch"), """-e '{"pgha_restore_point": "before lunch"}'"""),
    ],
)
def test_the_first_advice_after_an_interrupted_restore_is_its_whole_command(target, options):
    status = assess(pair({"restoring": str(target), "restore_options": target.playbook_options()}))
    assert len(status.findings) > 1 and status.findings[0].action.endswith(f"restore.yml {options}")


def test_the_primary_reports_the_repository_and_the_latest_attempt_the_verification():
    failed, passed = {"verify_age": 50, "verify_error": "damage"}, {"verify_age": 5, "verified_age": 5}
    assert codes(pair({"error": "refused"})) == []
    assert codes(pair(primary={"error": "refused"})) == ["repository_unavailable"]
    assert codes(pair(failed)) == ["backup_verify_failed"]
    assert codes(pair(failed, passed)) == []
    assert codes(pair(primary={"oldest_age": 501})) == ["backup_not_verified"]
    assert codes(pair({"restoring": "LSN 0/1"})) == ["restore_incomplete"]
    assert backups.lines(pair(passed)) == ["backup: A, 10 s old; verified: 5 s ago; archive lag: 0 B"]
    assert backups.as_json(cluster_of([node_state("n1", "primary")])) is None


@pytest.mark.parametrize(
    ("state", "warned"), [(None, True), (HEALTHY, False), (replace(HEALTHY, gap="000000010000000000000007"), True)]
)
def test_unarchived_wal_of_a_former_primary_is_reported_unless_its_successor_archives_it(state, warned):
    former, primary = node_state("n1", "standby"), node_state("n2", "primary")
    former = replace(former, service=replace(former.service, unarchived=2))
    found = settings.findings(cluster_of([former, replace(primary, backup=state)]))
    assert ("wal_not_archived" in [one.code.code for one in found]) is warned


def test_the_node_of_a_restore():
    assert backup.restore_order(pair(), "n1") == backup.RestoreOrder("n2", bare=False)
    assert backup.restore_order(pair({"restoring": "LSN 0/1"}), "n2").node == "n1"
    empty = cluster_of([node_state(name, "none", "unknown") for name in ("n1", "n2")])
    assert backup.restore_order(empty, "n1") == backup.RestoreOrder("n1", bare=True)
    with pytest.raises(PghaError, match="n2 cannot be reached"):
        backup.restore_order(pair(role=""), "n1")


@pytest.mark.parametrize(
    ("failover", "copy", "said"),
    [
        (None, None, "would lose it"),
        (False, None, "failover = true"),
        (True, None, "has a copy yet"),
        (True, {"temporary": True}, "has a copy yet"),
        (True, {"lost": True}, "has a copy yet"),
        (True, {}, ""),
    ],
)
def test_a_slot_is_safe_only_with_a_usable_copy(failover, copy, said):
    slot = Slot("cdc", "logical", failover=failover)
    copies = () if copy is None else (replace(slot, synced=True, **copy),)
    nodes = [
        replace(node_state(name, role), replication=ReplicationState(slots=slots))
        for name, role, slots in (("n1", "primary", (slot,)), ("n2", "standby", copies))
    ]
    found = [one.message for one in settings.findings(cluster_of(nodes)) if "slot" in one.code.code]
    assert [one.endswith(said) for one in found] == [True] * bool(said)


@pytest.mark.parametrize(("change", "reported"), [({"backup_age": 101}, True), ({"error": "down"}, False)])
def test_failing_archiving_is_reported_unless_a_backup_finding_explains_it(change, reported):
    node = pair(primary=change).nodes[1]
    cluster = cluster_of([replace(node, service=replace(node.service, archive_backlog=3))])
    assert ("archiving_failing" in [one.code.code for one in vitals.data_directories(cluster)]) == reported


def test_the_node_that_has_verified_the_backup_may_be_the_one_that_is_down():
    both = pair(primary={"oldest_age": 501})
    alone = replace(both, nodes=(node_state("n1", ""), both.nodes[1]))
    assert "verified: never" in backups.lines(both)[0]
    assert "verified: unknown, because n1 could not be asked" in backups.lines(alone)[0]
    assert codes(alone) == []
