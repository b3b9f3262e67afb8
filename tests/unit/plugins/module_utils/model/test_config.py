# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How advice spells the command that runs a playbook."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.config import ClusterConfig


@pytest.mark.parametrize(
    ("prefix", "playbook"), [("playbooks/", "playbooks/failover.yml"), ("pgha.cluster.", "pgha.cluster.failover")]
)
def test_a_playbook_is_named_by_its_path_or_its_qualified_name(prefix: str, playbook: str) -> None:
    config = ClusterConfig(command=f"ansible-playbook {prefix}")
    assert config.play("failover") == f"ansible-playbook {playbook}"
    assert config.play("failover", "n2") == f"ansible-playbook {playbook} -e pgha_target=n2"
