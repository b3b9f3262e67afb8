# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of ``upgrade.yml`` on one node. Runs as root, while failover is paused (docs/adr/major-upgrade.md).

The journal holds the paths, the role and the phase: ``begun`` can be rolled back, ``switched`` only completed.
"""

from __future__ import annotations

import contextlib
import json
import shutil
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.files import write_atomically
from ..common.runner import output_of
from ..common.system.users import OWNER, as_owner
from ..postgres import gateway, pgdata
from ..postgres.config import start_guard
from ..postgres.instance import Instance
from . import catalogs, link, stale, standby, switch
from .places import JOURNAL, Upgrade, instance_of

BEGUN, SWITCHED = "begun", "switched"
PRIMARY, STANDBY, PASSIVE = "primary", "standby", "passive"
START_SECONDS = 900
REPOINTED = (
    *(Path(f"/etc/pgha/{name}.json") for name in ("agent", "node", "pgsql")),
    Path("/run/pgha-guard/instance.json"),
    start_guard.PROGRAM,
)
"""What the VIPs, the health endpoints and the start need. The deploy that follows writes the rest."""
UNITS = Path("/etc/systemd/system")
IN_PACEMAKER = 'echo $$ >/sys/fs/cgroup/system.slice/pacemaker.service/cgroup.procs; exec "$@"'
"""In the SSH session's control group, a reboot would end PostgreSQL before Pacemaker has stopped it."""


def read_journal() -> dict[str, Any]:
    """Return the journal; empty if no upgrade is in progress."""
    return dict(json.loads(JOURNAL.read_text(encoding="utf-8"))) if JOURNAL.exists() else {}


