# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules that are kept compiled: what runs is what was sent, whatever became of what was kept."""

from __future__ import annotations

import marshal
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT

RUN = """
import os, pathlib, runpy, sys, usercustomize
usercustomize.KEPT = pathlib.Path(sys.argv[1])
sys.path.insert(0, sys.argv[2])
os.umask(int(sys.argv[3]))
runpy.run_module("sent.module", run_name="__main__", alter_sys=True)
"""


def said(place: Path, source: str, *, archive: str = "ansible_stat_payload.zip", mask: int = 0o022) -> str:
    """Run a module out of an archive, as Ansible does; return what it prints."""
    with zipfile.ZipFile(place / archive, "w") as packed:
        packed.writestr("sent/__init__.py", "")
        packed.writestr("sent/module.py", source)
    argv = [sys.executable, "-B", "-c", RUN, str(place / "kept"), str(place / archive), str(mask)]
    environment = {"PYTHONPATH": str(PROJECT / "roles/host/files")}
    return subprocess.check_output(argv, env=environment, text=True, timeout=60).strip()


def kept_of(place: Path, word: bytes) -> Path:
    """Return the one file that is kept with this word in it."""
    (found,) = (one for one in (place / "kept").iterdir() if word in one.read_bytes())
    return found


def test_what_is_kept_runs_for_the_same_source_and_for_no_other(tmp_path: Path) -> None:
    assert said(tmp_path, "print('first')") == "first"
    kept_of(tmp_path, b"first").write_bytes(marshal.dumps(compile("print('kept')", "", "exec")))
    assert said(tmp_path, "print('first')", archive="ansible_file_payload.zip") == "kept"
    assert said(tmp_path, "print('other')") == "other"


@pytest.mark.parametrize("length", [0, 20])
def test_half_of_a_file_is_made_anew(tmp_path: Path, length: int) -> None:
    said(tmp_path, "print('first')")
    kept = kept_of(tmp_path, b"first")
    kept.write_bytes(kept.read_bytes()[:length])
    assert said(tmp_path, "print('first')") == "first"
    assert kept_of(tmp_path, b"first") == kept


def test_a_module_runs_where_nothing_can_be_kept(tmp_path: Path) -> None:
    (tmp_path / "kept").write_text("no directory")
    assert said(tmp_path, "print('first')") == "first"


@pytest.mark.parametrize("mask", [0, 0o077])
def test_others_read_it_and_cannot_write_it_and_the_module_has_its_own_mask(tmp_path: Path, mask: int) -> None:
    assert said(tmp_path, "import os; print(os.umask(0))", mask=mask) == str(mask)
    assert [one.stat().st_mode & 0o777 for one in (tmp_path / "kept", kept_of(tmp_path, b"umask"))] == [0o755, 0o644]


def test_other_archives_and_the_programs_of_a_module_are_left_alone(tmp_path: Path) -> None:
    assert said(tmp_path, "import os; print(os.environ.get('PYTHONPATH'))", archive="other.zip") == "None"
    assert not (tmp_path / "kept").exists()
