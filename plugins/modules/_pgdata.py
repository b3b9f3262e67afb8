#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Initialise a data directory, or create a placeholder for one."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _pgdata
short_description: Initialise a data directory, or create a placeholder for one
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
description:
  - Never changes existing data. With O(initdb), it has to run as C(postgres).
options:
  path: {description: The data directory., type: path, required: true}
  initdb: {description: The program C(initdb) and its options., type: list, elements: str}
  placeholder: {description: The major version of a directory that has only C(PG_VERSION)., type: str}
"""

EXAMPLES = r"""
- name: Initialise the data directory
  pgha.cluster._pgdata:
    path: /var/lib/postgresql/15/main
    initdb: [/usr/lib/postgresql/15/bin/initdb, --data-checksums]
"""

RETURN = ""

import shutil
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.files import FileSpec, sync
from ..module_utils.common.runner import output_of


def _initialise(data: Path, initdb: list[str]) -> None:
    if data.exists() and {entry.name for entry in data.iterdir()} - {"PG_VERSION"}:
        raise PghaError(f"{data} has no pg_control, but it is not empty. It was not changed.")
    # Otherwise a power failure could leave a partial data directory, which later runs would take for a cluster.
    draft = Path(f"{data}.pgha-initdb")
    if draft.exists():
        shutil.rmtree(draft)
    output_of([*initdb, f"--pgdata={draft}"], f"initdb failed for {data}.", timeout=3600)
    (data / "PG_VERSION").unlink(missing_ok=True)
    draft.rename(data)
    sync(data.parent)


def work(params: dict[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Create what is missing."""
    data = Path(params["path"])
    if params["initdb"]:
        missing = not (data / "global/pg_control").exists()
        if missing and not check_mode:
            _initialise(data, params["initdb"])
        return {"changed": missing}
    version = f"{params['placeholder']}\n".encode()
    placeholder = (
        FileSpec(data, "postgres", "postgres", 0o700, None),
        FileSpec(data / "PG_VERSION", "postgres", "postgres", 0o600, version, force=False),
    )
    differing = [spec for spec in placeholder if not spec.matches()]
    for spec in () if check_mode else differing:
        spec.apply()
    return {"changed": bool(differing)}


def main() -> None:
    """Entry point."""
    arguments = {
        "path": {"type": "path", "required": True},
        "initdb": {"type": "list", "elements": "str"},
        "placeholder": {"type": "str"},
    }
    run_module(
        arguments,
        lambda module: work(module.params, check_mode=module.check_mode),
        required_one_of=[("initdb", "placeholder")],
    )


if __name__ == "__main__":
    main()