@dataclass(frozen=True)
class Node:
    """One node of an upgrade.

    :ivar agent: pgha-agent is the cluster manager, and PostgreSQL runs as a systemd unit.
    :ivar standbys: their names, and ``slots`` those of their slots.
    """

    upgrade: Upgrade
    role: str
    agent: bool
    standbys: list[str]
    slots: list[str]
    phase: str = BEGUN

    @classmethod
    def of(cls, data: dict[str, Any]) -> Node:
        """Read the journal, or the order from the controller."""
        upgrade = Upgrade(instance_of(data["upgrade"]["old"]), instance_of(data["upgrade"]["new"]))
        return cls(**{**data, "upgrade": upgrade})

    @property
    def bundle(self) -> Path:
        """The file that the primary sends to the standbys."""
        return pgdata.beside(self.upgrade.new.data, "upgrade.tar.gz")

    def _record(self, phase: str) -> None:
        write_atomically(JOURNAL, json.dumps(asdict(replace(self, phase=phase)), indent=2), 0o644)

    def begin(self) -> None:
        """Do what can be done while the clients work."""
        self._record(BEGUN)
        config = self.upgrade.new.config
        config.mkdir(mode=0o755, parents=True, exist_ok=True)
        shutil.chown(config, OWNER, OWNER)
        as_owner(switch.copy_configuration, self.upgrade)
        if self.role == STANDBY:
            as_owner(link.undo, self.upgrade)
        if self.role != PASSIVE:
            # The shutdown then has little to write. On a standby this is a restartpoint.
            as_owner(gateway.checkpoint, self.upgrade.old.login())

    def link(self) -> dict[str, Any]:
        """Stop and upgrade the primary; return its last ``checkpoint``, and ``warnings``."""
        lock_room = as_owner(link.stop_primary, self.upgrade.old, self.standbys)
        if self.agent:
            # systemd runs the unit's stop command after the postmaster has exited. It would stop pg_upgrade's server.
            argv = ["systemctl", "stop", self.upgrade.old.unit]
            output_of(argv, "PostgreSQL's unit did not stop.", timeout=START_SECONDS)
        checkpoint, warnings = as_owner(link.link, self.upgrade, lock_room)
        if self.standbys:
            as_owner(standby.pack, self.upgrade, self.bundle)
        return {"checkpoint": checkpoint, "warnings": warnings}

    def receive(self, checkpoint: str) -> None:
        """Stop and upgrade a standby."""
        as_owner(standby.receive, self.upgrade, self.bundle, checkpoint)

    def _start(self, instance: Instance) -> None:
        if self.role == PASSIVE or pgdata.in_use(instance.data):
            return
        log = instance.log_file
        pg_ctl = [instance.program("pg_ctl"), "start", "-w", "-t", str(START_SECONDS), "-D", str(instance.data)]
        pg_ctl += ["-l", log, "-o", f"-c config_file='{instance.postgresql_conf}'"]
        direct = ["sh", "-c", IN_PACEMAKER, "sh", "runuser", "-u", OWNER, "--", "env", "--chdir=/", *pg_ctl]
        unit = ["systemctl", "restart", instance.unit]
        argv = start_guard.permitted(unit if self.agent else direct)
        output_of(argv, "PostgreSQL did not start.", timeout=START_SECONDS + 30)
        if not pgdata.in_use(instance.data):
            raise PghaError(f"PostgreSQL {instance.version} did not start.", next_step=f"see {log}, and run this again")

    def roll_back(self, *, paused: bool) -> None:
        """Return to the old version.

        :param paused: otherwise another node may be the primary by now, and only the cluster manager may start it (S2).
        """
        if self.role != PASSIVE:
            as_owner(link.undo, self.upgrade)
        if paused:
            self._start(self.upgrade.old)
        self.bundle.unlink(missing_ok=True)
        with contextlib.suppress(FileNotFoundError):
            shutil.rmtree(self.upgrade.new.config)

    def switch(self, *, paused: bool) -> list[str]:
        """Pass the point of no return, and start the new version; return the warnings."""
        self._record(SWITCHED)
        as_owner(switch.switch_placeholder if self.role == PASSIVE else switch.switch_data, self.upgrade)
        # Before the deploy records the node's files, or the status would report it as drift.
        with contextlib.suppress(FileNotFoundError):
            shutil.rmtree(UNITS / f"{self.upgrade.old.unit}.d")
        for path in REPOINTED:
            switch.repoint_file(self.upgrade, path)
        if not paused:
            return []
        failures = []
        if self.role == PRIMARY and not pgdata.in_use(self.upgrade.new.data):
            failures = as_owner(stale.before_clients, self.upgrade, self.slots)
        argv = ["systemctl", "restart", "--no-block", "pgha-observer.service"]
        if self.agent:
            argv.append("pgha-agent.service")
        output_of(argv, "The services did not restart.", timeout=START_SECONDS)
        self._start(self.upgrade.new)
        if self.role == PRIMARY:
            as_owner(catalogs.make_slots, self.upgrade.new, self.slots)
        return failures

    def finish(self) -> list[str]:
        """Retire the old configuration: purging the old packages would delete the data directory that it names."""
        old = self.upgrade.old
        self.bundle.unlink(missing_ok=True)
        if old.config.exists():
            shutil.move(old.config, f"/etc/pgha/postgresql-{old.label}.old")
        if self.role == PASSIVE or not self.upgrade.retired.exists():
            return []
        as_owner(switch.clear_live_directories, self.upgrade)
        return [f"The old data is no longer usable, and keeps dropped tables on disk. Delete {self.upgrade.retired}"]


@dataclass(frozen=True)
class NodeFacts:
    """One node.

    :ivar role: ``primary``, ``standby`` or ``stopped``.
    :ivar places: those of the running server.
    :ivar journal: that of an interrupted upgrade.
    :ivar backups: ``pgha_backup`` is set up.
    :ivar slots: the type of each replication slot. Only a primary reports this and what follows.
    """

    new: Instance
    role: str
    places: Instance | None = None
    journal: Node | None = None
    agent: bool = False
    paused: bool = False
    redundant: bool = False
    backups: bool = False
    slots: Mapping[str, str] = field(default_factory=dict)
    streaming: Sequence[str] = ()
    extensions: Sequence[str] = ()
    subscriptions: Sequence[str] = ()
    relations: int = 0
    large_objects: int = 0
    repairs: Sequence[str] = ()
    hba_methods: Sequence[str] = ()

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> NodeFacts:
        """Read the result of ``node.major_upgrade.inspect``."""
        typed: dict[str, Any] = {
            "new": instance_of(data["new"]),
            "places": instance_of(data["places"]) if data.get("places") else None,
            "journal": Node.of(data["journal"]) if data.get("journal") else None,
        }
        return cls(**{**data, **typed})
