# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Print the names of one part of the surface that every stack's nodes have, and the JSON documents that it returned.

:mod:`surface` starts this with the collection of the tree under test on the path, and with the name of the part.
The states are files as the pgha-observer of 0.2.0 publishes them.
"""

from __future__ import annotations

import contextlib
import io
import json
import os
import pwd
import re
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.inventory.schema import PREFIX, VARIABLES
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.plugins.module_utils.node import backup_cli, cli
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring import endpoints
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring import events as node_events
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import snapshot
from usage import command_line

CLUSTER = {"running": True, "quorum": True, "primary": "n1", "candidates": ["n2"], "members": {"n1": "online"}}
REPLICA = {"name": "n2", "state": "streaming", "sync_state": "sync", "lag_bytes": 0}
AGES = dict.fromkeys(("backup_age", "oldest_age", "verified_age", "verify_age"), 10.0)
PRIMARY: dict[str, Any] = {
    **{"cluster": "demo", "name": "n1", "stack": "vote", "redundant": True, "valid_until": 2.0**40},
    "manager": CLUSTER | {"role": "primary"},
    "service": {"state": "primary", "timeline": 1, "lsn": "0/3000060", "replicas": [REPLICA]},
    "rejoin": {},
    "events": {"failover": 1},
    "backup": {"checked": True, "label": "A", "queue_bytes": 2**30, "max_age": 100.0, **AGES},
}
STANDBY = PRIMARY | {
    "name": "n2",
    "manager": CLUSTER | {"role": "standby", "synchronous": True},
    "service": {"state": "standby", "timeline": 1, "lsn": "0/3000060", "streaming": True, "lag_bytes": 2048},
}
STATES = {
    "primary": PRIMARY,
    "primary without a standby": PRIMARY | {"redundant": False},
    "synchronous standby": STANDBY,
    "asynchronous standby": STANDBY | {"manager": CLUSTER | {"role": "standby"}},
    "stopped": STANDBY | {"manager": CLUSTER, "service": {}, "backup": None},
    "stale": PRIMARY | {"valid_until": -1.0},
}
EVENT = ("demo", "n1", 1, 1798368053.2, 8841.07)


class Probe:
    """One method for each part."""

    def __init__(self, directory: Path) -> None:
        self.files = [directory / name for name in ("node.json", "state.json", "events.jsonl")]
        self.names: dict[str, list[str]] = {}
        self.documents: dict[str, list[Any]] = {}

    def publish(self, situation: str) -> snapshot.Snapshot | None:
        """Write a state, and return it as a reader finds it."""
        self.files[1].write_text(json.dumps(STATES[situation]), encoding="utf-8")
        return snapshot.read(0.0, self.files[1])

    @staticmethod
    def run(main: Callable[[Sequence[str]], int], *words: str) -> tuple[str, str]:
        """Return a command's exit status and standard output."""
        with contextlib.redirect_stdout(io.StringIO()) as output, contextlib.redirect_stderr(io.StringIO()):
            try:
                status = main(words)
            except SystemExit as ended:
                status = int(ended.code or 0)
        return str(status), output.getvalue()

    def pgha(self) -> None:
        """The command ``pgha``."""

        def main(words: Sequence[str]) -> int:
            return cli.main(words, *self.files)

        def record(situation: str, *commands: str) -> None:
            for command in commands:
                status, output = self.run(main, *command.split())
                self.names[f"{command} ({situation}) exits with"] = [status]
                if output and "--json" in command:
                    self.documents.setdefault(command, []).append(json.loads(output))
                self.names |= {f"check performance data {one}": [] for one in re.findall(r" (\w+)=\S*;", output)}

        self.names |= command_line(lambda *words: self.run(main, *words)[1])
        record("not deployed", "status", "check", "events")
        self.files[0].write_text(json.dumps({"cluster": "demo", "name": "n1", "stack": "vote"}), encoding="utf-8")
        node_events.record([node_events.Event(node_events.Kind.FENCED, "n2", "text").as_data(*EVENT)], self.files[2])
        for situation in STATES:
            self.publish(situation)
            record(situation, "status", "status --json", "check", "check --lag-warning 1kB", "check --lag-critical 1kB")
        record("one event", "events", "events --json")
        record("usage error", "no-such-verb", "check --no-such-option", "events --last 0")
        if os.geteuid() == 0:
            self.files[0].parent.chmod(0o755)
            self.files[0].chmod(0o644)
            os.seteuid(pwd.getpwnam("nobody").pw_uid)
        record("not root", "pause", "resume")
        os.seteuid(os.getuid())

    def pgha_backup(self) -> None:
        """The command ``pgha-backup``, for a cluster that does not exist."""
        self.names |= command_line(lambda *words: self.run(backup_cli.main, "no_cluster", *words)[1])
        for verb in ("backup", "verify", "check", "no-such-verb"):
            self.names[f"{verb} (not set up) exits with"] = [self.run(backup_cli.main, "no_cluster", verb)[0]]

    def health(self) -> None:
        """The status code of each route in each state, and the JSON."""
        routes = [*endpoints.CHECKS, "/metrics", "/replica?lag=1kB", "/replica?lag=10MB", "/replica?lag=x", "/unknown"]
        requests = [f"GET {route}" for route in routes] + [f"{one} /primary" for one in ("HEAD", "OPTIONS", "POST")]
        for situation in STATES:
            state = self.publish(situation)
            for request in requests:
                response = endpoints.respond(*request.split(), state)
                self.names.setdefault(request, []).append(f"{situation}: {response.status.value}")
                if response.content_type == "application/json":
                    self.documents.setdefault("body", []).append(json.loads(response.body))

    def metrics(self) -> None:
        """The type and the series of each metric."""
        for situation in STATES:
            body = endpoints.respond("GET", "/metrics", self.publish(situation)).body
            self.names |= {series: [] for series in re.findall(r"^(\w\S*) \S+$", body, re.MULTILINE)}
            self.names |= {name: [kind] for name, kind in re.findall(r"^# TYPE (\w+) (\w+)$", body, re.MULTILINE)}

    def events(self) -> None:
        """The kinds of event with their severities, and the JSON that a hook gets."""
        self.documents["event"] = [node_events.Event(kind, "n2", "text").as_data(*EVENT) for kind in node_events.Kind]
        self.names |= {event["kind"]: [event["severity"]] for event in self.documents["event"]}

    def finding_codes(self) -> None:
        """The codes of the status JSON."""
        self.names |= {code.code: [] for code in Code}

    def schema(self) -> None:
        """For each stack, the argument spec of the ``pgha_*`` variables that it uses."""
        for stack in VARIABLES["stack"].choices:
            specs = {}
            for name, variable in VARIABLES.items():
                if not variable.stacks or stack in variable.stacks:
                    keys = {key: {"type": one.type, "required": one.required} for key, one in variable.keys.items()}
                    choices = {"choices": list(variable.choices)} if variable.choices else {}
                    specs[PREFIX + name] = {
                        "type": variable.type,
                        "required": variable.required,
                        "options": keys,
                    } | choices
            self.documents[stack] = [specs]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        probe = Probe(Path(scratch))
        getattr(probe, sys.argv[1])()
    print(json.dumps({"names": probe.names, "documents": probe.documents}))
