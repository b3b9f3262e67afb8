# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restart of the primary checks again before it stops anything. The journeys run the restart."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.control.operations import restart_primary
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY, with_manager


def check(**changes):
    manager = SimpleNamespace(read=lambda: (with_manager(PRIMARY, **changes).manager, None))
    return restart_primary(NodeConfig("demo", "n1", ""), manager, check_mode=True)


@pytest.mark.parametrize("changes", [{"role": "standby"}, {"paused": True}, {"candidates": []}])
def test_only_the_primary_of_a_redundant_cluster_restarts(changes):
    check()
    with pytest.raises(PghaError, match="no longer the primary"):
        check(**changes)
