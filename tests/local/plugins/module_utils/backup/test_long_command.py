# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy that is ended early, with a worker process like pgBackRest's."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import long_command
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.files import file_lock

WITH_A_WORKER = 'exec 3>"$0"; flock 3; sleep 60 >/dev/null 2>&1 & echo started; wait'


@pytest.mark.parametrize("ending", [PghaError, KeyboardInterrupt], ids=["full disk", "interrupt"])
def test_no_worker_outlives_it(monkeypatch, tmp_path, ending):
    lock, lines = tmp_path / "lock", []
    monkeypatch.setattr(long_command, "spare_bytes", lambda _path: -len(lines))

    def read(line):
        if ending is KeyboardInterrupt:
            raise ending
        lines.append(line)

    with pytest.raises(ending):
        long_command.follow(["sh", "-c", WITH_A_WORKER, str(lock)], read, [tmp_path])
    with file_lock(lock, wait=False):
        assert lock.exists()
