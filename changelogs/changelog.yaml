---
ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: 'The first release. PostgreSQL high availability on Debian
        12 and 13 with four stacks: ``pacemaker``, ``keepalived``, ``vote`` and ``drbd``
        (a DRBD device or a shared disk). One playbook each for deploy, status, switchover,
        failover, rebuilding, adding and removing a standby, reload, rolling restart,
        fence checks, and DRBD verification and split brain. A local lab for the demo
        and the tests.'
    release_date: '2026-12-26'
  0.2.0:
    changes:
      breaking_changes:
        - A former primary now rejoins by itself. ``pgha_rejoin=manual`` keeps it
          stopped as before.
        - Every database node has health endpoints on port 8008 (``pgha_health_port``,
          ``pgha_monitors``) and the command ``pgha``.
        - Messages, logs and task names use standard PostgreSQL and Pacemaker terms.
          Scripts that match message text should use finding codes instead.
        - Scripts can no longer start PostgreSQL on ``pacemaker``, ``keepalived``
          and ``vote``. To start it by hand, put ``pgha-start-permit run`` before
          the command.
        - The collection declares ansible-core 2.19, the version that it is tested
          with.
        - '``pgha_failure_tolerance_seconds`` defaults to 5. On the stacks ``pacemaker``
          and ``drbd`` the outage after a power cut grows by about 4 s; set it to
          1 for the timing of 0.1.0.'
        - '``pgha_hooks`` works on every stack. Hooks receive new kinds of event,
          and every event has ``cluster``, ``node`` and ``severity``.'
        - fencing - a VM that Pacemaker fences now stays off. ``pgha-agent`` powers
          it on only if it was running. Set the option ``pcmk_reboot_action`` to ``reboot``
          for the earlier behaviour.
        - postgresql - entries of type ``local`` in ``postgresql_hba`` never matched.
          They apply now, to all but the cluster's own roles; review them before the
          next deploy.
      bugfixes:
        - A cluster of three or more nodes no longer gets the warning about a missing
          witness.
        - On the stack ``pacemaker``, a first deploy or ``failover.yml`` could end
          without a primary. Two monitors ran at once, and the resource agent marked
          the newest data as ``DISCONNECT``.
        - On the stack ``vote``, a VIP that is removed from the inventory or changed
          there no longer stays on its node.
        - The cluster's own sessions pin timeouts, isolation level, ``search_path``
          and the like. A serializable default took the standby down, and a ``statement_timeout``
          cancelled checkpoints.
        - '``postgresql_version`` may be a number without quotes.'
        - corosync - booleans in ``corosync_settings`` were written as ``True`` and
          ``False``.
        - corosync_apply - interface sections numbered by ``ringnumber`` were all
          read as link 0. Corosync 3 ignores that key, so the module warns of it,
          and ``corosync_settings`` writes it as ``linknumber``.
        - crm_config - ``tag t1:``, ``primitive id=a``, quoted words and continued
          lines are read as crmsh reads them.
        - deploy - refuses limits that leave no room for a database's replication
          slots, origins or prepared transactions, before it is stopped.
        - deploy - refuses settings that break replication or health checks, such
          as ``wal_receiver_status_interval = 0`` and ``promote_trigger_file``.
        - failover_agent - works with ``allow_alter_system = off``.
        - fencing - Pacemaker passed the node's name beside a device's ``plug`` or
          ``port``, and the order of the two decided which machine was fenced.
        - fencing - ``fencing-enabled`` and ``fencing-timeout`` of Pacemaker 3.0.2
          and later are read, and a deploy removes them where they override ours.
        - fencing - fencing a suspended VM resumed it, because most hypervisor agents
          report it as off.
        - fencing - of several plugs for one node in ``pcmk_host_map``, ``pgha-agent``
          switched only the first.
        - fencing - outside Pacemaker, a fence agent gave up on a request after 3
          s.
        - fencing - with a BMC as the first level and ``fence_scsi`` as the second,
          a node could be unable to use the second level after a reboot, because Pacemaker
          had unfenced it through the BMC alone.
        - interface_of - for an address with a label such as ``eth0:1`` the filter
          returned ``eth0_1`` and not the device.
        - lab - removing a lab succeeds on a host without podman. It is the first
          step of the server tests, which therefore failed on a new host.
        - pacemaker, drbd - after ten failed attempts, fencing is retried every minute
          instead of every 15 minutes.
        - pg_standby - a clone keeps a ``pg_wal`` that is a symbolic link or a mount
          point, and survives a stall longer than ``wal_sender_timeout``.
        - pgha-agent - A slow disk causes a failover after 30 s instead of 7.5 s.
        - pgha-agent - ``failover`` works when the peer knows of a newer term and
          is not primary.
        - pgha-agent - a primary that stopped because it was isolated no longer starts
          again before it hears from its peer. If the peer had taken over without
          a real power-off, it could accept local writes for a moment. If the peer
          stays away, run ``failover.yml``.
        - pgha-agent - a stale primary no longer takes the VIPs while it is being
          stopped.
        - pgha-agent - fencing no longer waits for a running power status query, which
          was slow with an unresponsive fence device.
        - pgha-agent - no longer keeps a replication connection, visible in ``pg_stat_replication``
          with the state ``startup``, when it happened to connect just as PostgreSQL
          finished starting.
        - pgha-agent - stopping PostgreSQL now also cancels a start that has no postmaster
          yet.
        - playbooks - results are readable under any callback, and an installed collection
          suggests playbooks by name, such as ``pgha.cluster.status``.
        - postgres_info - ``lsn`` is the end of the WAL, also on a restarted standby
          and on a server that has crashed.
        - postgresql - Backups and logical subscribers have a ``wal_sender_timeout``
          of 60 s instead of the standbys' short one.
        - postgresql - a password with a colon or a backslash was escaped wrongly
          in ``.pgpass``.
        - postgresql - lists, null, block scalars and small numbers in the settings
          were written in a form that PostgreSQL misread or refused.
        - rebuild_standby - the diverged WAL that a rewind keeps no longer includes
          recycled segments.
        - rebuild_standby, failover - crash recovery no longer fails with "could not
          create file, File exists" when the node crashed just after the rollback
          of a new unlogged table. The write probe of pgha-agent could cause that
          on a primary that froze and was then fenced.
        - stack_pacemaker - a ``restore_command`` in the settings takes effect.
        - stack_pacemaker - a stale primary that Pacemaker probes is stopped, and
          the real primary is no longer demoted.
        - stack_pacemaker, stack_drbd - One lost round of pings, or a reboot of the
          ping target, no longer moves the primary.
        - status - finds unsafe settings in every spelling, on every node, and when
          ``ALTER SYSTEM``, ``ALTER DATABASE`` or ``ALTER ROLE`` set them.
        - status, rebuild_standby - a zero-filled segment in ``pg_wal`` no longer
          hides the end of a stopped node's WAL.
        - switchover - no longer fails with "Pacemaker did not enter maintenance mode"
          when the CIB holds ``maintenance-mode=false``.
        - switchover - no longer times out waiting for the shutdown checkpoint when
          the standby's ``pg_wal`` holds a zero-filled segment.
        - switchover - replication clients that do not confirm, silent connections
          and a hanging archive command no longer delay it.
      major_changes:
        - A former primary now rewinds itself and rejoins after a failover, if it
          provably discards no acknowledged commit.
        - All timeouts derive from the new variable ``pgha_failure_tolerance_seconds``,
          default 5. A shorter stall no longer gets a node fenced.
        - On the stacks ``pacemaker``, ``keepalived`` and ``vote`` only the cluster
          manager can start PostgreSQL. A deploy puts that into effect without a restart.
        - The stack ``patroni`` runs Debian's Patroni on a ZooKeeper ensemble, under
          the same playbooks.
      minor_changes:
        - A manual with guides, runbooks and a generated reference. ``make docs``
          builds it as a site.
        - A new cluster gets memory, WAL and parallelism settings that are sized from
          its smallest node. An existing one changes only with ``pgha_sizing=always``.
        - A switchover pauses the PgBouncer instances in ``pgha_poolers`` on every
          stack.
        - On PostgreSQL 17 and later, logical slots with the option ``failover`` survive
          a switchover and a failover.
        - On the stack ``drbd``, ``pgha_service`` can be an NFS server with declared
          ``exports``.
        - Several role entry points have descriptive names, such as ``empty_pgdata``
          for ``bare``. The old names remain as aliases.
        - The controller's Python requirements are declared in ``meta/requirements.txt``
          and ``meta/execution-environment.yml``.
        - The filter ``session_options`` returns the ``PGOPTIONS`` of the cluster's
          own sessions.
        - The modules ``crm_attribute_mend``, ``crm_claim`` and ``drbd_claim`` are
          now ``crm_attribute_workaround``, ``crm_force_promote`` and ``drbd_force_promote``.
          The old names redirect to them.
        - The playbook ``rotate_secrets`` replaces the cluster's database passwords
          and server certificates without a failover.
        - The replication network, the read VIP and the replication VIP are optional.
          The stack ``vote`` works without any VIP, also across routed subnets.
        - The stdout callback ``pgha.cluster.summary`` prints phases, progress, changes,
          the result and each error once. It is the default in a clone; ``-v`` gives
          Ansible's usual output.
        - '``drill.yml`` injects faults, checks every acknowledged commit, and writes
          a JSON and an HTML report.'
        - '``maintenance.yml`` pauses and resumes failover.'
        - '``make bench-compare`` measures the same faults on every stack.'
        - '``pgha_backup`` sets up pgBackRest with a repository host, a shared directory
          or S3, with timers, findings, events and metrics. ``backup.yml`` takes a
          backup, and ``verify_backup.yml`` restores and checks the latest.'
        - '``pgha_databases`` and ``pgha_users`` declare the application''s databases,
          roles, extensions and privileges. A deploy ends with the connection strings,
          and saves the CA certificate beside the secrets file.'
        - '``pgha_haproxy``, ``pgha_pgbouncer`` and ``pgha_pgpool`` install these
          proxies, on the group ``pgha_proxy`` or on the nodes, optionally behind
          ``pgha_proxy_vip``.'
        - '``pgha_monitoring`` installs Prometheus exporters. ``monitoring_config.yml``
          writes a scrape configuration, alert rules and a dashboard.'
        - '``pgha_rebuild=backup`` builds a standby from the repository, with a delta
          restore.'
        - '``pgha_tls`` installs your own certificates, without the key of their authority.
          The controller needs ``cryptography`` 42 or later.'
        - '``pgha_watchdog`` adds watchdog fencing with ``sbd`` to the stacks ``pacemaker``
          and ``drbd``.'
        - '``restore.yml`` restores the cluster to a time, an LSN, a restore point
          or the latest state, also onto new servers.'
        - '``upgrade.yml`` upgrades PostgreSQL in place to a new major version, with
          the standbys.'
        - corosync - ``corosync_settings`` takes subsections and the section ``system``.
          Other unknown sections were dropped silently, and are refused now.
        - deploy - installs the collection's Python code on the nodes in ``/usr/lib/pgha/releases``
          and switches versions atomically.
        - deploy - no longer installs the Python start-up hook ``usercustomize.py``,
          and removes it from existing nodes. Playbooks take longer without it.
        - deploy - warns on a platform that no test covers, such as Ubuntu.
        - deploy, status - check the resource agent ``ocf:heartbeat:pgsql`` for the
          hooks that the collection relies on.
        - fencing - a device's ``off_seconds`` sets the fence delay of two nodes without
          a witness. It defaults to 15 s for all but IPMI and SCSI devices, and ``fence_check``
          reports a device that is too slow for it.
        - lab - ``server <name> unplug`` cuts the power of a node together with its
          BMC.
        - pgha-agent - Acts without waiting for the tolerance when the fence device
          reports a silent peer as off.
        - pgha-agent - the timing keys have descriptive names, such as ``standby_timeout``
          for ``lonely``, and ``--only-read-it`` is now ``--check-config``. The old
          names remain as aliases. The filter ``agent_timing`` converts the keys.
        - playbooks - every ``pgha_*`` variable and option takes ordinary spellings,
          such as booleans in strings, any case, a VIP with a prefix length, a dotted
          netmask, a scalar for a list, and null. An invalid boolean is refused and
          no longer read as true or false.
        - postgresql - ``database``, ``user`` and ``address`` in ``postgresql_hba``
          take lists, and ``options`` takes a mapping.
        - postgresql - ``postgresql_wal_directory`` puts the WAL on a disk of its
          own; ``pg_standby`` and ``pg_basebackup`` take ``wal_directory``.
        - status - ``pgha_status_html`` writes the status as an HTML page.
        - status - ``pgha_status_query`` selects a value from the status JSON with
          a JMESPath expression.
        - status - a new section and JSON key ``warnings`` names each replication
          slot that a failover would lose, and costly settings.
        - status - reports drift in the files, services and CIB settings that the
          safety rules depend on.
        - status - the new JSON key ``findings`` lists each problem and warning with
          a stable code, a severity and an action.
        - status, failover - name the node with the newest data, which is promoted
          without ``pgha_accept_loss``, or say that the nodes have diverged.
      release_summary: A former primary rejoins by itself, and every stack has health
        endpoints, alerts, metrics and a failover drill. The deploy sets up databases,
        proxies and pgBackRest backups. Point-in-time restore, major upgrades, the
        stack ``patroni`` and an NFS server on ``drbd`` are new. A cluster of 0.1.0
        is upgraded by a deploy under load; read "Breaking Changes" first.
    fragments:
      - 0.2.0.yml
      - agent-fencing.yml
      - agent-wal-sender.yml
      - backups.yml
      - clients.yml
      - crash-recovery.yml
      - failure-tolerance.yml
      - fence-agents.yml
      - finding-codes.yml
      - isolated-primary.yml
      - lab-removal.yml
      - manual.yml
      - monitor-lock.yml
      - ordinary-input.yml
      - packaging.yml
      - patroni-and-nfs.yml
      - renamed-names.yml
      - scsi-agent-files.yml
      - stale-primary.yml
      - status-query.yml
      - summary-callback.yml
      - switchover-after-maintenance.yml
      - switchover-zero-filled-segment.yml
      - unattended.yml
      - untested-platforms.yml
      - user-settings.yml
      - versioned-install.yml
    modules:
      - description: Read the memory, cores and disk size of a node, and its sized
          settings
        name: capacity_info
        namespace: ''
      - description: Choose the node for a backup, a verification or a restore
        name: cluster_backup_check
        namespace: ''
      - description: Check whether a failover drill may run, and choose its faults
        name: cluster_drill_check
        namespace: ''
      - description: Judge a failover drill, and write its JSON and HTML reports
        name: cluster_drill_report
        namespace: ''
      - description: Check whether the cluster's secrets may be rotated
        name: cluster_rotation_check
        namespace: ''
      - description: Plan a major upgrade of PostgreSQL
        name: cluster_upgrade_check
        namespace: ''
      - description: Create or drop the scratch database of a drill
        name: drill_database
        namespace: ''
      - description: Kill PostgreSQL or stall a node, for a drill
        name: drill_fault
        namespace: ''
      - description: Write to a cluster during a drill, and check every acknowledged
          commit
        name: drill_traffic
        namespace: ''
      - description: Wait until a node has recovered from a fault of a drill
        name: drill_wait
        namespace: ''
      - description: Pause or resume automatic failover
        name: maintenance_mode
        namespace: ''
      - description: Install this collection's Python programs on a node
        name: node_code
        namespace: ''
      - description: Set keys of Patroni's dynamic configuration
        name: patroni_config
        namespace: ''
      - description: Wait until this Patroni member has a role
        name: patroni_wait
        namespace: ''
      - description: Change options in the primary\_conninfo of a running standby
        name: pg_conninfo
        namespace: ''
      - description: Run one step of a major upgrade on a node
        name: pg_upgrade
        namespace: ''
      - description: Take, verify or recover a backup, with progress
        name: pgbackrest_job
        namespace: ''
      - description: Plan a restore, and swap the recovered copy in
        name: pgbackrest_restore
        namespace: ''
      - description: Create or upgrade the stanza of a cluster
        name: pgbackrest_stanza
        namespace: ''
      - description: Check the resource agent ocf:heartbeat:pgsql for the hooks that
          this collection relies on
        name: pgsql_agent_check
        namespace: ''
      - description: Pause PgBouncer around a switchover
        name: pooler_pause
        namespace: ''
      - description: Prevent PostgreSQL from starting without the start permit
        name: postgres_start_guard
        namespace: ''
      - description: Keep the automatic rejoin away from a node that a playbook rebuilds
        name: rejoin_hold
        namespace: ''
      - description: Replace the passwords in the secrets file
        name: secrets_rotation
        namespace: ''
      - description: Emits an Ansible warning
        name: warn
        namespace: ''
      - description: Read the state of sbd and its watchdog
        name: watchdog_info
        namespace: ''
    objects:
      role:
        - description: Create an application's roles and databases
          name: application
          namespace: null
        - description: Internal. Package and platform tasks that all roles share
          name: common
          namespace: null
        - description: Internal. The tasks that the keepalived and vote stacks share
          name: common_agent
          namespace: null
        - description: Internal. The services that run on the database nodes of every
            stack
          name: common_node
          namespace: null
        - description: Internal. The tasks that the pacemaker and drbd stacks share
          name: common_pacemaker
          namespace: null
        - description: Shared tasks of the proxy roles
          name: common_proxy
          namespace: null
        - description: Route PostgreSQL sessions by the health endpoints
          name: haproxy
          namespace: null
        - description: Prometheus exporters, alert rules and a Grafana dashboard for
            a cluster
          name: monitoring
          namespace: null
        - description: Install and configure Patroni for an existing data directory
          name: patroni
          namespace: null
        - description: Backups and WAL archiving with pgBackRest
          name: pgbackrest
          namespace: null
        - description: Pool connections to the primary
          name: pgbouncer
          namespace: null
        - description: Split reads from writes on one port
          name: pgpool
          namespace: null
        - description: Watchdog fencing with diskless sbd
          name: sbd
          namespace: null
        - description: PostgreSQL managed by Patroni on ZooKeeper
          name: stack_patroni
          namespace: null
        - description: Run one server of a ZooKeeper ensemble
          name: zookeeper
          namespace: null
    plugins:
      callback:
        - description: Show phases, progress, changes, results and errors
          name: summary
          namespace: null
      filter:
        - description: Convert the timing keys of pgha\-agent to their stored names
          name: agent_timing
          namespace: null
        - description: Return the authorities of the hosts' own certificates
          name: authorities
          namespace: null
        - description: Derive the configuration of pgBackRest for one host
          name: backup_layout
          namespace: null
        - description: Return what a stack can do
          name: capabilities
          namespace: null
        - description: Return the URIs with which clients connect
          name: connection_strings
          namespace: null
        - description: Serialise settings for corosync.conf
          name: corosync_sections
          namespace: null
        - description: Join an address and a port
          name: endpoint
          namespace: null
        - description: Return the Pacemaker resources for NFS exports
          name: export_primitives
          namespace: null
        - description: Return the port of a Prometheus exporter
          name: exporter_port
          namespace: null
        - description: Return the fence delay that lets the primary win a fence race
          name: fence_delay
          namespace: null
        - description: Serialise entries for pg\_hba.conf
          name: hba_entries
          namespace: null
        - description: Quote a name for pg\_hba.conf or pg\_ident.conf
          name: hba_name
          namespace: null
        - description: Return the addresses that may use the health endpoints
          name: health_sources
          namespace: null
        - description: Return the canonical form of a variable of this collection
          name: normalise
          namespace: null
        - description: Read and check a user's certificate
          name: own_tls
          namespace: null
        - description: Return where Patroni and ZooKeeper listen
          name: patroni_layout
          namespace: null
        - description: Return Patroni's dynamic configuration
          name: patroni_settings
          namespace: null
        - description: Serialise passwords for .pgpass
          name: pgpass
          namespace: null
        - description: Return Pgpool\-II's password file
          name: pool_passwd
          namespace: null
        - description: Return the PgBouncer instances that a switchover pauses
          name: poolers
          namespace: null
        - description: Serialise settings for postgresql.conf
          name: postgresql_conf
          namespace: null
        - description: Return which proxies run where
          name: proxies
          namespace: null
        - description: Return the PGOPTIONS that pin the settings of the cluster's
            own sessions
          name: session_options
          namespace: null
        - description: Size PostgreSQL's settings from the smallest node
          name: sized_settings
          namespace: null
        - description: Select a value from the status JSON
          name: status_query
          namespace: null
        - description: Derive a node's timeouts from the failure tolerance
          name: timeouts
          namespace: null
        - description: Return how long Pacemaker must wait for the watchdog of a lost
            node
          name: watchdog_wait
          namespace: null
    release_date: '2026-12-30'
  0.3.0:
    changes:
      breaking_changes:
        - If 0.2.0 has run a major upgrade of a cluster with subscriptions, background
          workers or tablespaces, its standbys may be damaged. Follow the entries
          "rewind" and "upgrade" under "Bugfixes".
        - backups - WAL is archived asynchronously, and ``archive_queue_max`` defaults
          to ``auto``, half of what the disk could hold.
        - pacemaker - the deploy replaces the resource agent. Run it on a healthy
          cluster, and run it again at once if it is interrupted.
        - pgbouncer - the owner of a database can restore its own dump. The function
          ``pgha_proxy.verifier`` is now ``information_schema.pgha_verifier``. A dump
          from before the upgrade still has the schema ``pgha_proxy``; its owner restores
          it with ``pg_restore -N pgha_proxy``.
      bugfixes:
        - A rewind fetches the WAL of the last common checkpoint if the old primary
          has removed it, and keeps it if the new primary has.
        - A rewind no longer ends in "After pg_rewind the WAL ... is missing" and
          a full clone when the primary is busy.
        - On ``pacemaker`` and ``patroni``, the slots for the other nodes are created
          before a promotion, so that they retain the WAL of the divergence point.
        - The automatic rejoin waits for disk space for the primary's WAL, instead
          of failing in the middle of ``pg_rewind``.
        - The warnings of pgBackRest, ``pg_basebackup``, ``pg_rewind`` and ``pg_upgrade``
          are shown.
        - With ``pgha_backup``, the status no longer warns of a former primary's unarchived
          WAL files (``wal_not_archived``) unless the archive has a gap. The new primary
          archives them.
        - backups - bad page checksums are reported, and keep the last clean backup
          from expiring. A paused standby, a call of pgBackRest by root, or new certificates
          no longer fail a backup, and event triggers or prepared transactions no
          longer fail its verification.
        - backups - creating or upgrading the stanza failed with ``unable to acquire
          lock`` if PostgreSQL tried to archive at that moment. It now waits for the
          lock.
        - backups - when the primary lost its power while it archived to a repository
          host, its lock there kept the new primary from archiving for half an hour.
          The lock now ends after 30 s.
        - corosync - with three or more nodes, a lost node was detected only after
          2.2 times the failure tolerance.
        - deploy - ``needrestart`` no longer restarts the proxies, the witness or
          ZooKeeper.
        - deploy - a host with a Python older than 3.11 is refused before anything
          is changed.
        - deploy - with PGDG, the repository host and the proxy hosts use it too,
          so that pgBackRest has the same version everywhere.
        - example inventories - each now has the file for its passwords, so a deploy
          no longer ends in an undefined ``vault_*`` variable.
        - haproxy - lag and a fault of ``pgha-observer`` or ``pgha-health`` no longer
          close sessions. Sessions from before a reload are closed with their node.
          Pgpool-II restarts on one host at a time.
        - inventory - a variable that refers to an undefined one is refused, and no
          longer gets its default. Schedules that systemd rejects, an encoding without
          its locale, unquoted S3 keys and oversized pools are understood, refused
          or warned of. A grant on a missing object only warns.
        - lab - on a node with its own kernel, a process that used more than 256 MB
          could end with a segmentation fault. The role now raises ``vm.max_map_count``
          on the host until its next boot.
        - pacemaker - ``rebuild_standby.yml`` and ``add_standby.yml`` could end before
          the standby was synchronous.
        - pacemaker - a backend that outlived its postmaster kept the node from rejoining,
          and so did ``ALTER SYSTEM SET recovery_target_timeline``.
        - pacemaker - a node that had rebooted before a slow fence device reported
          its success stayed out of the cluster.
        - pacemaker - a reload on an isolated primary could release commits that its
          successor lacked.
        - pacemaker - clients that took every connection slot left the cluster without
          a primary.
        - pacemaker - the automatic rejoin waits until the new primary has its VIP,
          so its first attempt no longer fails for that reason.
        - pacemaker - with ping targets, a primary that was promoted within seconds
          of its boot lost its role to the standby.
        - pacemaker, drbd - ``pgha-recall`` took up to 10 s to notice lost node attributes,
          so a short stall of the standby could restart the primary.
        - pacemaker, drbd - a node that was lost within seconds after the other had
          started Pacemaker counted as stopped, and was not fenced.
        - pg_standby, pg_basebackup - a running standby of a busy primary is no longer
          taken for diverged.
        - rebuild_standby, add_standby - wait for as long as the standby catches up,
          instead of failing after three or five minutes.
        - restore - each file system is budgeted and watched, and a mistyped restore
          point costs one attempt.
        - rewind - a refused connection or an unreadable file no longer forces a clone,
          and a server log in the data directory is kept.
        - rewind - after a major upgrade with a tablespace, a rewind could silently
          overwrite live tables with stale data. If 0.2.0 has upgraded such a cluster,
          delete the old version's ``PG_<version>_*`` in each tablespace on every
          node, and clone each standby that was rewound since. If such a node has
          been the primary since, check its data against a restored backup.
        - rewind - it no longer deletes the moved-aside copy of a tablespace, or adds
          that of the primary. Patroni's own automatic rewind still deletes such a
          copy.
        - status - a ``pacemaker`` cluster without a replication VIP, such as that
          of ``example_minimal``, is no longer reported as ``DEGRADED`` with missing
          constraints, and its drill is no longer refused.
        - status - after an interrupted major upgrade, it advises to run the upgrade
          again, and no longer to end maintenance mode.
        - upgrade - a subscription or another background worker could write on the
          primary while ``pg_upgrade`` ran, which left the standbys with missing rows
          and damaged tables. If 0.2.0 has upgraded a cluster with such a worker,
          run ``pg_amcheck`` on every node, and clone each standby with ``rebuild_standby.yml
          -e pgha_rebuild=clone``. If the primary has changed since, compare its data
          with the source first.
        - upgrade - from before PostgreSQL 17, subscriptions lose their list of tables
          and discard changes once they are enabled. The upgrade is now refused without
          ``pgha_accept=subscription_reset``, and names the steps that restore them.
        - upgrade - it tries each node's settings with the new version first, works
          with more tables than locks, and analyses partitioned tables.
        - upgrade - on ``vote`` and ``keepalived``, systemd could stop the server
          that ``pg_upgrade`` had just started on a busy node, so the upgrade failed
          and was rolled back.
      major_changes:
        - With ``pgha_etcd``, the stack ``vote`` fails over in ``sync`` mode without
          fence devices, or when a fence device does not answer. See ``inventories/example_cloud``.
          A deploy turns it on or off on a running cluster.
        - '``pgha_standby_of`` makes a cluster a standby cluster of another cluster
          of this collection, of any PostgreSQL of the same major version, or of a
          pgBackRest repository. ``promote_cluster.yml`` promotes it, as planned and
          without a lost commit, or after the loss of a site. A source with ``pgha_standby_cluster``
          then follows it, so the same playbook leads back.'
        - pacemaker - ``ocf:pgha:pgsql`` is a resource agent of our own, and no longer
          wraps ``ocf:heartbeat:pgsql``. A deploy migrates a running cluster without
          a restart. Until then ``switchover.yml`` refuses it.
      minor_changes:
        - A new ``patroni`` cluster on Debian 13 can use etcd in place of ZooKeeper
          (``pgha_etcd``).
        - The drill has the faults ``isolate_standby`` and ``isolate_primary`` for
          clusters with etcd.
        - The services on the nodes have systemd watchdogs.
        - The status JSON has the key ``standby_cluster``, and there are findings,
          events, metrics and alerts for a standby cluster's lag.
        - With ``pgha_backup``, a node takes the WAL that the primary has removed
          from the backup repository, and needs no clone. The new service ``pgha-catch-up``
          does this on a running standby, without ``restore_command``.
        - deploy - ``pgha_packages`` installs extension packages on every node, and
          the status reports packages that differ.
        - deploy - it knows the packages of Ubuntu 24.04 and those of ``fence_virsh``,
          and can use a mirror of PGDG. Ubuntu and PGDG remain untested.
        - deploy - it prints connection strings for JDBC and asyncpg too, generates
          the locales of ``pgha_databases``, accepts host names with dots and capitals,
          and adds ``postgresql_tls_names`` to the certificates.
        - deploy - it runs only the phases whose variables or files have changed.
        - pacemaker - ``pgha_failover_priority`` chooses the successor of the primary,
          or excludes a node.
        - pacemaker - ``pgha_replication_mode`` may be ``strict``.
        - pacemaker - a primary that ran without a standby resumes by itself after
          a power cut.
        - pacemaker - standbys stream from the primary's own address, over the replication
          network if there is one.
        - pacemaker - the default of ``stack_pacemaker_monitor_seconds`` is 10. A
          crash is still reported at once.
        - pacemaker - with three or more nodes, commits wait for a quorum of the standbys,
          whose data status is ``STREAMING|QUORUM``. Such a cluster also fails over
          in ``async`` mode.
        - patroni role - ``patroni_promotion_slots`` names replication slots that
          a member creates before its promotion.
        - pg_standby - the option ``wal_of`` counts the WAL in a cluster's backup
          repository as available.
        - preflight - a new playbook reports every obstacle to a deploy at once, and
          changes nothing.
        - rebuild_standby, backup - a clone or a backup goes on after a lost connection,
          and the next run takes it over.
        - remove_cluster - a new playbook leaves the primary as a plain PostgreSQL.
          It refuses the stack ``drbd``.
        - restore - on an installed cluster it no longer ends with a whole deploy,
          so it does not apply other changes of the inventory.
        - rolling_restart - ``pgha_restart=os_updates`` and ``reboot`` update and
          reboot all hosts, one at a time.
        - status - the finding ``connections_exhausted`` names a node on which not
          even a superuser can connect.
        - status, metrics and alerts - they cover the proxies, WAL replay, certificate
          expiry, free space, checksum failures and a failed backup. The status also
          names files that would block a rewind.
        - support_bundle - a new playbook collects the status, the configuration and
          one timeline of all logs, with secrets masked.
        - validate - the new name of ``refuse.yml``, which keeps working.
        - verify_data - a new playbook checks page checksums and structure on every
          node of a running cluster, and names the node to rebuild. A switchover to
          a node with known damage needs ``pgha_accept=data_damaged``.
      release_summary: A standby cluster survives the loss of a site, and moves a
        database in from any PostgreSQL. The stack ``pacemaker`` has its own resource
        agent, and ``vote`` can fail over with etcd in place of fence devices. Playbooks
        for preflight, data verification, a support bundle and removal are new. A
        major upgrade by 0.2.0 could damage the standbys; the bugfixes below say how
        to check them. A cluster of 0.1.0 or 0.2.0 is upgraded by a deploy under load;
        read "Breaking Changes" and "Security Fixes" first.
      security_fixes:
        - pgbouncer - before version 1.21, a client could get the result of another
          client's prepared statement. New clusters now use session mode there. One
          in transaction mode keeps it, and such clients get an error; set ``pool_mode``
          to ``session`` for them.
        - pgha_users - ``attributes`` and ``member_of`` are complete lists if they
          are given, so a deploy revokes what they lack; ``keep_unlisted`` prevents
          that. ``PUBLIC`` can lose privileges, and a revoke without effect warns.
          A mistyped entry no longer loses or prints its password.
        - proxies - they ignored ``postgresql_hba``, and ``reload`` did not update
          them. A new rule that a proxy cannot enforce is refused without ``pgha_accept_hba_bypass``,
          and the status reports an existing one.
    fragments:
      - 0.3.0.yml
      - busy-primary.yml
      - etcd.yml
      - example-passwords.yml
      - first-hour.yml
      - lab-mappings.yml
      - no-silent-harm.yml
      - resource-agent.yml
      - standby-cluster.yml
      - status-without-replication-vip.yml
      - upgrade-damage.yml
      - wal-not-archived.yml
    modules:
      - description: Refuse a new way around the rules of pg\_hba.conf
        name: cluster_access_check
        namespace: ''
      - description: Choose the nodes whose data is checked, and judge the results
        name: cluster_data_check
        namespace: ''
      - description: Find the objects of declared privileges, and revokes without
          effect
        name: pg_grant_check
        namespace: ''
      - description: Generate the locales that databases need
        name: pg_locales
        namespace: ''
      - description: Wait while a standby catches up with the primary
        name: pg_standby_wait
        namespace: ''
      - description: Check the page checksums and the structure of a running PostgreSQL
        name: pg_verify
        namespace: ''
      - description: Read which proxies are installed and configured
        name: proxy_info
        namespace: ''
    objects:
      role:
        - description: Internal. The service that follows the source of a standby
            cluster
          name: common_site
          namespace: null
        - description: Run one member of an etcd cluster
          name: etcd
          namespace: null
    plugins:
      filter:
        - description: Return the rules of postgresql\_hba that a proxy cannot enforce
          name: hba_bypasses
          namespace: null
        - description: Choose the pool mode of PgBouncer
          name: pooling
          namespace: null
        - description: Apply postgresql\_hba to the proxies
          name: proxy_access
          namespace: null
        - description: Return the Pacemaker constraints that the safety rules depend
            on
          name: safety_constraints
          namespace: null
        - description: Return the further names for the certificate of a host
          name: tls_names
          namespace: null
    release_date: '2027-01-02'
  0.4.0:
    changes:
      breaking_changes:
        - A primary whose disk stands still is now replaced. If snapshots freeze your
          disks for longer than 15 s, raise ``pgha_failure_tolerance_seconds``.
        - A secrets file of another cluster, an outdated or edited one, and a missing
          one are refused before any host is changed. Such a file replaced the passwords,
          the certificates and the key of the backup repository. To set passwords
          of your own, or to undo a rotation, add ``-e pgha_accept=new_passwords``.
        - Corosync sends packets of at most 1280 bytes, so a link that drops larger
          ones no longer stalls the cluster. If a link between your nodes has a smaller
          MTU, set ``totem.knet_mtu`` in ``corosync_settings`` before the deploy.
        - Status says "redundant" only if the rehearsal passes, so after the upgrade
          it may report faults that were there before. See ``docs/runbooks/rehearsal.md``.
        - host - sets ``net.ipv4.tcp_retries2`` to 8 on every host, or to 9 with a
          failure tolerance above 50 s. TCP then gives up on a dead peer after about
          100 s or 200 s. Run ``deploy.yml`` to apply it. To keep a value of your
          own, put it in ``host_sysctl``.
        - pacemaker - ``pgha-guard`` does the work of ``pgha-watch`` and ``pgha-recall``,
          and logs it. The deploy removes ``pgha-watch.service``, so take it out of
          your monitoring. A new cluster no longer diverts ``crm_attribute``.
        - pgha - ``pgha why`` and ``pgha switchover`` are new. Both use TCP port 5481
          (``pgha_control_port``) between the nodes; open it in a firewall of your
          own.
        - standby cluster - if you migrated with 0.3.0 from a foreign source that
          was restarted before the promotion, look for lost rows. Without starting
          the old source, run ``pg_controldata <its data directory>``. On the new
          primary, run ``cat <data directory>/pg_wal/*.history``, where the line that
          begins with the source's ``TimeLineID`` has the switch point. Nothing was
          lost if the source's state is ``shut down`` and its ``Latest checkpoint
          location`` is lower than the switch point. Otherwise keep its data, list
          the later commits with ``pg_waldump -p <its pg_wal> -t <TimeLineID> -s <switch
          point> -r Transaction``, and copy their rows over.
        - standby cluster - if you migrated with 0.3.0, check the text indexes. A
          source without collation versions, such as one on Alpine Linux, was accepted
          although it may sort differently. Run ``ansible-playbook pgha.cluster.verify_data``.
          If it finds a damaged index, or the source ran on musl, run ``reindexdb
          --all --concurrently``, remove the duplicates that it reports, and reload
          tables that are partitioned by a text range. A copy that is not promoted
          yet is checked by the next deploy. If its collations differ, give ``pgha_accept=collation_mismatch``
          once more, to that deploy or to the promotion.
        - standby cluster - if you migrated with 0.3.0, compare the settings. The
          list of those that end with the promotion left out ``search_path``, ``DateStyle``,
          ``default_transaction_isolation``, ``statement_timeout``, ``work_mem`` and
          others. On the old source, run ``grep -hE '^\s*\w' postgresql.conf conf.d/*.conf
          postgresql.auto.conf`` with its paths, read ``postmaster.opts``, and add
          what is missing to ``pgha_postgresql_settings``.
        - subscriptions - after a promotion with ``data_loss``, a failover with ``pgha_accept_loss``
          or a restore by 0.3.0 or earlier, run ``SELECT subname FROM pg_subscription``.
          Each may have skipped rows. Run ``DROP SUBSCRIPTION``, ``TRUNCATE`` its
          tables, and run ``CREATE SUBSCRIPTION ... WITH (synchronous_commit = on)``.
      bugfixes:
        - A deploy installs ``logrotate``. On a minimal Debian no log was rotated.
        - A deploy issues a certificate again if its key is missing or does not belong
          to it.
        - A deploy refuses by name to change ``pgha_stack``, ``pgha_cluster_name``,
          ``pgha_storage``, the name of a node, or the encryption of the backup repository.
        - A deploy sizes the settings again if a node no longer has the memory for
          them.
        - A full disk under the state directory no longer prevents a failover.
        - A plain ``kill`` of the postmaster no longer leaves it refusing connections
          for ever.
        - A rebuild moves the remains of a deleted data directory aside, and no longer
          refuses them.
        - A standby starts with the limits that its WAL needs. One with a lower ``max_connections``
          than its primary could not be promoted.
        - On ``pacemaker`` with two nodes, a standby that wins the election and dies
          before its promotion gives way to the old primary.
        - On ``pacemaker``, a query that blocks replay no longer makes an election
          fail.
        - Playbooks treat a node that accepts the SSH login and then hangs as unreachable
          after 20 s. They waited for ever.
        - The cluster's roles no longer depend on the privileges of ``PUBLIC``. A
          deploy removes their expiry dates and connection limits, and corrects the
          mode of the data directory.
        - The deploy of a stopped ``pacemaker`` cluster no longer refuses an ``ALTER
          SYSTEM`` setting with which the cluster was running.
        - The slot of an absent standby is dropped before it fills the primary's disk.
        - '``pgha-agent`` promotes a standby even if its own role has been locked.'
        - backups - a primary that lost its power while it archived could keep the
          new primary from archiving to a repository host for 15 minutes. It is now
          about 100 s.
        - backups - a restore or verification that is ended for lack of disk space
          also ends pgBackRest's workers. They kept writing, and part of the copy
          stayed on the disk.
        - fence_check - a fence test or a drill under Pacemaker no longer times out
          when the fenced node reboots within seconds.
        - keepalived, vote - on a standby cluster ``pgha-agent`` used a quarter of
          a core or more.
        - pacemaker - a checkpointer that was stopped counted as proof that commits
          wait for the standby.
        - pacemaker - a primary whose ``/var/lib/pgha-guard/record.json`` was missing,
          damaged or older turned synchronous replication off, and its standby could
          be promoted without the later commits. The setting now stays, and the file
          is restored.
        - pacemaker - the resource agent started a data directory whose rewind had
          been interrupted.
        - pacemaker - with three or more nodes, a failover could lose commits that
          a standby had confirmed after its ``pgha-guard`` had missed a restart of
          the primary. A node that lost power during its promotion could be promoted
          after a later election.
        - pacemaker - with two nodes and a witness, a standby whose cluster tools
          were slow could miss its loss of quorum, and be promoted without commits.
          Its admission now expires unless Corosync confirms the quorum. When a standby
          is lost, commits wait until it is fenced or that time has passed, which
          is up to 8 s longer by default.
        - patroni - a first deploy or a restore on fast servers no longer fails with
          "Patroni does not answer GET /config".
        - pgha-agent - a node that had lost ``etcd.json`` trusted an etcd that was
          rolled back.
        - pgha-agent - an older or foreign state file could turn synchronous replication
          off for an admitted standby, promote a standby beside its primary, or let
          a replaced primary start. Such a file, and a damaged one, is now repaired
          or disregarded; see the limits for what remains.
        - pgha-agent - with etcd, a replaced primary could continue without the new
          primary's commits if that node had lost its state file.
        - promote_cluster - a forced promotion states the loss if a surviving standby's
          WAL cannot be fetched, and goes ahead.
        - promote_cluster - a planned move failed halfway if a node of the source
          stopped before it had answered the request to hand over.
        - promote_cluster - a source that refuses the login, or still streams, no
          longer counts as down.
        - promote_cluster - an earlier shutdown of a foreign source passed as proof
          that no commit is lost. Only a shutdown that the playbook has watched counts,
          or the control data in ``pgha_source_control_data``.
        - promote_cluster - on PostgreSQL 17 and later, every promotion failed with
          "Recovery could not be ended", after the source had stopped.
        - promote_cluster, failover, restore - logical subscriptions continued after
          lost commits, and skipped their rows. They are now disabled and reported.
        - rebuild_standby - a node of a standby cluster with commits that its source
          lacks is moved aside and cloned, and never rewinds itself. ``pgha_accept=data_loss``
          has it rewound.
        - rejoin - an unreadable record of the attempts is reported, and leaves the
          node to the operator.
        - stack_drbd - a node that starts the service right after its boot keeps it.
          It used to lose it to the other node, whose ping result Pacemaker already
          had, which cost a second outage.
        - stack_drbd - an NFS server with several exports or client networks leaves
          a node that reaches none of ``pgha_ping_targets``.
        - standby cluster - ``pgha-site`` rebuilds a lost or damaged state file.
        - standby cluster - a node keeps following after the source has raised ``max_connections``
          or a related limit.
        - standby cluster - a primary that could not write the state of ``pgha-site``
          was not stopped after the other site had been promoted.
        - standby cluster - an unknown collation version counted as an equal one.
          The text indexes are now scanned on the copy. A node that fails is promoted
          only with ``pgha_accept=collation_mismatch``, and the promotion names the
          indexes to rebuild.
        - standby cluster - the deploy lists the source's settings that its own sessions
          override, and says what it could not read. It refuses a source whose replication
          origins or WAL segment size would crash the standby.
        - standby cluster - with ``apply_delay``, WAL keeps arriving after a broken
          stream or a restart, and the node with the most WAL is promoted.
        - status - an interrupted major upgrade is reported as ``upgrade_incomplete``,
          also when maintenance mode has been ended.
        - status - in the seconds after a power cut, it no longer states as a fact
          that the fence device controls another machine, or that a firewall is closed.
        - status - on ``drbd``, a passive node on which the service has just crashed
          is reported as ``resource_failed``, and the cluster as not redundant.
        - status - the reason of a failed Pacemaker action no longer contains XML
          entities such as ``&apos;``.
        - support_bundle - each line of a journal message with several lines now has
          its time, host and source in ``timeline.log``.
        - switchover - a primary that is paused or in maintenance mode is refused
          before PgBouncer is paused.
        - switchover - naming one of two primaries as the target is refused, and no
          longer reported as done.
        - switchover - on ``pacemaker`` the primary waits for a standby that lags
          after its checkpoint, and no longer gives up at once.
        - systemd no longer stops Pacemaker or Patroni when the OOM killer takes a
          backend, and waits for the mount of ``postgresql_wal_directory``.
      major_changes:
        - Each node rehearses what its next promotion, restart, reboot and rejoin
          need. A failure is a finding, an alert and a metric, and makes a switchover
          or rolling restart refuse. Status says "redundant" only if a failover would
          work, which includes the primary's fence device.
        - On ``pacemaker``, ``keepalived`` and ``vote``, a primary that makes no progress
          for the failure tolerance plus 10 s is replaced, even if it cannot stop
          itself.
        - '``pgha_backup.second`` adds a second backup repository, with its own key,
          retention and verification.'
        - '``pgha_copy_of`` starts a new cluster from another''s backup, with its
          subscriptions and scheduled jobs turned off.'
        - '``pgha_standby_of`` with ``method: logical`` moves a database to another
          PostgreSQL or Debian release. ``promote_cluster.yml`` compares all tables,
          switches, and leads back; ``end_move.yml`` ends or abandons the move.'
        - '``recover_data.yml`` gets a database or some of its tables back into a
          new database or a dump file, while the cluster keeps running. ``find_transactions.yml``
          finds the drop or the large change in the archived WAL.'
      minor_changes:
        - A first deploy makes about half as many remote calls, and installs the packages
          of a new host in one transaction. Only sbd, packages from PGDG, the locales
          and the pgBackRest that reads another site's repository follow later. With
          ``pgha_service``, each role installs its own.
        - A host of a ZooKeeper ensemble can get a new address.
        - A rolling restart lowers ``max_connections`` and the related limits, with
          one restart of the primary.
        - An ``ALTER SYSTEM`` of a replication setting is undone, with the event ``settings_repaired``.
        - For the standby's write probe, the replication role may connect from the
          nodes to the database ``postgres``. ``pgha-agent`` has ``CAP_KILL``.
        - Status quotes the cause of a failure from the server log, estimates the
          replay time of a promotion, and warns before transaction IDs run out.
        - Status, ``pgha why``, alerts and metrics name hung and failing disks, suspended
          processes and slow commits. Status also watches the space for state and
          logs, and warns of moved-aside data.
        - The drill has the fault ``hang``, and runs it by default where the stack
          detects it.
        - The lab's command ``server`` makes disks, processes, links, memory and clocks
          sick, and ``make bench-faults`` measures the outages.
        - The new service ``pgha-pgbouncer-expiry`` resumes the collection's PgBouncer
          after a pause of 100 s, also after one by hand.
        - The playbook ``recover_secrets`` rebuilds a lost secrets file from the hosts.
        - The private playbooks are in ``playbooks/private``. ``playbook_dir`` therefore
          differs between the plays of a run, and the inventory check warns about
          a variable that uses it. Keep ``group_vars`` and ``host_vars`` beside the
          inventory, and not in ``playbooks``.
        - '``make bench-busy`` measures every stack and Patroni under load, and generates
          the tables of the manual. ``make bench-compare`` is another name for it.'
        - '``make bench-large`` measures failover, rejoin, clone, backup and restore
          at up to 20 GB.'
        - '``postgresql_ident`` sets user name maps, and ``postgresql_limits`` the
          open files and locked memory of PostgreSQL.'
        - '``upgrade.yml`` pauses PgBouncer, so that its clients in transaction mode
          wait and get no error.'
        - drill - on a standby cluster it rehearses a takeover on one node, which
          ``pgha_drill_hold`` keeps writable for your own tests.
        - etcd - ``etcd_replace_member`` replaces a member whose data is damaged.
        - keepalived, vote - the primary creates the slot of a running standby again
          if it was dropped.
        - make - ``make unit`` runs only the tests that start no process, and ``make
          local`` the others.
        - pacemaker - the primary makes a test commit every 5 s, and fails over when
          one hangs for 60 s.
        - pgha - ``pgha why`` explains the role of a node and names the next command.
          ``pgha switchover`` switches over from any node, with the refusals and the
          PgBouncer pause of the playbook.
        - pgha-agent - ``pgha-agent forget`` gives up a node's term. Status and the
          runbooks advise it in place of deleting the state file.
        - pgha-observer - a hanging disk, query or cluster manager no longer delays
          the alerts. It and ``pgha-health`` use less CPU on an idle node.
        - remove_cluster - with ``pgha_accept=data_loss``, it resets a stopped ``drbd``
          cluster whose disks are lost.
        - status - ``sites_diverged`` shows what each site alone has. ``promote_cluster.yml
          -e pgha_accept=peer_data_loss`` keeps the site that has stopped.
      release_summary: A primary that hangs is replaced like one that has died, and
        each node rehearses what its next promotion needs. ``pgha why`` and ``pgha
        switchover`` work on any node, without Ansible. ``recover_data.yml`` gets
        a table back while the cluster runs, and a logical move leads to a new PostgreSQL
        or Debian release and back. Several ways to lose a commit in a failover are
        fixed, most of them on ``pacemaker``. If you migrated with 0.3.0 or have subscriptions,
        do the checks under "Breaking Changes". A cluster of any earlier release is
        upgraded by a deploy under load; read "Breaking Changes" and "Security Fixes"
        first.
      security_fixes:
        - support_bundle - a password on the line after ``PASSWORD`` in a logged statement
          is now masked. Only passwords that are in neither the inventory nor the
          secrets file were affected.
    fragments:
      - 0.4.0.yml
      - agent-state.yml
      - benchmarks.yml
      - copy-workers.yml
      - drbd-connectivity.yml
      - fence-test.yml
      - fewer-calls.yml
      - identity.yml
      - logical-move.yml
      - lost-disks.yml
      - migrated-data.yml
      - node-runtime.yml
      - observer-workers.yml
      - patroni-first-deploy.yml
      - pgha-why-switchover.yml
      - power-cut-advice.yml
      - recover-data.yml
      - rehearsal.yml
      - resource-agent-evidence.yml
      - second-site.yml
      - sick-node.yml
      - status-findings.yml
      - support-bundle-lines.yml
      - tcp-retries.yml
    release_date: '2027-01-05'
