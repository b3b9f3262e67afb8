# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing the output of ansible-playbook."""

from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PlaybookResult, play_here, unfolded


def test_a_long_message_is_found_in_one_piece(tmp_path) -> None:
    message = "clone: " + " ".join(f"word{number}" for number in range(40))
    tasks = [{"ansible.builtin.debug": {"msg": value}} for value in ([message, "next"], message)]
    printed = play_here(tmp_path, {"hosts": "localhost", "gather_facts": False, "tasks": tasks}).stdout
    assert unfolded(printed).count(message) == 2
    assert "\n    - next\n" in unfolded(printed)
    assert PlaybookResult(0, unfolded(printed), 0).decision == "(clone)"
