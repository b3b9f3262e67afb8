# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs ``pgha-backup`` as a transient systemd unit, which outlives the SSH session, and reports its progress."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ..common.errors import PghaError
from ..common.runner import Runner
from ..common.system.systemd import transient
from ..common.wait import wait_until
from ..runtime.detached import FRESH_SECONDS
from ..runtime.records import stored, write_json
from .config import BackupConfig

PROGRAM = "/usr/local/sbin/pgha-backup"
REPORT = "job.json"
"""``token``, and ``progress`` while it runs; then ``lines`` or ``error``."""
REQUEST = "request.json"
"""The ``token`` and ``arguments`` of the last job, the token of its ``follower``, and whether that has the result."""


def _purpose(arguments: Sequence[str]) -> list[str]:
    """The free space of the nodes differs from run to run."""
    return [word for word in arguments if not word.startswith("--rooms=")]


@dataclass(frozen=True)
class Job:
    """One job of a playbook run.

    :ivar token: tells it from the job of an earlier run, which is taken over or left to finish first.
    """

    config: BackupConfig
    arguments: Sequence[str]
    token: str
    runner: Runner

    @property
    def unit(self) -> str:
        """The name of the unit."""
        return f"pgha-backup-{self.config.stanza}-job.service"

    def _is_active(self) -> bool:
        state = self.runner(["systemctl", "is-active", self.unit], timeout=30).stdout.strip()
        return state in ("active", "activating", "deactivating")

    def _report(self) -> dict[str, Any]:
        report, request = stored(self.config.state_file(REPORT)), stored(self.config.state_file(REQUEST))
        own = request["token"] if request.get("follower") == self.token else self.token
        return report if report.get("token") == own else {}

    def _note(self, token: str, **more: Any) -> None:
        request = {"token": token, "follower": self.token, "arguments": list(self.arguments), **more}
        write_json(self.config.state_file(REQUEST), request)

    def _take_over(self) -> None:
        """Follow the same job of an interrupted run, if it still runs or has succeeded lately.

        Not a restore to the end of the archive, which has moved on since.
        """
        path, request = self.config.state_file(REPORT), stored(self.config.state_file(REQUEST))
        report, same = stored(path), _purpose(request.get("arguments", ())) == _purpose(self.arguments)
        if (
            same
            and report.get("token") == request["token"]
            and not request.get("collected")
            and list(self.arguments[:2]) != ["recover", "--kind=latest"]
        ):
            fresh = "lines" in report and time.time() - path.stat().st_mtime < FRESH_SECONDS
            if fresh or ("progress" in report and self._is_active()):
                self._note(request["token"])

    def _start(self) -> None:
        command = [PROGRAM, self.config.stanza, f"--token={self.token}", *self.arguments]
        argv = transient(command, "--service-type=exec", f"--unit={self.unit}")
        done = self.runner(argv, timeout=60)
        if done.rc != 0:
            raise PghaError(f"{self.unit} could not be started.", ran=argv, said=done.stderr)
        wait_until(lambda: bool(self._report()), time.monotonic() + 60, f"{self.unit} reports", 0.02)

    def follow(self, seconds: float) -> dict[str, Any]:
        """Start the job if that is due, and wait for it at most this long."""
        deadline = time.monotonic() + seconds
        if not self._report():
            self._take_over()
        if not self._report():
            with contextlib.suppress(PghaError):
                wait_until(lambda: not self._is_active(), deadline, "the earlier job ends", 0.5)
            if self._is_active():
                return {"finished": False, "progress": "waiting for the job of an earlier run"}
            self._note(self.token)
            self._start()
        with contextlib.suppress(PghaError):
            wait_until(lambda: "progress" not in self._report(), deadline, "the job ends", 0.05)
        active, report = self._is_active(), self._report()
        if "error" in report:
            raise PghaError(**report["error"])
        if "lines" in report:
            self._note(report["token"], collected=True)
            earlier = [] if report["token"] == self.token else ["This is the job of an interrupted run."]
            return {"finished": True, "lines": earlier + report["lines"], "warnings": report.get("warnings", [])}
        if not active:
            raise PghaError(f"{self.unit} was killed.", next_step=f"see `journalctl -u {self.unit}`; run this again")
        return {"finished": False, "progress": report["progress"]}
