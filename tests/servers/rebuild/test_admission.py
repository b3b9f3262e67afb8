# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rebuild ends only when the standby can take over."""

import contextlib
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.faults import service_paused
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]


@contextlib.contextmanager
def rebuild_without_admission(cluster: Cluster, pool: ThreadPoolExecutor, **variables) -> Iterator[Future]:
    """Clone the standby, and yield once it streams. Meanwhile pgha-guard, which admits it, is paused on the primary."""
    primary = cluster.primary()
    standby = cluster.other(primary)

    def status() -> str:
        return standby.ssh("attrd_updater --query --name postgresql-status").stdout

    variables.update(pgha_target=standby.name, pgha_rebuild="clone")
    rebuild = pool.submit(cluster.playbooks.run, "rebuild_standby", **variables)
    wait_until(lambda: '"STOP"' in status(), 120, "the standby has stopped")
    wait_until(lambda: not cluster.must_sql(primary, "SHOW synchronous_standby_names"), 30, "it is dropped")
    with service_paused(primary, "pgha-guard"):
        wait_until(lambda: '"HS:async"' in status(), 120, "the standby streams")
        yield rebuild


def test_a_rebuild_waits_for_the_admission_of_the_standby(clients: Cluster) -> None:
    with ThreadPoolExecutor() as pool, rebuild_without_admission(clients, pool) as rebuild:
        must_stay(lambda: not rebuild.done(), 30, "the rebuild waits")
    assert rebuild.result().rc == 0, rebuild.result().output
    assert "; redundant" in rebuild.result().output


def test_a_rebuild_says_where_to_look_when_the_admission_does_not_come(clients: Cluster) -> None:
    with (
        ThreadPoolExecutor() as pool,
        rebuild_without_admission(clients, pool, stack_pacemaker_wait_seconds=20) as rebuild,
    ):
        result = rebuild.result()
    assert result.rc != 0
    assert "journalctl -u pgha-guard" in result.output
