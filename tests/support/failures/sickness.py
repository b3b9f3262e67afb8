# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults of a node that stays on, for the fault matrix, the soak and the journeys."""

import time
from collections.abc import Mapping
from dataclasses import dataclass

from ..clients.application import Application
from ..clients.traffic import Traffic
from ..servers.cluster import Cluster
from ..servers.lab import wait_until
from . import faults

ROLES = ("primary", "standby")
ONE_DISK, WAL_DISK, MACHINES = "one disk", "WAL disk", "own kernel"
PROCESSES = {
    "postmaster": "^/(usr/lib/postgresql|opt)/.*/postgres -D",
    "checkpointer": "^postgres: .*checkpointer",
    "background writer": "^postgres: .*background writer",
    "WAL writer or startup": "^postgres: .*(walwriter|startup)",
    "WAL sender or receiver": "^postgres: .*(walsender .* streaming|walreceiver)",
    "backend": r"^postgres: .*\[local\]",
    "cluster manager": "bin/(pgha-guard serve|pgha-agent run|patroni )",
    "pgha-observer": "sbin/pgha-observer",
    "pgha-health": "sbin/pgha-health",
}


@dataclass(frozen=True)
class Fault:
    """One of them.

    :ivar words: for the lab's command ``server``.
    :ivar seconds: its least duration, within which it shows.
    :ivar cause: the kind of alert that names it.
    :ivar slows: commits may take long and still succeed, so the client waits for them.
    """

    words: tuple[str, ...]
    seconds: float
    cause: str = ""
    layout: str = ONE_DISK
    slows: bool = False

    @property
    def clients(self) -> dict[str, object]:
        """The attributes of its traffic."""
        return {"reconnects": True, "eager": not self.slows, "answer_seconds": 30.0 if self.slows else 1.0}

    def words_for(self, cluster: Cluster) -> list[str]:
        """Return the words with the network that carries the WAL."""
        network = "replication" if "replication" in cluster.servers()[0].addresses else "public"
        return [word.format(network=network) for word in self.words]


_DISK_CAUSES = {"hung": "disk_hung", "full": "disk_failing", "failing": "disk_failing", "slow": "commits_slow"}
FAULTS: Mapping[str, Fault] = {
    **{
        f"{name} {how}": Fault(("disk", how, mount), 20, cause, layout, slows=how == "slow")
        for name, mount, layout in (("disk", "/var", ONE_DISK), ("WAL disk", "/wal", WAL_DISK))
        for how, cause in _DISK_CAUSES.items()
    },
    "data disk hung, WAL disk sound": Fault(("disk", "hung", "/var"), 20, "disk_hung", WAL_DISK),
    "20 % packet loss": Fault(("lose", "20", "{network}"), 50, "packets_lost", slows=True),
    "large packets dropped": Fault(("lose", "large", "{network}"), 20, "commits_slow"),
    **{
        f"{name} {done}": Fault(("signal", number, pattern), seconds, cause)
        for name, pattern in PROCESSES.items()
        for number, done, seconds, cause in (
            ("STOP", "stopped", 13, "process_stopped"),
            ("TERM", "terminated", 4, "shutdown_completed" if name == "postmaster" else ""),
            ("KILL", "killed", 4, ""),
        )
    },
    "OOM killer takes a backend": Fault(("oom", PROCESSES["backend"]), 10, layout=MACHINES, slows=True),
    "clock steps forward": Fault(("clock", "+3600"), 30, layout=MACHINES, slows=True),
    "clock steps back": Fault(("clock", "-3600"), 30, layout=MACHINES, slows=True),
}


def writes_resume(traffic: Traffic, fault: Fault, seconds: float) -> bool:
    """Wait until a fault has had its time and clients commit; return False if that takes more than these seconds."""
    began = time.monotonic()

    def resumed() -> bool:
        return traffic.acknowledged_since(began + fault.seconds) > (3 if fault.slows else 20)

    wait_until(lambda: resumed() or time.monotonic() > began + seconds, seconds, "the time has passed")
    return resumed()


def must_survive(application: Application, name: str, role: str = "primary") -> None:
    """Writes must resume while the fault lasts, and the node must rejoin after its repair."""
    fault, cluster = FAULTS[name], application.cluster
    with (
        application.step(f"{name} on the {role}", **fault.clients) as run,
        faults.sick(getattr(run, role), *fault.words_for(cluster)),
    ):
        assert writes_resume(run.traffic, fault, 120), cluster.diagnostics()
