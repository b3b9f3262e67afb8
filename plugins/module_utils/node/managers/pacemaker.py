# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pacemaker as the cluster manager of a node.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import datetime
import time
from dataclasses import replace
from pathlib import Path

from ...common.errors import PghaError
from ...common.runner import Runner, output_of
from ...common.wait import wait_until
from ...ocf import operator
from ...ocf.requests import FENCED, RUN_DIRECTORY
from ...ocf.settings import PATH, Settings
from ...ocf.switchover import Options, run_candidate, run_old_primary
from ...pacemaker import cib
from ...pacemaker.forced_promotion import READY, promotion_change
from ...pacemaker.gateway import DISCONNECTED, UNAVAILABLE, Gateway
from ...pacemaker.move import move
from ...postgres.pooler import checkpoints
from ...runtime import records
from ..config import NodeConfig
from ..rejoin.plan import Situation
from ..state.snapshot import ManagerView
from .base import PROMOTE_SECONDS, Manager, Switchover
from .pacemaker_view import in_maintenance, situation_of, view_of

CIB_FILE = Path("/var/lib/pacemaker/cib/cib.xml")
LOG_FILE = Path("/var/log/pacemaker/pacemaker.log")
QUIET_SECONDS = 14.0
"""The CIB is read after this long in any case: Pacemaker may hang, or log elsewhere."""
RESOURCE_STATE = Path("/var/lib/pgha")
RESOURCE = "postgresql"
SETTLE_SECONDS, MAINTENANCE_SECONDS = 180.0, 90.0


