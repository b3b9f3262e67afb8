# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rebuild ends only when the standby can take over."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import must_stay, wait_until

pytestmark = [pytest.mark.scenarios("pacemaker"), pytest.mark.usefixtures("healed")]


def test_a_rebuild_waits_for_the_admission_of_the_standby(clients: Cluster) -> None:
    """It follows some seconds after streaming has begun. A paused pgha-guard on the primary delays it further."""
    primary = clients.primary()
    standby, signal = clients.other(primary), "systemctl kill pgha-guard --signal"

    def status() -> str:
        return standby.ssh("attrd_updater --query --name postgresql-status").stdout

    with ThreadPoolExecutor() as pool:
        rebuild = pool.submit(clients.playbooks.must, "rebuild_standby", pgha_target=standby.name, pgha_rebuild="clone")
        wait_until(lambda: '"STOP"' in status(), 120, "the standby has stopped")
        wait_until(lambda: not clients.must_sql(primary, "SHOW synchronous_standby_names"), 30, "it is dropped")
        primary.must(f"{signal}=STOP")
        try:
            wait_until(lambda: '"HS:async"' in status(), 120, "the standby streams")
            must_stay(lambda: not rebuild.done(), 30, "the rebuild waits")
        finally:
            primary.must(f"{signal}=CONT")
        assert "; redundant" in rebuild.result().output
