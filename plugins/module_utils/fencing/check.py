# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a node can be fenced, from what its fence devices report and not from the configuration alone.

Pure. Each node's results are evaluated separately; the status takes the best, because one node is enough to fence.
"""

from __future__ import annotations

import hashlib
import json
import re
import uuid
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ..common.verdict import Reason, Value, Verdict, judge, safe, unknown, unsafe
from .properties import effective, milliseconds, name_of

# A fencing action sends about three times as many requests as a status query.
ACTION_FACTOR = 6


@dataclass(frozen=True)
class DeviceStatus:
    """A fence device's response to a status query from this node.

    :ivar power: ``on`` or ``off``; empty if it did not respond.
    :ivar said: the fence agent's error message if it did not respond.
    :ivar seconds: how long the query took.
    :ivar guid: the system GUID that the BMC reports; empty if it reports none.
    :ivar names: the device's own names for the plug; empty if it has none.
    :ivar disk: the device is a shared disk, where ``on`` means that the node's key is registered.
    """

    power: str
    said: str
    seconds: float
    guid: str
    names: frozenset[str] = frozenset()
    disk: bool = False


@dataclass(frozen=True)
class Target:
    """The node to be fenced, as the cluster reports it.

    :ivar configured: the fence device is configured in the cluster.
    :ivar online: the node is a cluster member.
    :ivar hardware: its hardware UUID; empty if not known.
    :ivar failed: its last fencing failed, and none has succeeded since.
    :ivar tested: the fingerprint of the device that passed a real fence test.
    :ivar others: the other nodes, with their hardware UUIDs where known.
    :ivar forget: the command that clears a failed fencing once its cause is fixed.
    :ivar start: the command that re-enables a device that the operator stopped; empty if it is not stopped.
    :ivar may_be_suspended: its device reports a suspended machine as off.
    """

    name: str
    configured: bool
    online: bool
    hardware: str
    failed: bool
    tested: str = ""
    others: Mapping[str, str] = field(default_factory=dict)
    forget: str = ""
    start: str = ""
    may_be_suspended: bool = False


@dataclass(frozen=True)
class DeviceVerdict:
    """The verdict on one fence device of a node.

    :ivar level: the lowest level is tried first; all devices of a level must succeed.
    """

    device: str
    level: int
    verdict: Verdict


def fingerprint(agent: str, params: Mapping[str, str], hardware: str) -> str:
    """Return a hash of what a fence test covered; another fence agent, parameter or machine invalidates the test.

    The device may still belong to a machine that had the node's name before.

    :param hardware: the hardware UUID of the machine that was powered off.
    """
    text = json.dumps([agent, sorted((str(key), str(value)) for key, value in params.items()), hardware])
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def addressed(params: Mapping[str, str], server: str) -> dict[str, str]:
    """Return a device's parameters with the plug that Pacemaker would look up for the node."""
    # As Pacemaker reads it: a comma joins several plugs of one node, and a backslash escapes the next character.
    pairs = re.findall(r"([^\s;,:=]+)[:=]((?:\\.|[^\s;\\])*)", params.get("pcmk_host_map", ""))
    plug = next((plug for name, plug in pairs if name.lower() == server.lower() and plug), "")
    plug = re.sub(r"\\(.)", r"\1", plug).rstrip(",")
    return {**({"plug": plug} if plug and "port" not in params else {}), **params}


def stays_off(params: Mapping[str, str]) -> bool:
    """Whether a node that this device reports as off must not be powered on automatically."""
    return params.get("pcmk_reboot_action") == "off"


def same_hardware(guid: str, hardware: str) -> bool:
    """Compare two UUIDs; BMCs report the same one in three byte orders."""
    try:
        one, other = uuid.UUID(guid), uuid.UUID(hardware)
    except ValueError:
        return False
    return other.bytes in (one.bytes, one.bytes_le, one.bytes[::-1])


def _power(target: Target, status: DeviceStatus) -> Reason:
    if status.power == "off" and target.online:
        # The cluster notices a power cut only after some seconds.
        cause = f"unless {target.name} has just lost power, the device controls another machine"
        return unsafe("wrong_plug", f"the device reports off, but {target.name} is online: {cause}")
    if status.power == "on" and not target.online:
        return safe("lost_but_on", f"{target.name} is powered on but is not a cluster member")
    if status.power == "off" and target.may_be_suspended:
        return safe("off_or_suspended", f"{target.name} is off or suspended; its fence device cannot tell which")
    return safe("power_agrees", f"the power is {status.power}, which matches the cluster's view")


