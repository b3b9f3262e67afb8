# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's hand: the few things on a server that its own user may not do, each a fixed word.

Reached through sudo, as root, with nothing but the word (``pgha-agent-hand``, role ``failover_agent``). What it works
on is read from root's files and never from its caller. Whatever concerns PostgreSQL is done as PostgreSQL's user.

- ``control``: what the data directory of a stopped server says, as JSON.
- ``follow``: make a stopped server follow the other one when it is started.
- ``kill``: end every process that works in the data directory.
- ``way``: end the readers that a promotion would have to wait for.
- ``expedite``: see to it that no client holds up the shutdown of a switchover, which is about to begin.
- ``sync on``, ``sync off``: set or reset ``synchronous_standby_names`` where ``ALTER SYSTEM`` is disabled.
- ``fence off``, ``fence on``, ``fence status``: the other server's power. ``off`` ends well only when every device of a
  level says that the power is off. ``on`` refuses a machine that may be suspended.
- ``fence ask``: whether all these devices answer. Changes nothing.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import json
import os
import pwd
import random
import shutil
import signal
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...common.runner import Runner, run
from ...common.wait import wait_until
from ...fencing import gateway as fencing
from ...fencing.check import addressed
from ...fencing.race import OFF_FACTOR
from ...postgres import auto_conf, pgdata, shutdown
from ...postgres.gateway import Session
from ...postgres.model import State
from ...postgres.pgdata_swap import mark_standby
from ...postgres.switchover import WAY, senders

CONFIG, DEVICES = Path("/etc/pgha/agent.json"), Path("/etc/pgha/fence.json")
MARKERS = Path("/run")
"""Holds a file for each fence device that has stopped a running VM, until that VM is powered on."""
OWNER = "postgres"
IN_ORDER = frozenset({State.PRIMARY_STOPPED, State.STANDBY_STOPPED})
SWITCH_SECONDS = 40.0
"""For one device: an agent switches, and asks until the power is as it should be."""
OFF_SECONDS = 10.0
"""For a device that has said yes, to say off as well."""
ASK_SECONDS = 2.0
"""For a device to tell the power, while clients wait. One that has lost its own does not answer."""
ASK_CALMLY_SECONDS = 10.0
"""The same while nobody waits."""
MERCY_SECONDS = 2.0
END_SECONDS = 10.0
ARCHIVER_SECONDS = 1.5
"""For the archiver in a switchover: the other server is promoted only when nothing of PostgreSQL runs here."""
BEGIN_SECONDS = 30.0
"""From the checkpoint of a switchover to its shutdown."""


def follow(config: Mapping[str, Any]) -> None:
    """Make the data directory a standby's. A server that runs is left alone."""
    data = Path(config["data_directory"])
    if pgdata.served(data):
        raise PghaError("PostgreSQL runs; it is not made a standby.", said=str(data))
    if not pgdata.has_data(data):
        raise PghaError("There is no data that could follow.", said=str(data), next_step="run rebuild_standby.yml")
    if pgdata.half_rewound(data) or (pgdata.in_service(data) and not pgdata.record(data).get("in_place", True)):
        raise PghaError("A rebuild of the data was cut off.", said=str(data), next_step="run rebuild_standby.yml")
    wanted = {
        "primary_conninfo": str(config["conninfo"]),
        "primary_slot_name": str(config["slot"]),
        # A server that is promoted later must not wait for a standby that it does not have.
        "synchronous_standby_names": "",
        "recovery_target_timeline": "latest",
    }
    auto_conf.replace(data, auto_conf.following(auto_conf.read(data), wanted))
    (data / "recovery.signal").unlink(missing_ok=True)
    _drop_slot(data / "pg_replslot" / str(config["peer_slot"]))
    mark_standby(data)


def _drop_slot(slot: Path) -> None:
    """Nobody streams from a standby: the slot would hold WAL until it is invalid, and be there when it is needed anew.

    By the way in which PostgreSQL does it: what has this name when it starts is the rest of a slot that was dropped.
    """
    leaving = slot.with_name(f"{slot.name}.tmp")
    if slot.exists():
        shutil.rmtree(leaving, ignore_errors=True)
        slot.rename(leaving)
    shutil.rmtree(leaving, ignore_errors=True)


