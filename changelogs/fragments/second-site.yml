---
minor_changes:
  - drill - on a standby cluster it rehearses a takeover on one node, which ``pgha_drill_hold`` keeps writable for your own tests.
  - status - ``sites_diverged`` shows what each site alone has. ``promote_cluster.yml -e pgha_accept=peer_data_loss`` keeps the site that has stopped.
bugfixes:
  - >-
    promote_cluster - an earlier shutdown of a foreign source passed as proof that no commit is lost. Only a shutdown that the playbook has watched counts,
    or the control data in ``pgha_source_control_data``.
  - promote_cluster - a source that refuses the login, or still streams, no longer counts as down.
  - promote_cluster - a forced promotion states the loss if a surviving standby's WAL cannot be fetched, and goes ahead.
  - >-
    rebuild_standby - a node of a standby cluster with commits that its source lacks is moved aside and cloned, and never rewinds itself.
    ``pgha_accept=data_loss`` has it rewound.
  - standby cluster - with ``apply_delay``, WAL keeps arriving after a broken stream or a restart, and the node with the most WAL is promoted.
  - standby cluster - a node keeps following after the source has raised ``max_connections`` or a related limit.
  - standby cluster - ``pgha-site`` rebuilds a lost or damaged state file.
  - promote_cluster - a planned move failed halfway if a node of the source stopped before it had answered the request to hand over.
