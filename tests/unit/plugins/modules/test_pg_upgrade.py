# SPDX-License-Identifier: GPL-3.0-or-later
"""The guards of the module pg_upgrade."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.modules.pg_upgrade import step


@pytest.mark.parametrize("state", ["linked", "received"])
def test_postgresql_is_not_stopped_while_failover_is_active(state):
    with pytest.raises(PghaError, match="not paused"):
        step(SimpleNamespace(phase="begun"), {"state": state}, paused=lambda: False)


@pytest.mark.parametrize("state", ["rolled_back", "absent"])
def test_there_is_no_rollback_after_the_switch(state):
    with pytest.raises(PghaError, match="cannot be undone"):
        step(SimpleNamespace(phase="switched"), {"state": state}, paused=lambda: True)