def control(config: Mapping[str, Any], runner: Runner = run) -> dict[str, Any]:
    """Tell what a stopped server is."""
    data = Path(config["data_directory"])
    found = None
    if not (running := pgdata.served(data)):
        found = pgdata.control(data, Path(config["bin_directory"]), runner)
    return {
        "running": running,
        "state": found.state.value if found else "",
        "clean": found is not None and found.state in IN_ORDER,
        "timeline": found.timeline if found else 0,
        "checkpoint": found.checkpoint_lsn.value if found else 0,
    }


def kill(config: Mapping[str, Any]) -> None:
    """End what works in the data directory: asked to at first, for a moment."""
    data = Path(config["data_directory"])
    for number, seconds in ((signal.SIGQUIT, MERCY_SECONDS), (signal.SIGKILL, END_SECONDS)):
        for pid in pgdata.processes(data):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
        with contextlib.suppress(PghaError):
            wait_until(lambda: not pgdata.processes(data), time.monotonic() + seconds, "it has ended", 0.02)
            return
    raise PghaError("Processes of PostgreSQL cannot be ended.", said=str(pgdata.processes(data)))


def way(config: Mapping[str, Any]) -> None:
    """End the readers that keep a standby from becoming a primary. The agent's own role may end no superuser's."""
    place = {"host": config["socket_directory"], "port": config["port"], "user": OWNER}
    with contextlib.closing(Session(**place, application_name="pgha-agent-hand")) as session:
        session.ask(WAY)


def expedite(config: Mapping[str, Any], runner: Runner = run) -> None:
    """Start what attends to the coming shutdown, as PostgreSQL's user.

    In a unit of its own: it may run archive_command, which must not see the agent's private /tmp.
    """
    place = {"host": config["socket_directory"], "port": config["port"], "user": OWNER, "owner": OWNER}
    with contextlib.closing(Session(**place, application_name="pgha-agent-hand")) as session:
        spared, first = senders(session, str(config["peer"]))
    if not spared:
        return
    call = ["systemd-run", "--quiet", "--collect", f"--uid={OWNER}", "--property=SyslogIdentifier=pgha-shutdown"]
    call += [sys.executable, "-IS", shutdown.__file__, str(config["data_directory"]), "--archive-rest"]
    call += [f"--archiver-seconds={ARCHIVER_SECONDS}", f"--begins-within={BEGIN_SECONDS}"]
    done = runner([*call, "--spare", *map(str, spared), "--first", *map(str, first)], timeout=END_SECONDS)
    if done.rc != 0:
        raise PghaError("systemd-run failed.", ran=call, said=done.stderr)


def set_synchronous(config: Mapping[str, Any], *, on: bool) -> None:
    """Write what ALTER SYSTEM would. Only with allow_alter_system off, where PostgreSQL does not write this file."""
    data, name = Path(config["data_directory"]), "synchronous_standby_names"
    line = f"{name} = '\"{config['peer']}\"'\n" if on else ""
    auto_conf.replace(data, auto_conf.without(auto_conf.read(data), lambda found: found == name) + line)


@dataclass(frozen=True)
class Plug:
    """One fence device, as the role ``fencing`` describes it."""

    name: str
    agent: str
    level: int
    params: Mapping[str, str]
    off_seconds: float = 0.0

    @property
    def ask_seconds(self) -> float:
        """How long a status request may take while clients wait."""
        return max(ASK_SECONDS, self.off_seconds / OFF_FACTOR)


def plugs_of(raw: Sequence[Mapping[str, Any]], server: str) -> list[list[Plug]]:
    """Return a server's devices level by level, in the order in which they are tried."""
    plugs = [
        Plug(
            str(one["name"]),
            str(one["agent"]),
            int(one["level"]),
            addressed(one["params"], server),
            float(one.get("off_seconds", 0)),
        )
        for one in raw
        if one["server"] == server
    ]
    return [[plug for plug in plugs if plug.level == level] for level in sorted({plug.level for plug in plugs})]


def fence(
    levels: Sequence[Sequence[Plug]], word: str, runner: Runner = run, pause: Callable[[float], None] = time.sleep
) -> None:
    """Switch a server's power, with the first level that does it.

    :raises PghaError: no level did it; with what each device said.
    """
    said = [] if levels else ["there is no device"]
    for level in levels:
        complaints = [complaint for plug in level if (complaint := _switched(plug, word, runner, pause))]
        if not complaints:
            return
        said += complaints
    raise PghaError(f"No fence device did it ({word}).", said="; ".join(said))


