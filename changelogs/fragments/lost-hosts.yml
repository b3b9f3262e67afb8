---
bugfixes:
  - "``recover_secrets``, and the wait for new problems at the end of a playbook, no longer end without a result when a host is unreachable."
  - "``deploy`` and ``rebuild_standby`` no longer restart a former primary that has rejoined by itself while they ran."
