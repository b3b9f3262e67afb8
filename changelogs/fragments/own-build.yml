---
major_changes:
  - With ``postgresql_prefix``, the cluster runs your own build of PostgreSQL, and no server or client package is installed. Backups, minor updates and
    the major upgrade work as with the packages.
minor_changes:
  - The deploy adopts a server that was started with ``pg_ctl`` and has its configuration in the data directory. It moves that configuration to
    ``/etc/postgresql``. For an own build, ``remove_cluster.yml`` moves it back.
security_fixes:
  - The deploy made the parent of the data directory readable for all users, even if that was the home directory of ``postgres``. A directory that
    belongs to ``postgres`` now keeps its mode. If your data directory is in a private directory, check its mode with ``ls -ld``.
  - A node that was removed after a major upgrade kept a copy of its TLS key in ``/etc/pgha/postgresql-*.old``. Delete that directory on such a host.
bugfixes:
  - On ``pacemaker``, further directories in ``unix_socket_directories`` were ignored. They get their sockets at the next restart.
  - On ``pacemaker``, ``deploy.yml --check`` failed before the adoption of a running server.
  - If ``postgres`` is not a system user, the deploy sets ``RemoveIPC=no`` for ``systemd-logind``. A logout of that user deleted PostgreSQL's shared
    memory, and only the preflight said so.
  - On ``keepalived`` and ``vote``, and after ``remove_cluster.yml``, systemd ignored ``postgresql_config_directory`` and ``postgresql_bin_directory``
    when it started PostgreSQL.
