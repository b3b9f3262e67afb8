# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files that we share with others keep their content."""

import grp
import os
import pwd

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy.placement import (
    BEGIN,
    END,
    change_of,
    with_block,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.files import FileSpec

OWNER = pwd.getpwuid(os.getuid()).pw_name, grp.getgrgid(os.getgid()).gr_name
OURS = BEGIN + b"new\n" + END


@pytest.mark.parametrize(
    ("text", "on_top", "expected"),
    [
        (b"", False, OURS),
        (b"a\xff", False, b"a\xff\n" + OURS),
        (b"a\n", True, OURS + b"a\n"),
        (b"a\n" + BEGIN + b"old\n" + END + b"b\n", True, b"a\n" + OURS + b"b\n"),
        (BEGIN + b"old\n" + END.strip(), False, OURS),
        (BEGIN + b"theirs\n", False, BEGIN + b"theirs\n" + OURS),
    ],
)
def test_a_block_replaces_only_itself(text, on_top, expected):
    assert with_block(text, b"new", on_top=on_top) == expected
    assert with_block(expected, b"new\n", on_top=on_top) == expected


def test_a_block_follows_a_link_only_to_a_file_of_its_owner(tmp_path):
    (tmp_path / "target").write_text("theirs\n")
    (tmp_path / "link").symlink_to("target")
    with pytest.raises(PghaError, match="does not belong to another"):
        change_of(FileSpec(tmp_path / "link", "another", "another", 0o600, b"new"), "file", "top")
    change_of(FileSpec(tmp_path / "link", *OWNER, 0o600, b"new"), "file", "top").apply()
    assert (tmp_path / "target").read_bytes() == OURS + b"theirs\n"


def test_a_log_stays_the_file_that_the_server_writes_to(tmp_path):
    spec = FileSpec(tmp_path / "log", *OWNER, 0o660, None)
    with spec.path.open("w") as log:
        change_of(spec, "touched", None).apply()
        log.write("later")
    assert (spec.path.read_text(), change_of(spec, "touched", None)) == ("later", None)


def test_an_owned_directory_keeps_its_mode(tmp_path):
    home, new = (FileSpec(tmp_path / name, *OWNER, 0o755, None) for name in ("home", "new"))
    home.path.mkdir(mode=0o700)
    assert change_of(home, "owned", None) is None
    change_of(new, "owned", None).apply()
    assert new.matches()
    assert change_of(FileSpec(home.path, "another", "another", 0o755, None), "owned", None)
