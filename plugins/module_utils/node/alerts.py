# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes events to the hooks, and receives those of Pacemaker's alert agent.

Each delivery is an unprivileged process of its own, so a dead receiver delays neither another hook nor the next event.
"""

from __future__ import annotations

import contextlib
import json
import logging
import pwd
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..common import hooks

LOG = logging.getLogger("pgha-observer")
HOOKS = Path("/etc/pgha/hooks.json")
NOTIFY = "/usr/local/sbin/pgha-notify"
MAX_DELIVERIES = 10
"""How many deliveries to one hook may be in progress. Further events are not sent to it."""
MAX_SPOOL_BYTES = 2000


class Dispatcher:
    """Starts the deliveries.

    :param targets: the value of ``pgha_hooks``.
    :param user: the user that they run as; empty for the current one.
    """

    def __init__(self, targets: Mapping[str, str], user: str, program: Sequence[str] = (NOTIFY,)) -> None:
        self._targets, self._user, self._program = hooks.targets_of(targets), user, program
        self._proxy = targets.get("webhook_proxy", "")
        self._running: dict[str, list[subprocess.Popen[bytes]]] = {name: [] for name in self._targets}

    def reap(self) -> None:
        """Collect the deliveries that have ended."""
        for running in self._running.values():
            running[:] = [one for one in running if one.poll() is None]

    def send(self, event: Mapping[str, Any]) -> None:
        """Start the deliveries of one event, without waiting for them."""
        self.reap()
        for name, target in self._targets.items():
            if len(self._running[name]) >= MAX_DELIVERIES:
                LOG.warning("the alert hook %s is still busy with %d events; this one is dropped", name, MAX_DELIVERIES)
                continue
            order = {"hook": name, "target": target, "event": event, "proxy": self._proxy}
            try:
                self._running[name].append(self._start(order))
            except (OSError, KeyError) as error:
                LOG.warning("the alert hook %s could not be started: %s", name, error)

    def _start(self, order: Mapping[str, Any]) -> subprocess.Popen[bytes]:
        identity: dict[str, Any] = {}
        if self._user:
            entry = pwd.getpwnam(self._user)
            identity = {"user": entry.pw_uid, "group": entry.pw_gid, "extra_groups": []}
        process = subprocess.Popen(self._program, stdin=subprocess.PIPE, cwd="/", **identity)
        if process.stdin is not None:
            # Not as an argument: the URL of a webhook is often its password.
            with process.stdin:
                process.stdin.write(json.dumps(order).encode())
        return process


def take_spool(directory: Path) -> Iterator[tuple[str, str, str]]:
    """Yield and remove what Pacemaker's alert agent has left: the node, ``fenced`` or ``failed``, and the details."""
    for path in sorted(directory.glob("*.fencing")):
        with contextlib.suppress(OSError, ValueError):
            text = path.read_text(encoding="utf-8", errors="replace")[:MAX_SPOOL_BYTES]
            path.unlink()
            node, code, detail = text.split("\n", 2)
            yield node, "fenced" if code == "0" else "failed", " ".join(detail.split())


def main(_arguments: Sequence[str]) -> int:
    """The program pgha-notify: deliver the event on standard input to one hook."""
    order = json.load(sys.stdin)
    try:
        # During a deploy, the observer may still be of release 0.4.0, which names no proxy.
        hooks.deliver(order["hook"], order["target"], order["event"], proxy=order.get("proxy", ""))
    except Exception as error:
        # An operator's program or a web server can fail in any way.
        sys.stderr.write(f"the alert hook {order['hook']} failed: {error}\n")
        return 1
    return 0
