# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets are generated only for a new cluster."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.operations.playbooks import play_here


def test_an_existing_cluster_gets_no_new_secrets(tmp_path: Path) -> None:
    place = tmp_path / "secrets.yml"
    role = {
        "ansible.builtin.include_role": {"name": "pgha.cluster.secrets"},
        "vars": {"secrets_file": str(place), "secrets_new_cluster": False},
    }
    done = play_here(tmp_path, {"hosts": "localhost", "gather_facts": False, "tasks": [role]})
    assert done.returncode != 0
    assert f"{place} is missing" in done.stdout
    assert not place.exists()
