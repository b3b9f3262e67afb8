---
requires_ansible: ">=2.22.0"
# They only decide, and do so in the controller's own process.
plugin_routing:
  modules:
    _preflight_check:
      action_plugin: pgha.cluster.cluster_check
    _promotion_check:
      action_plugin: pgha.cluster.cluster_check
    _removal_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_access_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_add_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_backup_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_data_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_data_plan:
      action_plugin: pgha.cluster.cluster_check
    cluster_deploy_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_drill_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_drill_report:
      action_plugin: pgha.cluster.cluster_check
    cluster_reload_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_remove_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_rotation_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_split_brain_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_status:
      action_plugin: pgha.cluster.cluster_check
    cluster_upgrade_check:
      action_plugin: pgha.cluster.cluster_check
    cluster_verify_check:
      action_plugin: pgha.cluster.cluster_check
