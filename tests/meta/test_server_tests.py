# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The server tests can be collected, and each set-up has some. Most of them do not run in CI."""

import re
import subprocess
import sys

from ansible_collections.pgha.cluster.tests.support.servers.setups import SETUPS

from . import house


def test_every_set_up_has_tests():
    argv = [sys.executable, "-m", "pytest", "--collect-only", "-q", "tests/servers"]
    done = subprocess.run(argv, cwd=house.ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout[-3000:]
    assert set(re.findall(r"::test_\w+\[(\w+)", done.stdout)) == SETUPS.keys()
