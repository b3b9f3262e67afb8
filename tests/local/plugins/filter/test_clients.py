# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters for proxies and certificates."""

import base64
import subprocess

from ansible_collections.pgha.cluster.plugins.filter import configuration
from ansible_collections.pgha.cluster.plugins.module_utils.proxy.pgpool import pool_passwd
from ansible_collections.pgha.cluster.tests.support.local.certificates import issue


def test_an_authority_that_hosts_share_is_listed_once():
    root = issue("Root")
    server = issue("db", root, ("192.0.2.1",))
    own = {"pgha_tls": {"certificate": server.pem, "key": server.key_pem(), "ca": root.pem}}
    assert configuration.authorities({"n1": own, "n2": own, "v1": {}}, ["n1", "n2", "v1"]) == root.pem


def test_openssl_decrypts_a_password_of_pgpool():
    name, _mark, encrypted = pool_passwd({"app": "a:b é"}, "key").partition(":AES")
    argv = ["openssl", "enc", "-d", "-aes-256-cbc", "-md", "sha1", "-nosalt", "-k", "key"]
    done = subprocess.run(argv, input=base64.b64decode(encrypted), capture_output=True, check=True)
    assert (name, done.stdout.decode()) == ("app", "a:b é")
