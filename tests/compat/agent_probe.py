# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run ``pgha-agent`` as a user does and print its verbs, options, exit codes, JSON and timing keys.

:mod:`surface` starts this with the collection of the tree under test on the path.
The agents are real; PostgreSQL is simulated.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible_collections.pgha.cluster.tests.support.fakes.agents import agents, settings
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from usage import command_line

TIMING = {
    **{"fresh": 1.0, "lonely": 2.0, "silent": 2.5, "lagging": 1.5, "offer": 5.0, "ailing": 5.0},
    **{"unreachable": 3.0, "cut_off": 2.0, "head_start": 3.0, "stuck": 15.0, "tail": 1.0},
}
# Without these capabilities root is subject to file permissions.
UNPRIVILEGED = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] if os.geteuid() == 0 else []


class Probe:
    """The program that the role installs, and what it has answered."""

    def __init__(self, tree: Path) -> None:
        launcher = (tree / "roles/failover_agent/templates/pgha-agent.j2").read_text(encoding="utf-8")
        self.program = re.sub(r'"/usr/lib/pgha[^"]*"', repr(str(tree / ".collections")), launcher.partition("\n")[2])
        # On a node, module_utils is the package pgha.
        self.program = self.program.replace("from pgha.", "from ansible_collections.pgha.cluster.plugins.module_utils.")
        self.names: dict[str, list[str]] = {}
        self.documents: dict[str, list[Any]] = {}

    def run(self, *words: str, prefix: Sequence[str] = ()) -> subprocess.CompletedProcess[str]:
        """Run it once."""
        argv = [*prefix, sys.executable, "-c", self.program, *words]
        return subprocess.run(argv, capture_output=True, text=True, timeout=120, check=False)

    def record(self, situation: str, directory: str, *words: str, prefix: Sequence[str] = ()) -> None:
        """Keep the exit code and the JSON of one command."""
        done = self.run(*words, "--json", "--run-directory", directory, prefix=prefix)
        self.names[f"{' '.join(words)} ({situation}) exits with"] = [str(done.returncode)]
        if done.stdout.startswith("{"):
            self.documents.setdefault(words[0], []).append(json.loads(done.stdout))

    def timing(self, directory: Path) -> None:
        """Find the timing keys that a configuration may have."""
        path = directory / "agent.json"
        for key, seconds in {**TIMING, "no_such_key": 1.0}.items():
            path.write_text(json.dumps(settings(timing={key: seconds})), encoding="utf-8")
            done = self.run("run", "--only-read-it", "--config", str(path))
            self.names[f"run (timing key {key}) exits with"] = [str(done.returncode)]

    def cluster(self, directory: Path) -> None:
        """Take two agents through every verb."""
        with agents(directory) as (first, second):
            one, two = first.run_directory, second.run_directory
            for place in (one, two):
                self.await_status(place, '"fresh": true')
            self.record("new cluster", one, "init")
            self.await_status(one, '"write": true')
            self.await_status(two, '"role": "primary"')
            self.record("new standby", two, "join")
            for place in (one, two):
                self.await_status(place, '"redundant": true')
            for words in ("status", "why", "check redundancy", "check write", "check alive", "init", "leave"):
                self.record("primary", one, *words.split())
            for words in ("status", "check write", "switchover", "pause"):
                self.record("standby", two, *words.split())
            for words in ("check agent", "failover", "resume"):
                self.record("paused", two, *words.split())
            for place in (one, two):
                self.await_status(place, '"redundant": true')
            self.record("primary", one, "switchover")
            Path(one).chmod(0)
            for verb in ("status", "check"):
                self.record("no permission", one, verb, prefix=UNPRIVILEGED)
            Path(one).chmod(0o700)
        for verb in ("status", "check", "no-such-verb"):
            self.record("no agent", str(directory), verb)

    def await_status(self, directory: str, text: str) -> None:
        """Wait until an agent's status has this text."""
        wait_until(lambda: text in self.run("status", "--json", "--run-directory", directory).stdout, 60, text)


if __name__ == "__main__":
    probe = Probe(Path(sys.argv[1]))
    with tempfile.TemporaryDirectory() as scratch:
        probe.names |= command_line(lambda *words: probe.run(*words).stdout)
        probe.timing(Path(scratch))
        probe.cluster(Path(scratch))
    print(json.dumps({"names": probe.names, "documents": probe.documents}))
