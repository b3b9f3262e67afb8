# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The local PostgreSQL of a node that takes part in elections: its files, its start and its shutdown."""

from __future__ import annotations

import contextlib
import time
import zlib
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from ...common.errors import PghaError
from ...common.runner import Runner
from ...common.system.users import acting_as
from ...common.wait import wait_until
from ...model.replication import slot_name
from ...ocf.conf_files import ConfFiles
from ...ocf.settings import Settings
from ...ocf.store import Store
from ...postgres import conninfo
from ...postgres.config import auto_conf, conf_lines
from ...postgres.gateway import CHECKPOINT_SECONDS, Session
from ...postgres.instance import Instance
from ...postgres.local import upstream as upstream_file
from ...postgres.local.processes import Processes
from ...postgres.local.startup import prepare_standby
from ...postgres.local.switchover import OldPrimary
from ...quorum import decide
from ...quorum.model import Observation, Postgres, Report
from ...runtime import records
from ...runtime.reserve import keep_spare
from ..actions.postgres import CLEAN_SHUTDOWN_SECONDS, OPEN_SECONDS
from ..actions.privileged_helper import write_start_options
from ..config import Config
from ..state_files import ELECTION

NAMES = "synchronous_standby_names"
CATCH_UP_SECONDS = 30.0


def settings_of(config: Config) -> Settings:
    """Return the agent's configuration as the shared protocol takes it."""
    zones = tuple(node.zone for node in config.nodes.values())
    return Settings(
        config.name,
        config.instance.bin_directory,
        {name: node.address for name, node in config.nodes.items()},
        config.priority,
        "strict",
        config.tolerance,
        config.conninfo,
        record_directory=str(Path(config.state_directory, ELECTION)),
        run_directory=str(Path(config.run_directory, ELECTION)),
        etcd=True,
        zones=zones if all(zones) else (),
    )


class ElectionStore(Store):
    """The record. A run of PostgreSQL is that of its postmaster, whoever has started it."""

    def __init__(self, settings: Settings, processes: Processes, boot: str) -> None:
        super().__init__(settings)
        self._processes, self._boot = processes, boot

    def token(self) -> str:
        """Return the token of the current run; empty if there is none."""
        postmaster = self._processes.identify()
        return f"{zlib.crc32(f'{self._boot} {postmaster}'.encode()):08x}" if postmaster else ""


class AutoConf(ConfFiles):
    """The settings for replication are in postgresql.auto.conf, where a pair has them too."""

    def __init__(self, settings: Settings, instance: Instance) -> None:
        super().__init__(settings, instance)
        self.recovery = self.synchronous = instance.data / auto_conf.NAME

    def _values(self) -> dict[str, str]:
        with acting_as(self._instance.owner):
            lines = conf_lines.of_file(self.recovery) if self.recovery.exists() else []
        return {name: line.value for name, line in conf_lines.in_effect(lines).items()}

    def _set(self, wanted: dict[str, str], unwanted: Callable[[str], bool] = lambda name: False) -> bool:
        values = self._values()
        if wanted.items() <= values.items() and not any(unwanted(name) for name in values.keys() - wanted.keys()):
            return False
        with acting_as(self._instance.owner):
            rest = auto_conf.without(auto_conf.read(self._instance.data), unwanted)
            return upstream_file.write(self.recovery, auto_conf.assigned(rest, wanted), 0o600)

    def set_synchronous(self, names: str) -> bool:
        """Set ``synchronous_standby_names``."""
        return self._set({NAMES: names})

    def has_synchronous(self) -> bool:
        """Return whether the file names a standby."""
        return bool(self._values().get(NAMES))

    def set_upstream(self, upstream: decide.Upstream) -> bool:
        """Set where the standby streams from. Another spelling of the same connection would only interrupt it."""
        wanted = ""
        if upstream.name in self._settings.addresses:
            wanted, current = (
                self.identity(upstream) + self._settings.conninfo,
                self._values().get("primary_conninfo", ""),
            )
            wanted = current if conninfo.parameters(current.lower()) == conninfo.parameters(wanted.lower()) else wanted
        slot = slot_name(self._settings.name) if wanted and upstream.confirms else ""
        values = {"primary_conninfo": wanted, "primary_slot_name": slot, "recovery_target_timeline": "latest"}
        return self._set(values, lambda name: name.startswith("recovery_target"))

    def is_detached(self) -> bool:
        """Return whether the standby has no upstream."""
        return self._values().get("primary_conninfo") == ""

    def keep_spares(self) -> None:
        """Make sure that the file can be changed on a full disk."""
        with acting_as(self._instance.owner):
            keep_spare(self.recovery)

    def include(self) -> bool:
        """PostgreSQL always reads this file. Its setting differs, so it has yet to reload."""
        return True

    def remove_overrides(self) -> bool:
        """Nothing outranks this file."""
        return False

    def mark(self, path: Path) -> None:
        """Create PGSQL.lock, which is in the agent's own directory."""
        if not path.exists():
            records.write(path, "")


