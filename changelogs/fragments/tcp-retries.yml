---
minor_changes:
  - host - sets ``net.ipv4.tcp_retries2`` to 8 on every host, or to 9 with a failure tolerance above 50 s. TCP then gives up on a dead peer after about 100 s or
    200 s. Run ``deploy.yml`` to apply it. To keep a value of your own, put it in ``host_sysctl``.
bugfixes:
  - backups - a primary that lost its power while it archived could keep the new primary from archiving to a repository host for 15 minutes.
    It is now about 100 s.
