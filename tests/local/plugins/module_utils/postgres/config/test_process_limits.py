# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of a running process."""

import subprocess

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import process_limits


def test_a_running_manager_gets_the_limits_for_its_next_postmaster(tmp_path):
    (path := tmp_path / "limits.conf").write_text("postgres - nofile 99\npostgres - memlock 8\n")
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as manager:
        assert process_limits.pending(manager.pid, path)
        process_limits.apply(manager.pid, path)
        assert not process_limits.pending(manager.pid, path)
