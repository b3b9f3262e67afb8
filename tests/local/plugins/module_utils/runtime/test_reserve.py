# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a failover writes, on a full disk."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import StateRecord
from ansible_collections.pgha.cluster.plugins.module_utils.agent.state_files import RecordFile, load_record
from ansible_collections.pgha.cluster.plugins.module_utils.runtime import reserve
from ansible_collections.pgha.cluster.tests.support.local.disks import fill, small_disk


def test_the_state_file_changes_again_and_again(tmp_path):
    with small_disk(tmp_path / "disk") as disk:
        file = RecordFile(disk, tmp_path, "n1")
        file.recover()
        for term in (1, 1000, 3, 4):
            file.store(StateRecord(term))
            assert load_record(file.path).record.term == term
            fill(disk)


def test_the_reserve_makes_room_for_a_wal_segment(tmp_path):
    with small_disk(tmp_path / "disk", 400) as disk:
        reserve.keep(disk)
        reserve.release(disk)
        fill(disk)
        with pytest.raises(OSError, match="No space"):
            (disk / "segment").write_bytes(bytes(2**24))
        reserve.release(disk)
        assert (disk / "segment").write_bytes(bytes(2**24))
