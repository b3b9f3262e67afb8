# SPDX-License-Identifier: GPL-3.0-or-later
"""The module changes only the given keys, and only if they differ."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.modules.patroni_config import work


@pytest.mark.parametrize(
    ("ttl", "check_mode", "changed", "patches"),
    [(30, False, False, []), (20, True, True, []), (20, False, True, [{"ttl": 20}])],
)
def test_work(ttl, check_mode, changed, patches):
    sent = []

    def configuration(patch=None):
        sent.extend([patch] if patch else [])
        return {"ttl": 30, "pause": True}

    result = work(SimpleNamespace(configuration=configuration), {"ttl": ttl}, check_mode=check_mode)
    assert (result["changed"], sent, "pause" in result["diff"]["after"]) == (changed, patches, False)
