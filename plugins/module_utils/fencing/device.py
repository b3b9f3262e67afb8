# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns a fence device from the inventory into the parameters and files that its fence agent needs.

A secret never becomes a parameter: parameters are stored in the CIB, and fence agents put them on command lines. The
fence agent gets the path of a script that prints the secret. Those that run ipmitool would still pass the password on
its command line, so they get a wrapper that gives ipmitool a password file. Those that run net-snmp get a placeholder,
and wrappers that replace it with a configuration file.

fence_scsi does not cut power; it removes the node's reservation key from the disk. A node registers its own key when it
joins the cluster (unfencing), so this device must also work on the node that it fences.
"""

from __future__ import annotations

import hashlib
import math
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..common.errors import PghaError

_NAME = re.compile(r"[a-z][a-z0-9-]*(\.[a-z0-9-]+)*")
_KEY = re.compile(r"[a-z][a-z0-9_]*")
# ipmitool reads one line of at most 20 bytes (16 with IPMI 1.5).
IPMI_PASSWORD_BYTES = 20
# These run ipmitool. The fencing role has the same list; a test compares them.
IPMITOOL_AGENTS = frozenset({"fence_ipmilan", "fence_idrac", "fence_ilo3", "fence_ilo4", "fence_ilo5", "fence_imm"})
# Fences a node from its disk with a SCSI persistent reservation.
SCSI_AGENT = "fence_scsi"
# Secrets that fence agents can read from a script, through a parameter that ends in "_script". There are no others.
_FROM_SCRIPT = frozenset({"password", "snmp_priv_passwd"})
SNMP_AGENTS = frozenset(
    f"fence_{name}"
    for name in (
        *("apc_snmp", "cisco_mds", "eaton_snmp", "emerson", "ibmblade", "ifmib", "intelmodular", "ipdu", "lindypdu"),
        "tripplite_snmp",
    )
)
_SNMP_PROGRAMS = ("snmpget", "snmpset", "snmpwalk")
# The name of each secret in snmp.conf.
_SNMP_SECRETS = {"community": "defCommunity", "password": "defAuthPassphrase", "snmp_priv_passwd": "defPrivPassphrase"}
# The fence agent derives the SNMP version and the security level from which secrets it is given.
_PLACEHOLDER = "pgha-placeholder"
# Options that identify the node. If set by hand, two nodes could get the same key, and each would fence itself.
_NODE_OPTIONS = frozenset({"key", "key_value", "nodename", "plug", "port"})
# Agents that report "off" only for a machine that has lost its memory.
_BMCS = IPMITOOL_AGENTS | frozenset(
    f"fence_{name}"
    for name in (
        *("alom", "bladecenter", "cisco_ucs", "drac", "drac5", "hpblade", "ibmblade", "intelmodular", "ipmilanplus"),
        *("ilo", "ilo2", "ilo_mp", "ilo_ssh", "ilo3_ssh", "ilo4_ssh", "ilo5_ssh", "redfish", "rsa", "rsb"),
    )
)
_PDUS = frozenset(
    f"fence_{name}"
    for name in (
        *("apc", "apc_snmp", "cdu", "cyberpower_ssh", "eaton_snmp", "emerson", "eps", "ipdu", "lindypdu", "netio"),
        *("raritan", "raritan_px3", "tripplite_snmp", "wti"),
    )
)
# Only "Halted" is off; a paused or suspended VM is on. The other hypervisor agents report a suspended, saved or
# hibernated VM as off (VMware, libvirt, VirtualBox, Proxmox, the clouds), or one that they cannot find (oVirt).
_HYPERVISORS = frozenset({"fence_xenapi"})
# The default of off_seconds: IPMI and SCSI reservations need no login, all others open a session first.
FAST_OFF_SECONDS, SLOW_OFF_SECONDS, MAX_OFF_SECONDS = 3, 15, 40


@dataclass(frozen=True)
class Device:
    """One fence device as the inventory describes it."""

    name: str
    server: str
    agent: str
    level: int
    options: Mapping[str, str]
    secrets: Mapping[str, str]
    off_seconds: int = FAST_OFF_SECONDS


def device_of(raw: Mapping[str, Any]) -> Device:
    """Parse and validate one device. Messages name the device and never a secret."""
    name = str(raw.get("name", ""))

    def refuse(what: str) -> PghaError:
        return PghaError(f"The fence device '{name}' {what}.", next_step="correct it in the inventory")

    if not _NAME.fullmatch(name):
        raise refuse("needs a name of lower-case letters, digits, hyphens and dots")
    agent, server = str(raw.get("agent", "")), str(raw.get("server", ""))
    if not re.fullmatch(r"fence_[a-z0-9_]+", agent):
        raise refuse(f"names the agent '{agent}', which is not a fence agent")
    if not server:
        raise refuse("does not name the node that it fences (server)")
    options = {str(key): _text(str(key), value) for key, value in (raw.get("options") or {}).items()}
    # Fence agents also accept the old name passwd, which would otherwise end up on ipmitool's command line.
    secrets = {
        "password" if key == "passwd" else str(key): str(value) for key, value in (raw.get("secrets") or {}).items()
    }
    if agent in SNMP_AGENTS and "community" in options:
        secrets.setdefault("community", options.pop("community"))
    for what in _problems(agent, options, secrets):
        raise refuse(what)
    off_seconds = _off_seconds(agent, raw.get("off_seconds"))
    if not 1 <= off_seconds <= MAX_OFF_SECONDS:
        raise refuse(f"has off_seconds {raw['off_seconds']!r}; expected a number from 1 to {MAX_OFF_SECONDS}")
    return Device(name, server, agent, int(raw.get("level", 1)), options, secrets, off_seconds)


def _off_seconds(agent: str, given: Any) -> int:
    """Return whole seconds, rounded up; 0 if the value is not a duration."""
    if given in (None, ""):
        return FAST_OFF_SECONDS if agent in IPMITOOL_AGENTS | {SCSI_AGENT} else SLOW_OFF_SECONDS
    found = re.fullmatch(r"([0-9]{1,9}(?:\.[0-9]+)?) ?s?", str(given).strip())
    return math.ceil(float(found[1])) if found else 0


def _problems(agent: str, options: Mapping[str, str], secrets: Mapping[str, str]) -> Iterator[str]:
    for key in [*options, *secrets]:
        if not _KEY.fullmatch(key):
            yield f"has an invalid option name '{key}'"
    exposed = sorted((_FROM_SCRIPT | {"passwd", "snmp_priv_password"}) & set(options))
    if exposed:
        yield f"has {', '.join(exposed)} as an option, which every user could read; put it under secrets"
    supported = set(_SNMP_SECRETS if agent in SNMP_AGENTS else _FROM_SCRIPT)
    if unread := ", ".join(sorted(set(secrets) - supported)):
        taken = ", ".join(sorted(supported))
        yield f"has {unread} under secrets, but fence agents accept only {taken} there; options are not kept secret"
    if any("\n" in value for value in secrets.values()):
        yield "has a secret of more than one line"
    for key in (key for key, value in options.items() if "\n" in value.strip()):
        yield f"has more than one line in the option {key}"
    if "plug" in options and options.get("port", options["plug"]) != options["plug"]:
        yield "has different values for plug and port, which are two names of one option; the TCP port is ipport"
    if agent == SCSI_AGENT and _NODE_OPTIONS & set(options):
        yield f"has {', '.join(sorted(_NODE_OPTIONS & set(options)))}: omit it, it is derived from the node name"


def _text(key: str, value: Any) -> str:
    if isinstance(value, bool):
        # YAML reads the unquoted actions on and off as booleans.
        if re.fullmatch(r"pcmk_\w+_action", key):
            return "on" if value else "off"
        return "1" if value else "0"
    return str(value)


def devices_of(raw: Sequence[Mapping[str, Any]]) -> list[Device]:
    """Parse all devices; their names must be unique."""
    devices = [device_of(one) for one in raw]
    names = [device.name for device in devices]
    twice = sorted({name for name in names if names.count(name) > 1})
    if twice:
        raise PghaError(f"The fence device {twice[0]} is defined twice.", next_step="correct the inventory")
    return devices


def reservation_key(server: str) -> str:
    """Return a node's reservation key. It never starts with a zero, which fence_scsi would drop."""
    return "a" + hashlib.sha256(server.encode()).hexdigest()[:7]


