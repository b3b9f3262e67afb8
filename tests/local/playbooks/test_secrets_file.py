# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The example inventories set a path for the secrets file that the controller can resolve, and git gets no secret."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest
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


def _stored(path: Path) -> dict:
    return {"ansible.builtin.include_role": {"name": "pgha.cluster.secrets"}, "vars": {"secrets_file": str(path)}}


def _added_by_git(directory: Path) -> dict[str, str]:
    for words in (["init", "--quiet"], ["add", "--all"], ["ls-files", "-z"]):
        done = subprocess.run(["git", *words], cwd=directory, capture_output=True, text=True, check=True)
    return {name: (directory / name).read_text() for name in done.stdout.split("\0") if name}


@pytest.mark.slow_variants
@pytest.mark.parametrize("has_vault", [False, True], ids=["plain", "vault"])
def test_git_adds_no_secret_in_plain_text(tmp_path: Path, has_vault: bool) -> None:
    mine, key = tmp_path / "mine", tmp_path / "key"
    new, rotated, older = mine / "new/secrets.yml", mine / "rotated/a [b] *.yml", mine / "older/secrets.yml"
    key.write_text("password")
    older.parent.mkdir(parents=True)
    (older.parent / ".gitignore").write_text("/notes")
    for name in ("notes", "secrets.yml", ".secrets.yml.previous"):
        (older.parent / name).write_text("pgha_secrets: {corosync_key: a, rewind_password: b}\n")
    tasks = [_stored(new), _stored(rotated), {"pgha.cluster.secrets_rotation": {"path": str(rotated)}}, _stored(older)]
    options = ["--vault-password-file", str(key)] if has_vault else []
    done = play_here(tmp_path, {"hosts": "localhost", "gather_facts": False, "tasks": tasks}, "-vvv", *options)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "PRIVATE KEY" not in done.stdout
    added = {name: text for name, text in _added_by_git(mine).items() if not name.endswith(".gitignore")}
    assert [name for name, text in added.items() if not text.startswith("$ANSIBLE_VAULT")] == []
    assert ("new/secrets.yml" in added) == has_vault
