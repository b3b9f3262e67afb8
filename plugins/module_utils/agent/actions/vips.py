# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""VIP placement: through keepalived's track files, or by adding and removing the addresses directly.

The desired state is a pure function of the observation. Applying it changes only what differs.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

from ...common.errors import one_line
from ...common.system.vips import InterfaceVips
from ...runtime import records
from ...runtime.loop import Worker
from ..core.model import Observation, Postgres, Role
from ..core.state import holds_write_vip, serves_reads, serves_writes

RECHECK_SECONDS = 5.0
"""A VIP that something else removed is added again after this long."""
READS_BEST, READS, READS_NOT = 100, 50, -100


def _is_reader(o: Observation) -> bool:
    return o.postgres is Postgres.STANDBY and (o.streaming or o.fresh) and serves_reads(o)


def _stay_as_they_are(o: Observation) -> frozenset[str]:
    """Return the kinds of VIP that a late poll or heartbeat must neither remove nor add (S7)."""
    if o.late and serves_writes(o):
        return frozenset({"write", "read"})
    return frozenset({"read"} if serves_reads(o) and not _is_reader(o) else ())


def track_values(o: Observation) -> dict[str, int]:
    """Return the track file values: a fault (non-zero) for the write VIP, and a weight for the read VIP.

    A file without a value stays as it is. At boot each denies its VIP.
    """
    reads = READS_NOT
    if _is_reader(o):
        reads = READS_BEST
    elif holds_write_vip(o):
        reads = READS
    values = {"write": 0 if holds_write_vip(o) else 1, "read": reads}
    return {kind: value for kind, value in values.items() if kind not in _stay_as_they_are(o)}


def _peer_has_read_vip(o: Observation) -> bool:
    """A silent standby keeps it for the failure tolerance, unless it is dropped sooner because it is off."""
    may_be_stalled = o.record.sync_required and o.silent_for <= o.timing.primary_timeout
    return (o.fresh or may_be_stalled) and o.peer_state is not None and o.peer_state.serves_reads


def _peer_reads(o: Observation) -> bool:
    # A standby whose heartbeat is missing or late still has the VIP, and would not announce it again.
    if (peer_state := o.peer_state) is None:
        return o.streaming
    # Release 0.4.0 does not send serves_reads.
    runs = peer_state.serves_reads or peer_state.postgres is Postgres.STANDBY
    return (o.streaming and runs) or _peer_has_read_vip(o)


def _peer_may_read(o: Observation) -> bool:
    """A restarted agent reports its standby as starting until the first poll, and leaves the read VIP there."""
    starting = o.peer_state is not None and o.peer_state.postgres is Postgres.STARTING
    return starting and o.streaming and o.record.sync_required and holds_write_vip(o)


def vips_to_hold(o: Observation) -> frozenset[str]:
    """Return the kinds of VIP that this node must hold."""
    found = set()
    if holds_write_vip(o):
        found.add("write")
    if _is_reader(o) or (holds_write_vip(o) and not _peer_reads(o) and not _peer_may_read(o)):
        found.add("read")
    return frozenset(found)


def vips_to_keep(o: Observation) -> frozenset[str]:
    """Return the kinds of VIP that this node may keep but must not add.

    A stopped primary keeps the write VIP until the peer has won the term: a refused client retries immediately, while
    one that gets no reply waits a full second. It keeps the VIP only while it receives heartbeats, and never adds it,
    because a rebooted node would then hold it alongside the new primary.
    """
    peer_state = o.peer_state
    handing_over = o.fresh and peer_state is not None and peer_state.role is not Role.PRIMARY
    was_primary = o.record.role is Role.PRIMARY or o.record.yielded
    serves = o.postgres in (Postgres.PRIMARY, Postgres.STANDBY)
    kept = _stay_as_they_are(o) | ({"read"} if _peer_may_read(o) else set())
    kept -= {"read"} if _peer_has_read_vip(o) else set()
    return kept | ({"write"} if was_primary and handing_over and not serves else set())


class TrackFiles:
    """The files that keepalived tracks. They are replaced atomically, and only on a change."""

    def __init__(self, directory: str) -> None:
        self._directory = Path(directory)
        self._written: dict[str, int] = {}

    def write(self, desired: dict[str, int]) -> None:
        """Write the values that have changed."""
        for name, value in desired.items():
            if self._written.get(name) != value:
                records.publish(self._directory / name, f"{value}\n")
                self._written[name] = value


class VipManager:
    """Places the VIPs as the agent has decided, without blocking.

    :param addresses: adds and removes the VIPs; None where keepalived does that from the track files.
    :param log: called from a thread with each change or error.
    """

    def __init__(self, files: TrackFiles, addresses: InterfaceVips | None, log: Callable[[str], None]) -> None:
        self._files, self._addresses, self._log = files, addresses, log
        # None until the first poll, so that the first result is always applied: a stale VIP may have to be removed.
        self._desired: tuple[frozenset[str], frozenset[str]] | None = None
        self._last_logged = ""
        self._peer_may_hold = self._announce = False
        self.worker = Worker("addresses", self._step)
        self.worker.start()

    def update(self, o: Observation) -> None:
        """Update the desired state from an observation that has the state record after the last decision."""
        self.place(vips_to_hold(o), vips_to_keep(o))
        # A former primary that was not fenced has the VIPs from when it resumes until it has noticed the failover.
        peer_may_hold = o.peer_state is None or not o.fresh or o.peer_state.role is Role.PRIMARY
        if self._peer_may_hold and not peer_may_hold and o.record.store and holds_write_vip(o):
            self.announce()
        self._peer_may_hold = peer_may_hold
        self._files.write(track_values(o))

    def place(self, hold: frozenset[str], keep: frozenset[str]) -> None:
        """Set the kinds of VIP that this node must have, and those that it may keep."""
        if (hold, keep) != self._desired:
            self._desired = hold, keep
            self.worker.wake()

    def announce(self) -> None:
        """Tell the neighbours again, because another node may have answered for the VIPs."""
        self._announce = True
        self.worker.wake()

    def stop(self) -> None:
        """Stop. Like PostgreSQL, the VIPs stay as they are."""
        self.worker.stop()

    def _step(self) -> float:
        if self._addresses is not None:
            self.execute(self._addresses)
        return RECHECK_SECONDS

    def execute(self, addresses: InterfaceVips) -> None:
        """Apply the desired state. Until the first decision, a restarted agent must not disturb a correct VIP."""
        if self._desired is None:
            return
        try:
            message = ", ".join(addresses.set(*self._desired))
            if self._announce:
                self._announce = False
                addresses.announce_again()
        except Exception as failed:
            # Any error, such as a failed fork, may be temporary, and the next attempt may succeed.
            message = one_line(failed)
        if message and message != self._last_logged:
            self._log(message)
        self._last_logged = message
