# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client of the control socket. It must import quickly, because keepalived uses it every two seconds."""

from __future__ import annotations

import json
import socket

# Importing typing would take a third of a short command's run time. mypy treats this name as true.
TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

RUN_DIRECTORY = "/run/pgha-agent"
SECONDS = 2.0
"""The agent responds from memory, so one that needs longer hangs."""


class NoResponseError(Exception):
    """The agent does not respond."""


class DeniedError(Exception):
    """This user lacks the permission for the request."""


class RefusedError(Exception):
    """The agent refused the request."""


def ask(run_directory: str, verb: str, **more: object) -> dict[str, Any]:
    """Send a request and return the response."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as opened:
        opened.settimeout(SECONDS)
        try:
            opened.connect(f"{run_directory}/control")
            opened.sendall(json.dumps({"verb": verb, **more}).encode() + b"\n")
            message = b""
            while part := opened.recv(65536):
                message += part
        except PermissionError as error:
            raise DeniedError("Only root and members of the group pgha-monitor may query pgha-agent.") from error
        except OSError as error:
            raise NoResponseError(f"pgha-agent does not respond: {error}.") from error
    if not message.endswith(b"\n"):
        raise NoResponseError("The response from pgha-agent is incomplete.")
    answer = json.loads(message)
    if "refused" in answer:
        raise (DeniedError if answer.get("denied") else RefusedError)(answer["refused"])
    return dict(answer)
