#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove the one-node cluster that the corosync package starts by itself."""

from __future__ import annotations

DOCUMENTATION = r"""
module: corosync_leftover
short_description: Move the state of the corosync package's default one-node cluster aside
version_added: 0.1.0
description:
  - Debian starts Corosync and Pacemaker at installation, as a one-node cluster on localhost. Its CIB stays on
    disk, and the real cluster would reuse it.
  - Acts only while C(corosync.conf) is byte for byte the packaged file. It then stops Pacemaker and Corosync and moves
    the contents of the state directories to sibling directories. Nothing is deleted.
  - Fails if the configuration is the packaged one but the CIB contains other nodes, resources or constraints.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  config:
    description: Corosync's configuration file.
    type: path
    default: /etc/corosync/corosync.conf
  package:
    description: The package whose configuration file is compared.
    type: str
    default: corosync
  directories:
    description: The directories whose contents are that cluster's state. The first one holds C(cib.xml).
    type: list
    elements: path
    default:
      - /var/lib/pacemaker/cib
      - /var/lib/pacemaker/pengine
      - /var/lib/corosync
"""

EXAMPLES = r"""
- name: Move the state of the default cluster aside
  pgha.cluster.corosync_leftover:
"""

RETURN = r"""
moved:
  description: What was, or in check mode would be, moved aside.
  returned: success
  type: list
  elements: str
  sample: ["/var/lib/pacemaker/cib"]
"""

import datetime
import socket
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import output_of, run
from ..module_utils.corosync.leftover import check_leftover, package_checksum
from ..module_utils.corosync.parse import parse_config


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


def _remove(module: AnsibleModule) -> dict[str, Any]:
    unchanged = {"changed": False, "moved": [], "diff": {"before": "", "after": ""}}
    path = Path(module.params["config"])
    if not path.exists():
        return unchanged
    directories = [Path(one) for one in module.params["directories"]]
    config = path.read_bytes()
    asked = run(["dpkg-query", "--show", "--showformat=${Conffiles}\n", module.params["package"]], timeout=60)
    checksum = package_checksum(asked.stdout, str(path)) if asked.rc == 0 else ""
    cib = directories[0] / "cib.xml"
    found = check_leftover(
        config,
        checksum,
        cib.read_text(encoding="utf-8") if cib.exists() else None,
        _package_nodes(config.decode("utf-8", "replace")),
    )
    if found.foreign:
        raise PghaError(
            f"Corosync has the package's default configuration, but {found.foreign}.",
            expected="no CIB, or the empty one of the package's default one-node cluster",
            next_step="find out which cluster this was; if it is no longer needed, move /var/lib/pacemaker/cib away",
        )
    moved = [str(one) for one in directories if found.removable and one.is_dir() and any(one.iterdir())]
    if moved and not module.check_mode:
        for unit in ("pacemaker", "corosync"):
            _stop(unit)
        for name in moved:
            _move_aside(Path(name))
    before = "".join(f"state of the package's default cluster in {name}\n" for name in moved)
    return {"changed": bool(moved), "moved": moved, "diff": {"before": before, "after": ""}}


def main() -> None:
    """Entry point."""
    arguments = {
        "config": {"type": "path", "default": "/etc/corosync/corosync.conf"},
        "package": {"type": "str", "default": "corosync"},
        "directories": {
            "type": "list",
            "elements": "path",
            "default": ["/var/lib/pacemaker/cib", "/var/lib/pacemaker/pengine", "/var/lib/corosync"],
        },
    }
    run_module(arguments, _remove)


if __name__ == "__main__":
    main()
