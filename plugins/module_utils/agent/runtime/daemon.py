# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assembles the agent from its components and runs it."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable
from pathlib import Path

from ...common.runner import Runner
from ...common.runner import run as run_command
from ...common.system.vips import InterfaceVips
from ...common.unknown import Unknown
from ...postgres.local.processes import Processes, require_visible_processes
from ...postgres.local.sync_proof import SyncProofHolder
from ...runtime.journal import ERROR, INFO, WARNING, JournalWriter
from ...runtime.sd_notify import SystemdNotifier
from .. import state_files
from ..actions.executor import ActionExecutor
from ..actions.hooks import Alerts
from ..actions.postgres import LocalPostgres
from ..actions.scheduler import Executor
from ..actions.vips import TrackFiles, VipManager
from ..config import Config
from ..core.engine import Engine
from ..core.model import StateRecord
from ..monitor.collector import StateCollector
from ..monitor.postgres_monitor import PostgresMonitor
from ..monitor.probes import Probes
from ..monitor.sessions import connector
from .events import EventLog, format_line
from .loop import Collector, Service, VipPlacement

STACK_BYTES = 512 * 1024


def node_components(
    config: Config, log_vip_change: Callable[[str], None] = lambda text: None, runner: Runner = run_command
) -> tuple[StateCollector, ActionExecutor, VipManager]:
    """Return the components that work on a real node: state collector, action executor and VIP manager."""
    instance = config.instance
    connect, sync_proof = connector(instance), SyncProofHolder()
    processes = Processes(instance.data, instance.unit, Path(instance.pid_file))
    collector = StateCollector(
        lambda wake: PostgresMonitor(
            config,
            (config.name, config.peer),
            processes,
            sync_proof,
            runner=runner,
            connect=connect,
            wake=wake,
            slow_seconds=config.timing.slow_write_timeout,
        ),
        lambda wake, silent_for: Probes(config, runner=runner, silent_for=silent_for, wake=wake),
    )
    server = LocalPostgres(
        config,
        processes,
        sync_proof,
        runner=runner,
        connect=connect,
        changed=collector.monitor.poll_now,
        start_request=Path(config.run_directory) / "start-request",
    )
    executor = ActionExecutor(server, collector.probes.peer_responds, collector.monitor.expect_shutdown)
    addresses = None if config.uses_vrrp else InterfaceVips(config.addresses, config.client_interface_address, runner)
    return collector, executor, VipManager(TrackFiles(config.run_directory), addresses, log_vip_change)


def build(
    config: Config,
    *,
    collector: Collector,
    executor: Executor,
    vips: VipPlacement,
    write_line: Callable[[int, str], None] | None = None,
    notifier: SystemdNotifier | None = None,
) -> Service:
    """Return one node's agent, ready to run."""
    state, writer = Path(config.state_directory), write_line or JournalWriter()
    file = state_files.RecordFile(state, Path(config.run_directory), f"{config.cluster}/{config.name}")
    session = state_files.next_session(state)
    boot = state_files.boot_id(Path(config.run_directory))
    alerts = Alerts(
        config.hooks, config.name, lambda text: writer(WARNING, format_line("hook", text, {})), cluster=config.cluster
    )
    event_log = EventLog(writer, alerts)
    known = file.recover()
    if isinstance(known, Unknown):
        if file.path.exists():
            text = f"{known.reason}; this node has no term and takes no writes: run the status playbook"
            event_log.log("failed", text, level=ERROR, alert=True, what="record")
        # Term 0 tells the peer that this node's past is unknown.
        known = StateRecord()
    engine = Engine(
        config,
        known,
        boot=boot,
        session=session,
        secret=config.secret.encode(),
        store=lambda record: service.wait_for(lambda: file.store(record)),
        now=time.monotonic(),
    )
    event_log.log("started", "pgha-agent started", session=session, role=known.role.value, reign=known.term)
    service: Service = Service(
        config, engine, collector=collector, executor=executor, vips=vips, event_log=event_log, notifier=notifier
    )
    return service


def run(config: Config) -> None:
    """Run the agent of a pair until it is stopped."""
    state_files.forget_election(config.state_directory, config.run_directory)
    require_visible_processes()
    # The default reserves 8 MB per thread, and no thread here needs a deep stack.
    threading.stack_size(STACK_BYTES)
    writer = JournalWriter()
    collector, executor, vips = node_components(config, lambda text: writer(INFO, format_line("addresses", text, {})))
    service = build(
        config, collector=collector, executor=executor, vips=vips, write_line=writer, notifier=SystemdNotifier()
    )
    service.handle_signals()
    service.run()
