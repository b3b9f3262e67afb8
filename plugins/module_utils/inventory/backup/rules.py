# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates ``pgha_backup`` and the group of that name.

Pure. No message quotes a credential.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ...common.text.sizes import size_in_bytes
from ...model.inventory import PORTS, Inventory, Problem, is_number_in, mapping
from ..network.ports import TAKEN
from ..schema import VARIABLES
from . import readers
from .readers import AUTO, NEVER, repositories

OWNED_SETTINGS = ("archive_mode", "archive_command", "archive_library")
REPOSITORIES = ("host", "directory", "s3")
RANGES = {
    "port": PORTS,
    "retention_days": range(1, 10000),
    "retention_full": range(1, 10000),
    "processes": range(1, 1000),
    "max_age_hours": range(1, 10000),
    "max_verified_days": range(1, 1000),
}
MIN_QUEUE_BYTES = 64 * 2**20
_PATH = re.compile(r"/|(/(?!\.\.?(/|$))[^/\x00-\x1f]+)+")
_S3 = {
    "s3_bucket": (r"[A-Za-z0-9][\w.-]*", "the name of a bucket"),
    "s3_endpoint": (r"[a-z0-9.-]+(:\d{1,5})?", "a host name with an optional port; pgBackRest uses only HTTPS"),
    "s3_region": (r"[\w-]+", "a region, such as us-east-1"),
    "s3_uri_style": ("host|path", "host or path"),
    "s3_key": (r"[!-~]+", "text without blanks"),
    "s3_secret": (r"[ -~]+", "one line of text"),
    "s3_ca_file": (_PATH.pattern, "the absolute path of a file on the nodes"),
}
_FURTHER_OPTIONS = re.compile(
    r"compress-[a-z-]+|log-(level-file|path|subprocess)|(io|db|protocol|archive)-timeout|buffer-size|tcp-keep-alive-[a-z]+"
    r"|repo1-(block|bundle[a-z-]*|s3-(kms-key-id|role|token|sse-customer-key|requester-pays)"
    r"|storage-(ca-path|host|port|tag|upload-chunk-size|verify-tls))"
)
"""Those that change neither what a backup holds, nor where it is and how long it is kept."""


def _further(options: Any) -> Iterator[tuple[str, str]]:
    if not isinstance(options, Mapping):
        yield "pgbackrest", "must be a mapping of pgBackRest's options"
        return
    for name, value in options.items():
        if not _FURTHER_OPTIONS.fullmatch(name):
            yield "pgbackrest", f"cannot set {name!r}; see docs/guides/backups.md for the options that it can set"
        elif not isinstance(value, str) or not re.fullmatch(r"[ -~]+", value):
            yield f"pgbackrest.{name}", "must be one line of text"


