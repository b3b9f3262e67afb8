# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The privileged helper: the few operations that the agent's own user may not perform, each a fixed verb.

It runs as root through sudo (``pgha-agent-hand``, role ``failover_agent``) and takes nothing but the verb. All
parameters come from root-owned files, never from the caller. Operations on PostgreSQL run as its user.

- ``control``: print the control data of a stopped PostgreSQL as JSON. With ``wait``, when a line of input arrives.
- ``follow``: configure a stopped PostgreSQL to stream from the peer.
- ``limits``: have the next start use the limits that a standby's WAL needs. ``follow`` includes that.
- ``promote``: promote PostgreSQL when the agent gets no session, if the state file says primary.
- ``kill``: kill every process that works in the data directory.
- ``way``: terminate the queries that block a promotion.
- ``probe``: run the write probe on the peer, as the replication role.
- ``expedite``: keep clients from delaying the imminent shutdown of a switchover.
- ``sync on``, ``sync off``: set or reset ``synchronous_standby_names`` where ``ALTER SYSTEM`` is disabled.
- ``fence off``, ``fence on``, ``fence status``: switch or query the peer's power. ``off`` succeeds only when every
  device of one level reports the power as off. ``on`` refuses a machine that may be suspended.
- ``fence ask``: check that all of the peer's fence devices respond. Changes nothing.
"""

from __future__ import annotations

import contextlib
import json
import random
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...common.errors import PghaError, one_line
from ...common.runner import Runner, as_user, run
from ...common.settings_file import read_settings
from ...common.system.systemd import transient
from ...common.system.users import OWNER, acting_as, become
from ...common.unknown import Unknown
from ...common.wait import wait_until
from ...fencing import gateway as fencing
from ...fencing.check import addressed
from ...fencing.race import OFF_FACTOR
from ...migrations import instance_files
from ...postgres import conninfo, pgdata, shutdown
from ...postgres.config import auto_conf
from ...postgres.gateway import Session
from ...postgres.instance import Instance
from ...postgres.local import limits, promotion, slots
from ...postgres.local.processes import Processes
from ...postgres.local.promotion import TERMINATE_BLOCKERS
from ...postgres.local.startup import prepare_standby
from ...postgres.local.switchover import senders
from ...postgres.local.sync_proof import NAMES, force_reload
from ...postgres.local.upstream import set_upstream
from ...postgres.local.upstream_probe import commit_on
from ...postgres.model import State
from ...runtime import records
from ..config import Config
from ..core.model import Role
from ..monitor.health_query import standby_names
from ..monitor.sessions import NEEDS_RESTART, START_OPTIONS, NeedsRestartError
from ..state_files import load_record

CONFIG, DEVICES = Path("/etc/pgha/agent.json"), Path("/etc/pgha/fence.json")
MARKERS = Path("/run")
"""Holds a file for each fence device that has stopped a running VM, until that VM is powered on."""
CLEAN_STATES = frozenset({State.PRIMARY_STOPPED, State.STANDBY_STOPPED})
STANDBY_STATES = frozenset({State.STANDBY, State.STANDBY_STOPPED})
SWITCH_SECONDS = 40.0
"""The timeout of one fence agent call, which switches the power and polls until it has changed."""
OFF_SECONDS = 10.0
"""The timeout for a device to report "off" after a successful power-off request."""
STATUS_SECONDS = 2.0
"""The timeout of a status query during an outage. A BMC that has lost its own power does not respond."""
ROUTINE_STATUS_SECONDS = 10.0
"""The timeout of a routine status query."""
END_SECONDS = 10.0
ARCHIVER_SECONDS = 1.5
"""The archiver's time limit in a switchover. The peer is promoted only after every local process has exited."""
BEGIN_SECONDS = 30.0
"""The longest time from a switchover's checkpoint to its shutdown."""


def _instance(config: Mapping[str, Any]) -> Instance:
    return Instance.of(instance_files.of_agent(config))


