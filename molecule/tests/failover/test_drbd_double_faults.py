# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A second fault while the first one lasts."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.drbd import disk_state
from ansible_collections.pgha.cluster.tests.support.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.strikes import (
    full_only,
    lost_with_its_device,
)
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("drbd_operations"), pytest.mark.usefixtures("healed"), full_only]


@contextlib.contextmanager
def starting(server: Server) -> Iterator[None]:
    """Let PostgreSQL crash, and hold its next start before it writes anything: a file of its settings is a pipe."""
    pipe = "$(echo /etc/postgresql/*/main/conf.d)/99-test.conf"
    with contextlib.ExitStack() as undo:
        undo.callback(server.must, f"p={pipe} && exec 3<>$p && rm $p")
        # An earlier crash would have this one move the service.
        server.must(f"crm_resource --cleanup --resource postgresql && crm_resource --wait && mkfifo -m 644 {pipe}")
        server.must("pkill -KILL -o -x postgres")
        wait_until(lambda: server.ssh("pgrep -x pg_ctl").rc == 0, 60, "it is being started")
        yield


def test_a_standby_that_dies_during_a_recovery_is_fenced_all_the_same(clients: Cluster, book: Book) -> None:
    """The recovery waits for the fencing, and pacemaker for the recovery. A new leader would begin anew by itself."""
    clients.wait_whole()
    if clients.primary().must("crmadmin --quiet --dc_lookup") != clients.primary().name:
        clients.playbooks.must("switchover")
    with book.trial(clients, "standby lost in a recovery") as trial, contextlib.ExitStack() as lost:
        trial.strike()
        with starting(trial.primary):
            lost.enter_context(faults.power_cut(trial.standby))
        trial.writes_return(90)
        trial.primary_is(trial.primary)


def test_a_disk_that_was_barred_is_not_called_complete(clients: Cluster, book: Book) -> None:
    """The disks lose each other, the primary goes on, and then it is lost. The standby was up all the time.

    Its disk calls itself UpToDate, and lacks all that was acknowledged since. The bar alone tells.
    """
    with book.trial(clients, "barred, then the primary lost") as trial:
        primary, standby = trial.primary, trial.standby
        trial.strike()
        with faults.cables_cut(primary, "replication"):
            trial.writes_return(120)
            with lost_with_its_device(clients, primary, 180):
                trial.strike()
                clients.stack.settle([standby])
                assert disk_state(standby) == "UpToDate/DUnknown"
                trial.nobody_takes_writes()
                refused = clients.playbooks.run("failover", pgha_target=standby.name)
                assert refused.rc != 0, refused.output[-3000:]
                assert f"its data is recorded as older than that of {primary.name}" in refused.output
        trial.writes_return(240)
