# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Waits for a condition with a deadline, never for a fixed time."""

from __future__ import annotations

import contextlib
import socket
import time
from collections.abc import Callable

from .errors import PghaError

POLL_SECONDS = 0.004
"""The polling interval while clients are waiting."""


def poll_until(
    condition: Callable[[], bool],
    deadline: float,
    otherwise: Callable[[], PghaError],
    seconds: float,
    *,
    clock: Callable[[], float],
    pause: Callable[[float], None],
) -> None:
    """Poll until the condition holds; raise the caller's error once the deadline has passed.

    :param seconds: the polling interval.
    :param clock: the clock that the deadline refers to.
    """
    while not condition():
        if clock() >= deadline:
            raise otherwise()
        pause(seconds)


def wait_until(condition: Callable[[], bool], deadline: float, what: str, seconds: float = POLL_SECONDS) -> None:
    """Poll until the condition holds or a deadline on the monotonic clock has passed.

    :param what: describes the condition in the error message.
    """

    def late() -> PghaError:
        return PghaError(f"Timed out waiting until {what}.")

    poll_until(condition, deadline, late, seconds, clock=time.monotonic, pause=time.sleep)


def listens(host: str, port: int) -> bool:
    """Return whether a TCP port is open."""
    with contextlib.suppress(OSError), socket.create_connection((host, port), timeout=2):
        return True
    return False
