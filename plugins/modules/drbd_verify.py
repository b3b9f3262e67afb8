#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a DRBD online verification."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drbd_verify
short_description: Compare every block of a DRBD resource with the peer's
version_added: 0.1.0
description:
  - Starts an online verification, or joins a running one, waits for it to finish, and reports how much data differs.
  - Refused unless the disks are connected, both are UpToDate, and no resync is running.
  - Changes no data. DRBD marks the blocks that differ and resyncs them at the next connect. It cannot tell which
    node's block is correct.
extends_documentation_fragment:
  - pgha.cluster.attributes
attributes:
  check_mode:
    support: partial
    details: Checks the preconditions only, and never reports a change.
  diff_mode:
    support: none
    description: The result is a byte count, so there is no diff.
  idempotent:
    support: partial
    description: Verifies again each time, unless a verification is running. Blocks already marked are not a change.
options:
  resource:
    description: Name of the resource.
    type: str
    default: pgha
  wait:
    description: Seconds to wait. After that the module fails, but the verification continues.
    type: int
    default: 86400
"""

EXAMPLES = r"""
- name: Compare the disks
  pgha.cluster.drbd_verify:
  register: compared

- name: Fail if they differ
  ansible.builtin.assert:
    that: compared.verified.bytes_out_of_sync == 0
"""

RETURN = r"""
changed:
  description: Whether more blocks are marked out of sync than before. Data is never changed.
  returned: always
  type: bool
steps:
  description: What was, or in check mode would be, done; empty where a verification was running.
  returned: success
  type: list
  elements: str
  sample: [verify]
verified:
  description:
    - C(at) (Unix time of its end), C(seconds) (duration), and C(bytes_out_of_sync), the amount marked out of sync, in
      blocks of 4 KiB.
    - V(null) in check mode.
  returned: success
  type: dict
resource:
  description: The resource as M(pgha.cluster.drbd_info) returns it.
  returned: success
  type: dict
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import run
from ..module_utils.storage.drbd.gateway import Gateway
from ..module_utils.storage.drbd.model import Resource
from ..module_utils.storage.drbd.verification import running, steps, verification

JOURNAL_SECONDS = 20
"""How long a kernel message may take to reach the journal."""


def _as_dict(resource: Resource | None) -> dict[str, Any]:
    return {} if resource is None else resource.as_result()


def work(params: dict[str, Any], gateway: Gateway, check_mode: bool) -> dict[str, Any]:
    """Check the preconditions, start the verification, wait, and read its result."""
    minor = gateway.minor()
    # Read before the status: a verification that ends in between would be mistaken for an earlier one.
    before, now = gateway.verified(minor), gateway.status()
    verdict = verification(_as_dict(now))
    if verdict.blocks:
        raise PghaError(
            "The disks cannot be verified: " + " ".join(reason.message for reason in verdict.reasons),
            expected="two disks that are connected, UpToDate, and not resyncing",
            next_step="run the status playbook to see what is wrong; then run this again",
        )
    planned, resource, found = steps(_as_dict(now)), now, None
    if not check_mode:
        for step in planned:
            getattr(gateway, step)()
        resource = gateway.until(lambda one: not running(_as_dict(one)), "verified", params["wait"])
        found = gateway.until_verified(minor, before, min(params["wait"], JOURNAL_SECONDS))
    marked = 0 if now is None else now.differing
    return {
        "changed": found is not None and found.out_of_sync > marked,
        "steps": list(planned),
        "verified": None if found is None else found.as_result(),
        "resource": _as_dict(resource),
    }


def main() -> None:
    """Entry point."""
    arguments = {"resource": {"type": "str", "default": "pgha"}, "wait": {"type": "int", "default": 86400}}
    run_module(
        arguments, lambda module: work(module.params, Gateway(run, module.params["resource"]), module.check_mode)
    )


if __name__ == "__main__":
    main()
