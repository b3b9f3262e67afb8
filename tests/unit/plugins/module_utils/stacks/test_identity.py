# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the files of a host say about its cluster."""

import json

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.identity import result_of
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.installed import Installed
from ansible_collections.pgha.cluster.tests.support.fakes.installed import host_with, new_secrets, node_files
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

CIB, NODE = "var/lib/pacemaker/cib/cib.xml", "etc/pgha/node.json"
DISK = '<primitive id="filesystem"/><primitive id="write-address"/><primitive id="postgresql"/>'
SECRETS = new_secrets() | {"rewind_password": r" a:b\c {{ "}
FILES = node_files(SECRETS)


def without(*paths):
    return {path: text for path, text in FILES.items() if path not in paths}


def test_a_node_has_all_but_the_key_of_the_authority(tmp_path):
    found = host_with(tmp_path, FILES).read()
    assert {name: value for name, value, _file in found.secrets} | {"tls_ca_key": SECRETS["tls_ca_key"]} == SECRETS
    assert found.identity == {"pgha_stack": "vote", "pgha_cluster_name": "orders", "inventory_hostname": "db1"}
    assert found.encrypted == {"/backups": True}


def test_a_blank_node_has_nothing(tmp_path):
    debian = {"etc/corosync/corosync.conf": "cluster_name: debian", "etc/corosync/authkey": "k", CIB: "<cib/>"}
    assert host_with(tmp_path, debian | {"pgpass": "*:*:*:mine:secret\n"}).read() == Installed()


def test_a_witness_may_be_anything_to_another_cluster(tmp_path):
    assert host_with(tmp_path, FILES, cluster="billing", node=False).read() == Installed()


@pytest.mark.parametrize(
    ("cib", "stack", "storage"),
    [
        ("", "vote", None),
        ((PROJECT / "tests/fixtures/pacemaker/2.1/cib-healthy.xml").read_text(), "pacemaker", None),
        (DISK, "drbd", "shared"),
        (DISK + '<primitive id="disk"/>', "drbd", "replicated"),
    ],
    ids=["vote", "pacemaker", "shared", "drbd"],
)
def test_the_stack_of_the_first_release_is_inferred(tmp_path, cib, stack, storage):
    drbd = {"etc/drbd.d/global_common.conf": (PROJECT / "roles/drbd/templates/global_common.conf.j2").read_text()}
    found = host_with(tmp_path, without(NODE) | drbd | {CIB: cib}).read()
    assert (found.identity["pgha_stack"], found.identity.get("pgha_storage")) == (stack, storage)
    assert ("{{ drbd_secret }}" in [secret[1] for secret in found.secrets]) == (storage == "replicated")


@pytest.mark.parametrize("gone", [(), (NODE,)], ids=["never started", "removed"])
def test_a_node_without_a_cluster_keeps_only_its_secrets(tmp_path, gone):
    found = host_with(tmp_path, without("var/lib/pgha-agent/state.json", *gone)).read()
    assert found.secrets
    assert not found.identity


def test_a_node_that_has_lost_its_state_keeps_its_identity(tmp_path):
    files = without("var/lib/pgha-agent/state.json") | {"var/lib/pgha-deploy-orders.json": "{}"}
    assert host_with(tmp_path, files).read().identity["pgha_stack"] == "vote"


@pytest.mark.parametrize("files", [{NODE: "[1]"}, {"etc/pgha/agent.json": '{"secret": "hush'}, {"pgpass/file": ""}])
def test_an_unreadable_file_is_not_a_blank_host(tmp_path, files):
    result = result_of(host_with(tmp_path, files))
    assert list(result) == ["unknown"]
    assert "hush" not in json.dumps(result)
