#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Work around a crm_attribute that misparses a promotion score of -INFINITY."""

from __future__ import annotations

DOCUMENTATION = r"""
module: crm_attribute_workaround
short_description: Work around a crm_attribute that misparses the promotion score -INFINITY
version_added: 0.1.0
description:
  - The resource agent C(ocf:heartbeat:pgsql) runs C(crm_attribute -p -v -INFINITY). Some versions of the tool parse the
    score as options and fail, so PostgreSQL never starts under Pacemaker.
  - Tests the installed tool. If it is affected, diverts it with C(dpkg-divert), so that package upgrades keep the
    workaround, and installs a small wrapper that rewrites only this call.
  - Removes the wrapper and the diversion once the real tool parses the call correctly, for example after an upgrade.
  - A working tool is in place at all times.
  - The former name C(pgha.cluster.crm_attribute_mend) still works.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  path:
    description: Path of C(crm_attribute).
    type: path
    default: /usr/sbin/crm_attribute
"""

EXAMPLES = r"""
- name: Work around the crm_attribute bug if this version has it
  pgha.cluster.crm_attribute_workaround:
"""

RETURN = r"""
real_tool:
  description: How the packaged tool parses the call, C(right) or C(wrong); C(missing) if it is not installed.
  returned: success
  type: str
steps:
  description: The steps that were taken, or would be in check mode.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import run
from ..module_utils.migrations.crm_attribute import Reading, WorkaroundGateway, plan_workaround


def _apply(module: AnsibleModule) -> dict[str, Any]:
    gateway = WorkaroundGateway(run, module.params["path"])
    if not gateway.installed:
        if module.check_mode:
            return {"changed": False, "real_tool": "missing", "steps": []}
        raise PghaError(f"{module.params['path']} is not installed.", next_step="install pacemaker-cli-utils")
    state = gateway.state()
    steps = plan_workaround(state)
    if not module.check_mode:
        for step in steps:
            gateway.take(step)
        if plan_workaround(gateway.state()) or gateway.reading() is not Reading.RIGHT:
            raise PghaError(
                "crm_attribute still misparses the promotion score -INFINITY with the workaround in place.",
                next_step=f"inspect {module.params['path']} and `dpkg-divert --list '*crm_attribute*'`",
            )
    done = [step.value for step in steps]
    return {
        "changed": bool(steps),
        "real_tool": state.reading.value,
        "steps": done,
        "diff": {"before": "", "after": "".join(f"{line}\n" for line in done)},
    }


def main() -> None:
    """Entry point."""
    run_module({"path": {"type": "path", "default": "/usr/sbin/crm_attribute"}}, _apply)


if __name__ == "__main__":
    main()
