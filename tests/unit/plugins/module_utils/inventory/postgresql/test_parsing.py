# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rate limit for cloning a standby."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.postgresql.parsing import clone_rate
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.readers import rate


@pytest.mark.parametrize(("written", "limit"), [(0, 0), ("32", 32), ("512k", 512), ("1024M", 1048576)])
def test_a_rate_that_pg_basebackup_accepts_is_valid(written, limit) -> None:
    assert clone_rate(rate(written)) == limit


@pytest.mark.parametrize("written", [31, "1025M", -1, True, "fast", "1G", None])
def test_any_other_rate_is_invalid(written) -> None:
    assert clone_rate(rate(written)) is None
