# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""State left by the default one-node cluster that the corosync package starts at installation.

It must be removed before the real cluster starts, or Pacemaker would reuse that CIB. It is removed only if it provably
belongs to the package: corosync.conf is byte for byte the packaged file, and the CIB has no other node, no resource and
no constraint.
"""

from __future__ import annotations

import datetime
import hashlib
import socket
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from ..common.calls import Result, acts
from ..common.errors import ParseError, PghaError
from ..common.runner import output_of, run
from .parse import parse_config

STATE = (Path("/var/lib/pacemaker/cib"), Path("/var/lib/pacemaker/pengine"), Path("/var/lib/corosync"))


@dataclass(frozen=True)
class Leftover:
    """The result of the check.

    :ivar package_config: whether corosync.conf is the packaged file.
    :ivar foreign: why the state may belong to a real cluster; empty if it provably belongs to the package.
    """

    package_config: bool
    foreign: str = ""

    @property
    def removable(self) -> bool:
        """Whether both the configuration and the state belong to the package."""
        return self.package_config and not self.foreign


def package_checksum(dpkg_conffiles: str, path: str) -> str:
    """Return dpkg's checksum of a configuration file; empty if it has none."""
    for line in dpkg_conffiles.splitlines():
        parts = line.split()
        if len(parts) >= 2 and parts[0] == path:
            return parts[1]
    return ""


def check_leftover(config: bytes | None, checksum: str, cib: str | None, package_nodes: frozenset[str]) -> Leftover:
    """Decide whether the state on disk is only the package's default one-node cluster."""
    ours = config is not None and bool(checksum) and hashlib.md5(config, usedforsecurity=False).hexdigest() == checksum
    if not ours or cib is None:
        return Leftover(package_config=ours)
    try:
        root = ElementTree.fromstring(cib)
    except ElementTree.ParseError as error:
        raise ParseError("The CIB on disk cannot be read", where=f"cib.xml {error}") from error
    nodes = {node.get("uname", "") for node in root.iterfind("./configuration/nodes/node")}
    unknown = sorted(nodes - package_nodes)
    if unknown:
        return Leftover(ours, f"the CIB contains the nodes {', '.join(unknown)}")
    for section in ("resources", "constraints"):
        if root.find(f"./configuration/{section}/*") is not None:
            return Leftover(ours, f"the CIB contains {section}")
    return Leftover(ours)


def _package_nodes(config: str) -> frozenset[str]:
    settings = parse_config(config)
    named = {value for key, value in settings.items() if key.startswith("nodelist.node.") and key.endswith(".name")}
    return frozenset(named | {socket.gethostname()})


def _stop(unit: str) -> None:
    if run(["systemctl", "is-active", "--quiet", unit], timeout=30).rc != 0:
        return
    failure = f"{unit} of the package's default cluster did not stop."
    output_of(["systemctl", "stop", unit], failure, timeout=300, runner=run, next_step=f"see `journalctl -u {unit}`")


def _move_aside(directory: Path) -> None:
    stamp = datetime.datetime.now(tz=datetime.UTC).strftime("%Y%m%dT%H%M%SZ")
    aside = directory.with_name(f"{directory.name}.package-default-{stamp}")
    aside.mkdir(mode=0o700)
    for entry in list(directory.iterdir()):
        entry.rename(aside / entry.name)


@acts
def move_aside(
    *, config: Path = Path("/etc/corosync/corosync.conf"), directories: Sequence[Path] = STATE, check_mode: bool
) -> Result:
    """Stop that cluster, and move its state to sibling directories. Nothing is deleted.

    :param directories: the first one holds cib.xml.
    """
    if not config.exists():
        return {"moved": []}
    content = config.read_bytes()
    asked = run(["dpkg-query", "--show", "--showformat=${Conffiles}\n", "corosync"], timeout=60)
    checksum = package_checksum(asked.stdout, str(config)) if asked.rc == 0 else ""
    cib = directories[0] / "cib.xml"
    found = check_leftover(
        content,
        checksum,
        cib.read_text(encoding="utf-8") if cib.exists() else None,
        _package_nodes(content.decode("utf-8", "replace")),
    )
    if found.foreign:
        raise PghaError(
            f"Corosync has the package's default configuration, but {found.foreign}.",
            expected="no CIB, or the empty one of the package's default one-node cluster",
            next_step="find out which cluster this was; if it is no longer needed, move /var/lib/pacemaker/cib away",
        )
    moved = [str(one) for one in directories if found.removable and one.is_dir() and any(one.iterdir())]
    if moved and not check_mode:
        for unit in ("pacemaker", "corosync"):
            _stop(unit)
        for name in moved:
            _move_aside(Path(name))
    before = "".join(f"state of the package's default cluster in {name}\n" for name in moved)
    return {"changed": bool(moved), "moved": moved, "diff": {"before": before, "after": ""}}
