# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delivers an event to a command, a webhook or a mail address. A failed delivery is not retried."""

from __future__ import annotations

import base64
import json
import shlex
import subprocess
import time
from collections.abc import Mapping
from typing import Any
from urllib.parse import unquote, urlsplit

COMMAND_SECONDS = 10.0
WEBHOOK_SECONDS = 5.0
MAIL_SECONDS = 10.0
SENDMAIL = "/usr/sbin/sendmail"

Data = dict[str, Any]


def targets_of(hooks: Mapping[str, str]) -> dict[str, str]:
    """Return those hooks of ``pgha_hooks`` that are set."""
    return {name: hooks[name] for name in ("command", "webhook", "mail") if hooks.get(name)}


def parse_proxy(proxy: str) -> tuple[str, int, dict[str, str]]:
    """Return the host and port of an HTTP proxy, and the headers that log in to it.

    :raises ValueError: it is no such URL. The message does not quote it, because it may have a password.
    """
    wrong = ValueError("the webhook_proxy must be a URL such as http://proxy:3128 or http://user:password@proxy:3128")
    try:
        url = urlsplit(proxy)
        port = url.port or 80
    except ValueError:
        raise wrong from None
    if url.scheme != "http" or not url.hostname or url.path.strip("/") or url.query or url.fragment or " " in proxy:
        raise wrong
    login = base64.b64encode(f"{unquote(url.username or '')}:{unquote(url.password or '')}".encode()).decode()
    return url.hostname, port, {"Proxy-Authorization": f"Basic {login}"} if url.username else {}


def deliver(hook: str, target: str, event: Data, sendmail: str = SENDMAIL, *, proxy: str = "") -> None:
    """Deliver an event, and raise whatever goes wrong.

    :param hook: ``command``, ``webhook`` or ``mail``.
    :param proxy: the URL of an HTTP proxy for the webhook.
    """
    if hook == "command":
        _run(shlex.split(target), json.dumps(event) + "\n", COMMAND_SECONDS)
    elif hook == "webhook":
        _post(target, event, proxy)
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


def _post(address: str, event: Data, proxy: str) -> None:
    # This is slow to import, and few nodes need it.
    from http.client import HTTPConnection, HTTPSConnection  # noqa: PLC0415

    url = urlsplit(address)
    kind = {"http": HTTPConnection, "https": HTTPSConnection}.get(url.scheme)
    if kind is None or not url.hostname:
        raise OSError("the webhook is not an HTTP or HTTPS URL")
    target = f"{url.path or '/'}?{url.query}" if url.query else url.path or "/"
    headers = {"Content-Type": "application/json"}
    host, port, login = parse_proxy(proxy) if proxy else (url.hostname, url.port, {})
    connection = kind(host, port, timeout=WEBHOOK_SECONDS)
    if proxy and url.scheme == "https":
        connection.set_tunnel(url.hostname, url.port, login)
    elif proxy:
        target, headers = f"http://{url.netloc.rpartition('@')[2]}{target}", headers | login
    try:
        connection.request("POST", target, json.dumps(event), headers)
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
