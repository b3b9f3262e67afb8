# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes one host out of its cluster for good. Each step can be repeated, and none deletes data or a backup.

The order is that of ``remove_cluster.yml``: the standbys stop, so that none can be promoted. Then the primary's cluster
manager shuts it down, and systemd starts it. Membership, the witness and the backup services are needed until then.
"""

from __future__ import annotations

import contextlib
import glob
import re
import shutil
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from ..common.deploy.placement import with_block
from ..common.errors import PghaError
from ..common.files import edit, write_atomically
from ..common.runner import Runner, output_of
from ..common.system.systemd import properties_of, show
from ..common.system.users import as_owner
from ..common.wait import wait_until
from ..model.backups import SECOND
from ..postgres import pgdata, provision
from ..postgres.config import plain, relocation
from ..postgres.gateway import Session
from ..postgres.instance import PASSWORD_FILE, Instance
from ..postgres.model import State
from ..postgres.provision import STOP_SECONDS
from ..runtime import site_state
from . import config
from .managers.agent import AgentManager

JOURNAL = Path("/var/lib/pgha-removal")
"""Exists on the primary from just before its shutdown until it runs again."""
UNITS = Path("/etc/systemd/system")
OWN_COMMANDS = "pgha-commands.conf"
"""The drop-in with which the unit runs a PostgreSQL that is not in Debian's places."""
AGENT, AGENT_STATE = Path("/usr/bin/pgha-agent"), "/var/lib/pgha-agent"
MANAGERS = (
    "pgha-observer", "pgha-site", "pgha-standby", "pgha-rejoin", "pgha-catch-up", "pgha-recall", "patroni", "pacemaker",
    "pgha-agent",
)  # fmt: skip
"""Whatever may start PostgreSQL."""
ON_NODES = (
    "pgha-health", "pgha-watch", "pgha-guard", "corosync-qdevice", "corosync", "sbd", "pgha-boot-delay",
    "pgha-disk-watch", "prometheus-hacluster-exporter", "pgha-control.socket",
)  # fmt: skip
PROXIES = (
    "pgha-vip-check", "pgha-pgpool", "pgha-pgpool-keepalive", "pgha-pgbouncer-expiry", "pgha-pgbouncer", "pgha-haproxy",
)  # fmt: skip
MANAGER_STATE = (
    AGENT_STATE, "/var/lib/pacemaker/cib", "/var/lib/pgha/patroni", "/var/lib/pgha-node",
    "/var/lib/pgha-guard", "/etc/pgha/node.json", "/var/lib/pgha-site",
)  # fmt: skip
"""Set aside, so that a later deploy finds an existing database and no cluster."""
NODE_SECRETS = (
    "etc/pgha/fencing", "etc/pgha/fence.json", "etc/pgha/control.json", "etc/pgha/hooks.json", "etc/pgha/site",
    "etc/pgha/agent.json", "etc/pgha/agent/*.key*", "etc/pgha/patroni/*.key*", "var/lib/pgha/patroni/pgpass",
    "etc/pgha/probe.json",
)  # fmt: skip
"""Patterns below the root directory. The draft of a new key ends with ``.key.new``."""
EXPORTER_PASSWORD = "etc/pgha/postgres-exporter.password"
_DRBD_SECRET = re.compile(r" *cram-hmac-alg .*\n *shared-secret .*\n")
_STANDBY = (State.STANDBY, State.STANDBY_STOPPED)


@dataclass(frozen=True)
class Duties:
    """What a host has done for the cluster, and what it goes on doing.

    :ivar config: PostgreSQL's configuration directory, if it is not below ``/etc/postgresql``.
    :ivar stays_primary: its PostgreSQL and that exporter keep running.
    :ivar reads_backups: it keeps its access to the repositories.
    :ivar stays_witness: its member of etcd keeps running.
    """

    node: bool = False
    zookeeper: bool = False
    config: str = ""
    password_file: str = PASSWORD_FILE
    stays_primary: bool = False
    reads_backups: bool = False
    stays_witness: bool = False


