# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first task of every playbook that changes a cluster, on a real inventory."""

import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.inventory import written
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show
from ansible_collections.pgha.cluster.tests.support.local.unreachable import UNREACHABLE
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks

VARIABLES = {**UNREACHABLE, "lab_fence_password": "Hush0"}


def validate(tmp_path, text, ini=""):
    """Run it with -v, which prints the results of the tasks."""
    (tmp_path / "more.yml").write_text(text)
    (tmp_path / "more.ini").write_text(f"[all:vars]\n{ini}\n")
    further = tmp_path / "more.yml", tmp_path / "more.ini"
    return Playbooks(PROJECT / "inventories/lab_vote", VARIABLES, *further).run("validate", "-v")


def test_what_cannot_be_resolved_or_parsed_is_refused_without_quoting_it(tmp_path):
    result = validate(
        tmp_path,
        """
all:
  hosts:
    n2:
      pgha_client_networks: "{{ a_typo }}"
      postgresql_port: "{{ ports.typo }}"
      ports: {real: 5432}
      pgha_poolers: [{host: p, user: u, password: Hush1, port: "{{ indirect }}"}]
      indirect: "{{ deep_typo }}"
      pgha_users: [{name: shop, password:Hush2}]
      pgha_backup: {repository: s3, s3_secret: Hush3,Hush4}
      pgha_hooks: "{webhook: https://example.com/Hush5"
""",
        ini="pgha_users=[{'name': 'shop', 'password': 'Hush6'",
    )
    assert result.rc != 0
    for expected in (
        "pgha_client_networks refers to a_typo",
        "postgresql_port refers to typo",
        "pgha_poolers[0].port refers to deep_typo",
        "pgha_users[0]: write a colon and a space after password",
        "pgha_backup: entry 1 has an unknown key",
        "pgha_users: is not a valid list or mapping",
        "pgha_hooks: is not a valid list or mapping",
    ):
        assert expected in result.output
    assert "Hush" not in result.output


def test_facts_role_defaults_and_foreign_variables_are_left_alone_and_the_result_is_not_printed(tmp_path):
    result = validate(
        tmp_path,
        """
all:
  hosts:
    n2:
      memory: "{{ ansible_facts.memtotal_mb // 4 }}"
      pgha_postgresql_settings: {work_mem: "{{ memory }}kB", max_worker_processes: "{{ ansible_processor_vcpus }}"}
      postgresql_data_directory: "/srv/{{ postgresql_version }}/main"
      host_motd: "{{ of_another_playbook }}"
      postgresql_client_networks: [10.0.0.0/8]
      haproxy_write_port: 1
      pgha_hooks: {command: "{{ playbook_dir }}/notify"}
""",
    )
    assert result.rc == 0, result.output
    assert "postgresql_client_networks has no effect in the inventory" in result.output
    assert "haproxy_write_port has no effect in the inventory" in result.output
    assert "pgha_hooks uses playbook_dir" in result.output
    assert "Hush" not in result.output


def test_a_secret_that_yaml_read_as_a_number_gets_a_warning():
    (warning,) = written.warnings("pgha_fence_devices", [{"level": 1, "secrets": {"password": 342391, "key": "0123"}}])
    assert "secrets.password" in warning and "342391" not in warning


def test_the_status_reads_no_unrelated_variable(tmp_path):
    """One may be wrong, or wait for a password manager that is down."""
    asked = tmp_path / "asked"
    users = [{"name": "shop", "password": f"{{{{ lookup('pipe', 'touch {asked}') }}}}"}]
    wrong = {
        "pgha_users": users,
        "pgha_backup": "{{ a_typo }}",
        "pgha_rejoin": "nonsense",
        "pgha_tls": {"key": "/none"},
    }
    (tmp_path / "more.yml").write_text(yaml.safe_dump({"all": {"vars": wrong}}))
    playbooks = Playbooks(PROJECT / "inventories/lab_vote", VARIABLES, tmp_path / "more.yml")
    assert playbooks.status()["state"] == "unknown"
    assert "Check the preconditions" in playbooks.run("failover", pgha_target="n1").output
    assert not asked.exists()


def test_a_value_is_resolved_once_unless_it_can_still_change(tmp_path):
    counted = tmp_path / "counted"
    host = {
        "pgha_stack": " Vote",
        "pgha_cluster_name": f"{{{{ lookup('pipe', 'echo >>{counted}; echo Shop') }}}}",
        "pgha_memory": "{{ ansible_facts.size | default('1GB') }}",
        "pgha_clone_max_rate": "{{ postgresql_port | default(1) }}",
    }
    values = show(
        "[pgha_config.stack, pgha_config.cluster_name, pgha_config.memory,"
        " pgha_config.clone_max_rate, pgha_config.target]"
    )
    tasks = [
        {"pgha.cluster._resolve": {}, "register": "pgha_config"},
        {"ansible.builtin.set_fact": {"cacheable": True, "size": "8GB"}},
        {**values, "vars": {"postgresql_port": 64, "pgha_target": "n2"}},
        show("pgha_config.cluster_name"),
    ]
    assert evaluate(tmp_path, {"tasks": tasks}, hosts={"n1": host})[0] == ["vote", "shop", "8GB", 64, "n2"]
    assert counted.read_text() == "\n"
