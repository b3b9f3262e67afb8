---
removed_features:
  - >-
    The internal filters ``export_primitives``, ``exporter_port``, ``fence_delay``, ``fence_topology``, ``patroni_layout`` and
    ``safety_constraints`` are gone. Read ``pgha_config.ports`` for the exporters, and otherwise the key of the same name in ``pgha_config``.
  - >-
    The internal filters ``connection_strings``, ``discovered``, ``hba_bypasses``, ``observed``, ``since`` and ``status_query`` are gone. Use the
    JSON of the playbook ``status``.
  - >-
    The internal filters ``disks``, ``fence_files``, ``hba_name``, ``sized_settings`` and ``watchdog_wait`` and the internal module
    ``fence_credentials`` are gone. Use the roles that called them: ``stack_drbd``, ``fencing``, ``postgresql`` and ``stack_pacemaker``.
