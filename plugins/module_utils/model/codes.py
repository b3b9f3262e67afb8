# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The registry of finding codes. Scripts and alerts match on them, so a code is never renamed or reused."""

from __future__ import annotations

import enum


class Severity(enum.StrEnum):
    """How much a finding matters."""

    CRITICAL = "critical"
    """Writes are unavailable, or data is at immediate risk."""
    PROBLEM = "problem"
    """The cluster is degraded."""
    WARNING = "warning"
    """Worth knowing, but without effect on the state of the cluster."""


class Topic(enum.StrEnum):
    """What a finding is about."""

    PRIMARY = "primary"
    NODES = "nodes"
    REPLICATION = "replication"
    DATA = "data"
    QUORUM = "quorum"
    MANAGER = "manager"
    SETTINGS = "settings"
    STORAGE = "storage"
    FENCING = "fencing"
    VIPS = "vips"
    BACKUPS = "backups"
    ACCESS = "access"
    SITE = "site"
    DRIFT = "drift"


_CRITICAL, _PROBLEM, _WARNING = Severity.CRITICAL, Severity.PROBLEM, Severity.WARNING


@enum.unique
class Code(enum.Enum):
    """Every finding that status can report, with its topic, severity and meaning."""

    def __init__(self, topic: Topic, severity: Severity, meaning: str) -> None:
        self.topic, self.severity, self.meaning = topic, severity, meaning

    @property
    def code(self) -> str:
        """The spelling in the status JSON."""
        return self.name.lower()

    MULTIPLE_PRIMARIES = (Topic.PRIMARY, _CRITICAL, "More than one node accepts writes.")
    NO_PRIMARY = (Topic.PRIMARY, _CRITICAL, "No reachable node accepts writes.")
    CLUSTER_UNREACHABLE = (Topic.PRIMARY, _CRITICAL, "No node is reachable over SSH.")
    PRIMARY_UNREACHABLE = (
        Topic.PRIMARY,
        _PROBLEM,
        "The cluster manager reports a primary that is unreachable over SSH.",
    )
    STALE_PRIMARY = (Topic.PRIMARY, _CRITICAL, "A primary lacks the commits of a node that was promoted after it.")
    NODES_DIVERGED = (
        Topic.PRIMARY,
        _CRITICAL,
        "There is no primary, and each node may hold commits that another lacks.",
    )
    NEWEST_NODE = (Topic.PRIMARY, _PROBLEM, "There is no primary; the message names the node with the newest data.")
    NEWEST_NODE_UNKNOWN = (Topic.PRIMARY, _PROBLEM, "There is no primary, and the WAL of a node could not be read.")

    NODE_UNREACHABLE = (Topic.NODES, _PROBLEM, "A node did not respond over SSH.")
    NODE_NOT_A_MEMBER = (Topic.NODES, _PROBLEM, "A node of the inventory has never joined the cluster.")
    NODE_NOT_JOINED = (Topic.NODES, _PROBLEM, "The cluster reports a node as offline, pending or unknown.")
    NODE_OUT_OF_SERVICE = (Topic.NODES, _PROBLEM, "A node is in standby mode or maintenance mode.")
    NODE_WITHOUT_DATA = (Topic.NODES, _PROBLEM, "A member has no data directory.")
    MANAGER_NOT_RUNNING = (Topic.NODES, _PROBLEM, "The cluster manager is not running on a node.")
    ADDITION_INCOMPLETE = (Topic.NODES, _PROBLEM, "add_standby.yml was interrupted.")
    REMOVAL_INCOMPLETE = (Topic.NODES, _PROBLEM, "remove_standby.yml was interrupted.")
    FORMER_PRIMARY_LOCKED_OUT = (
        Topic.NODES,
        _PROBLEM,
        "A former primary did not shut down cleanly, and is not restarted.",
    )
    NODE_AHEAD_OF_PRIMARY = (
        Topic.NODES,
        _PROBLEM,
        "A standby is banned because its WAL may be ahead of the primary's.",
    )
    DATA_NOT_VERIFIED = (Topic.NODES, _PROBLEM, "The cluster has not verified a node's data, and does not start it.")
    REJOIN_IN_PROGRESS = (Topic.NODES, _PROBLEM, "A former primary is becoming a standby by itself.")
    REJOIN_WAITING = (Topic.NODES, _PROBLEM, "A former primary does not rejoin by itself; the message says why.")
    START_WITHHELD = (Topic.NODES, _PROBLEM, "The cluster manager keeps PostgreSQL stopped until the operator decides.")
    OBSERVER_STALE = (Topic.NODES, _PROBLEM, "pgha-observer publishes no state, so a node sends no alerts.")
    REHEARSAL_FAILED = (Topic.NODES, _PROBLEM, "A promotion, restart, reboot or rejoin of a node would fail.")
    PROCESS_STOPPED = (Topic.NODES, _PROBLEM, "A process of PostgreSQL or of the cluster is suspended by a signal.")
    NODE_SICK = (Topic.NODES, _PROBLEM, "An absent node was replaced or fenced for being sick; the message says why.")
    SERVICE_STOPPED = (Topic.NODES, _PROBLEM, "The service is not running on a node.")
    SERVICE_UNMANAGED = (Topic.NODES, _PROBLEM, "The service's systemd unit is running on a node without its disk.")
    POSTGRES_IN_RECOVERY = (Topic.NODES, _PROBLEM, "PostgreSQL is replaying WAL and does not accept connections yet.")
    POSTGRES_STARTING_OR_STOPPING = (Topic.NODES, _PROBLEM, "PostgreSQL is starting up or shutting down.")
    CONNECTIONS_EXHAUSTED = (Topic.NODES, _PROBLEM, "Clients have taken every connection, even the reserved ones.")
    POSTGRES_NOT_RESPONDING = (Topic.NODES, _PROBLEM, "PostgreSQL is running but does not respond.")

    NOT_REDUNDANT = (Topic.REPLICATION, _PROBLEM, "No standby could take over with the latest commits.")
    SINGLE_NODE = (Topic.REPLICATION, _WARNING, "The cluster has one node, so it is not redundant.")
    COMMITS_IN_ONE_ZONE = (Topic.REPLICATION, _PROBLEM, "Commits wait only for standbys in the primary's own zone.")
    STANDBY_NOT_STREAMING = (Topic.REPLICATION, _PROBLEM, "A standby is not streaming from the primary.")
    STANDBY_REPLAYING = (Topic.REPLICATION, _PROBLEM, "A standby is replaying its local WAL before it streams.")
    STANDBY_CATCHING_UP = (Topic.REPLICATION, _PROBLEM, "A standby is streaming but has not caught up.")
    WAL_SENDERS_EXHAUSTED = (
        Topic.REPLICATION,
        _PROBLEM,
        "Other clients have every WAL sender, so a node cannot stream.",
    )
    REPLAY_LAGGING = (Topic.REPLICATION, _PROBLEM, "WAL replay on a standby is paused, or 5 minutes behind.")
    COMMITS_SLOW = (Topic.REPLICATION, _WARNING, "Commits wait for the standby for over 100 ms on average.")
    PACKETS_LOST = (Topic.REPLICATION, _WARNING, "The replication link loses more than 4 % of its packets.")
    WRITES_BLOCKED = (Topic.REPLICATION, _CRITICAL, "Commits on the primary are waiting for a standby that is down.")
    STRICT_MODE_NOT_ENFORCED = (Topic.REPLICATION, _PROBLEM, "The mode is strict, but synchronous replication is off.")

    SYSTEM_IDENTIFIER_MISMATCH = (Topic.DATA, _CRITICAL, "The nodes hold the data of different PostgreSQL clusters.")
    ARCHIVING_FAILING = (Topic.DATA, _PROBLEM, "WAL archiving is failing, so pg_wal grows.")
    DISK_NEARLY_FULL = (Topic.DATA, _PROBLEM, "A file system in use has less than 5 % and less than 10 GB free.")
    DISK_HUNG = (Topic.DATA, _CRITICAL, "A file system completes no write.")
    DISK_FAILING = (Topic.DATA, _CRITICAL, "Writes to a file system fail: it is full, read-only or broken.")
    KEPT_DATA = (Topic.DATA, _WARNING, "Moved-aside data and diverged WAL take more than a tenth of the free space.")
    TRANSACTION_IDS_LOW = (Topic.DATA, _WARNING, "Half of the transaction or multixact IDs are used up.")
    TRANSACTION_IDS_EXHAUSTED = (Topic.DATA, _CRITICAL, "Fewer than 40 million are left, and writes stop at 3 million.")
    DATA_DAMAGED = (Topic.DATA, _CRITICAL, "A node has a page with a bad checksum, or a damaged table or index.")
    FILE_INACCESSIBLE = (Topic.DATA, _PROBLEM, "postgres cannot read or write a file in the data, so a rewind waits.")

    CERTIFICATE_EXPIRING = (Topic.ACCESS, _WARNING, "A certificate expires within 30 days.")
    CERTIFICATE_EXPIRED = (Topic.ACCESS, _PROBLEM, "A certificate has expired.")
    PROXY_DOWN = (Topic.ACCESS, _PROBLEM, "A login and a query from the primary fail through a port of a proxy.")
    CLIENTS_NOT_SERVED = (Topic.ACCESS, _PROBLEM, "They fail through a VIP, or through every host that clients try.")
    PORT_FULL = (Topic.ACCESS, _WARNING, "Clients have taken every connection of a proxy or of PostgreSQL.")
    LOGIN_SLOW = (Topic.ACCESS, _WARNING, "PostgreSQL answers, but a login through a VIP or a proxy takes over 5 s.")
    SOURCE_NOT_STREAMING = (Topic.SITE, _PROBLEM, "A node of a standby cluster gets no WAL from its source.")
    STANDBY_CLUSTER_LAGGING = (Topic.SITE, _PROBLEM, "A standby cluster is 5 minutes behind, beyond its apply delay.")
    STANDBY_CLUSTER_ABSENT = (Topic.SITE, _WARNING, "No node of the standby cluster streams from this primary.")
    PEER_ACCEPTS_WRITES = (Topic.SITE, _CRITICAL, "The former source of a promoted cluster accepts writes too.")
    SITES_DIVERGED = (Topic.SITE, _PROBLEM, "Each site may have commits that the other lacks.")
    TEST_COPY_HELD = (Topic.SITE, _PROBLEM, "A node of a standby cluster is the test copy of a drill.")
    PROMOTION_INCOMPLETE = (Topic.SITE, _PROBLEM, "promote_cluster.yml runs, was interrupted, or has missed a node.")
    REPLICA_DOWN = (Topic.REPLICATION, _WARNING, "A read replica is unreachable, stopped or being rebuilt.")
    REPLICA_NOT_STREAMING = (Topic.REPLICATION, _WARNING, "A read replica gets no WAL from the primary.")
    REPLICA_LAGGING = (Topic.REPLICATION, _WARNING, "A read replica is over five minutes behind, beyond its delay.")
    HBA_BYPASSED = (Topic.ACCESS, _PROBLEM, "The clients of a proxy can bypass a rule of postgresql_hba.")
    HBA_BYPASS_ACCEPTED = (Topic.ACCESS, _WARNING, "The same, with pgha_accept_hba_bypass.")

    NO_QUORUM = (Topic.QUORUM, _CRITICAL, "The reachable nodes have no quorum.")
    VOTES_MISSING = (Topic.QUORUM, _PROBLEM, "Not all quorum votes are present.")
    WITNESS_NOT_VOTING = (Topic.QUORUM, _PROBLEM, "The vote of the witness is missing.")
    PING_TARGETS_UNREACHABLE = (Topic.QUORUM, _PROBLEM, "A node reaches none of pgha_ping_targets.")

    MAINTENANCE_MODE = (Topic.MANAGER, _PROBLEM, "The cluster is in maintenance mode, so automatic failover is off.")
    SWITCHOVER_IN_PROGRESS = (Topic.MANAGER, _PROBLEM, "A switchover is in progress or was interrupted.")
    UPGRADE_INCOMPLETE = (Topic.MANAGER, _PROBLEM, "upgrade.yml is in progress or was interrupted.")
    ETCD_NOT_SERVING = (Topic.MANAGER, _PROBLEM, "A member of etcd is down, unreachable or without quorum.")
    ETCD_CANNOT_DECIDE = (
        Topic.MANAGER,
        _PROBLEM,
        "A node cannot use the etcd key, so the loss of a node stops writes.",
    )
    ZOOKEEPER_NOT_SERVING = (Topic.MANAGER, _PROBLEM, "A ZooKeeper server is down, unreachable or without quorum.")
    RESOURCE_BLOCKED = (Topic.MANAGER, _PROBLEM, "Pacemaker could not stop a resource and has blocked it.")
    RESOURCE_UNMANAGED = (Topic.MANAGER, _PROBLEM, "A Pacemaker resource is unmanaged.")
    LEFTOVER_CONSTRAINT = (Topic.MANAGER, _PROBLEM, "A constraint from a move or ban command is still in the CIB.")
    PROMOTION_GUARD_PENDING = (
        Topic.MANAGER,
        _PROBLEM,
        "pgha-guard has not set pgha-current on a node, so it cannot be promoted.",
    )
    CIB_POSSIBLY_STALE = (
        Topic.MANAGER,
        _PROBLEM,
        "A restarted node has not rejoined its peers, so it cannot be promoted.",
    )

    SETTING_NOT_DURABLE = (
        Topic.SETTINGS,
        _PROBLEM,
        "A setting lets PostgreSQL acknowledge a commit before it is safe.",
    )
    SETTING_UNSUPPORTED = (
        Topic.SETTINGS,
        _PROBLEM,
        "A setting that the cluster manages was overridden outside the inventory.",
    )
    SETTING_LOWERED = (Topic.SETTINGS, _PROBLEM, "A limit was lowered, so PostgreSQL may not start as a standby.")
    STANDBY_LIMIT_TOO_LOW = (Topic.SETTINGS, _PROBLEM, "A hot standby limit is lower on a standby than on the primary.")
    SETTING_COSTLY = (Topic.SETTINGS, _WARNING, "A setting slows or weakens failover, or hides damaged data.")
    SETTING_OVERRIDDEN = (Topic.SETTINGS, _WARNING, "ALTER SYSTEM overrides a value that the deploy sets.")
    PACKAGES_DIFFER = (Topic.SETTINGS, _WARNING, "A package of PostgreSQL or an extension differs between the nodes.")
    SETTING_DIFFERS = (Topic.SETTINGS, _WARNING, "A value set outside the inventory differs between the nodes.")
    SLOT_NOT_REPLICATED = (
        Topic.SETTINGS,
        _WARNING,
        "A user's replication slot on the primary would not survive a failover.",
    )
    SLOT_LEFT_BEHIND = (Topic.SETTINGS, _WARNING, "A user's replication slot is on a node that is not the primary.")
    WAL_NOT_ARCHIVED = (Topic.SETTINGS, _WARNING, "A former primary holds WAL files that were never archived.")

    DRBD_SPLIT_BRAIN = (Topic.STORAGE, _CRITICAL, "Both DRBD disks have writes that the other lacks.")
    DRBD_UNRELATED_DATA = (Topic.STORAGE, _CRITICAL, "The DRBD disks hold the data of different clusters.")
    DRBD_OUT_OF_SYNC = (Topic.STORAGE, _PROBLEM, "An online verification found blocks that differ.")
    DRBD_NOT_STARTED = (Topic.STORAGE, _PROBLEM, "Pacemaker has not started DRBD on a member.")
    DRBD_LEFTOVER_BAN = (Topic.STORAGE, _PROBLEM, "DRBD's fencing constraint remains after the resync.")
    DRBD_DISKLESS = (Topic.STORAGE, _PROBLEM, "A DRBD resource has lost its backing device.")
    DRBD_STANDALONE = (Topic.STORAGE, _PROBLEM, "A DRBD resource is StandAlone and does not reconnect.")
    SHARED_DISK_INACCESSIBLE = (Topic.STORAGE, _PROBLEM, "A node cannot access the shared disk.")
    SHARED_DISK_WITHOUT_FILE_SYSTEM = (
        Topic.STORAGE,
        _PROBLEM,
        "The shared disk does not hold the cluster's file system.",
    )
    SHARED_DISK_UNPROTECTED = (Topic.STORAGE, _PROBLEM, "The shared file system has no multi-mount protection.")
    SHARED_DISK_MISMATCH = (Topic.STORAGE, _CRITICAL, "The nodes see different disks under pgha_disk.")
    SHARED_DISK_MOUNTED_TWICE = (Topic.STORAGE, _CRITICAL, "The shared disk is mounted on more than one node.")
    DISK_OWNER_MISMATCH = (Topic.STORAGE, _PROBLEM, "The service's user has different IDs on the nodes.")
    RESOURCE_START_FAILED = (Topic.STORAGE, _PROBLEM, "A failed start keeps the passive node from taking over.")
    RESOURCE_FAILED = (Topic.STORAGE, _PROBLEM, "The service has failed on the passive node in the last minutes.")

    NODE_LOST_UNFENCED = (Topic.FENCING, _PROBLEM, "A node is out of contact and not confirmed to be off.")
    NODE_OFF_OR_SUSPENDED = (Topic.FENCING, _PROBLEM, "A fence device cannot tell whether a VM is off or suspended.")
    NO_FENCE_DEVICE = (Topic.FENCING, _PROBLEM, "A node has no fence device.")
    FENCING_NOT_VERIFIED = (Topic.FENCING, _PROBLEM, "The check of a node's fence device failed or was inconclusive.")
    FENCING_IN_PROGRESS = (Topic.FENCING, _PROBLEM, "A node is being fenced.")
    UNFENCING_FAILED = (Topic.FENCING, _CRITICAL, "A node could not register its SCSI reservation key.")
    SPLIT_BRAIN_ACCEPTED = (Topic.FENCING, _PROBLEM, "pgha_accept_split_brain is set.")

    VIP_MISSING = (Topic.VIPS, _PROBLEM, "No reachable node holds a VIP.")
    VIP_DUPLICATED = (Topic.VIPS, _CRITICAL, "More than one node holds a VIP.")
    VIP_NOT_LISTENING = (Topic.VIPS, _PROBLEM, "PostgreSQL does not listen on a VIP that its node holds.")

    REPOSITORY_UNAVAILABLE = (Topic.BACKUPS, _PROBLEM, "The primary cannot read the backup repository.")
    ARCHIVE_LAGGING = (
        Topic.BACKUPS,
        _PROBLEM,
        "WAL has waited for the archive for 5 minutes, or fills 25 % of its queue.",
    )
    ARCHIVE_GAP = (Topic.BACKUPS, _PROBLEM, "The latest backup cannot be recovered to the end of the archive.")
    BACKUP_OVERDUE = (Topic.BACKUPS, _PROBLEM, "There is no backup, or the latest is older than max_age_hours.")
    BACKUP_FAILED = (Topic.BACKUPS, _PROBLEM, "The last backup job failed, or has stopped advancing.")
    BACKUP_DAMAGED = (Topic.BACKUPS, _CRITICAL, "The latest backup has pages with bad checksums.")
    BACKUP_VERIFY_FAILED = (Topic.BACKUPS, _PROBLEM, "The last verification of a backup failed.")
    BACKUP_NOT_VERIFIED = (Topic.BACKUPS, _WARNING, "No backup has been verified for max_verified_days.")
    RESTORE_INCOMPLETE = (Topic.BACKUPS, _PROBLEM, "restore.yml is in progress or was interrupted.")

    CONFIGURATION_DRIFT = (
        Topic.DRIFT,
        _PROBLEM,
        "A file, service or CIB entry that safety depends on has changed since the deploy.",
    )
