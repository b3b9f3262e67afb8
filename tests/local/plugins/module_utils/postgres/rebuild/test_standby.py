# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of the steps in one run of pg_basebackup or pg_standby, and that a second run changes nothing."""

import hashlib
import json
import os
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway, parse, pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import History, Lsn, TimelineSwitch
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import pgdata_swap
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.standby import check_options
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.wal.wal_files import PAGE_HEADER, segment_name
from ansible_collections.pgha.cluster.tests.support.fakes.primary import (
    FIXTURES,
    PRINTED,
    Primary,
    arguments,
    old_data,
    patch_gateway,
    work,
)


@pytest.fixture(name="primary")
def _primary(monkeypatch: pytest.MonkeyPatch) -> Primary:
    return patch_gateway(monkeypatch)


@pytest.fixture(name="given")
def _given(tmp_path: Path) -> dict[str, Any]:
    return arguments(tmp_path)


def test_check_mode_reports_the_plan_and_changes_nothing(
    primary: Primary, given: dict[str, Any], tmp_path: Path
) -> None:
    old_data(given)
    result = work(given, check_mode=True, catalog_user="pgha_rewind")
    assert primary.logins == [("pgha_replication", "pgha_rewind")]
    assert (result["changed"], result["decision"], result["size_bytes"]) == (True, "clone", 4711)
    assert "did not shut down cleanly" in result["diff"]["before"]
    assert sorted(one.name for one in tmp_path.iterdir()) == ["bin", "main"]
    assert primary.requests == []


def test_a_run_clones_and_a_second_changes_nothing(primary: Primary, given: dict[str, Any]) -> None:
    data = old_data(given)
    first = work(given)
    assert (first["changed"], first["decision"]) == (True, "clone")
    assert (data / "global" / "pg_control").read_text() == "new\n"
    assert (Path(first["moved_aside"]) / "global" / "pg_control").read_text() == "old\n"
    assert primary.requests == ["slot pgha_n2"]
    assert first["progress_file"] in first["log"][0]
    second = work(given)
    assert (second["changed"], second["decision"]) == (False, "keep")
    assert "is in the primary's history" in second["reason"]
    assert second["diff"] == {"before": "", "after": ""}


def test_check_mode_and_a_real_run_report_the_same(primary: Primary, given: dict[str, Any]) -> None:
    old_data(given)
    announced, done = work(given, check_mode=True), work(given)
    assert primary.slot_ready
    assert {key: done[key] for key in announced if key != "log"} == {k: v for k, v in announced.items() if k != "log"}


def test_a_missing_slot_is_created_without_a_clone(primary: Primary, given: dict[str, Any]) -> None:
    work(given)
    primary.slot_ready = False
    result = work(given)
    assert (result["changed"], result["decision"]) == (True, "prepare")
    assert primary.requests == ["slot pgha_n2", "slot pgha_n2"]
    assert work(given)["changed"] is False


def test_a_missing_standby_signal_is_created(primary: Primary, given: dict[str, Any]) -> None:
    work(given)
    assert primary.slot_ready
    signal = Path(given["data_directory"]) / "standby.signal"
    signal.unlink()
    assert work(given)["decision"] == "prepare"
    assert signal.exists()


def test_the_connection_settings_of_a_manual_base_backup_are_removed(primary: Primary, given: dict[str, Any]) -> None:
    work(given)
    assert primary.slot_ready
    written = Path(given["data_directory"]) / "postgresql.auto.conf"
    written.write_text("work_mem = '4MB'\nprimary_conninfo = 'host=10.0.1.11'\n")
    assert work(given)["changed"] is False, "without connection_elsewhere the setting belongs in this file"
    result = work(given, connection_elsewhere=True)
    assert (result["decision"], written.read_text()) == ("prepare", "work_mem = '4MB'\n")
    assert "postgresql.auto.conf sets primary_conninfo" in result["reason"]
    assert work(given, connection_elsewhere=True)["changed"] is False


