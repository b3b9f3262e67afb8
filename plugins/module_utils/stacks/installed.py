# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads which cluster a host belongs to, and its secrets, from the files that its services use.

Every release has written these files, and they can be read while nothing runs.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..common.unknown import Unknown
from ..migrations import instance_files
from ..model.backups import SECOND
from ..storage.drbd import exposure

AUTHORITY = "tls_ca_certificate"
_AGENT = "etc/pgha/agent.json"
_NODE = "etc/pgha/node.json"
_REPLICA = "etc/pgha/replica.json"
REPLICA_OF = "replica_of"
"""The only key in the identity of a host that the inventory lists as a node, but that is a read replica."""
BACKUP_KEYS = {"": "backup_key", SECOND: "second_backup_key"}
"""The secret of each repository, by the suffix of its stanza."""


@dataclass(frozen=True)
class Installed:
    """What one host has. All is empty on a blank host.

    :ivar identity: the values that a deploy cannot change, by variable.
    :ivar secrets: the name in the secrets file, the value, and the file that holds it.
    :ivar encrypted: whether each backup repository is, by its path and the suffix of its stanza.
    :ivar drbd: the addresses between which it replicates.
    """

    identity: dict[str, str] = field(default_factory=dict)
    secrets: list[tuple[str, str, str]] = field(default_factory=list)
    encrypted: dict[str, bool] = field(default_factory=dict)
    drbd: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Host:
    """The files of one cluster on a host. Unless it is a node, the host may serve other clusters too."""

    cluster: str
    node: bool
    password_file: str
    root: Path = Path("/")

    def read(self) -> Installed | Unknown:
        """Return what is installed."""
        try:
            secrets, encrypted = [], dict[str, bool]()
            for suffix, secret in BACKUP_KEYS.items():
                file = f"etc/pgbackrest/conf.d/pgha-{self.cluster}{suffix}.conf"
                key, place = (self._find(file, rf"^repo1-{option}=(.*)") for option in ("cipher-pass", "path"))
                secrets.append((secret, key, file))
                encrypted |= {place + suffix: bool(key)} if place else {}
            identity = self._identity() if self.node else {}
            secrets += self._of_any_host()
            secrets += self._of_node(identity) if self.node else ()
            drbd = exposure.addresses(self.root) if self.node else []
        except (OSError, ValueError) as error:
            return Unknown(str(error))
        return Installed(
            {name: value for name, value in identity.items() if value},
            [(name, value, "/" + path.lstrip("/")) for name, value, path in secrets if value],
            encrypted,
            drbd,
        )

    def _text(self, path: str) -> str:
        try:
            return (self.root / path.lstrip("/")).read_text(encoding="utf-8", errors="replace")
        except FileNotFoundError:
            return ""

    def _find(self, path: str, pattern: str) -> str:
        found = re.search(pattern, self._text(path), re.MULTILINE)
        return found[1] if found else ""

    def _json(self, path: str) -> dict[str, Any]:
        try:
            return dict(json.loads(self._text(path) or "{}"))
        except (ValueError, TypeError):
            raise ValueError(f"/{path} is not a JSON object") from None

    def _corosync_cluster(self) -> str:
        return self._find("etc/corosync/corosync.conf", r"^\s*cluster_name: *(\S+)")

    def _managed_as(self) -> dict[str, str]:
        """Infer the identity from the cluster manager's state. Its configuration outlasts ``remove_cluster.yml``."""
        resources = set(re.findall(r'<primitive [^>]*\bid="([^"]+)"', self._text("var/lib/pacemaker/cib/cib.xml")))
        if resources >= {"filesystem", "write-address"}:
            storage = "replicated" if "disk" in resources else "shared"
            return {"pgha_stack": "drbd", "pgha_storage": storage, "pgha_cluster_name": self._corosync_cluster()}
        if "postgresql" in resources:
            return {"pgha_stack": "pacemaker", "pgha_cluster_name": self._corosync_cluster()}
        if any(self.root.glob("var/lib/pgha-agent/*")):
            return {"pgha_stack": self._json(_AGENT).get("stack", "")}
        return {"pgha_stack": "patroni"} if (self.root / "var/lib/pgha/patroni/verified").exists() else {}

    def _identity(self) -> dict[str, str]:
        if replica := self._json(_REPLICA):
            return {REPLICA_OF: str(replica.get("cluster"))}
        inferred, node = self._managed_as(), self._json(_NODE)
        # A first deploy that has failed before the cluster manager started has fixed nothing yet.
        if not inferred and not (self.root / f"var/lib/pgha-deploy-{node.get('cluster')}.json").exists():
            return {}
        # Release 0.1.0 has no node.json, so there only the inferred stack is known.
        keys = {"pgha_stack": "stack", "pgha_cluster_name": "cluster", "inventory_hostname": "name"}
        return inferred | {name: str(node[key]) for name, key in keys.items() if key in node}

    def _whole(self, name: str, path: str) -> tuple[str, str, str]:
        return name, self._text(path), path

    def _of_any_host(self) -> Iterator[tuple[str, str, str]]:
        yield self._whole(AUTHORITY, f"etc/pgha/backup/{self.cluster}-ca.crt")
        yield self._whole(AUTHORITY, f"etc/pgha/etcd/{self.cluster}/ca.crt")
        if (self.root / f"etc/pgha-proxy.{self.cluster}").exists():
            yield self._whole(AUTHORITY, "etc/pgha-pgbouncer/ca.crt")
            yield self._whole(AUTHORITY, "etc/pgha-pgpool/ca.crt")
            yield "pgpool_key", self._text("etc/pgha-pgpool/key").removesuffix("\n"), "etc/pgha-pgpool/key"

    def _of_node(self, identity: dict[str, str]) -> Iterator[tuple[str, str, str]]:
        block = self._find(self.password_file, r"(?s)^# BEGIN pgha\.cluster\n(.*?)^# END pgha\.cluster")
        passwords = re.findall(r"(?m)^\*:\*:\*:(?:\\.|[^:\\\n])+:(.*)", block)
        for name, password in zip(("replication_password", "rewind_password"), passwords, strict=False):
            yield name, re.sub(r"\\(.)", r"\1", password), self.password_file
        yield self._whole("monitor_password", "etc/pgha/postgres-exporter.password")
        yield "agent_key", str(self._json(_AGENT).get("secret", "")), _AGENT
        if self._corosync_cluster() == self.cluster:
            yield self._whole("corosync_key", "etc/corosync/authkey")
        if identity.get("pgha_storage") == "replicated":
            drbd = "etc/drbd.d/global_common.conf"
            yield "drbd_secret", self._find(drbd, r'^\s*shared-secret "(.*)";'), drbd
        if directory := instance_files.of_node(self._json(_NODE)).get("config_directory"):
            yield self._whole(AUTHORITY, f"{directory}/pgha-ca.crt")
        else:
            # A major upgrade leaves the old version's directory behind.
            for path in sorted(self.root.glob("etc/postgresql/*/*/pgha-ca.crt"))[-1:]:
                yield self._whole(AUTHORITY, str(path.relative_to(self.root)))
