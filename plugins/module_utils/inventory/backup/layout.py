# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives the configuration of pgBackRest on one host from a validated inventory. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...backup.config import CONFIG_DIRECTORY, STATE_DIRECTORY
from ...backup.own_options import options_file
from ...common.text.sizes import size_in_bytes
from ...model.backups import SECOND
from .readers import NEVER, repositories

COMMON = {
    # With postgresql_archive_directory it is "always"; the archive command then skips pgBackRest on a standby.
    "archive-mode-check": "n",
    "compress-type": "zst",
    "repo1-bundle": "y",
    "start-fast": "y",
    # Longer than the minute for which PostgreSQL's archiver sleeps after a failure.
    "archive-timeout": 120,
    # A backup waits several times this long for a node that is down.
    "io-timeout": 30,
}


def _reached_at(host: Mapping[str, str]) -> str:
    return host["name"] if ":" in host["address"] else host["address"]


def _remote(prefix: str, host: Mapping[str, str], port: int, cluster: str) -> dict[str, Any]:
    tls = CONFIG_DIRECTORY / cluster
    files = {"ca-file": f"{tls}-ca.crt", "cert-file": f"{tls}.crt", "key-file": f"{tls}.key"}
    options = {"type": "tls", "port": port, "config": str(options_file(cluster)), **files}
    return {f"{prefix}-host": _reached_at(host), **{f"{prefix}-host-{key}": value for key, value in options.items()}}


def _repository(backup: Mapping[str, Any]) -> dict[str, Any]:
    unit, key = ("count", "retention_full") if "retention_full" in backup else ("time", "retention_days")
    options = {"repo1-path": backup["path"], "repo1-retention-full": backup[key], "repo1-retention-full-type": unit}
    if backup["repository"] == "s3":
        names = {"s3_secret": "s3-key-secret", "s3_ca_file": "storage-ca-file"}
        given = {names.get(key, key.replace("_", "-")): one for key, one in backup.items() if key.startswith("s3_")}
        defaults = {"type": "s3", "s3-key-type": "shared" if "s3_key" in backup else "auto"}
        options |= {f"repo1-{key}": value for key, value in (defaults | given).items()}
    return options


def by_stanza(backup: Mapping[str, Any], cluster: str) -> dict[str, Mapping[str, Any]]:
    """Return the settings of each repository."""
    return dict(zip((cluster, cluster + SECOND), repositories(backup), strict=False))


def backup_layout(
    backup: Mapping[str, Any],
    topology: Mapping[str, Any],
    name: str,
    cluster: str,
    postgres: Mapping[str, Any],
    *,
    streaming: bool = True,
) -> dict[str, Any]:
    """Return the variables of the role pgbackrest for one host.

    :param backup: the settings of one repository, whose stanza is ``cluster``.
    :param postgres: by node, its ``data_directory`` and ``port``.
    :param streaming: there are standbys to read from.
    """
    hosts = {one["name"]: one for one in topology["hosts"]}
    port, is_node = backup["port"], name in topology["database"]
    keeper = topology["backup"] if backup["repository"] == "host" else None
    options: dict[str, Any] = {**COMMON, **backup.get("pgbackrest", {}), "process-max": backup["processes"]}
    # In /tmp, the first user of pgBackRest would own the directory.
    options["lock-path"] = str(STATE_DIRECTORY / cluster / "lock")
    options |= _remote("repo1", hosts[keeper], port, cluster) if keeper and is_node else _repository(backup)
    # pgBackRest restores and archives pg1. Without a repository host, a node also reads from the others.
    nodes = [name] if is_node else []
    if not (keeper and is_node):
        nodes += [one for one in topology["database"] if one != name]
    for number, node in enumerate(nodes, start=1):
        options |= {f"pg{number}-path": postgres[node]["data_directory"], f"pg{number}-port": postgres[node]["port"]}
        options |= _remote(f"pg{number}", hosts[node], port, cluster) if node != name else {}
    queue = size_in_bytes(backup["archive_queue_max"]) or 0
    jobs = [] if keeper and is_node else ["full", "incremental"]
    if is_node:
        jobs.append("verify")
    address = hosts[name]["address"]
    return {
        "options": options,
        "archives": not cluster.endswith(SECOND),
        "second": cluster + SECOND if "second" in backup else "",
        "address": address,
        "port": port,
        "clients": [keeper] if keeper and is_node else [one for one in topology["database"] if one != name],
        # pgBackRest before 2.53 compares even an address with the DNS names.
        "names": sorted({f"DNS:{name}", f"DNS:{_reached_at(hosts[name])}", f"IP:{address}"}),
        "schedules": {job: backup[job] for job in jobs if backup[job] != NEVER},
        "directory": backup["path"] if name == keeper or backup["repository"] == "directory" else "",
        "settings": {
            "standbys": streaming and len(topology["database"]) > 1,
            "processes": backup["processes"],
            "verify_directory": backup["verify_directory"],
            "queue_bytes": queue,
            "nodes": {"" if node == name else _reached_at(hosts[node]): node for node in topology["database"]},
            "repository_path": backup["path"] if name == keeper else "",
            "repository_host": bool(keeper),
            "max_age": backup["max_age_hours"] * 3600,
            "max_verified_age": 0 if backup["verify"] == NEVER else backup["max_verified_days"] * 86400,
        },
    }
