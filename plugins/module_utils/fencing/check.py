# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a server can be powered off by another one, judged from what was asked and not from what was configured.

Pure. One server's view is judged by itself; the views are joined by taking the best one, for it needs only one server
that can do it.

This module util is private to the collection.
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

# A fencing action asks and switches about three times as often as a look at the power state.
ACTION_FACTOR = 6


@dataclass(frozen=True)
class Asked:
    """What a device answered to this server.

    :ivar power: ``on`` or ``off``, empty when it did not answer.
    :ivar said: what it said when it did not answer.
    :ivar seconds: how long the answer took.
    :ivar guid: the identity of the machine that the management controller belongs to, empty when it tells none.
    :ivar names: what the device itself calls the plug that it switches, empty when it names none.
    :ivar disk: it is no power switch but a disk: on for a server whose key it has.
    """

    power: str
    said: str
    seconds: float
    guid: str
    names: frozenset[str] = frozenset()
    disk: bool = False


@dataclass(frozen=True)
class Target:
    """The server that is to be powered off, as its cluster sees it.

    :ivar configured: the cluster has the device.
    :ivar online: it is a member of the cluster now.
    :ivar hardware: the identity of its own hardware, empty when nobody has asked it.
    :ivar failed: the last fencing of it failed, and none has succeeded since.
    :ivar tested: the fingerprint of the device by which it was powered off for a test and started anew.
    :ivar others: the other servers of the cluster, with the identity of each one's hardware as far as it is known.
    :ivar forget: how the cluster is told that the cause of a failed fencing is mended.
    :ivar start: how it is told to use the device again, which somebody has switched off; empty when nobody has.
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
class View:
    """One device of a server as it was judged.

    :ivar level: the lowest is tried first; the devices of one level are needed together.
    """

    device: str
    level: int
    verdict: Verdict


def fingerprint(agent: str, params: Mapping[str, str], hardware: str) -> str:
    """Return what a real test was done with; another agent, another parameter or another machine makes it void.

    The device may still be that of the machine which had the server's name before.

    :param hardware: the identity of the machine that was powered off.
    """
    text = json.dumps([agent, sorted((str(key), str(value)) for key, value in params.items()), hardware])
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def addressed(params: Mapping[str, str], server: str) -> dict[str, str]:
    """Return a device's parameters with the plug that the cluster would look up for the server."""
    # As Pacemaker reads it: a comma joins several plugs of one node, and a backslash escapes the next character.
    pairs = re.findall(r"([^\s;,:=]+)[:=]((?:\\.|[^\s;\\])*)", params.get("pcmk_host_map", ""))
    plug = next((plug for name, plug in pairs if name.lower() == server.lower() and plug), "")
    plug = re.sub(r"\\(.)", r"\1", plug).rstrip(",")
    return {**({"plug": plug} if plug and "port" not in params else {}), **params}


def stays_off(params: Mapping[str, str]) -> bool:
    """Whether a node that this device reports as off must not be powered on automatically."""
    return params.get("pcmk_reboot_action") == "off"


def same_hardware(guid: str, hardware: str) -> bool:
    """Compare two identities; management controllers write the same one in three byte orders."""
    try:
        one, other = uuid.UUID(guid), uuid.UUID(hardware)
    except ValueError:
        return False
    return other.bytes in (one.bytes, one.bytes_le, one.bytes[::-1])


def _power(target: Target, asked: Asked) -> Reason:
    if asked.power == "off" and target.online:
        return unsafe(
            "wrong_plug", f"the device says off, yet {target.name} is a member: it is another server's device"
        )
    if asked.power == "on" and not target.online:
        return safe("lost_but_on", f"{target.name} has power and is no member")
    if asked.power == "off" and target.may_be_suspended:
        return safe("off_or_suspended", f"{target.name} is off or suspended; its fence device cannot tell which")
    return safe("power_agrees", f"the power is {asked.power}, as the cluster says")


