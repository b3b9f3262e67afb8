# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the data directories, from the nodes' vitals and about the proxies' rules, with what to do."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..common.text.sizes import rounded_size
from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code, Topic
from ..model.findings import Finding
from ..model.rehearsal import Obstacle
from ..model.vitals import is_nearly_full
from . import site
from .replication import more_senders

FREE_SPACE = 'docs/runbooks/status.md, "A disk is full", lists what can be deleted'


def data_directories(cluster: ClusterState) -> Iterator[Finding]:
    """Report foreign data, a failing archive and file systems that are nearly full."""
    identifiers = {node.name: node.data.system_identifier for node in cluster.nodes if node.data.system_identifier}
    if len(set(identifiers.values())) > 1:
        listing = ", ".join(f"{name}: {value}" for name, value in identifiers.items())
        message = f"the nodes hold data of different clusters (system identifiers {listing})"
        yield Finding(Code.SYSTEM_IDENTIFIER_MISMATCH, message)
    for node in cluster.nodes:
        # With pgha_backup the queue is limited, and has its own findings.
        explained = node.backup and (node.backup.error or node.backup.has(Code.ARCHIVE_LAGGING))
        if (backlog := node.service.archive_backlog) and not explained:
            yield Finding(
                Code.ARCHIVING_FAILING,
                f"WAL archiving is failing on {node.name}: {backlog} files are waiting, and pg_wal will grow until "
                f"the disk is full{node.vitals.quote('archive')}",
                f"on {node.name}: check the archive (share not mounted, read-only or full, or the file already "
                "exists?); archiving resumes within a minute of the fix",
            )
    for node in cluster.nodes:
        for usage in node.data.file_systems:
            if is_nearly_full(usage.total_bytes, usage.free_bytes):
                free, total = rounded_size(usage.free_bytes), rounded_size(usage.total_bytes)
                yield Finding(
                    Code.DISK_NEARLY_FULL,
                    f"the file system of {usage.directory} on {node.name} is nearly full: {free} of {total} are left, "
                    "and PostgreSQL stops when it runs out of space",
                    FREE_SPACE,
                )


def repair(cluster: ClusterState, name: str) -> str:
    """Return how to get rid of the damage on a node. A clone is only as good as the primary."""
    play, primary, damaged = cluster.config.play, cluster.primary, cluster.damaged
    rebuild = f"{play('rebuild_standby', name)} -e pgha_rebuild=clone"
    sound = [node.name for node in cluster.nodes if node.is_standby and node.name not in damaged]
    if cluster.capabilities.streaming and primary and primary.name not in damaged:
        return rebuild
    if cluster.capabilities.streaming and sound:
        return f"check the other nodes: {play('verify_data')}; then {play('switchover', sound[0])}; then {rebuild}"
    return 'no node has a sound copy: docs/runbooks/status.md, "Data is damaged"'


