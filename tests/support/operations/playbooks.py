# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the playbooks as a user does, with `ansible-playbook` and an inventory, and parses their output."""

import contextlib
import json
import os
import re
import subprocess
import sys
import tempfile
import textwrap
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

import yaml

from ..servers.lab import patient

PROJECT = Path(__file__).resolve().parents[3]
RECAP = re.compile(r"^(?P<host>\S+)\s+: ok=\d+\s+changed=(?P<changed>\d+)\s+unreachable=\d+\s+failed=\d+", re.MULTILINE)
DECISION = re.compile(r"(?:msg:|\n +-) +['\"]?(?P<decision>keep|prepare|rewind|finish|clone): ")
FOLDED = re.compile(r"^ {4}(?:- |\w+: )[^|\n].*(?:\n {8}\S.*)+", re.MULTILINE)
PLAY_SECONDS = 900.0
PID_NAMESPACE = ("unshare", "--pid", "--fork", "--kill-child", "--mount-proc")
"""Killing this process kills all its descendants, including Ansible's workers, which have their own sessions."""


def unfolded(output: str) -> str:
    """Rejoin the messages that the YAML result format folds at 80 columns, so that tests can search for a phrase."""
    return FOLDED.sub(lambda found: re.sub(r"\n +", " ", found[0]), output)


@dataclass(frozen=True)
class PlaybookResult:
    """The result of a playbook run."""

    rc: int
    output: str
    seconds: float

    @property
    def changed(self) -> dict[str, int]:
        """The number of changed tasks, for each host that had any."""
        return {found["host"]: int(found["changed"]) for found in RECAP.finditer(self.output) if int(found["changed"])}

    @property
    def decision(self) -> str:
        """The method that a rebuild chose, in parentheses; empty for other playbooks."""
        found = DECISION.search(self.output)
        return f"({found['decision']})" if found else ""

    @property
    def errors(self) -> str:
        """Ansible's errors, each with all lines of its message."""
        return "\n".join(re.findall(r"(?m)^(?:\[ERROR\].*(?:\n(?!fatal:|failed:).+)*|fatal:.*|failed:.*)", self.output))

    @property
    def first_failure(self) -> str:
        """The result of the first failed task, in few lines."""
        found = re.search(r"(?m)^(?:fatal|failed): .*(?:\n(?: .*)?)*", self.output)
        return textwrap.fill(" ".join(found[0].split()), 600, max_lines=4) if found else ""

    @property
    def changes(self) -> list[str]:
        """The changed tasks, for a failure message."""
        task, found = "", []
        for line in self.output.splitlines():
            if line.startswith("TASK ["):
                task = line
            elif line.startswith("changed:"):
                found.append(f"{task.strip(' *')} {line}")
        return found