@dataclass
class Removal:
    """The removal on one host.

    :ivar done: what was changed.
    :ivar root: the directory below which secrets are deleted.
    """

    cluster: str
    runner: Runner
    done: list[str] = field(default_factory=list)
    root: Path = Path("/")

    def _run(self, *argv: str) -> None:
        step = "fix the reported error, and run the playbook again"
        output_of(argv, f"{argv[0]} failed.", timeout=STOP_SECONDS, runner=self.runner, next_step=step)

    def _disable(self, units: Iterable[str]) -> None:
        names = ("ActiveState", "UnitFileState")
        for unit in units:
            state = properties_of(unit, show(self.runner, unit, names), names)
            if state["UnitFileState"] == "enabled":
                self._run("systemctl", "disable", unit)
                self.done.append(f"disabled {unit}")
            # Corosync stops sbd, which refuses a stop of its own.
            if state["ActiveState"] not in ("inactive", "failed") and unit != "sbd":
                self._run("systemctl", "stop", unit)
                self.done.append(f"stopped {unit}")

    def _state(self, instance: Instance) -> State | None:
        control = pgdata.control(instance.data, instance.binaries, self.runner)
        return control.state if control else None

    def _agent_runs(self) -> bool:
        return AGENT.exists() and self.runner(["systemctl", "is-active", "pgha-agent"], timeout=30).rc == 0

    def _remove_vips(self, vips: Sequence[str]) -> None:
        for vip in vips:
            if self.runner(["ip", "-oneline", "address", "show", "to", vip], timeout=10).stdout:
                self._run("ip", "address", "flush", "to", vip)
                self.done.append(f"removed the VIP {vip}")

    def _stop(self, instance: Instance) -> None:
        # pgha-agent leaves PostgreSQL running when it stops, and starts it again unless it is paused.
        if self._agent_runs():
            AgentManager(config.load()).set_paused(True)
            self._run("systemctl", "stop", instance.unit)
        self._disable(MANAGERS)
        if pgdata.postmaster_pid(instance.data) is not None:
            # In maintenance mode, no cluster manager stops it.
            provision.stop(instance, self.runner)
        wait_until(lambda: not pgdata.in_use(instance.data), time.monotonic() + 60, "PostgreSQL has stopped")

    def stop_standby(self, instance: Instance) -> None:
        """Stop a node for good. It keeps its start guard."""
        promoted = PghaError("This node has been promoted in the meantime.", next_step="run the status playbook")
        # A drill's test copy is writable, and holds nothing to keep.
        was_running = pgdata.in_use(instance.data) and site_state.read().phase is not site_state.Phase.DRILL
        if was_running and self._state(instance) not in _STANDBY:
            raise promoted
        self._stop(instance)
        if was_running and self._state(instance) not in _STANDBY:
            raise promoted

    def withdraw(self, instance: Instance, vips: Sequence[str]) -> None:
        """Stop a standby of pgha-agent for good, while its primary goes on."""
        if self._agent_runs():
            # The agent refuses this on a primary. On a standby, commits stop waiting for it before it stops.
            AgentManager(config.load()).leave(automatic=False)
        self.stop_standby(instance)
        self._remove_vips(vips)
        self._set_aside([Path(AGENT_STATE)])

    def _give_back(self, instance: Instance) -> None:
        """Put the configuration where a PostgreSQL without Debian's tools has it, and where ``pg_ctl -D`` finds it."""
        self._stop(instance)
        as_owner(relocation.give_back, instance)
        edit(UNITS / f"{instance.unit}.d/{OWN_COMMANDS}", partial(relocation.in_data_directory, instance))
        self._delete([instance.config])
        self.done.append(f"moved the configuration into {instance.data}")

    def free_primary(self, instance: Instance, slots: Sequence[str], *, gives_back: bool = False) -> None:
        """Restart the primary under systemd, and drop the slots that would retain WAL for the standbys.

        :param gives_back: the configuration goes into the data directory.
        """
        if not plain.is_plain(instance.config):
            if not JOURNAL.exists():
                if not pgdata.in_use(instance.data) or self._state(instance) is not State.PRIMARY:
                    raise PghaError("This node is no longer the primary.", next_step="run the status playbook")
                # So that the shutdown, for which clients wait, has little to write.
                self._ask(instance, "CHECKPOINT")
                write_atomically(JOURNAL, f"{self.cluster}\n", 0o600)
            self._stop(instance)
            (UNITS / f"{instance.unit}.d/pgha.conf").unlink(missing_ok=True)
            plain.configure(instance.config, instance.data)
            self.done.append("removed the cluster from the configuration of PostgreSQL")
        if gives_back and instance.config.exists():
            self._give_back(instance)
        self._run("systemctl", "daemon-reload")
        # postgresql.service starts only what is in Debian's places.
        is_packaged = not (UNITS / f"{instance.unit}.d/{OWN_COMMANDS}").exists()
        self._run("systemctl", "enable", "postgresql.service" if is_packaged else instance.unit)
        self._run("systemctl", "start", instance.unit)
        wait_until(lambda: self._accepts_writes(instance), time.monotonic() + STOP_SECONDS, "PostgreSQL accepts writes")
        JOURNAL.unlink(missing_ok=True)
        drop = "SELECT slot_name, pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
        dropped = self._ask(instance, f"{drop} WHERE slot_type = 'physical' AND slot_name = ANY(%s)", list(slots))
        self.done += [f"dropped the replication slot {name}" for name, _void in dropped]

    def _ask(self, instance: Instance, statement: str, *values: object) -> list[tuple[object, ...]]:
        with Session(**instance.owner_login()) as session:
            return list(session.ask(statement, values, seconds=STOP_SECONDS))

    def _accepts_writes(self, instance: Instance) -> bool:
        if pgdata.postmaster_pid(instance.data) is None:
            step = f"see `journalctl -u {instance.unit}`, and then run remove_cluster.yml again"
            raise PghaError("PostgreSQL did not start.", next_step=step)
        with contextlib.suppress(PghaError):
            return not self._ask(instance, "SELECT pg_is_in_recovery()")[0][0]
        return False

    def _set_aside(self, paths: Iterable[Path]) -> None:
        for path in paths:
            if path.is_file() or (path.is_dir() and any(path.iterdir())):
                seen = path.stat()
                kept = path.rename(f"{path}.removed-{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}")
                if kept.is_dir():
                    path.mkdir(mode=seen.st_mode & 0o777)
                    shutil.chown(path, seen.st_uid, seen.st_gid)
                self.done.append(f"moved {path} to {kept}")

    def _delete(self, paths: Iterable[Path]) -> None:
        for path in paths:
            if path.exists():
                (shutil.rmtree if path.is_dir() and not path.is_symlink() else Path.unlink)(path)
                self.done.append(f"removed {path}")

    def _strip(self, path: Path, without: Callable[[str], str]) -> None:
        text = path.read_text(encoding="utf-8", errors="surrogateescape") if path.is_file() else ""
        if without(text) != text:
            edit(path, without)
            self.done.append(f"removed the cluster's secrets from {path}")

    def delete_secrets(self, duties: Duties) -> None:
        """Delete the passwords and keys that the host no longer needs. Those of other clusters stay."""
        patterns = [] if duties.stays_witness else [f"etc/pgha/etcd/{self.cluster}/*.key*"]
        if duties.zookeeper:
            patterns.append("etc/pgha/zookeeper/*.key*")
        if not duties.reads_backups:
            for stanza in (self.cluster, self.cluster + SECOND):
                patterns += [f"etc/pgbackrest/conf.d/pgha-{stanza}.conf", f"etc/pgha/backup/{stanza}.key*"]
        if (self.root / f"etc/pgha-proxy.{self.cluster}").exists():
            # The marker last, so that an interrupted run is completed.
            patterns += [
                "etc/pgha-pgbouncer",
                "etc/pgha-pgpool",
                "etc/pgha-vip-check.json",
                f"etc/pgha-proxy.{self.cluster}",
            ]
        if duties.node:
            patterns += NODE_SECRETS
            self._strip(self.root / duties.password_file.lstrip("/"), _without_our_block)
        if duties.node and not duties.stays_primary:
            # A major upgrade leaves the old version's directory behind.
            directories = ["etc/postgresql/*/*", "etc/pgha/postgresql-*.old"]
            directories += filter(None, [glob.escape(duties.config.strip("/"))])
            patterns += [EXPORTER_PASSWORD, *(f"{directory}/pgha-server.key*" for directory in directories)]
        corosync = self.root / "etc/corosync/corosync.conf"
        if duties.node and corosync.exists() and f"cluster_name: {self.cluster}\n" in corosync.read_text("utf-8"):
            patterns += ["etc/corosync/authkey", "etc/corosync/qdevice/net/nssdb"]
            self._strip(self.root / "etc/drbd.d/global_common.conf", partial(_DRBD_SECRET.sub, ""))
        self._delete([path for pattern in patterns for path in self.root.glob(pattern)])

    def _stop_users_of_secrets(self, duties: Duties) -> None:
        proxy = Path(f"/etc/pgha-proxy.{self.cluster}").exists()
        if (duties.node or proxy) and (UNITS / "keepalived.service.d/pgha.conf").exists():
            self._disable(["keepalived"])
        if proxy:
            self._disable(PROXIES)
        if duties.node and not duties.stays_primary and (self.root / EXPORTER_PASSWORD).exists():
            self._disable(["prometheus-postgres-exporter"])

    def leave(self, duties: Duties) -> None:
        """Finish the removal of one standby, whose cluster manager has stopped."""
        self._stop_users_of_secrets(duties)
        # First, so that no later playbook inspects it as a deployed node.
        self._set_aside([Path("/etc/pgha/node.json")])
        self._delete([Path(f"/var/lib/pgha-deploy-{self.cluster}.json")])
        self.delete_secrets(duties)

    def remove_replica(self, units: Sequence[str], instance: Instance, settings: Path) -> None:
        """Stop a read replica. Its settings go last, so that an interrupted run is completed."""
        self._disable(units)
        self.delete_secrets(Duties(node=True, config=instance.config_directory, password_file=instance.password_file))
        self._delete([Path("/etc/apt/apt.conf.d/52pgha"), settings])

    def clear_host(self, vips: Sequence[str], duties: Duties) -> None:
        """Stop the rest. A witness or a repository host keeps what it runs for other clusters."""
        for unit in (f"pgha-backup-{self.cluster}", f"pgha-backup-{self.cluster}{SECOND}"):
            timers = [f"{unit}-{job}.timer" for job in ("full", "incremental", "verify", "check")]
            self._disable([*(timer for timer in timers if (UNITS / timer).exists()), f"{unit}-server"])
        self._disable([f"pgha-relay-{self.cluster}", f"pgha-etcd-{self.cluster}"])
        self._stop_users_of_secrets(duties)
        if duties.node:
            self._disable(ON_NODES)
        if duties.zookeeper:
            self._disable(["pgha-zookeeper"])
        self._remove_vips(vips)
        self.delete_secrets(duties)
        if duties.node:
            self._set_aside(map(Path, MANAGER_STATE))
        if duties.zookeeper:
            self._set_aside([Path("/var/lib/pgha-zookeeper")])
        self._set_aside([Path(f"/var/lib/pgha-etcd-{self.cluster}")])
        self._delete([Path(f"/var/lib/pgha-deploy-{self.cluster}.json")])
        if duties.node:
            # pgha-guard would restore its record from the copy in /run, and pgha-disk-watch would take a new disk
            # without this node's key for a fencing.
            self._delete(map(Path, ("/etc/apt/apt.conf.d/52pgha", "/run/pgha-guard", "/run/pgha-disk-watch")))


def _without_our_block(text: str) -> str:
    return with_block(text.encode(errors="surrogateescape"), b"", on_top=True).decode(errors="surrogateescape")
