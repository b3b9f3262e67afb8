# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes the authorities that a host trusts, in the order that no connection notices. See docs/adr/proxies.md."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from ..common.calls import Result, acts
from ..common.deploy.certificates import pem_certificates
from ..common.files import write_atomically
from ..common.runner import run
from ..common.system import systemd
from ..postgres import provision
from ..postgres.instance import Instance

PGBOUNCER_UNIT = "pgha-pgbouncer.service"


def _rewrite(path: Path, text: str) -> None:
    seen = path.stat()
    write_atomically(path, text, seen.st_mode & 0o777, (seen.st_uid, seen.st_gid))


@acts
def trust(
    authorities: str,
    proxies: Sequence[str] = (),
    instance: Instance | None = None,
    *,
    keep_former: bool,
    etc: Path = Path("/etc"),
    check_mode: bool,
) -> Result:
    """Make PostgreSQL and the proxies trust these authorities. One that is not deployed yet is left alone.

    :param keep_former: also those that they trust now, whose certificates a node may still present. The result has
        them as ``former``.
    """
    server = [instance.config / "pgha-ca.crt"] if instance else []
    pooler = etc / "pgha-pgbouncer/ca.crt"
    paths = [*server, *(etc / f"pgha-{name}/ca.crt" for name in proxies)]
    found = {path: path.read_text(encoding="utf-8", errors="replace") for path in paths if path.is_file()}
    wanted = pem_certificates(authorities)
    trusted = dict.fromkeys(pem_certificates("".join(found.values())) if keep_former else ())
    former = "".join(authority for authority in trusted if authority not in wanted)
    outdated = [path for path, text in found.items() if text != authorities + former]
    if not check_mode:
        for path in outdated:
            _rewrite(path, authorities + former)
        if instance and server[0] in outdated:
            provision.reload(instance=instance)
        # libpq and Pgpool-II read the file for each connection. An interrupted run may have left out this reload.
        if pooler in found:
            unit = systemd.read_unit(run, PGBOUNCER_UNIT)
            if unit.active and systemd.newer_than(unit.state_changed, [str(pooler)]):
                systemd.apply_steps(run, PGBOUNCER_UNIT, ["reload"])
    return {"changed": bool(outdated), "former": former}
