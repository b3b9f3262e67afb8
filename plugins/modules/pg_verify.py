#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the data of a running PostgreSQL."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pg_verify
short_description: Check the page checksums and the structure of a running PostgreSQL
version_added: 0.3.0
description:
  - Runs as postgres, on a primary or a standby. On a primary it first creates two functions of amcheck in the schema
    C(information_schema) of each database, which the standbys wait for.
  - The check runs detached. Each call waits for a while and returns the progress; repeat it until it has finished.
  - Damage is a result, not a failure. It is recorded beside the data directory, for the status.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.instance
options:
  max_rate:
    description: The limit in kB/s, from 32 to 1048576; 0 for none.
    type: int
    default: 0
  token:
    description: A value of this run alone. The failure of a job that only an earlier run has followed is not reported.
    type: str
    default: ""
  state:
    description: V(prepared) only creates the functions.
    type: str
    choices: [prepared, verified]
    default: verified
"""

EXAMPLES = r"""
- name: Check the data
  pgha.cluster.pg_verify:
    data_directory: /var/lib/postgresql/15/main
    bin_directory: /usr/lib/postgresql/15/bin
  become: true
  become_user: postgres
  register: check
  until: check.finished | default(true)
  retries: 100000
  delay: 0
"""

RETURN = r"""
finished:
  description: Whether the check has ended.
  returned: success
  type: bool
progress:
  description: What it is doing.
  returned: while it runs
  type: str
damage:
  description: Each damaged file and relation.
  returned: when it has finished
  type: list
  elements: str
unchecked:
  description: What could not be checked, and why.
  returned: when it has finished
  type: list
  elements: str
"""

from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.postgres.contents.verification import Verification
from ..module_utils.postgres.gateway import SUPERUSER
from ..module_utils.postgres.pgdata import beside
from ..module_utils.runtime import detached
from ..module_utils.runtime.progress import ProgressFile, last_line

WAIT_SECONDS = 10.0


def work(params: dict[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Start or follow the check."""
    data, rate = Path(params["data_directory"]).resolve(), params["max_rate"]
    if rate and not 32 <= rate <= 1048576:
        raise PghaError(f"The rate cannot be {rate}.", expected="0 for no limit, or 32 to 1048576 kB/s")
    login = {"host": params["socket_directory"], "port": params["port"], "user": SUPERUSER}
    progress = beside(data, "check-progress")
    check = Verification(Path(params["bin_directory"]), login, rate, ProgressFile(progress))
    if check_mode or params["state"] == "prepared":
        return {"changed": check.install(check_mode=check_mode), "finished": True, "damage": [], "unchecked": []}

    def verify() -> dict[str, Any]:
        check.install()
        return check.run(data)

    found = detached.follow(beside(data, "check"), str(data.stat().st_ino), verify, WAIT_SECONDS, params["token"])
    return {"changed": False, "finished": found is not None, **(found or {"progress": last_line(progress)})}


def main() -> None:
    """Entry point."""
    arguments = {
        "data_directory": {"type": "path", "required": True},
        "bin_directory": {"type": "path", "required": True},
        "socket_directory": {"type": "path", "default": "/var/run/postgresql"},
        "port": {"type": "int", "default": 5432},
        "max_rate": {"type": "int", "default": 0},
        "token": {"type": "str", "default": "", "no_log": False},
        "state": {"type": "str", "choices": ["prepared", "verified"], "default": "verified"},
    }
    run_module(arguments, lambda module: work(module.params, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
