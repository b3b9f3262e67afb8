# SPDX-License-Identifier: GPL-3.0-or-later
"""The paths that changed, according to git."""

from __future__ import annotations

import subprocess
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]


def changed_paths(base: str | None) -> list[str]:
    """The paths that differ from the commit ``base``, sorted and relative to the project's root.

    Uncommitted, untracked and deleted files count, and a renamed file counts under both names. If ``base`` is on
    another branch, the comparison starts at the common ancestor.

    :param base: None means the uncommitted changes, or else the last commit.
    :raises ValueError: git refused, as it does for an unknown commit.
    """
    found = _diff("HEAD") | _git("ls-files", "-z", "--others", "--exclude-standard")
    if base is not None:
        found |= _diff(f"{base}...HEAD")
    elif not found:
        found = _git("show", "-z", "--name-only", "--no-renames", "--first-parent", "--format=", "HEAD")
    return sorted(found)


def _diff(revisions: str) -> set[str]:
    return _git("diff", "-z", "--name-only", "--no-renames", "--end-of-options", revisions, "--")


def _git(*arguments: str) -> set[str]:
    done = subprocess.run(["git", *arguments], cwd=PROJECT, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise ValueError(f"git {' '.join(arguments)}: {done.stderr.strip()}")
    return set(done.stdout.split("\0")) - {""}
