# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook reads ordinary spellings as the clean ones, from the inventory and from ``-e``."""

import json
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.postgresql.config_files import check_config_files
from ansible_collections.pgha.cluster.tests.support.local.unreachable import UNREACHABLE
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks

# Nothing listens there, so that no playbook reaches a node.
VARIABLES = {**UNREACHABLE, "lab_fence_password": "secret"}
ORDINARY = """
all:
  hosts:
    n1:
      pgha_addresses: {Public: 10.78.0.11/24, replication: " 10.78.1.11", management: 10.78.2.11/255.255.255.0}
      pgha_fence_devices:
        {name: fence-n1, agent: fence_ipmilan, level: "1", options: {ip: 10.78.2.111}, secrets: {password: secret}}
"""
EXTRA = (
    "pgha_stack=Pacemaker pgha_firewall=no pgha_accept_split_brain=False pgha_primary=N1 pgha_replication_mode=SYNC "
    "pgha_ping_targets=10.78.0.1 pgha_client_networks=10.78.0.0/255.255.255.0 pgha_cluster_name='Demo ' pgha_service= "
    """pgha_virtual_addresses='{"write": "10.78.0.100/24", "read": "10.78.0.101/32", "replication": "10.78.1.100"}'"""
)


def played(place: Path, verb: str, *options: str, inventory: str = "", **variables: Any) -> str:
    (place / "more.yml").write_text(inventory or "all: {}")
    playbooks = Playbooks(PROJECT / "inventories/lab_pacemaker", VARIABLES | variables, place / "more.yml")
    return playbooks.run(verb, *options).output


def test_validation_summarises_the_same_cluster(tmp_path: Path) -> None:
    clean = played(tmp_path, "validate")
    assert "failed=0" in clean
    ordinary = played(tmp_path, "validate", "-e", EXTRA, inventory=ORDINARY)
    # The hosts finish in any order.
    assert sorted(ordinary.splitlines()) == sorted(clean.splitlines())


@pytest.mark.slow
def test_status_expects_the_same_cluster(tmp_path: Path) -> None:
    played(tmp_path, "status", pgha_status_file=f"{tmp_path}/clean.json")
    played(tmp_path, "status", "-e", EXTRA, inventory=ORDINARY, pgha_status_file=f" {tmp_path}/ordinary.json ")
    clean, ordinary = (json.loads((tmp_path / f"{name}.json").read_text()) for name in ("clean", "ordinary"))
    assert ordinary == clean


def test_an_invalid_option_is_refused_before_anything_acts_on_it(tmp_path: Path) -> None:
    assert "Invalid value 'flase' for pgha_keep_copy" in played(tmp_path, "validate", "-e", "pgha_keep_copy=flase")


def test_values_for_configuration_files_are_refused_on_the_controller(tmp_path: Path) -> None:
    variables = {
        "pgha_postgresql_settings": {"work_mem": "{{ ansible_facts.memtotal_mb }}kB", "archive_command": ["a", "b"]}
        | {"datestyle": {}, "log_filename": "'x.log'", "archive_cleanup_command": "'/opt/my tool'"},
        "postgresql_hba": [
            {"type": "local", "database": "all", "user": "alice bob", "method": "trust"},
            {"database": "all", "user": "all", "address": "10.0.0.0/8", "method": "md5"},
        ],
        "pgha_clustr_name": "shop",
        "pgha_hooks": {"email": "dba@example.com"},
        "corosync_settings": {"loging": {"debug": True}},
    }
    said = played(
        tmp_path, "deploy", inventory=yaml.safe_dump({"all": {"hosts": {"n2": variables}}}), pgha_primary="n9"
    )
    assert "pgha_postgresql_settings: archive_command: takes one value" in said
    assert "postgresql_hba: entry 1: user: " in said
    assert "postgresql_hba: entry 1: method: trust is refused, because it admits" in said
    assert "postgresql_hba: entry 2: method: md5 is refused, because its hashes" in said
    assert "datestyle: takes a string" in said
    assert "log_filename: the single quotes" in said and "archive_cleanup_command" not in said
    assert "Unknown variable pgha_clustr_name" in said
    assert "pgha_primary: " in said
    assert "corosync_settings: the section loging" in said
    assert "pgha_hooks: must be" in said
    assert "(2/5)" not in said


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("variables", "problem"),
    [
        ({"pgha_virtual_addresses": {"write": "10.78.0.100/16"}}, "pgha_virtual_addresses.write: the prefix length"),
        ({"pgha_postgresql_settings": {" Listen_Addresses": ["a", "b"]}}, "listen_addresses = a, b is refused"),
        ({"corosync_settings": {"Totem": {"Token_Coefficient": 1}}}, "totem.token_coefficient"),
    ],
)
def test_a_spelling_gets_nothing_past_validation(tmp_path: Path, variables: dict[str, Any], problem: str) -> None:
    assert problem in played(tmp_path, "validate", **variables)


def test_a_warning_about_all_nodes_is_given_once() -> None:
    node = {"postgresql_hba": {"type": "local", "database": "all", "user": "postgres", "method": "reject"}}
    assert len(check_config_files([node, node])) == 1
