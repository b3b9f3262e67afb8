---
# SPDX-License-Identifier: GPL-3.0-or-later
# What `make test-changed` runs for a changed path. Every rule that matches counts, and `*` also matches `/`.
# Under `run`, a name with a slash is a directory or file below molecule/tests. Any other names jobs of `make test-plan`.
# Changed tests, scenarios and files of tests/support need no rule.

# What every cluster uses.
- paths:
    - ansible.cfg
    - galaxy.yml
    - meta/*
    - playbooks/*confirm.yml
    - playbooks/*discover.yml
    - playbooks/validate.yml
    - playbooks/*status.yml
    - playbooks/tasks/await_recovery.yml
    - playbooks/tasks/reach.yml
    - playbooks/tasks/remember_state.yml
    - playbooks/tasks/require_python.yml
    - "*/_resolve.*"
    - playbooks/tasks/find_primary.yml
    - playbooks/vars/cluster.yml
    - plugins/action/*
    - plugins/callback/*
    - plugins/filter/*.py
    - plugins/module_utils/__init__.py
    - plugins/module_utils/common/*
    - plugins/module_utils/runtime/*
    - plugins/module_utils/inventory/*
    - plugins/module_utils/model/*
    - plugins/module_utils/operations/*
    - plugins/module_utils/stacks/*
    - plugins/module_utils/status/*
    - plugins/modules/cluster_check.py
    - plugins/modules/cluster_status.py
    - plugins/modules/*_info.py
    - plugins/modules/warn.py
    - plugins/plugin_utils/*
    - roles/common/*
  run: [journey-minimal, journey-vote, cluster/]
- paths:
    - playbooks/deploy.yml
    - playbooks/set_up.yml
    - playbooks/private/*
    - plugins/*/deploy_record.py
    - plugins/*/node_code.py
    - plugins/*/place.py
    - plugins/modules/cluster_data_plan.py
    - plugins/modules/cluster_deploy_check.py
    - plugins/modules/daemon.py
    - plugins/modules/_pg_objects.py
    - plugins/modules/_pgdata.py
    - roles/host/*
    - roles/postgresql/*
  run: [journey-minimal, journey-release_upgrade, journey-older_upgrade, deploy/, upgrade/]

- paths: ["*/sickness*", plugins/module_utils/postgres/local/*, "*/node/state/ailments.py", "*/runtime/reserve.py"]
  run: [journey-sick_pacemaker, journey-sick_cloud]

- paths: ["*rehearsal*", "*limits.py", "*/own_roles.py", "*/node/repairs.py", plugins/modules/_primary_restart.py]
  run: [journey-changed_pacemaker, journey-changed_cloud]

