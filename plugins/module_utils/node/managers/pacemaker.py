# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pacemaker as the cluster manager of a node."""

from __future__ import annotations

import contextlib
import datetime
import time
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

from ...common.errors import PghaError
from ...common.runner import Runner, output_of, run
from ...common.system.users import as_owner
from ...common.wait import wait_until
from ...ocf import operator
from ...ocf.attributes import CURRENT, STATUS
from ...ocf.requests import FENCED, RUN_DIRECTORY
from ...ocf.settings import PATH, Settings
from ...ocf.switchover import Options, run_candidate, run_old_primary
from ...pacemaker import cib, parse, plan_node
from ...pacemaker.changes import change_node, clear_failures, promoted_nodes, remove_node
from ...pacemaker.forced_promotion import READY, promotion_change
from ...pacemaker.gateway import DISCONNECTED, UNAVAILABLE, Gateway
from ...postgres.gateway import QUERY_SECONDS, query
from ...quorum import decide
from ...runtime import records
from ..config import NodeConfig
from ..rejoin.plan import Situation
from ..state.snapshot import ManagerView
from .base import PROMOTE_SECONDS, Manager, Report, Switchover, promoted_meanwhile, wait_for
from .pacemaker_view import in_maintenance, situation_of, view_of

CIB_FILE = Path("/var/lib/pacemaker/cib/cib.xml")
LOG_FILE = Path("/var/log/pacemaker/pacemaker.log")
QUIET_SECONDS = 14.0
"""The CIB is read after this long in any case: Pacemaker may hang, or log elsewhere."""
RESOURCE_STATE = Path("/var/lib/pgha")
RESOURCE = "postgresql"
SETTLE_SECONDS, MAINTENANCE_SECONDS, RECOVERY_SECONDS = 180.0, 90.0, 7 * 24 * 3600.0
START_PERMIT = Path("/usr/local/sbin/pgha-start-permit")


def complete_recovery(config: NodeConfig) -> None:
    """Replay the WAL of a stopped server in single-user mode, as its owner, and shut down cleanly.

    The resource agent starts every node as a standby, which may never accept connections: if a transaction with more
    than 64 subtransactions is open at the end of its WAL, it waits for the lost primary to end it (PostgreSQL manual,
    Hot Standby, Administrator's Overview). A completed recovery leaves no transaction open.
    """
    data = config.instance.data
    # Archive recovery ends on a new timeline, like a promotion. A returning primary may have more WAL on the old one.
    (data / "recovery.signal").touch()
    (data / "standby.signal").unlink(missing_ok=True)
    # A failover cannot wait for a deploy, and release 0.1.0 has not installed it.
    argv = [str(START_PERMIT), "run"] if START_PERMIT.exists() else []
    argv += [config.instance.program("postgres"), "--single", "-D", str(data)]
    argv += [
        "-c",
        f"config_file={config.instance.postgresql_conf}",
        "-c",
        "restore_command=/bin/false",
        "template1",
    ]
    # After a crash just behind the rollback of a new unlogged table, only PostgreSQL's second recovery succeeds.
    if run(argv, timeout=RECOVERY_SECONDS).rc != 0:
        output_of(argv, "The crash recovery has failed.", timeout=RECOVERY_SECONDS)


def answers(config: NodeConfig) -> bool:
    """Return whether the local PostgreSQL accepts connections."""
    with contextlib.suppress(PghaError):
        return bool(query(config.instance.owner_login(), ["SELECT 1"], QUERY_SECONDS))
    return False


def _durations(phases: Mapping[str, int]) -> str:
    return ", ".join(f"{phase} {milliseconds} ms" for phase, milliseconds in phases.items())


