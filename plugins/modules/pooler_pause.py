#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pause PgBouncer around a switchover."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pooler_pause
short_description: Pause PgBouncer around a switchover
version_added: 0.2.0
description:
  - On the old primary, runs a checkpoint, pauses the pools, runs O(command), and resumes them whatever its outcome.
  - On the candidate, without O(command), resumes the pools once that node is the primary or after O(timeout). So they
    do not stay paused if the old primary dies.
  - Run both with C(async), so that they finish even if the controller is lost.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.poolers
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  command:
    description: The program that switches over, with its arguments.
    type: list
    elements: str
  state:
    description: Only pause the pools, or only resume them once they lead to the primary, as around an upgrade.
    type: str
    choices: [paused, resumed]
    version_added: 0.4.0
  port:
    description: The port of PostgreSQL.
    type: int
    default: 5432
  timeout:
    description: How many seconds to wait for the command, or for the promotion.
    type: int
    default: 900
"""

EXAMPLES = r"""
- name: Switch over while the pools are paused
  pgha.cluster.pooler_pause:
    command: [/usr/bin/pgha-agent, switchover]
    poolers:
      - {host: 192.0.2.21, user: admin, password: "{{ vault_pooler_password }}"}
  async: 1800
  poll: 1
"""

RETURN = r"""
stdout_lines:
  description: The output of the command.
  returned: success
  type: list
  elements: str
"""

import time
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import Runner, run
from ..module_utils.common.wait import wait_until
from ..module_utils.postgres.gateway import Session
from ..module_utils.postgres.local.link import SqlSession
from ..module_utils.postgres.pooler import OPTIONS, Poolers, checkpoints

RESTART_SECONDS = 30.0
"""HAProxy finds a restarted primary only once the health service has started too."""


def switch_over(
    poolers: Poolers, login: dict[str, Any], runner: Runner, command: Sequence[str], timeout: int
) -> list[str]:
    """Run the old primary's side, and return the command's output."""
    poolers = poolers.checked()
    checkpoints(login, timeout)
    with poolers.paused():
        done = runner(list(command), timeout=timeout)
    if done.rc != 0:
        said = f"{done.stdout}{done.stderr}"
        raise PghaError("The switchover failed.", ran=list(command), said=said, next_step="run the status playbook")
    return done.stdout.splitlines()


def resume_when_promoted(poolers: Poolers, connect: Callable[[], SqlSession], timeout: int) -> None:
    """Run the candidate's side."""

    def promoted() -> bool:
        with suppress(PghaError), closing(connect()) as local:
            return not local.ask("SELECT pg_is_in_recovery()")[0][0]
        return False

    with suppress(PghaError):
        wait_until(promoted, time.monotonic() + timeout, "this node is the primary", 0.5)
    poolers.resume()


def _work(params: dict[str, Any], *, check_mode: bool) -> dict[str, Any]:
    poolers, lines = Poolers(params["poolers"]), []
    login = {"user": "postgres", "host": "/var/run/postgresql", "port": params["port"]}

    def connect() -> SqlSession:
        return Session(owner="postgres", **login)

    if check_mode:
        poolers.checked()
    elif params["state"] == "paused":
        poolers.checked().pause()
    elif params["state"] == "resumed":
        poolers.resume(RESTART_SECONDS)
    elif params["command"]:
        lines = switch_over(poolers, login, run, params["command"], params["timeout"])
    else:
        resume_when_promoted(poolers, connect, params["timeout"])
    return {"changed": bool(params["command"] or params["state"]), "stdout_lines": lines}


def main() -> None:
    """Entry point."""
    arguments = {
        "poolers": {"type": "list", "elements": "dict", "default": [], "options": OPTIONS},
        "command": {"type": "list", "elements": "str"},
        "state": {"type": "str", "choices": ["paused", "resumed"]},
        "port": {"type": "int", "default": 5432},
        "timeout": {"type": "int", "default": 900},
    }
    run_module(arguments, lambda module: _work(module.params, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
