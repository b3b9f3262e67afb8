# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fence devices and the watchdog of an inventory: their validation, and the levels that they form. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...common.errors import PghaError
from ...common.text.ip import address, comparable
from ...fencing.check import addressed
from ...fencing.device import IPMI_PASSWORD_BYTES, IPMITOOL_AGENTS, SCSI_AGENT, device_of
from ...model.inventory import Inventory, Problem, is_number_in
from ...stacks.base import Stack
from ..schema import VARIABLES
from ..variables import with_key_defaults

VERIFIED_METHOD = "onoff"
"""Power off, poll until off, power on. The fence agents warn against the method cycle (``fence_ipmilan --help``)."""


def _device(server: str, where: str, device: Any) -> Iterator[Problem]:
    if not isinstance(device, Mapping):
        yield Problem(where, "each device must be a mapping with name, agent, level, options and secrets")
        return
    device = with_key_defaults("fence_devices", device)
    options, secrets = device["options"], device["secrets"]
    if not isinstance(options, Mapping) or not isinstance(secrets, Mapping):
        yield Problem(where, "options and secrets must be mappings")
        return
    level = device["level"]
    if not is_number_in(level, range(1, 10)):
        yield Problem(where, f"the level {level!r} is not a number from 1 to 9")
        return
    try:
        read = device_of({**device, "server": server})
    except PghaError as refused:
        yield Problem(where, refused.message)
        return
    if options.get("method", VERIFIED_METHOD) != VERIFIED_METHOD:
        yield Problem(
            where,
            f"with the method {options['method']} a node counts as off once its BMC accepts the command, without "
            f"verification; remove it, or set {VERIFIED_METHOD}",
        )
    if read.agent in IPMITOOL_AGENTS:
        if address(options.get("ip")) is None:
            yield Problem(where, f"options.ip of the BMC is {options.get('ip')!r}, which is not an IP address")
        if not read.secrets.get("password"):
            yield Problem(where, "secrets.password is missing or empty")
        elif len(read.secrets["password"].encode()) > IPMI_PASSWORD_BYTES:
            yield Problem(where, f"secrets.password is longer than the {IPMI_PASSWORD_BYTES} bytes that IPMI allows")


def devices(server: Mapping[str, Any]) -> Iterator[Problem]:
    """Check each device of a node separately."""
    where = f"{server.get('name')}: pgha_fence_devices"
    devices = server.get("fence_devices")
    if not isinstance(devices, list):
        yield Problem(where, "must be a list")
        return
    for device in devices:
        yield from _device(str(server.get("name")), where, device)


