# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switches the effective user of this process for a moment.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import os
import pwd
from collections.abc import Iterator

from ..errors import PghaError


@contextlib.contextmanager
def acting_as(user: str) -> Iterator[None]:
    """Temporarily switch to another user and its group, for peer authentication or to use its files."""
    if not user:
        yield
        return
    try:
        wanted = pwd.getpwnam(user)
    except KeyError as unknown:
        raise PghaError(f"The user {user} does not exist.", next_step="run the deploy playbook") from unknown
    with contextlib.ExitStack() as back:
        if os.geteuid() == 0:
            # The user's other groups are not looked up: that could wait for a directory server.
            back.callback(os.setgroups, os.getgroups())
            os.setgroups([])
            back.callback(os.setegid, os.getegid())
            os.setegid(wanted.pw_gid)
        back.callback(os.seteuid, os.geteuid())
        os.seteuid(wanted.pw_uid)
        yield
