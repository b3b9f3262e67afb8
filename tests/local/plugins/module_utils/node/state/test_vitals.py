# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates, proxies, space and damage: from the node to the alerts, the metrics and the status."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import job_state
from ansible_collections.pgha.cluster.plugins.module_utils.model.backups import BackupState
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import Vitals
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring import metrics
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import vitals
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.status import vitals as status
from ansible_collections.pgha.cluster.tests.support.fakes import node_states
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import cluster_of, node_state
from ansible_collections.pgha.cluster.tests.support.local import certificates


def codes(found):
    return [finding.code for finding in found.problems("n1")]


def test_the_first_certificate_of_a_file_to_expire_counts(tmp_path):
    (tmp_path / "pgha-ca.crt").write_text(certificates.issue("far", days=31).pem)
    config = NodeConfig("shop", "n1", "vote", instance=Instance(str(tmp_path), config_directory=str(tmp_path)))
    for days, expected in ((31, []), (29, [Code.CERTIFICATE_EXPIRING]), (-1, [Code.CERTIFICATE_EXPIRED])):
        (tmp_path / "pgha-server.crt").write_text(
            certificates.issue("a", days=99).pem + certificates.issue("b", days=days).pem
        )
        found = Vitals(**vitals.of_host(config, None))
        assert codes(found) == expected
    text = metrics.render(replace(node_states.PRIMARY, vitals=found))
    assert "\npgha_certificate_expiry_seconds -8" in text and "\npgha_data_free_bytes " in text


def test_a_problem_is_reported_once_if_it_lasts_and_so_is_its_end(monkeypatch):
    now, reported, host = [0.0], [], {}
    monkeypatch.setattr(vitals, "of_host", lambda _config, _checked: host)
    watch = vitals.Watch(NodeConfig("shop", "n1", "vote"), lambda: now[0])

    def poll(**found):
        host.clear()
        host.update(found)
        now[0] += vitals.INTERVAL_SECONDS
        watch.poll(None, primary=True)
        watch._thread.join()
        return [event.kind.code for event in watch.events(reported)]

    down, full = {"proxies": {"p": False}}, {"space": {"wal": {"bytes": 100, "free_bytes": 1}}}
    monkeypatch.setattr(vitals, "is_deploying", lambda _config: True)
    assert [poll(**down), poll(**down)] == [[], []], "the deploy has not installed it yet"
    monkeypatch.setattr(vitals, "is_deploying", lambda _config: False)
    assert [poll(proxies={"p": True}), poll(**full), poll(**down)] == [[], [], []]
    assert [poll(**down, **full), poll(**down, **full), poll(**down, **full)] == [
        ["proxy_down"],
        ["disk_nearly_full"],
        [],
    ]
    assert [poll(**full), poll(**full)] == [[], ["problem_ended"]]


def test_the_status_names_the_node_to_rebuild_and_the_rules_that_are_bypassed():
    damaged = replace(node_state("n2", "standby"), vitals=Vitals(checksum_failures=2))
    cluster = cluster_of([replace(node_state("n1", "primary"), vitals=Vitals(replay_seconds={"n2": 301})), damaged])
    cluster = replace(cluster, config=replace(cluster.config, hba_bypasses=("a rule",)))
    lag, damage, bypass = status.findings(cluster)
    assert (lag.code, damage.code, bypass.code) == (Code.REPLAY_LAGGING, Code.DATA_DAMAGED, Code.HBA_BYPASSED)
    assert damage.action.endswith("-e pgha_target=n2 -e pgha_rebuild=clone")


@pytest.mark.parametrize("unfinished", [False, True])
def test_a_port_that_fails_after_an_interrupted_deploy_needs_that_deploy(unfinished):
    primary = replace(node_state("n1", "primary"), vitals=Vitals(proxies={"PgBouncer on p1": False}))
    standby = replace(node_state("n2", "standby"), vitals=Vitals(deploy_unfinished=unfinished))
    (finding,) = status.findings(cluster_of([primary, standby]))
    assert finding.action.endswith("deploy.yml") == unfinished


@pytest.mark.parametrize(
    ("job", "expected"),
    [
        ({}, [Code.BACKUP_OVERDUE]),
        ({"at": 9990, "running": True}, []),
        ({"at": 5000, "running": True}, [Code.BACKUP_FAILED, Code.BACKUP_OVERDUE]),
        ({"at": 5000, "error": "no lock"}, [Code.BACKUP_FAILED, Code.BACKUP_OVERDUE]),
        ({"at": 1000.4, "error": "expire failed"}, [Code.BACKUP_FAILED, Code.BACKUP_OVERDUE]),
        ({"at": 500, "error": "before the latest backup"}, [Code.BACKUP_OVERDUE]),
    ],
)
def test_a_backup_that_advances_is_not_overdue(job, expected):
    state = BackupState(checked=True, backup_age=9000, max_age=10, **job_state.judge(job, 1000, 10000))
    assert [finding.code for finding in state.problems()] == expected


def test_a_deploy_is_in_progress_from_the_settings_to_its_record(tmp_path):
    config, settings = NodeConfig("shop", "n1", "vote"), tmp_path / "node.json"
    settings.touch()
    assert vitals.is_deploying(config, settings, tmp_path)
    (tmp_path / "pgha-deploy-shop.json").touch()
    assert not vitals.is_deploying(config, settings, tmp_path)
