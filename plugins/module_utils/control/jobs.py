# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs an operation in a process of its own, so that it completes if the SSH session or the terminal is lost."""

from __future__ import annotations

import contextlib
import json
import syslog
from collections.abc import Callable
from pathlib import Path

from ..common.calls import Result
from ..common.errors import PghaError
from ..node.managers.base import Report
from ..runtime import detached
from ..runtime.progress import last_line

DIRECTORY = Path("/run/pgha-operations")
POLL_SECONDS = 5.0


class Job:
    """One kind of operation on this node, as one run of a playbook or of ``pgha`` sees it.

    :param token: identifies the run.
    """

    def __init__(self, name: str, token: str) -> None:
        DIRECTORY.mkdir(mode=0o700, exist_ok=True)
        self._base, self._token = DIRECTORY / name, token
        self._log, self._runs = DIRECTORY / f"{name}.log", DIRECTORY / f"{name}.runs"

    def runs(self) -> bool:
        """Return whether a job of this kind runs."""
        return not detached.wait_for_end(self._base, 0, self._token)

    def _first_run(self) -> str:
        """Return the run that has started the job. Another run takes over a job that still runs.

        It never takes the result of one that has ended, because the cluster may have changed since.
        """
        runs = self._runs.read_text(encoding="utf-8").split() if self._runs.exists() else []
        if self._token not in runs:
            runs = [*runs, self._token] if self.runs() else [self._token]
            self._runs.write_text("\n".join(runs), encoding="utf-8")
        return runs[0]

    def _run(self, work: Callable[[Report], None]) -> Result:
        with self._log.open("w", encoding="utf-8", buffering=1) as log:
            syslog.openlog("pgha-control")

            def report(line: str) -> None:
                syslog.syslog(line)
                log.write(line + "\n")

            try:
                work(report)
            except PghaError as error:
                error.said = error.said or "\n".join(self._lines()[-5:])
                syslog.syslog(syslog.LOG_ERR, error.as_result()["msg"])
                raise
        return {"lines": self._lines()}

    def _lines(self) -> list[str]:
        return self._log.read_text(encoding="utf-8").splitlines()

    def _progress(self, detail: Path | None) -> str:
        with contextlib.suppress(OSError):
            if detail and detail.stat().st_mtime >= self._log.stat().st_mtime:
                return last_line(detail)
        return last_line(self._log)

    def follow(
        self,
        request: object,
        work: Callable[[Report], None],
        *,
        seconds: float = POLL_SECONDS,
        detail: Path | None = None,
    ) -> Result:
        """Start the work unless it runs, and wait a little. Return its ``progress``, or in the end its ``lines``.

        :param request: what distinguishes this work from another of its kind. It holds no secret.
        :param detail: where a program of the work writes its progress.
        """
        key = json.dumps([self._first_run(), repr(request)])
        result = detached.follow(self._base, key, lambda: self._run(work), seconds, self._token)
        if result is None:
            return {"changed": True, "finished": False, "progress": self._progress(detail)}
        return {"changed": True, "finished": True, **result}
