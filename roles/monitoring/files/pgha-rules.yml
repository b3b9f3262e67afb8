---
# SPDX-License-Identifier: GPL-3.0-or-later
# Prometheus alert rules for any number of clusters. The scrape configuration adds the labels cluster and node.
groups:
  - name: pgha
    interval: 10s
    rules:
      - alert: PghaNoPrimary
        expr: sum by (cluster) (pgha_is_primary) == 0 unless count by (cluster) (pgha_source_streaming)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.cluster }} is the primary."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/failover.md
      - alert: PghaTwoPrimaries
        expr: sum by (cluster) (pgha_is_primary) > 1
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: "More than one node of {{ $labels.cluster }} is the primary."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/two_primaries.md
      - alert: PghaClusterUnreachable
        expr: max by (cluster) (up{job="pgha"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.cluster }} answers."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/both_servers_lost.md
      - alert: PghaNodeDown
        expr: up{job="pgha"} == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} does not answer."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md
      - alert: PghaStateStale
        expr: pgha_state_fresh == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "pgha-observer publishes no state on {{ $labels.node }} of {{ $labels.cluster }}."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md
      - alert: PghaManagerDown
        expr: pgha_manager_running == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The cluster manager does not answer on {{ $labels.node }} of {{ $labels.cluster }}."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md
      - alert: PghaNoQuorum
        expr: pgha_quorum == 0 and pgha_manager_running == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has no quorum."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/both_servers_lost.md
      - alert: PghaNotRedundant
        expr: pgha_redundant == 0 and pgha_is_primary == 1 and pgha_paused == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "No node could take over from {{ $labels.node }} in {{ $labels.cluster }}."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/rebuild_standby.md
      - alert: PghaFailover
        expr: increase(pgha_events_total{kind="failover"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} has failed over to {{ $labels.node }}."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md
      - alert: PghaFencingFailed
        expr: max by (cluster) (pgha_fencing_failed) == 1
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: "A lost node of {{ $labels.cluster }} cannot be fenced."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/fencing_failed.md
      - alert: PghaRejoinWaiting
        expr: pgha_rejoin_waiting == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} does not rejoin by itself."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/rebuild_standby.md
      - alert: PghaMaintenanceLeftOn
        expr: max by (cluster) (pgha_paused) == 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "Failover of {{ $labels.cluster }} has been paused for two hours."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md
      - alert: PghaReplicationLag
        expr: pgha_replication_lag_bytes > 268435456 and pgha_is_primary == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A standby of {{ $labels.cluster }} is more than 256 MB behind."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md
      - alert: PghaNodeSick
        expr: pgha_disk_hung + pgha_disk_failing + pgha_process_stopped > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has a hung or failing disk, or a suspended process."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/sick_node.md
      - alert: PghaRehearsalFailed
        expr: pgha_rehearsal_failed == 1
        labels: {severity: critical}
        annotations:
          summary: "A promotion, restart, reboot or rejoin of {{ $labels.node }} of {{ $labels.cluster }} would fail."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/rehearsal.md
      - alert: PghaTransactionIdsLow
        expr: pgha_transaction_id_age > 2^30
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} has used up half of its transaction IDs."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/rehearsal.md#transaction-ids-run-out
      - alert: PghaDiskNearlyFull
        expr: node_filesystem_avail_bytes{job="pgha-node", fstype!="tmpfs"} < 0.05 * node_filesystem_size_bytes < 10 * 2^30
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.node }} of {{ $labels.cluster }} is nearly full."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md
      - alert: PghaArchivingFailing
        expr: increase(pg_stat_archiver_failed_count{job="pgha-postgres"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "WAL archiving is failing on {{ $labels.node }} of {{ $labels.cluster }}."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md
      - alert: PghaRepositoryUnavailable
        expr: pgha_backup_repository_up == 0 and pgha_is_primary == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The backup repository of {{ $labels.cluster }} cannot be read."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaArchiveLagging
        expr: pgha_archive_lagging == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "WAL of {{ $labels.cluster }} is waiting for the archive, and may be dropped."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaArchiveGap
        expr: pgha_archive_gap == 1 and pgha_is_primary == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The latest backup of {{ $labels.cluster }} cannot be recovered to the present."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaBackupOverdue
        expr: pgha_backup_overdue == 1 and pgha_is_primary == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} has no recent backup."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaBackupVerifyFailed
        expr: pgha_backup_verify_failed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The verification of a backup of {{ $labels.cluster }} has failed."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaBackupFailed
        expr: pgha_backup_failed == 1 and pgha_is_primary == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The last backup of {{ $labels.cluster }} has failed."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaBackupDamaged
        expr: pgha_backup_damaged == 1 and pgha_is_primary == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The latest backup of {{ $labels.cluster }} has pages with bad checksums."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaDataDamaged
        expr: pgha_data_damaged == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has damaged data."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaReplayLagging
        expr: pgha_replay_paused == 1 or pgha_replay_lag_seconds > 300
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "WAL replay on a standby of {{ $labels.cluster }} is paused or far behind."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaCertificateExpiring
        expr: pgha_certificate_expiry_seconds < 30 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A certificate that {{ $labels.node }} of {{ $labels.cluster }} checks expires within 30 days."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaClientsNotServed
        expr: pgha_client_ports_down > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Clients of {{ $labels.cluster }} cannot log in and run a query through a VIP or a proxy."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaProxyDown
        expr: pgha_proxies_down > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A login and a query fail through a proxy of {{ $labels.cluster }}."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaEtcdMemberDown
        expr: pgha_etcd_members_down > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A member of the etcd of {{ $labels.cluster }} is down: the loss of another host would block failover."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md

      - alert: PghaSourceNotStreaming
        expr: pgha_source_streaming == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} of the standby cluster {{ $labels.cluster }} gets no WAL from its source."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/site_lost.md

      - alert: PghaStandbyClusterLagging
        expr: pgha_source_lag_seconds > pgha_source_apply_delay_seconds + 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} is {{ $value | humanizeDuration }} behind its source."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/site_lost.md

      - alert: PghaStandbyClusterAbsent
        expr: pgha_standby_cluster_nodes == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "No node of its standby cluster streams from {{ $labels.cluster }}."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/site_lost.md

      - alert: PghaExporterDown
        expr: up{job=~"pgha-.+"} == 0 unless on (cluster, node) up{job="pgha"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} does not answer on {{ $labels.node }} of {{ $labels.cluster }}."
          runbook_url: https://github.com/pgha/cluster/blob/main/docs/runbooks/status.md
