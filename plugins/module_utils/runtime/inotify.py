# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wakes a worker when a file appears in a directory, or disappears from it."""

from __future__ import annotations

import contextlib
import ctypes
import os
import weakref
from collections.abc import Iterable
from pathlib import Path

MOVED_CREATED_OR_DELETED = 0x40 | 0x80 | 0x100 | 0x200


class DirectoryWatch:
    """A failure, such as a missing directory or a limit of the kernel, only leaves the worker to its next poll."""

    def __init__(self, directories: Iterable[Path]) -> None:
        self._directories, self._library = list(map(os.fsencode, directories)), ctypes.CDLL(None)
        opened: int = self._library.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC)
        self.descriptors = [opened] if opened >= 0 else []
        for descriptor in self.descriptors:
            weakref.finalize(self, os.close, descriptor).atexit = False

    def renew(self) -> None:
        """Forget the events so far, and follow a directory that was replaced or mounted. Call it before each poll."""
        for descriptor in self.descriptors:
            for directory in self._directories:
                self._library.inotify_add_watch(descriptor, directory, MOVED_CREATED_OR_DELETED)
            with contextlib.suppress(BlockingIOError):
                os.read(descriptor, 65536)
