---
removed_features:
  - >-
    The internal filters ``export_primitives``, ``exporter_port``, ``fence_topology``, ``patroni_layout`` and ``safety_constraints`` are gone.
    Read the keys of the same name in ``pgha_config``. The ports of the exporters are in ``pgha_config.ports``.
