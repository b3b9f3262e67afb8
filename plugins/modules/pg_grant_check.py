#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares declared privileges with the databases."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pg_grant_check
short_description: Find the objects of declared privileges, and revokes without effect
version_added: 0.3.0
description:
  - Runs on the primary as postgres. Warns about each object that does not exist yet, and leaves it out of the result.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  users:
    description: The roles of C(pgha_users) in canonical form, without passwords.
    type: list
    elements: dict
    required: true
  applied:
    description: The privileges have been applied. Warn instead about each revoked one that its role still has.
    type: bool
    default: false
  socket_directory:
    description: The directory of PostgreSQL's socket.
    type: path
    default: /var/run/postgresql
  port:
    description: Its port.
    type: int
    default: 5432
"""

EXAMPLES = r"""
- name: Find the objects of the privileges
  pgha.cluster.pg_grant_check:
    users: "{{ users }}"
  register: found
"""

RETURN = r"""
grants:
  description: The privileges that can be applied, each with its C(role), and with objects of one schema.
  returned: success
  type: list
  elements: dict
"""

import contextlib
import functools
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.postgres.contents import grants
from ..module_utils.postgres.gateway import SUPERUSER, Session

QUERY_SECONDS = 60.0
REMEDY = "as their owner or a superuser, or through PUBLIC or a group. See docs/guides/databases.md"


def work(params: dict[str, Any]) -> dict[str, Any]:
    """Read."""
    declared = [{**grant, "role": user["name"]} for user in params["users"] for grant in user["privileges"]]
    found, missing, held = [], [], []
    with contextlib.ExitStack() as stack:

        @functools.cache
        def ask_in(database: str) -> grants.Ask:
            session = Session(host=params["socket_directory"], port=params["port"], user=SUPERUSER, dbname=database)
            return functools.partial(stack.enter_context(contextlib.closing(session)).ask, seconds=QUERY_SECONDS)

        for grant in declared:
            role, database = grant["role"], grant["database"]
            usable, absent = list[dict[str, Any]](), ["the database"]
            if ask_in("postgres")("SELECT 1 FROM pg_database WHERE datname = %s", (database,)):
                usable, absent = grants.resolved(ask_in(database), grant)
            found += usable
            if grant["state"] == "present":
                missing += [
                    f"{role} gets no privilege on {what} ({database}) yet: deploy again once it exists."
                    for what in absent
                ]
            elif params["applied"]:
                kept = [what for part in usable for what in grants.still_held(ask_in(database), part)]
                held += [f"{role} still has {', '.join(kept)} ({database}): {REMEDY}."] if kept else []
    return {"changed": False, "grants": found, "warnings": held if params["applied"] else missing}


def main() -> None:
    """Entry point."""
    arguments = {
        "users": {"type": "list", "elements": "dict", "required": True},
        "applied": {"type": "bool", "default": False},
        "socket_directory": {"type": "path", "default": "/var/run/postgresql"},
        "port": {"type": "int", "default": 5432},
    }
    run_module(arguments, lambda module: work(module.params))


if __name__ == "__main__":
    main()
