#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Probe a host for obstacles to a deploy."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _preflight_info
short_description: Probe a host for obstacles to a deploy
description:
  - Needs nothing but Python, and leaves nothing behind.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  addresses:
    description: The addresses that it should have.
    type: list
    elements: str
    default: []
  ports:
    description: The ports of other hosts to connect to, each with its C(address) and C(number).
    type: list
    elements: dict
    default: []
  vips:
    description: The addresses that should be unused.
    type: list
    elements: str
    default: []
  directories:
    description: Where to measure the free space.
    type: list
    elements: str
    default: []
  locales:
    description: The locales that must exist.
    type: list
    elements: str
    default: []
  database_locales:
    description: Those that a deploy may generate.
    type: list
    elements: str
    default: []
  fence_devices:
    description: The devices to query, without their secrets.
    type: list
    elements: dict
    default: []
  fence_secrets:
    description: The secrets of each of them.
    type: list
    elements: dict
    default: []
"""

EXAMPLES = r"""
- name: Probe a host for obstacles to a deploy
  pgha.cluster._preflight_info:
    addresses: [10.0.0.11]
"""

RETURN = r"""
host:
  description: What was found.
  returned: success
  type: dict
"""

import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import Runner, run
from ..module_utils.common.system import host_probes as probes
from ..module_utils.fencing import trial
from ..module_utils.postgres.config import locales
from ..module_utils.storage.drbd import exposure


def work(params: dict[str, Any], scratch: str, runner: Runner) -> dict[str, Any]:
    """Probe."""
    started, systemd = time.time(), Path("/run/systemd/system").is_dir()
    logind = runner(["systemd-analyze", "cat-config", "systemd/logind.conf"], timeout=30).stdout if systemd else ""
    devices = [
        {**device, "secrets": secrets}
        for device, secrets in zip(params["fence_devices"], params["fence_secrets"], strict=True)
    ]
    with ThreadPoolExecutor(32) as pool:
        reached = pool.map(lambda port: probes.answers(port["address"], port["number"]), params["ports"])
        taken = pool.map(lambda vip: probes.is_taken(vip, 22), params["vips"])
        fencing = pool.map(lambda device: trial.query(device, scratch, runner), devices)
        host = {
            "root": probes.is_root(),
            "systemd": systemd,
            "missing_addresses": [address for address in params["addresses"] if not probes.is_local(address)],
            "listeners": probes.listeners(),
            "blocked": [port for port, answered in zip(params["ports"], reached, strict=True) if not answered],
            "taken_vips": [vip for vip, used in zip(params["vips"], taken, strict=True) if used],
            "own_vips": [vip for vip in params["vips"] if probes.is_local(vip)],
            "free_bytes": {directory: probes.free_bytes(directory) for directory in params["directories"]},
            "missing_locales": locales.missing(runner, params["locales"]),
            "unknown_locales": locales.unknown(locales.missing(runner, params["database_locales"])),
            "removes_ipc": probes.removes_ipc(logind),
            "fencing": list(fencing),
            "drbd": exposure.addresses() if probes.is_root() else [],
        }
    return {"changed": False, "host": {**host, "started": started, "ended": time.time()}}


def main() -> None:
    """Entry point."""
    names = {"type": "list", "elements": "str", "default": []}
    mappings = {"type": "list", "elements": "dict", "default": []}
    arguments = {
        **dict.fromkeys(("addresses", "vips", "directories", "locales", "database_locales"), names),
        **dict.fromkeys(("ports", "fence_devices"), mappings),
        "fence_secrets": {**mappings, "no_log": True},
    }
    run_module(arguments, lambda module: work(module.params, module.tmpdir, run))


if __name__ == "__main__":
    main()
