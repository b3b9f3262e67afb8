# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Probes a host for ``preflight.yml``. It changes nothing."""

from __future__ import annotations

import os
import tempfile
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from ..common.calls import Result, reads
from ..common.runner import run
from ..common.system import host_probes
from ..common.text.redaction import without
from ..fencing import trial
from ..postgres.config.locales import missing, unknown
from ..storage.drbd import exposure


def _read_fence_device(device: Mapping[str, Any]) -> dict[str, str]:
    # The agent runs a script that prints its password, and /tmp may be mounted with noexec.
    scratch = str(Path.home()) if os.access(Path.home(), os.W_OK) else tempfile.gettempdir()
    answer = trial.query(device, scratch, run)
    return {**answer, "error": without(answer["error"], map(str, (device.get("secrets") or {}).values()))}


@reads
def probe(
    *,
    addresses: Sequence[str] = (),
    ports: Sequence[dict[str, Any]] = (),
    vips: Sequence[str] = (),
    directories: Sequence[str] = (),
    owned: Sequence[str] = (),
    locales: Sequence[str] = (),
    database_locales: Sequence[str] = (),
    fence_devices: Sequence[dict[str, Any]] = (),
) -> Result:
    """Return what ``operations.preflight.Probes`` describes. It needs nothing but Python.

    :param addresses: those that it should have.
    :param ports: those of other hosts, to connect to.
    :param vips: the addresses that should be unused.
    :param directories: where to measure the free space.
    :param owned: the directories that a deploy gives to PostgreSQL's user, which must be able to reach them.
    :param locales: those that must exist.
    :param database_locales: those that a deploy may generate.
    """
    started, systemd = time.time(), Path("/run/systemd/system").is_dir()
    closed = {path: host_probes.closed_parent(path) for path in owned}
    with ThreadPoolExecutor(32) as pool:
        reached = pool.map(lambda port: host_probes.answers(port["address"], port["number"]), ports)
        taken = pool.map(lambda vip: host_probes.is_taken(vip, 22), vips)
        fencing = pool.map(_read_fence_device, fence_devices)
        host = {
            "root": host_probes.is_root(),
            "systemd": systemd,
            "missing_addresses": [address for address in addresses if not host_probes.is_local(address)],
            "listeners": host_probes.listeners(),
            "blocked": [port for port, answered in zip(ports, reached, strict=True) if not answered],
            "taken_vips": [vip for vip, used in zip(vips, taken, strict=True) if used],
            "own_vips": [vip for vip in vips if host_probes.is_local(vip)],
            "free_bytes": {directory: host_probes.free_bytes(directory) for directory in directories},
            "closed_parents": {path: parent for path, parent in closed.items() if parent and parent not in owned},
            "missing_locales": missing(run, locales),
            "unknown_locales": unknown(missing(run, database_locales)),
            "fencing": list(fencing),
            "drbd": exposure.addresses() if host_probes.is_root() else [],
        }
    return {"host": {**host, "started": started, "ended": time.time()}}
