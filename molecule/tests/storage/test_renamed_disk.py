# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A disk that gets another name by a deploy, and then dies under a primary that is alone."""

from __future__ import annotations

from collections.abc import Callable, Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.disks import Worn, has_score
from ansible_collections.pgha.cluster.tests.support.drbd import disk_state
from ansible_collections.pgha.cluster.tests.support.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("drbd_operations"), pytest.mark.usefixtures("healed"), full_only]


def take(worn: Worn, names: dict[str, str], meanwhile: Callable[[], object]) -> None:
    """Let the server have another name for its disk, word for word as the runbook says it."""
    clients, server = worn.clients, worn.server
    server.must(f"crm node standby {server.name} && crm_resource --wait", timeout=120)
    meanwhile()
    clients.playbooks.must("deploy", pgha_disk=f"{{{{ {names}.get(inventory_hostname) }}}}")
    server.must(f"crm node online {server.name}")
    clients.wait_whole(240)
    assert server.must("drbdadm sh-ll-dev pgha") == names[server.name]


@pytest.fixture(name="worn", scope="module")
def _worn(clients: Cluster) -> Iterator[Worn]:
    """A standby's disk gets the other name: for DRBD that is another disk."""
    clients.wait_whole()
    standby = clients.other(clients.primary())
    worn = Worn(clients, standby)
    refused = clients.playbooks.run("deploy", pgha_disk=standby.must(f"realpath {worn.usual[standby.name]}"))
    assert refused.rc != 0 and "would let go of the disk that it runs on" in refused.output, refused.output[-3000:]
    assert disk_state(standby) == "UpToDate/UpToDate"
    try:
        take(worn, {**worn.usual, standby.name: worn.name}, worn.create)
        yield worn
    finally:
        # Whatever failed, the tests after this one need both disks, by their usual names.
        worn.become(sound=True)
        clients.wait_whole(240)
        if clients.primary().name == standby.name:
            clients.playbooks.must("switchover")
        take(worn, worn.usual, lambda: standby.must("dmsetup remove worn"))


def test_a_standby_that_left_before_does_not_take_over_from_a_disk_that_died(
    clients: Cluster, book: Book, worn: Worn
) -> None:
    """It left in order, so that nobody barred it. DRBD calls its disk up to date when it meets a server without one."""
    worn.bear_the_service()
    with book.trial(clients, "standby left, primary's disk died") as trial:
        primary, standby = trial.primary, trial.standby
        trial.strike()
        standby.must(f"crm node standby {standby.name} && crm_resource --wait", timeout=120)
        trial.writes_return(60)
        worn.become(sound=False)
        wait_until(lambda: disk_state(primary).startswith("Diskless"), 120, "the disk is let go of")
        # As a primary it would turn the other one away, and for good. A demotion that fails takes the device down.
        wait_until(lambda: "ro:Primary" not in primary.must("cat /proc/drbd"), 120, "it is demoted")
        # From here on nobody has the data that counts.
        trial.strike()
        standby.must(f"crm node online {standby.name}")
        wait_until(lambda: "UpToDate" in disk_state(standby), 240, "DRBD calls its disk up to date")
        wait_until(lambda: has_score(standby), 120, "the cluster knows of the disk")
        clients.stack.settle([standby])
        trial.nobody_takes_writes()
        refused = clients.playbooks.run("failover", pgha_target=standby.name)
        assert refused.rc != 0, refused.output[-3000:]
        assert f"its data is recorded as older than that of {primary.name}" in refused.output, refused.output[-3000:]
        worn.become(sound=True)
        trial.writes_return(240)
