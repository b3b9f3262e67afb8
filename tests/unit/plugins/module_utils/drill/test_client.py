# SPDX-License-Identifier: GPL-3.0-or-later
"""Which messages of a server cast doubt on a commit."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill.client import Client

QUEUED = "NOTICE:  No server connection available in postgres backend, client being queued\n"
CANCELED = "WARNING:  canceling wait for synchronous replication due to user request\n"
GERMAN = "WARNUNG:  storniere Warten auf synchrone Replikation wegen Benutzeraufforderung\n"


@pytest.mark.parametrize(("notices", "kept"), [([QUEUED], ""), ([QUEUED, CANCELED], CANCELED), ([GERMAN], GERMAN)])
def test_a_wait_in_pgbouncer_is_no_warning(notices, kept):
    client = SimpleNamespace(connection=SimpleNamespace(notices=notices))
    assert Client.take_warnings(client) == kept.strip()
