# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which edits of a pooler are a reload, a named restart, or a restart in the deploy."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.proxy.restarts import needed, settings_in

PGPOOL = {"port": "9999", "backend_port0": "5000", "num_init_children": "64", "log_statement": "on"}
PGBOUNCER = {"listen_port": "6432", "pool_mode": "transaction", "default_pool_size": "20"}


@pytest.mark.parametrize(
    ("program", "before", "after", "now", "later"),
    [
        ("pgpool", {}, PGPOOL, [], []),
        ("pgpool", PGPOOL, PGPOOL | {"log_statement": "off", "write_function_list": "'f'"}, [], []),
        ("pgpool", PGPOOL, PGPOOL | {"num_init_children": "99", "future": "1"}, [], ["future", "num_init_children"]),
        ("pgpool", PGPOOL | {"client_idle_limit": "5"}, PGPOOL, [], ["client_idle_limit"]),
        ("pgpool", PGPOOL, PGPOOL | {"backend_port0": "5100"}, ["backend_port0"], ["backend_port0"]),
        ("pgbouncer", {}, PGBOUNCER | {"pool_mode": "session"}, [], []),
        ("pgbouncer", PGBOUNCER, PGBOUNCER | {"default_pool_size": "40", "pkt_buf": "8192"}, [], ["pkt_buf"]),
        ("pgbouncer", PGBOUNCER, PGBOUNCER | {"listen_port": "6433"}, ["listen_port"], []),
        ("pgbouncer", PGBOUNCER, PGBOUNCER | {"pool_mode": "session"}, ["pool_mode"], []),
        ("pgbouncer", PGBOUNCER | {"pool_mode": "session"}, PGBOUNCER, [], []),
    ],
)
def test_restarts(program, before, after, now, later):
    assert vars(needed(program, before, after)) == {"now": now, "later": later}


def test_a_database_of_pgbouncer_is_no_setting():
    assert settings_in("# x\n[databases]\nport = host=a port=1\n\n[pgbouncer]\npkt_buf = 1\n") == {"pkt_buf": "1"}
