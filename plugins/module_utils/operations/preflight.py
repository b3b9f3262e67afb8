# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges what ``preflight.yml`` has found: every obstacle to a deploy, and what could not be checked. Pure."""

from __future__ import annotations

import re
import shlex
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..common.calls import Result, reads
from ..common.system.platform_facts import FAMILY, PYTHON, TESTED
from ..common.verdict import Reason, Value, safe, unsafe
from ..model.ports import Port
from ..storage.drbd import exposure

CLOCK_SECONDS = 2.0
MIN_FREE_BYTES = 2 * 2**30
"""The packages, or an empty database with its WAL at the default settings."""
_OURS = re.compile(r"pgha-|corosync|pacemaker|patroni|postgres|postmaster|prometheus-.*-exporter")
"""The services and programs that a deploy installs or takes over."""


@dataclass(frozen=True)
class FenceAnswer:
    """What a fence device has reported. Without its agent, there is neither ``power`` nor ``error``."""

    name: str
    server: str
    agent: str
    power: str = ""
    error: str = ""


@dataclass(frozen=True)
class Probes:
    """The result of ``stacks.probes.probe``. The times are those of the host's clock."""

    started: float
    ended: float
    root: bool = True
    systemd: bool = True
    missing_addresses: Sequence[str] = ()
    listeners: Mapping[str, str] = field(default_factory=dict)
    blocked: Sequence[Port] = ()
    taken_vips: Sequence[str] = ()
    own_vips: Sequence[str] = ()
    free_bytes: Mapping[str, int] = field(default_factory=dict)
    closed_parents: Mapping[str, str] = field(default_factory=dict)
    missing_locales: Sequence[str] = ()
    unknown_locales: Sequence[str] = ()
    fencing: Sequence[FenceAnswer] = ()
    drbd: Sequence[str] = ()


@dataclass(frozen=True)
class Host:
    """One host.

    :ivar error: why it could not be inspected.
    :ivar platform: such as ``Debian 12``.
    :ivar problems: those of its variables.
    """

    name: str
    node: bool = False
    error: str = ""
    family: str = FAMILY
    platform: str = ""
    architecture: str = ""
    python: tuple[int, ...] = PYTHON
    problems: Sequence[str] = ()
    probes: Probes | None = None


def _platform(host: Host) -> Iterator[Reason]:
    if host.family != FAMILY:
        yield unsafe("platform", f"{host.name} runs {host.platform}; install {' or '.join(TESTED)}.")
    elif host.platform not in TESTED:
        yield safe(
            "platform",
            f"{host.name} runs {host.platform}, which no test of pgha.cluster covers; self_test.yml tests it.",
        )
    if host.python < PYTHON:
        version = ".".join(map(str, host.python))
        yield unsafe("python", f"{host.name} has Python {version} and needs 3.11; its other checks need that too.")
    yield from (unsafe("variables", f"{host.name}: {problem}") for problem in host.problems)


def _system(name: str, found: Probes, window: tuple[float, float]) -> Iterator[Reason]:
    if not found.root:
        yield unsafe("root", f"The tasks do not run as root on {name}; set ansible_become: true.")
    if not found.systemd:
        yield unsafe("systemd", f"{name} does not run systemd.")
    # The probes ran at some time within the window, so this is the least that the clock can be off.
    offset = max(window[0] - found.started, found.ended - window[1])
    if offset > CLOCK_SECONDS:
        yield unsafe(
            "clock", f"The clock of {name} differs from the controller's by at least {offset:.0f} s; set up NTP."
        )
    for directory, free in found.free_bytes.items():
        if free < MIN_FREE_BYTES:
            yield unsafe("space", f"{name} has {free >> 20} MB free for {directory}, and needs {MIN_FREE_BYTES >> 20}.")
    for directory, parent in found.closed_parents.items():
        yield unsafe(
            "permissions",
            f"On {name}, postgres cannot enter {parent}, and so cannot reach {directory}; choose another place, or run "
            f"chmod a+x {shlex.quote(parent)}.",
        )
    for locale in found.missing_locales:
        yield unsafe(
            "locale", f"{name} lacks postgresql_locale, {locale}; add it to /etc/locale.gen and run locale-gen."
        )
    for locale in found.unknown_locales:
        yield unsafe("locale", f"{name} cannot generate the locale {locale}; see /usr/share/i18n/SUPPORTED.")


def _network(name: str, found: Probes, ports: Sequence[Port], reached: set[str]) -> Iterator[Reason]:
    for address in found.missing_addresses:
        yield unsafe("address", f"{name} does not have the address {address}; correct pgha_addresses.")
    for port in (port for port in ports if port.host == name):
        owner = found.listeners.get(f"{port.number}/{port.protocol}", "")
        activated = port.service == "pgha-control" and owner == "systemd"
        if owner and not _OURS.match(owner) and not activated:
            yield unsafe(
                "port", f"On {name}, {owner} uses {port.protocol} port {port.number}, which {port.service} needs."
            )
    for port in (port for port in found.blocked if port.host in reached):
        where = f"{port.host} ({port.address}) on tcp port {port.number}, for {port.service}"
        yield unsafe("firewall", f"{name} cannot reach {where}; open it in the firewall.")


