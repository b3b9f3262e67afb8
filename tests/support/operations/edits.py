# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ordinary edits of the inventory of a cluster with the application, proxies and backups. Each builds on the last."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

import yaml

from ..clients import intolerant
from ..clients.application import Application
from ..clients.client import SHOP
from ..local.certificates import issue
from ..servers.cluster import Cluster
from .steps import ENTRIES, ports_of

Check = Callable[[Application], None]
POSTGRESQL, PGPOOL = tuple(ENTRIES), ("Pgpool-II",)
"""The entries whose clients a restart disconnects."""
NAMED_RESTART = re.compile(r"rolling_restart\.yml(?! -e pgha_restart=updates)")
"""Every status also lists the command for updates."""
ON_THE_NODES = ("write VIP", "read VIP", "HAProxy write", "HAProxy read")
"""The entries at which a client sees the certificate of a node."""


@dataclass(frozen=True)
class Edit:
    """One edit. In its variables, ``{prefix}`` stands for that of the lab.

    :ivar variables: their new values; None removes one.
    :ivar check: fails unless the edit is in effect.
    :ivar restarts: the restart that the playbook has to name; empty if it must name none.
    """

    variables: Mapping[str, Any]
    check: Check
    restarts: tuple[str, ...] = ()
    playbook: str = "deploy"


def _answers(query: str, expected: str = "t") -> Check:
    def check(application: Application) -> None:
        assert application.ask(query) == expected, query

    return check


def _succeeds(command: str, host: str = "db1") -> Check:
    def check(application: Application) -> None:
        application.cluster.lab[host].must(command)

    return check


def _logs_in(**login: str) -> Check:
    def check(application: Application) -> None:
        for entry in (entry for entry, (_port, writable) in ENTRIES.items() if writable):
            with intolerant.connect(application.cluster, entry, **login) as session:
                assert session.execute("SELECT true").fetchall() == [(True,)], entry

    return check


def _verifies(authority: str, entries: tuple[str, ...] = tuple(ENTRIES)) -> Check:
    """The certificates are from this authority, and the hosts trust no other besides the cluster's own."""

    def check(application: Application) -> None:
        cluster = application.cluster
        own = cluster.inventory / f"group_vars/{cluster.cluster_name}-ca.crt"
        root = cluster.work / f"{authority}-root.crt" if authority else own
        for entry in entries:
            intolerant.connect(cluster, entry, sslmode="verify-ca", sslrootcert=str(root)).close()
        files = {"db1": "postgresql/*/main/pgha-", "db2": "postgresql/*/main/pgha-", "proxy1": "pgha-pgbouncer/"}
        for host, start in files.items():
            assert cluster.lab[host].must(f"grep -c BEGIN /etc/{start}ca.crt").strip() == str(1 + bool(authority)), host

    return check


def issue_certificates(cluster: Cluster) -> None:
    """Put the files of two company authorities beside the inventory."""
    addresses = tuple({host for host, _port in ports_of(cluster).values()})
    for name in ("first", "second"):
        root = issue(f"{name} root", days=365)
        intermediate = issue(f"{name} issuer", root, days=365)
        server = issue("db", intermediate, addresses, days=365)
        files = {"-root.crt": root.pem, ".crt": server.pem + intermediate.pem, ".key": server.key_pem()}
        for ending, text in files.items():
            (cluster.work / f"{name}{ending}").write_text(text, encoding="ascii")


def _tls(authority: str) -> dict[str, Any]:
    start = f"{{{{ inventory_dir | dirname }}}}/{authority}"
    return {"pgha_tls": {"certificate": f"{start}.crt", "key": f"{start}.key", "ca": f"{start}-root.crt"}}


def _settings(**more: Any) -> dict[str, Any]:
    cron = {"shared_preload_libraries": "pg_stat_statements,pg_cron", "cron.database_name": SHOP}
    return {"pgha_postgresql_settings": cron | more}


def _reporter(password: str, **more: Any) -> dict[str, Any]:
    shop = {"name": SHOP, "password": "{{ vault_shop_password }}"}
    return {"pgha_users": [shop, {"name": "reporter", "password": password, **more}]}


def _databases(*others: dict[str, Any]) -> dict[str, Any]:
    return {"pgha_databases": [{"name": SHOP, "owner": SHOP, "extensions": ["pg_cron"]}, *others]}