class Playbooks:
    """This collection's playbooks on one inventory, with the variables that select the lab.

    :ivar further: additional inventories.
    """

    def __init__(self, inventory: Path, variables: Mapping[str, Any], *further: Path) -> None:
        self.inventory = inventory
        self.variables = variables
        self.further = further

    def argv(self, playbook: str, *options: str, **variables: Any) -> list[str]:
        """Return the command line."""
        everything = json.dumps({**self.variables, **variables})
        inventories = [word for one in (self.inventory, *self.further) for word in ("-i", str(one))]
        return ["ansible-playbook", *inventories, self.reference(playbook), "-e", everything, *options]

    def reference(self, playbook: str) -> str:
        """Return how a playbook is named on the command line."""
        return str(PROJECT / "playbooks" / f"{playbook}.yml")

    @staticmethod
    def environment() -> dict[str, str]:
        """Return the environment, with Ansible's default callback and no colors, so that the output can be parsed."""
        return {
            **os.environ,
            "ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg"),
            "ANSIBLE_COLLECTIONS_PATH": f"{PROJECT}/.collections:{PROJECT}/tests/collections",
            "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default",
            "ANSIBLE_FORCE_COLOR": "0",
            "ANSIBLE_NOCOLOR": "1",
        }

    def start(self, argv: Sequence[str], output: int | IO[str] = subprocess.PIPE) -> subprocess.Popen[str]:
        """Start a command line, with everything that it prints in one stream."""
        return subprocess.Popen(
            argv,
            cwd=PROJECT,
            env=self.environment(),
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def run(self, playbook: str, *options: str, **variables: Any) -> PlaybookResult:
        """Run a playbook, whether it succeeds or not."""
        return self.execute(self.argv(playbook, *options, **variables))

    def execute(self, argv: Sequence[str]) -> PlaybookResult:
        """Run a command line, whether it succeeds or not."""
        began = time.monotonic()
        with self.start(argv) as process:
            try:
                output = process.communicate(timeout=patient(PLAY_SECONDS))[0]
            finally:
                process.kill()
        return PlaybookResult(process.returncode, unfolded(output), time.monotonic() - began)

    def must(self, playbook: str, *options: str, **variables: Any) -> PlaybookResult:
        """Run a playbook that must succeed."""
        result = self.run(playbook, *options, **variables)
        # Errors first, because the summary shows only the beginning of a long message.
        assert result.rc == 0, (
            f"{playbook} failed with {result.rc}:\n{result.first_failure}\n{result.errors}\n{result.output[-6000:]}"
        )
        return result

    def interrupted(self, playbook: str, task: str, **variables: Any) -> bool:
        """Run a playbook and kill it with SIGKILL as soon as it starts a task.

        :param task: a part of the task's name.
        :return: whether it reached the task; otherwise it has completed.
        """
        process = self.start([*PID_NAMESPACE, *self.argv(playbook, **variables)])
        assert process.stdout is not None
        tail: list[str] = []
        reached = False
        for line in process.stdout:
            tail = [*tail[-60:], line]
            if line.startswith("TASK [") and task in line:
                reached = True
                process.kill()
                break
        process.stdout.close()
        rc = process.wait(timeout=60)
        assert reached or rc == 0, f"{playbook} failed before it was killed:\n{''.join(tail)}"
        return reached

    def disturbed(self, playbook: str, task: str, fault: Callable[[], object]) -> PlaybookResult:
        """Run a playbook to its end, and cause a fault as soon as it starts the task with this part in its name."""
        began, lines, struck = time.monotonic(), [], False
        with self.start(["timeout", str(patient(PLAY_SECONDS)), *self.argv(playbook)]) as process:
            for line in process.stdout or ():
                lines.append(line)
                if not struck and line.startswith("TASK [") and task in line:
                    struck = True
                    fault()
        assert struck, f"{playbook} has not reached that task:\n{''.join(lines[-60:])}"
        return PlaybookResult(process.returncode, unfolded("".join(lines)), time.monotonic() - began)

    @contextlib.contextmanager
    def running(self, playbook: str, **variables: Any) -> Iterator[None]:
        """Run a playbook in the background, and kill it with SIGKILL at the end of the block."""
        process = self.start([*PID_NAMESPACE, *self.argv(playbook, **variables)], subprocess.DEVNULL)
        try:
            yield
        finally:
            process.kill()
            process.wait(timeout=60)

    def status(self) -> dict[str, Any]:
        """Return the JSON report of the status playbook."""
        with tempfile.TemporaryDirectory() as directory:
            path = Path(directory) / "status.json"
            result = self.run("status", pgha_status_file=str(path))
            assert path.exists(), f"status wrote nothing, rc {result.rc}:\n{result.output[-4000:]}"
            report: dict[str, Any] = json.loads(path.read_text(encoding="utf-8"))
        return report


class InstalledPlaybooks(Playbooks):
    """The playbooks of the collection as installed in a collections path, under Ansible's default configuration."""

    def __init__(self, collections: Path, inventory: Path, variables: Mapping[str, Any], *further: Path) -> None:
        super().__init__(inventory, variables, *further)
        self.collections = collections
        # An empty file, so that Ansible reads no ansible.cfg of the checkout or of this machine.
        self.config = collections / "empty.cfg"
        self.config.touch()

    def reference(self, playbook: str) -> str:
        """Return the fully qualified name of a playbook."""
        return f"pgha.cluster.{playbook}"

    def environment(self) -> dict[str, str]:
        """Return an environment without any Ansible setting, in which the checkout cannot be found."""
        kept = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHONPATH"))}
        return {**kept, "ANSIBLE_CONFIG": str(self.config), "ANSIBLE_COLLECTIONS_PATH": str(self.collections)}


def play_here(
    directory: Path,
    play: Mapping[str, Any],
    *options: str,
    hosts: Mapping[str, Mapping[str, Any]] | None = None,
    group: str = "all",
) -> subprocess.CompletedProcess[str]:
    """Run one play on this machine with the tests' Python.

    :param directory: receives the playbook and the inventory.
    :param hosts: variables by host name; the default is localhost alone.
    :param group: the group of the hosts.
    """
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    inventory = {group: {"hosts": hosts or {"localhost": {}}, "vars": local}}
    # Ansible templates the name before it forks. Otherwise each task imports the filters again, in half a second.
    named = {"name": "{{ 'vote' | pgha.cluster.normalise('stack') | to_json }}", **play}
    for name, content in (("play.yml", [named]), ("hosts.yml", inventory)):
        (directory / name).write_text(yaml.safe_dump(content, sort_keys=False), encoding="utf-8")
    program = str(Path(sys.executable).with_name("ansible-playbook"))
    return subprocess.run(
        [program, "-i", str(directory / "hosts.yml"), *options, str(directory / "play.yml")],
        cwd=PROJECT, env=Playbooks.environment(), capture_output=True, text=True, check=False,
    )  # fmt: skip
