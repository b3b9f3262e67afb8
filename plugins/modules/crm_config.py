#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Manage part of the CIB from crmsh text."""

from __future__ import annotations

DOCUMENTATION = r"""
module: crm_config
short_description: Manage part of a Pacemaker cluster's configuration
version_added: 0.1.0
description:
  - Compares the desired configuration, given as crmsh text, with the live CIB, and applies the differences atomically.
  - Each O(name) owns the objects that its text defines. An object that the text no longer defines is removed, which
    stops a running resource. Other objects, nodes and node attributes are not changed.
    Ownership is stored in the CIB, in a property set with the ID C(<name>-managed).
  - The text is validated by crmsh and C(crm_verify) before anything changes. Errors give the line number.
  - Refuses to write if the configuration has changed since it was read.
extends_documentation_fragment:
  - pgha.cluster.attributes
options:
  config:
    description:
      - The desired configuration, as an operator would write it for C(crm configure).
      - May hold C(primitive), C(clone), C(ms), C(group), C(bundle), C(rsc_template), C(location), C(colocation),
        C(order), C(rsc_ticket), C(tag), C(alert), C(property), C(rsc_defaults), C(op_defaults) and C(fencing_topology).
      - Values of parameters whose names indicate a secret, such as C(password), are masked. Pacemaker's log may still
        quote the CIB, so prefer the fence agent's C(password_script), which keeps the secret out of the CIB.
    type: str
    required: true
  name:
    description: Name of the managed set that owns these objects.
    type: str
    default: pgha
  without_restart:
    description:
      - For each primitive, the parameters that its resource agent rereads at each operation.
      - If only these change, the resource is not restarted. Instead the cluster enters maintenance mode for a few
        seconds, during which nothing is monitored or moved, and then probes the resource again.
    type: dict
    default: {}
  keep_running:
    description:
      - Primitives that must not be restarted. Pacemaker restarts a resource whose parameters changed, and everything
        ordered after it, on all nodes at once. For a database that is an outage.
      - Such a change is refused and nothing is written. Check mode only warns.
      - Checked once the cluster is idle, or after 30 seconds. A restart that is deferred until maintenance mode ends
        counts too.
    type: list
    elements: str
    default: []
  wait:
    description:
      - Seconds to wait for a cluster that is starting, and for it to become idle afterwards.
      - With V(0), the module does not wait for the cluster to become idle, and waits three minutes for it to start.
    type: int
    default: 120
requirements:
  - crmsh, and a running cluster on the node
seealso:
  - module: pgha.cluster.crm_info
"""

EXAMPLES = r"""
- name: Configure a VIP
  pgha.cluster.crm_config:
    config: |
      property stonith-enabled=true
      primitive write-address ocf:heartbeat:IPaddr2 \
        params ip=10.78.0.100 cidr_netmask=24 \
        op monitor interval=10s timeout=20s
      location write-address-connected write-address \
        rule -inf: not_defined connectivity or connectivity lte 0
"""

RETURN = r"""
lines:
  description: The actions that the change causes, as predicted by C(crm_simulate).
  returned: always
  type: list
  elements: str
  sample: [move write-address n1 -> n2]
adopted:
  description: Resources whose parameters are, or would be, changed without a restart; see O(without_restart).
  returned: always
  type: list
  elements: str
"""

import re
from collections.abc import Callable, Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.secrets import register_secrets

from ..module_utils.common.boundary import finish
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import Runner, run
from ..module_utils.pacemaker import adopt, configure
from ..module_utils.pacemaker.crmtext import secret_values
from ..module_utils.pacemaker.gateway import Gateway
from ..module_utils.pacemaker.model import Action
from ..module_utils.pacemaker.plan import Plan

_IDLE_SECONDS = 30
_ELECTION_SECONDS = 180
"""The first DC election takes 20 seconds, and minutes on busy nodes."""


def judge(
    simulation: Sequence[Action], names: Sequence[str], warn: Callable[[str], None] | None, when: str = ""
) -> None:
    """Refuse a change that restarts a resource which must keep running.

    :param warn: called instead of raising, in check mode.
    :param when: when the restart would happen, for the message.
    """
    restarts = [one for one in simulation if one.action == "restart" and one.target.split(":")[0] in names]
    if not restarts:
        return
    listing = " and ".join(sorted(f"{one.target.split(':')[0]} on {one.source}" for one in restarts))
    message = f"This change would restart {listing}{', all at once' if len(restarts) > 1 else ''}{when}."
    if warn is not None:
        warn(message)
        return
    raise PghaError(
        f"{message} Nothing was written.",
        next_step="find the difference with --check --diff and revert it; or, if an outage is acceptable, use "
        "-e pgha_accept=restart; the final status lists the nodes to rebuild",
    )


