# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A role's template as Ansible renders it. Bare Jinja has other escapes, other types and none of our filters."""

from __future__ import annotations

from pathlib import Path

import yaml

from .playbooks import PROJECT, play_here


def render(directory: Path, role: str, template: str, variables: str) -> str:
    """Return the text of a template, with the role's defaults and vars.

    :param variables: YAML, as a user writes it.
    """
    (directory / "given.yml").write_text(variables, encoding="utf-8")
    home = PROJECT / "roles" / role
    content = f"{{{{ lookup('ansible.builtin.template', '{home}/templates/{template}') }}}}"
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "vars": yaml.safe_load((home / "defaults/main.yml").read_text("utf-8")),
        "vars_files": [str(home / "vars/debian.yml"), str(home / "vars/main.yml")],
        "tasks": [{"ansible.builtin.copy": {"content": content, "dest": str(directory / "out"), "mode": "0644"}}],
    }
    done = play_here(directory, play, "-e", f"@{directory / 'given.yml'}")
    assert done.returncode == 0, done.stdout + done.stderr
    return (directory / "out").read_text("utf-8")
