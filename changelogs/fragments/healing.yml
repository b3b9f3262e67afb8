---
minor_changes:
  - >-
    If logical replication clients have taken the WAL senders that a node needs, the primary disconnects the newest of them, with
    the alert ``wal_sender_freed``. Their slots keep their changes.
  - The warning and alert ``packets_lost`` names a replication link that loses more than 4 % of its packets.
  - status - ``pgha_status_fail_on`` names the level at which the playbook fails.
  - >-
    A former primary whose rewind was interrupted, or that gets no connection slot for one, clones itself if the disk has room. Its
    old data is moved aside. It used to wait for the operator, or for the clients to leave.
  - >-
    While writes are down or blocked, ``pgha why`` and the status begin with the cause and the one next step. After a primary is
    lost together with its fence device, they and ``failover.yml`` name ``pgha failover --peer-is-off``.
bugfixes:
  - Right after ``pgha switchover``, ``pgha status`` could still say ``NOT REDUNDANT``.
  - >-
    Status advised a rebuild of a standby that was only locked out because other clients had every WAL sender. It now reports
    ``wal_senders_exhausted``.
  - Status said that the backup was never verified while the node that had verified it was down.
