# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real proxies go on logging in while the nodes get a certificate of another authority."""

from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.local.certificates import issue
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.local.proxies import NODES, PORTS, local_proxies
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

POOLERS = ("pgbouncer", "pgpool")


def test_the_poolers_trust_both_authorities_without_a_restart_and_then_only_the_new_one(tmp_path, monkeypatch):
    root = issue("company")
    with local_proxies() as proxies:
        proxies.render()
        proxies.start(*PORTS)
        place, old = proxies.directory, (proxies.directory / "pgha-pgpool/ca.crt").read_text()
        unit = "ActiveState=active LoadState=loaded UnitFileState=enabled NeedDaemonReload=no"
        unit += " InactiveExitTimestampMonotonic=0 StateChangeTimestampMonotonic=0"
        reload = f"kill -HUP {proxies.processes['pgbouncer'].pid}"
        FakePrograms(tmp_path / "bin", monkeypatch).add(
            "systemctl", f"case $1 in show) printf '%s\\n' {unit};; reload) {reload};; esac"
        )

        def trust(*, keep_former, check_mode=False):
            arguments = {"authorities": root.pem, "proxies": list(PORTS), "keep_former": keep_former, "etc": place}
            result = run_call("stacks.authorities.trust", arguments, check_mode=check_mode)
            return result["changed"], result["former"]

        def must_admit_to_new_backends():
            ours = "FROM pg_stat_activity WHERE client_addr IS NOT NULL"
            proxies.server.sql(f"SELECT pg_terminate_backend(pid, 5000) {ours}")
            for name in POOLERS:
                wait_until(lambda name=name: proxies.admits(PORTS[name]), 15, f"{name} reaches PostgreSQL")

        assert trust(keep_former=True, check_mode=True) == trust(keep_former=True) == (True, old)
        assert trust(keep_former=True) == (False, old)
        must_admit_to_new_backends()

        new = issue("db", root, tuple(NODES.values()))
        (place / "pgha-pgpool/server.crt").write_text(new.pem)
        (place / "pgha-pgpool/server.key").write_text(new.key_pem())
        loaded = proxies.server.sql("SELECT pg_conf_load_time()")
        proxies.server.sql("SELECT pg_reload_conf()")
        wait_until(lambda: proxies.server.sql("SELECT pg_conf_load_time()") != loaded, 30, "PostgreSQL has reloaded")
        must_admit_to_new_backends()

        assert trust(keep_former=False) == (True, "")
        assert [(place / f"pgha-{name}/ca.crt").read_text() for name in POOLERS] == [root.pem] * 2
        must_admit_to_new_backends()
