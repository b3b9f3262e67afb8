# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The call with which a playbook reads all facts about a database node."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from typing import Any, Literal

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.runner import run
from ..postgres.instance import Instance
from .gather import gather


@dataclass(frozen=True)
class Unit:
    """A systemd unit that runs in place of PostgreSQL.

    :ivar unit: its name, without ``.service``.
    :ivar directory: where the file system that moves with it is mounted.
    """

    unit: str
    directory: str


@dataclass(frozen=True)
class Drift:
    """What the safety rules depend on.

    :ivar record: the file of the deploy record.
    :ivar vips: the kinds of VIP that the cluster must have, such as ``write``; by default those in the CIB.
    """

    stack: str
    record: str
    mode: str = "sync"
    vips: list[str] | None = None


@reads
def read(
    *,
    name: str,
    manager: Literal["pacemaker", "agent", "patroni"],
    postgres: Instance | None = None,
    unit: Unit | None = None,
    drbd: str | None = None,
    shared_disk: str | None = None,
    fence_devices: list[dict[str, Any]] | None = None,
    watchdog: bool = False,
    drift: Drift | None = None,
) -> Result:
    """Return the facts as ``server``. Software that is not installed or not running is reported, and is no failure.

    :param drbd: the name of a DRBD resource.
    :param fence_devices: those of all nodes. The other nodes' are queried.
    :param watchdog: also judge this node's watchdog fencing.
    :param drift: also look for changes to this, for expiring certificates, and at the proxies.
    """
    if (postgres and unit) or (drbd and shared_disk):
        raise PghaError("postgres and unit, and drbd and shared_disk, are mutually exclusive.")
    wanted = {
        "name": name,
        "manager": manager,
        "postgres": postgres and asdict(postgres),
        "unit": unit and asdict(unit),
        "drbd": drbd,
        "shared_disk": shared_disk,
        "fence_devices": fence_devices,
        "watchdog": watchdog,
        "drift": drift and asdict(drift),
    }
    return {"server": gather(wanted, run)}
