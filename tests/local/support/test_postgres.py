# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A local server leaves nothing behind."""

import signal
import subprocess

from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


def test_a_daemon_that_writes_into_the_directory_from_outside_has_ended_before_it_is_removed():
    with local_postgres() as server:
        daemon = subprocess.Popen(["sh", "-c", 'while : >"$0/spool"; do :; done', server.directory], cwd="/")
    assert daemon.wait(30) == -signal.SIGKILL
    assert not server.directory.exists()
