# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node becomes a standby of a real PostgreSQL that never stops writing."""

from __future__ import annotations

from ansible_collections.pgha.cluster.plugins.module_utils.common.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway, standby
from ansible_collections.pgha.cluster.tests.support import busy_postgres as busy

# The owner of the data may not be able to read the Python environment.
gateway.load_driver()


def work(given):
    return standby.work(given, check_mode=False, log=print)


def test_a_rewind_leaves_the_newest_wal_to_streaming():
    with busy.small_segments("wal_recycle = off") as old:
        new = old.standby()
        with busy.load(old):
            busy.wait_for_replay(old, new)
            old.kill()
        busy.promote(new, "pgha_primary")
        with busy.load(new):
            result = as_owner(work, busy.arguments(old, new))
            assert (result["decision"], result.get("rewind_failed")) == ("rewind", None)
            busy.stream(old, new)
        busy.assert_equal(new, old)
