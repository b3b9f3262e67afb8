# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A filter's error, as Ansible prints it."""

from ansible_collections.pgha.cluster.tests.support.operations.playbooks import play_here


def test_an_error_of_a_filter_is_printed_once_with_its_next_step(tmp_path):
    task = {"ansible.builtin.debug": {"msg": "{{ [{'name': 'No Name'}] | pgha.cluster.fence_primitives('/etc', []) }}"}}
    done = play_here(tmp_path, {"hosts": "all", "gather_facts": False, "tasks": [task]})
    assert done.returncode == 2
    error = done.stdout.partition("[ERROR]")[2].partition("\n\n")[0]
    assert error.count("needs a name") == 1, done.stdout
    assert "Next: correct it in the inventory" in error
