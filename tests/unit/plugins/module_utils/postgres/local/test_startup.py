# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What precedes each start of a standby."""

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.startup import prepare_standby


def test_nothing_is_left_that_would_end_or_redirect_the_recovery(tmp_path):
    (tmp_path / "global").mkdir()
    for name in ("global/pg_control", "recovery.signal", "postmaster.pid"):
        (tmp_path / name).touch()
    (tmp_path / "postgresql.auto.conf").write_text("recovery_target = 'immediate'\nrestore_command = 'x'\nfsync = on\n")
    prepare_standby(tmp_path, "restore_command")
    assert {one.name for one in tmp_path.iterdir()} == {"global", "standby.signal", "postgresql.auto.conf"}
    assert (tmp_path / "postgresql.auto.conf").read_text() == "fsync = on\n"