def _identity(target: Target, asked: Asked, mark: str) -> Reason:
    """Say whose the device is, by the best evidence there is; a name in the inventory is none.

    An identity that no server has proves nothing: some boards tell their controller another one than their system.
    """
    if same_hardware(asked.guid, target.hardware):
        return safe("identity_agrees", f"the device belongs to the hardware of {target.name}")
    for name, hardware in target.others.items():
        if same_hardware(asked.guid, hardware):
            return unsafe("identity_differs", f"the device belongs to the hardware of {name}: another server's")
    if target.name in asked.names:
        return safe("named", f"the device itself names the plug {target.name}")
    if foreign := sorted(asked.names & target.others.keys()):
        return unsafe("named_differently", f"the device itself names the plug {foreign[0]}: another server's")
    if mark and target.tested == mark:
        return safe("tested", f"a real test with this device made {target.name} start anew")
    if asked.guid and not target.hardware:
        return unknown("not_asked", f"{target.name} has not told its hardware's identity yet")
    test = f"fence_check.yml -e pgha_fence_test={target.name} -e pgha_fence_test_unproven=true"
    if asked.guid:
        return unknown(
            "another_identity",
            f"the device says that it belongs to {asked.guid}, and {target.name} is {target.hardware}. Some boards do "
            "that; or its address is that of a machine outside the cluster. Make sure of the address, then a real test "
            f"proves it ({test})",
        )
    return unknown("no_identity", f"the device does not tell whose it is; a real test proves it ({test})")


def _registration(target: Target, asked: Asked) -> Reason:
    """Say what a disk knows of a server: whose the key is needs no other proof, as each server puts its own there."""
    if asked.power == "on":
        return safe("registered", f"the disk has the key of {target.name}, and another server can take it away")
    if target.online:
        return unsafe("not_registered", f"{target.name} is a member and has no key on the disk: it cannot write there")
    return safe("barred", f"the disk has no key of {target.name}, which is no member")


def verdict(target: Target, asked: Asked, properties: Mapping[str, str], mark: str = "", limit: str = "") -> Verdict:
    """Judge one device from one server.

    :param mark: the device's fingerprint.
    :param limit: the device's own time limit (``pcmk_reboot_timeout``), empty when the cluster's counts.
    """
    reasons: list[Reason] = []
    properties = effective(properties)
    if properties.get("stonith-enabled") == "false":
        reasons.append(unsafe("disabled", f"fencing is switched off in the cluster ({name_of('enabled', properties)})"))
    if not target.configured:
        reasons.append(unsafe("not_configured", f"the cluster has no device for {target.name}"))
    if target.start:
        reasons.append(unsafe("switched_off", f"somebody has stopped the device in the cluster, undo: {target.start}"))
    if target.failed:
        # The cluster keeps it until a fencing succeeds; only a person knows that the cause is mended.
        forget = f" (when the cause is mended: {target.forget})" if target.forget else ""
        reasons.append(unsafe("failed", f"the last fencing of {target.name} failed{forget}"))
    if not asked.power:
        reasons.append(unsafe("no_answer", f"the device does not answer: {asked.said}"))
        return judge(reasons)
    reasons += [_registration(target, asked)] if asked.disk else [_power(target, asked), _identity(target, asked, mark)]
    name = "pcmk_reboot_timeout" if limit else name_of("timeout", properties)
    allowed = milliseconds(limit or properties.get("stonith-timeout", "60s"), 60000.0) / 1000
    if asked.seconds * ACTION_FACTOR > allowed:
        reasons.append(
            unsafe("too_slow", f"an answer took {asked.seconds:.1f} s, too slow for a {name} of {allowed:g} s")
        )
    return judge(reasons)


# These would power off another server: no second device and no better view makes up for it.
OF_ANOTHER = frozenset({"wrong_plug", "identity_differs", "named_differently"})
_ORDER = (Value.SAFE, Value.UNKNOWN, Value.UNSAFE)


def combine(views: Sequence[View]) -> Verdict:
    """Judge all devices of one server: a level needs each of its devices, and one good level is enough.

    A spare level that does not work is told and does not spoil the verdict; a device of another server does.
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
            if reason.code in OF_ANOTHER:
                reasons.append(reason)
            elif reason.value is not Value.SAFE:
                reasons.append(safe("spare", f"{view.device}, level {view.level}: {reason.message}"))
    return judge(reasons)


def join(views: Sequence[Verdict]) -> Verdict:
    """Join the views of several servers on one target.

    The best one counts, for one that can do it is enough; but whoever finds another server behind the device is heard.
    """
    if not views:
        return judge([unknown("nobody_asked", "no other server could ask its device")])
    for view in views:
        if any(reason.code in OF_ANOTHER for reason in view.reasons):
            return view
    return min(views, key=lambda one: _ORDER.index(one.value))
