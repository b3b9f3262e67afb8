# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults and operations of a soak, and their order for a seed."""

import random
from collections.abc import Callable, Iterator, Mapping
from functools import partial

from ..support.clients.application import Application
from ..support.failures import faults, sickness
from ..support.operations import steps

WITNESS = "power cut of the witness"
STALL_SECONDS = 2
"""With the delays of a busy machine on top, still within the default failure tolerance."""


def stall(application: Application) -> None:
    """Stall the primary, which must not move it."""
    with application.step("stall") as run:
        run.primary.stall(STALL_SECONDS)
        run.must_stay()


def freeze(application: Application) -> None:
    """Freeze the primary. Without fencing it resumes, and is writable until it notices the failover."""
    steps.must_fail_over(application, "freeze", faults.frozen, resumes=not application.cluster.fenced)


def crash_standby(application: Application) -> None:
    """Kill the standby's postmaster."""
    steps.must_survive_standby_loss(application, "crash of the standby", partial(faults.killed, program="postgres"))


def lose_witness(application: Application) -> None:
    """Cut the witness's power, which must not move the primary."""
    with application.step(WITNESS) as run, faults.power_cut(run.cluster.lab["vote1"]):
        run.must_stay(15)


def rolling_restart(application: Application) -> None:
    """Restart every node."""
    with application.step("rolling restart") as run:
        run.cluster.playbooks.must("rolling_restart", pgha_restart="all")


def clone(application: Application) -> None:
    """Rebuild the standby from scratch."""
    cluster = application.cluster
    target = cluster.other(cluster.primary()).name
    steps.must_not_interrupt(application, "rebuild_standby", pgha_target=target, pgha_rebuild="clone")


EVENTS: Mapping[str, Callable[[Application], object]] = {
    "switchover": steps.must_switch_over,
    "crash": steps.must_survive_crash,
    "power cut": steps.must_survive_power_cut,
    "freeze": freeze,
    "cable cut": partial(steps.must_fail_over, name="cable cut", fault=faults.cables_cut),
    "shutdown": partial(steps.must_fail_over, name="shutdown", fault=faults.shut_down),
    "stall": stall,
    "crash of the standby": crash_standby,
    "power cut of the standby": partial(
        steps.must_survive_standby_loss, name="power cut of the standby", fault=faults.power_cut
    ),
    "freeze of the standby": partial(
        steps.must_survive_standby_loss, name="freeze of the standby", fault=faults.frozen
    ),
    WITNESS: lose_witness,
    "rolling restart": rolling_restart,
    "clone": clone,
    "deploy": partial(steps.must_not_interrupt, playbook="deploy"),
}


SICKNESSES = {
    f"{name} on the {role}": partial(sickness.must_survive, name=name, role=role)
    for name, fault in sickness.FAULTS.items()
    for role in sickness.ROLES
    if fault.layout == sickness.ONE_DISK
}
"""Patroni does not survive all of them."""


def sequence(seed: int, *, sick: bool = False) -> Iterator[str]:
    """Yield events without end, in shuffled rounds, so that even a short soak has many kinds.

    :param sick: half of each round are sicknesses.
    """
    generator = random.Random(seed)
    while True:
        names = [*sorted(EVENTS), *generator.sample(sorted(SICKNESSES), len(EVENTS) * sick)]
        yield from generator.sample(names, len(names))
