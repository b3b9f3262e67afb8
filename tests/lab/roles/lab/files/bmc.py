# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controls the simulated BMC of one lab server. It runs on the host, independently of the server.

``bmc NAME start``    start it, or clear any fault of a running one
``bmc NAME stop``     kill it: its port is closed, so requests fail at once
``bmc NAME hang``     suspend it: requests time out, as with a cut management cable
``bmc NAME refuse``   it responds, but rejects power commands
``bmc NAME blind``    it responds, but can neither report nor switch the power
``bmc NAME lie``      it reports power commands as successful without executing them
``bmc NAME resume``   undo ``hang``
``bmc NAME status``   on, off, silent, refusing, blind, lying, or stale (running with an older configuration)
"""

from __future__ import annotations

import contextlib
import os
import select
import signal
import subprocess
import sys
from collections.abc import Sequence

from machine import read

LAB = os.path.dirname(os.path.realpath(__file__))
EXIT_SECONDS = 10.0


def is_stopped(stat: str) -> bool:
    """Return whether ``/proc/<pid>/stat`` shows a stopped process. Its name may contain any character."""
    return stat.rpartition(")")[2].split()[:1] == ["T"]


class Bmc:
    """One BMC with its files."""

    def __init__(self, name: str) -> None:
        self.directory = os.path.join(LAB, name, "bmc")
        self.pidfile = os.path.join(self.directory, "pid")
        self.configuration = os.path.join(self.directory, "lan.conf")
        # The program "server" reads the fault mode from one file, and stores the faked power state in the other.
        self.mode = os.path.join(self.directory, "mode")
        self.claimed = os.path.join(self.directory, "claimed")

    def pid(self) -> int | None:
        """Return the PID of this BMC's ipmi_sim, or None."""
        text = read(self.pidfile)
        if not text or self.configuration not in read(f"/proc/{text}/cmdline").split("\0"):
            return None
        return int(text)

    def set_mode(self, mode: str) -> None:
        """Set the fault mode: refuse, blind, lie, or empty for none."""
        for path in (self.mode, self.claimed):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(path)
        if mode:
            with open(self.mode, "w", encoding="utf-8") as file:
                file.write(mode)

    def start(self) -> None:
        """Start it in its own session, unless it is running."""
        self.set_mode("")
        if self.pid() is not None:
            self.send(signal.SIGCONT)
            return
        commands = os.path.join(self.directory, "commands")
        argv = ["ipmi_sim", "-n", "-c", self.configuration, "-f", commands, "-s", self.directory]
        with open(os.path.join(self.directory, "log"), "ab") as log:
            process = subprocess.Popen(
                argv, cwd=self.directory, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
            )
            subprocess.Popen(
                [os.path.join(LAB, "cipher_suites"), self.configuration, str(process.pid)],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        with open(self.pidfile, "w", encoding="utf-8") as file:
            file.write(str(process.pid))

    def send(self, number: signal.Signals) -> None:
        """Send it a signal if it is running. After SIGKILL, wait until it has exited."""
        pid = self.pid()
        if pid is None:
            return
        pidfd = os.pidfd_open(pid)
        signal.pidfd_send_signal(pidfd, number)
        if number == signal.SIGKILL and not select.select([pidfd], [], [], EXIT_SECONDS)[0]:
            raise TimeoutError(f"the BMC process {pid} did not exit within {EXIT_SECONDS:g} seconds")

    def status(self) -> str:
        """Return on, off, silent, refusing, blind, lying or stale."""
        pid = self.pid()
        if pid is None:
            return "off"
        if os.stat(self.configuration).st_mtime_ns > os.stat(self.pidfile).st_mtime_ns:
            return "stale"
        if is_stopped(read(f"/proc/{pid}/stat")):
            return "silent"
        return {"refuse": "refusing", "blind": "blind", "lie": "lying"}.get(read(self.mode), "on")


def main(arguments: Sequence[str]) -> int:
    """Run one command."""
    match list(arguments):
        case [name, "start"]:
            Bmc(name).start()
        case [name, "stop"]:
            Bmc(name).send(signal.SIGKILL)
        case [name, "hang"]:
            Bmc(name).send(signal.SIGSTOP)
        case [name, "refuse" | "blind" | "lie" as mode]:
            Bmc(name).set_mode(mode)
        case [name, "resume"]:
            Bmc(name).send(signal.SIGCONT)
        case [name, "status"]:
            print(Bmc(name).status())
        case _:
            print(__doc__, file=sys.stderr)
            return 2
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
