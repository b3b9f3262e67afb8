# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From the state that a resource is in to the one that is wanted: which steps, and what must be true before the first.

Pure. Whatever wipes or promotes asks for its own verdict here, whatever a playbook has found before.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ...common.errors import PghaError
from ...common.verdict import Verdict
from .model import Disk, Generations, Resource, Role
from .plan import discard, promotion


@dataclass(frozen=True)
class Situation:
    """The resource as it is.

    :ivar resource: None when it is not up.
    :ivar adjustments: what differs between the file and the running device.
    """

    resource: Resource | None
    generations: Generations | None
    adjustments: Sequence[str] = ()


def _refused(what: str, verdict: Verdict) -> PghaError:
    return PghaError(
        f"The {what} is refused ({verdict.value.value}): " + " ".join(verdict.objections),
        next_step="see what the other server says (`drbd_info`), and run again when it is known",
    )


def _up(now: Situation) -> Resource:
    if now.resource is None:
        raise PghaError("The device is not up on this server.", next_step="bring it up first (state=up)")
    return now.resource


def _with_disks(one: Resource) -> Resource:
    """Refuse to copy, or to wait for a copy, where a server has lost its disk: it would take for ever."""
    for whose, disk in (("this server's", one.disk), ("the other server's", one.peer_disk)):
        if disk in (Disk.DISKLESS, Disk.FAILED):
            raise PghaError(
                f"The disks do not become the same: {whose} disk is {disk.value}.",
                expected="a disk on both servers",
                next_step="is it well again, `drbdadm attach pgha` on its server: it takes what it lacks by itself. A "
                "new one: docs/runbooks/disks.md, 'Another disk'",
            )
    return one


def _virgin(now: Situation) -> tuple[str, ...] | None:
    """Return the steps that are left of a first sync: none when both have data; None when both are fresh."""
    one = _up(now)
    if one.disk is Disk.UP_TO_DATE:
        return ()
    fresh = now.generations is not None and now.generations.fresh
    both = one.disk is Disk.INCONSISTENT and one.peer_disk is Disk.INCONSISTENT
    secondary = one.role is Role.SECONDARY and one.peer_role is Role.SECONDARY
    if fresh and both and secondary and one.connected:
        return None
    raise PghaError(
        "A first sync is refused: the servers are not both fresh, connected and Secondary "
        f"(this one {one.disk.value}, the other one {one.peer_disk.value}, {one.connection}).",
        next_step="a server that has data copies it to a fresh one by itself, as soon as they are connected",
    )


def _skip(now: Situation) -> tuple[str, ...]:
    left = _virgin(now)
    return ("skip_first_sync",) if left is None else left


def _start(now: Situation) -> tuple[str, ...]:
    left = _virgin(now)
    return ("force_primary", "secondary") if left is None else left


def _connect(now: Situation) -> tuple[str, ...]:
    one = _up(now)
    if one.connection == "StandAlone":
        # What is left of the old connection holds the port. Seen: "Local address(port) already in use".
        return ("disconnect", "connect")
    return () if one.connection in ("Connected", "Connecting") else ("connect",)


def _promote(now: Situation) -> tuple[str, ...]:
    verdict = promotion(now.resource)
    if verdict.blocks:
        raise _refused("promotion", verdict)
    return () if _up(now).role is Role.PRIMARY else ("primary",)


def _vouch(now: Situation) -> tuple[str, ...]:
    """A person has proven, or accepts, that nobody has written since this disk was up to date."""
    one = _up(now)
    if one.disk is Disk.UP_TO_DATE:
        return ()
    if one.disk not in (Disk.CONSISTENT, Disk.OUTDATED) or one.connected or one.peer_role is Role.PRIMARY:
        raise PghaError(
            f"Nobody can vouch for this disk: it is {one.disk.value}, {one.connection}.",
            expected="a disk that was whole once (Consistent, Outdated), and no other server that it is connected to",
            next_step="a connected disk takes what it lacks from the other server by itself",
        )
    return ("force_primary", "secondary")


def _discard(now: Situation) -> tuple[str, ...]:
    if _up(now).connected:
        return ()
    verdict = discard(now.resource)
    if verdict.blocks:
        raise _refused("discarding of this server's data", verdict)
    return ("keep_copy", "disconnect", "discard")


def _synchronize(now: Situation) -> tuple[str, ...]:
    _with_disks(_up(now))
    return ()  # DRBD does it, and the caller waits


def _invalidate(now: Situation) -> tuple[str, ...]:
    one = _with_disks(_up(now))
    verdict = discard(one)
    if verdict.blocks or not one.connected:
        raise _refused("copying of all data from the other server", verdict)
    running = one.progress is not None and one.progress.kind == "resync"
    return () if running else ("invalidate",)


def _repair(now: Situation) -> tuple[str, ...]:
    """What a verification has marked is copied when the disks meet again, from the one that was Primary meanwhile."""
    one = _up(now)
    if not one.differing:
        return ()
    if one.progress is not None or one.role is not Role.SECONDARY or one.peer_role is not Role.PRIMARY:
        raise PghaError(
            f"The blocks that differ are not copied now: this server is {one.role.value}, the other one "
            f"{one.peer_role.value} ({one.replication}).",
            expected="a Secondary that takes the blocks of a Primary, and no verification that still runs",
            next_step="wait for a verification to end; where no server is Primary, let the cluster start the service",
        )
    return ("disconnect", "connect")


def _adjust(now: Situation) -> tuple[str, ...]:
    if any("detach" in one.split() for one in now.adjustments):
        raise PghaError(
            "The device is not adjusted to its file: DRBD would let go of the disk that it runs on.",
            said="; ".join(now.adjustments),
            expected="the name of that disk in the file, and no other name for the same one",
            next_step="name that disk again and run this again, soon: the cluster adjusts devices, too",
        )
    # The cluster brings a device up; a file that changes while it is down is read then.
    return ("adjust",) if now.resource is not None and now.adjustments else ()


def _bring_up(now: Situation) -> tuple[str, ...]:
    return ("up",) if now.resource is None else _adjust(now)


_STEPS = {
    "adjusted": _adjust,
    "up": _bring_up,
    "connected": _connect,
    "primary": _promote,
    "first_sync_skipped": _skip,
    "first_sync_started": _start,
    "vouched": _vouch,
    "synchronized": _synchronize,
    "discarding": _discard,
    "invalidated": _invalidate,
    "repaired": _repair,
}
STATES = tuple(_STEPS)


def steps(state: str, now: Situation) -> tuple[str, ...]:
    """Return the steps to a state, or raise the refusal."""
    return _STEPS[state](now)


def reached(state: str, one: Resource | None) -> bool:
    """Tell whether the steps have had their effect; raise where they never will."""
    if one is None:
        return False
    if state == "synchronized":
        _with_disks(one)
    if state in ("first_sync_skipped", "synchronized"):
        both = one.disk is Disk.UP_TO_DATE and one.peer_disk is Disk.UP_TO_DATE
        # A comparison takes nothing from them, and may last for hours.
        return both and one.connected and (one.progress is None or one.progress.kind == "verify")
    return {
        "connected": one.connected,
        "primary": one.role is Role.PRIMARY,
        "first_sync_started": one.disk is Disk.UP_TO_DATE,
        "vouched": one.disk is Disk.UP_TO_DATE,
        "discarding": one.connection != "StandAlone",
        "invalidated": one.connected and one.disk is not Disk.DISKLESS,
        # The copying has begun: a caller who wants its end asks for "synchronized".
        "repaired": one.connected and not one.differing,
    }.get(state, one.disk is not Disk.DISKLESS)
