# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passwords are sent in SQL statements, which the server must not log."""

import re

from ansible_collections.pgha.cluster.plugins.filter.role_arguments import session_options
from ansible_collections.pgha.cluster.tests.meta import house
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

# Each of these settings can record a statement by itself (checked on PostgreSQL 15).
LOGGING_OFF = {
    "log_statement": "none",
    "log_min_duration_statement": "-1",
    "log_min_duration_sample": "-1",
    "log_transaction_sample_rate": "0",
    "log_min_error_statement": "panic",
    "pg_stat_statements.track_utility": "off",
}


def test_no_statement_with_a_password_is_logged() -> None:
    sending = [
        task
        for path in PROJECT.glob("roles/*/tasks/*.yml")
        for task in house.load(path) or []
        if any("password" in inner.get("community.postgresql.postgresql_user", {}) for inner in house.mappings(task))
    ]
    assert sending
    for task in sending:
        assert "session_options(password=true)" in task["environment"]["PGOPTIONS"], task["name"]
    settings = dict(re.findall(r"-c (\S+)=(\S+)", session_options("15", password=True)))
    assert settings.items() >= LOGGING_OFF.items()
