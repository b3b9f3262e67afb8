# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The notifications to systemd."""

import socket
import uuid
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.sd_notify import SystemdNotifier


def listener(address: str) -> socket.socket:
    opened = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    opened.bind(address)
    opened.settimeout(2)
    return opened


@pytest.mark.parametrize("abstract", [False, True])
def test_systemd_receives_each_notification(tmp_path: Path, abstract: bool) -> None:
    address = f"@pgha-{uuid.uuid4()}" if abstract else str(tmp_path / "notify")
    with listener("\0" + address[1:] if abstract else address) as opened:
        notifier = SystemdNotifier({"NOTIFY_SOCKET": address, "WATCHDOG_USEC": "3000000"})
        notifier.ready()
        notifier.status("one\nline")
        notifier.status("one\nline")
        notifier.alive()
        notifier.stopping()
        message = [opened.recv(1000).decode() for _word in range(4)]
        assert message == ["READY=1", "STATUS=one line", "WATCHDOG=1", "STOPPING=1"]
        assert notifier.watchdog == 3.0
        notifier.close()


def test_nothing_happens_without_systemd(tmp_path: Path) -> None:
    notifier = SystemdNotifier({"WATCHDOG_USEC": "3000000"})
    notifier.ready()
    assert notifier.watchdog == 0
    # A missing socket is not an error.
    gone = SystemdNotifier({"NOTIFY_SOCKET": str(tmp_path / "gone")})
    gone.alive()
    gone.close()


def test_a_listener_that_does_not_read_does_not_block(tmp_path: Path) -> None:
    address = str(tmp_path / "notify")
    with listener(address) as opened:
        notifier = SystemdNotifier({"NOTIFY_SOCKET": address})
        for _word in range(5000):
            notifier.alive()
        assert opened.recv(100) == b"WATCHDOG=1"
        notifier.close()
