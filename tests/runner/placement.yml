---
# SPDX-License-Identifier: GPL-3.0-or-later
# The parts in which `make test-all` runs a test that applies to several. A key is the beginning of test ids below
# molecule/tests, and the longest one that matches counts. A test without a key runs in every part that it applies to.

# pgha-agent. What does not depend on the witness or on who moves the VIPs runs on one of its two stacks.
agent/test_connections.py: [keepalived]
agent/test_disk.py: [keepalived]
agent/test_faults.py::test_fault[agent-of-the-standby: [keepalived]
agent/test_faults.py::test_fault[primary-killed-on: [keepalived]
agent/test_faults.py::test_fault[standby-killed-on: [keepalived]
agent/test_faults.py::test_an_agent_killed_during_fencing: [keepalived]
agent/test_settings.py::test_alerts: [vote]
agent/test_settings.py::test_a_deploy_replaces: [keepalived]
agent/test_settings.py::test_clocks: [keepalived]
fencing/test_agent.py::test_no_node_is_promoted_before_fencing_succeeds[power-cut: [vote]
fencing/test_agent.py::test_no_node_is_promoted_before_fencing_succeeds[primary-frozen: [keepalived]

# Once for Pacemaker and once for pgha-agent.
deploy/test_daemons.py: [pacemaker, keepalived]
failover/test_faults.py::test_the_distribution: [pacemaker, keepalived, patroni]
failover/test_readers.py: [pacemaker, keepalived]
failover/test_stale_primary.py: [pacemaker, keepalived]
failover/test_stale_primary.py::test_a_crashed_primary: [pacemaker, pacemaker-trixie, keepalived]
fencing/test_action_off.py: [pacemaker, keepalived]
fencing/test_fence_test.py: [pacemaker, keepalived, drbd_operations]
fencing/test_levels.py: [pacemaker, keepalived]
rebuild/test_divergence.py::test_nodes_are_rewound_repeatedly: [pacemaker, keepalived]
rebuild/test_rewind.py: [pacemaker-trixie, vote]
settings/test_restarts.py::test_rolling_restart_applies_a_setting_and: [pacemaker, keepalived]
settings/test_user_settings.py: [pacemaker-trixie, vote]
switchover/test_streaming.py: [pacemaker, vote]
unattended/test_alerts.py: [unattended-pacemaker, unattended-vote]
unattended/test_health.py::test_failover_works_while_the_services: [unattended-pacemaker, unattended-keepalived]
unattended/test_health.py::test_pgha_pauses: [unattended-pacemaker, unattended-vote]
unattended/test_rejoin.py::test_after_an_accepted_loss: [unattended-pacemaker, unattended-keepalived]
unattended/test_rejoin.py::test_ten_power_cuts: [unattended-pacemaker, unattended-vote]
# The part proxy switches over ten times on pacemaker, too.
switchover/test_streaming.py::test_switchovers_in_a_row: [pacemaker-trixie, vote]

# The same code on every stack.
backups/test_backups.py::test_a_lost_repository: [backup-vote]
backups/test_backups.py::test_a_new_machine: [backup-vote]
backups/test_backups.py::test_a_tablespace: [backup-pacemaker]
backups/test_restore.py::test_a_restore_that_cannot_succeed: [backup-vote]
clients/test_on_the_nodes.py::test_a_switchover: [unattended-keepalived]
clients/test_rotation.py::test_the_users_own_certificates: [proxy]
deploy/test_drift.py: [keepalived]
deploy/test_first_deploy.py::test_a_package_installation: [keepalived]
deploy/test_first_deploy.py::test_an_initdb: [keepalived, drbd_operations]
deploy/test_secrets.py: [keepalived]
rebuild/test_divergence.py: [keepalived]
rebuild/test_full_disk.py: [keepalived]
settings/test_input_formats.py: [vote]
settings/test_invalid_settings.py: [vote]
settings/test_restarts.py: [vote]
unattended/test_drill.py::test_a_drill_measures: [unattended-keepalived]
unattended/test_drill.py::test_a_drill_needs: [unattended-keepalived]
unattended/test_drill.py::test_a_fault_undoes_itself: [unattended-keepalived]
unattended/test_health.py::test_failover_works_while_the_health: [unattended-keepalived]
unattended/test_rejoin.py: [unattended-keepalived]
# Pacemaker has every exporter that the other stacks have.
unattended/test_prometheus.py: [unattended-pacemaker]

# The stack's share of these, stopping and starting the cluster for a restore, is in test_a_dropped_table. On drbd a new
# server also lacks the device.
backups/test_restore.py::test_an_interrupted_restore: [backup-pacemaker]
backups/test_restore.py::test_new_servers: [backup-vote, backup-drbd]
# Patroni owns the archive settings.
backups/test_backups.py::test_the_deploy_leaves: [backup-vote, backup-patroni]
# The part proxy is pacemaker without a read VIP.
clients/test_on_the_nodes.py::test_the_read_vip: [unattended-keepalived, unattended-vote]

# The same on DRBD and on a shared disk, or on every stack with Corosync.
cluster/test_playbooks.py::test_deploy_in_check_mode: [pacemaker, keepalived, vote, drbd]
cluster/test_stopped_pacemaker.py: [drbd_operations]
settings/test_corosync.py: [pacemaker]
settings/test_disk_reload.py: [drbd_operations]
settings/test_disk_settings.py: [drbd_operations]
settings/test_tolerance.py: [pacemaker, keepalived, vote, drbd_operations]

# A journey proves these on the stacks that are left out.
backups/test_restore.py::test_a_dropped_table: [backup-pacemaker, backup-drbd, backup-patroni]
failover/test_faults.py::test_fault[primary's-power-cut]: [pacemaker, keepalived, vote, patroni, patroni-trixie]
switchover/test_disk.py: [shared_disk]
unattended/test_drill.py::test_a_drill_with_every_fault: [unattended-pacemaker, unattended-vote, drbd_operations]
unattended/test_rejoin.py::test_a_crashed_primary: [unattended-vote]

# Debian 13 repeats only what depends on its Pacemaker, resource agents or Patroni. pgha-agent runs there in the parts
# unattended-vote, routed and major_upgrade-vote.
deploy/test_bare_lab.py: [pacemaker]
deploy/test_first_deploy.py: [pacemaker, keepalived, vote, drbd_operations]
deploy/test_interrupted.py: [pacemaker, keepalived, vote, drbd_operations]
failover/test_node_attributes.py::test_a_removed_node: [pacemaker]
membership/test_add_remove.py: [pacemaker]
patroni/test_operations.py::test_a_drill: [patroni]
patroni/test_operations.py::test_a_node_is_added: [patroni]
patroni/test_operations.py::test_a_standby_is_cloned: [patroni]
patroni/test_zookeeper.py::test_the_loss_of_one_server: [patroni]
rebuild/test_admission.py: [pacemaker]
rebuild/test_after_promotion.py: [pacemaker]
