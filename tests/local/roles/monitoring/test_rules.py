# SPDX-License-Identifier: GPL-3.0-or-later
"""The alert rules, evaluated by promtool."""

import re

import yaml
from ansible_collections.pgha.cluster.tests.support.local.promtool import must_pass, needs_promtool
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

PATH = PROJECT / "roles/monitoring/files/pgha-rules.yml"
RULES = {one["alert"]: one for one in yaml.safe_load(PATH.read_text(encoding="utf-8"))["groups"][0]["rules"]}
FAILOVERS = 'pgha_events_total{kind="failover"}'
AVAILABLE, SIZE = (f'node_filesystem_{one}_bytes{{job="pgha-node"}}' for one in ("avail", "size"))
ARCHIVE, UP, EXPORTER = 'pg_stat_archiver_failed_count{job="pgha-postgres"}', 'up{job="pgha"}', 'up{job="pgha-node"}'
ONES = ("pgha_state_fresh", "pgha_manager_running", "pgha_quorum", "pgha_redundant", UP, EXPORTER)
ZEROS = ("pgha_paused", "pgha_fencing_failed", "pgha_rejoin_waiting", "pgha_replication_lag_bytes", FAILOVERS, ARCHIVE)
HEALTHY = {**dict.fromkeys(ONES, 1), **dict.fromkeys(ZEROS, 0), AVAILABLE: 5e10, SIZE: 1e11, "pgha_is_primary": 0}
# What differs on the primary and on the standby, and the alerts that then fire.
CASES = [
    ({}, {}, ""),
    ({"pgha_is_primary": 0}, {}, "PghaNoPrimary"),
    ({}, {"pgha_is_primary": 1}, "PghaTwoPrimaries"),
    ({UP: 0}, {UP: 0}, "PghaClusterUnreachable PghaNodeDown"),
    ({"pgha_redundant": 0}, {UP: 0, EXPORTER: 0}, "PghaNodeDown PghaNotRedundant"),
    ({}, {"pgha_state_fresh": 0}, "PghaStateStale"),
    ({}, {"pgha_manager_running": 0, "pgha_quorum": 0}, "PghaManagerDown"),
    ({}, {"pgha_quorum": 0}, "PghaNoQuorum"),
    ({FAILOVERS: "0+1"}, {}, "PghaFailover"),
    ({"pgha_fencing_failed": 1}, {}, "PghaFencingFailed"),
    ({}, {"pgha_rejoin_waiting": 1}, "PghaRejoinWaiting"),
    ({"pgha_paused": 1, "pgha_redundant": 0}, {}, "PghaMaintenanceLeftOn"),
    ({"pgha_replication_lag_bytes": 3e8}, {}, "PghaReplicationLag"),
    ({AVAILABLE: 1e9}, {}, "PghaDiskNearlyFull"),
    ({AVAILABLE: 1e11, SIZE: 1e13}, {}, ""),
    ({ARCHIVE: "0+1"}, {}, "PghaArchivingFailing"),
    ({EXPORTER: 0}, {}, "PghaExporterDown"),
    ({"pgha_backup_failed": 1, "pgha_backup_damaged": 1}, {}, "PghaBackupFailed PghaBackupDamaged"),
    ({"pgha_is_primary": 0, "pgha_source_streaming": 1}, {"pgha_source_streaming": 0}, "PghaSourceNotStreaming"),
    ({"pgha_source_lag_seconds": 400, "pgha_source_apply_delay_seconds": 0}, {}, "PghaStandbyClusterLagging"),
    ({"pgha_source_lag_seconds": 3700, "pgha_source_apply_delay_seconds": 3600}, {}, ""),
    ({"pgha_standby_cluster_nodes": 0}, {}, "PghaStandbyClusterAbsent"),
    ({"pgha_etcd_members_down": 1}, {}, "PghaEtcdMemberDown"),
    ({"pgha_disk_hung": 1, "pgha_disk_failing": 0, "pgha_process_stopped": 0}, {}, "PghaNodeSick"),
    ({"pgha_rehearsal_failed": 1}, {"pgha_transaction_id_age": 12e8}, "PghaRehearsalFailed PghaTransactionIdsLow"),
    ({"pgha_proxies_down": 2, "pgha_client_ports_down": 1}, {}, "PghaProxyDown PghaClientsNotServed"),
    ({"pgha_proxies_down": 2}, {"pgha_data_damaged": 1}, "PghaProxyDown PghaDataDamaged"),
    (
        {"pgha_certificate_expiry_seconds": 86400},
        {"pgha_replay_paused": 1},
        "PghaCertificateExpiring PghaReplayLagging",
    ),
    ({"pgha_certificate_expiry_seconds": 4e6, "pgha_replay_lag_seconds": 5}, {}, ""),
    ({"pgha_backup_repository_up": 0}, {}, "PghaRepositoryUnavailable"),
    ({"pgha_archive_lagging": 1, "pgha_archive_gap": 1}, {}, "PghaArchiveLagging PghaArchiveGap"),
    ({"pgha_backup_overdue": 1}, {"pgha_backup_verify_failed": 1}, "PghaBackupOverdue PghaBackupVerifyFailed"),
    ({"pgha_backup_repository_up": 1}, {"pgha_backup_overdue": 1, "pgha_backup_repository_up": 0}, ""),
]


def series(node, values):
    for name, value in (HEALTHY | values).items():
        labels = f'cluster="demo", node="{node}"'
        text = name.replace("}", f", {labels}}}") if "{" in name else f"{name}{{{labels}}}"
        yield {"series": text, "values": f"{value}x130" if isinstance(value, str) else f"{int(value)}+0x130"}


@needs_promtool
def test_each_fault_fires_exactly_its_alerts(tmp_path):
    tests = [
        {
            "name": alerts or "nothing",
            "interval": "1m",
            "input_series": [*series("n1", {"pgha_is_primary": 1} | primary), *series("n2", standby)],
            "promql_expr_test": [
                {
                    "expr": 'group by (alertname) (ALERTS{alertstate="firing"})',
                    "eval_time": "125m",
                    "exp_samples": [{"labels": f'{{alertname="{one}"}}', "value": 1} for one in alerts.split()],
                }
            ],
        }
        for primary, standby, alerts in CASES
    ]
    must_pass(tmp_path, rule_files=[str(PATH)], tests=tests)


def test_every_rule_has_a_case_and_links_to_a_runbook():
    assert {name for _primary, _standby, alerts in CASES for name in alerts.split()} == RULES.keys()
    for rule in RULES.values():
        assert (PROJECT / re.search(r"docs/runbooks/[^#]*", rule["annotations"]["runbook_url"])[0]).is_file()
