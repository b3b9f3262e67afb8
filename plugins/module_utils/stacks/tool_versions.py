# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the versions of the tools that a host has or would get, and warns about the untested ones."""

from __future__ import annotations

import re
import shutil
from collections.abc import Collection, Sequence

from ..common.calls import Result, reads
from ..common.errors import UNCHANGED, PghaError
from ..common.runner import Runner, run
from ..model.versions import Version, numbers, obstacle, untested
from ..postgres.config import packages as dpkg

FROM_PGDG = ("patroni", "pgbackrest", "pgbouncer", "pgpool2")
KEPT_CURRENT = "pgbackrest"
"""With PGDG, a deploy updates it."""


def candidates(runner: Runner, packages: Collection[str]) -> dict[str, str]:
    """Return the version that apt would install, of each package that it knows."""
    policy = runner(["apt-cache", "policy", *packages], timeout=60).stdout if packages else ""
    return dict(re.findall(r"(?m)^([^\s:]+):\n +Installed: .*\n +Candidate: (\d.*)$", policy))


def expected(runner: Runner, packages: Sequence[str], *, pgdg: bool) -> dict[str, Version]:
    """Return the version of each package after a deploy. It is empty if it depends on lists that apt lacks."""
    found = dpkg.installed(runner, "", packages)
    coming = [name for name in packages if name not in found or (pgdg and name == KEPT_CURRENT)]
    offered = candidates(runner, coming)
    for name in coming:
        version = offered.get(name, "")
        found[name] = "" if pgdg and name in FROM_PGDG and "pgdg" not in version else version
    return {name: numbers(found[name]) for name in packages}


@reads
def check(packages: Sequence[str] = (), postgresql: int = 0, *, pgdg: bool = False) -> Result:
    """Refuse versions that cannot work together. Return the ``warnings``, which Ansible shows once for all hosts."""
    tools = expected(run, packages, pgdg=pgdg) if packages and shutil.which("apt-cache") else {}
    if problem := obstacle(postgresql, tools):
        raise PghaError(f"{problem} {UNCHANGED}")
    return {"warnings": list(untested(postgresql, tools))}
