# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The task that names untested versions, with this machine as each host of an inventory."""

import sys

import yaml
from ansible_collections.pgha.cluster.tests.support.local.rendering import show, shown
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks

PLAYBOOKS = PROJECT / "playbooks"


def test_an_untested_version_is_named_once_and_the_play_goes_on(tmp_path):
    play = {
        "hosts": "{{ __pgha_hosts }}",
        "gather_facts": False,
        "vars_files": [str(PLAYBOOKS / "vars/cluster.yml")],
        "tasks": [
            {"ansible.builtin.import_tasks": str(PLAYBOOKS / "tasks/check_versions.yml")},
            show("[inventory_hostname, pgha_config.tool_packages]"),
        ],
    }
    (tmp_path / "play.yml").write_text(
        yaml.safe_dump([{"ansible.builtin.import_playbook": str(PLAYBOOKS / "validate.yml")}, play])
    )
    here = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
    playbooks = Playbooks(PROJECT / "inventories/lab_cloud", {**here, "postgresql_version": 99, "pgha_haproxy": True})
    argv = playbooks.argv("deploy")
    argv[argv.index(playbooks.reference("deploy"))] = str(tmp_path / "play.yml")
    done = playbooks.execute(argv)
    assert done.rc == 0, done.output
    assert done.output.count("[WARNING]: PostgreSQL 99 is untested") == 1
    assert dict(shown(done.output))["n1"] == ["etcd-server", "haproxy"]