def _well_formed(server: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    listed = server.get("fence_devices")
    return [device for device in listed if isinstance(device, Mapping)] if isinstance(listed, list) else []


def fence_devices(servers: Sequence[Mapping[str, Any]]) -> Iterator[tuple[str, Mapping[str, Any], Mapping[str, Any]]]:
    """Return the node name, the device and its options for each well-formed device."""
    for server in servers:
        for device in _well_formed(server):
            if isinstance(device.get("options"), Mapping):
                yield str(server.get("name")), device, device["options"]


PLUG_HINT = ". If it controls several machines, as vCenter and Proxmox do, name this node's machine in options.plug"


def shared_devices(servers: Sequence[Mapping[str, Any]]) -> Iterator[Problem]:
    """Check for duplicates: a shared plug powers off the wrong node, and equal names overwrite each other."""
    plugs: dict[tuple[str, str, str], str] = {}
    names: dict[str, str] = {}
    for server, device, options in fence_devices(servers):
        where, name = f"{server}: pgha_fence_devices", str(device.get("name"))
        if name in names:
            yield Problem(where, f"the name {name} is already used by a device of {names[name]}")
        names.setdefault(name, server)
        if not options.get("ip"):
            continue
        named = addressed({str(key): str(value) for key, value in options.items() if value is not None}, server)
        plug = named.get("plug") or named.get("port") or ""
        key = (comparable(options["ip"]), str(options.get("ipport", "")), plug)
        if plugs.setdefault(key, server) != server:
            what = f"{options['ip']}, plug {plug}," if plug else str(options["ip"])
            more = "" if plug else PLUG_HINT
            yield Problem(where, f"{what} is the fence device of {plugs[key]}: it cannot power off {server} too{more}")


def _reserving(server: Mapping[str, Any]) -> tuple[list[dict[str, Any]], list[dict[str, Any]]]:
    """Return a node's SCSI reservation devices, and its other fence devices."""
    devices = [with_key_defaults("fence_devices", one) for one in _well_formed(server)]
    reserving = [one for one in devices if one.get("agent") == SCSI_AGENT]
    return reserving, [one for one in devices if one not in reserving]


def _reservation(server: Mapping[str, Any], device: Mapping[str, Any]) -> Iterator[str]:
    options, disk = device.get("options"), server.get("disk")
    named = options.get("devices") if isinstance(options, Mapping) else None
    if named != disk:
        yield (
            f"{SCSI_AGENT} fences the node from {named!r}, so it could keep writing to {disk!r}; set options.devices "
            "to exactly pgha_disk"
        )
    if any(one["level"] == device["level"] for one in _reserving(server)[1]):
        yield (
            f"{SCSI_AGENT} needs a level of its own: all devices of a level must succeed, so an unreachable "
            "disk would make the other device useless"
        )


def reservations(servers: Sequence[Mapping[str, Any]], shared: bool) -> Iterator[Problem]:
    """Check SCSI reservation fencing. While a reservation is held, a node without a registered key cannot write."""
    database = [server for server in servers if server.get("role") == "database"]
    having = [server for server in database if _reserving(server)[0]]
    for server in having:
        where = f"{server.get('name')}: pgha_fence_devices"
        if not shared:
            yield Problem(where, f"{SCSI_AGENT} is for pgha_storage: shared; here each node has its own disk")
            continue
        for device in _reserving(server)[0]:
            for what in _reservation(server, device):
                yield Problem(where, what)
    without = [server for server in database if server not in having]
    for server in without if having and shared else ():
        yield Problem(
            f"{server.get('name')}: pgha_fence_devices",
            f"has no {SCSI_AGENT}, but {having[0].get('name')} has one, which would lock this node out; add it",
        )


def fence_topology(devices: Sequence[Mapping[str, Any]], watchdog: Sequence[str] = ()) -> list[dict[str, Any]]:
    """Return each node's fence levels, as lists of devices that must all succeed; empty if no node has two devices.

    A single device needs no level. But once one node has levels, all need them, because Pacemaker then uses only the
    topology.

    :param watchdog: the nodes whose last level is their watchdog.
    """
    servers: dict[str, dict[int, list[str]]] = {}
    for one in devices:
        servers.setdefault(one["server"], {}).setdefault(int(one["level"]), []).append(one["name"])
    for server in watchdog:
        levels = servers.setdefault(server, {})
        levels[max(levels, default=0) + 1] = ["watchdog"]
    if len(devices) == len(servers) and not watchdog:
        return []
    return [
        {"server": server, "levels": [sorted(levels[number]) for number in sorted(levels)]}
        for server, levels in sorted(servers.items())
    ]


WATCHDOG = "pgha_watchdog"
WATCHDOG_KEYS = tuple(VARIABLES["watchdog"].keys)
WATCHDOG_SECONDS = range(5, 601)
FREEZES = "a watchdog that freezes with its virtual machine lets the old primary resume after the failover"


def _watchdog_values(watchdog: Mapping[str, Any]) -> Iterator[Problem]:
    for key in sorted(map(str, watchdog.keys() - WATCHDOG_KEYS)):
        yield Problem(f"{WATCHDOG}.{key}", f"is unknown; valid keys are {', '.join(WATCHDOG_KEYS)}")
    if not re.fullmatch(r"/dev/watchdog[0-9]*", str(watchdog["device"])):
        yield Problem(f"{WATCHDOG}.device", f"{watchdog['device']!r} is not a watchdog device such as /dev/watchdog0")
    if not isinstance(module := watchdog["module"], str) or not re.fullmatch(r"(\w[\w-]*)?", module, re.ASCII):
        yield Problem(f"{WATCHDOG}.module", f"{module!r} is not a kernel module such as iTCO_wdt or softdog")
    seconds = watchdog.get("timeout_seconds", WATCHDOG_SECONDS[0])
    if not is_number_in(seconds, WATCHDOG_SECONDS):
        lowest, highest = WATCHDOG_SECONDS[0], WATCHDOG_SECONDS[-1]
        yield Problem(f"{WATCHDOG}.timeout_seconds", f"{seconds!r} is not a number from {lowest} to {highest}")


def watchdog_problems(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    """Check that watchdog fencing, if it is on, can keep the guarantees of docs/adr/S1-promotion-needs-proof.md."""
    watchdog = inventory.values["watchdog"]
    if not isinstance(watchdog, Mapping):
        yield Problem(WATCHDOG, f"{watchdog!r} is neither true, false, nor a mapping with {', '.join(WATCHDOG_KEYS)}")
        return
    if not watchdog:
        return
    yield from _watchdog_values(watchdog)
    if not stack.capabilities.corosync:
        advice = "add a second fence level, such as a switched PDU, or set pgha_replication_mode: strict"
        if stack.capabilities.lease:
            advice = "the primary's lease replaces fencing"
        yield Problem(WATCHDOG, f"needs Pacemaker; on the stack {stack.name}, {advice}")
        return
    if len(inventory.nodes) < 3 and not inventory.witnesses:
        yield Problem(
            WATCHDOG, "needs a witness: without one, both nodes keep quorum in a partition, and neither resets"
        )
    if inventory.values["replication_mode"] == "async":
        yield Problem(WATCHDOG, f"is refused in async mode: {FREEZES}, and it would acknowledge commits that are lost")
    if stack.inventory_rules.has_shared_disk(inventory):
        yield Problem(WATCHDOG, f"is refused on a shared disk: {FREEZES}, and it would corrupt the file system")
