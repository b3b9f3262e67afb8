---
security_fixes:
  - >-
    A new secrets file is encrypted if the run has a vault password. A plain one and its copy ``.<name>.previous`` are listed in a
    ``.gitignore`` beside them. Before, ``git add -A`` in a copied inventory added the key of the certificate authority and the backup key.
  - >-
    ``remove_standby`` and ``remove_cluster`` delete the cluster's passwords and keys from the hosts that they take out of service. After
    ``remove_cluster``, the primary and the repository host can still read the backups.
  - >-
    The certificates that the cluster issues to PgBouncer and Pgpool-II are valid only for a server. etcd, ZooKeeper, Patroni, pgBackRest
    and PostgreSQL accepted them from a client. The next deploy replaces them, and Pgpool-II presents its new one after ``rolling_restart``.
  - >-
    The passwords and the community of an SNMP fence device appear neither in the CIB nor on a command line.
breaking_changes:
  - >-
    When you remove ``pgha_backup`` or its ``second``, the deploy deletes that repository's key and credentials from the cluster's hosts. To
    read the repository, put the variable back and deploy.
  - >-
    The deploy changes the parameters of SNMP fence devices that have a password or a community. If status then reports them as not
    verified, repeat ``fence_check -e pgha_fence_test=<standby>`` for each node.
  - >-
    A deploy refuses to start DRBD on the public network, because DRBD does not encrypt. Add a ``replication`` network, or deploy once with
    ``-e pgha_accept=unencrypted_drbd``. A cluster that already replicates there deploys as before, with a warning.
  - >-
    A host that an earlier release has removed still has the cluster's secrets. Delete ``/etc/pgha*``, ``/etc/pgbackrest/conf.d``,
    ``/etc/corosync/authkey``, ``pgha-server.key`` and ``/var/lib/postgresql/.pgpass`` there, unless it still serves a cluster.
  - >-
    Check with ``git log --all -- '*secrets.yml*'`` whether a plain secrets file was committed. Git goes on tracking such a file, and its
    keys are known to whoever can read the repository. In a script, drop an ``ansible-vault encrypt`` of the secrets file that follows a
    deploy with a vault password: it fails, because the file is encrypted already.
  - >-
    Patroni's REST API needs a client certificate for reading too, because it shows the settings to anyone who can reach it. Point your own
    checks at the health endpoints on port 8008.
