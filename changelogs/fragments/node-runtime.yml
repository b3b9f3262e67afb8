---
minor_changes:
  - >-
    pacemaker - ``pgha-guard`` does the work of ``pgha-watch`` and ``pgha-recall``, and logs it. The deploy removes ``pgha-watch.service``, so
    take it out of your monitoring. A new cluster no longer diverts ``crm_attribute``.
  - pacemaker - the primary makes a test commit every 5 s, and fails over when one hangs for 60 s.
  - keepalived, vote - the primary creates the slot of a running standby again if it was dropped.
  - make - ``make unit`` runs only the tests that start no process, and ``make local`` the others.
bugfixes:
  - pacemaker - the resource agent started a data directory whose rewind had been interrupted.
  - pacemaker - a checkpointer that was stopped counted as proof that commits wait for the standby.
  - keepalived, vote - on a standby cluster ``pgha-agent`` used a quarter of a core or more.
  - standby cluster - a primary that could not write the state of ``pgha-site`` was not stopped after the other site had been promoted.
