# SPDX-License-Identifier: GPL-3.0-or-later
"""The module pgbackrest_stanza."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.config import BackupConfig
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import inherited
from ansible_collections.pgha.cluster.plugins.modules.pgbackrest_stanza import work
from ansible_collections.pgha.cluster.tests.support.fakes.backup_repository import Repository


def test_the_stanza_of_another_database_is_changed_only_for_an_upgrade(monkeypatch):
    control, repository = SimpleNamespace(system_identifier="7"), Repository()
    monkeypatch.setattr(pgdata, "control", lambda *_paths: control)
    monkeypatch.setattr(inherited, "save", lambda *_paths: None)
    assert not work(BackupConfig("main"), repository.tool, "present", check_mode=False)["changed"]
    control.system_identifier = "8"
    with pytest.raises(PghaError, match="belongs to another database"):
        work(BackupConfig("main"), repository.tool, "present", check_mode=False)
    assert work(BackupConfig("main"), repository.tool, "upgraded", check_mode=True)["changed"]
    assert not repository.calls
    work(BackupConfig("main"), repository.tool, "upgraded", check_mode=False)
    assert repository.calls == [["stanza-upgrade"]]


def test_a_node_must_see_the_stanza():
    with pytest.raises(PghaError, match="does not see the stanza"):
        work(BackupConfig("main"), Repository(status=1).tool, "visible", check_mode=False)