def _identity(target: Target, status: DeviceStatus, mark: str) -> Reason:
    """Determine which node the device controls, by the best evidence available. The inventory is not evidence.

    An unknown GUID proves nothing: on some boards the BMC and the system report different UUIDs.
    """
    if same_hardware(status.guid, target.hardware):
        return safe("identity_agrees", f"the device belongs to the hardware of {target.name}")
    for name, hardware in target.others.items():
        if same_hardware(status.guid, hardware):
            return unsafe("identity_differs", f"the device belongs to the hardware of another node, {name}")
    if target.name in status.names:
        return safe("named", f"the device names the plug {target.name}")
    if foreign := sorted(status.names & target.others.keys()):
        return unsafe("named_differently", f"the device names the plug {foreign[0]}, which is another node")
    if mark and target.tested == mark:
        return safe("tested", f"a fence test with this device rebooted {target.name}")
    if status.guid and not target.hardware:
        return unknown("not_asked", f"the hardware UUID of {target.name} is not known yet")
    test = f"fence_check.yml -e pgha_fence_test={target.name} -e pgha_fence_test_unproven=true"
    if status.guid:
        return unknown(
            "another_identity",
            f"the device reports the system GUID {status.guid}, but {target.name} has {target.hardware}. Either the "
            "board reports two UUIDs, or the address belongs to a machine outside the cluster. Check the address, then "
            f"verify the device with a fence test ({test})",
        )
    return unknown("no_identity", f"the device does not report which machine it controls; run a fence test ({test})")


def _registration(target: Target, status: DeviceStatus) -> Reason:
    """Check a node's reservation key. Its identity needs no further proof, because each node registers its own."""
    if status.power == "on":
        return safe("registered", f"the reservation key of {target.name} is registered, and another node can remove it")
    if target.online:
        return unsafe("not_registered", f"{target.name} is online but cannot write: it has no key on the disk")
    return safe("barred", f"{target.name} is offline and has no key on the disk")


def verdict(
    target: Target, status: DeviceStatus, properties: Mapping[str, str], mark: str = "", limit: str = ""
) -> Verdict:
    """Evaluate one fence device as seen from one node.

    :param mark: the device's fingerprint.
    :param limit: the device's own timeout (``pcmk_reboot_timeout``); empty if the cluster's applies.
    """
    reasons: list[Reason] = []
    properties = effective(properties)
    if properties.get("stonith-enabled") == "false":
        reasons.append(unsafe("disabled", f"fencing is disabled in the cluster ({name_of('enabled', properties)})"))
    if not target.configured:
        reasons.append(unsafe("not_configured", f"the cluster has no fence device for {target.name}"))
    if target.start:
        reasons.append(unsafe("switched_off", f"the device is stopped in the cluster, start it with: {target.start}"))
    if target.failed:
        # The failure stays on record until a fencing succeeds; only the operator knows that the cause is fixed.
        forget = f" (after fixing the cause: {target.forget})" if target.forget else ""
        reasons.append(unsafe("failed", f"the last fencing of {target.name} failed{forget}"))
    if not status.power:
        reasons.append(unsafe("no_answer", f"the device does not answer: {status.said}"))
        return judge(reasons)
    reasons += (
        [_registration(target, status)] if status.disk else [_power(target, status), _identity(target, status, mark)]
    )
    name = "pcmk_reboot_timeout" if limit else name_of("timeout", properties)
    allowed = milliseconds(limit or properties.get("stonith-timeout", "60s"), 60000.0) / 1000
    if status.seconds * ACTION_FACTOR > allowed:
        reasons.append(
            unsafe("too_slow", f"a status query took {status.seconds:.1f} s, too slow for a {name} of {allowed:g} s")
        )
    return judge(reasons)


# Such a device would power off the wrong node: no second device or better verdict compensates for that.
WRONG_TARGET_CODES = frozenset({"wrong_plug", "identity_differs", "named_differently"})
_ORDER = (Value.SAFE, Value.UNKNOWN, Value.UNSAFE)


def combine(views: Sequence[DeviceVerdict]) -> Verdict:
    """Evaluate all fence devices of a node: a level needs all of its devices, and one working level is enough.

    A broken fallback level is reported without changing the verdict; a device that controls another node changes it.
    """
    if not views:
        return judge([])
    levels = sorted({view.level for view in views})
    by_level = {
        level: judge([reason for view in views if view.level == level for reason in view.verdict.reasons])
        for level in levels
    }
    best = min(levels, key=lambda level: _ORDER.index(by_level[level].value))
    reasons = list(by_level[best].reasons)
    for view in views:
        for reason in view.verdict.reasons if view.level != best else ():
            if reason.code in WRONG_TARGET_CODES:
                reasons.append(reason)
            elif reason.value is not Value.SAFE:
                reasons.append(safe("spare", f"{view.device}, level {view.level}: {reason.message}"))
    return judge(reasons)
