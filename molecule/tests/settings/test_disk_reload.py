# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings that a run has placed, and did not come to load."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.strikes import full_only

pytestmark = [pytest.mark.scenarios("drbd_operations", "shared_disk"), pytest.mark.usefixtures("healed"), full_only]


@pytest.mark.parametrize("playbook", ["reload", "deploy"])
def test_what_an_interrupted_run_has_placed_is_loaded_by_the_next_one(clients: Cluster, playbook: str) -> None:
    """Placed by hand: the run that follows finds nothing to place, as after one that was broken off."""
    primary = clients.primary()
    assert clients.must_sql(primary, "SHOW work_mem") != "7MB"
    place = "/etc/postgresql/*/main/conf.d"
    primary.must(f"d=$(echo {place}); echo \"work_mem = '7MB'\" > $d/99-test.conf")
    try:
        clients.playbooks.must(playbook)
        assert clients.must_sql(primary, "SHOW work_mem") == "7MB"
    finally:
        primary.must(f"rm {place}/99-test.conf")
        clients.must_sql(primary, "SELECT pg_reload_conf()")
