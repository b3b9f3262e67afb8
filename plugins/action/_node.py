# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Calls a function of ``module_utils`` on a host, from the code that is already there. See docs/adr/calls.md."""

from __future__ import annotations

import json
import shlex
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..module_utils.common.deploy import remote_call
from ..module_utils.common.deploy.releases import pack, read_sources

MODULE_UTILS = Path(__file__).resolve().parents[1] / "module_utils"


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    _VALID_ARGS = frozenset({"call", "with"})

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Call the function of the task."""
        super().run(tmp, task_vars)
        return self.follow(self._task.args["call"], self._task.args.get("with") or {}, task_vars or {})

    def follow(self, name: str, arguments: dict[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
        """Call a function until it has finished, and show its progress. A task with ``until`` does that itself."""
        shown = None
        while True:
            result = self.call(name, arguments, variables)
            if result.get("finished", True) or self._task.until:
                return result
            if result.get("progress") and result["progress"] != shown and not self._task.no_log:
                shown = result["progress"]
                self._display.display(f"  {shown} ({variables['inventory_hostname']})", stderr=True)

    def call(self, name: str, arguments: dict[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
        """Call a function once, and send the code if the host lacks it."""
        context = {
            "check_mode": bool(self._task.check_mode),
            # All tasks of a run share this part of their ID, and no other run has it.
            "token": self._task._uuid.rpartition("-")[0],
        }
        fingerprint = remote_call.fingerprint(MODULE_UTILS)
        request = {"call": name, "with": arguments, "context": context, "fingerprint": fingerprint}
        result = self._send(request, variables)
        if result is None:
            result = self._send({**request, "sources": pack(read_sources(MODULE_UTILS))}, variables)
        return dict(result)

    def _send(self, request: dict[str, Any], variables: dict[str, Any]) -> Any:
        """The arguments travel on standard input, so no command line or log of the host has them."""
        python = str(self._templar.template(variables.get("ansible_python_interpreter") or "auto"))
        python = "/usr/bin/python3" if python.startswith("auto") else python
        program = Path(remote_call.__file__).read_text(encoding="utf-8") + f"\nmain({json.dumps(request)!r})\n"
        command = f"{self._compute_environment_string()} {shlex.join([*shlex.split(python), '-I', '-'])}"
        done = self._low_level_execute_command(command, in_data=program.encode())
        _before, marked, answer = done["stdout"].rpartition("\n" + remote_call.MARK)
        if not marked:
            said = (done["stderr"] or done["stdout"]).strip()
            raise AnsibleActionFail(f"{request['call']} gave no result, and exited with status {done['rc']}: {said}")
        return json.loads(answer.splitlines()[0])