def follow(config: Mapping[str, Any]) -> None:
    """Configure the data directory as a standby. Refuses while PostgreSQL is running."""
    data = _instance(config).data
    prepare_standby(data)
    # After a later promotion the node must not wait for a standby that it does not have.
    rest = auto_conf.assigned(auto_conf.read(data), {"synchronous_standby_names": ""})
    set_upstream(data / auto_conf.NAME, str(config["conninfo"]), str(config["slot"]), rest, 0o600)
    slots.drop_while_stopped(data, str(config["peer_slot"]))


def write_start_options(instance: Instance, *, standby: bool) -> None:
    """Write the options of the next start. As root, because systemd passes that file to commands of root."""
    lacking = limits.lacking(instance, run) if standby else {}
    options = " ".join(f"-o --{name}={value}" for name, value in lacking.items())
    # A full /run must not prevent the start.
    with contextlib.suppress(OSError):
        records.publish(START_OPTIONS, f"PGHA_OPTIONS={options}\n")


def _as_superuser(config: Mapping[str, Any]) -> Session:
    return Session(**_instance(config).owner_login(), application_name="pgha-agent-hand")


def _must_have_won(config: Mapping[str, Any]) -> None:
    stored = load_record(Path(config.get("state_directory", Config.state_directory), "record.json"))
    if isinstance(stored, Unknown) or stored.record.role is not Role.PRIMARY:
        raise PghaError("This node has not won the term.")


def _promote_by_signal(config: Mapping[str, Any]) -> None:
    """Promote a standby that admits no session. In strict mode it must have been started with the setting."""
    instance = _instance(config)
    processes, file = Processes(instance.data), instance.data / auto_conf.NAME
    postmaster = processes.identify()
    if config["strict"]:
        with acting_as(OWNER):
            names = {"synchronous_standby_names": standby_names(config["peer"])}
            is_set = auto_conf.assigned(text := auto_conf.read(instance.data), names) == text
        if not is_set or file.stat().st_mtime >= processes.started_at() + 1:
            raise NeedsRestartError("PostgreSQL admits no session, and synchronous replication is not proven to be on.")

    def promoted() -> bool:
        _must_have_won(config)
        if postmaster is None or processes.identify() != postmaster:
            raise PghaError("PostgreSQL has stopped.")
        if recovering := processes.is_standby():
            promotion.signal(instance, as_user(run, OWNER))
        return not recovering

    wait_until(promoted, time.monotonic() + END_SECONDS, "PostgreSQL is promoted")


def promote(config: Mapping[str, Any]) -> None:
    """Do what the agent would. A single session does it all, so it cannot reach a standby that is started later."""
    try:
        session = _as_superuser(config)
    except PghaError:
        _promote_by_signal(config)
        return
    with session:
        _must_have_won(config)
        with contextlib.suppress(PghaError):
            slots.create(session, [str(config["peer_slot"])])
        names, deadline = standby_names(config["peer"]) if config["strict"] else "", time.monotonic() + END_SECONDS
        if session.ask(promotion.RECOVERING)[0][0]:
            with acting_as(OWNER):
                set_synchronous(config, on=bool(names))
            session.ask("SELECT pg_reload_conf()")
            wait_until(lambda: session.ask(NAMES)[0][0] == names, deadline, "PostgreSQL has reloaded")
            if names:
                force_reload(session, lambda: None)

        def promoted() -> bool:
            if recovering := session.ask(promotion.RECOVERING)[0][0]:
                with contextlib.suppress(PghaError):
                    promotion.request(session, lambda: session.ask(TERMINATE_BLOCKERS))
            return not recovering

        wait_until(promoted, deadline, "PostgreSQL is promoted")


def control(config: Mapping[str, Any], runner: Runner = run) -> dict[str, Any]:
    """Return the control data of a stopped PostgreSQL."""
    instance = _instance(config)
    data, found = instance.data, None
    if not (running := pgdata.in_use(data)):
        found = pgdata.control(data, instance.binaries, runner)
    return {
        "running": running,
        "state": found.state.value if found else "",
        "clean": found is not None and found.state in CLEAN_STATES,
        # A new clone has the control data of its primary.
        "primary": found is not None and found.state not in STANDBY_STATES and not (data / "standby.signal").exists(),
        "timeline": found.timeline if found else 0,
        "checkpoint": found.checkpoint_lsn.value if found else 0,
    }


