# SPDX-License-Identifier: GPL-3.0-or-later
"""Files of settings."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.settings_file import load_settings
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig


@pytest.mark.parametrize("text", ["", "null", "[]", '{"cluster": "demo"}'])
def test_a_damaged_file_names_the_remedy(tmp_path, text):
    (tmp_path / "node.json").write_text(text)
    with pytest.raises(PghaError, match="cannot be read") as raised:
        load_settings(NodeConfig, tmp_path / "node.json")
    assert "deploy" in raised.value.next_step
