# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a step of a logical move."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _move
short_description: Run a step of a logical move
description:
  - Runs as C(postgres) on the primary of either side, and reaches the other side only through SQL.
  - The work is done by a detached job. A call waits at most ten seconds for it, so repeat it until RV(finished).
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  state:
    description:
      - V(described) only returns RV(read_only) and RV(copied).
      - V(following) checks and copies, V(compared) and V(promoted) are the halves of a promotion, and V(absent)
        ends the move.
    type: str
    choices: [described, following, compared, promoted, absent]
    required: true
  own:
    description:
      - The C(name), C(hosts), C(port), C(socket_directory), C(data_directory), C(bin_directory), C(tablespaces) and
        C(roles) of this cluster.
    type: dict
    required: true
  peer:
    description: The C(name), C(role), C(hosts), C(port), C(sslmode), C(ca) and C(ca_file) of the other side.
    type: dict
    required: true
  password: {description: That of the role C(pgha_move) on both sides., type: str, required: true}
  accept: {description: The risks that are accepted., type: list, elements: str, default: []}
  target: {description: "A host of the other side, to promote that side.", type: str, default: ""}
  status: {description: The status JSON of this cluster., type: dict, default: {}}
  proof: {description: What V(compared) has returned., type: str, default: ""}
  token: {description: Identifies the playbook run., type: str, default: ""}
"""

EXAMPLES = r"""
- name: Follow the source
  pgha.cluster._move:
    state: following
    own: "{{ this_cluster }}"
    peer: "{{ other_side }}"
    password: "{{ vault_move_password }}"
    accept: [ddl_freeze]
"""

RETURN = r"""
finished: {description: Whether the step is complete., returned: success, type: bool}
progress: {description: What it is doing., returned: while it runs, type: str}
lines: {description: "What was done, as text.", returned: when it has finished, type: list, elements: str}
read_only: {description: Whether this cluster is the read-only side., returned: for V(described), type: bool}
copied:
  description: The databases whose copy is complete; for V(following), those that this run has completed.
  returned: for V(described) and V(following)
  type: list
  elements: str
proof: {description: Empty if there is nothing to promote., returned: for V(compared), type: str}
"""

import contextlib
import json
import tempfile
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import UNCHANGED, PghaError
from ..module_utils.model.move import ROLE
from ..module_utils.move.follow import Job
from ..module_utils.move.run import Move
from ..module_utils.move.side import Side
from ..module_utils.postgres.gateway import KEEPALIVE, SUPERUSER
from ..module_utils.runtime import detached
from ..module_utils.runtime.progress import ProgressFile, last_line

WAIT_SECONDS = 10.0
STATES = ("described", "following", "compared", "promoted", "absent")


def _address(side: dict[str, Any], password: str, **tls: str) -> dict[str, Any]:
    hosts = {"host": ",".join(side["hosts"]), "port": side["port"], "target_session_attrs": "primary"}
    return {**KEEPALIVE, **hosts, "user": ROLE, "password": password, **tls}


def _move(params: dict[str, Any], ca_file: str, progress: Path, *, check_mode: bool) -> Move:
    own, peer, password = params["own"], params["peer"], params["password"]
    there = _address(peer, password, sslmode=peer["sslmode"], **{"sslrootcert": ca_file} if peer["ca"] else {})
    # The peer may not have our authority. SCRAM with channel binding authenticates the server instead.
    here = _address(own, password, sslmode="require", channel_binding="require")
    local = Side(own["name"], {"host": own["socket_directory"], "port": own["port"], "user": SUPERUSER}, here)
    places = Path(own["bin_directory"]), Path(own["data_directory"])
    job = Job(local, *places, params["accept"], own["roles"], own["tablespaces"], ProgressFile(progress))
    return Move(job, Side(peer["name"], there, there), peer["role"] == "source", check_mode)


def _step(move: Move, params: dict[str, Any]) -> dict[str, Any]:
    if params["target"] not in ("", *params["peer"]["hosts"]):
        back = "pgha_target can only name one of its peer's hosts, to lead back"
        raise PghaError(f"A logical move promotes the whole cluster, and {back}. {UNCHANGED}")
    target = move.peer if params["target"] else move.job.own
    return {
        "following": move.follow,
        "compared": lambda: move.compare(target, params["status"]),
        "promoted": lambda: move.promote(target, params["proof"]),
        "absent": move.end,
    }[params["state"]]()


def work(params: dict[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Start or follow the step."""
    base = Path(params["own"]["socket_directory"], "pgha-move")
    progress = base.with_suffix(".progress")
    move = _move(params, params["peer"]["ca_file"], progress, check_mode=check_mode)
    if params["state"] == "described":
        with contextlib.closing(move.job.own) as own:
            return {"changed": False, "finished": True, "read_only": move.is_copy(), "copied": own.record.copied}
    if check_mode:
        with tempfile.NamedTemporaryFile("w", encoding="utf-8", buffering=1) as authority:
            authority.write(f"{params['peer']['ca']}\n")
            return {"finished": True, **_step(_move(params, authority.name, progress, check_mode=True), params)}
    key = json.dumps([params[name] for name in ("state", "accept", "target", "proof")])
    if (found := detached.follow(base, key, lambda: _step(move, params), WAIT_SECONDS, params["token"])) is None:
        return {"changed": True, "finished": False, "progress": last_line(progress)}
    progress.unlink(missing_ok=True)
    return {"finished": True, **found}


def main() -> None:
    """Entry point."""
    arguments = {
        "state": {"type": "str", "choices": list(STATES), "required": True},
        "own": {"type": "dict", "required": True},
        "peer": {"type": "dict", "required": True},
        "password": {"type": "str", "required": True, "no_log": True},
        "accept": {"type": "list", "elements": "str", "default": []},
        "target": {"type": "str", "default": ""},
        "status": {"type": "dict", "default": {}},
        "proof": {"type": "str", "default": ""},
        "token": {"type": "str", "default": "", "no_log": False},
    }
    run_module(arguments, lambda module: work(module.params, check_mode=module.check_mode))


if __name__ == "__main__":
    main()
