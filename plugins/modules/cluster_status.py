#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the status of a cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_status
short_description: Report the status of a cluster
version_added: 0.1.0
description:
  - Runs on the controller. Combines the facts from each node, and reports the primary, the VIPs, replication lag,
    redundancy, fencing, the problems and what to do about them.
  - Changes nothing, except that it writes the report to O(path) and O(html).
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  servers:
    description: What the filter P(pgha.cluster.observed#filter) returned.
    type: list
    elements: dict
    required: true
  expected:
    description:
      - The keys C(cluster), C(stack), C(mode), C(virtual) (kind to address), C(vote) (name or empty), C(fenced) (names
        of the servers that have a device), C(accept_split_brain) and C(command) (the call of ansible-playbook up to the
        playbook). Optionally C(hba_bypasses), C(accept_hba_bypass) and C(etcd).
    type: dict
    required: true
  path:
    description: A file that receives the report as JSON. Empty for none.
    type: str
    default: ""
  html:
    description: A file that receives the report as an HTML page. Empty for none.
    type: str
    default: ""
    version_added: 0.2.0
  before:
    description: By node, the state that the stack's role discovered when the playbook began; empty if it has not.
    type: dict
    default: {}
    version_added: 0.5.0
"""

EXAMPLES = r"""
- name: Report the status
  pgha.cluster.cluster_status:
    servers: "{{ hostvars | pgha.cluster.observed(groups['pgha_database'], 'pacemaker') }}"
    expected: "{{ pgha_config.expected }}"
  register: status
"""

RETURN = r"""
report:
  description: The status as data. This is also what O(path) receives.
  returned: success
  type: dict
  contains:
    cluster:
      description: The name of the cluster.
      type: str
    stack:
      description: The stack.
      type: str
    mode:
      description: The replication mode.
      type: str
    state:
      description:
        - One of V(ok), V(degraded) (writes are accepted), V(waiting) (writes are blocked), V(down) (no reachable node
          accepts writes), V(unknown) (no node is reachable) or V(dangerous) (two nodes accept writes).
      type: str
    primary:
      description: The name of the primary, or null.
      type: str
    redundant:
      description: Whether a standby could take over now.
      type: bool
    quorum:
      description: Whether the reachable nodes have quorum.
      type: bool
    votes:
      description: The C(expected) votes and the C(total) that are present; empty if they are not known.
      type: dict
    vote_host:
      description: The name of the witness host, or null.
      type: str
    tie_breaker:
      description: The witness host, or what acts as the witness, or V(none).
      type: str
    addresses:
      description: By kind of VIP, its C(address) and the nodes that hold it (C(holders)).
      type: dict
    disks:
      description: One line of text for each node's DRBD device or shared disk.
      type: list
      elements: str
    fencing:
      description: By node, the C(verdict) on its fence devices and the C(reasons) for it.
      type: dict
    servers:
      description: One entry for each database node.
      type: list
      elements: dict
      contains:
        name:
          description: The name of the node.
          type: str
        reached:
          description: Whether it responded over SSH.
          type: bool
        member:
          description: One of V(online), V(offline), V(unclean), V(pending), V(standby), V(maintenance) or V(unknown).
          type: str
        role:
          description:
            - One of V(primary), V(standby), V(stopped), V(not answering), V(none) (no data), V(disk down), V(disk not
              seen), V(outside the cluster) or V(unknown).
          type: str
        timeline:
          description: Its timeline, or null.
          type: int
        lsn:
          description: The end of its WAL, or null.
          type: str
        lag_bytes:
          description: Its lag behind the primary in bytes, or null.
          type: int
        replay_lag_bytes:
          description: The WAL that it has received and not replayed.
          type: int
          version_added: 0.3.0
        promotion_replay_seconds:
          description: An estimate of how long a promotion would replay that WAL; null if it is unknown.
          type: float
          version_added: 0.4.0
        lag_seconds:
          description: Its lag behind the primary in seconds, or null.
          type: float
        sync_state:
          description: Its C(sync_state) as the primary reports it, or null.
          type: str
        fencing:
          description: The verdict on its fence devices, V(safe), V(unsafe) or V(unknown).
          type: str
    backup:
      description: Null without C(pgha_backup).
      type: dict
      version_added: 0.2.0
      contains:
        label:
          description: The latest backup, or null.
          type: str
        age_seconds:
          description: Its age, or null.
          type: int
        verified_age_seconds:
          description: The time since a backup was last verified, or null.
          type: int
        archive_lag_bytes:
          description: The complete WAL files on the primary that wait to be archived.
          type: int
        archive_lag_seconds:
          description: How long the oldest of them has waited.
          type: int
    standby_cluster:
      description:
        - Null unless the cluster follows a source.
        - Then C(state) is V(ok) or V(degraded), lag is that behind the source, and C(redundant) says that more than
          one node streams.
      type: dict
      version_added: 0.3.0
      contains:
        source:
          description: The name of the source.
          type: str
        nodes:
          description: The C(phase), C(upstream), C(streaming), C(lag_bytes), C(lag_seconds) and
            C(apply_delay_seconds) of each node.
          type: dict
    failures:
      description: Failed resource actions that Pacemaker still lists. Only a finding affects C(state).
      type: list
      elements: str
    restart_pending:
      description: By node, the settings and updates that take effect at the next restart.
      type: dict
    problems:
      description: The messages of the findings that are not warnings.
      type: list
      elements: str
    next:
      description: The actions of the findings, in order.
      type: list
      elements: str
    warnings:
      description: The messages of the warnings. They do not affect C(state).
      type: list
      elements: str
    findings:
      description: All findings. Match on their codes, because messages may be reworded.
      type: list
      elements: dict
      version_added: 0.2.0
      contains:
        code:
          description: A stable identifier, such as V(standby_not_streaming).
          type: str
        severity:
          description: One of V(critical), V(problem) or V(warning).
          type: str
        message:
          description: What is wrong.
          type: str
        action:
          description: What to do; may be empty.
          type: str
lines:
  description: The status as text.
  returned: success
  type: list
  elements: str
harm:
  description: The problems by which the cluster is worse than in O(before), and what to do about them, as text.
  returned: success
  type: list
  elements: str
  version_added: 0.5.0
"""

import json
import time
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.model.findings import actions, problems
from ..module_utils.stacks.registry import read_observed, stack_named
from ..module_utils.status.harm import harm
from ..module_utils.status.html import as_html
from ..module_utils.status.json_report import as_json
from ..module_utils.status.report import assess
from ..module_utils.status.text import lines


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result for validated parameters."""
    status = assess(read_observed(params["servers"], params["expected"]))
    report = as_json(status)
    if params["path"]:
        Path(params["path"]).write_text(json.dumps(report, indent=2) + "\n", encoding="utf-8")
    if params.get("html"):
        page = as_html(status, time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime()))
        Path(params["html"]).write_text(page, encoding="utf-8")
    found = []
    if any((before := params.get("before", {})).values()):
        servers = stack_named(params["expected"]["stack"]).observed(before)
        found = harm(assess(read_observed(servers, params["expected"])), status)
    told = [*problems(found), *(f"Next: {action}" for action in actions(found))]
    return {"changed": False, "report": report, "lines": lines(status), "harm": told}


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "expected": {"type": "dict", "required": True},
    "path": {"type": "str", "default": ""},
    "html": {"type": "str", "default": ""},
    "before": {"type": "dict", "default": {}},
}


def main() -> None:
    """Entry point."""
    run_module(ARGUMENTS, lambda module: decide(module.params))


if __name__ == "__main__":
    main()
