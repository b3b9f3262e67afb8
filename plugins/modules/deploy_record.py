#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records and compares the state that a deploy left on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: deploy_record
short_description: Record the state that a deploy left on a host, or compare with it
version_added: 0.1.0
description:
  - If a host is unchanged since the last completed deploy, a deploy with the same inputs has nothing to do. This check
    takes seconds, whereas the roles take a minute.
  - Covers files with their owners and modes, active and enabled services, the CIB, and the privileges of the PostgreSQL
    roles whose names begin with C(pgha). A record older than a week requires a full deploy.
  - The action plugin of the same name computes the inputs from the collection's files and from the host's values of
    the role variables.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  state:
    description: V(recorded) writes the record if anything differs; V(compared) changes nothing.
    type: str
    choices: [compared, recorded]
    required: true
  asked:
    description: A hash of the collection. The action plugin sets it.
    type: str
    default: ""
  inputs:
    description: A hash of each variable. The action plugin sets it.
    type: dict
    default: {}
    version_added: 0.3.0
  full:
    description: Whether every phase has run. Otherwise the record keeps its age.
    type: bool
    default: true
    version_added: 0.3.0
  path:
    description: The path of the record.
    type: path
    default: /var/lib/pgha-deploy.json
  trees:
    description: Files and directories that a deploy writes, or that list installed packages. They need not exist.
    type: list
    elements: path
    default:
      - /etc
      - /usr/local
      - /usr/bin/pgha-agent
      - /usr/lib/pgha
      - /usr/lib/ocf/resource.d
      - /var/lib/dpkg/status
      - /var/lib/dpkg/updates
      - /var/lib/postgresql/.pgpass
      - /proc/sys/net/ipv4/tcp_retries2
      - /proc/sys/vm/dirty_background_bytes
      - /proc/sys/vm/dirty_bytes
      - /proc/sys/vm/swappiness
  port:
    description: The port of PostgreSQL.
    type: int
    default: 5432
"""

EXAMPLES = r"""
- name: Compare the hosts with the last deploy
  pgha.cluster.deploy_record:
    state: compared
  register: since_then

- name: Show the differences
  ansible.builtin.debug:
    var: since_then.differences
"""

RETURN = r"""
differences:
  description: The reasons why a deploy is needed; empty if it would change nothing.
  returned: success
  type: list
  elements: str
  sample: ["changed since the last deploy: /etc/hosts"]
phases:
  description: The phases of a deploy that they need.
  returned: success
  type: list
  elements: str
  sample: [hosts]
  version_added: 0.3.0
"""

import json
import os
import time
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.deploy.record import CIB_PREFIX, PRIVILEGES, SERVICES, compare, digest, files
from ..module_utils.common.errors import PghaError
from ..module_utils.common.files import write_atomically
from ..module_utils.common.runner import Runner, run
from ..module_utils.common.system import host
from ..module_utils.pacemaker import cib_sections
from ..module_utils.postgres.contents import privileges

TIMEOUT_SECONDS = 30.0


def _output(runner: Runner, argv: Sequence[str], stdin: str | None = None) -> str:
    """Return the output of a program; empty if it is not installed or fails."""
    if not any(Path(directory, argv[0]).exists() for directory in os.get_exec_path()):
        return ""
    try:
        done = runner(argv, timeout=TIMEOUT_SECONDS, stdin=stdin)
    except PghaError:
        # A timeout always counts as a difference, and never fails the module.
        return f"no answer at {time.time()}"
    return done.stdout if done.rc == 0 else ""


def fingerprints(runner: Runner, trees: Iterable[str], port: int) -> dict[str, str]:
    """Return the fingerprints of the files, the CIB, the services and the PostgreSQL privileges on this host."""
    granted = _output(runner, privileges.command(port), privileges.QUERY)
    sections = cib_sections.stable_sections(_output(runner, cib_sections.QUERY))
    return {
        **files(trees),
        **{CIB_PREFIX + name: digest(content) for name, content in sections.items()},
        SERVICES: " ".join(host.running(_output(runner, host.SHOW_SERVICES))),
        PRIVILEGES: digest(granted.encode()) if granted else "",
    }


def _read(path: Path) -> dict[str, Any]:
    """Return the record; empty if it is missing or corrupt."""
    try:
        found = json.loads(path.read_text(encoding="utf-8"))
    except (FileNotFoundError, ValueError):
        return {}
    return found if isinstance(found, dict) else {}


def work(params: dict[str, Any], runner: Runner, *, check: bool) -> dict[str, Any]:
    """Compare the host with the record, and write a new record if requested."""
    path = Path(params["path"])
    seen = fingerprints(runner, params["trees"], params["port"])
    now = {"asked": params["asked"], "inputs": params.get("inputs", {}), "at": time.time(), "traces": seen}
    record = _read(path)
    found, phases = compare(record, now)
    if not params.get("full", True):
        now["at"] = record.get("at", 0)
    if params["state"] == "recorded" and found and not check:
        # The record holds hashes of files that only root may read.
        write_atomically(path, json.dumps(now), 0o600)
    return {"changed": False, "differences": found, "phases": phases}


def main() -> None:
    """Entry point."""
    arguments = {
        "state": {"type": "str", "choices": ["compared", "recorded"], "required": True},
        "asked": {"type": "str", "default": ""},
        "inputs": {"type": "dict", "default": {}},
        "full": {"type": "bool", "default": True},
        "path": {"type": "path", "default": "/var/lib/pgha-deploy.json"},
        "trees": {"type": "list", "elements": "path", "default": TREES},
        "port": {"type": "int", "default": 5432},
    }
    run_module(arguments, lambda module: work(module.params, run, check=module.check_mode))


TREES = [
    "/etc",
    "/usr/local",
    "/usr/bin/pgha-agent",
    "/usr/lib/pgha",
    "/usr/lib/ocf/resource.d",
    "/var/lib/dpkg/status",
    "/var/lib/dpkg/updates",
    "/var/lib/postgresql/.pgpass",
    "/proc/sys/net/ipv4/tcp_retries2",
    "/proc/sys/vm/dirty_background_bytes",
    "/proc/sys/vm/dirty_bytes",
    "/proc/sys/vm/swappiness",
]

if __name__ == "__main__":
    main()
