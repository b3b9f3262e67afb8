---
minor_changes:
  - patroni - with Patroni 4 and three or more nodes, the deploy turns on the quorum mode, without a restart. The loss of a standby then costs no pause,
    and a failover needs every standby of the quorum. ``pgha_patroni.quorum`` turns it off.
  - patroni - with Patroni 4 and PostgreSQL 17 or later, a logical slot with the option ``failover`` outlasts a switchover or failover. With
    ``wal_level=logical``, the standbys therefore run with ``hot_standby_feedback``.
bugfixes:
  - patroni - a deploy could fail with ``Connection reset by peer`` if it changed the dynamic configuration while Patroni was applying a reload.
