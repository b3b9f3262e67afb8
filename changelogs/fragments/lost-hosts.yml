---
bugfixes:
  - "``recover_secrets``, and the wait for new problems at the end of a playbook, no longer end without a result when a host is unreachable."
  - "``deploy`` and ``rebuild_standby`` no longer restart a former primary that has rejoined by itself while they ran."
  - When a port fails after an interrupted deploy or rotation, the status advises the deploy.
  - >-
    On ``vote`` and ``keepalived``, when the primary is lost and its standby may lack commits, the status and ``pgha why`` say that. They used to advise
    the repair of a fence device that had not been tried.
  - After an interrupted restore, the first advice of the status is the whole command that completes it, with its target.
  - >-
    On ``pacemaker``, a former primary that is slow to archive its last WAL after a switchover becomes a standby by itself. It used to be taken for a
    second primary, and waited for ``rebuild_standby``.