def _switched(plug: Plug, word: str, runner: Runner, pause: Callable[[float], None]) -> str:
    """Return a device's complaint."""
    try:
        marker = MARKERS / f"pgha-powered-off.{plug.name}"
        complaint = fencing.switch_without_resuming(
            plug.agent, plug.params, word, runner, SWITCH_SECONDS, marker=marker
        )
        if complaint:
            return f"{plug.name}: {complaint}"
        if word == "on":
            return ""
        deadline = time.monotonic() + OFF_SECONDS
        # That it said yes proves nothing; what it says of the power does.
        while (power := fencing.power(plug.agent, plug.params, runner)) != "off":
            if time.monotonic() >= deadline:
                return f"{plug.name}: the power is {power or 'unknown'}"
            pause(0.2)
    except PghaError as silent:
        return f"{plug.name}: {silent.message}"
    return ""


def must_be_off(levels: Sequence[Sequence[Plug]], runner: Runner = run) -> None:
    """See that a server's power is off, by the first level that knows.

    The next one is asked only where this one does not answer: its outlet may be another server's, or one of two.

    :raises PghaError: it is on, or nobody knows.
    """
    for level in levels:
        said = {_power(plug, runner, plug.ask_seconds) for plug in level}
        if said == {"off"}:
            return
        if "on" in said:
            break
    raise PghaError("No fence device says that the power is off.")


def must_answer(
    levels: Sequence[Sequence[Plug]], runner: Runner = run, pause: Callable[[float], None] = time.sleep
) -> None:
    """See that every device tells the power, also a spare one: a fault here shows itself before a device is needed.

    :raises PghaError: one does not; with its name.
    """
    silent = [plug for level in levels for plug in level if not _power(plug, runner, ASK_CALMLY_SECONDS)]
    if silent:
        # Some take one caller at a time, and the other server's agent asks once a minute, too.
        pause(random.uniform(1, 3))
        silent = [plug for plug in silent if not _power(plug, runner, ASK_CALMLY_SECONDS)]
    if silent:
        raise PghaError(f"No answer from {', '.join(plug.name for plug in silent)}.")


def _power(plug: Plug, runner: Runner, seconds: float) -> str:
    with contextlib.suppress(PghaError):
        return fencing.power(plug.agent, plug.params, runner, seconds)
    return ""


def become(user: str) -> None:
    """Be another user from now on, for good."""
    entry = pwd.getpwnam(user)
    os.setgroups(os.getgrouplist(user, entry.pw_gid))
    os.setgid(entry.pw_gid)
    os.setuid(entry.pw_uid)
    os.environ["HOME"] = entry.pw_dir
    os.chdir("/")


def _read(path: Path) -> Any:
    try:
        return json.loads(path.read_text(encoding="utf-8"))
    except (OSError, ValueError) as wrong:
        raise PghaError(f"{path} cannot be read: {wrong}.", next_step="run the deploy playbook") from wrong


def work(words: Sequence[str]) -> str:
    """Do what a word says; return what to print."""
    config = _read(CONFIG)
    if len(words) == 2 and words[0] == "fence" and words[1] in ("off", "on", "status", "ask"):
        levels = plugs_of(_read(DEVICES), str(config["peer"]))
        if words[1] == "status":
            must_be_off(levels)
        elif words[1] == "ask":
            must_answer(levels)
        else:
            fence(levels, words[1])
        return ""
    if list(words) == ["expedite"]:
        expedite(config)
        return ""
    if list(words) in (["sync", "on"], ["sync", "off"]):
        become(OWNER)
        set_synchronous(config, on=words[1] == "on")
        return ""
    if list(words) not in (["control"], ["follow"], ["kill"], ["way"]):
        raise PghaError("The hand does not know that word.", said=" ".join(words))
    become(OWNER)
    if words[0] == "control":
        return json.dumps(control(config))
    {"follow": follow, "kill": kill, "way": way}[words[0]](config)
    return ""


def main() -> int:
    """Run as a program."""
    try:
        sys.stdout.write(work(sys.argv[1:]) + "\n")
    except (PghaError, OSError) as failed:
        said = getattr(failed, "said", None)
        sys.stderr.write(f"{failed} {said or ''}".strip() + "\n")
        return 1
    return 0