def kill(config: Mapping[str, Any]) -> None:
    """Kill the processes that work in the data directory: SIGQUIT first, then SIGKILL."""
    if not (processes := Processes(_instance(config).data)).kill():
        raise PghaError("PostgreSQL processes could not be killed.", said=str(processes.all()))


def terminate_blockers(config: Mapping[str, Any]) -> None:
    """Terminate the queries that block a promotion. The agent's own role may not terminate a superuser's."""
    with _as_superuser(config) as session:
        session.ask(TERMINATE_BLOCKERS)


def probe(config: Mapping[str, Any]) -> None:
    """Return when the peer has answered a write, or has failed to."""
    commit_on(conninfo.parameters(str(config["conninfo"])))


def expedite(config: Mapping[str, Any], runner: Runner = run) -> None:
    """Start the shutdown helper as PostgreSQL's user.

    It gets its own unit because it may run archive_command, which must not see the agent's private /tmp.
    """
    with _as_superuser(config) as session:
        spared, first = senders(session, str(config["peer"]))
    if not spared:
        return
    command = [*shutdown.command(), _instance(config).data_directory, "--archive-rest"]
    command += [f"--archiver-seconds={ARCHIVER_SECONDS}", f"--begins-within={BEGIN_SECONDS}"]
    command += ["--spare", *map(str, spared), "--first", *map(str, first)]
    call = transient(command, f"--uid={OWNER}", "--property=SyslogIdentifier=pgha-shutdown")
    done = runner(call, timeout=END_SECONDS)
    if done.rc != 0:
        raise PghaError("systemd-run failed.", ran=call, said=done.stderr)


def set_synchronous(config: Mapping[str, Any], *, on: bool) -> None:
    """Write what ALTER SYSTEM would. Only with allow_alter_system off, where PostgreSQL does not write this file."""
    data, name = _instance(config).data, "synchronous_standby_names"
    line = f"{name} = '\"{config['peer']}\"'\n" if on else ""
    auto_conf.replace(data, auto_conf.without(auto_conf.read(data), lambda found: found == name) + line)


@dataclass(frozen=True)
class FenceDevice:
    """One fence device, as the ``fencing`` role describes it."""

    name: str
    agent: str
    level: int
    params: Mapping[str, str]
    off_seconds: float = 0.0

    @property
    def status_seconds(self) -> float:
        """The timeout of a status query during an outage."""
        return max(STATUS_SECONDS, self.off_seconds / OFF_FACTOR)


def levels_of(raw: Sequence[Mapping[str, Any]], server: str) -> list[list[FenceDevice]]:
    """Return a node's fence devices, grouped by level in the order in which they are tried."""
    devices = [
        FenceDevice(
            str(one["name"]),
            str(one["agent"]),
            int(one["level"]),
            addressed(one["params"], server),
            float(one.get("off_seconds", 0)),
        )
        for one in raw
        if one["server"] == server
    ]
    return [
        [device for device in devices if device.level == level]
        for level in sorted({device.level for device in devices})
    ]


def fence(
    levels: Sequence[Sequence[FenceDevice]],
    action: str,
    runner: Runner = run,
    pause: Callable[[float], None] = time.sleep,
) -> None:
    """Switch a node's power, trying each level until one succeeds.

    :raises PghaError: every level failed; includes each device's error.
    """
    message = [] if levels else ["no fence device is configured"]
    for level in levels:
        errors = [error for device in level if (error := _switch(device, action, runner, pause))]
        if not errors:
            return
        message += errors
    raise PghaError(f"Power {action} failed on every fence level.", said="; ".join(message))


