# SPDX-License-Identifier: GPL-3.0-or-later
"""A move that fails. The tests of the module crm_resource have the others."""

from unittest.mock import Mock

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.move import move


def test_it_leaves_neither_a_paused_pool_nor_a_constraint():
    gateway, poolers = Mock(**{"settle.side_effect": PghaError("busy")}), Mock()
    with pytest.raises(PghaError, match="busy"):
        move(gateway, "service", ["n1"], "n2", poolers, wait=1)
    poolers.checked().resume.assert_called_once()
    gateway.clear.assert_called_once_with("service", "n2")
