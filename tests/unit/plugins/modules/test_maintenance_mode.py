# SPDX-License-Identifier: GPL-3.0-or-later
"""The module maintenance_mode."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.modules.maintenance_mode import work


@pytest.mark.parametrize(
    ("paused", "check_mode", "changed", "told"),
    [(False, False, True, [True]), (False, True, True, []), (True, False, False, [])],
)
def test_it_changes_only_what_differs(paused, check_mode, changed, told):
    calls = []
    manager = SimpleNamespace(is_paused=lambda: paused, set_paused=calls.append)
    assert (work(manager, enabled=True, check_mode=check_mode)["changed"], calls) == (changed, told)
