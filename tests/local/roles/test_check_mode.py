# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What check mode reports about the CIB when a new fence agent is not installed yet."""

from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, play_here

CONFIGURES = "pgha.cluster.crm_config"


@pytest.mark.slow_variants
@pytest.mark.parametrize("stack", ["pacemaker", "drbd"])
@pytest.mark.parametrize("missing", [True, False])
def test_check_mode_skips_the_simulation_without_the_fence_agent(tmp_path: Path, stack: str, missing: bool) -> None:
    tasks = yaml.safe_load((PROJECT / f"roles/stack_{stack}/tasks/start.yml").read_text(encoding="utf-8"))
    [place] = [number for number, task in enumerate(tasks) if CONFIGURES in task]
    configure, show = tasks[place : place + 2]
    del configure[CONFIGURES]
    # The error of crmsh when the fence agent is missing.
    configure["ansible.builtin.fail"] = {"msg": "no such resource agent"}
    known = {"__fencing_installed": {"changed": missing}}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [configure, show], "vars": known}
    done = play_here(tmp_path, play, "--check")
    assert (done.returncode == 0) is missing, done.stdout + done.stderr
    assert ("Check mode does not install the fence agents" in done.stdout) is missing
