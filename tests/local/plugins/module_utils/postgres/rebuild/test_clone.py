# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A clone is verified before the swap, and the old data is moved aside, wherever the run is interrupted."""

import multiprocessing
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.common.wait import wait_until
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pgdata import beside, in_service, record
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import clone as clone_module
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import pgdata_swap
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.clone import (
    CloneOptions,
    argv,
    clone,
    locked,
    remove_leftovers,
    streaming_wal,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.pgdata_swap import drop_older, put_in_place

OPTIONS = CloneOptions(
    connection={"host": "10.0.1.100", "user": "pgha_replication", "sslmode": "verify-ca"},
    slot="pgha_n2",
    checkpoint="fast",
    max_rate=0,
    tablespaces={},
    timeout=30,
)
# Copies nothing, but leaves what pg_basebackup leaves: data, a link to each mapped tablespace, and a line of progress.
COPY = """#!/bin/sh
for word in "$@"; do case "$word" in
    --pgdata=*) place="${word#--pgdata=}"; mkdir -p "$place/global" "$place/pg_tblspc" "$place/pg_wal"
        echo new > "$place/global/pg_control";;
    --tablespace-mapping=*) new="${word##*=}"; mkdir -p "$new/PG_15_1"
        echo new > "$new/PG_15_1/table"; echo "$new" >> "$0.links";;
esac; done
[ ! -f "$0.links" ] || while read -r new; do ln -s "$new" "$place/pg_tblspc/16384"; done < "$0.links"
rm -f "$0.links"
echo "2048/2048 kB (100%), 1/1 tablespace" >&2
"""


class Verify:
    """A fake pg_verifybackup."""

    def __init__(self, rc: int = 0) -> None:
        self.rc = rc

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        return Completed(self.rc, "", "checksum mismatch")


@pytest.fixture(name="binaries")
def _binaries(tmp_path: Path) -> Path:
    directory = tmp_path / "bin"
    directory.mkdir()
    (directory / "pg_basebackup").write_text(COPY)
    (directory / "pg_basebackup").chmod(0o755)
    return directory


@pytest.fixture(name="data")
def _data(tmp_path: Path) -> Path:
    directory = tmp_path / "main"
    (directory / "global").mkdir(parents=True)
    (directory / "global" / "pg_control").write_text("old\n")
    return directory


@pytest.fixture(name="extra")
def _extra(tmp_path: Path, data: Path) -> Path:
    """A tablespace of the old data."""
    directory = tmp_path / "extra"
    (directory / "PG_15_1").mkdir(parents=True)
    (directory / "PG_15_1" / "table").write_text("old\n")
    (data / "pg_tblspc").mkdir()
    (data / "pg_tblspc" / "16384").symlink_to(directory)
    return directory


def content(directory: Path) -> str:
    return (directory / "global" / "pg_control").read_text().strip()


def rows(directory: Path) -> str:
    """Return what a server started in the directory would find in its tablespace."""
    return (directory / "pg_tblspc" / "16384" / "PG_15_1" / "table").read_text().strip()


def copy(data: Path, binaries: Path, options: CloneOptions = OPTIONS, *, stamp: str = "1", rc: int = 0) -> int:
    with locked(data) as progress:
        return clone(data, binaries, options, {"stamp": stamp}, progress, runner=Verify(rc))


def replaced(data: Path, binaries: Path, options: CloneOptions = OPTIONS, *, stamp: str = "1") -> str:
    copy(data, binaries, options, stamp=stamp)
    return put_in_place(data)


def with_tablespace(extra: Path) -> CloneOptions:
    return replace(OPTIONS, tablespaces={str(extra): str(extra)})


def test_the_command_has_slot_and_checkpoint_but_no_password() -> None:
    options = replace(OPTIONS, password="hush", max_rate=500, connection={"sslrootcert": "/it's here"})
    call = argv(options, Path("/usr/lib/postgresql/15/bin"), Path("/data/main.pgha-clone"))
    assert call[0] == "/usr/lib/postgresql/15/bin/pg_basebackup"
    for word in ("--slot=pgha_n2", "--checkpoint=fast", "--wal-method=stream", "--no-password", "--max-rate=500k"):
        assert word in call
    assert call[2].startswith("--dbname=application_name='pgha_clone' options='-c ")
    assert call[2].endswith("' sslrootcert='/it\\'s here'")
    assert "hush" not in f"{call}{options}"


def test_a_tablespace_is_copied_to_a_staging_directory() -> None:
    options = replace(OPTIONS, tablespaces={"/srv/a=b": "/srv/c"})
    assert "--tablespace-mapping=/srv/a\\=b=/srv/c/pgha-clone" in argv(options, Path("/bin"), Path("/d"))


def test_the_password_is_passed_in_the_environment_and_a_failed_copy_replaces_nothing(
    data: Path, binaries: Path
) -> None:
    script = '#!/bin/sh\necho "password $PGPASSWORD, language $LC_ALL" >&2\nexit 1\n'
    (binaries / "pg_basebackup").write_text(script)
    with pytest.raises(PghaError) as failure:
        copy(data, binaries, replace(OPTIONS, password="hush"))
    assert failure.value.said == "password hush, language C"
    assert content(data) == "old"


def test_a_clone_replaces_the_data_and_keeps_the_old_copy(data: Path, binaries: Path) -> None:
    assert copy(data, binaries) == 2048 * 1024
    assert content(data) == "old", "live data is not touched before the clone is verified"
    moved = put_in_place(data)
    assert (content(data), content(Path(moved))) == ("new", "old")
    assert (data / "standby.signal").exists()
    assert (record(data)["in_place"], record(data)["moved_aside"]) == (True, moved)


@pytest.mark.parametrize("placeholder", [True, False])
def test_a_missing_or_placeholder_directory_is_not_kept(tmp_path: Path, binaries: Path, placeholder: bool) -> None:
    data = tmp_path / "main"
    if placeholder:
        data.mkdir()
        (data / "PG_VERSION").write_text("15\n")
    assert replaced(data, binaries) == ""
    assert content(data) == "new"
    names = ["bin", "main", "main.pgha-clone.json", "main.pgha-progress"]
    assert sorted(one.name for one in tmp_path.iterdir()) == names


def test_the_data_directory_exists_throughout_the_swap(
    data: Path, binaries: Path, extra: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    copy(data, binaries, with_tablespace(extra))
    seen: list[str] = []
    for name in ("rename", "replace"):
        real: Callable[..., Path] = getattr(Path, name)

        def watched(self: Path, other: Path, real: Callable[..., Path] = real) -> Path:
            done = real(self, other)
            seen.append(content(data))
            return done

        monkeypatch.setattr(Path, name, watched)
    put_in_place(data)
    assert seen
    assert set(seen) == {"new"}


def test_a_damaged_clone_replaces_nothing_and_frees_the_disk(data: Path, binaries: Path, extra: Path) -> None:
    with pytest.raises(PghaError, match="damaged"):
        copy(data, binaries, with_tablespace(extra), rc=1)
    assert (content(data), rows(data)) == ("old", "old")
    assert not beside(data, "clone").exists()
    assert not (extra / "pgha-clone").exists()


def test_a_copy_is_terminated_at_its_timeout(data: Path, binaries: Path) -> None:
    (binaries / "pg_basebackup").write_text('#!/bin/sh\necho $$ > "$0.pid"\nexec sleep 60\n')
    with pytest.raises(PghaError, match="longer than"):
        copy(data, binaries, replace(OPTIONS, timeout=0.5))
    assert not Path("/proc", (binaries / "pg_basebackup.pid").read_text().strip()).exists()


def test_a_copy_that_outlived_its_module_blocks_a_second_one(data: Path) -> None:
    with locked(data) as progress:
        progress.write("1024/2048 kB (50%)\n")
        progress.flush()
        orphan = subprocess.Popen(["sleep", "60"], stdout=progress)
    try:
        with pytest.raises(PghaError, match="in progress") as refusal, locked(data):
            raise AssertionError
        assert refusal.value.said == "1024/2048 kB (50%)"
    finally:
        orphan.kill()
        orphan.wait()
    with locked(data) as progress:
        assert progress.writable()


@pytest.mark.parametrize(
    "step",
    [
        (clone_module, "run_copy"),
        (clone_module, "_verify"),
        (clone_module, "write_json"),
        (pgdata_swap, "_exchange"),
        (pgdata_swap, "_set_aside"),
        (pgdata_swap, "_place_tablespace"),
        (pgdata_swap, "relink"),
        (pgdata_swap, "_relink_old_tablespaces"),
        (pgdata_swap, "write_json"),
    ],
)
def test_interrupted_at_any_step_the_next_run_completes(
    data: Path, binaries: Path, extra: Path, step: tuple[object, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupted(*_: object, **__: object) -> None:
        raise KeyboardInterrupt

    options = with_tablespace(extra)
    with monkeypatch.context() as patch:
        patch.setattr(*step, interrupted)
        with pytest.raises(KeyboardInterrupt):
            replaced(data, binaries, options)
    if in_service(data):
        assert not record(data)["in_place"]
        put_in_place(data)
        old = beside(data, "old-1")
    else:
        assert (content(data), rows(data)) == ("old", "old")
        replaced(data, binaries, options, stamp="2")
        old = beside(data, "old-2")
    assert (content(data), rows(data)) == ("new", "new")
    assert (content(old), rows(old)) == ("old", "old")
    assert sorted(one.name for one in extra.iterdir()) == ["PG_15_1", f"pgha-{old.name.split('pgha-')[1]}"]
    assert record(data)["in_place"]


def test_a_directory_that_is_not_provably_a_clone_is_kept(data: Path, binaries: Path) -> None:
    shutil.copytree(data, beside(data, "checked"))
    replaced(data, binaries, stamp="3")
    assert content(beside(data, "old-3-interrupted")) == "old"


def test_removing_leftovers_spares_a_live_tablespace(data: Path, extra: Path) -> None:
    (extra / "PG_15_1").rename(extra / "in-between")
    (extra / "pgha-clone").mkdir()
    (extra / "in-between").rename(extra / "pgha-clone" / "PG_15_1")
    (data / "pg_tblspc" / "16384").unlink()
    (data / "pg_tblspc" / "16384").symlink_to(extra / "pgha-clone")
    remove_leftovers(data, {str(extra): str(extra)}, "1")
    assert rows(data) == "old"


def test_older_copies_are_dropped_with_their_tablespaces(data: Path, binaries: Path, extra: Path) -> None:
    for stamp in ("1", "2", "3"):
        replaced(data, binaries, with_tablespace(extra), stamp=stamp)
    assert [Path(one).name for one in drop_older(data, 1)] == ["main.pgha-old-1", "main.pgha-old-2"]
    assert sorted(one.name for one in extra.iterdir()) == ["PG_15_1", "pgha-old-3"]
    assert (rows(data), rows(beside(data, "old-3"))) == ("new", "new")


def test_a_live_tablespace_is_not_dropped_with_old_data(data: Path, extra: Path) -> None:
    old = beside(data, "old-1")
    shutil.copytree(data, old, symlinks=True)
    beside(data, "old-2").mkdir()
    drop_older(data, 1)
    assert not old.exists()
    assert rows(data) == "old"


def test_a_failed_swap_is_reported(data: Path, binaries: Path) -> None:
    copy(data, binaries)
    os.rename(beside(data, "checked"), beside(data, "gone"))  # noqa: PTH104
    with pytest.raises(PghaError, match="could not be exchanged"):
        put_in_place(data)
    assert content(data) == "old"


# Streaming WAL during verification


WAL_OPTIONS = CloneOptions({"host": "10.0.1.100"}, "pgha_n2", "fast", 0, {}, 30, "hush")
FILE = "0000000100000000000000"
# A fake pg_receivewal: it writes one complete and one partial segment, and never exits by itself.
RECEIVE = f"""#!/bin/sh
for word in "$@"; do case "$word" in --directory=*) cd "${{word#--directory=}}";; esac; done
echo "$* $PGPASSWORD" > "$0.call"; echo whole > {FILE}02; echo half > {FILE}03.partial
echo $$ > "$0.new"; mv "$0.new" "$0.pid"
exec sleep 60
"""


def wait_for(condition: Callable[[], bool], what: str) -> None:
    wait_until(condition, time.monotonic() + 10, what)


@pytest.fixture(name="receiver_bin")
def _receiver_bin(tmp_path: Path) -> Path:
    (tmp_path / "pg_receivewal").write_text(RECEIVE)
    (tmp_path / "pg_receivewal").chmod(0o755)
    return tmp_path


@pytest.fixture(name="backup")
def _backup(tmp_path: Path) -> Path:
    """A clone as pg_basebackup leaves it: its last segment may be incomplete."""
    wal = tmp_path / "copy" / "pg_wal"
    wal.mkdir(parents=True)
    for number in ("01", "02"):
        (wal / f"{FILE}{number}").write_text("copied\n")
    return wal.parent


def wal_files(backup: Path) -> dict[str, str]:
    return {one.name: one.read_text().strip() for one in (backup / "pg_wal").iterdir()}


def gone(number: str) -> bool:
    return not Path("/proc", number).exists()


def test_wal_written_during_verification_is_added_to_the_clone(
    receiver_bin: Path, backup: Path, tmp_path: Path
) -> None:
    """Otherwise the slot could exceed max_slot_wal_keep_size, and a large clone could never catch up."""
    pid, data = receiver_bin / "pg_receivewal.pid", tmp_path / "main"

    def check(*_words: object, **_more: object) -> Completed:
        wait_for(pid.exists, "WAL arrives")
        return Completed(0, "", "")

    (receiver_bin / "pg_basebackup").write_text(f"#!/bin/sh\ncp -r {backup} {data}.pgha-clone\n")
    (receiver_bin / "pg_basebackup").chmod(0o755)
    with locked(data) as progress:
        clone(data, receiver_bin, WAL_OPTIONS, {"stamp": "1"}, progress, runner=check)
    assert wal_files(beside(data, "checked")) == {f"{FILE}01": "copied", f"{FILE}02": "whole"}
    assert gone(pid.read_text().strip())
    call = (receiver_bin / "pg_receivewal.call").read_text()
    assert "--slot=pgha_n2" in call
    assert "application_name='pgha_clone'" in call, "it could be mistaken for a synchronous standby"
    assert "hush" not in call.removesuffix(" hush\n")


def test_a_failed_verification_terminates_pg_receivewal(receiver_bin: Path, backup: Path, tmp_path: Path) -> None:
    pid = receiver_bin / "pg_receivewal.pid"
    with (
        pytest.raises(PghaError, match="damaged"),
        streaming_wal(WAL_OPTIONS, receiver_bin, backup, tmp_path / "progress"),
    ):
        wait_for(pid.exists, "WAL arrives")
        raise PghaError("The copy is damaged.")
    assert gone(pid.read_text().strip())


def test_pg_receivewal_does_not_outlive_a_killed_module(receiver_bin: Path, backup: Path, tmp_path: Path) -> None:
    """It would hold the slot, and no later copy could use it."""

    def check() -> None:
        with streaming_wal(WAL_OPTIONS, receiver_bin, backup, tmp_path / "progress"):
            signal.pause()

    module = multiprocessing.get_context("fork").Process(target=check)
    module.start()
    pid = receiver_bin / "pg_receivewal.pid"
    wait_for(pid.exists, "WAL arrives")
    module.kill()
    module.join()
    wait_for(lambda: gone(pid.read_text().strip()), "pg_receivewal has exited")


def test_without_a_slot_no_wal_is_streamed(receiver_bin: Path, backup: Path, tmp_path: Path) -> None:
    with streaming_wal(replace(WAL_OPTIONS, slot=""), receiver_bin, backup, tmp_path / "progress"):
        assert wal_files(backup) == {f"{FILE}01": "copied", f"{FILE}02": "copied"}
