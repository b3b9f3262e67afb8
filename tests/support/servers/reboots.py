# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets lab containers reboot. One whose init exits stays off, so this powers it on as firmware would."""

import contextlib
import subprocess
import threading
from collections.abc import Iterator

from .lab import Lab, Server


@contextlib.contextmanager
def rebooting(lab: Lab) -> Iterator[list[str]]:
    """Provide the servers that have gone down, in order. Two that are down at once are joined by a plus sign."""
    order: list[str] = []
    down: set[str] = set()
    ended = threading.Event()

    def firmware(server: Server) -> None:
        container = f"pgha-{lab.name}-{server.name}"
        while not ended.is_set():
            with subprocess.Popen(["podman", "wait", container], stdout=subprocess.DEVNULL) as waiting:
                while waiting.poll() is None:
                    if ended.wait(0.2):
                        waiting.kill()
                        return
            down.add(server.name)
            order.append("+".join(sorted(down)))
            server.power_on()
            server.wait_booted(300)
            down.remove(server.name)

    threads = [threading.Thread(target=firmware, args=(server,)) for server in lab if not server.own_kernel]
    for thread in threads:
        thread.start()
    try:
        yield order
    finally:
        ended.set()
        for thread in threads:
            thread.join()
