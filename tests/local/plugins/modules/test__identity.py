# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's plays of the check and of the recovery, with what was read from a directory per host."""

import json

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.identity import result_of
from ansible_collections.pgha.cluster.plugins.plugin_utils.secrets_file import as_written, create
from ansible_collections.pgha.cluster.tests.support.fakes.installed import (
    host_with,
    new_secrets,
    node_files,
    secrets_file,
)
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks

SECRETS = new_secrets() | {"rewind_password": 'a:b\\c "{{ x }}" é'}
PLAYBOOKS = PROJECT / "playbooks"


@pytest.fixture
def playbooks(tmp_path):
    """Only the last play of each playbook, which connects to no host."""
    found = result_of(host_with(tmp_path / "n1", node_files(SECRETS, "n1")))["installed"]
    (tmp_path / "read.yml").write_text(
        f"all: {{hosts: {{n1: {{__pgha_installed: {{installed: !unsafe '{found}'}}}}}}}}"
    )
    for directory in ("tasks", "vars"):
        (tmp_path / directory).symlink_to(PLAYBOOKS / directory)

    class OnTheController(Playbooks):
        def reference(self, playbook):
            last = [yaml.safe_load((PLAYBOOKS / f"{name}.yml").read_text())[-1] for name in playbook.split()]
            first = {"import_playbook": str(PLAYBOOKS / "private/_resolve.yml")}
            (tmp_path / "play.yml").write_text(yaml.safe_dump([first, *last]).replace("../", ""))
            return str(tmp_path / "play.yml")

    variables = {"pgha_cluster_name": "orders", "pgha_secrets_file": str(tmp_path / "secrets.yml")}
    return OnTheController(PROJECT / "inventories/lab_vote", variables, tmp_path / "read.yml")


def test_a_recovered_file_is_private_accepted_and_never_overwritten(playbooks, tmp_path):
    path = tmp_path / "secrets.yml"
    playbooks.must("recover_secrets", "--check", pgha_recover_from="n1")
    assert not path.exists()
    result = playbooks.run(
        "recover_secrets private/_identity recover_secrets", "-vvv", "--diff", pgha_recover_from="n1"
    )
    assert "is never overwritten" in result.errors, result.output[-3000:]
    assert path.stat().st_mode & 0o777 == 0o600
    recovered = as_written(path.read_text())
    assert recovered["rewind_password"] == SECRETS["rewind_password"]
    assert not [name for name, value in recovered.items() if value and max(value.split(), key=len) in result.output]
    with pytest.raises(FileExistsError):
        create(path, {})
    first = str(path.rename(tmp_path / "first.yml"))
    playbooks.must("recover_secrets private/_identity", pgha_recover_from="n1", pgha_recover_with=first)
    assert as_written(path.read_text())["tls_ca_key"] == recovered["tls_ca_key"]


def test_recovery_skips_no_host_by_itself(playbooks):
    assert "The secrets of n2 are unknown" in playbooks.run("recover_secrets").errors


@pytest.mark.slow_variants
@pytest.mark.parametrize("options", [("--check",), ("--tags", "untagged,secrets_configure")], ids=" ".join)
def test_no_option_skips_the_check(playbooks, tmp_path, options):
    secrets_file(tmp_path / "secrets.yml", new_secrets())
    assert "belongs to another cluster" in playbooks.run("private/_identity", *options).errors


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("address", "accept", "refused"),
    [("", [], True), ("198.51.100.11", [], False), ("", ["unencrypted_drbd"], False)],
    ids=["new", "running", "accepted"],
)
def test_drbd_does_not_begin_to_replicate_over_the_clients_network(tmp_path, address, accept, refused):
    files = {"etc/drbd.d/global_common.conf": "shared-secret", "etc/drbd.d/a.res": f" address ipv4 {address}:7788;"}
    found = result_of(host_with(tmp_path / "root", files if address else {}))["installed"]
    nodes = {
        f"db{number}": {"pgha_addresses": {"public": f"198.51.100.1{number}"}, "pgha_disk": "/dev/vdb"}
        for number in (1, 2)
    }
    variables = {
        "pgha_stack": "drbd", "pgha_cluster_name": "orders", "pgha_primary": "db1", "pgha_accept": accept,
        "pgha_networks": {"public": "198.51.100.0/24"}, "pgha_virtual_addresses": {"write": "198.51.100.100"},
        "pgha_accept_split_brain": True, "pgha_secrets_file": str(tmp_path / "secrets.yml"),
        "__pgha_installed": {"installed": found},
    }  # fmt: skip
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"vars": variables}, "pgha_database": {"hosts": nodes}}))
    check = yaml.safe_load((PLAYBOOKS / "private/_identity.yml").read_text().replace("../", f"{PLAYBOOKS}/"))[-1]
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"import_playbook": str(PLAYBOOKS / "validate.yml")}, check]))

    class OnTheController(Playbooks):
        def reference(self, playbook):
            return str(tmp_path / "play.yml")

    result = OnTheController(tmp_path / "hosts.json", {}).run("deploy")
    assert (result.rc != 0, "pgha_accept=unencrypted_drbd" in result.output) == (refused, refused), result.output
