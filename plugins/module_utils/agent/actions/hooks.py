# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alert hooks: a command, a webhook and mail. They run in their own thread and never block the agent.

A failed hook is logged and not retried. Monitoring that must not miss a state should poll ``pgha-agent check``.

This module util is private to the collection.
"""

from __future__ import annotations

import json
import queue
import shlex
import subprocess
import threading
import time
from collections.abc import Callable
from typing import Any

from ..config import Hooks

WAITING = 100
"""The most events queued behind a slow hook. Further ones are dropped: an alert that is an hour late is useless."""
COMMAND_SECONDS = 10.0
WEBHOOK_SECONDS = 5.0
MAIL_SECONDS = 10.0
SENDMAIL = "/usr/sbin/sendmail"

Data = dict[str, Any]


class Alerts:
    """One node's hooks, and the thread that runs them.

    :param failed: called from that thread with an error message.
    """

    def __init__(self, hooks: Hooks, server: str, failed: Callable[[str], None], *, sendmail: str = SENDMAIL) -> None:
        self._failed, self._server, self._sendmail = failed, server, sendmail
        self._hooks: list[tuple[str, Callable[[Data], None]]] = []
        if hooks.command:
            self._hooks.append(("command", lambda event: _command(hooks.command, event)))
        if hooks.webhook:
            self._hooks.append(("webhook", lambda event: _post(hooks.webhook, event)))
        if hooks.mail:
            self._hooks.append(("mail", lambda event: _mail(self._sendmail, hooks.mail, event)))
        self._queue: queue.Queue[Data] = queue.Queue(WAITING)
        if self._hooks:
            # A daemon thread, so that shutdown does not wait for a web server.
            threading.Thread(target=self._work, name="alerts", daemon=True).start()

    def __call__(self, event: Data) -> None:
        """Queue an event without blocking."""
        if self._hooks:
            try:
                self._queue.put_nowait({"server": self._server, **event})
            except queue.Full:
                self._failed(f"{WAITING} alerts are already queued; this one is dropped")

    def _work(self) -> None:
        while True:
            event = self._queue.get()
            for name, hook in self._hooks:
                try:
                    hook(event)
                except Exception as error:
                    # No failure of an operator's program or a web server may end this thread.
                    self._failed(f"the alert hook {name} failed: {error}")


def _command(command: str, event: Data) -> None:
    _run(shlex.split(command), json.dumps(event) + "\n", COMMAND_SECONDS)


def _run(argv: list[str], text: str, seconds: float) -> None:
    done = subprocess.run(
        argv,
        input=text,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        text=True,
        errors="replace",
        timeout=seconds,
        check=False,
    )
    if done.returncode:
        raise OSError(f"exit status {done.returncode}, {done.stderr.strip()[:200]}")


def _post(address: str, event: Data) -> None:
    # These are slow to import, and few nodes need them.
    from http.client import HTTPConnection, HTTPSConnection  # noqa: PLC0415
    from urllib.parse import urlsplit  # noqa: PLC0415

    url = urlsplit(address)
    kind = {"http": HTTPConnection, "https": HTTPSConnection}.get(url.scheme)
    if kind is None or not url.hostname:
        raise OSError(f"{address} is not an HTTP or HTTPS URL")
    connection = kind(url.hostname, url.port, timeout=WEBHOOK_SECONDS)
    try:
        target = f"{url.path or '/'}?{url.query}" if url.query else url.path or "/"
        connection.request("POST", target, json.dumps(event), {"Content-Type": "application/json"})
        answer = connection.getresponse()
        if not 200 <= answer.status < 300:
            raise OSError(f"{address} returned {answer.status} {answer.reason}")
    finally:
        connection.close()


def _mail(sendmail: str, receiver: str, event: Data) -> None:
    _run([sendmail, "-t", "-i"], mail_of(receiver, event), MAIL_SECONDS)


def mail_of(receiver: str, event: Data) -> str:
    """Format an event as a mail message."""
    from email.message import EmailMessage  # noqa: PLC0415  # slow to import

    mail = EmailMessage()
    mail["To"] = receiver
    # A header must be one line, and an event can contain a program's error message.
    mail["Subject"] = " ".join(f"[pgha] {event['server']}: {event.get('action', event['kind'])}".split())
    when = time.strftime("%Y-%m-%d %H:%M:%S %z", time.localtime(event["time"]))
    mail.set_content(f"{event['text']}\n\n{when}\n\n{json.dumps(event, indent=2, ensure_ascii=False)}\n")
    return mail.as_string()
