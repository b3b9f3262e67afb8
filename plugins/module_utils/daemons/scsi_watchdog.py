# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pgha-disk-watch service: reboots a node that was fenced from the shared disk.

fence_scsi removes a node's reservation key but leaves it running, with the write VIP and PostgreSQL's memory, while
another node takes over. Pacemaker stops a node that is notified of its own fencing. This service covers a node that
gets no notification or resumes later: it queries the disk.

It reboots only if the disk answers, a reservation is held, and this node's key is missing. No answer proves nothing: a
brief storage outage must not reboot every node. A disk without a reservation fences no node.

At start it also writes the key and device files that fence_scsi needs on this node.
"""

from __future__ import annotations

import contextlib
import logging
import re
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import run
from ..runtime.sd_notify import keep_alive

LOG = logging.getLogger("pgha-disk-watch")
"""Logs to standard error, which systemd sends to the journal."""
POLL_SECONDS = 5.0
ANSWER_SECONDS = 20.0
# Unfencing removes the node's old key for a moment.
POLLS = 2
USAGE = "usage: pgha-disk-watch DISK KEY"
# Cleared by a reboot, like the risk: until the node is unfenced again, it has no data from the disk in memory.
MARK = Path("/run/pgha-disk-watch")
SYSRQ = Path("/proc/sysrq-trigger")
AGENT_STORE = Path("/run/cluster")


@dataclass(frozen=True)
class Registrations:
    """The persistent reservation state of a disk.

    :ivar holder: the key that holds the reservation; empty if there is none.
    """

    keys: frozenset[str]
    holder: str


def registrations(keys: str, reservation: str) -> Registrations:
    """Parse the output of ``sg_persist`` for the keys and the reservation."""
    holder = re.search(r"\bKey=0x([0-9a-f]+)\b", reservation)
    listed = re.findall(r"^\s+0x([0-9a-f]+)\s*$", keys, re.MULTILINE)
    return Registrations(frozenset(listed), holder.group(1) if holder else "")


def is_fenced(state: Registrations | None, key: str) -> bool:
    """Return whether the disk denies writes with this key; None means that the disk did not answer."""
    return state is not None and key not in state.keys and state.holder not in ("", key)


def read_argv(disk: str, what: str) -> list[str]:
    """Return the query command. Read-only, because udev would otherwise rescan the disk each time."""
    return ["sg_persist", "--no-inquiry", "--in", "--readonly", f"--read-{what}", disk]


def query(disk: str) -> Registrations | None:
    """Query a disk; None if it does not answer."""
    state = []
    for what in ("keys", "reservation"):
        try:
            done = run(read_argv(disk, what), timeout=ANSWER_SECONDS)
        except (PghaError, OSError):
            return None
        # If the path to the disk fails during a query, sg_persist exits with 0 and reports no keys.
        if done.rc != 0 or "transport:" in done.stderr:
            return None
        state.append(done.stdout)
    return registrations(*state)


def prepare_fence_agent(disk: str, key: str, store: Path = AGENT_STORE) -> None:
    """Write the files from which fence_scsi reads this node's key and disk; it cannot fence without them.

    The agent writes them when it unfences this node. But Pacemaker skips it if the node's fencer has not loaded its
    devices yet and a BMC answers the unfencing. The files grant no access: this registers nothing on the disk.
    """
    for suffix, value in ((".key", key), (".dev", disk)):
        with contextlib.suppress(FileExistsError), store.with_suffix(suffix).open("x", encoding="utf-8") as file:
            file.write(f"{value}\n")


def restart() -> None:
    """Reboot immediately: a clean shutdown would wait for a disk that rejects writes."""
    SYSRQ.write_text("b", encoding="ascii")


class Watch:
    """Watches this node's reservation key on a disk.

    :param read_keys: queries the disk.
    :param reboot: reboots the node.
    :param mark: a file that exists once the node's key has been seen since boot.
    """

    def __init__(
        self, key: str, read_keys: Callable[[], Registrations | None], reboot: Callable[[], None], mark: Path = MARK
    ) -> None:
        self._key, self._read_keys, self._reboot, self._mark = key, read_keys, reboot, mark
        self._seen = 0

    def once(self) -> None:
        """Poll once."""
        state = self._read_keys()
        if state is not None and self._key in state.keys:
            self._mark.touch()
        if not (is_fenced(state, self._key) and self._mark.exists()):
            self._seen = 0
            return
        self._seen += 1
        LOG.warning("this node's reservation key is missing from the disk (poll %d of %d)", self._seen, POLLS)
        if self._seen >= POLLS:
            LOG.warning("rebooting: this node has been fenced from the disk")
            self._reboot()


def main(arguments: Sequence[str]) -> int:
    """Run until killed; the exit status is 2 for invalid arguments."""
    logging.basicConfig(format="%(message)s")
    if len(arguments) != 2:
        LOG.error(USAGE)
        return 2
    disk, key = arguments
    prepare_fence_agent(disk, key)
    watch = Watch(key, lambda: query(disk), restart)
    while True:
        keep_alive()
        watch.once()
        time.sleep(POLL_SECONDS)
