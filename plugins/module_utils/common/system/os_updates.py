# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host needs before and after a rolling reboot."""

from __future__ import annotations

import os
import re
from pathlib import Path

from ..errors import PghaError
from ..runner import Runner, output_of
from .proc import stat_of

PACKAGE_DATABASE = Path("/var/lib/dpkg/status")
_INSTALL = re.compile(r"^Inst (\S+) (?:\[(\S+)\] )?\((\S+)", re.MULTILINE)


def pending(simulated: str) -> list[str]:
    """Return the packages in the output of ``apt-get --simulate``.

    :raises PghaError: apt's sources name another release of the distribution.
    """
    found = _INSTALL.findall(simulated)
    for name, before, after in found:
        if name == "libc6" and before.partition("-")[0] != after.partition("-")[0]:
            raise PghaError(
                f"apt would replace the C library {before} with {after}, whose collations may differ.",
                next_step="for a new release of the distribution, see docs/guides/upgrade.md. Nothing was changed.",
            )
    return [name for name, _before, _after in found]


def upgradable(runner: Runner) -> list[str]:
    """Return the packages that an upgrade without removals would install."""
    argv = ["apt-get", "--simulate", "--with-new-pkgs", "upgrade"]
    return pending(output_of(argv, "apt cannot compute the updates.", timeout=300, runner=runner))


def started_at(proc: Path = Path("/proc")) -> float:
    """Return when init started, which in a container is later than the kernel's boot."""
    boot = re.findall(r"^btime (\d+)", (proc / "stat").read_text(encoding="utf-8"), re.MULTILINE)[0]
    if (init := stat_of(1, proc)) is None:
        raise PghaError(f"{proc}/1/stat cannot be read.", next_step="run this as root")
    return int(boot) + init.started / os.sysconf("SC_CLK_TCK")


def changed_since_boot() -> bool:
    """Return whether a package was installed since the boot, as by a run that was interrupted before its reboot."""
    return PACKAGE_DATABASE.stat().st_mtime > started_at()


def backup_is_running(runner: Runner) -> bool:
    """Return whether a backup, a verification or a restore runs on this host, for any cluster."""
    argv = ["systemctl", "list-units", "--plain", "--no-legend", "--state=active,activating", "pgha-backup-*.service"]
    units = [line.split()[0] for line in runner(argv, timeout=30).stdout.splitlines()]
    return any(not unit.endswith(("-server.service", "-check.service")) for unit in units)
