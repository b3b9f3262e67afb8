# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks enable pipelining themselves, because an installed collection has no ansible.cfg."""

from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, play_here


def test_tasks_leave_no_files_that_postgres_would_have_to_read(tmp_path: Path) -> None:
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "vars_files": [str(PROJECT / "playbooks/vars/cluster.yml")],
        "tasks": [{"ansible.builtin.ping": {}}],
    }
    done = play_here(tmp_path, play, "-vvvv")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "> EXEC " in done.stdout
    assert "> PUT " not in done.stdout