class Server:
    """Starts and stops PostgreSQL. Each method blocks."""

    def __init__(self, config: Config, boot: str, runner: Runner) -> None:
        self.settings, self._run = settings_of(config), runner
        self.instance = replace(config.instance, resource_directory=self.settings.record_directory)
        self.processes = Processes(self.instance.data)
        self.store = ElectionStore(self.settings, self.processes, boot)
        self.files = AutoConf(self.settings, self.instance)
        self._request = Path(config.run_directory, "start-request")

    def _prepare_standby(self) -> None:
        """It starts without an upstream, and is connected when that is safe."""
        name, data, record = self.settings.name, self.instance.data, self.store.record()
        with acting_as(self.instance.owner):
            prepare_standby(data)
        if (data / "backup_label").exists() and (record.config.primary != name or record.config.start):
            self.store.write(record := decide.rebuilt(record))
        self.files.set_upstream(decide.Upstream())
        standby = Observation(self.settings.policy, Report(name, record, Postgres.STANDBY))
        self.files.set_synchronous(decide.standby_quorum(standby).setting)

    def start(self, *, as_primary: bool, may_start: Callable[[], bool]) -> None:
        """Start it through its unit.

        :param as_primary: in this node's own term. Otherwise the data directory becomes a standby's first (S2).
        :param may_start: asked at the last moment.
        """
        if self.processes.postmaster() is not None:
            return
        if not self.processes.kill():
            raise PghaError(f"Processes of a dead postmaster still use {self.instance.data_directory}.")
        with self.store.locked():
            if not may_start():
                return
            if as_primary:
                self.files.mark(self.instance.lock)
                self.files.set_synchronous(self.store.record().enforced.setting)
            else:
                self._prepare_standby()
        write_start_options(self.instance, standby=not as_primary)
        self._request.touch()
        try:
            done = self._run(["systemctl", "start", self.instance.unit], timeout=OPEN_SECONDS) if may_start() else None
        finally:
            self._request.unlink(missing_ok=True)
        if done and self.processes.postmaster() is None:
            raise PghaError(f"{self.instance.unit} has not started.", said=done.stderr)

    def remove_lock_if_clean(self) -> None:
        """A primary that has written its shutdown checkpoint may be able to stream from its successor as it is."""
        processes, lock = self.processes, self.instance.lock
        stopped = lock.exists() and processes.postmaster() is None and not processes.is_standby()
        if stopped and processes.was_shut_down() and not self.store.record().stray:
            lock.unlink()

    def stop_standby(self) -> None:
        """Shut it down cleanly, which a rewind needs."""
        self.processes.shut_down(CLEAN_SHUTDOWN_SECONDS, ())
        self.processes.kill()

    def hand_over(self, target: str, proceed: Callable[[], None], yielded: Callable[[], None]) -> None:
        """Shut the primary down for a switchover.

        :param proceed: called just before that; it raises if the switchover is no longer wanted or possible.
        :param yielded: called when the shutdown checkpoint is written. The archiver may need longer.
        """
        with Session(**self.instance.owner_login(), application_name="pgha-agent") as session:
            # A standby in the primary's own zone is not synchronous.
            old = OldPrimary(session, session, target, "async", self.instance.data)
            # The first checkpoint can take minutes; the second flushes what was written meanwhile.
            for _number in range(2):
                old.checkpoint(CHECKPOINT_SECONDS)
            old.check(CATCH_UP_SECONDS)
            proceed()
            old.stop()
        deadline = time.monotonic() + CLEAN_SHUTDOWN_SECONDS
        with contextlib.suppress(PghaError):
            wait_until(lambda: old.has_stopped() or self.processes.only_archives(), deadline, "it has shut down")
            yielded()
            wait_until(old.has_stopped, deadline, "PostgreSQL has stopped")
            return
        self.processes.kill()
