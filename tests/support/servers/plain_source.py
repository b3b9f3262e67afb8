# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A plain PostgreSQL from the Debian package on one server of a lab, with the application."""

from ..clients.application import Application
from ..clients.client import SHOP
from .cluster import Cluster
from .lab import Server

USER = "mover"
PASSWORD = r"it's a: p\ss"
DEFAULT_INSTANCE = "LANG=C.UTF-8 pg_createcluster $(ls /usr/lib/postgresql) main && systemctl enable --now postgresql"
"""What Debian's package does when it is installed. The image has the package without it."""


def create(application: Application, client_prefixes: tuple[str, ...]) -> Server:
    """Create it with the package's defaults, prepare it as the guide says, and start the application."""
    cluster = application.cluster
    cluster.database, cluster.vips = cluster.database[:1], {}
    server = cluster.lab[cluster.database[0]]
    server.must(DEFAULT_INSTANCE)
    for prefix in client_prefixes:
        line = f"hostssl replication,all all {prefix}.0.0/16 scram-sha-256"
        server.must(f"cd /etc/postgresql/*/main && echo '{line}' >> pg_hba.conf")
    server.must("pg_conftool set listen_addresses '*' && pg_conftool set shared_preload_libraries pg_stat_statements")
    server.must("systemctl restart postgresql")
    cluster.must_sql(
        server,
        f"CREATE ROLE {USER} LOGIN REPLICATION PASSWORD $${PASSWORD}$$ IN ROLE pg_read_all_settings;"
        f"CREATE ROLE {SHOP} LOGIN PASSWORD '{cluster.password}'; CREATE DATABASE {SHOP} OWNER {SHOP};",
    )
    application.start()
    return server


def declare_application(standby: Cluster, application: Application) -> None:
    """Give the standby cluster what the application needs, and admit the clients of both labs."""
    standby.declare("application", application.variables)
    standby.playbooks.variables["pgha_client_networks"] = [
        f"{one.prefix}.0.0/16" for one in (standby, application.cluster)
    ]
