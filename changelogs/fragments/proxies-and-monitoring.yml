---
breaking_changes:
  - >-
    pgbouncer - session mode is the default on every Debian version, because in transaction mode one client's ``SET`` reaches others, and so one tenant could
    read another's rows. A deploy is refused while PgBouncer runs in transaction mode without being asked to. Set
    ``pgha_pgbouncer: {settings: {pool_mode: session}}``, with a ``default_pool_size`` (100) that covers your clients; or ``transaction``, if the
    application keeps no state in its session.
  - >-
    pgpool - reads go to the primary, because a standby can lack the session's own commit. To use the standbys, give a client an ``application_name`` that
    begins with ``standby-reads``, or set ``database_redirect_preference_list: ".*:standby"`` in ``pgha_pgpool.settings``. Such a session returns to the
    primary once it writes.
  - >-
    The exporters and ``/metrics`` answer only the cluster's hosts and ``pgha_monitors``, also without ``pgha_firewall``. List your Prometheus servers there
    before you deploy, even if they are in ``pgha_client_networks``. ``pgha_monitoring`` now needs a kernel with nftables.
  - >-
    A playbook fails if it leaves the cluster worse than it found it for 90 s, for example without a VIP, a standby or a port of a proxy.
    ``reload.yml`` and ``end_move.yml`` now end with the status too.
bugfixes:
  - >-
    On ``keepalived`` with proxy hosts, a second full deploy stopped keepalived on those hosts and so removed ``pgha_proxy_vip``. The next deploy with
    ``-e pgha_thorough=true`` restores it.
