# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ordinary events before a real rewind, none of which may cost a clone or the server log."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin import data
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import file_access, rewind
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.local.postgres import OWNER


@pytest.fixture
def failed_over():
    with busy.small_segments("logging_collector = on", "wal_keep_size = 64MB") as old:
        new = old.standby()
        busy.promote(new)
        old.sql("INSERT INTO ledger DEFAULT VALUES", "DO 'BEGIN RAISE LOG ''last words''; END'")
        old.stop()
        yield old, new, busy.arguments(old, new, clone=False)


def test_the_rewind_waits_for_a_file_of_root_to_go_and_keeps_the_log(failed_over):
    old, new, given = failed_over
    copy = new.data / "postgresql.auto.conf.bak"
    copy.write_text("x")
    copy.chmod(0o600)
    assert file_access.inaccessible(new.data, OWNER) == [copy]
    with pytest.raises(data.NeedsOperatorError, match=f"on the primary cannot read {copy.name};"):
        as_owner(data.check, given)
    with pytest.raises(rewind.InaccessibleFileError):
        as_owner(busy.work, given)
    # pg_rewind deletes one that only the former primary has.
    copy.rename(old.data / copy.name)
    result = as_owner(busy.work, given)
    assert result["decision"] == "rewind"
    assert any("last words" in log.read_text() for log in Path(result["diverged_wal"], "log").iterdir())


def test_a_refused_connection_is_retried(failed_over, monkeypatch):
    old, new, given = failed_over
    real, refusals = rewind.Rewinder._argv, []

    def argv(self):
        call = real(self)
        return [word.replace(f"'{new.port}'", "'1'") for word in call] if refusals and refusals.pop() else call

    monkeypatch.setattr(rewind.Rewinder, "_argv", argv)
    monkeypatch.setattr(rewind, "RETRY_SECONDS", (0,))
    refusals[:] = [True, True]
    with pytest.raises(PghaError, match="The copy failed"):
        as_owner(busy.work, given)
    assert not pgdata.half_rewound(old.data)
    monkeypatch.setattr(
        "ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.standby.utc_stamp", lambda: "later"
    )
    refusals[:] = [True]
    assert as_owner(busy.work, given)["decision"] == "rewind"


def test_a_detached_rewind_is_taken_over_by_the_next_run(failed_over):
    old, new, given = failed_over
    assert not as_owner(busy.work, {**given, "wait": 0.001})["finished"]
    result = as_owner(busy.work, {**given, "wait": 120})
    assert (result["finished"], result["decision"]) == (True, "rewind")
    assert as_owner(busy.work, {**given, "wait": 120})["decision"] == "keep"
    busy.stream(old, new)
    busy.assert_equal(new, old)