def off_means_no_power(agent: str) -> bool:
    """Whether "off" from this fence agent proves that the node's memory is gone. False for every unknown agent."""
    return agent in _BMCS | _PDUS | _HYPERVISORS


def _pacemaker_defaults(device: Device) -> dict[str, str]:
    """Return the Pacemaker parameters that a device needs and the inventory does not set."""
    params = {}
    if device.agent != SCSI_AGENT and not off_means_no_power(device.agent):
        # A reboot skips the power-off of a VM that is reported as off. Its power-on would resume a suspended primary.
        params["pcmk_reboot_action"] = "off"
    key = next((key for key in ("plug", "port") if device.options.get(key)), "")
    if key:
        # Pacemaker passes the node's name as plug or port, by version, and the agent takes whichever line comes last.
        if re.fullmatch(r"[\w.,/-]+", device.options[key], re.ASCII) and "pcmk_host_map" not in device.options:
            params["pcmk_host_map"] = f"{device.server}:{device.options[key]}"
        else:
            # Not safe to write into a map. Pacemaker leaves a host argument alone that is configured already.
            params["pcmk_host_argument"] = key
    return {key: value for key, value in params.items() if key not in device.options}


def primitive(device: Device, directory: str, ipmitool_agents: Sequence[str]) -> dict[str, Any]:
    """Return the device as it is configured in the CIB, without secrets."""
    defaults = _pacemaker_defaults(device)
    params = {**device.options, **defaults}
    if device.agent in ipmitool_agents:
        # The fence agent sleeps this long after each of the six commands of a reboot: 12 seconds of write outage at its
        # default of 2. It verifies the power state after each switch anyway.
        params.setdefault("power_wait", "0")
    if device.agent == SCSI_AGENT:
        # fence_scsi can fence and unfence a node, but not reboot it.
        params |= {"key": reservation_key(device.server), "pcmk_reboot_action": "off"}
    for key in device.secrets:
        if device.agent in SNMP_AGENTS:
            params[key] = _PLACEHOLDER
            params |= {f"{program}_path": f"{directory}/{device.name}.{program}" for program in _SNMP_PROGRAMS}
        elif key == "password" and device.agent in ipmitool_agents:
            params["ipmitool_path"] = f"{directory}/{device.name}.ipmitool"
        else:
            params[f"{key}_script"] = f"{directory}/{device.name}.{key}_script"
    return {
        "name": device.name,
        "server": device.server,
        "agent": device.agent,
        "level": device.level,
        "params": params,
        "unfences": device.agent == SCSI_AGENT,
        "off_means_no_power": off_means_no_power(device.agent),
        "off_seconds": device.off_seconds,
        "defaulted": sorted(defaults),
    }


