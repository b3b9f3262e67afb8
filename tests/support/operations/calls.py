# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the remote calls of a deploy, which determine its duration: the modules that it runs on the servers."""

from collections import Counter
from pathlib import Path


class RemoteCalls:
    """The calls of the deploys that run with ``environment``."""

    def __init__(self, directory: Path) -> None:
        self._log = directory / "calls.log"
        plugins = Path(__file__).with_name("callbacks")
        self.environment = {"ANSIBLE_CALLBACK_PLUGINS": str(plugins), "PGHA_CALL_LOG": str(self._log)}

    def by_task(self) -> Counter[str]:
        """Count over all hosts. A poll counts once, because its repetitions depend on the machine."""
        return Counter(line.partition(" ")[2] for line in dict.fromkeys(self._log.read_text("utf-8").splitlines()))

    def must_not_exceed(self, ceiling: int) -> None:
        """Fail with the count of each task."""
        calls = self.by_task()
        listing = "\n".join(f"{count:3} {task}" for task, count in calls.items())
        assert calls.total() <= ceiling, f"{calls.total()} remote calls, and the ceiling is {ceiling}:\n{listing}"