def _action(cluster: ClusterState, node: NodeState, code: Code) -> str:
    if code.topic is Topic.SITE:
        return site.action(cluster, node, code)
    if code in (Code.PROXY_DOWN, Code.CLIENTS_NOT_SERVED) and any(
        one.vitals.deploy_unfinished for one in cluster.nodes
    ):
        # Only some of the roles and hosts may have the new passwords.
        return f"a deploy or a rotation has not ended; unless it still runs: {cluster.config.play('deploy')}"
    rotate = f"{cluster.config.play('rotate_secrets')} -e pgha_rotate=certificates"
    renew = f"replace it in pgha_tls and deploy; or else {rotate}"
    ending = f"{node.vitals.xid_holder['end']}; then " if node.vitals.xid_holder else ""
    freeze = f"{ending}runuser -u postgres -- vacuumdb --all"
    return {
        Code.DATA_DAMAGED: repair(cluster, node.name),
        Code.CERTIFICATE_EXPIRING: renew,
        Code.CERTIFICATE_EXPIRED: renew,
        Code.PROXY_DOWN: "on that host: systemctl status 'pgha-*' keepalived",
        Code.CLIENTS_NOT_SERVED: "on each proxy host: journalctl -n 50 -u 'pgha-*' -u keepalived"
        if node.vitals.proxies
        else f"remove the cause that the error names; for pg_hba.conf or a password: {cluster.config.play('deploy')}",
        Code.LOGIN_SLOW: "look for a lock on a system catalog in pg_locks, and check the load of the node",
        Code.PORT_FULL: "look for idle clients in pg_stat_activity, or raise the limit that the error names",
        Code.REPLAY_LAGGING: "on the standby: SELECT pg_wal_replay_resume(), or cancel the queries that delay it",
        Code.FILE_INACCESSIBLE: f"on {node.name}: move it out of the data directory, or give it to postgres",
        Code.OBSERVER_STALE: f"on {node.name}: systemctl restart pgha-observer",
        **dict.fromkeys((Code.DISK_HUNG, Code.DISK_FAILING, Code.NODE_SICK), "repair it: docs/runbooks/sick_node.md"),
        Code.PROCESS_STOPPED: f"on {node.name}: kill -CONT, with the number of that process",
        Code.COMMITS_SLOW: "check the standby's disk, and the replication link for packet loss",
        Code.PACKETS_LOST: "check the cables and switches of the replication link: ping -f -c 1000 <address>, "
        "with the other node's address on that link",
        Code.DISK_NEARLY_FULL: FREE_SPACE,
        Code.KEPT_DATA: FREE_SPACE,
        **dict.fromkeys((Code.TRANSACTION_IDS_LOW, Code.TRANSACTION_IDS_EXHAUSTED), f"on {node.name}: {freeze}"),
    }[code]


def _different_packages(cluster: ClusterState) -> Iterator[Finding]:
    """After a failover, an extension that the new primary lacks fails every query that uses it."""
    installed = {node.name: node.vitals.packages for node in cluster.nodes if node.vitals.packages}
    for package in sorted(set().union(*installed.values())):
        versions = {name: packages.get(package) for name, packages in installed.items()}
        if len(set(versions.values())) > 1:
            listing = ", ".join(f"{version or 'not installed'} on {name}" for name, version in versions.items())
            update = f"{cluster.config.play('rolling_restart')} -e pgha_restart=updates"
            action = update if all(versions.values()) else f"list it in pgha_packages; {cluster.config.play('deploy')}"
            yield Finding(Code.PACKAGES_DIFFER, f"the package {package} differs: {listing}", action)


def rehearsals(cluster: ClusterState) -> Iterator[Finding]:
    """Report what would fail. A server that answers has its own finding about an overridden setting."""
    for node in cluster.nodes:
        for obstacle in (Obstacle(**one) for one in node.vitals.obstacles):
            if not (obstacle.setting and node.settings.assignments):
                # Since PostgreSQL 17, a message quotes the name of a setting.
                refused = "exceeds max_wal_senders" in obstacle.cause.replace('"', "")
                usual = more_senders(cluster) if refused else cluster.config.play("deploy")
                yield Finding(Code.REHEARSAL_FAILED, obstacle.describe(node.name), obstacle.fix or usual)


def findings(cluster: ClusterState) -> Iterator[Finding]:
    """Report each node's problems, and the rules that a proxy cannot enforce."""
    for node in cluster.nodes:
        for finding in node.vitals.problems(node.name):
            yield replace(finding, action=_action(cluster, node, finding.code))
    yield from _different_packages(cluster)
    for bypass in cluster.config.hba_bypasses:
        if cluster.config.accept_hba_bypass:
            yield Finding(Code.HBA_BYPASS_ACCEPTED, f"{bypass}; pgha_accept_hba_bypass is set")
        else:
            action = 'change postgresql_hba (docs/guides/proxies.md, "Who may connect"), or set pgha_accept_hba_bypass'
            yield Finding(Code.HBA_BYPASSED, bypass, action)
