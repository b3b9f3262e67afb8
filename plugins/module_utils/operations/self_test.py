# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ``self_test.yml`` checks, and how it runs its steps.

Each step is a process of its own, because a playbook cannot go on to a report after one that it imports has failed.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ..common.calls import Result, acts, reads
from ..common.errors import UNCHANGED, PghaError
from .deploy import plan_data

STEPS = ("preflight", "deploy", "drill", "verify_data")
_PLAYBOOK = re.compile(r"pgha\.cluster\.self_test|(?!@)(.*/)?self_test\.yml")
_PROMPT = re.compile(r"-[bv]*[kKJ]\w*|--ask-.*|--step|(--vault-id=|.*@)?prompt")


def options_of(argv: Sequence[str]) -> list[str]:
    """Return the operator's command line without its program and playbook."""
    own = [
        at for at, word in enumerate(argv) if _PLAYBOOK.fullmatch(word) and argv[at - 1] not in ("-i", "--inventory")
    ]
    if len(own) != 1:
        raise PghaError(f"self_test.yml must be named on the command line of ansible-playbook, once. {UNCHANGED}")
    if asking := [word for word in argv if _PROMPT.fullmatch(word)]:
        raise PghaError(
            f"The steps of the self-test have no terminal for {asking[0]}. {UNCHANGED}",
            next_step="use --vault-password-file, --become-password-file or --connection-password-file",
        )
    return [word for at, word in enumerate(argv) if at not in (0, *own)]


@reads
def check(
    servers: list[dict[str, Any]],
    data: Mapping[str, Sequence[str]],
    primary: str,
    name: str,
    output: Path,
    *,
    alone: bool,
) -> Result:
    """Refuse hosts that hold data, and an inventory with which a deploy would reach another cluster.

    :param data: what ``common.system.held_data.find`` has found on each host.
    :param output: the directory for the report.
    :param alone: the inventory names no other cluster.
    """
    options_of(sys.argv)
    if not alone:
        raise PghaError(
            f"The inventory names another cluster, which the self-test must not touch. {UNCHANGED}",
            next_step="remove the variables of the standby cluster, the move or the copy",
        )
    if not os.access(next(filter(Path.exists, (output, *output.parents))), os.W_OK):
        raise PghaError(f"The report cannot be written to {output}. {UNCHANGED}", next_step="set pgha_output_directory")
    held = [f"{host} has {', '.join(places)}" for host, places in data.items() if places]
    if not held and not (plan := plan_data(servers, primary, name=name))["empty"]:
        held = [f"{step['server']}: {step['reason']}" for step in plan["steps"]]
    if held:
        raise PghaError(
            f"The self-test needs empty hosts, but {'; '.join(held)}. {UNCHANGED}",
            next_step="use new hosts. To test a cluster that exists, run drill.yml",
        )
    lines = [f"The self-test deploys {name} on {', '.join(data)}, and crashes, isolates or powers off its nodes."]
    return {"steps": STEPS, "lines": lines}


@acts
def run_step(playbook: Path, cluster: str) -> Result:
    """Run a playbook with the operator's options. Return its output, and the JSON that it has written, in ``texts``."""
    began, environment = time.monotonic(), {**os.environ, "ANSIBLE_STDOUT_CALLBACK": "pgha.cluster.summary"}
    with tempfile.TemporaryDirectory() as directory:
        ours = ("-e", f"pgha_confirm={cluster}", "-e", f"pgha_output_directory='{directory}'")
        done = subprocess.run(
            [sys.executable, "-m", "ansible.cli.playbook", *options_of(sys.argv), *ours, playbook],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env=environment | {"ANSIBLE_NOCOLOR": "1", "ANSIBLE_FORCE_COLOR": "0"},
            encoding="utf-8",
            errors="replace",
            check=False,
        )
        texts = {f"{playbook.stem}.json": path.read_text(encoding="utf-8") for path in Path(directory).glob("*.json")}
    passed = done.returncode == 0
    line = f"{playbook.stem}: {'passed' if passed else 'FAILED'} after {time.monotonic() - began:.0f} s"
    return {"changed": True, "passed": passed, "line": line, "texts": {f"{playbook.stem}.log": done.stdout, **texts}}


@reads
def report(results: list[dict[str, Any]], platforms: Mapping[str, str], stack: str, collection: Path) -> Result:
    """Return the verdict, its ``lines``, and the ``texts`` for the support bundle."""
    passed = len(results) == len(STEPS) and all(result["passed"] for result in results)
    # An installed collection has the first, and a checkout the second.
    about = next(filter(Path.exists, (collection / "MANIFEST.json", collection / "galaxy.yml")))
    version = re.findall(r"""(?m)^\s*"?version"?: "?([^\s",]+)""", about.read_text(encoding="utf-8"))[0]
    lines = [
        f"Self-test of pgha.cluster {version} with the stack {stack}: {'PASSED' if passed else 'FAILED'}",
        *(f"{host}: {platform}" for host, platform in platforms.items()),
        *(result["line"] for result in results),
        *(f"{step}: not run" for step in STEPS[len(results) :]),
    ]
    texts = {name: text for result in results for name, text in result["texts"].items()}
    end = [] if passed else texts[f"{STEPS[len(results) - 1]}.log"].splitlines()[-20:]
    return {"passed": passed, "lines": [*end, *lines], "texts": {"self-test.txt": "\n".join(lines) + "\n", **texts}}
