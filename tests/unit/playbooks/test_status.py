# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The path of the JSON status is relative to the operator's working directory."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT, Playbooks

# Connections to this port are refused immediately.
UNREACHABLE = {"ansible_host": "127.0.0.1", "ansible_port": 1}


def test_the_status_file_is_relative_to_the_working_directory(tmp_path: Path) -> None:
    asked = {**UNREACHABLE, "pgha_status_file": "status.json"}
    argv = Playbooks(PROJECT / "inventories" / "lab_pacemaker", asked).argv("status")
    program = str(Path(sys.executable).with_name(argv[0]))
    done = subprocess.run(
        [program, *argv[1:]], cwd=tmp_path, env=Playbooks.environment(), capture_output=True, text=True, check=False
    )
    assert (tmp_path / "status.json").exists(), done.stdout
    assert json.loads((tmp_path / "status.json").read_text("utf-8"))["primary"] is None