def _snmp_files(device: Device, directory: str) -> Iterator[dict[str, str]]:
    own = f"{directory}/{device.name}.snmp"
    quoted = {key: re.sub(r'["\\]', r"\\\g<0>", value) for key, value in device.secrets.items()}
    yield {"path": own, "mode": "0600", "content": "".join(f'{_SNMP_SECRETS[key]} "{quoted[key]}"\n' for key in quoted)}
    # net-snmp takes only a directory, and fencing must not depend on a disk with room for one.
    yield {"path": f"{directory}/snmp.conf", "mode": "0600", "content": "includeFile /proc/self/fd/3\n"}
    drop = _DROP.format(condition=f'[ "$count" -gt 1 ] && [ "$2" = {_PLACEHOLDER} ]')
    for name in _SNMP_PROGRAMS:
        program = shlex.quote(device.options.get(f"{name}_path", f"/usr/bin/{name}"))
        wrapper = _SNMP.format(drop=drop, directory=directory, program=program, own=own)
        yield {"path": f"{directory}/{device.name}.{name}", "mode": "0700", "content": wrapper}


def files(device: Device, directory: str, ipmitool_agents: Sequence[str], ipmitool: str) -> list[dict[str, str]]:
    """Return path, mode and content of the files that the fence agent needs on a node that may use this device."""
    if device.agent in SNMP_AGENTS and device.secrets:
        return list(_snmp_files(device, directory))
    placed: list[dict[str, str]] = []
    for key, value in device.secrets.items():
        secret = f"{directory}/{device.name}.{key}"
        placed.append({"path": secret, "mode": "0600", "content": f"{value}\n"})
        if key == "password" and device.agent in ipmitool_agents:
            if len(value.encode()) > IPMI_PASSWORD_BYTES:
                raise PghaError(
                    f"The password of the fence device '{device.name}' is longer than the {IPMI_PASSWORD_BYTES} bytes "
                    "that IPMI allows.",
                    next_step="set a shorter password on the BMC",
                )
            program = _IPMITOOL.format(drop=_DROP.format(condition='[ "$1" = "-P" ]'), secret=secret, ipmitool=ipmitool)
            placed.append({"path": f"{directory}/{device.name}.ipmitool", "mode": "0700", "content": program})
        else:
            script = f"#!/bin/sh\nexec cat {secret}\n"
            placed.append({"path": f"{directory}/{device.name}.{key}_script", "mode": "0700", "content": script})
    return placed


_DROP = """count=$#
while [ "$count" -gt 0 ]; do
    if {condition}; then
        shift 2
        count=$((count - 2))
    else
        set -- "$@" "$1"
        shift
        count=$((count - 1))
    fi
done"""
"""Removes from the arguments each option, with its value, that meets the condition."""

_IPMITOOL = """#!/bin/sh
# Managed by pgha.cluster. Wraps ipmitool, because the fence agent would pass the password on the command line,
# where every user can read it. The fence agent has no password and passes an empty one; ipmitool reads the real
# one from a file.
{drop}
exec {ipmitool} -f {secret} "$@"
"""

_SNMP = """#!/bin/sh
# Managed by pgha.cluster. Wraps net-snmp, because the fence agent would pass the secrets on the command line, where
# every user can read them. This drops each option whose value is the placeholder, and supplies a file instead.
{drop}
SNMPCONFPATH=/etc/snmp:{directory} exec {program} "$@" 3<{own}
"""
