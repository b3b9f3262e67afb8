# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fault cases as data, the checks that every fault must pass, and steps that several tests share."""

import contextlib
import secrets
import time
import warnings
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from typing import Any

import pytest

from ..clients.client import SHOP
from ..servers.cluster import Cluster
from ..servers.lab import Server, wait_until
from . import faults
from .fault_run import FaultLog, FaultRun, Measurement

State = Callable[[Cluster], contextlib.AbstractContextManager[None]]
"""A context manager that puts a cluster into some state and restores it afterwards."""


@contextlib.contextmanager
def unchanged(_cluster: Cluster) -> Iterator[None]:
    """Leave the cluster unchanged."""
    yield


@dataclass(frozen=True)
class Fault:
    """A fault and its expected result.

    :ivar moves: whether the other node becomes primary; None if either result is acceptable.
    :ivar alone: whether the primary has no standby while the fault lasts.
    :ivar steady: whether PostgreSQL on the primary must keep running undisturbed.
    :ivar suspends: whether the primary resumes afterwards, unless it was fenced.
    """

    name: str
    inject: Callable[[FaultRun], contextlib.AbstractContextManager[None]]
    moves: bool | None
    deadline: float = 30
    alone: bool = True
    steady: bool = False
    suspends: bool = False


def each(faults: Iterable[Fault]) -> pytest.MarkDecorator:
    """Return the marker that parametrizes a test with these faults."""
    return pytest.mark.parametrize("fault", faults, ids=lambda fault: fault.name.replace(" ", "-"))


def must_survive(clients: Cluster, fault_log: FaultLog, fault: Fault) -> FaultRun:
    """Inject a fault under load; fail unless writes resume on the expected node and the cluster recovers."""
    with fault_log.run(clients, fault.name) as run:
        # The limit of a lease: docs/guides/patroni.md, S1.
        run.resumed = fault.suspends and clients.stack.lease_seconds > 0
        run.mark_fault()
        with fault.inject(run):
            run.writes_return(fault.deadline)
            if fault.steady:
                run.must_stay()
            if fault.moves is not None:
                expected = run.standby if fault.moves else run.primary
                run.primary_is(expected)
                report = clients.status()
                assert report["primary"] == expected.name, report
                if fault.alone and not run.came_back(clients.other(expected)):
                    assert not report["redundant"], "status reports a single node as redundant"
    if not run.measured.commands:
        # Otherwise the last playbook has already printed the status.
        report = clients.status()
        assert report["redundant"], report
        assert report["primary"] == clients.primary().name, report
    # An old primary must always rejoin without a full clone.
    assert not [command for command in run.measured.commands if "(clone)" in command], run.measured.commands
    return run


def must_survive_both_power_cuts(clients: Cluster, fault_log: FaultLog, deadline: float) -> None:
    """Power-cycle both nodes under load; fail unless writes resume without intervention."""
    with fault_log.run(clients, "both nodes' power cut") as run:
        run.mark_fault()
        with faults.power_cut(run.primary, run.standby):
            assert not any(server.is_on() for server in clients.servers())
        run.writes_return(deadline)


def must_switch_in_a_row(
    clients: Cluster,
    fault_log: FaultLog,
    times: int,
    *,
    healthy: Callable[[], None],
    then: Callable[[Server], None] | None = None,
) -> None:
    """Switch over repeatedly under load; fail unless each playbook ends with a healthy cluster.

    :param healthy: waits for whatever follows the playbook; its time is part of the measurement.
    :param then: checks the new primary after each switchover.
    """
    with fault_log.run(clients, "switchovers in a row") as run:
        run.mark_fault()
        before, after = run.primary, run.standby
        for number in range(1, times + 1):
            moment = time.monotonic()
            result = clients.playbooks.must("switchover")
            run.primary_is(after)
            writes, reads = run.traffic.outages(moment)
            healthy()
            if ": OK: healthy" not in result.output:
                # On a busy machine a fence device or a heartbeat may be late. Status reports that until it recovers.
                warnings.warn(f"switchover {number}: {result.output.partition('Problems')[2][:1000]}", stacklevel=2)
                wait_until_ok(clients, 120)
            fault_log.measured.append(
                Measurement(f"switchover {number}", before.name, after.name, writes, reads, time.monotonic() - moment)
            )
            if then is not None:
                then(after)
            before, after = after, before