def _fencing(name: str, found: Probes, reached: set[str]) -> Iterator[Reason]:
    for device in found.fencing:
        if device.error:
            yield unsafe("fencing", f"{name} gets no answer from the fence device {device.name}: {device.error}")
        elif not device.power:
            later = "run fence_check.yml after the deploy"
            yield safe(
                "fencing", f"{device.name} was not queried: {device.agent} is not set up on {name} yet; {later}."
            )
        elif device.power == "off" and device.server in reached:
            yield unsafe(
                "fencing", f"{device.name} reports off while {device.server} runs, so it is another machine's."
            )


def findings(
    hosts: Sequence[Host], ports: Sequence[Port], window: tuple[float, float], drbd_exposed_on: Sequence[str] = ()
) -> Iterator[Reason]:
    """Yield each obstacle as unsafe, and each remark as safe.

    :param window: the controller's time before and after the probes.
    :param drbd_exposed_on: the clients' subnets, if DRBD would use them.
    """
    reached = {host.name for host in hosts if host.platform}
    probed = {host.name: host.probes for host in hosts if host.probes}
    for host in hosts:
        if host.error:
            yield unsafe("unreachable", f"{host.name} cannot be inspected: {host.error}")
        if host.platform:
            yield from _platform(host)
        if host.probes:
            yield from _system(host.name, host.probes, window)
            yield from _network(host.name, host.probes, ports, reached)
            yield from _fencing(host.name, host.probes, reached)
    kinds = {host.name: f"{host.platform} ({host.architecture})" for host in hosts if host.node and host.platform}
    if len(set(kinds.values())) > 1:
        listing = ", ".join(f"{kind} on {name}" for name, kind in kinds.items())
        yield unsafe("platform", f"The nodes need the same OS version and architecture, but there is {listing}.")
    if exposure.is_new(drbd_exposed_on, (address for found in probed.values() for address in found.drbd)):
        yield unsafe("unencrypted_drbd", f"{exposure.DANGER} Next: {exposure.WAY_OUT}.")
    own = {vip for found in probed.values() for vip in found.own_vips}
    for vip in sorted({vip for found in probed.values() for vip in found.taken_vips} - own):
        yield unsafe("vip", f"Another machine answers on the VIP {vip}; choose an unused address.")


def _read_host(name: str, variables: Mapping[str, Any], *, node: bool) -> Host:
    """Convert what preflight.yml has registered on a host."""
    gathered, probed = variables.get("__pgha_gathered") or {}, variables.get("__pgha_probes") or {}
    lost = next((result["msg"] for result in (gathered, probed) if result.get("unreachable")), "")
    facts = {key.removeprefix("ansible_"): value for key, value in gathered.get("ansible_facts", {}).items()}
    if found := probed.get("host"):
        blocked, fencing = [Port(**port) for port in found["blocked"]], [FenceAnswer(**row) for row in found["fencing"]]
        found = Probes(**{**found, "blocked": blocked, "fencing": fencing})
    return Host(
        name,
        node=node,
        error=" ".join(str(lost or variables.get("__pgha_error") or "").split()),
        family=facts.get("os_family", ""),
        platform=f"{facts['distribution']} {facts['distribution_major_version']}" if "distribution" in facts else "",
        architecture=facts.get("architecture", ""),
        python=tuple(facts.get("python", {}).get("version_info", PYTHON)[:2]),
        problems=variables.get("__pgha_problems") or (),
        probes=found or None,
    )


@reads
def report(
    hostvars: Any, names: list[str], nodes: list[str], ports: list[Port], drbd_exposed_on: Sequence[str] = ()
) -> Result:
    """Return the obstacles on these hosts. It does not fail, so that the playbook can print them all."""
    hosts = [_read_host(name, hostvars[name], node=name in nodes) for name in names]
    since = min(map(float, filter(None, (hostvars[name].get("__pgha_probed_at") for name in names))), default=0.0)
    found = list(findings(hosts, ports, (since, time.time()), drbd_exposed_on))
    obstacles = [reason for reason in found if reason.value is not Value.SAFE]
    lines = [f"Obstacle: {reason.message}" for reason in obstacles]
    lines += [f"Note: {reason.message}" for reason in found if reason.value is Value.SAFE]
    lines += [] if obstacles else [f"No obstacle on {', '.join(host.name for host in hosts)}."]
    return {"obstacles": [reason.code for reason in obstacles], "lines": lines}
