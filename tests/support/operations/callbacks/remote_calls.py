# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logs each module that deploy.yml runs on a server, for ``calls.py``. It works with the tree of any release."""

import hashlib
import os
from pathlib import Path

from ansible.plugins.action import ActionBase
from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    """No callback event tells how many modules an action runs, so this wraps the method that runs one."""

    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "remote_calls"
    CALLBACK_VERSION = 2.0

    def v2_playbook_on_start(self, playbook):
        """Wrap it before Ansible forks."""
        execute = ActionBase._execute_module

        def logged(action, module_name=None, module_args=None, *arguments, **options):
            task = action._task
            if action._connection.transport != "local":
                given = {key: value for key, value in (module_args or task.args).items() if not key.startswith("_")}
                call = hashlib.sha256(repr((task._uuid, module_name, given)).encode()).hexdigest()
                with Path(os.environ["PGHA_CALL_LOG"]).open("a", encoding="utf-8") as log:
                    log.write(f"{os.getpid()}-{call} {task.get_name()}\n")
            return execute(action, module_name, module_args, *arguments, **options)

        if Path(playbook._file_name).name == "deploy.yml":
            ActionBase._execute_module = logged
