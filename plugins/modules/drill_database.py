#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates and drops the scratch database of a drill."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_database
short_description: Create or drop the scratch database of a drill
version_added: 0.2.0
description:
  - Manages an empty database C(pgha_drill), and the unprivileged role of the same name that owns it. The role's
    password expires after a day, in case the drill is interrupted.
  - Run it as root on every node. It acts only on the primary.
extends_documentation_fragment:
  - pgha.cluster.attributes.drill
  - pgha.cluster.attributes.internal
options:
  state:
    description: V(present) replaces what an earlier drill has left.
    type: str
    choices: [present, absent]
    required: true
  password:
    description: The role's password.
    type: str
"""

EXAMPLES = r"""
- name: Drop the scratch database
  pgha.cluster.drill_database:
    state: absent
"""

RETURN = r"""
"""

import contextlib
import datetime
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.drill.traffic import NAME
from ..module_utils.node import config
from ..module_utils.node.state.service import PostgresProbe
from ..module_utils.node.state.snapshot import PRIMARY
from ..module_utils.postgres import session
from ..module_utils.postgres.gateway import CHECKPOINT_SECONDS, SUPERUSER, Session

OWNER = "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = %s"


def work(params: dict[str, Any], node: config.NodeConfig) -> dict[str, Any]:
    """Drop what is there, and create it again if it is wanted."""
    with contextlib.closing(PostgresProbe(node)) as probe:
        if probe.read([]).state != PRIMARY:
            return {"changed": False}
    login = node.instance.login()
    with contextlib.closing(Session(owner=SUPERUSER, options=session.options(session.PASSWORD), **login)) as local:
        owners = [owner for (owner,) in local.ask(OWNER, (NAME,))]
        if owners not in ([], [NAME]):
            raise PghaError(f"The database {NAME} belongs to {owners[0]}, and not to a drill.", next_step="rename it")
        # Dropping a database waits for a checkpoint.
        local.ask(f"DROP DATABASE IF EXISTS {NAME} WITH (FORCE)", seconds=CHECKPOINT_SECONDS)
        local.ask(f"DROP ROLE IF EXISTS {NAME}", seconds=CHECKPOINT_SECONDS)
        if params["state"] == "present":
            until = (datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1)).isoformat()
            local.ask(f"CREATE ROLE {NAME} LOGIN PASSWORD %s VALID UNTIL %s", (params["password"], until), seconds=60)
            local.ask(f"CREATE DATABASE {NAME} OWNER {NAME} TEMPLATE template0", seconds=CHECKPOINT_SECONDS)
    return {"changed": bool(owners) or params["state"] == "present"}


def main() -> None:
    """Entry point."""
    arguments = {
        "state": {"type": "str", "choices": ["present", "absent"], "required": True},
        "password": {"type": "str", "no_log": True},
    }
    required = [("state", "present", ("password",))]
    run_module(
        arguments, lambda module: work(module.params, config.load()), required_if=required, supports_check_mode=False
    )


if __name__ == "__main__":
    main()
