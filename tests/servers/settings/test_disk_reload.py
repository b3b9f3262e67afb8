# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings that an interrupted run has written but not loaded."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.usefixtures("healed")]


@pytest.mark.parametrize("playbook", ["reload", "deploy"])
def test_the_next_run_loads_settings_left_by_an_interrupted_one(clients: Cluster, playbook: str) -> None:
    """The file is written by hand, so that the next run finds nothing to write, as after an interruption."""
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
