# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `make build` packs."""

import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks


def test_nobody_s_servers_and_secrets_are_packed(tmp_path: Path) -> None:
    """They lie where the README has people put them, and the archive is made to be handed on."""
    source = tmp_path / "cluster"
    shutil.copytree(PROJECT / "inventories/example_vote", source / "inventories/example_vote")
    for name in ("galaxy.yml", "README.md", "LICENSE"):
        shutil.copy(PROJECT / name, source)
    for own in ("mine/hosts.yml", "mine/group_vars/secrets.yml", "example_vote/group_vars/secrets.yml"):
        (source / "inventories" / own).parent.mkdir(parents=True, exist_ok=True)
        (source / "inventories" / own).touch()
    program = str(Path(sys.executable).with_name("ansible-galaxy"))
    build = [program, "collection", "build", "--output-path", str(tmp_path)]
    subprocess.run(build, cwd=source, env=Playbooks.environment(), check=True, capture_output=True)
    with tarfile.open(next(tmp_path.glob("*.tar.gz"))) as archive:
        packed = {name for name in archive.getnames() if name.startswith("inventories/") and name.endswith(".yml")}
    shipped = ("hosts.yml", "group_vars/all.yml", "group_vars/pgha_database.yml")
    assert packed == {f"inventories/example_vote/{name}" for name in shipped}
