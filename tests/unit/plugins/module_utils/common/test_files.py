# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Atomic writes, and the desired state of files and directories."""

import grp
import os
import pwd
import stat
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common import files
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.files import FileSpec, write_atomically

FILE = {
    "path": "/etc/x/y.conf", "content": "one\n", "state": "file", "force": True,
    "owner": pwd.getpwuid(os.getuid()).pw_name, "group": grp.getgrgid(os.getgid()).gr_name, "mode": "0640",
}  # fmt: skip
DIRECTORY = {**FILE, "path": "/etc/x", "content": None, "state": "directory", "mode": "0750"}


@pytest.fixture(name="there")
def _there(tmp_path: Path) -> Path:
    """A file in the desired state."""
    path = tmp_path / "y.conf"
    path.write_text("one\n")
    path.chmod(0o640)
    return path


def wanted(path: Path, **other: Any) -> FileSpec:
    """Return the desired state for a path."""
    return FileSpec.of({**FILE, "path": str(path), **other})


def test_a_file_matches_only_in_content_owner_and_mode_together(there: Path) -> None:
    assert wanted(there).matches()
    assert not wanted(there, content="two\n").matches()
    assert not wanted(there, mode="0644").matches()
    assert not wanted(there, owner="no-such-user").matches()
    assert not wanted(there, group="no-such-user").matches()
    assert not wanted(there.with_name("z.conf")).matches()
    link = there.with_name("link")
    link.symlink_to(there)
    assert not wanted(link).matches()


def test_without_force_an_existing_file_is_kept(there: Path) -> None:
    assert wanted(there, force=False, content="two\n", mode="0600").matches()
    assert not wanted(there.with_name("z.conf"), force=False).matches()


def test_a_directory_is_created_with_its_parents(tmp_path: Path) -> None:
    one = FileSpec.of({**DIRECTORY, "path": str(tmp_path / "a" / "b")})
    assert not one.matches()
    before = os.umask(0o077)
    try:
        one.apply()
    finally:
        os.umask(before)
    assert one.matches()
    assert [stat.S_IMODE(made.stat().st_mode) for made in (one.path, one.path.parent)] == [0o750, 0o750]
    one.path.chmod(0o700)
    assert not one.matches()


def test_a_link_to_a_directory_is_not_followed_below_etc(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    elsewhere = tmp_path / "elsewhere"
    elsewhere.mkdir(mode=0o700)
    link = tmp_path / "link"
    link.symlink_to(elsewhere)
    one = FileSpec.of({**DIRECTORY, "path": str(link)})
    monkeypatch.setattr(files, "LINKS_REFUSED", tmp_path)
    assert not one.matches()
    with pytest.raises(OSError, match="link"):
        one.apply()
    assert stat.S_IMODE(elsewhere.stat().st_mode) == 0o700
    monkeypatch.undo()
    one.apply()
    assert one.matches()
    assert stat.S_IMODE(elsewhere.stat().st_mode) == 0o750


def test_a_file_gets_its_mode_before_the_rename(there: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    seen: list[tuple[str, int, str]] = []
    rename = Path.replace

    def look(beside: Path, place: Path) -> None:
        seen.append((place.read_text(), stat.S_IMODE(beside.stat().st_mode), beside.read_text()))
        rename(beside, place)

    monkeypatch.setattr(Path, "replace", look)
    wanted(there, content="two\n", mode="0600").apply()
    assert seen == [("one\n", 0o600, "two\n")]
    assert there.read_text() == "two\n"


def test_the_file_is_synced_before_the_rename_and_the_directory_after_it(
    there: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    before = there.read_bytes()
    seen = []
    monkeypatch.setattr(os, "fsync", lambda _handle: seen.append(there.read_bytes()))
    write_atomically(there, b"new", 0o600)
    assert seen == [before, b"new"], "first the file, then its directory"


def test_a_link_is_replaced_and_its_target_is_unchanged(there: Path) -> None:
    link = there.with_name("link")
    link.symlink_to(there)
    wanted(link, content="two\n").apply()
    assert (link.is_symlink(), link.read_text(), there.read_text()) == (False, "two\n", "one\n")


def test_an_interrupted_write_leaves_nothing_behind(there: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(beside: Path, place: Path) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(Path, "replace", refuse)
    with pytest.raises(KeyboardInterrupt):
        write_atomically(there, b"two\n", 0o600)
    assert [one.name for one in there.parent.iterdir()] == ["y.conf"]
    assert there.read_text() == "one\n"


def test_an_unknown_owner_is_reported(there: Path) -> None:
    with pytest.raises(PghaError, match="owner or group of") as refused:
        wanted(there, owner="no-such-user").apply()
    assert "no-such-user" in str(refused.value.said)


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({**FILE, "path": "y.conf"}, "path must be absolute"),
        ({**FILE, "path": "/etc//x"}, "path must be absolute"),
        ({**FILE, "path": "/etc/x/"}, "path must be absolute"),
        ({**FILE, "state": "directory"}, "not allowed otherwise"),
        ({**FILE, "content": None}, "required for a file"),
        ({**FILE, "mode": "420"}, "four octal digits"),
        ({**FILE, "mode": "u+x"}, "four octal digits"),
        ({**FILE, "owner": "26"}, "owner must be a name"),
        ({**FILE, "group": ""}, "group must be a name"),
    ],
)
def test_invalid_arguments_are_refused(given: dict[str, Any], expected: str) -> None:
    with pytest.raises(PghaError, match=expected):
        FileSpec.of(given)
