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
    """No callback event tells how often an action calls a host, so this wraps the two methods that do."""

    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "remote_calls"
    CALLBACK_VERSION = 2.0

    def v2_playbook_on_start(self, playbook):
        """Wrap it before Ansible forks."""
        execute, send = ActionBase._execute_module, ActionBase._low_level_execute_command

        def note(action, *what):
            if action._connection.transport != "local":
                call = hashlib.sha256(repr((action._task._uuid, what)).encode()).hexdigest()
                with Path(os.environ["PGHA_CALL_LOG"]).open("a", encoding="utf-8") as log:
                    log.write(f"{os.getpid()}-{call} {action._task.get_name()}\n")

        def module(action, module_name=None, module_args=None, *arguments, **options):
            given = (module_args or action._task.args).items()
            note(action, module_name, {key: value for key, value in given if not key.startswith("_")})
            return execute(action, module_name, module_args, *arguments, **options)

        def function(action, command, *arguments, **options):
            if command.endswith(" -I -"):
                note(action, options["in_data"])
            return send(action, command, *arguments, **options)

        if Path(playbook._file_name).name == "deploy.yml":
            ActionBase._execute_module, ActionBase._low_level_execute_command = module, function
