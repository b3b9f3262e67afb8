---
removed_features:
  - >-
    The former timing keys of pgha-agent are refused: ``fresh``, ``lonely``, ``silent``, ``lagging``, ``standby_drop``, ``offer``, ``ailing``,
    ``slow``, ``unreachable``, ``cut_off``, ``head_start``, ``stuck`` and ``tail``. Before you deploy, rename them in ``failover_agent_timing``
    to, in that order, ``message_max_age``, ``standby_timeout``, ``primary_timeout``, ``streaming_timeout``, ``sync_standby_timeout``,
    ``handover_timeout``, ``unhealthy_timeout``, ``slow_write_timeout``, ``client_network_timeout``, ``isolation_timeout``, ``fence_delay``,
    ``kill_timeout`` and ``final_wal_timeout``. The deploy writes these to ``agent.json``.
  - The option ``--only-read-it`` is gone. Use ``pgha-agent run --check-config``.
  - >-
    The entry points ``bare``, ``hand_over`` and ``no_cluster`` of the role postgresql are gone. Use ``empty_pgdata``, ``stop_service`` and
    ``disable_default_cluster``.
  - The entry point ``forget`` of the role fencing is gone. Use ``remove_credentials``.
  - >-
    The entry points ``hand`` of failover_agent, ``load`` and ``watch`` of stack_pacemaker, and ``server`` of stack_keepalived are gone. Use
    ``privileged_helper`` for the first, ``reload_pending`` for the second, and ``deploy`` for the others.
  - >-
    Internal playbooks, modules and filters may now change in any release, and those that the collection does not call are gone. Use the
    playbook ``validate`` for ``refuse``, ``status`` for ``discover``, and ``deploy`` for ``converge`` and ``set_up_clients``; ``confirm`` has
    no replacement. Use the playbook ``failover`` for the modules ``crm_claim`` and ``drbd_claim``. Status does the
    check of ``pgsql_agent_check``. The filters ``agent_timing``, ``authorities``, ``capabilities``, ``health_sources``, ``how_to_call``,
    ``node_ids``, ``own_tls``, ``poolers``, ``proxies``, ``proxy_access``, ``servers``, ``tls_names`` and ``topology`` are gone; read
    ``pgha_config``.
  - >-
    The module ``crm_attribute_workaround`` is gone, and the role pacemaker no longer wraps that tool. Only ``ocf:heartbeat:pgsql`` with
    replication needs the wrapper, and no stack runs that. An installed wrapper is harmless and stays. To remove it after the deploy, run
    ``mv /usr/sbin/crm_attribute.pgha-real /usr/sbin/crm_attribute`` and ``dpkg-divert --local --no-rename --remove /usr/sbin/crm_attribute``.
  - >-
    The targets ``make molecule``, ``make test-core``, ``make test-slice``, ``make test-changed``, ``make test-plan`` and ``make journey-<name>`` are gone.
    Use ``make test``, or ``make test-setups SETUPS=<name>``. Molecule has one short scenario per stack.
  - The inventories ``lab_nfs``, ``lab_proxy`` and ``lab_routed`` are gone. For a demo with proxies, run ``make demo PROXY=haproxy``.
