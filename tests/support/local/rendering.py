# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Templates and expressions as Ansible evaluates them.

Bare Jinja has other escapes, other types and none of our filters. The values come back in the output of
``debug``, because each file that ``copy`` or ``template`` writes costs two module runs.
"""

import base64
import json
import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

import yaml

from ..operations.playbooks import PROJECT, play_here


def show(expression: str) -> dict[str, Any]:
    """Return a task that prints the value of a Jinja expression for :func:`shown`."""
    return {"ansible.builtin.debug": {"msg": f"VALUE:{{{{ ({expression}) | to_json | b64encode }}}}:END"}}


def shown(output: str) -> list[Any]:
    """Return the values that the tasks of :func:`show` printed, in the order of the output."""
    return [json.loads(base64.b64decode(text)) for text in re.findall(r"VALUE:([\w+/=]+):END", output)]


def attempt(*tasks: Mapping[str, Any]) -> dict[str, Any]:
    """Return a block that runs the tasks and shows the host with its error, or with an empty text.

    With a host for each case, all cases share one start of Ansible.
    """
    rescue = [show("[inventory_hostname, ansible_failed_result.msg]")]
    return {"block": [*tasks, show("[inventory_hostname, '']")], "rescue": rescue}


def show_templates(templates: Iterable[Path]) -> dict[str, Any]:
    """Return a task that prints the list of the rendered templates."""
    return show("query('ansible.builtin.template', " + ", ".join(f"'{path}'" for path in templates) + ")")


def evaluate(directory: Path, play: Mapping[str, Any], *options: str, **where: Any) -> list[Any]:
    """Run a play that has to succeed, on all hosts and without facts, and return the values that it shows.

    :param where: as for :func:`play_here`.
    """
    done = play_here(directory, {"hosts": "all", "gather_facts": False, **play}, *options, **where)
    assert done.returncode == 0, done.stdout + done.stderr
    return shown(done.stdout)


def render(directory: Path, role: str, template: str, variables: str) -> str:
    """Return the text of one template, as :func:`render_all` does."""
    return render_all(directory, role, [template], variables)[0]


def render_all(directory: Path, role: str, templates: Iterable[str], variables: str) -> list[str]:
    """Return the texts of templates, with the role's defaults and vars.

    :param variables: YAML, as a user writes it.
    """
    (directory / "given.yml").write_text(variables, encoding="utf-8")
    home = PROJECT / "roles" / role
    files = (PROJECT / "roles/common/vars/debian.yml", home / "vars/debian.yml", home / "vars/main.yml")
    play = {
        "vars": yaml.safe_load((home / "defaults/main.yml").read_text("utf-8")),
        "vars_files": [str(path) for path in files if path.exists()],
        "tasks": [show_templates(home / "templates" / name for name in templates)],
    }
    [texts] = evaluate(directory, play, "-e", f"@{directory / 'given.yml'}")
    return list(texts)