def wait_until_ok(clients: Cluster, deadline: float) -> None:
    """Wait until the status is OK; fail with the problems that it lists."""
    report: dict[str, Any] = {}

    def is_ok() -> bool:
        report.update(clients.status())
        return bool(report["state"] == "ok")

    try:
        wait_until(is_ok, deadline, "the status is OK")
    except AssertionError as late:
        raise AssertionError(f"{late}: {report['state']}: {report['problems']}\n{clients.diagnostics()}") from None


def must_refuse_switchover(clients: Cluster, state: State, target: str, messages: Iterable[str]) -> None:
    """Request a switchover in a state that forbids it; fail unless it is refused with these messages."""
    clients.wait_healthy()
    primary = clients.primary()
    with state(clients):
        in_switchover = clients.stack.in_switchover(primary)
        refused = clients.playbooks.run("switchover", **({"pgha_target": target} if target else {}))
        assert refused.rc != 0
        assert "The switchover is refused" in refused.output
        for words in messages:
            assert words in refused.output, refused.output[-3000:]
        assert clients.roles()[primary.name] == "primary"
        assert clients.stack.in_switchover(primary) == in_switchover


def boot_and_confirm(clients: Cluster, server: Server, lost: Server, deadline: float) -> None:
    """Power on one node and confirm as the operator that the other is off, since its fence device cannot.

    :param deadline: seconds until fencing has been tried; without a DC the cluster accepts no confirmation.
    """
    server.power_on()
    server.wait_booted()
    confirm_off(clients, server, lost, deadline)


@contextlib.contextmanager
def lost_with_its_bmc(clients: Cluster, lost: Server, deadline: float) -> Iterator[None]:
    """Power off a node with its BMC, and confirm on the other node, as the operator, that it is off."""
    server = clients.other(lost)
    # An earlier failed fencing would be mistaken for the coming one.
    server.must(f"stonith_admin --history {lost.name} --cleanup")
    with faults.bmc_blind(lost), faults.power_cut(lost):
        confirm_off(clients, server, lost, deadline)
        yield


def confirm_off(clients: Cluster, server: Server, lost: Server, deadline: float) -> None:
    """Confirm as the operator that a node is off, once fencing has failed."""
    wait_until(lambda: clients.stack.fencing_failed(server, lost), deadline, "fencing has failed")
    server.must(f"stonith_admin --confirm {lost.name}")


def written(cluster: Cluster, server: Server) -> str:
    """Commit something on a node; return the SQL that checks for it."""
    table = f"written_{secrets.token_hex(4)}"
    cluster.must_sql(server, f"CREATE TABLE {table} AS SELECT 1", SHOP, timeout=60)
    return f"SELECT to_regclass('{table}') IS NOT NULL"


def data_directory(server: Server) -> str:
    """Return the data directory of a node."""
    return server.must("ls -d /var/lib/postgresql/[0-9]*/main").strip()


def lose_the_primary(cluster: Cluster) -> Server:
    """Kill PostgreSQL on the primary; return that node once the other one has been promoted."""
    old = cluster.primary()
    old.must("pkill -KILL -o -x postgres")
    other = cluster.other(old)
    wait_until(lambda: cluster.roles()[other.name] == "primary", 60, f"{other.name} is primary")
    wait_until(lambda: f"rebuild_standby.yml -e pgha_target={old.name}" in cluster.first_steps(), 60, "advice")
    return old
