---
breaking_changes:
  - >-
    standby cluster - if you migrated with 0.3.0, check the text indexes. A source without collation versions, such as one on Alpine Linux,
    was accepted although it may sort differently. Run ``ansible-playbook pgha.cluster.verify_data``. If it finds a damaged index, or the
    source ran on musl, run ``reindexdb --all --concurrently``, remove the duplicates that it reports, and reload tables that are
    partitioned by a text range. A copy that is not promoted yet is checked by the next deploy. If its collations differ, give
    ``pgha_accept=collation_mismatch`` once more, to that deploy or to the promotion.
  - >-
    standby cluster - if you migrated with 0.3.0, compare the settings. The list of those that end with the promotion left out
    ``search_path``, ``DateStyle``, ``default_transaction_isolation``, ``statement_timeout``, ``work_mem`` and others. On the old source, run
    ``grep -hE '^\s*\w' postgresql.conf conf.d/*.conf postgresql.auto.conf`` with its paths, read ``postmaster.opts``, and add what is missing to
    ``pgha_postgresql_settings``.
  - >-
    standby cluster - if you migrated with 0.3.0 from a foreign source that was restarted before the promotion, look for lost rows. Without
    starting the old source, run ``pg_controldata <its data directory>``. On the new primary, run ``cat <data directory>/pg_wal/*.history``,
    where the line that begins with the source's ``TimeLineID`` has the switch point. Nothing was lost if the source's state is ``shut down``
    and its ``Latest checkpoint location`` is lower than the switch point. Otherwise keep its data, list the later commits with
    ``pg_waldump -p <its pg_wal> -t <TimeLineID> -s <switch point> -r Transaction``, and copy their rows over.
  - >-
    subscriptions - after a promotion with ``data_loss``, a failover with ``pgha_accept_loss`` or a restore by 0.3.0 or earlier, run
    ``SELECT subname FROM pg_subscription``. Each may have skipped rows. Run ``DROP SUBSCRIPTION``, ``TRUNCATE`` its tables, and run
    ``CREATE SUBSCRIPTION ... WITH (synchronous_commit = on)``.
bugfixes:
  - >-
    standby cluster - an unknown collation version counted as an equal one. The text indexes are now scanned on the copy. A node that fails
    is promoted only with ``pgha_accept=collation_mismatch``, and the promotion names the indexes to rebuild.
  - >-
    standby cluster - the deploy lists the source's settings that its own sessions override, and says what it could not read. It refuses a
    source whose replication origins or WAL segment size would crash the standby.
  - >-
    promote_cluster, failover, restore - logical subscriptions continued after lost commits, and skipped their rows. They are now disabled
    and reported.
  - >-
    promote_cluster - on PostgreSQL 17 and later, every promotion failed with "Recovery could not be ended", after the source had stopped.
