# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ansible-lint, with one syntax check of all playbooks and roles. The arguments are its own.

By itself it starts Ansible for each playbook and role, and again for each imported playbook, which takes most of its
time. It has no option against that, so this replaces two methods of the locked version.
"""

from __future__ import annotations

import json
import subprocess
import tempfile
from collections.abc import Callable, Sequence
from typing import Any
from unittest import mock

from ansible_compat.runtime import Runtime
from ansiblelint.__main__ import _run_cli_entrypoint
from ansiblelint.file_utils import Lintable
from ansiblelint.runner import Runner

CHECK_EACH = Runner._map_syntax_check_workers


def all_load(files: Sequence[Lintable], environment: dict[str, str]) -> bool:
    """Return whether all playbooks and roles pass the syntax check."""
    playbooks = [str(file.path) for file in files if file.kind == "playbook"]
    roles = [{"ansible.builtin.import_role": {"name": str(file.abspath)}} for file in files if file.kind == "role"]
    with tempfile.NamedTemporaryFile("w", suffix=".yml", encoding="utf-8") as play:
        json.dump([{"hosts": "localhost", "tasks": roles}], play)
        play.flush()
        argv = ["ansible-playbook", "--syntax-check", *playbooks, play.name]
        return subprocess.run(argv, env=environment, input=b"", capture_output=True, check=False).returncode == 0


def check_together(runner: Runner, worker: Callable[[Lintable], Any], files: list[Lintable]) -> list[Any]:
    """Return the syntax errors. Only if there is one is each file checked alone, to report them all."""
    return [] if all_load(files, runner.app.runtime.environ) else CHECK_EACH(runner, worker, files)


if __name__ == "__main__":
    with (
        mock.patch.object(Runner, "_map_syntax_check_workers", check_together),
        # The check of the importing playbook has loaded it.
        mock.patch.object(Runtime, "has_playbook", return_value=True),
    ):
        _run_cli_entrypoint()
