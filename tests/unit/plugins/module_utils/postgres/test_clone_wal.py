# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""While a copy is checked, the WAL that it will ask for comes to it."""

from __future__ import annotations

import multiprocessing
import signal
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.common.wait import wait_until
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.clone import (
    CloneOptions,
    claimed,
    clone,
    receiving,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pgdata import beside

OPTIONS = CloneOptions({"host": "10.0.1.100"}, "pgha_n2", "fast", 0, {}, 30, "hush")
FILE = "0000000100000000000000"
# Receives one whole file and the beginning of the next one, and does not end by itself.
RECEIVE = f"""#!/bin/sh
for word in "$@"; do case "$word" in --directory=*) cd "${{word#--directory=}}";; esac; done
echo "$* $PGPASSWORD" > "$0.call"; echo whole > {FILE}02; echo half > {FILE}03.partial
echo $$ > "$0.new"; mv "$0.new" "$0.pid"
exec sleep 60
"""


def wait_for(condition: Callable[[], bool], what: str) -> None:
    wait_until(condition, time.monotonic() + 10, what)


@pytest.fixture(name="binaries")
def _binaries(tmp_path: Path) -> Path:
    (tmp_path / "pg_receivewal").write_text(RECEIVE)
    (tmp_path / "pg_receivewal").chmod(0o755)
    return tmp_path


@pytest.fixture(name="copy")
def _copy(tmp_path: Path) -> Path:
    """A copy as pg_basebackup leaves it: of its last file only the beginning is known to have come."""
    wal = tmp_path / "copy" / "pg_wal"
    wal.mkdir(parents=True)
    for number in ("01", "02"):
        (wal / f"{FILE}{number}").write_text("copied\n")
    return wal.parent


def there(copy: Path) -> dict[str, str]:
    return {one.name: one.read_text().strip() for one in (copy / "pg_wal").iterdir()}


def gone(number: str) -> bool:
    return not Path("/proc", number).exists()


def test_what_is_written_while_it_is_checked_is_a_part_of_the_copy(binaries: Path, copy: Path, tmp_path: Path) -> None:
    """Else the primary gives up to keep it, and a large copy could never follow."""
    pid, data = binaries / "pg_receivewal.pid", tmp_path / "main"

    def check(*_words: object, **_more: object) -> Completed:
        wait_for(pid.exists, "WAL comes")
        return Completed(0, "", "")

    (binaries / "pg_basebackup").write_text(f"#!/bin/sh\ncp -r {copy} {data}.pgha-clone\n")
    (binaries / "pg_basebackup").chmod(0o755)
    with claimed(data) as progress:
        clone(data, binaries, OPTIONS, {"stamp": "1"}, progress, runner=check)
    assert there(beside(data, "checked")) == {f"{FILE}01": "copied", f"{FILE}02": "whole"}
    assert gone(pid.read_text().strip())
    call = (binaries / "pg_receivewal.call").read_text()
    assert "--slot=pgha_n2" in call
    assert "application_name='pgha_clone'" in call, "it may be taken for a standby that commits wait for"
    assert "hush" not in call.removesuffix(" hush\n")


def test_a_check_that_fails_ends_it(binaries: Path, copy: Path, tmp_path: Path) -> None:
    pid = binaries / "pg_receivewal.pid"
    with pytest.raises(PghaError, match="damaged"), receiving(OPTIONS, binaries, copy, tmp_path / "progress"):
        wait_for(pid.exists, "WAL comes")
        raise PghaError("The copy is damaged.")
    assert gone(pid.read_text().strip())


def test_it_does_not_outlive_a_module_that_is_killed(binaries: Path, copy: Path, tmp_path: Path) -> None:
    """It would hold the slot, and no later copy could use it."""

    def check() -> None:
        with receiving(OPTIONS, binaries, copy, tmp_path / "progress"):
            signal.pause()

    module = multiprocessing.get_context("fork").Process(target=check)
    module.start()
    pid = binaries / "pg_receivewal.pid"
    wait_for(pid.exists, "WAL comes")
    module.kill()
    module.join()
    wait_for(lambda: gone(pid.read_text().strip()), "it ends with the module")


def test_without_a_slot_nothing_is_kept_and_nothing_comes(binaries: Path, copy: Path, tmp_path: Path) -> None:
    with receiving(replace(OPTIONS, slot=""), binaries, copy, tmp_path / "progress"):
        assert there(copy) == {f"{FILE}01": "copied", f"{FILE}02": "copied"}
