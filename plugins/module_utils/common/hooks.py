# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delivers an event to a command, a webhook or a mail address. A failed delivery is not retried."""

from __future__ import annotations

import json
import shlex
import subprocess
import time
from typing import Any

COMMAND_SECONDS = 10.0
WEBHOOK_SECONDS = 5.0
MAIL_SECONDS = 10.0
SENDMAIL = "/usr/sbin/sendmail"

Data = dict[str, Any]


def deliver(hook: str, target: str, event: Data, sendmail: str = SENDMAIL) -> None:
    """Deliver an event, and raise whatever goes wrong.

    :param hook: ``command``, ``webhook`` or ``mail``.
    """
    if hook == "command":
        _run(shlex.split(target), json.dumps(event) + "\n", COMMAND_SECONDS)
    elif hook == "webhook":
        _post(target, event)
    else:
        _run([sendmail, "-t", "-i"], mail_of(target, event), MAIL_SECONDS)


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
        raise OSError("the webhook is not an HTTP or HTTPS URL")
    connection = kind(url.hostname, url.port, timeout=WEBHOOK_SECONDS)
    try:
        target = f"{url.path or '/'}?{url.query}" if url.query else url.path or "/"
        connection.request("POST", target, json.dumps(event), {"Content-Type": "application/json"})
        answer = connection.getresponse()
        if not 200 <= answer.status < 300:
            # Only the host: the rest of the URL is often its password.
            raise OSError(f"{url.hostname} returned {answer.status} {answer.reason}")
    finally:
        connection.close()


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
