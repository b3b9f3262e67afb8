# SPDX-License-Identifier: GPL-3.0-or-later
"""The stanza and the phases of a restore, as the playbooks call them."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import calls
from ansible_collections.pgha.cluster.plugins.module_utils.backup.config import BackupConfig, config_of
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import inherited
from ansible_collections.pgha.cluster.tests.support.fakes.backup_repository import Repository
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


def use(monkeypatch, repository):
    monkeypatch.setattr(calls, "load", BackupConfig)
    monkeypatch.setattr(calls, "PgBackRest", lambda _stanza: repository.tool)


def test_the_stanza_of_another_database_is_changed_only_for_an_upgrade(monkeypatch):
    control, repository = SimpleNamespace(system_identifier="7"), Repository()
    use(monkeypatch, repository)
    monkeypatch.setattr(pgdata, "control", lambda *_paths: control)
    monkeypatch.setattr(inherited, "save", lambda *_paths: None)
    assert not calls.create_stanza("main", check_mode=False)["changed"]
    control.system_identifier = "8"
    with pytest.raises(PghaError, match="belongs to another database"):
        calls.create_stanza("main", check_mode=False)
    assert calls.create_stanza("main", upgrade=True, check_mode=True)["changed"]
    assert not repository.calls
    calls.create_stanza("main", upgrade=True, check_mode=False)
    assert repository.calls == [["stanza-upgrade"]]


def test_a_node_must_see_the_stanza(monkeypatch):
    use(monkeypatch, Repository(status=1))
    with pytest.raises(PghaError, match="does not see the stanza"):
        calls.require_stanza("main", check_mode=False)


@pytest.mark.parametrize("phase", ["stopping", "swapped"])
def test_nothing_is_stopped_or_swapped_without_a_recovered_copy(tmp_path, monkeypatch, phase):
    config = config_of({"stanza": "main", "data_directory": str(tmp_path / "data")})
    monkeypatch.setattr(calls, "load", lambda _stanza: config)
    arguments = {"stanza": "main", "phase": phase}
    assert run_call("backup.calls.advance_restore", arguments, check_mode=True)["skipped"]
    assert "No restored copy" in run_call("backup.calls.advance_restore", arguments)["msg"]
