#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create or upgrade the stanza of a cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pgbackrest_stanza
short_description: Create or upgrade the stanza of a cluster
version_added: 0.2.0
description:
  - Run it as C(postgres) on a node. It refuses a stanza that belongs to another database.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  cluster:
    description: The name of the cluster, which is that of its stanza.
    type: str
    required: true
  state:
    description:
      - V(present) creates the stanza, and V(upgraded) also moves it to a new major version. Both need the primary.
      - V(visible) only checks that this node sees it.
    type: str
    choices: [present, upgraded, visible]
    default: present
"""

EXAMPLES = r"""
- name: Create the stanza
  pgha.cluster.pgbackrest_stanza:
    cluster: main
  become: true
  become_user: postgres
"""

RETURN = r"""
backups:
  description: The number of backups of the current major version.
  returned: success
  type: int
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup.config import BackupConfig, load
from ..module_utils.backup.pgbackrest import PgBackRest
from ..module_utils.backup.take import ensure_stanza
from ..module_utils.common.boundary import finish
from ..module_utils.common.errors import PghaError


def work(config: BackupConfig, tool: PgBackRest, state: str, *, check_mode: bool) -> dict[str, Any]:
    """Create, upgrade or look."""
    changed = state != "visible" and ensure_stanza(config, tool, upgrade=state == "upgraded", check_mode=check_mode)
    catalog = tool.catalog()
    if not catalog.archive_id and not check_mode:
        raise PghaError(
            "This node does not see the stanza that the primary has created.",
            next_step="mount the same file system at the path of pgha_backup on every node, and run this again",
        )
    return {"changed": changed, "backups": len(catalog.backups)}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "cluster": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["present", "upgraded", "visible"], "default": "present"},
        },
        supports_check_mode=True,
    )
    cluster, state = module.params["cluster"], module.params["state"]
    tool = PgBackRest(cluster)
    finish(
        module, lambda: {**work(load(cluster), tool, state, check_mode=module.check_mode), "warnings": tool.warnings}
    )


if __name__ == "__main__":
    main()
