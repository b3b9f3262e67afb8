# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Does the host still have the programs, the services and the mounts that the cluster needs?"""

from __future__ import annotations

import functools
import os
import re
import shlex
from collections.abc import Iterator
from pathlib import Path

from ...agent.monitor.sessions import HELPER
from ...common.runner import Runner, as_user
from ...common.system.proc import text_of
from ...model.rehearsal import PROMOTION, REBOOT, REJOIN, RESTART, Obstacle
from ...postgres.config import start_guard
from ...postgres.disk_space import data_places, mounts_of
from ..config import NodeConfig
from .logins import AGENT_USER

UNITS = Path("/etc/systemd/system")
CONTAINER = Path("/run/systemd/container")
RESOURCE_AGENT = Path("/usr/lib/ocf/resource.d/pgha/pgsql")
_AT_BOOT = re.compile(
    r'"(/etc/systemd/system/[\w-]+\.target\.wants/'
    r'(?:pacemaker|corosync-qdevice|patroni|keepalived|pgha-(?:agent|guard|observer|zookeeper|etcd-[\w-]+))\.service)"'
)


def programs(config: NodeConfig) -> Iterator[Obstacle]:
    """A running server does not miss them."""
    tools = {
        RESTART: ("postgres", "pg_ctl", "pg_controldata"),
        REJOIN: ("pg_rewind", "pg_basebackup") if config.streaming else (),
    }
    needed = [(operation, config.instance.binaries / name) for operation, names in tools.items() for name in names]
    if (config.instance.config / start_guard.NAME).exists() and not config.patroni:
        needed.append((RESTART, start_guard.PROGRAM))
    if config.streaming and RESOURCE_AGENT.parent.exists():
        needed.append((PROMOTION, RESOURCE_AGENT))
    for operation, path in needed:
        if not path.exists():
            yield Obstacle(operation, f"{path} is missing")
        elif not os.access(path, os.X_OK) or not path.stat().st_mode & 0o001:
            yield Obstacle(
                operation, f"{path} is not executable", f"on {config.name}: chmod 755 {shlex.quote(str(path))}"
            )


def privileged_helper(config: NodeConfig, runner: Runner) -> Iterator[Obstacle]:
    """Ask sudo, which also checks the account."""
    done = as_user(runner, AGENT_USER)([*HELPER[:2], "--list", *HELPER[2:], "follow"], timeout=10)
    if done.rc != 0:
        said = done.stderr.strip().partition("\n")[0] or "no rule allows it"
        fix = (
            f"on {config.name}: chage --expiredate -1 --maxdays -1 {AGENT_USER}"
            if re.search("expired|locked", done.stderr)
            else ""
        )
        yield Obstacle(PROMOTION, f"{AGENT_USER} cannot run its privileged helper through sudo: {said}", fix)


@functools.lru_cache(maxsize=1)
def _enabled_by_deploy(record: Path, _modified: float) -> list[Path]:
    return [Path(link) for link in _AT_BOOT.findall(text_of(record))]


def services(config: NodeConfig, record: Path) -> Iterator[Obstacle]:
    """Compare with the deploy record, because the inventory may keep Pacemaker from starting at boot."""
    links = _enabled_by_deploy(record, record.stat().st_mtime) if record.exists() else []
    started = dict.fromkeys((config.instance.unit, "postgresql@.service") if config.agent else (), RESTART)
    for unit, operation in (started | {link.name: REBOOT for link in links}).items():
        if (UNITS / unit).resolve() == Path(os.devnull):
            yield Obstacle(operation, f"{unit} is masked", f"on {config.name}: systemctl unmask {unit}")
    for link in links:
        if not link.is_symlink():
            yield Obstacle(
                REBOOT, f"{link.name} does not start at boot", f"on {config.name}: systemctl enable {link.name}"
            )


def mounts(
    config: NodeConfig, table: Path = Path("/etc/fstab"), mounted: Path = Path("/proc/mounts")
) -> Iterator[Obstacle]:
    """Find a disk that was mounted by hand. ZFS mounts its own, and a container's engine does."""
    points = set(map(str, mounts_of(data_places(config.instance.data)))) - {"/"}
    if not points or not config.streaming or CONTAINER.exists():
        return
    listed = {os.path.normpath(point) for point in re.findall(r"(?m)^\s*[^#\s]\S*\s+(\S+)", text_of(table))}
    listed |= {point for unit in UNITS.glob("*.mount") for point in re.findall(r"(?m)^Where=(.*)", text_of(unit))}
    for point in sorted(points & set(re.findall(r"(?m)^/dev/\S+ (\S+)", text_of(mounted))) - listed):
        line = f'echo "UUID=$(findmnt -nro UUID,TARGET,FSTYPE {shlex.quote(point)}) defaults 0 2" >> {table}'
        yield Obstacle(REBOOT, f"{point} is mounted, but is not in {table}", f"on {config.name}: {line}")
