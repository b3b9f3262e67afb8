---
# SPDX-License-Identifier: GPL-3.0-or-later
# The keys of the status JSON, for the reference.
cluster:
  description: The name of the cluster.
  type: str
stack:
  description: The stack.
  type: str
mode:
  description: The replication mode.
  type: str
state:
  description:
    - One of V(ok), V(degraded) (writes are accepted), V(waiting) (writes are blocked), V(down) (no reachable node
      accepts writes), V(unknown) (no node is reachable) or V(dangerous) (two nodes accept writes).
  type: str
primary:
  description: The name of the primary, or null.
  type: str
redundant:
  description: Whether a standby could take over now.
  type: bool
survives:
  description:
    - Whether the cluster would take writes again by itself, with every acknowledged commit, if hosts were lost now.
    - Null without a reachable primary, and on the stack C(drbd).
  type: dict
  contains:
    any_one_node:
      description: Whichever database node is lost.
      type: bool
    any_two_nodes:
      description: Whichever two are lost at the same time.
      type: bool
    zones:
      description: By C(pgha_zone), if all hosts of that zone are lost. Empty without zones.
      type: dict
quorum:
  description: Whether the reachable nodes have quorum.
  type: bool
votes:
  description: The C(expected) votes and the C(total) that are present; empty if they are not known.
  type: dict
vote_host:
  description: The name of the witness host, or null.
  type: str
tie_breaker:
  description: The witness host, or what acts as the witness, or V(none).
  type: str
addresses:
  description: By kind of VIP, its C(address) and the nodes that hold it (C(holders)).
  type: dict
disks:
  description: One line of text for each node's DRBD device or shared disk.
  type: list
  elements: str
fencing:
  description: By node, the C(verdict) on its fence devices and the C(reasons) for it.
  type: dict
servers:
  description: One entry for each database node.
  type: list
  elements: dict
  contains:
    name:
      description: The name of the node.
      type: str
    reached:
      description: Whether it responded over SSH.
      type: bool
    member:
      description: One of V(online), V(offline), V(unclean), V(pending), V(standby), V(maintenance) or V(unknown).
      type: str
    role:
      description:
        - One of V(primary), V(standby), V(stopped), V(not answering), V(none) (no data), V(disk down), V(disk not
          seen), V(outside the cluster) or V(unknown).
      type: str
    timeline:
      description: Its timeline, or null.
      type: int
    lsn:
      description: The end of its WAL, or null.
      type: str
    lag_bytes:
      description: Its lag behind the primary in bytes, or null.
      type: int
    replay_lag_bytes:
      description: The WAL that it has received and not replayed.
      type: int
      version_added: 0.3.0
    promotion_replay_seconds:
      description: An estimate of how long a promotion would replay that WAL; null if it is unknown.
      type: float
      version_added: 0.4.0
    lag_seconds:
      description: Its lag behind the primary in seconds, or null.
      type: float
    sync_state:
      description: Its C(sync_state) as the primary reports it, or null.
      type: str
    fencing:
      description: The verdict on its fence devices, V(safe), V(unsafe) or V(unknown).
      type: str
backup:
  description: Null without C(pgha_backup).
  type: dict
  version_added: 0.2.0
  contains:
    label:
      description: The latest backup, or null.
      type: str
    age_seconds:
      description: Its age, or null.
      type: int
    verified_age_seconds:
      description: The time since a backup was last verified, or null.
      type: int
    archive_lag_bytes:
      description: The complete WAL files on the primary that wait to be archived.
      type: int
    archive_lag_seconds:
      description: How long the oldest of them has waited.
      type: int
replicas:
  description: The read replicas.
  type: list
  elements: dict
  version_added: 0.5.0
  contains:
    name:
      description: Its name in the inventory.
      type: str
    state:
      description: V(streaming), V(detached) if it serves reads without getting WAL, V(rebuilding) or V(down).
      type: str
    lag_bytes:
      description: The primary's WAL that it has not replayed. Null if unknown.
      type: int
    lag_seconds:
      description: How long ago the primary was where its replay is now. Null if unknown.
      type: float
    apply_delay_seconds:
      description: Its apply delay. Zero without one, and if it is unreachable.
      type: int
standby_cluster:
  description:
    - Null unless the cluster follows a source.
    - Then C(state) is V(ok) or V(degraded), lag is that behind the source, and C(redundant) says that more than
      one node streams.
  type: dict
  version_added: 0.3.0
  contains:
    source:
      description: The name of the source.
      type: str
    nodes:
      description: The C(phase), C(upstream), C(streaming), C(lag_bytes), C(lag_seconds) and
        C(apply_delay_seconds) of each node.
      type: dict
failures:
  description: Failed resource actions that Pacemaker still lists. Only a finding affects C(state).
  type: list
  elements: str
restart_pending:
  description: By node, the settings and updates that take effect at the next restart.
  type: dict
problems:
  description: The messages of the findings that are not warnings.
  type: list
  elements: str
next:
  description: The actions of the findings, in order.
  type: list
  elements: str
warnings:
  description: The messages of the warnings. They do not affect C(state).
  type: list
  elements: str
findings:
  description: All findings. Match on their codes, because messages may be reworded.
  type: list
  elements: dict
  version_added: 0.2.0
  contains:
    code:
      description: A stable identifier, such as V(standby_not_streaming).
      type: str
    severity:
      description: One of V(critical), V(problem) or V(warning).
      type: str
    message:
      description: What is wrong.
      type: str
    action:
      description: What to do; may be empty.
      type: str
