---
bugfixes:
  - stack_drbd - a node that starts the service right after its boot keeps it. It used to lose it to the other node, whose ping result
    Pacemaker already had, which cost a second outage.
  - stack_drbd - an NFS server with several exports or client networks leaves a node that reaches none of ``pgha_ping_targets``.
