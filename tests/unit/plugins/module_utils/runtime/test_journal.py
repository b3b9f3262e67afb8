# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A journal that reads nothing blocks no service."""

import socket

from ansible_collections.pgha.cluster.plugins.module_utils.runtime.journal import INFO, JournalWriter


def test_lines_are_dropped_and_counted(monkeypatch):
    monkeypatch.setenv("JOURNAL_STREAM", "1:1")
    near, far = socket.socketpair()
    with near, far:
        write = JournalWriter(near.fileno())
        for _line in range(5000):
            write(INFO, "x" * 1000)
        assert far.recv(2**24).startswith(b"<6>" + b"x" * 1000 + b"\n")
        write(INFO, "last")
        assert b"dropped lines=" in far.recv(1000)
