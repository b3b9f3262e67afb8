# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks before a rewind, the order of its steps, and what an interrupted or failed rewind leaves behind."""

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway, parse, pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import (
    Control,
    History,
    Lsn,
    Position,
    TimelineSwitch,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import file_access
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.plan import Source
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.rewind import Rewinder
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.wal.wal_files import PAGE_HEADER

FIXTURES = Path(__file__).resolve().parents[5] / "fixtures" / "postgres" / "15"
LABEL = (FIXTURES / "backup_label-rewound.txt").read_text()
COST = (FIXTURES / "rewind-dry-run.txt").read_text()
CRASHED = (FIXTURES / "controldata-crashed-primary.txt").read_text()
CONTROL = parse.control(CRASHED)
SEGMENT = 16 * 2**20
DIVERGENCE = Lsn(0x3000000 + 5000)
HISTORY = History(2, (TimelineSwitch(1, DIVERGENCE),))
DIVERGENCE_SEGMENT = "000000020000000000000003"
DIVERGED = replace(CONTROL, timeline=1, checkpoint_lsn=Lsn(0x3000060), redo_lsn=Lsn(0x3000028))
PRIMARY = Source(True, CONTROL.system_identifier, HISTORY, Lsn(0x9000000), 15)
# A fake pg_rewind: its output and its effect on the data directory.
REWIND = """#!/bin/sh
for word in "$@"; do case "$word" in --target-pgdata=*) data="${{word#--target-pgdata=}}";; esac; done
cp "{label}" "$data/backup_label"
cp "{segment}" "$data/pg_wal/{copied}"
cat "{output}" >&2
exit {status}
"""


@dataclass
class Tools:
    """Fake PostgreSQL tools that record their calls."""

    dry_run: Completed = field(default_factory=lambda: Completed(0, "", COST))
    recovery: Completed = field(default_factory=lambda: Completed(0, "", ""))
    forbidden: Path | None = None
    called: list[str] = field(default_factory=list)
    passwords: list[str] = field(default_factory=list)

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        self.called.append(" ".join(argv))
        self.passwords.append((env or {}).get("PGPASSWORD", ""))
        if argv[0].endswith("pg_controldata"):
            return Completed(0, CRASHED.replace("Minimum recovery ending location:     0/0", f"{MIN}3000200"), "")
        if "--single" in argv and self.forbidden is not None and self.forbidden.exists():
            return Completed(1, "", "FATAL:  standby mode is not supported by single-user servers")
        return self.recovery if "--single" in argv else self.dry_run


MIN = "Minimum recovery ending location:     0/"


@pytest.fixture(name="tools")
def _tools() -> Tools:
    return Tools()


@pytest.fixture(name="primary")
def _primary(monkeypatch: pytest.MonkeyPatch, wal: bytes) -> dict[str, Any]:
    """A fake primary: the digests of its files, and the requests it received."""
    state: dict[str, Any] = {"digest": [hashlib.sha256(wal[:5000]).hexdigest()], "gone": "", "checkpoints": 0}

    def checkpoint(login: dict[str, Any]) -> None:
        state["checkpoints"] += 1

    def digests(login: dict[str, Any], names: list[str], length: int) -> list[str]:
        state["names"], state["length"] = names, length
        return list(state["digest"])

    def missing_wal(login: dict[str, Any], place: Position, segment_bytes: int, position: Lsn) -> str:
        state["from"] = place
        return str(state["gone"])

    monkeypatch.setattr(gateway, "flushed", lambda _login: PRIMARY.position)
    monkeypatch.setattr(gateway, "wal_segments", lambda _login: set())
    monkeypatch.setattr(gateway, "fetch_wal", lambda _login, _name, _path: False)
    monkeypatch.setattr(file_access, "unreadable_on", lambda _login: "")
    for function in (checkpoint, digests, missing_wal):
        monkeypatch.setattr(gateway, function.__name__, function)
    return state


@pytest.fixture(name="wal")
def _wal() -> bytes:
    return PAGE_HEADER.pack(0xD110, 0, 1, 3 * SEGMENT) + bytes(number % 251 for number in range(8000))


@pytest.fixture(name="rewinder")
def _rewinder(tmp_path: Path, tools: Tools, wal: bytes) -> Rewinder:
    data, binaries = tmp_path / "main", tmp_path / "bin"
    for directory in (data / "pg_wal", data / "global", binaries):
        directory.mkdir(parents=True)
    (data / "global" / "pg_control").touch()
    for name in ("000000010000000000000002", "000000010000000000000003", "000000010000000000000004"):
        (data / "pg_wal" / name).write_bytes(wal + name.encode())
    (data / "pg_wal" / "000000010000000000000004").write_bytes(PAGE_HEADER.pack(0xD110, 0, 1, 4 * SEGMENT))
    # Recycled: it still has the page address of its former use.
    (data / "pg_wal" / "000000010000000000000005").write_bytes(PAGE_HEADER.pack(0xD110, 0, 1, SEGMENT))
    (binaries / "pg_controldata").touch()
    script(binaries, 0)
    login = {"host": "10.0.1.100", "user": "pgha_rewind", "password": "s3cret"}
    return Rewinder(data, binaries, login, "/etc/postgresql/15/main/postgresql.conf", 60, 0, tools)


def script(
    binaries: Path, status: int, output: str = "rewind-dry-run.txt", copied: str = DIVERGENCE_SEGMENT, address: int = 3
) -> None:
    path, label, segment = binaries / "pg_rewind", FIXTURES / "backup_label-rewound.txt", binaries / "segment"
    segment.write_bytes(PAGE_HEADER.pack(0xD110, 0, 1, address * SEGMENT))
    path.write_text(REWIND.format(label=label, status=status, output=FIXTURES / output, copied=copied, segment=segment))
    path.chmod(0o755)


def rewind(rewinder: Rewinder, control: Control = DIVERGED, stamp: str = "20260101T000000Z") -> dict[str, Any]:
    with pgdata.beside(rewinder.data, "progress").open("a+", encoding="utf-8") as progress:
        return rewinder.rewind(control, HISTORY, stamp, progress)


def test_the_wal_before_the_divergence_point_is_compared(rewinder: Rewinder, primary: dict[str, Any]) -> None:
    assert rewinder.blocker(DIVERGED, PRIMARY, {}) == ""
    assert primary["length"] == 5000
    assert primary["names"] == [
        "000000010000000000000003", "000000010000000000000003.partial", "000000020000000000000003",
    ]  # fmt: skip
    assert primary["from"] == Position(2, DIVERGENCE)


@pytest.mark.parametrize(
    ("situation", "digests"),
    [("the primary has none of the files", []), ("all differ", ["0" * 64]), ("one differs", ["own", "0" * 64])],
)
def test_wal_that_is_not_provably_identical_blocks_the_rewind(
    rewinder: Rewinder, primary: dict[str, Any], wal: bytes, situation: str, digests: list[str]
) -> None:
    own = hashlib.sha256(wal[:5000]).hexdigest()
    primary["digest"] = [own if digest == "own" else digest for digest in digests]
    assert "not provably the primary's" in rewinder.blocker(DIVERGED, PRIMARY, {}), situation


def test_missing_local_wal_blocks_the_rewind(rewinder: Rewinder, primary: dict[str, Any]) -> None:
    (rewinder.data / "pg_wal" / "000000010000000000000003").unlink()
    assert "not provably" in rewinder.blocker(DIVERGED, PRIMARY, {})
    assert "names" not in primary


def test_a_divergence_at_a_segment_boundary_compares_the_previous_segment(
    rewinder: Rewinder, primary: dict[str, Any]
) -> None:
    edge = replace(PRIMARY, history=History(2, (TimelineSwitch(1, Lsn(0x4000000)),)))
    own = rewinder.data / "pg_wal" / "000000010000000000000003"
    primary["digest"] = [hashlib.sha256(own.read_bytes()).hexdigest()]
    assert rewinder.blocker(DIVERGED, edge, {}) == ""
    assert primary["length"] == SEGMENT
    assert primary["names"][0] == "000000010000000000000003"


def test_wal_that_the_primary_has_removed_blocks_the_rewind(rewinder: Rewinder, primary: dict[str, Any]) -> None:
    primary["gone"] = "requested WAL segment has already been removed"
    assert "already been removed" in rewinder.blocker(DIVERGED, PRIMARY, {})


def test_the_cost_comes_from_a_dry_run(rewinder: Rewinder, tools: Tools) -> None:
    assert rewinder.cost() == 53 * 2**20
    assert "--dry-run" in tools.called[0]
    assert "s3cret" not in tools.called[0]
    assert tools.passwords == ["s3cret"]


def test_before_the_primarys_first_checkpoint_the_cost_is_not_known(rewinder: Rewinder, tools: Tools) -> None:
    tools.dry_run = Completed(0, "", (FIXTURES / "rewind-not-required.txt").read_text())
    assert rewinder.cost() is None


def test_an_error_of_pg_rewind_is_reported(rewinder: Rewinder, tools: Tools) -> None:
    tools.dry_run = Completed(1, "", (FIXTURES / "rewind-wal-recycled.txt").read_text())
    with pytest.raises(PghaError, match="pg_rewind failed") as failure:
        rewinder.cost()
    assert "could not find previous WAL record" in str(failure.value.said)


def test_a_crashed_server_replays_its_wal_first_and_keeps_it(
    rewinder: Rewinder, tools: Tools, primary: dict[str, Any]
) -> None:
    # As the resource agent leaves it when it refuses to start an old primary: "standby mode is not supported".
    (rewinder.data / "standby.signal").touch()
    tools.forbidden = rewinder.data / "standby.signal"
    done = rewind(rewinder)
    recovery = tools.called[0]
    assert "--single" in recovery
    assert "wal_keep_size=2147483647" in recovery
    assert "config_file=/etc/postgresql/15/main/postgresql.conf" in recovery
    assert not [call for call in tools.called if "--dry-run" in call], "a dry run would double the time"
    assert primary["checkpoints"] == 1, "until a checkpoint the primary's control data have the old timeline"
    assert done["copied_bytes"] == 53 * 2**20


def test_a_rewind_keeps_the_diverged_wal_and_leaves_a_standby_and_no_journal(
    rewinder: Rewinder, primary: dict[str, Any]
) -> None:
    older = pgdata.beside(rewinder.data, "diverged-20250101T000000Z")
    older.mkdir()
    (rewinder.data / "backup_manifest").touch()
    kept = Path(rewind(rewinder)["diverged_wal"])
    assert primary["checkpoints"] == 1
    assert sorted(one.name for one in kept.iterdir()) == ["000000010000000000000003", "000000010000000000000004"]
    assert older.exists()
    assert (rewinder.data / "standby.signal").exists()
    assert not (rewinder.data / "backup_manifest").exists()
    assert not pgdata.half_rewound(rewinder.data)


@pytest.mark.parametrize("failing", ["recovery", "the primary", "the copy"])
def test_a_failure_before_pg_rewind_leaves_data_that_can_be_rewound(
    rewinder: Rewinder, tools: Tools, primary: dict[str, Any], monkeypatch: pytest.MonkeyPatch, failing: str
) -> None:
    def fail(*_: object) -> None:
        raise OSError(28, "No space left on device")

    older = pgdata.beside(rewinder.data, "diverged-20250101T000000Z")
    older.mkdir()
    signal = rewinder.data / "standby.signal"
    signal.touch()
    if failing == "recovery":
        tools.recovery = Completed(1, "", "FATAL")
    with monkeypatch.context() as patch, pytest.raises((PghaError, OSError)):
        if failing == "the primary":
            patch.setattr(gateway, "checkpoint", fail)
        elif failing == "the copy":
            patch.setattr("shutil.copyfile", fail)
        rewind(rewinder)
    assert not pgdata.half_rewound(rewinder.data)
    assert list(rewinder.data.parent.glob("*.pgha-diverged-*")) == [older], "the partial copy may fill the disk"
    assert signal.exists(), "without it a manual start would create a second primary"
    tools.recovery = Completed(0, "", "")
    assert rewind(rewinder)["copied_bytes"]
    assert primary["checkpoints"]


@pytest.mark.parametrize("failing", ["no divergence", "rewind", "WAL recycled", "WAL missing"])
def test_a_failed_rewind_leaves_its_journal(rewinder: Rewinder, primary: dict[str, Any], failing: str) -> None:
    if failing == "no divergence":
        script(rewinder.binaries, 0, "rewind-not-required.txt")
    elif failing == "rewind":
        script(rewinder.binaries, 1)
    elif failing == "WAL recycled":
        script(rewinder.binaries, 0, address=1)
    else:
        # The primary has since removed the segment with the divergence point. The local segment is no substitute.
        script(rewinder.binaries, 0, copied="000000020000000000000004")
    with pytest.raises(PghaError):
        rewind(rewinder)
    assert primary["checkpoints"] == 1
    assert pgdata.half_rewound(rewinder.data)
    rewinder.data.rename(rewinder.data.with_name("old"))
    rewinder.data.mkdir()
    assert not pgdata.half_rewound(rewinder.data), "the journal refers to the inode, not the name"
