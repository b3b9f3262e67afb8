---
minor_changes:
  - >-
    Status, metrics and alerts judge the write and read VIPs and each port of a proxy by a login and a query, with the new roles ``pgha_probe`` and
    ``pgha_probe_lookup``.
    The findings ``clients_not_served``, ``port_full`` and ``login_slow``, the metric ``pgha_client_ports_down`` and the alert ``PghaClientsNotServed`` are new.
breaking_changes:
  - >-
    The event ``proxy_down`` and the alert ``PghaProxyDown`` are now warnings, so that the reboot of one proxy host pages no one.
    Page on ``clients_not_served``, and install the new Prometheus rules for ``PghaClientsNotServed``.
bugfixes:
  - >-
    A proxy host gives up the VIP if one of its proxies hangs or cannot reach the primary, and another host works. That also holds where Pacemaker
    moves the VIP.
    A proxy that is stopped on all hosts no longer takes the VIP from the other proxies.
  - >-
    A deploy reloads changed settings of Pgpool-II instead of restarting it. If PgBouncer or Pgpool-II cannot reload a setting, the deploy names it, and
    ``rolling_restart`` applies it. Only a new port or PgBouncer's change to session mode restarts a pooler in the deploy, with a warning.
  - HAProxy keeps the sessions of a node whose cluster manager does not answer, until another node reports as primary.
  - Logins through PgBouncer work after a declared database was dropped and restored.
  - >-
    A client that vanishes inside a transaction through Pgpool-II releases its locks after a minute instead of two hours.
    For that, the deploy sets ``net.ipv4.tcp_keepalive_*`` on the hosts of Pgpool-II.
