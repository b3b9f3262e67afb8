# SPDX-License-Identifier: GPL-3.0-or-later
"""What a repository holds, and which backup reaches a target."""

import json

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import catalog, restore_plan, target
from ansible_collections.pgha.cluster.plugins.module_utils.backup.config import BackupConfig
from ansible_collections.pgha.cluster.plugins.module_utils.backup.pgbackrest import Archive
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.tests.support.fakes.backup_repository import (
    NOON,
    Repository,
    backup,
    segment,
    segments,
)
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

FORK = {"00000002.history": "1\t0/5000100\tno recovery target specified\n"}


@pytest.mark.parametrize("version", ["2.45", "2.55"])
def test_real_output_is_read(version):
    text = (PROJECT / f"tests/fixtures/pgbackrest/info-{version}.json").read_text()
    found, raw = catalog.parse_info(text, 15), json.loads(text)[0]
    assert (found.archive_id, found.system_identifier) == ("15-1", str(raw["db"][0]["system-id"]))
    assert [one.label for one in found.backups] == [one["label"] for one in raw["backup"]]
    assert {one.segment_bytes for one in found.backups} == {2**24}
    assert catalog.parse_info(text, 14) == catalog.Catalog()


def test_an_unreadable_repository_is_not_an_empty_one():
    assert Repository(status=1).tool.catalog() == catalog.Catalog()
    with pytest.raises(PghaError, match="cannot be read"):
        Repository(status=99).tool.catalog()


@pytest.mark.parametrize(
    ("archived", "histories", "last", "gap"),
    [
        (segments(1, range(3, 300)), {}, 299, ""),
        (segments(1, [3, 4, 6]), {}, 4, segment(1, 5)),
        (set(), {}, 2, segment(1, 3)),
        # The old primary's WAL after the fork does not count, and the segment of the fork is the new timeline's.
        (segments(1, [3, 4, 5, 9]) | segments(2, [5, 6]), FORK, 6, ""),
        (segments(1, [3, 4, 5]) | segments(2, [6]), FORK, 4, segment(2, 5)),
        (segments(1, [3]) | segments(2, [5]), FORK, 3, segment(1, 4)),
        (segments(1, [3, 4]) | segments(2, [5]), {}, 3, "00000002.history"),
    ],
)
def test_gaps_are_found_along_the_newest_timeline(archived, histories, last, gap):
    tool = Repository([backup("A", 3)], archived, histories).tool
    found = Archive(tool, tool.catalog()).reach(tool.catalog().backups[0])
    assert found.last.value >> 24 == last
    assert found.gap == (gap and f"the WAL file {gap} is missing from the archive")


@pytest.fixture
def plan(monkeypatch):
    monkeypatch.setattr(restore_plan.pgdata, "major_version", lambda _binaries: 15)
    backups = [backup("A", 2), backup("B", 4, finished=NOON + 60), backup("abandoned", 6, finished=NOON + 120)]

    def planned(*words, lost=()):
        archived = (segments(1, range(2, 8)) | segments(2, [5, 6])) - set(lost)
        found = restore_plan.plan(BackupConfig("main"), Repository(backups, archived, FORK).tool, target.Target(*words))
        return [one.label for one in found.backups]

    return planned


def test_the_newest_backup_before_the_target_on_its_timeline_is_chosen(plan):
    assert plan("latest") == ["B"]
    assert plan("latest", "", 1) == ["abandoned"]
    assert plan("time", "2026-01-01 12:01:00.5+00:00") == ["A"]
    assert plan("time", "2026-01-01 13:01:01+01:00") == ["B"]
    assert plan("lsn", "0/40000FF") == ["A"]
    assert plan("name", "point") == ["B", "A"]


@pytest.mark.parametrize(
    ("words", "lost", "why"),
    [
        (("time", "2026-01-01 11:00:00+00:00"), (), "No backup on the history"),
        (("time", "2999-01-01 11:00:00+00:00"), (), "in the future"),
        (("lsn", "0/7000000"), (), "the archive ends before"),
        (("lsn", "0/6000028"), [segment(2, 5)], "is missing"),
        (("latest",), [segment(2, 5)], "is missing"),
        (("name", "point"), [segment(1, 4)], "is missing"),
        (("latest", "", 3), (), "no history of timeline 3"),
    ],
)
def test_an_unreachable_target_is_refused(plan, words, lost, why):
    with pytest.raises(PghaError, match=why):
        plan(*words, lost=lost)


def test_a_recovery_that_ends_before_the_last_segment_is_refused(tmp_path):
    (tmp_path / "pg_wal").mkdir()
    (tmp_path / "pg_wal/00000002.history").write_text(FORK["00000002.history"])

    def ended(last):
        planned = restore_plan.RestorePlan(target.Target(), [], 1, catalog.Reach(catalog.Lsn(last << 24)), "7")
        planned.refuse_early_end(tmp_path)

    ended(5)
    with pytest.raises(PghaError, match="damaged"):
        ended(6)


def test_tablespaces_are_read_from_a_manifest():
    manifest = '[backup:target]\npg_tblspc/16384={"path":"/far away","tablespace-id":"16384","type":"link"}\n'
    assert catalog.tablespaces_in(manifest + '[target:path]\npg_tblspc/16384={"mode":"0700"}\n') == {"/far away": 0}
