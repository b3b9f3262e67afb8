# SPDX-License-Identifier: GPL-3.0-or-later
"""The module pgbackrest_restore."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.config import BackupConfig
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.modules.pgbackrest_restore import work


@pytest.mark.parametrize("state", ["stopping", "swapped"])
def test_nothing_is_stopped_or_swapped_without_a_recovered_copy(tmp_path, state):
    config = BackupConfig("main", Instance(str(tmp_path / "data")))
    assert work(config, {"state": state}, check_mode=True)["changed"]
    with pytest.raises(PghaError, match="No restored copy"):
        work(config, {"state": state}, check_mode=False)