class PacemakerManager(Manager):
    """Implements :class:`.base.Manager` with Pacemaker's tools, for streaming replication.

    :param state: the state directory of the resource agent.
    :param settings: its settings file.
    """

    idle_seconds, wait_seconds = 5.0, 180.0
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
        doubt = decide.doubt(operator.read(self._settings)) if locked or resuming else ""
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

    def _promoted(self) -> list[str]:
        """Return the nodes that Pacemaker has promoted, or is promoting."""
        return sorted(parse.parse_monitor(self._gateway.must_monitor()).promoted)

    def _refuse_primary(self) -> None:
        if self._config.name in self._promoted():
            raise promoted_meanwhile(self._config.name)

    def _set(self, attributes: Mapping[str, str | None], *, wait: bool = True, lifetime: str = "forever") -> None:
        wanted = plan_node.Wanted(self._config.name, "unchanged", attributes, lifetime)
        change_node(self._gateway, wanted, self.wait_seconds if wait else 0)

    def _set_mode(self, mode: str) -> None:
        change_node(self._gateway, plan_node.Wanted(self._config.name, mode, {}, "reboot"), self.wait_seconds)

    def _clear_old_data(self) -> None:
        """Remove PGSQL.lock, which keeps an old primary from starting, and the failures.

        Only while PostgreSQL is kept stopped: a running standby can be promoted at any time, and would lack the lock.
        """
        self._lock.unlink(missing_ok=True)
        # The resource agent of release 0.2.0 bans a node whose WAL is ahead of the new primary's. A deploy keeps that.
        self._gateway.clear(RESOURCE, self._config.name)
        self._gateway.clean(RESOURCE, self._config.name, refresh=False)

    def leave(self, *, automatic: bool) -> None:
        """Remove ``pgha-data``, wait for the stop, and withdraw the node's vote until it has caught up."""
        self._refuse_primary()
        self._set({READY: None})
        if settings := operator.installed(self._settings):
            operator.forget(settings)

    def join(self) -> None:
        """``pgha-data`` comes last, as it allows a start."""
        self._clear_old_data()
        self._gateway.set_attribute(self._config.name, "pgha-leaving", None, "forever")
        self._gateway.set_attribute(self._config.name, READY, "ready", "forever")

    def wait_until_admitted(self, standby: str) -> None:
        """The read VIP moves last, so this also waits until Pacemaker is idle."""

        def status() -> str:
            permanent, transient = parse.parse_attributes(cib.read(self._gateway.query_cib()))[standby]
            return {**permanent, **transient}.get(STATUS, "")

        wait_for(
            lambda: status() in ("HS:sync", "HS:async", "HS:potential"),
            self.wait_seconds,
            f"{standby} is not streaming from the primary",
            "check its server log. If it needs WAL that the primary has removed, clone it: "
            f"rebuild_standby.yml -e pgha_target={standby} -e pgha_rebuild=clone",
        )
        wait_for(
            lambda: status() == ("HS:async" if self._config.mode == "async" else "HS:sync"),
            self.wait_seconds,
            f"the primary has not admitted {standby} as a standby",
            "on the primary: journalctl -u pgha-guard. If you have changed pgha_replication_mode, run deploy.yml",
        )
        self._gateway.settle(self.wait_seconds)

    def wait_for_primary(self) -> str:
        """Wait until exactly one node is promoted."""
        wait_for(lambda: len(self._promoted()) == 1, self.wait_seconds, "Pacemaker has promoted no node")
        return next(iter(self._promoted()), "")

    def _options(self, switchover: Switchover, peer: str) -> Options:
        config = self._config
        return Options.of(
            {
                "primary": switchover.primary,
                "standby": switchover.target,
                "peer_host": config.peers[peer],
                "port": config.instance.port,
                "user": config.standby["catalog_user"],
                "password_file": config.instance.password_file,
                "ca_file": config.standby["sslrootcert"],
                "mode": config.mode,
                "data_directory": config.instance.data_directory,
                "bin_directory": config.instance.bin_directory,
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
        """Shut down for the standby."""
        switchover.report(_durations(run_old_primary(self._options(switchover, switchover.target), self._run)))

    def take_over(self, switchover: Switchover) -> None:
        """Promote this standby once it has the primary's shutdown checkpoint."""
        switchover.report(_durations(run_candidate(self._options(switchover, switchover.primary), self._run)))

    def _claim(self) -> None:
        """Mark this node's data as the latest, over the CIB of any lost node. No other node can be promoted then."""
        # First, because the change of the CIB lets Pacemaker start PostgreSQL.
        if settings := operator.installed(self._settings):
            operator.force(settings, self._run)
        if change := promotion_change(self._gateway.query_cib(), RESOURCE, self._config.name):
            self._gateway.modify(change)

    def _refuse_other_primary(self) -> None:
        if promoted := self._promoted():
            raise PghaError(f"{', '.join(promoted)} has been promoted in the meantime, so no failover is needed.")

    def _start_as_primary(self) -> None:
        self._set({READY: "ready"}, wait=False)
        clear_failures(self._gateway, RESOURCE, self._config.name, self.wait_seconds)
        if (promoted := promoted_nodes(self._gateway, RESOURCE, self.wait_seconds)) != [self._config.name]:
            raise PghaError(f"Pacemaker has promoted {', '.join(promoted)} instead.", next_step="pgha why")

    def force_promote(self, report: Report, *, peer_is_off: bool = False) -> None:
        """The resource agent starts no primary that was not shut down cleanly, so its recovery is completed here."""
        # A standby with all commits may have been promoted after the preconditions were checked.
        self._refuse_other_primary()
        accepts_connections = answers(self._config)
        self._claim()
        # A failover cannot wait for a deploy, and the constraints of release 0.2.0 require this attribute.
        self._set({CURRENT: "yes"}, wait=False, lifetime="reboot")
        if not accepts_connections:
            report("Completing the crash recovery.")
            self._set({READY: None})
            as_owner(complete_recovery, self._config)
            self._clear_old_data()
        self._start_as_primary()

    def stop_standby(self, *, whole_node: bool) -> None:
        """Put the node in standby mode, which the status reports."""
        self._refuse_primary()
        self._set_mode("standby")

    def start_standby(self) -> None:
        """Bring the node back online."""
        self._set_mode("online")

    def suspend(self) -> None:
        """Stop a standby."""
        if self._config.name not in self._promoted():
            self._set({READY: None})

    def halt(self) -> None:
        """Without ``pgha-data``, Pacemaker does not start PostgreSQL on a node."""
        self._set({READY: None})
        self._clear_old_data()

    def resume(self, *, restored: bool) -> None:
        """Force the promotion."""
        if restored and self._config.name not in self._promoted():
            self._refuse_other_primary()
            self._claim()
            self._start_as_primary()

    def forget(self, node: str) -> None:
        """Delete the node from the CIB."""
        remove_node(self._gateway, node, self.wait_seconds)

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
        self._claim()
        locate = ["crm_resource", "--locate", "--resource=postgresql"]
        wait_until(
            lambda: f"{self._config.name} Promoted" in self._run(locate, timeout=30).stdout,
            time.monotonic() + PROMOTE_SECONDS,
            "Pacemaker has promoted this node",
            0.5,
        )
