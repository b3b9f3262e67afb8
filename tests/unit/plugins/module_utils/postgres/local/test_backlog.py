# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby that advances, but too slowly for any commit."""

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.backlog import Backlog


def test_it_blocks_after_the_limit_and_until_it_is_close_again():
    backlog, blocks = Backlog(15), []
    for now, confirmed in enumerate([*range(20), 15_000, 21_000]):
        backlog.observe(1000 * (now + 1), confirmed, now)
        blocks.append(backlog.blocks)
    assert blocks == [False] * 16 + [True] * 5 + [False]