class PacemakerManager(Manager):
    """Implements :class:`.base.Manager` with Pacemaker's tools.

    :param state: the state directory of the resource agent.
    :param settings: its settings file.
    """

    idle_seconds = 5.0
    directories = (CIB_FILE.parent,)

    def __init__(self, config: NodeConfig, runner: Runner, state: Path = RESOURCE_STATE, settings: Path = PATH) -> None:
        self._config, self._run, self._settings = config, runner, settings
        self._gateway, self._lock = Gateway(runner), state / "PGSQL.lock"
        self._read_at = 0.0

    def is_quiet(self) -> bool:
        """Pacemaker logs every change of the CIB, including those of its status, which it does not write to disk."""
        with contextlib.suppress(OSError):
            # A file's time is coarser than the clock.
            return LOG_FILE.stat().st_mtime + 1 < self._read_at <= time.time() < self._read_at + QUIET_SECONDS
        return False

    def hint(self) -> object:
        """Pacemaker writes the CIB to disk after a change of a property, a constraint or a data status."""
        with contextlib.suppress(OSError):
            return CIB_FILE.stat().st_mtime_ns
        return None

    def read(self, *, resuming: bool = False) -> tuple[ManagerView, Situation]:
        """Query the local copy of the CIB."""
        argv, self._read_at = ["cibadmin", "--query"], time.time()
        done = self._run(argv, timeout=self._config.tolerance)
        if done.rc in (DISCONNECTED, UNAVAILABLE):
            return ManagerView(), Situation()
        if done.rc != 0:
            raise PghaError("The CIB could not be read.", ran=argv, said=done.stderr)
        root = cib.read(done.stdout)
        view = view_of(root, self._config, datetime.datetime.now(datetime.UTC))
        fenced = records.stored(Path(RUN_DIRECTORY, FENCED))
        view = replace(view, sick={name: why for name, why in fenced.items() if view.members.get(name) == "offline"})
        locked = self._lock.exists()
        doubt = operator.doubt(operator.read(self._settings)) if locked or resuming else ""
        return view, situation_of(root, view, self._config, locked=locked, doubt=doubt, resuming=resuming)

    def is_paused(self) -> bool:
        """Return whether the whole cluster is in maintenance mode."""
        return in_maintenance(cib.read(self._gateway.query_cib()))

    def set_paused(self, paused: bool) -> str:
        """Turn maintenance mode on or off for the whole cluster."""
        if paused and self.read()[0].switchover:
            raise PghaError("A switchover is in progress.", next_step="run this again when it has finished")
        # With the name of the set: otherwise it could change that of an expired switchover, which has no effect.
        where = ("--type=crm_config", "--set-name=cib-bootstrap-options", "--name=maintenance-mode")
        argv = ("crm_attribute", *where, "--update=true" if paused else "--delete")
        output_of(argv, "crm_attribute failed.", timeout=SETTLE_SECONDS, runner=self._run)
        if paused:
            return "The cluster is in maintenance mode: there is no failover until 'pgha resume'."
        return "Maintenance mode of the cluster is off."

    def leave(self) -> None:
        """Remove ``pgha-data``, and wait for a start or stop that is in progress."""
        self._gateway.set_attribute(self._config.name, READY, None, "forever")
        self._gateway.settle(SETTLE_SECONDS)
        if settings := operator.installed(self._settings):
            operator.forget(settings)

    def join(self) -> None:
        """Clear the lock, the ban and the failures of the old data. ``pgha-data`` comes last, as it allows a start."""
        name = self._config.name
        self._lock.unlink(missing_ok=True)
        self._gateway.clear(RESOURCE, name)
        self._gateway.clean(RESOURCE, name, refresh=False)
        self._gateway.set_attribute(name, READY, "ready", "forever")

    def _options(self, switchover: Switchover, peer: str) -> Options:
        config = self._config
        return Options.of(
            {
                "primary": switchover.primary,
                "standby": switchover.target,
                "peer_host": config.peers[peer],
                "port": config.instance.port,
                "user": config.standby["catalog_user"],
                "password_file": switchover.password_file,
                "ca_file": config.standby["sslrootcert"],
                "mode": config.mode,
                "data_directory": config.instance.data_directory,
                "bin_directory": config.standby["bin_directory"],
                "socket_directory": config.instance.socket_directory,
                "state_directory": self._lock.parent,
                "resource": RESOURCE,
                "addresses": switchover.vips,
                "poolers": switchover.poolers.logins,
                "rest": MAINTENANCE_SECONDS,
                "timeout": PROMOTE_SECONDS,
            }
        )

    def hand_over(self, switchover: Switchover) -> None:
        """Shut down for the standby, or have Pacemaker move the service with its disk."""
        if self._config.streaming:
            phases = run_old_primary(self._options(switchover, switchover.target), self._run)
            switchover.report(", ".join(f"{phase} {milliseconds} ms" for phase, milliseconds in phases.items()))
            self._gateway.settle(SETTLE_SECONDS)
            return
        if not self._config.unit:
            checkpoints(self._config.instance.login())
        self._gateway.ready(SETTLE_SECONDS)
        move(
            self._gateway,
            "service",
            [switchover.primary],
            switchover.target,
            switchover.poolers,
            wait=int(PROMOTE_SECONDS),
        )

    def take_over(self, switchover: Switchover) -> None:
        """Promote this standby once it has the primary's shutdown checkpoint."""
        if self._config.streaming:
            run_candidate(self._options(switchover, switchover.primary), self._run)

    def restart_primary(self) -> None:
        """In timed maintenance mode."""
        operator.restart_primary(Settings.load(self._settings), self._run)

    def let_go(self) -> None:
        """Remove the attribute."""
        self._gateway.set_attribute(self._config.name, READY, None, "forever")

    def stopped(self, unit: str) -> None:
        """The resource agent ignores a standby cluster's PostgreSQL."""

    def begin(self) -> None:
        """Force the promotion, as after a restore."""
        if settings := operator.installed(self._settings):
            operator.force(settings, self._run)
        if change := promotion_change(self._gateway.query_cib(), "postgresql", self._config.name):
            self._gateway.modify(change)
        locate = ["crm_resource", "--locate", "--resource=postgresql"]
        wait_until(
            lambda: f"{self._config.name} Promoted" in self._run(locate, timeout=30).stdout,
            time.monotonic() + PROMOTE_SECONDS,
            "Pacemaker has promoted this node",
            0.5,
        )
