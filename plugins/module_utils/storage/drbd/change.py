# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps from a DRBD resource's current state to a desired one, and their preconditions.

Pure. Every step that discards data or promotes is checked here again, whatever a playbook checked before.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ...common.errors import PghaError
from ...common.verdict import Verdict
from .model import Disk, Generations, Resource, Role
from .plan import discard, promotion


@dataclass(frozen=True)
class ResourceState:
    """The current state of the resource.

    :ivar resource: None when it is not up.
    :ivar adjustments: the differences between the resource file and the running device.
    """

    resource: Resource | None
    generations: Generations | None
    adjustments: Sequence[str] = ()


def _refused(what: str, verdict: Verdict) -> PghaError:
    return PghaError(
        f"The {what} is refused ({verdict.value.value}): " + " ".join(verdict.objections),
        next_step="check the peer's state (`drbd_info`), and run again once it is known",
    )


def _up(now: ResourceState) -> Resource:
    if now.resource is None:
        raise PghaError("The device is not up on this node.", next_step="bring it up first (state=up)")
    return now.resource


def _with_disks(one: Resource) -> Resource:
    """Refuse to start or wait for a resync while a node has no disk: it would never finish."""
    for whose, disk in (("this node's", one.disk), ("the peer's", one.peer_disk)):
        if disk in (Disk.DISKLESS, Disk.FAILED):
            raise PghaError(
                f"The disks cannot be synchronized: {whose} disk is {disk.value}.",
                expected="a disk on both nodes",
                next_step="if the disk works again, run `drbdadm attach pgha` on its node; it resyncs automatically. "
                "To replace it, see docs/runbooks/disks.md",
            )
    return one


def _first_sync(now: ResourceState, *needed: str) -> tuple[str, ...]:
    """Return no steps if the initial sync is done, and those given if both disks are fresh; refuse anything else."""
    one = _up(now)
    if one.disk is Disk.UP_TO_DATE:
        return ()
    fresh = now.generations is not None and now.generations.fresh
    both = one.disk is Disk.INCONSISTENT and one.peer_disk is Disk.INCONSISTENT
    secondary = one.role is Role.SECONDARY and one.peer_role is Role.SECONDARY
    if fresh and both and secondary and one.connected:
        return needed
    raise PghaError(
        "The initial sync is refused: the nodes are not both fresh, connected and Secondary "
        f"(this node {one.disk.value}, the peer {one.peer_disk.value}, {one.connection}).",
        next_step="a node that has data syncs a fresh peer automatically as soon as they are connected",
    )


def _connect(now: ResourceState) -> tuple[str, ...]:
    one = _up(now)
    if one.connection == "StandAlone":
        # The remains of the old connection hold the port: "Local address(port) already in use".
        return ("disconnect", "connect")
    return () if one.connection in ("Connected", "Connecting") else ("connect",)


def _promote(now: ResourceState) -> tuple[str, ...]:
    verdict = promotion(now.resource)
    if verdict.blocks:
        raise _refused("promotion", verdict)
    return () if _up(now).role is Role.PRIMARY else ("primary",)


def _force_up_to_date(now: ResourceState) -> tuple[str, ...]:
    """The operator has proven, or accepts, that no other node has written since this disk was UpToDate."""
    one = _up(now)
    if one.disk is Disk.UP_TO_DATE:
        return ()
    if one.disk not in (Disk.CONSISTENT, Disk.OUTDATED) or one.connected or one.peer_role is Role.PRIMARY:
        raise PghaError(
            f"This disk cannot be forced to UpToDate: it is {one.disk.value}, {one.connection}.",
            expected="a Consistent or Outdated disk that is not connected to its peer",
            next_step="a connected disk resyncs from its peer automatically",
        )
    return ("force_primary", "secondary")


def _discard(now: ResourceState) -> tuple[str, ...]:
    if _up(now).connected:
        return ()
    verdict = discard(now.resource)
    if verdict.blocks:
        raise _refused("discarding of this node's data", verdict)
    return ("keep_copy", "disconnect", "discard")


def _synchronize(now: ResourceState) -> tuple[str, ...]:
    _with_disks(_up(now))
    return ()  # DRBD does it, and the caller waits


def _invalidate(now: ResourceState) -> tuple[str, ...]:
    one = _with_disks(_up(now))
    verdict = discard(one)
    if verdict.blocks or not one.connected:
        raise _refused("full resync from the peer", verdict)
    running = one.progress is not None and one.progress.kind == "resync"
    return () if running else ("invalidate",)


def _repair(now: ResourceState) -> tuple[str, ...]:
    """Blocks that a verification marked are resynced at the next connect, from the node that stayed Primary."""
    one = _up(now)
    if not one.differing:
        return ()
    if one.progress is not None or one.role is not Role.SECONDARY or one.peer_role is not Role.PRIMARY:
        raise PghaError(
            f"The out-of-sync blocks cannot be resynced now: this node is {one.role.value}, the peer "
            f"{one.peer_role.value} ({one.replication}).",
            expected="a Secondary whose peer is Primary, and no running verification",
            next_step="wait for the verification to finish; if no node is Primary, let Pacemaker start the service",
        )
    return ("disconnect", "connect")


def _adjust(now: ResourceState) -> tuple[str, ...]:
    if any("detach" in one.split() for one in now.adjustments):
        raise PghaError(
            "The device was not adjusted to its resource file: DRBD would detach its backing disk.",
            said="; ".join(now.adjustments),
            expected="the attached disk in the resource file, under the same path",
            next_step="restore that path and run this again soon: the DRBD resource agent also adjusts devices",
        )
    # Pacemaker brings the device up, and DRBD reads a changed file then.
    return ("adjust",) if now.resource is not None and now.adjustments else ()


def _bring_up(now: ResourceState) -> tuple[str, ...]:
    return ("up",) if now.resource is None else _adjust(now)


_STEPS: dict[str, Callable[[ResourceState], tuple[str, ...]]] = {
    "adjusted": _adjust,
    "up": _bring_up,
    "connected": _connect,
    "primary": _promote,
    "first_sync_skipped": lambda now: _first_sync(now, "skip_first_sync"),
    "first_sync_started": lambda now: _first_sync(now, "force_primary", "secondary"),
    "vouched": _force_up_to_date,
    "synchronized": _synchronize,
    "discarding": _discard,
    "invalidated": _invalidate,
    "repaired": _repair,
}
STATES = tuple(_STEPS)


def steps(state: str, now: ResourceState) -> tuple[str, ...]:
    """Return the steps to a state, or raise the refusal."""
    return _STEPS[state](now)


def reached(state: str, one: Resource | None) -> bool:
    """Return whether the steps have taken effect; raise if they never will."""
    if one is None:
        return False
    if state == "synchronized":
        _with_disks(one)
    if state in ("first_sync_skipped", "synchronized"):
        both = one.disk is Disk.UP_TO_DATE and one.peer_disk is Disk.UP_TO_DATE
        # A verification leaves both disks UpToDate, and may take hours.
        return both and one.connected and (one.progress is None or one.progress.kind == "verify")
    return {
        "connected": one.connected,
        "primary": one.role is Role.PRIMARY,
        "first_sync_started": one.disk is Disk.UP_TO_DATE,
        "vouched": one.disk is Disk.UP_TO_DATE,
        "discarding": one.connection != "StandAlone",
        "invalidated": one.connected and one.disk is not Disk.DISKLESS,
        # The resync has started; use "synchronized" to wait for its end.
        "repaired": one.connected and not one.differing,
    }.get(state, one.disk is not Disk.DISKLESS)
