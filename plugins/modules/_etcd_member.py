#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make this host a member of an etcd cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _etcd_member
short_description: Make this host a member of an etcd cluster
description:
  - The steps of the role C(etcd). Run each on all members before the next one.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  step:
    description: V(inspect) reads the local data. V(run) starts or restarts a member that has data. V(join) forms a
      new cluster, or replaces a lost member. V(wait) waits for the quorum.
    type: str
    choices: [inspect, run, join, wait]
    required: true
  member:
    description: The C(name), C(members), C(port), C(peer_port), C(unit), C(directory), C(bootstrap) and C(tls) of
      this member.
    type: dict
    required: true
  found:
    description: The result of V(inspect) on each member.
    type: dict
    default: {}
  replace:
    description: A member whose data counts as lost.
    type: str
    default: ""
  files:
    description: The files whose change needs a restart.
    type: list
    elements: path
    default: []
"""

EXAMPLES = r"""
- name: Make this host a member of an etcd cluster
  pgha.cluster._etcd_member:
    step: inspect
    member: "{{ __etcd_member }}"
"""

RETURN = r"""
token:
  description: The token of the local data; empty if there is none.
  returned: success
  type: str
nonce:
  description: A random part of the token of a new cluster.
  returned: success
  type: str
done:
  description: What was changed.
  returned: success
  type: list
  elements: str
"""

import secrets
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import Runner, run
from ..module_utils.etcd import membership
from ..module_utils.etcd.gateway import Gateway
from ..module_utils.etcd.member import Member


def _member(given: dict[str, Any], runner: Runner) -> Member:
    files = (f"{given['tls']}/{name}" for name in ("ca.crt", "member.crt", "member.key"))
    gateway = Gateway(given["members"], int(given["port"]), *files)
    places = Path(given["directory"]), Path(given["bootstrap"])
    return Member(given["name"], gateway, int(given["peer_port"]), given["unit"], *places, runner)


def _change(params: dict[str, Any], member: Member, *, check_mode: bool) -> list[str]:
    plan = membership.plan(params["found"], params.get("replace", ""))
    holds = member.name in plan.holders
    if params["step"] == "run":
        return member.run(params["files"], check_mode=check_mode) if holds else []
    if holds and (check_mode or member.is_listed(plan)):
        return []
    if not check_mode:
        member.join(plan)
    return ["replace the member" if plan.holders else "form a new cluster"]


def work(params: dict[str, Any], runner: Runner, *, check_mode: bool) -> dict[str, Any]:
    """Run one step."""
    member = _member(params["member"], runner)
    done = _change(params, member, check_mode=check_mode) if params["step"] in ("run", "join") else []
    if params["step"] == "wait" and not check_mode:
        member.wait()
    return {"changed": bool(done), "done": done, "token": member.token(), "nonce": secrets.token_hex(8)}


def main() -> None:
    """Entry point."""
    arguments = {
        "step": {"type": "str", "choices": ["inspect", "run", "join", "wait"], "required": True},
        "member": {"type": "dict", "required": True},
        "found": {"type": "dict", "default": {}},
        "replace": {"type": "str", "default": ""},
        "files": {"type": "list", "elements": "path", "default": []},
    }
    run_module(arguments, lambda module: work(module.params, run, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
