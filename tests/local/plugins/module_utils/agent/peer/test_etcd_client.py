# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's etcd client against a real etcd."""

import grp
import http.client
import os
import pwd
import shutil
import ssl
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.arbitration import Kind, Outcome, Request
from ansible_collections.pgha.cluster.plugins.module_utils.agent.peer.etcd_client import NAME, EtcdClient
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy.certificates import KeyPair, sign
from ansible_collections.pgha.cluster.plugins.module_utils.common.files import FileSpec
from ansible_collections.pgha.cluster.plugins.module_utils.common.tls import client_context
from ansible_collections.pgha.cluster.tests.support.local.etcd import gateway_in, running
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

ENROL, READ = Request(Kind.ENROL, "store", 1, "n1"), Request(Kind.READ, "store")
DROP = Request(Kind.DROP, "store", 1, "n1", admission=1)
TAKE = replace(DROP, kind=Kind.TAKE)


@pytest.fixture
def gateway(tmp_path):
    return gateway_in(tmp_path)


@pytest.fixture
def ask(gateway, tmp_path):
    """Each request comes from a new process of the agent, whose peer responds."""
    return lambda request, secret=b"secret": (
        EtcdClient(gateway, secret, tmp_path / "seen").execute(request, in_contact=True).outcome
    )


@pytest.mark.parametrize(("first", "second"), [(DROP, TAKE), (TAKE, DROP)])
def test_only_the_first_claim_wins_however_often_it_is_repeated(gateway, ask, tmp_path, first, second):
    assert ask(ENROL) is Outcome.UNKNOWN
    with running(gateway, tmp_path / "data"):
        outcomes = [ask(one) for one in (first, ENROL, first, second, first, second)]
    assert outcomes == ["distrusted", "granted", "granted", "lost", "granted", "lost"]


def test_a_write_fails_if_the_key_has_changed_since_it_was_read(gateway, tmp_path):
    with running(gateway, tmp_path / "data"):
        revision = gateway.swap("one", "/key", 0, b"first")
        assert gateway.swap("one", "/key", 0, b"late") == 0
        assert gateway.swap("one", "/key", revision, b"second") > revision
        assert gateway.read("one", "/k")[1]["ey"].content == b"second"


def test_a_value_without_the_agents_signature_is_distrusted(gateway, ask, tmp_path):
    with running(gateway, tmp_path / "data"):
        assert (ask(ENROL, b"other"), ask(TAKE)) == ("granted", "distrusted")
        gateway.swap("one", NAME, gateway.read("one", NAME)[1][""].revision, b"\xff")
        assert ask(TAKE) is Outcome.DISTRUSTED


def test_a_restored_snapshot_is_distrusted_even_after_a_restart_of_the_agent(gateway, ask, tmp_path):
    with running(gateway, tmp_path / "data"):
        ask(ENROL)
    shutil.copytree(tmp_path / "data", tmp_path / "snapshot")
    with running(gateway, tmp_path / "data"):
        ask(DROP)
        etcd = EtcdClient(gateway, b"secret", tmp_path / "seen")
        etcd.start(lambda: None)
        etcd.ask(READ, urgent=False)
        wait_until((tmp_path / "seen").exists, 30, "the revision is saved")
        etcd.close()
        assert etcd.facts() == {"members": {"lost": False, "one": True}, "problem": ""}
    with running(gateway, tmp_path / "snapshot"):
        assert ask(TAKE) is Outcome.DISTRUSTED


def test_a_node_that_remembers_no_revision_trusts_the_key_only_after_hearing_its_peer(gateway, tmp_path):
    memory = tmp_path / "seen"
    with running(gateway, tmp_path / "data"):
        EtcdClient(gateway, b"secret", memory).execute(ENROL)
        for content in (None, "", "{}", '{"store": "store"}', '{"store": "another", "revision": 1}'):
            if content is not None:
                memory.write_text(content)
            etcd = EtcdClient(gateway, b"secret", memory)
            assert [etcd.execute(request).outcome for request in (READ, TAKE)] == ["distrusted"] * 2
            etcd.execute(READ, in_contact=True)
            assert etcd.execute(TAKE).outcome is Outcome.GRANTED


def test_a_server_of_another_authority_is_not_trusted(gateway, tmp_path):
    (tmp_path / "other").mkdir()
    context = client_context(gateway_in(tmp_path / "other").ca, gateway.certificate, gateway.key)
    with running(gateway, tmp_path / "data"), pytest.raises(ssl.SSLCertVerificationError):
        http.client.HTTPSConnection("127.0.0.1", gateway.port, context=context).connect()


def _certificates_in(tasks):
    for task in tasks:
        yield from _certificates_in(task.get("block", ()))
        files = task.get("pgha.cluster.place", {}).get("files", ())
        yield from (entry["certificate"] for entry in files if "certificate" in entry)


def test_etcd_accepts_the_certificate_of_patroni_and_not_that_of_a_proxy(gateway, tmp_path):
    owner = pwd.getpwuid(os.getuid()).pw_name, grp.getgrgid(os.getgid()).gr_name
    issuer = {"ca_certificate": Path(gateway.ca).read_text(), "ca_key": Path(gateway.key).read_text()}
    accepted = {}
    with running(gateway, tmp_path / "data"):
        for role, tasks in (("patroni", "configure"), ("pgbouncer", "main"), ("pgpool", "main")):
            (wanted,) = _certificates_in(yaml.safe_load((PROJECT / f"roles/{role}/tasks/{tasks}.yml").read_text()))
            pair = KeyPair(FileSpec(tmp_path / role, *owner, 0o600, None))
            pair.install(sign(pair.draft(), wanted | issuer | {"common_name": role, "names": ["DNS:a"], "days": 1}))
            accepted[role] = replace(gateway, certificate=str(pair.certificate), key=str(pair.key)).serves("one")
    assert accepted == {"patroni": True, "pgbouncer": False, "pgpool": False}
