# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pool mode by version, and what a host reports."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.proxy import installed, pgbouncer

OLD, NEW = [1, 18, 0], [1, 21, 0]


@pytest.mark.parametrize(
    ("hosts", "settings", "mode", "protection"),
    [
        ([(OLD, "")], {}, "session", ""),
        ([(NEW, "")], {}, "session", ""),
        ([(NEW, "")], {"pool_mode": "transaction"}, "transaction", "tracks"),
        ([(NEW, ""), (OLD, "")], {}, "session", ""),
        ([(OLD, ""), (OLD, "transaction")], {}, "transaction", "forgets"),
        ([(NEW, "transaction")], {}, "transaction", "tracks"),
        ([(NEW, "session")], {}, "session", ""),
        ([(OLD, "transaction")], {"pool_mode": "session"}, "session", ""),
        ([(OLD, "")], {"pool_mode": "statement", "server_reset_query_always": 0}, "statement", "forgets"),
        ([(NEW, "")], {"pool_mode": "transaction", "max_prepared_statements": 0}, "transaction", "forgets"),
    ],
)
def test_clients_never_share_a_prepared_statement(hosts, settings, mode, protection):
    chosen = pgbouncer.pooling([{"version": version, "pool_mode": has} for version, has in hosts], settings)
    assert chosen.settings["pool_mode"] == mode
    assert bool(chosen.settings.get("max_prepared_statements")) == (protection == "tracks")
    assert bool(chosen.settings.get("server_reset_query_always")) == bool(chosen.warning) == (protection == "forgets")


@pytest.mark.parametrize("version", [OLD, NEW])
@pytest.mark.parametrize("running", ["", *pgbouncer.MODES])
def test_a_deploy_is_refused_while_clients_share_sessions_and_the_inventory_does_not_ask_for_it(version, running):
    hosts = [{"version": version, "pool_mode": running}]
    assert (f"runs in {running} mode" in pgbouncer.pooling(hosts, {}).refusal) == (running not in ("", "session"))
    assert not any(pgbouncer.pooling(hosts, {"pool_mode": mode}).refusal for mode in pgbouncer.MODES)


@pytest.mark.parametrize(("own", "query"), [("DISCARD ALL", "DISCARD ALL"), ("RESET ALL", "DEALLOCATE ALL; RESET ALL")])
def test_a_reset_query_of_the_user_still_runs(own, query):
    settings = {"pool_mode": "transaction", "server_reset_query": own, "server_reset_query_always": True}
    assert pgbouncer.pooling([{"version": OLD}], settings).settings["server_reset_query"] == query


def test_a_host_reports_what_is_installed_and_configured(tmp_path):
    (tmp_path / "pgbouncer").touch()
    (tmp_path / "pgha-pgbouncer").mkdir()
    (tmp_path / "pgha-pgbouncer/pgbouncer.ini").write_text("[pgbouncer]\npool_mode = Transaction\n")
    found = installed.read(
        lambda *_argv, **_more: Completed(0, "PgBouncer 1.18.0\nlibevent 2.1.12", ""), tmp_path, tmp_path
    )
    assert found["pgbouncer"] == {
        "version": OLD,
        "configured": True,
        "pool_mode": "transaction",
        "settings": {"pool_mode": "Transaction"},
    }
    assert found["haproxy"] == {"version": [], "configured": False}
