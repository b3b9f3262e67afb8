---
major_changes:
  - >-
    ``pgha_standby_of`` makes a cluster a standby cluster of another cluster of this collection, of any PostgreSQL of the same major version,
    or of a pgBackRest repository. ``promote_cluster.yml`` promotes it, as planned and without a lost commit, or after the loss of a site. A
    source with ``pgha_standby_cluster`` then follows it, so the same playbook leads back.
minor_changes:
  - The status JSON has the key ``standby_cluster``, and there are findings, events, metrics and alerts for a standby cluster's lag.