_READS = [{"database": SHOP, "type": "table", "objects": ["visits"], "privileges": ["SELECT"]}]
_REJECTS = [{"database": "all", "user": "all", "address": "192.0.2.7", "method": "reject"}]
EDITS = {
    "own_certificates": Edit(_tls("first"), _verifies("first"), PGPOOL),
    "another_authority": Edit(_tls("second"), _verifies("second", ON_THE_NODES), playbook="reload"),
    "no_own_certificates": Edit({"pgha_tls": None}, _verifies(""), PGPOOL),
    "pg_cron": Edit(
        {"pgha_packages": ["postgresql-15-cron"], **_settings(), **_databases()},
        _answers("SELECT count(*) FROM cron.job", "0"),
        POSTGRESQL,
    ),
    "a_role": Edit(_reporter("first"), _logs_in(user="reporter", password="first")),
    "its_password": Edit(_reporter("second"), _logs_in(user="reporter", password="second")),
    "a_privilege": Edit(
        _reporter("second", privileges=_READS), _answers("SELECT has_table_privilege('reporter', 'visits', 'SELECT')")
    ),
    "a_database": Edit(_databases({"name": "reports", "owner": SHOP}), _logs_in(dbname="reports")),
    "a_setting": Edit(_settings(work_mem="12MB"), _answers("SHOW work_mem", "12MB")),
    "a_rejected_client": Edit(
        {"postgresql_hba": _REJECTS}, _answers("SELECT bool_or(address = '192.0.2.7') FROM pg_hba_file_rules")
    ),
    "a_client_network": Edit(
        {"pgha_client_networks": ["{prefix}.0.0/24", "198.51.100.0/24"]},
        _succeeds("grep -F 198.51.100.0/24 /etc/pgha-pgbouncer/hba.conf", "proxy1"),
    ),
    "the_pool_size": Edit(
        {
            "pgha_pgbouncer": {"settings": {"default_pool_size": 40}},
            "pgha_pgpool": {"settings": {"num_init_children": 20}},
        },
        _succeeds(
            "grep -x 'default_pool_size = 40' /etc/pgha-pgbouncer/pgbouncer.ini"
            " && test $(pgrep --count --exact pgpool) -lt 30",
            "proxy1",
        ),
        PGPOOL,
    ),
    "the_lag_of_reads": Edit(
        {"pgha_haproxy": {"max_lag": "64MB"}},
        _succeeds("grep -E '64MB|67108864' /etc/pgha-haproxy/haproxy.cfg", "proxy1"),
    ),
    "the_firewall": Edit({"pgha_firewall": True}, _succeeds("nft list ruleset | grep 5432")),
    "monitoring": Edit({"pgha_monitoring": True}, _succeeds("systemctl is-active prometheus-postgres-exporter")),
    "an_alert_hook": Edit(
        {"pgha_hooks": {"command": "logger -t alert"}}, _succeeds("grep logger /etc/pgha/hooks.json")
    ),
    "the_backup_schedule": Edit(
        {"pgha_backup": {"repository": "host", "encrypt": True, "full": "Wed 03:17"}},
        _succeeds("grep -r 03:17 /etc/systemd/system --include 'pgha-*.timer'", "vote1"),
    ),
    "the_failure_tolerance": Edit(
        {"pgha_failure_tolerance_seconds": 20},
        _succeeds("grep -E 'tolerance.: *20' /etc/pgha/agent.json"),
    ),
    "a_dropped_database": Edit(
        _databases({"name": "reports", "state": "absent"}),
        _answers("SELECT count(*) FROM pg_database WHERE datname = 'reports'", "0"),
    ),
    "more_connections": Edit(
        _settings(work_mem="12MB", max_connections=300), _answers("SHOW max_connections", "300"), POSTGRESQL
    ),
}


def must_apply(application: Application, edit: Edit) -> None:
    """Make the edit, and run its playbook once. Only the restart that this names may disconnect a client."""
    cluster, file = application.cluster, application.cluster.inventory / "group_vars/all.yml"
    variables = yaml.safe_load(file.read_text(encoding="utf-8")) | dict(edit.variables)
    text = yaml.safe_dump({name: value for name, value in variables.items() if value is not None})
    file.write_text(cluster.example.filled(text), encoding="utf-8")
    with intolerant.on_every_port(cluster):
        output = cluster.playbooks.must(edit.playbook).output
    assert bool(NAMED_RESTART.search(output)) == bool(edit.restarts), output[-6000:]
    assert "drift" not in output, output[-6000:]
    if edit.restarts:
        with intolerant.on_every_port(cluster, may_fail=edit.restarts):
            cluster.playbooks.must("rolling_restart")
    edit.check(application)
    application.must_have_status_ok()
