# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies corosync.conf below a running Pacemaker with the least disruption. See docs/adr/membership-changes.md.

The file is compared with the running Corosync, so the next run completes an interrupted one.
"""

from __future__ import annotations

from collections.abc import Sequence

from ..common.calls import Result, acts
from ..common.errors import PghaError
from ..common.runner import run
from ..corosync.gateway import CorosyncGateway
from ..corosync.parse import ignored_ringnumbers, node_ids, parse_config
from ..corosync.plan import Change, ConfigPlan, Effort, plan_config
from .gateway import Gateway as PacemakerGateway
from .parse import parse_monitor


def _runs_resources(gateway: CorosyncGateway, node: str) -> bool:
    """Return whether Pacemaker runs resources, or cannot be queried. Restarting Corosync restarts Pacemaker too.

    :param node: count only resources on this node; empty if all nodes are about to restart.
    """
    if not gateway.is_active("pacemaker"):
        return False
    xml = PacemakerGateway(run).monitor()
    return xml is None or any(
        resource.active and (not node or node in resource.nodes) for resource in parse_monitor(xml).resources
    )


def _refuse_split(plan: ConfigPlan) -> None:
    split = plan.needing(Effort.STOP)
    if split:
        raise PghaError(
            "These settings cannot change while any node of the cluster is running: "
            + "; ".join(str(change) for change in split),
            expected="nodes with the old and the new value would form two clusters that fence each other",
            next_step="stop Pacemaker and Corosync on every node (`systemctl stop pacemaker corosync`, the primary "
            "last), then run the deploy playbook, which starts them with the new configuration. A redundant link "
            "(management) can change without a stop: remove it from the inventory and deploy, then add it and deploy "
            "again",
        )


def _refuse_to_stop(plan: ConfigPlan, gateway: CorosyncGateway, node: str) -> None:
    """Refuse a rolling restart that would stop running resources."""
    late = plan.needing(Effort.RESTART)
    if late and _runs_resources(gateway, node):
        raise PghaError(
            "Corosync reads these settings only at startup, and a restart would stop running resources: "
            + "; ".join(str(change) for change in late),
            next_step="run the rolling_restart playbook with -e pgha_restart=corosync, which restarts one standby at "
            "a time; then deploy again. Nothing was changed",
        )


def _apply_config(gateway: CorosyncGateway, desired: dict[str, str], plan: ConfigPlan, key: str) -> None:
    if plan.effort is Effort.RESTART:
        gateway.restart()
    else:
        gateway.reload()
        if gateway.key_is_stale(key):
            gateway.mark_key(key)
    left = plan_config(gateway.settings(), desired)
    if left.changes:
        raise PghaError(
            "Corosync did not apply: " + "; ".join(str(change) for change in left.changes),
            expected="no difference between the file and the running configuration",
            next_step="see `journalctl -u corosync` for the reason",
        )


@acts
def apply(
    *,
    content: str,
    key_file: str = "/etc/corosync/authkey",
    qdevice_files: Sequence[str] = (),
    restart_files: Sequence[str] = (),
    node: str = "",
    complete: bool = False,
    wait: int = 120,
    check_mode: bool,
) -> Result:
    """Reload Corosync if that applies every difference. Otherwise restart it with Pacemaker, or refuse.

    Call it in check mode before the file is installed, or a node that reboots would read a refused configuration.
    Then call it on one node at a time, once all have the file.

    :param content: that of corosync.conf.
    :param key_file: a key that is newer than the one in use is loaded by a reload.
    :param qdevice_files: corosync-qdevice is restarted if one has changed since its start.
    :param restart_files: those of services that start with Corosync, which is restarted if one has changed.
    :param node: this node's name, if only it restarts. Resources on other nodes are then ignored.
    :param complete: fail unless every node is a member, because Pacemaker fences those that it has not seen. For the
        last node only: until then, the others do not know a new node.
    :param wait: the seconds that a restarted node may take to rejoin a quorate cluster.
    """
    gateway, desired = CorosyncGateway(run, wait), parse_config(content)
    result: Result = {"changed": False, "effort": "none", "changes": [], "qdevice_restarted": False}
    result["warnings"] = list(ignored_ringnumbers(content))
    if not gateway.is_active("corosync"):
        return result
    plan = plan_config(gateway.settings(), desired)
    if restart_files:
        unread = (Change(path, "outdated", "current") for path in gateway.older_than("corosync", restart_files))
        plan = ConfigPlan((*plan.changes, *unread))
    _refuse_split(plan)
    _refuse_to_stop(plan, gateway, node)
    new_key = gateway.key_is_stale(key_file)
    effort = max(plan.effort, Effort.RELOAD) if new_key else plan.effort
    result["effort"] = effort.name.lower()
    result["changes"] = [str(change) for change in plan.changes] + (["the key is replaced"] if new_key else [])
    if result["changes"] and not check_mode:
        _apply_config(gateway, desired, plan, key_file)
    if complete and not check_mode:
        gateway.await_members(len(node_ids(content)))
    stale: list[str] = []
    if qdevice_files and gateway.is_active("corosync-qdevice"):
        stale = gateway.older_than("corosync-qdevice", qdevice_files)
    if stale and not check_mode:
        gateway.restart_qdevice()
    result["qdevice_restarted"] = bool(stale)
    result["changed"] = bool(result["changes"] or stale)
    newer = [f"corosync-qdevice is older than {path}" for path in stale] + (["another key"] if new_key else [])
    result["diff"] = {
        "before": "".join(f"{change.key}: {change.running}\n" for change in plan.changes) + "\n".join(newer),
        "after": "".join(f"{change.key}: {change.desired}\n" for change in plan.changes),
    }
    return result
