# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The example inventories set a path for the secrets file that the controller can resolve."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, play_here


def test_the_secrets_file_is_created_in_a_copied_inventory(tmp_path: Path) -> None:
    """The controller is not an inventory host, and Ansible would parse a file next to hosts.yml as inventory."""
    examples = sorted((PROJECT / "inventories").glob("example_*"))
    texts = ["".join(path.read_text("utf-8") for path in one.rglob("*.yml")) for one in examples]
    named = [re.findall(r"^ *pgha_secrets_file: (.*)", text, re.MULTILINE)[0] for text in texts]
    assert len(set(named)) == 1 < len(named), "all examples use the same path, so testing one is enough"
    mine = tmp_path / "mine"
    # Without its group_vars, which the deploy must then create.
    shutil.copytree(PROJECT / "inventories/example_minimal", mine, ignore=shutil.ignore_patterns("group_vars"))
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "vars_files": [str(PROJECT / "playbooks/vars/cluster.yml")],
        "roles": [{"role": "pgha.cluster.secrets", "vars": {"secrets_file": "{{ pgha_secrets_file }}"}}],
    }
    done = play_here(tmp_path, play, "-i", str(mine), hosts={"spare": {}}, group="spares")
    assert done.returncode == 0, done.stdout + done.stderr
    made = [path for path in mine.rglob("secrets.yml") if path.stat().st_mode & 0o777 == 0o600]
    assert made == [mine / "group_vars/secrets.yml"]