# Stacks.
- paths: [roles/stack_pacemaker/*, "*/stacks/pacemaker*", plugins/module_utils/ocf/*, "plugins/modules/*pgsql_*", plugins/modules/crm_*]
  run: [journey-minimal, journey-three_nodes, pacemaker, pacemaker-trixie]
- paths: [roles/*pacemaker/*, plugins/module_utils/pacemaker/*]
  run: [journey-minimal, journey-drbd, pacemaker, pacemaker-trixie]
- paths: ["*corosync*", plugins/modules/q*_certificate.py, roles/vote_host/*]
  run: [journey-minimal, cluster/test_pacemaker.py, settings/test_corosync.py, witness/test_removal.py]
- paths: [plugins/module_utils/agent/*, "*/stacks/agent*", plugins/modules/agent_*, roles/*_agent/*]
  run: [journey-vote, keepalived, vote]
- paths: ["*keepalived*", "*vrrp*"]
  run: [journey-keepalived, agent/test_vrrp.py]
- paths: [roles/stack_vote/*, roles/vote_relay/*, plugins/module_utils/daemons/*]
  run: [journey-vote, vote, clients/test_routed.py]
- paths: ["*patroni*", roles/zookeeper/*]
  run: [journey-patroni, "patroni*"]
- paths: ["*/site/*", "*/site.py", "*/site_*", "*_site*", "*/standby_cluster.py", "*promot*.yml", "*/_promotion_check.py"]
  run: ["journey-sites*", journey-migration]
- paths: ["*/move/*", "*/model/move.py", "*/move_watch.py", "*/_move.py", "*/move.yml", "*_move.yml", "*_move_step.yml", playbooks/promote_cluster.yml]
  run: ["journey-move*"]
- paths: [playbooks/tasks/pooler_logins.yml, "*/pause_expiry.py"]
  run: [journey-major_upgrade, journey-ordinary_days]
- paths: ["*etcd*", "*/arbitration.py", "*/claims.py", inventories/*_cloud/*]
  run: [journey-cloud, journey-etcd_faults, journey-patroni_etcd]
- paths: ["*drbd*", plugins/module_utils/storage/*, plugins/modules/cluster_split_brain_*, "*/cluster_verify_*"]
  run: [journey-drbd, "drbd*", web]
- paths: ["*shared_disk*", plugins/module_utils/storage/*, roles/stack_drbd/*, inventories/lab_shared/*]
  run: [shared_disk, san]
- paths: ["*nfs*"]
  run: [nfs]

# Features and operations.
- paths: ["*fence*", "*fencing*"]
  run: [fencing/]
- paths: [roles/sbd/*, "*watchdog*"]
  run: ["watchdog*"]
- paths: [plugins/module_utils/postgres/*, plugins/modules/postgres_*]
  run: [journey-minimal, journey-vote, rebuild/, failover/test_stale_primary.py, switchover/test_streaming.py]
- paths: ["*rebuild*", plugins/modules/pg_basebackup.py, plugins/modules/pg_conninfo.py, plugins/modules/pg_standby*]
  run: [rebuild/, unattended/test_rejoin.py]
- paths: [plugins/module_utils/node/*, roles/common_node/*, "*rejoin*", "*maintenance*"]
  run: [journey-minimal, unattended/test_alerts.py, unattended/test_health.py, unattended/test_rejoin.py]
- paths: ["*monitoring*", plugins/module_utils/node/monitoring/metrics.py]
  run: [unattended/test_prometheus.py]
- paths: ["*drill*"]
  run: [unattended/test_drill.py]
- paths: ["*switchover*", plugins/module_utils/control/*, plugins/modules/pooler_pause.py]
  run: [switchover/]
- paths: ["*subscriptions*"]
  run: [unattended/test_rejoin.py]
- paths: [playbooks/failover.yml, "*failover_check*", "*force_promote*"]
  run: [failover/]
- paths: ["*add_standby*", "*remove_standby*", "*/cluster_add_*", "*/cluster_remove_*"]
  run: [membership/, patroni/test_operations.py]
- paths: ["*reload*", "*restart*", roles/postgresql/*, plugins/filter/config_files.py]
  run: [settings/]
- paths: ["*secrets*", "*rotation*", "*_identity*", "*/operations/identity.py", "*/stacks/installed.py"]
  run: [journey-release_upgrade, clients/test_rotation.py, deploy/test_secrets.py]
- paths: ["*prox*", "*pgbouncer*", "*pgpool*", "*clients*", "*application*", "*sizing*"]
  run: [journey-vote, clients/]
- paths: ["*backup*", "*pgbackrest*", "*restore*", "*stanza*"]
  run: [journey-vote, backups/]
- paths: [plugins/module_utils/backup/*, "*recover_data*", "*find_transactions*", "*_cluster_copy*"]
  run: [journey-deleted_data]
- paths: ["*access*", "*vitals*", "*/verify_data.yml", "*/cluster_data_check.py", "*/pg_verify.py"]
  run: [journey-ordinary_days]
- paths: [plugins/modules/pg_grant_check.py, plugins/modules/pg_locales.py]
  run: [clients/test_application.py]
- paths: ["*preflight*", "*support_*", "*removal*", "*remove_cluster*", "*reboot*", "*quorum_wait*", "*/require_votes.yml"]
  run: [journey-whole_life]
- paths: ["*upgrade*"]
  run: [journey-major_upgrade, major_upgrade/]

# Inventories, the lab, and what the tests share.
- paths: [inventories/example_minimal/*, inventories/example_pacemaker/*]
  run: [journey-minimal, journey-three_nodes]
- paths: [inventories/example_vote/*]
  run: [journey-vote]
- paths: [inventories/lab_*, molecule/conftest.py, molecule/shared/*, .config/molecule/*]
  run: [cluster/]
- paths: [inventories/lab_routed/*]
  run: [routed]
- paths: [inventories/lab_san/*]
  run: [san]
- paths: [playbooks/lab.yml, roles/lab/*, plugins/module_utils/lab/*, plugins/modules/lab_*, plugins/filter/lab.py]
  run: [lab, journey-minimal, journey-drbd, deploy/test_bare_lab.py]
- paths: [plugins/module_utils/migrations/*]
  run: [journey-pacemaker_upgrade, upgrade/]
