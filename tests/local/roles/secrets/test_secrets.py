# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets are generated only for a new cluster."""

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.local.rendering import attempt, shown
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import play_here


@pytest.fixture(scope="module")
def place(tmp_path_factory):
    return tmp_path_factory.mktemp("secrets")


@pytest.fixture(scope="module")
def done(place):
    """One play, in which the role meets a missing file, and then one with an unusable password."""
    stored = {"corosync_key": "k", "replication_password": "hunter2\n", "rewind_password": "fine"}
    (place / "unusable.yml").write_text(yaml.safe_dump({"pgha_secrets": stored}))
    role = {"ansible.builtin.include_role": {"name": "pgha.cluster.secrets"}}
    tasks = [
        attempt({**role, "vars": {"secrets_file": str(place / name), "secrets_new_cluster": False}})
        for name in ("missing.yml", "unusable.yml")
    ]
    return play_here(place, {"hosts": "localhost", "gather_facts": False, "tasks": tasks})


def test_an_existing_cluster_gets_no_new_secrets(place, done):
    assert f"{place}/missing.yml is missing" in shown(done.stdout)[0][1]
    assert not (place / "missing.yml").exists()


def test_a_password_that_could_not_log_in_is_refused_on_the_controller(done):
    assert "replication_password: contains a line break" in shown(done.stdout)[1][1]
    assert "hunter2" not in done.stdout + done.stderr
