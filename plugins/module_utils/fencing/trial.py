# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries a fence device before the deploy has installed its credentials."""

from __future__ import annotations

import tempfile
from collections.abc import Mapping
from pathlib import Path
from shutil import which
from typing import Any

from ..common.runner import Runner
from . import gateway
from .check import addressed
from .device import IPMITOOL_AGENTS, SCSI_AGENT, device_of, files, primitive

AGENTS = Path("/usr/sbin")


def query(raw: Mapping[str, Any], scratch: str, runner: Runner) -> dict[str, str]:
    """Return the ``power`` that a device reports, or its ``error``; neither if it cannot be queried yet.

    :param scratch: where the credentials lie meanwhile, so that they are on no command line.
    """
    device, ipmitool = device_of(raw), which("ipmitool") or ""
    found = {"name": device.name, "server": device.server, "agent": device.agent, "power": "", "error": ""}
    installed = (AGENTS / device.agent).exists() and (ipmitool or device.agent not in IPMITOOL_AGENTS)
    # A reservation exists only once the cluster has registered the keys.
    if not installed or device.agent == SCSI_AGENT:
        return found
    with tempfile.TemporaryDirectory(dir=scratch) as directory:
        for file in files(device, directory, sorted(IPMITOOL_AGENTS), ipmitool):
            Path(file["path"]).write_text(file["content"], encoding="utf-8")
            Path(file["path"]).chmod(int(file["mode"], 8))
        params = addressed(primitive(device, directory, sorted(IPMITOOL_AGENTS))["params"], device.server)
        status = gateway.query_status(device.agent, params, runner)
    return {**found, "power": status.power, "error": "" if status.power else status.said}
