# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Corosync on this node: running configuration, reload, restart, and waiting for quorum."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Completed, Runner
from ..common.system.systemd import newer_than, read_unit
from ..common.wait import poll_until
from .parse import Settings, has_majority_alone, parse_cmap, parse_quorum

# Pacemaker stops its resources before it exits, and PostgreSQL's shutdown checkpoint can take a long time.
_STOP_TIMEOUT = 1800.0
_KEY_LOADED = "pgha.key_loaded"


class CorosyncGateway:
    """Runs the Corosync tools on this node."""

    def __init__(self, run: Runner, wait: float) -> None:
        self._run = run
        self._wait = wait

    def is_active(self, unit: str) -> bool:
        """Whether systemd runs the unit."""
        return self._run(["systemctl", "is-active", "--quiet", unit], timeout=30).rc == 0

    def is_enabled(self, unit: str) -> bool:
        """Whether the unit starts at boot."""
        return self._run(["systemctl", "is-enabled", "--quiet", unit], timeout=30).rc == 0

    def settings(self) -> Settings:
        """Return the configuration of the running daemon."""
        return parse_cmap(self._must(["corosync-cmapctl"]).stdout)

    def older_than(self, unit: str, paths: Sequence[str]) -> list[str]:
        """Return the files that changed after the unit started, so it cannot have read them."""
        return newer_than(read_unit(self._run, unit).started, paths)

    def key_is_stale(self, path: str) -> bool:
        """Return whether the key on disk is newer than the daemon and has not been loaded by a reload.

        After a reload, the key's mtime is stored in cmap, which has the same lifetime as the daemon.
        """
        if not self.older_than("corosync", [path]):
            return False
        loaded = self._run(["corosync-cmapctl", "-g", _KEY_LOADED], timeout=30)
        return str(Path(path).stat().st_mtime_ns) not in loaded.stdout

    def mark_key(self, path: str) -> None:
        """Record in cmap that the key on disk has been loaded."""
        self._must(["corosync-cmapctl", "-s", _KEY_LOADED, "str", str(Path(path).stat().st_mtime_ns)])

    def reload(self) -> None:
        """Reload corosync.conf on every running node."""
        self._must(
            ["corosync-cfgtool", "-R"],
            next_step="see `journalctl -u corosync` for the reason; Corosync still runs with its old configuration",
        )

    def await_members(self, count: int) -> None:
        """Wait until the cluster has this many members, including this node."""
        self._until(
            lambda: self._members() >= count,
            f"Corosync did not see all {count} nodes as members of one cluster",
            "open UDP 5405 to 5412 between the nodes in every firewall, on the networks listed in "
            "/etc/corosync/corosync.conf (`corosync-cfgtool -s` shows which links are down), then run again",
        )

    def restart_qdevice(self) -> None:
        """Restart corosync-qdevice and wait until its vote counts again.

        The nodes must be quorate without its vote during the restart. The vote of a node that was just added to the
        configuration takes a moment to count.
        """
        self._until(lambda: has_majority_alone(self._quorum()), "The nodes did not have a majority without the witness")
        # The start fails during a membership change. systemd retries, so check the vote, not the exit status.
        self._run(["systemctl", "restart", "corosync-qdevice"], timeout=60)
        self._until(self._device_votes, "After a restart of corosync-qdevice the witness's vote did not return")

    def restart(self) -> None:
        """Restart the cluster stack on this node and wait until it has rejoined."""
        pacemaker = self.is_active("pacemaker")
        device = self.is_enabled("corosync-qdevice")
        members = self._members()
        if pacemaker:
            self._must(["systemctl", "stop", "pacemaker"], timeout=_STOP_TIMEOUT)
        self._must(["systemctl", "restart", "corosync"], timeout=_STOP_TIMEOUT)
        if device:
            self._must(["systemctl", "start", "corosync-qdevice"])
        if pacemaker:
            self._must(["systemctl", "start", "pacemaker"])
        self._until(
            lambda: self._quorum().get("Quorate") == "Yes" and self._members() >= members,
            f"After a restart the cluster did not return to {members} members with quorum",
        )
        if pacemaker:
            self._until(self._online, "After a restart Pacemaker did not come online")

    def _quorum(self) -> dict[str, str]:
        # Exit status 2 means no quorum, which is not an error here.
        return parse_quorum(self._run(["corosync-quorumtool", "-s"], timeout=30).stdout)

    def _members(self) -> int:
        return int(self._quorum().get("Nodes", "0"))

    def _device_votes(self) -> bool:
        status = self._run(["corosync-quorumtool", "-s"], timeout=30).stdout
        return any("(local)" in line and " A,V" in line for line in status.splitlines())

    def _online(self) -> bool:
        answer = self._run(["crm_node", "--quorum"], timeout=30)
        status = self._run(["crmadmin", "--quiet", "--dc_lookup"], timeout=30)
        return answer.rc == 0 and answer.stdout.strip() == "1" and status.rc == 0

    def _until(
        self,
        reached: Callable[[], bool],
        otherwise: str,
        next_step: str = "check `journalctl -u corosync -u corosync-qdevice -u pacemaker` before any other node is "
        "restarted, then run again",
    ) -> None:
        def late() -> PghaError:
            return PghaError(f"{otherwise} within {self._wait:g} seconds.", next_step=next_step)

        poll_until(reached, time.monotonic() + self._wait, late, 0.25, clock=time.monotonic, pause=time.sleep)

    def _must(self, argv: list[str], *, timeout: float = 60, next_step: str | None = None) -> Completed:
        done = self._run(argv, timeout=timeout)
        if done.rc != 0:
            raise PghaError(
                f"{argv[0]} failed with status {done.rc}.",
                ran=argv,
                said=done.stderr or done.stdout,
                next_step=next_step or "see `journalctl -u corosync -u corosync-qdevice -u pacemaker`",
            )
        return done
