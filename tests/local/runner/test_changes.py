# SPDX-License-Identifier: GPL-3.0-or-later
"""The changed paths, in a real git repository."""

import subprocess

import pytest
from ansible_collections.pgha.cluster.tests.runner import changes


@pytest.fixture
def git(tmp_path, monkeypatch):
    """A repository with the commits `first` (a, b) and HEAD (c)."""
    monkeypatch.setattr(changes, "PROJECT", tmp_path)

    def run(*arguments):
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.org"]
        subprocess.run(["git", *identity, *arguments], cwd=tmp_path, check=True, capture_output=True)

    run("init")
    for names in ("a", "b"), ("c",):
        for name in names:
            (tmp_path / name).write_text(name)
        run("add", *names)
        run("commit", "-m", "Add")
    run("tag", "first", "HEAD^")
    return run


def test_clean_tree_without_a_base_gives_the_last_commit(git):
    assert changes.changed_paths(None) == ["c"]
    assert changes.changed_paths("HEAD") == []


def test_uncommitted_untracked_and_renamed_files_count(git, tmp_path):
    (tmp_path / "a").write_text("changed")
    (tmp_path / "new file").touch()
    git("mv", "b", "d")
    assert changes.changed_paths(None) == ["a", "b", "d", "new file"]
    assert changes.changed_paths("first") == ["a", "b", "c", "d", "new file"]


def test_unknown_base_is_refused(git):
    with pytest.raises(ValueError, match="nothing"):
        changes.changed_paths("nothing")
