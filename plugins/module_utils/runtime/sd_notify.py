# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""systemd notifications: readiness, watchdog and status line. Without systemd they do nothing."""

from __future__ import annotations

import contextlib
import functools
import os
import socket
from collections.abc import Mapping


class SystemdNotifier:
    """The notification socket of a ``Type=notify`` unit.

    :ivar watchdog: systemd's watchdog interval in seconds; 0 if it is disabled.
    """

    def __init__(self, environment: Mapping[str, str] | None = None) -> None:
        environment = os.environ if environment is None else environment
        address = environment.get("NOTIFY_SOCKET", "")
        # An abstract socket is written with a leading @, which stands for a zero byte.
        self._address = "\0" + address[1:] if address.startswith("@") else address
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) if address else None
        self.watchdog = int(environment.get("WATCHDOG_USEC", "0")) / 1e6 if address else 0.0
        self._status = ""

    def _send(self, text: str) -> None:
        if self._socket is not None:
            # The socket may be full or gone. The loop must not wait for systemd, and the next message repeats this.
            with contextlib.suppress(OSError):
                self._socket.sendto(text.encode(), self._address)

    def ready(self) -> None:
        """Report that the agent has started."""
        self._send("READY=1")

    def alive(self) -> None:
        """Reset the watchdog."""
        self._send("WATCHDOG=1")

    def status(self, text: str) -> None:
        """Set the line that ``systemctl status`` shows."""
        if text != self._status:
            self._status = text
            self._send("STATUS=" + text.replace("\n", " "))

    def stopping(self) -> None:
        """Report a clean shutdown."""
        self._send("STOPPING=1")

    def close(self) -> None:
        """Close the socket."""
        if self._socket is not None:
            self._socket.close()


@functools.cache
def _own() -> SystemdNotifier:
    notifier = SystemdNotifier()
    # systemctl and other children would write to it too, which systemd logs.
    os.environ.pop("NOTIFY_SOCKET", None)
    return notifier


def keep_alive() -> None:
    """Reset the watchdog of a service that reports nothing else."""
    _own().alive()
