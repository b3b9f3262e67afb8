# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a DRBD resource as one node reports it."""

from __future__ import annotations

from shutil import which
from typing import Any

from ...common.runner import Runner
from .gateway import Gateway
from .model import Disk
from .plan import promotion


def read(gateway: Gateway, installed: bool) -> dict[str, Any]:
    """Return the state of the resource as plain data for a module's result."""
    loaded = gateway.loaded_version()
    resources = gateway.resources() if installed else ()
    configured = gateway.name in resources
    resource = gateway.status() if configured and loaded else None
    generations = gateway.generations() if configured and loaded else None
    verified = None if resource is None else gateway.verified(resource.minor)
    attached = resource is not None and resource.disk is not Disk.DISKLESS
    return {
        "installed": installed,
        "module": {"loaded": loaded, "available": loaded or gateway.available_version()},
        "configured": configured,
        "others": sorted(set(resources) - {gateway.name}),
        "up": resource is not None,
        "attached": gateway.disk_of(gateway.name) if attached else "",
        "resource": None if resource is None else resource.as_result(),
        "generations": None if generations is None else generations.as_result(),
        "split_brain_seen": None if resource is None else gateway.split_brain_seen(resource.minor),
        "verified": None if verified is None else verified.as_result(),
        "promotion": promotion(resource).as_result(),
    }


def read_state(run: Runner, resource: str) -> dict[str, Any]:
    """Return the state of a resource, also on a node where DRBD is not installed."""
    return read(Gateway(run, resource), which("drbdadm") is not None)
