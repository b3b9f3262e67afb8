#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: postgres_start_guard
short_description: Prevent PostgreSQL from starting without the start permit
version_added: 0.2.0
description:
  - Makes C(postgresql.conf) include a directory that exists only while C(pgha-start-permit) starts PostgreSQL, and for
    the lifetime of that postmaster. The role C(postgresql) installs that program.
  - A running server gets its permit first. It needs neither a restart nor a reload.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  config_directory:
    description: The directory of C(postgresql.conf).
    type: path
    required: true
  data_directory:
    description: The data directory. A C(postgresql.conf) in it is guarded too.
    type: path
    required: true
  permit:
    description: The path of the start permit. It must match the one in O(program).
    type: path
    default: /run/postgresql/start-permit.only-the-cluster-manager-starts-PostgreSQL.see-pgha-start-permit--help
  program:
    description: The program that grants the permit.
    type: path
    default: /usr/local/sbin/pgha-start-permit
  bound:
    description: Whether a running server reads these files, and so needs the permit. Under Patroni it does not.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Keep anything but the cluster manager from starting PostgreSQL
  pgha.cluster.postgres_start_guard:
    config_directory: /etc/postgresql/15/main
    data_directory: /var/lib/postgresql/15/main
"""

RETURN = r"""
fixed:
  description: The defects that were fixed.
  returned: success
  type: list
  elements: str
"""

from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.postgres.config.start_guard import PERMIT, PROGRAM, StartGuard


def work(params: dict[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Fix every defect, and verify that none is left."""
    guard = StartGuard(
        Path(params["config_directory"]),
        Path(params["data_directory"]),
        Path(params["permit"]),
        Path(params["program"]),
        bound=params["bound"],
    )
    gaps = list(guard.gaps())
    if not check_mode:
        try:
            for gap in gaps:
                gap.close()
        except OSError as refused:
            raise PghaError("The start guard cannot be written.", said=str(refused)) from refused
        if left := [gap.text for gap in guard.gaps()]:
            raise PghaError("The start guard is not in effect.", said="; ".join(left))
    fixed = [gap.text for gap in gaps]
    return {
        "changed": bool(gaps),
        "fixed": fixed,
        "diff": {"before": "".join(f"{one}\n" for one in fixed), "after": ""},
    }


def main() -> None:
    """Entry point."""
    arguments = {
        "config_directory": {"type": "path", "required": True},
        "data_directory": {"type": "path", "required": True},
        "permit": {"type": "path", "default": str(PERMIT)},
        "program": {"type": "path", "default": str(PROGRAM)},
        "bound": {"type": "bool", "default": True},
    }
    run_module(arguments, lambda module: work(module.params, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
