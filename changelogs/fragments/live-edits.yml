---
bugfixes:
  - >-
    Adding, changing or removing ``pgha_tls`` no longer blocks the logins through PgBouncer and Pgpool-II. ``deploy`` and ``reload`` make every host trust
    the new authority before a node presents its certificate.
  - >-
    A playbook stops when a host that it is changing becomes unreachable. It used to go on with the other groups of hosts, and could end with a status
    that found no node.
  - When a node cannot stream because it has missed a rotation of the passwords, the status advises a deploy instead of a rebuild.
  - On ``vote``, a deploy that restarts ``pgha-agent`` no longer disconnects the clients of the read VIP.
minor_changes:
  - "``rolling_restart`` creates the declared extensions that had to wait for their library, such as pg_cron."
breaking_changes:
  - >-
    A deploy no longer restarts Pgpool-II for a new certificate, because that disconnected its clients. It warns instead. After you have renewed ``pgha_tls``,
    run ``rolling_restart``, which then restarts only Pgpool-II.