def _switch(device: FenceDevice, action: str, runner: Runner, pause: Callable[[float], None]) -> str:
    """Switch one device; return its error, or an empty string on success."""
    try:
        marker = MARKERS / f"pgha-powered-off.{device.name}"
        error = fencing.switch_without_resuming(
            device.agent, device.params, action, runner, SWITCH_SECONDS, marker=marker
        )
        if error:
            return f"{device.name}: {error}"
        if action == "on":
            return ""
        deadline = time.monotonic() + OFF_SECONDS
        # A successful exit status proves nothing; only the reported power state does.
        while (power := fencing.power(device.agent, device.params, runner)) != "off":
            if time.monotonic() >= deadline:
                return f"{device.name}: the power is {power or 'unknown'}"
            pause(0.2)
    except PghaError as silent:
        return f"{device.name}: {silent.message}"
    return ""


def verify_off(levels: Sequence[Sequence[FenceDevice]], runner: Runner = run) -> None:
    """Verify that a node is powered off, according to the first level that responds.

    A later level is only a fallback: its outlet may belong to another machine, or be one of two power supplies.

    :raises PghaError: the power is on or unknown.
    """
    for level in levels:
        message = {_power(device, runner, device.status_seconds) for device in level}
        if message == {"off"}:
            return
        if "on" in message:
            break
    raise PghaError("No fence device reports the power as off.")


def verify_responsive(
    levels: Sequence[Sequence[FenceDevice]], runner: Runner = run, pause: Callable[[float], None] = time.sleep
) -> None:
    """Verify that every device, including fallbacks, reports a power state, to find faults before fencing is needed.

    :raises PghaError: a device does not; includes its name.
    """
    silent = [device for level in levels for device in level if not _power(device, runner, ROUTINE_STATUS_SECONDS)]
    if silent:
        # Some devices serve one client at a time, and the peer's agent also queries once a minute.
        pause(random.uniform(1, 3))
        silent = [device for device in silent if not _power(device, runner, ROUTINE_STATUS_SECONDS)]
    if silent:
        raise PghaError(f"No response from {', '.join(device.name for device in silent)}.")


def _power(device: FenceDevice, runner: Runner, seconds: float) -> str:
    with contextlib.suppress(PghaError):
        return fencing.power(device.agent, device.params, runner, seconds)
    return ""


def run_verb(arguments: Sequence[str]) -> str:
    """Run a verb, and return its output."""
    config: dict[str, Any] = read_settings(CONFIG, dict)
    if len(arguments) == 2 and arguments[0] == "fence" and arguments[1] in ("off", "on", "status", "ask"):
        levels = levels_of(read_settings(DEVICES, list), str(config["peer"]))
        if arguments[1] == "status":
            verify_off(levels)
        elif arguments[1] == "ask":
            verify_responsive(levels)
        else:
            fence(levels, arguments[1])
        return ""
    if list(arguments) in (["expedite"], ["promote"]):
        (expedite if arguments[0] == "expedite" else promote)(config)
        return ""
    if list(arguments) in (["limits"], ["follow"]):
        follows = arguments[0] == "follow"
        write_start_options(_instance(config), standby=follows or Processes(_instance(config).data).is_standby())
        if not follows:
            return ""
    if list(arguments) in (["sync", "on"], ["sync", "off"]):
        become(OWNER)
        set_synchronous(config, on=arguments[1] == "on")
        return ""
    if list(arguments) not in (["control"], ["control", "wait"], ["follow"], ["kill"], ["way"], ["probe"]):
        raise PghaError("Unknown verb for pgha-agent-hand.", said=" ".join(arguments))
    become(OWNER)
    if arguments[0] == "control":
        return "" if arguments[1:] and not sys.stdin.readline() else json.dumps(control(config))
    {"follow": follow, "kill": kill, "way": terminate_blockers, "probe": probe}[arguments[0]](config)
    return ""


def main() -> int:
    """Run as a program."""
    try:
        sys.stdout.write(run_verb(sys.argv[1:]) + "\n")
    except (PghaError, OSError) as failed:
        sys.stderr.write(one_line(failed) + "\n")
        return NEEDS_RESTART if isinstance(failed, NeedsRestartError) else 1
    return 0
