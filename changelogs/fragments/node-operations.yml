---
major_changes:
  - >-
    ``pgha failover`` and ``pgha rebuild`` do on a node what ``failover.yml`` and ``rebuild_standby.yml`` do, with the same refusals, on every
    stack. An incident needs no controller.
minor_changes:
  - >-
    A switchover, a failover and a rebuild run on the node and complete if the controller is lost. A node refuses a second operation meanwhile,
    from a playbook or from ``pgha``.
removed_features:
  - >-
    The commands ``pgha-agent pause``, ``pgha-agent resume``, ``pgha-agent switchover``, ``pgha-agent failover`` and ``pgha-agent forget`` are
    gone, with their options ``--peer-is-off``, ``--stop``, ``--standby`` and ``--timeout``. Write ``pgha`` for ``pgha-agent``; it has the first two options.
    ``pgha switchover`` and ``pgha failover`` check the preconditions of their
    playbooks and ask for confirmation, so add ``--yes`` in a script. On a cluster without fence devices, add ``--peer-is-off`` to ``pgha failover``.
  - >-
    The entry points ``switchover``, ``failover``, ``rebuild_standby``, ``restart_standby``, ``joined``, ``halt``, ``forget``, ``resolve`` and ``fence_test`` of
    the stack roles are gone. Import the playbook of the operation instead.
