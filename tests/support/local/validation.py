# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A program that runs the check of validate.yml on many inventories, with one start of Ansible.

For each line of its input, which is the path of an inventory, it prints the error as JSON, or an empty text.
"""

import json
import sys
from pathlib import Path

from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.playbook import Playbook
from ansible.playbook.play_context import PlayContext
from ansible.plugins import loader as plugins
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

PLAYBOOK = Path(__file__).resolve().parents[3] / "playbooks/validate.yml"


def error_of(source: str) -> str:
    """Run the first task of the playbook for localhost, which checks all hosts."""
    loader = DataLoader()
    inventory = InventoryManager(loader, [source])
    manager = VariableManager(loader, inventory)
    HostVars(inventory, manager, loader)
    play = Playbook.load(str(PLAYBOOK), manager, loader).get_plays()[0]
    task, context = play.tasks[0].block[0], PlayContext()
    variables = manager.get_vars(play, inventory.get_host("localhost"), task)
    connection = plugins.connection_loader.get("local", context)
    action = plugins.action_loader.get(task.action, task, connection, context, loader, Templar(loader, variables))
    result = action.run(task_vars=variables)
    return str(result["msg"]) if result.get("failed") else ""


if __name__ == "__main__":
    plugins.init_plugin_loader()
    for line in sys.stdin:
        try:
            error = error_of(line.strip())
        except AnsibleError as failure:
            error = str(failure)
        print(json.dumps(error), flush=True)
