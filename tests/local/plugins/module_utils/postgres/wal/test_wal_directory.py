# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A clone of a real server keeps its WAL on the separate disk, in every layout and wherever it is interrupted."""

import contextlib
import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import clone, pgdata_swap
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.wal import wal_directory
from ansible_collections.pgha.cluster.tests.support.local.postgres import OWNER, LocalPostgres, local_postgres


@pytest.fixture(name="primary", scope="module")
def _primary() -> Iterator[LocalPostgres]:
    with local_postgres("wal_keep_size = 1GB") as server:
        server.sql("CREATE TABLE kept AS SELECT 42 AS answer")
        yield server


@contextlib.contextmanager
def laid_out(primary: LocalPostgres, layout: str) -> Iterator[tuple[LocalPostgres, Path]]:
    """Yield an old standby and its current or future WAL directory."""
    old = primary.beside("old")
    primary.must("pg_basebackup", "-D", old.data, "-c", "fast", "--no-sync")
    (old.data / "marker").touch()
    (old.data / "pg_wal" / "00000009.history").touch()
    wal = old.data / "pg_wal" if layout == "mount point" else primary.directory / "old-wal"
    with contextlib.ExitStack() as undo:
        undo.callback(subprocess.run, f"rm -rf {primary.directory}/old*", shell=True, check=True)
        if layout == "variable":
            wal.mkdir()
        else:
            moved = (old.data / "pg_wal").rename(primary.directory / "old-moved")
            wal.mkdir()
            if subprocess.run(["mount", "-t", "tmpfs", "tmpfs", wal], check=False).returncode != 0:
                pytest.skip("NOT RUN: this machine does not allow mounts")
            undo.callback(lambda: subprocess.run(["umount", "--lazy", wal], check=True))
            shutil.copytree(moved, wal, dirs_exist_ok=True)
            (wal / "lost+found").mkdir()
        if layout == "link":
            (old.data / "pg_wal").symlink_to(wal)
        yield old, wal


def copy(primary: LocalPostgres, data: Path, wanted: Path | None) -> None:
    wal = wal_directory.for_clone(data, str(wanted) if wanted else None)
    options = clone.CloneOptions(primary.login, "", "fast", 0, {}, 120, wal_directory=wal)
    with clone.locked(data) as progress:
        clone.clone(data, primary.bin, options, {"stamp": "1"}, progress)


class PowerCutError(Exception):
    """Interrupts a run."""


def put_in_place_with_cuts(data: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """Interrupt every run after its first rename, so that each state in between is resumed from."""
    left = [0]

    def counted(real: Any) -> Any:
        def call(*words: Any) -> Any:
            done = real(*words)
            left[0] -= 1
            if not left[0]:
                raise PowerCutError
            return done

        return call

    with monkeypatch.context() as patch:
        patch.setattr(Path, "rename", counted(Path.rename))
        patch.setattr(pgdata_swap, "_exchange", counted(pgdata_swap._exchange))
        for _run in range(100):
            left[0] = 1
            with contextlib.suppress(PowerCutError):
                return pgdata_swap.put_in_place(data)
            assert pgdata.target(data, Path("/absent")).unfinished
    raise AssertionError("it makes no progress")


@pytest.mark.slow_variants
@pytest.mark.parametrize("interrupted", [False, True])
@pytest.mark.parametrize("layout", ["link", "mount point", "variable"])
def test_the_wal_stays_on_its_disk(
    primary: LocalPostgres, layout: str, monkeypatch: pytest.MonkeyPatch, *, interrupted: bool
) -> None:
    with laid_out(primary, layout) as (standby, wal):
        copy(primary, standby.data, wal if layout == "variable" else None)
        aside = Path(
            put_in_place_with_cuts(standby.data, monkeypatch) if interrupted else pgdata_swap.put_in_place(standby.data)
        )

        assert (standby.data / "pg_wal").resolve() == wal
        assert os.path.ismount(wal) is (layout != "variable")
        assert not {"00000009.history", wal_directory.STAGING} & {one.name for one in wal.iterdir()}
        assert not (standby.data / "marker").exists()
        # S4: the old data is complete, with its own WAL.
        assert (aside / "marker").exists()
        assert (aside / "pg_wal" / "00000009.history").exists()
        assert not (aside / "pg_wal").is_symlink()
        assert pgdata.has_data(aside)

        subprocess.run(["chown", "-R", f"{OWNER}:", standby.data, wal], check=True)
        standby.start()
        try:
            assert standby.sql("SELECT answer, pg_is_in_recovery() FROM kept") == "42|t"
        finally:
            standby.stop()


def test_a_wal_disk_that_is_missing_is_not_replaced_by_the_data_disk(tmp_path: Path) -> None:
    (tmp_path / "pg_wal").symlink_to("/absent/wal")
    with pytest.raises(PghaError, match="/absent/wal is missing"):
        wal_directory.for_clone(tmp_path, None)


def test_the_wal_of_another_database_is_not_touched(primary: LocalPostgres, tmp_path: Path) -> None:
    (tmp_path / "000000010000000000000001").touch()
    with pytest.raises(PghaError, match="holds WAL that does not belong to"):
        wal_directory.for_clone(primary.data, str(tmp_path))
