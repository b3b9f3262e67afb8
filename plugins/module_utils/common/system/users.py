# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs code as another operating system user.

This module util is private to the collection.
"""

from __future__ import annotations

import os
import pwd
from collections.abc import Callable
from typing import Any, TypeVar

OWNER = "postgres"
Result = TypeVar("Result")


def become(user: str) -> None:
    """Give up root for good."""
    entry = pwd.getpwnam(user)
    os.initgroups(user, entry.pw_gid)
    os.setgid(entry.pw_gid)
    os.setuid(entry.pw_uid)
    os.umask(0o077)
    os.environ.update(HOME=entry.pw_dir, USER=user, LOGNAME=user)
    # PostgreSQL's programs complain about a working directory that they cannot read.
    os.chdir("/")


def as_owner(step: Callable[..., Result], *arguments: Any) -> Result:
    """Run a function in a child process as the owner of the data directory."""
    import multiprocessing  # noqa: PLC0415  # too slow for the privileged helper of pgha-agent
    from concurrent.futures import ProcessPoolExecutor  # noqa: PLC0415

    with ProcessPoolExecutor(1, multiprocessing.get_context("fork"), become, (OWNER,)) as child:
        return child.submit(step, *arguments).result()