def _s3(backup: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    if backup.get("repository") != "s3":
        yield from ((key, "applies only to the repository s3") for key in _S3 if key in backup)
        return
    for key, (pattern, meaning) in _S3.items():
        required = key in ("s3_bucket", "s3_endpoint", "s3_region")
        if (required or key in backup) and not re.fullmatch(pattern, str(backup.get(key, "")), re.ASCII):
            yield key, f"must be {meaning}"
        elif key in ("s3_key", "s3_secret") and not isinstance(backup.get(key, ""), str):
            yield key, "is not a string; put it in quotes, because YAML reads 0123 as 83"
    if ("s3_key" in backup) != ("s3_secret" in backup):
        yield "s3_key", "and s3_secret go together; without both, the instance's role is used"


def _keys(backup: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    known = VARIABLES["backup"].keys
    for key in (str(one) for one in backup if one not in known):
        close = difflib.get_close_matches(key, known, n=1)
        yield key, "is unknown" + (f"; did you mean {close[0]}?" if close else "")
    if backup.get("repository") not in REPOSITORIES:
        yield "repository", f"must be one of {', '.join(REPOSITORIES)}"
    elif not _PATH.fullmatch(str(backup.get("path"))) or (backup["path"] == "/" and backup["repository"] != "s3"):
        yield "path", "must be an absolute path, such as /mnt/backup"
    if backup["verify_directory"] and not _PATH.fullmatch(str(backup["verify_directory"])):
        yield "verify_directory", "must be an absolute path"
    for key, allowed in RANGES.items():
        if key in backup and not is_number_in(backup[key], allowed):
            yield key, f"{backup[key]!r} is not a number from {allowed[0]} to {allowed[-1]}"
    if "retention_full" in backup and "retention_days" in backup:
        yield "retention_full", "and retention_days exclude each other; remove one"
    if not isinstance(backup["encrypt"], bool):
        yield "encrypt", "is neither true nor false"
    if backup["archive_queue_max"] != AUTO and (size_in_bytes(backup["archive_queue_max"]) or 0) < MIN_QUEUE_BYTES:
        yield "archive_queue_max", f"{backup['archive_queue_max']!r} is neither auto nor a size of 64MB or more"
    for key in ("full", "incremental", "verify"):
        if backup[key] != NEVER and not readers.is_calendar_event(str(backup[key])):
            yield key, f"{backup[key]!r} is neither never nor a systemd calendar event in quotes, such as 'Sun 01:00'"


def _second(backup: Mapping[str, Any]) -> Iterator[str]:
    if not isinstance(second := backup.get("second", {}), Mapping):
        yield "must be a mapping with at least the key repository"
    elif "second" in second:
        yield "cannot have a second repository of its own: there are at most two"
    elif second.get("repository") == backup.get("repository") == "host":
        yield "cannot be a host too: the group pgha_backup has one host"
    elif second and second["archive_queue_max"] != backup["archive_queue_max"]:
        yield "cannot have its own archive_queue_max: there is one queue"


def _hosts(inventory: Inventory, backup: Mapping[str, Any]) -> Iterator[Problem]:
    hosts = [one for one in inventory.hosts if one.get("backup")]
    wanted = any(one.get("repository") == "host" for one in repositories(backup))
    if wanted and len(hosts) != 1:
        yield Problem("pgha_backup", f"the repository host needs one host in the group pgha_backup, not {len(hosts)}")
    if hosts and not wanted:
        yield Problem("pgha_backup", "the group of this name has a host, so set pgha_backup: {repository: host}")
    for node in (one for one in hosts if one.get("role") == "database"):
        yield Problem(str(node.get("name")), "is in pgha_database and in pgha_backup; its loss would take the backups")


def backup_problems(inventory: Inventory) -> Iterator[Problem]:
    """Check the variable, the group, and the settings that archiving needs."""
    backup = inventory.values["backup"]
    if not isinstance(backup, Mapping):
        yield Problem("pgha_backup", "must be a mapping with at least the key repository")
        return
    yield from _hosts(inventory, backup)
    if not backup:
        if inventory.values.get("rebuild") == "backup":
            yield Problem("pgha_rebuild", "backup needs a repository; set pgha_backup, or choose cheapest or clone")
        return
    taken = [*TAKEN, inventory.values["health_port"]]
    for where, one in zip(("pgha_backup", "pgha_backup.second"), repositories(backup), strict=False):
        yield from (
            Problem(f"{where}.{key}", what)
            for key, what in (*_keys(one), *_s3(one), *_further(one.get("pgbackrest", {})))
        )
        if one["port"] in taken:
            yield Problem(f"{where}.port", f"{one['port']} is used by another service of the cluster")
        taken.append(one["port"])
    yield from (Problem("pgha_backup.second", what) for what in _second(backup))
    if inventory.values["service"]:
        yield Problem("pgha_backup", "backs up PostgreSQL, and pgha_service replaces that")
    for name in OWNED_SETTINGS:
        if any(name in mapping(node.get("settings")) for node in inventory.nodes):
            yield Problem("pgha_postgresql_settings", f"{name} is refused: pgha_backup sets up archiving; remove it")
