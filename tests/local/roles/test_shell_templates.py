# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""shellcheck on every shell template, as Ansible renders it for the lab's inventory."""

import re
import shutil
import subprocess
import sys

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.local.rendering import show_templates, shown
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks

SHELL = re.compile(r"#!/(?:usr/)?bin/(?:env )?(?:ba)?sh\b")
TEMPLATES = [path for path in sorted(PROJECT.glob("roles/*/templates/*")) if SHELL.search(path.read_text("utf-8")[:80])]
# What the roles otherwise get from a node or from the stack.
GIVEN = {
    "ansible_connection": "local",
    "ansible_become": False,
    "ansible_python_interpreter": sys.executable,
    "postgresql_version": "15",
    "patroni_postgresql": {"bin_directory": "/usr/lib/postgresql/15/bin", "port": 5432, "socket_directories": "/run"},
    "__drbd_generation": 8,
    "drbd_servers": [{"name": "n1"}, {"name": "n2"}],
    "__drbd_mine": [{"name": "n1"}],
}


def variable_files(role):
    names = ("defaults/main.yml", "vars/debian.yml", "vars/main.yml")
    own = [str(path) for name in names if (path := PROJECT / "roles" / role / name).exists()]
    return [str(PROJECT / "roles/common/vars/debian.yml"), *own]


@pytest.mark.skipif(
    not shutil.which("shellcheck"), reason="NOT RUN: needs the package shellcheck (tools/prerequisites)"
)
def test_rendered_shell_templates_pass_shellcheck(tmp_path):
    assert len(TEMPLATES) >= 9
    scripts = {path: tmp_path / f"{path.parents[1].name}-{path.stem}" for path in TEMPLATES}
    roles = sorted({path.parents[1].name for path in TEMPLATES})
    play = {
        "hosts": "n1",
        "gather_facts": False,
        "vars_files": [
            *(one for role in roles for one in variable_files(role)),
            f"{PROJECT}/playbooks/vars/cluster.yml",
        ],
        "tasks": [show_templates(scripts)],
    }
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]))
    (tmp_path / "given.yml").write_text(yaml.safe_dump(GIVEN))
    argv = [sys.executable, "-m", "ansible", "playbook", "-i", "inventories/lab_pacemaker", str(tmp_path / "play.yml")]
    argv += ["-e", f"@{tmp_path}/given.yml"]
    done = subprocess.run(argv, cwd=PROJECT, env=Playbooks.environment(), capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    [texts] = shown(done.stdout)
    for script, text in zip(scripts.values(), texts, strict=True):
        script.write_text(text, encoding="utf-8")
    done = subprocess.run(["shellcheck", *scripts.values()], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