def test_a_running_server_gets_its_slot_and_keeps_its_file(
    primary: Primary, given: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    work(given)
    written = Path(given["data_directory"]) / "postgresql.auto.conf"
    written.write_text("primary_conninfo = 'host=10.0.1.11'\n")
    primary.slot_ready = False
    monkeypatch.setattr(pgdata, "in_use", lambda _data: True)
    assert work(given, connection_elsewhere=True)["decision"] == "prepare"
    assert primary.slot_ready
    assert written.read_text() == "primary_conninfo = 'host=10.0.1.11'\n", "the server itself writes it"


def test_recovery_settings_copied_from_the_primary_are_removed(primary: Primary, given: dict[str, Any]) -> None:
    tool = Path(given["bin_directory"]) / "pg_basebackup"
    brings = 'echo "recovery_target_lsn = \'0/5\'" > "$place/postgresql.auto.conf"\n'
    tool.write_text(tool.read_text() + brings)
    result = work(given, connection_elsewhere=True)
    assert primary.slot_ready
    assert result["decision"] == "clone"
    assert (Path(given["data_directory"]) / "postgresql.auto.conf").read_text() == ""


def test_an_interrupted_run_is_completed_without_a_second_copy(primary: Primary, given: dict[str, Any]) -> None:
    data = old_data(given)
    first = work(given)
    assert primary.slot_ready
    # The state right after the swap.
    Path(first["moved_aside"]).rename(pgdata.beside(data, "checked"))
    journal = pgdata.beside(data, "clone.json")
    journal.write_text(json.dumps({**pgdata.record(data), "in_place": False}))
    result = work(given)
    assert (result["decision"], result["moved_aside"]) == ("finish", first["moved_aside"])
    assert "copied_bytes" not in result
    assert work(given)["changed"] is False


def test_any_run_removes_a_partial_clone(primary: Primary, given: dict[str, Any]) -> None:
    data = old_data(given)
    work(given)
    partial = pgdata.beside(data, "clone")
    partial.mkdir()
    announced = work(given, check_mode=True)
    assert partial.exists()
    result = work(given)
    assert not partial.exists()
    assert {(one["changed"], one["decision"]) for one in (announced, result)} == {(True, "keep")}
    assert result["diff"]["after"].endswith("the partial clone next to it is removed\n")
    assert work(given)["changed"] is False


def test_a_clone_that_cannot_stream_is_an_error(primary: Primary, given: dict[str, Any]) -> None:
    primary.history = History(2, (TimelineSwitch(1, Lsn(1)),))
    with pytest.raises(PghaError, match="still cannot stream"):
        work(given)


def test_a_linked_data_directory_is_replaced_and_not_its_link(
    primary: Primary, given: dict[str, Any], tmp_path: Path
) -> None:
    (tmp_path / "disk").mkdir()
    link = Path(given["data_directory"])
    link.symlink_to(tmp_path / "disk" / "main")
    work(given)
    assert primary.slot_ready
    assert link.is_symlink()
    assert (tmp_path / "disk" / "main" / "standby.signal").exists()


@pytest.mark.parametrize("existed", [True, False])
def test_a_failed_clone_drops_only_the_slot_that_it_created(
    primary: Primary, given: dict[str, Any], existed: bool
) -> None:
    """The unused slot would retain WAL until the primary's disk is full."""
    primary.slot_ready = existed
    (Path(given["bin_directory"]) / "pg_basebackup").write_text("#!/bin/sh\nexit 1\n")
    with pytest.raises(PghaError):
        work(given)
    assert primary.requests == ["slot pgha_n2"] + ["no slot pgha_n2"] * (not existed)


def test_a_mapping_may_end_in_a_slash_and_must_match_a_tablespace(
    primary: Primary, given: dict[str, Any], tmp_path: Path
) -> None:
    primary.tablespaces = ("/srv/ts",)
    here = str(tmp_path / "ts")
    with pytest.raises(PghaError, match="no tablespace in /srv/tx") as refused:
        work(given, check_mode=True, tablespace_mapping={"/srv/tx": here})
    assert refused.value.expected == "/srv/ts"
    tool = Path(given["bin_directory"]) / "pg_basebackup"
    tool.write_text(tool.read_text() + 'echo "$@" > "$0.called"\n')
    work(given, tablespace_mapping={"/srv/ts/": here})
    assert f"--tablespace-mapping=/srv/ts={here}/" in Path(f"{tool}.called").read_text()


def test_a_server_that_was_started_during_the_clone_keeps_its_data(
    primary: Primary, given: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    """After a reboot, for example. It would keep running in the moved-aside directory."""
    data = old_data(given)
    with monkeypatch.context() as patch:
        patch.setattr(pgdata_swap, "in_use", lambda _data: True)
        with pytest.raises(PghaError, match="was started in"):
            work(given)
    assert (data / "global" / "pg_control").read_text() == "old\n"
    assert primary.slot_ready, "the verified clone still needs its WAL"
    work(given)
    assert (data / "global" / "pg_control").read_text() == "new\n"


# Rewinding


REWIND = f"""#!/bin/sh
for word in "$@"; do case "$word" in --target-pgdata=*) data="${{word#--target-pgdata=}}";; esac; done
case "$*" in
*--dry-run*) cat "{FIXTURES}/rewind-dry-run.txt" >&2;;
*) echo half > "$data/global/pg_control"; test ! -e "$data/broken" || exit 1
   cat "{FIXTURES}/rewind-dry-run.txt" >&2
   cp "{FIXTURES}/backup_label-rewound.txt" "$data/backup_label"; echo rewound > "$data/situation";;
esac
"""
SINGLE = """#!/bin/sh
while [ "$1" != -D ]; do shift; done
echo stopped-primary > "$2/situation"
"""


def situations(timeline: int) -> dict[str, str]:
    """Return the output of pg_controldata for the old primary (crashed, stopped, rewound) and for a clone."""
    crashed = PRINTED["crashed-primary"]
    return {
        "crashed-primary": crashed,
        "stopped-primary": crashed.replace("in production", "shut down"),
        "clone-not-started": PRINTED["clone-not-started"],
        "rewound": crashed.replace("in production", "in archive recovery")
        .replace(f"TimeLineID:       {timeline}", f"TimeLineID:       {timeline + 1}")
        .replace("ending location:     0/0", "ending location:     0/5000100")
        .replace("loc's timeline:     0", f"loc's timeline:     {timeline + 1}"),
    }


@pytest.fixture(name="diverged")
def _diverged(given: dict[str, Any], primary: Primary, monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """A crashed old primary, and a new primary whose WAL proves that it is the successor."""
    binaries, data = Path(given["bin_directory"]), old_data(given)
    # The new primary left this timeline before the old primary's last checkpoint.
    control = parse.control(PRINTED["crashed-primary"])
    divergence = Lsn(control.checkpoint_lsn.value - 100)
    primary.history = History(control.timeline + 1, (TimelineSwitch(control.timeline, divergence),))
    for name, text in situations(control.timeline).items():
        (binaries / f"{name}.txt").write_text(text)
    scripts = {
        "pg_controldata": f'#!/bin/sh\ncat "{binaries}/$(cat "$2/situation").txt"\n',
        "pg_rewind": REWIND,
        "pg_waldump": "#!/bin/sh\necho 'lsn: 0/04000060, prev 0/04000028, desc: CHECKPOINT_ONLINE redo 0/4000028;'\n",
        "postgres": SINGLE,
    }
    for name, script in scripts.items():
        (binaries / name).write_text(script)
        (binaries / name).chmod(0o755)
    wal = data / "pg_wal"
    wal.mkdir()
    place = divergence.segment_start(control.segment_bytes)
    # From the last common checkpoint, which the label names, to beyond the divergence point.
    for number in range(-2, 2):
        start = Lsn(place.value + number * control.segment_bytes)
        for timeline in (control.timeline, control.timeline + 1)[: 1 + (number == 0)]:
            header = PAGE_HEADER.pack(0xD110, 0, timeline, start.value)
            (wal / segment_name(timeline, start, control.segment_bytes)).write_bytes(header)
    own = wal / f"{control.timeline:08X}{place.file_name(control.segment_bytes)}"
    digest = hashlib.sha256(own.read_bytes()).hexdigest()
    monkeypatch.setattr(gateway, "digests", lambda login, names, length: [digest])
    monkeypatch.setattr(gateway, "checkpoint", lambda login: primary.requests.append("checkpoint"))
    return {**given, "rewind": True, "catalog_user": "pgha_rewind"}


def test_an_old_primary_is_rewound_and_a_second_run_changes_nothing(diverged: dict[str, Any], primary: Primary) -> None:
    result = work(diverged)
    assert result["decision"] == "rewind", result["reason"]
    assert primary.requests == ["slot pgha_n2", "checkpoint"]
    assert Path(result["diverged_wal"]).is_dir()
    data = Path(diverged["data_directory"])
    assert (data / "standby.signal").exists()
    second = work(diverged)
    assert (second["changed"], second["decision"]) == (False, "keep"), second["reason"]


def test_check_mode_reports_the_size_of_a_rewind_and_changes_nothing(
    diverged: dict[str, Any], primary: Primary
) -> None:
    data = Path(diverged["data_directory"])
    assert "MB to copy" not in work(diverged, check_mode=True)["reason"], "unknown before crash recovery"
    (data / "situation").write_text("stopped-primary\n")
    result = work(diverged, check_mode=True)
    assert (result["changed"], result["decision"]) == (True, "rewind")
    assert result["reason"].endswith("53 MB to copy")
    assert "undone" in result["diff"]["after"]
    assert primary.requests == []
    assert (data / "global" / "pg_control").read_text() == "old\n"


def test_a_rewind_that_fails_is_followed_by_a_clone(diverged: dict[str, Any], primary: Primary) -> None:
    data = Path(diverged["data_directory"])
    (data / "broken").touch()
    result = work(diverged)
    assert primary.slot_ready
    assert result["decision"] == "clone"
    assert result["reason"].startswith("a rewind failed (")
    assert "pg_rewind" in result["rewind_failed"] or "copy failed" in result["rewind_failed"]
    assert (data / "global" / "pg_control").read_text() == "new\n"
    assert (Path(result["moved_aside"]) / "broken").exists()
    assert not pgdata.beside(data, "rewind.json").exists()


def test_a_failure_before_pg_rewind_ends_the_run_and_the_next_run_rewinds(
    diverged: dict[str, Any], primary: Primary, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(*_: object) -> None:
        raise OSError(28, "No space left on device")

    with monkeypatch.context() as patch:
        patch.setattr("shutil.copyfile", full)
        with pytest.raises(PghaError) as failure:
            work(diverged)
    assert "No space left" in str(failure.value.said)
    assert (Path(diverged["data_directory"]) / "global" / "pg_control").read_text() == "old\n"
    assert work(diverged)["decision"] == "rewind"
    assert primary.slot_ready


def test_the_next_run_clones_after_an_interrupted_rewind(
    diverged: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupted(*_: object, **__: object) -> None:
        raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr(
            "ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.rewind.run_copy", interrupted
        )
        with pytest.raises(KeyboardInterrupt):
            work(diverged)
    assert work(diverged, check_mode=True)["decision"] == "clone"


def test_without_a_catalog_user_nothing_is_rewound(diverged: dict[str, Any]) -> None:
    assert work(diverged, check_mode=True, catalog_user="")["decision"] == "clone"
    assert work(diverged, check_mode=True, rewind=False)["decision"] == "clone"


# Option checks


VALID: dict[str, Any] = {"slot": "pgha_n2", "max_rate": 0}


@pytest.mark.parametrize("slot", ["Upper", 'a"b', "a b", "x" * 64])
def test_an_invalid_slot_name_is_refused(tmp_path: Path, slot: str) -> None:
    check_options(VALID, tmp_path)
    with pytest.raises(PghaError, match="not a valid replication slot name"):
        check_options(VALID | {"slot": slot}, tmp_path)


@pytest.mark.parametrize("rate", [10, 2000000])
def test_a_rate_out_of_range_is_refused(tmp_path: Path, rate: int) -> None:
    check_options(VALID | {"max_rate": 32}, tmp_path)
    with pytest.raises(PghaError, match="max_rate"):
        check_options(VALID | {"max_rate": rate}, tmp_path)


def test_root_is_refused_if_another_user_owns_the_data(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The clone would be owned by root, and PostgreSQL would not start."""
    monkeypatch.setattr("os.geteuid", lambda: 0)
    os.chown(tmp_path, 1, 1)
    for data in (tmp_path, tmp_path / "main"):
        with pytest.raises(PghaError, match="runs as root") as refused:
            check_options(VALID, data)
        assert refused.value.next_step == f"add 'become_user: {tmp_path.owner()}' to the task"
