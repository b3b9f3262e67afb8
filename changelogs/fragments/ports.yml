---
minor_changes:
  - >-
    Status, metrics and alerts judge each port of a proxy by a login and a query, with the new roles ``pgha_probe`` and ``pgha_probe_lookup``.
    The findings ``clients_not_served`` and ``port_full``, the metric ``pgha_client_ports_down`` and the alert ``PghaClientsNotServed`` are new.
breaking_changes:
  - >-
    The event ``proxy_down`` and the alert ``PghaProxyDown`` are now warnings, so that the reboot of one proxy host pages no one.
    Page on ``clients_not_served``, and install the new Prometheus rules for ``PghaClientsNotServed``.
bugfixes:
  - >-
    A proxy host gives up the VIP if one of its proxies hangs or cannot reach the primary, and another host works.
    A proxy that is stopped on all hosts no longer takes the VIP from the other proxies.
  - Logins through PgBouncer work after a declared database was dropped and restored.
  - >-
    A client that vanishes inside a transaction through Pgpool-II releases its locks after a minute instead of two hours.
    For that, the deploy sets ``net.ipv4.tcp_keepalive_*`` on the hosts of Pgpool-II.
