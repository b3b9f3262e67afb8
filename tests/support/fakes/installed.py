# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The secrets of a cluster, and a directory with the files in which a host has them."""

import json
from collections.abc import Mapping
from pathlib import Path
from secrets import token_hex

import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.conf_file import render_pgpass
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.installed import Host

from ..local.certificates import issue

PASSWORDS = ("replication_password", "rewind_password", "monitor_password")
KEYS = ("corosync_key", "agent_key", "backup_key", "pgpool_key")


def new_secrets() -> dict[str, str]:
    """Return those of a new cluster."""
    authority = issue(f"{token_hex(4)} certificate authority")
    random = {name: "s" + token_hex(64 if name in KEYS else 20) for name in (*PASSWORDS, *KEYS)}
    return {**random, "tls_ca_certificate": authority.pem, "tls_ca_key": authority.key_pem()}


def secrets_file(path: Path, secrets: Mapping[str, str]) -> Path:
    """Write a secrets file."""
    path.write_text(yaml.safe_dump({"pgha_secrets": dict(secrets)}), encoding="utf-8")
    return path


def repository_files(secrets: Mapping[str, str]) -> dict[str, str]:
    """Return the files of the repository host of the cluster orders."""
    return {
        "etc/pgbackrest/conf.d/pgha-orders.conf": f"repo1-path=/backups\nrepo1-cipher-pass={secrets['backup_key']}\n",
        "etc/pgha/backup/orders-ca.crt": secrets["tls_ca_certificate"],
    }


def node_files(secrets: Mapping[str, str], name: str = "db1") -> dict[str, str]:
    """Return the files of one of its nodes, which has every service and also trusts a company's authority."""
    logins = render_pgpass({"copier": secrets["replication_password"], "rewinder": secrets["rewind_password"]})
    return repository_files(secrets) | {
        "pgpass": f"# BEGIN pgha.cluster\n{logins}# END pgha.cluster\n*:*:*:mine:other\n",
        "etc/pgha/node.json": json.dumps({"cluster": "orders", "stack": "vote", "name": name}),
        "etc/pgha/agent.json": json.dumps({"secret": secrets["agent_key"], "stack": "vote"}),
        "etc/pgha/postgres-exporter.password": secrets["monitor_password"],
        "etc/corosync/corosync.conf": "totem {\n    cluster_name: orders\n}\n",
        "etc/corosync/authkey": secrets["corosync_key"],
        "etc/postgresql/15/main/pgha-ca.crt": secrets["tls_ca_certificate"],
        "etc/pgha-proxy.orders": "",
        "etc/pgha-pgpool/key": secrets["pgpool_key"] + "\n",
        "etc/pgha-pgpool/ca.crt": secrets["tls_ca_certificate"] + issue("Example Root").pem,
        "var/lib/pgha-agent/state.json": "{}",
    }


def host_with(root: Path, files: Mapping[str, str], cluster: str = "orders", *, node: bool = True) -> Host:
    """Write the files below a directory, and return it as a host."""
    for path, text in files.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text, encoding="utf-8")
    return Host(cluster, node, "/pgpass", root)
