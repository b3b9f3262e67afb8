#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take, verify or recover a backup, with progress."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pgbackrest_job
short_description: Take, verify or recover a backup, with progress
version_added: 0.2.0
description:
  - Runs C(pgha-backup) as a transient systemd unit, so that a lost SSH connection does not end it.
  - Each call waits for a while and returns the progress. Repeat it with the same O(token) until it has finished.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  cluster:
    description: The name of the cluster, which is that of its stanza.
    type: str
    required: true
  arguments:
    description: The command of C(pgha-backup) and its options.
    type: list
    elements: str
    required: true
  token:
    description: A value that no earlier job had.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Take a full backup
  pgha.cluster.pgbackrest_job:
    cluster: main
    arguments: [backup, --type=full]
    token: before-the-migration
  register: job
  until: job.finished | default(true)
  retries: 10000
  delay: 0
"""

RETURN = r"""
finished:
  description: Whether the job has ended.
  returned: success
  type: bool
progress:
  description: What it is doing.
  returned: while it runs
  type: str
lines:
  description: What was done, as text.
  returned: when it has finished
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.backup.config import load
from ..module_utils.backup.job import Job
from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run

WAIT_SECONDS = 10.0


def work(params: dict[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Start or follow the job."""
    if check_mode:
        return {"changed": True, "finished": True, "lines": []}
    job = Job(load(params["cluster"]), params["arguments"], params["token"], run)
    reads = params["arguments"][0] == "search" or "--check" in params["arguments"]
    return {"changed": not reads, **job.follow(WAIT_SECONDS)}


def main() -> None:
    """Entry point."""
    arguments = {
        "cluster": {"type": "str", "required": True},
        "arguments": {"type": "list", "elements": "str", "required": True},
        "token": {"type": "str", "required": True, "no_log": False},
    }
    run_module(arguments, lambda module: work(module.params, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