def predict(
    gateway: Gateway, plan: Plan, names: Sequence[str], warn: Callable[[str], None] | None
) -> tuple[Action, ...]:
    """Return the actions that a change causes; also check those deferred until maintenance mode ends."""
    now, later = configure.effect(gateway, plan), configure.effect(gateway, configure.resumed(plan))
    judge(later, names, warn, "" if later == now else ", when maintenance mode ends")
    return now


def plan_when_idle(gateway: Gateway, wanted: configure.Wanted, warn: Callable[[str], None]) -> Plan:
    """Plan once the cluster is idle.

    Until the probes after a cleanup or a join have finished, a running resource counts as stopped, and the simulation
    does not show that a change restarts it.
    """
    try:
        gateway.settle(_IDLE_SECONDS)
    except PghaError as busy:
        # Only warn: the change may be what unblocks the cluster, such as another fence device.
        warn(f"{busy} The check for restarts uses the cluster's current, possibly incomplete, state.")
    return configure.read_and_plan(gateway, wanted)


def write(gateway: Gateway, runner: Runner, wanted: configure.Wanted, plan: Plan, adopted: list[str]) -> None:
    """Write the plan, in maintenance mode if resources must keep running with changed parameters."""
    if not adopted:
        configure.apply(gateway, plan)
        return

    def replan_and_apply() -> None:
        # Maintenance mode is itself a configuration change, so plan again on top of it.
        configure.apply(gateway, configure.same_change(plan, configure.read_and_plan(gateway, wanted)))

    adopt.write_in_maintenance(gateway, runner, adopted, replan_and_apply)


def work(module: AnsibleModule, gateway: Gateway, runner: Runner = run) -> dict[str, Any]:
    """Read, plan, stop if check mode, apply, read again."""
    name, wait = module.params["name"], module.params["wait"]
    if not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_-]*", name):
        raise PghaError(f"{name!r} is not a valid name: use letters, digits, '-' and '_', beginning with a letter.")
    wanted = configure.Wanted(module.params["config"], name)
    gateway.ready(wait or _ELECTION_SECONDS)
    plan = configure.read_and_plan(gateway, wanted)
    there = {primitive.get("id") for primitive in plan.live.iter("primitive")}
    kept = [name for name in module.params["keep_running"] if name in there]
    if kept and not plan.empty:
        plan = plan_when_idle(gateway, wanted, module.warn)
    adopted = adopt.adopted(plan, module.params["without_restart"])
    result: dict[str, Any] = {
        "changed": not plan.empty,
        "lines": [],
        "adopted": adopted,
        "diff": {"before": "", "after": ""},
    }
    if not plan.empty:
        configure.check(gateway, wanted, plan)
        # Only with --diff: crmsh takes most of a second for each side.
        if module._diff:
            result["diff"] = configure.difference(gateway, wanted, plan)
        warn = module.warn if module.check_mode else None
        result["lines"] = [str(one) for one in predict(gateway, adopt.without(plan, adopted), kept, warn)]
    if module.check_mode:
        return result
    if not plan.empty:
        write(gateway, runner, wanted, plan, adopted)
    # Also without a change: after a run that was interrupted after writing, the cluster may still be busy.
    if wait:
        gateway.settle(wait)
    if not plan.empty:
        configure.must_be_empty(configure.read_and_plan(gateway, wanted))
    return result


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            # The text may contain secrets and must not reach syslog.
            "config": {"type": "str", "required": True, "no_log": True},
            "name": {"type": "str", "default": "pgha"},
            "without_restart": {"type": "dict", "default": {}},
            "keep_running": {"type": "list", "elements": "str", "default": []},
            "wait": {"type": "int", "default": 120},
        },
        supports_check_mode=True,
    )
    # no_log masks the text only as a whole, and an error may quote a part of it.
    register_secrets(secret_values(module.params["config"]))
    finish(module, lambda: work(module, Gateway(run)))


if __name__ == "__main__":
    main()
