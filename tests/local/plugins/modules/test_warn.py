# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The warn action, run through Ansible."""

from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.operations.playbooks import play_here


def test_it_warns_in_check_mode_without_connecting(tmp_path: Path) -> None:
    play = {"hosts": "all", "gather_facts": False, "tasks": [{"pgha.cluster.warn": {"msg": "Check the BMC."}}]}
    done = play_here(tmp_path, play, "--check", hosts={"n1": {"ansible_python_interpreter": "/nonexistent"}})
    assert done.returncode == 0, done.stdout + done.stderr
    assert "[WARNING]: Check the BMC." in done.stderr
